//! Checks that each `mutation!` site in the models makes a test fail.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use super::cases::{NAMED_CASES, NAMED_CASES_TEST};
use super::tidy::files;

/// Each mutation with the test, or the path of the scenario, that must detect it.
fn mutations() -> impl Iterator<Item = (&'static str, &'static str)> {
    let rows = include_str!("../data/mutations.tsv").lines().skip(1);
    rows.map(|row| (row.split('\t').next().unwrap(), row.rsplit('\t').next().unwrap()))
}

#[test]
fn each_mutation_has_one_site_and_an_existing_test() {
    let sources = files(&["src", "crates"], "rs");
    let calls = sources.iter().flat_map(|source| source.text.split("mutation!(").skip(1));
    let mut sites = Vec::from_iter(
        calls.filter_map(|call| call.trim_start().strip_prefix('"')?.split('"').next()),
    );
    sites.sort_unstable();
    assert_eq!(sites, Vec::from_iter(BTreeSet::from_iter(mutations().map(|(name, _)| name))));

    let sources = files(&["src", "crates", "tests"], "rs");
    let functions = sources.iter().flat_map(|source| source.text.split("fn ").skip(1));
    let functions = BTreeSet::from_iter(functions.filter_map(|rest| rest.split('(').next()));
    for (name, test) in mutations() {
        assert!(functions.contains(test) || Path::new(test).is_file(), "{name}: no test {test}");
    }
}

/// Runs tests with a mutation, or with none if its name is empty. An error holds their output.
fn run(tests: BTreeSet<&str>, mutation: &str) -> Result<(), String> {
    let (cases, tests): (Vec<&str>, Vec<&str>) =
        tests.iter().partition(|test| test.starts_with("scenarios/"));
    let output = Command::new(env!("CARGO"))
        .args(["test", "--quiet", "--features", "mutations", "--lib", "--test", "it"])
        .args(["--", "--include-ignored"])
        .args(tests)
        .args(cases.first().map(|_| NAMED_CASES_TEST))
        .env(NAMED_CASES, cases.join(" "))
        .env("CARGO_TARGET_DIR", Path::new(env!("CARGO_TARGET_TMPDIR")).join("mutations"))
        .env("HADR_MUTATION", mutation)
        .output()
        .unwrap();
    if output.status.success() {
        return Ok(());
    }
    Err(String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

/// `HADR_MUTATIONS=zkfc;qjm` limits the run to the names with these prefixes.
#[test]
#[ignore = "rebuilds the workspace with the `mutations` feature"]
#[expect(clippy::disallowed_methods, reason = "the developer selects the mutations")]
fn each_mutation_fails_its_test() {
    let prefixes = std::env::var("HADR_MUTATIONS").unwrap_or_default();
    let is_selected = |name: &str| prefixes.split(';').any(|prefix| name.starts_with(prefix));
    let mut selected = Vec::from_iter(mutations().filter(|(name, _)| is_selected(name)));
    assert!(!selected.is_empty(), "no mutation starts with {prefixes}");
    run(selected.iter().map(|(_, test)| *test).collect(), "")
        .unwrap_or_else(|output| panic!("tests fail without a mutation:\n{output}"));
    selected.retain(|(name, test)| run(BTreeSet::from([*test]), name).is_ok());
    assert_eq!(selected, [], "these mutations were not detected");
}
