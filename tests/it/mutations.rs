//! Checks that each `mutation!` site in the models makes a test fail.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;

use hadr_campaign::pool::Pool;
use serde_json::Value;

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

/// The name of the test function behind a row's test or scenario.
fn function_of(test: &str) -> &str {
    if test.starts_with("scenarios/") { NAMED_CASES_TEST } else { test }
}

/// A test executable, built with the `mutations` feature.
struct Executable {
    path: PathBuf,
    package_folder: PathBuf,
    /// The full names of its tests.
    tests: Vec<String>,
}

impl Executable {
    /// Reads one of Cargo's JSON messages. Returns `None` unless it announces a test executable.
    fn from_message(line: &str) -> Option<Self> {
        let message: Value = serde_json::from_str(line).ok()?;
        let path = message["executable"].as_str().filter(|_| message["profile"]["test"] == true)?;
        let listing = Command::new(path).arg("--list").output().unwrap().stdout;
        let listing = String::from_utf8(listing).unwrap();
        let tests = listing.lines().filter_map(|line| line.strip_suffix(": test"));
        Some(Self {
            path: path.into(),
            package_folder: Path::new(message["manifest_path"].as_str()?).parent()?.into(),
            tests: tests.map(String::from).collect(),
        })
    }
}

/// Builds only the packages that define these tests, in a folder of their own.
fn build(tests: &BTreeSet<&str>) -> Vec<Executable> {
    let mut selection = BTreeSet::new();
    for source in files(&["src", "crates", "tests/it"], "rs") {
        if !tests.iter().any(|test| source.text.contains(&format!("fn {}(", function_of(test)))) {
            continue;
        }
        match Vec::from_iter(source.path.split('/'))[..] {
            ["crates", _, name, ..] => selection.extend([format!("-phadr-{name}"), "--lib".into()]),
            ["src", ..] => selection.extend(["-phadr".into(), "--lib".into()]),
            _ => selection.extend(["-phadr".into(), "--test=it".into()]),
        }
    }

    let output = Command::new(env!("CARGO"))
        .args(["test", "--quiet", "--no-run", "--message-format=json-render-diagnostics"])
        .args(["--features", "hadr-core/mutations"])
        .args(selection)
        .env("CARGO_TARGET_DIR", Path::new(env!("CARGO_TARGET_TMPDIR")).join("mutations"))
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap().lines().filter_map(Executable::from_message).collect()
}

/// Runs a test with a mutation, or with none if its name is empty. An error holds the output.
fn run(executables: &[Executable], test: &str, mutation: &str) -> Result<(), String> {
    let is_named = |name: &&String| name.rsplit("::").next() == Some(function_of(test));
    for executable in executables {
        let names = Vec::from_iter(executable.tests.iter().filter(is_named));
        if names.is_empty() {
            continue;
        }
        let output = Command::new(&executable.path)
            .args(["--include-ignored", "--exact"])
            .args(names)
            .current_dir(&executable.package_folder)
            .env("CARGO_MANIFEST_DIR", &executable.package_folder)
            .env(NAMED_CASES, test)
            .env("HADR_MUTATION", mutation)
            // A failure is the expected result, and must leave no regression file.
            .env("PROPTEST_DISABLE_FAILURE_PERSISTENCE", "1")
            .output()
            .unwrap();
        if !output.status.success() {
            let output = [output.stdout, output.stderr].concat();
            return Err(String::from_utf8_lossy(&output).into_owned());
        }
    }
    Ok(())
}

/// `HADR_MUTATIONS=zkfc;qjm` limits the run to the names with these prefixes.
#[test]
#[ignore = "run by .ci/long mutations"]
#[expect(clippy::disallowed_methods, reason = "the developer selects the mutations")]
fn each_mutation_fails_its_test() {
    let prefixes = std::env::var("HADR_MUTATIONS").unwrap_or_default();
    let is_selected = |name: &str| prefixes.split(';').any(|prefix| name.starts_with(prefix));
    let selected = Vec::from_iter(mutations().filter(|(name, _)| is_selected(name)));
    assert!(!selected.is_empty(), "no mutation starts with {prefixes}");

    let tests = BTreeSet::from_iter(selected.iter().map(|(_, test)| *test));
    let executables = build(&tests);
    let controls = tests.iter().map(|test| ("", *test));
    let trials = Vec::from_iter(controls.chain(selected));
    let results = Pool::of(None).run(trials.len(), |index| {
        let (mutation, test) = trials[index];
        run(&executables, test, mutation)
    });

    let mut problems = Vec::new();
    for ((mutation, test), result) in trials.iter().zip(results.expect("no trial panics")) {
        match (*mutation, result) {
            ("", Err(output)) => {
                problems.push(format!("{test} fails without a mutation:\n{output}"))
            }
            ("", Ok(())) | (_, Err(_)) => {}
            (_, Ok(())) => problems.push(format!("{test} does not detect {mutation}")),
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}
