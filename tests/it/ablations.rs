//! Ablations: whatever mechanism of the ledger is dropped, a test misses it.
//!
//! Here: weaving the table into a copy of the sources, and running each test without its mechanism.
//! Never here: switches in the sources themselves.
//! Modelled on: schemata of mutants (Untch and others, 1993): one build, one mutant a run.

mod of_cases;
mod of_ground;
mod of_hdfs;
mod of_stack;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use super::cases::{NAMED_CASES, NAMED_CASES_TEST};

fn ablations() -> impl Iterator<Item = &'static Ablation> {
    [of_ground::ABLATIONS, of_hdfs::ABLATIONS, of_stack::ABLATIONS, of_cases::ABLATIONS]
        .into_iter()
        .flatten()
}

/// One mechanism, and what is left when it is dropped.
struct Ablation {
    /// The system and the mechanism.
    of: &'static str,
    /// In words.
    dropped: &'static str,
    file: &'static str,
    /// A place that the file has once; what stands between « and » is replaced.
    at: &'static str,
    /// By this; empty: by nothing.
    instead: &'static str,
    /// The name of one, or the path of a case.
    test: &'static str,
}

impl Ablation {
    /// What stands there: before, dropped, after.
    fn place(&self) -> [&'static str; 3] {
        let (before, rest) = self.at.split_once('«').expect("what is dropped begins");
        let (dropped, after) = rest.split_once('»').expect("and ends");
        [before, dropped, after]
    }

    fn as_written(&self) -> String {
        self.place().concat()
    }

    /// The same, where the mechanism can be dropped at run time.
    fn woven(&self) -> String {
        let [before, dropped, after] = self.place();
        let is_dropped = format!("crate::is_dropped({:?})", self.at);
        let instead = self.instead;
        if instead.is_empty() {
            format!("{before}if !{is_dropped} {{ {dropped} }}{after}")
        } else {
            format!("{before}(if {is_dropped} {{ {instead} }} else {{ {dropped} }}){after}")
        }
    }
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn is_case(test: &str) -> bool {
    test.starts_with("scenarios/")
}

#[test]
fn every_mutation_has_one_site_and_an_existing_test() {
    let sources = super::tidy::files(&["src", "tests"], "rs");
    let mut stale = Vec::new();
    for ablation in ablations() {
        let found = read(&root().join(ablation.file)).matches(&ablation.as_written()).count();
        if found != 1 {
            stale.push(format!("{} has {found} matches of: {}", ablation.file, ablation.at));
        }
        let declaration = format!("fn {}(", ablation.test);
        let is_declared = || sources.iter().any(|source| source.text.contains(&declaration));
        if !root().join(ablation.test).is_file() && !is_declared() {
            stale.push(format!("{}: no test {}", ablation.dropped, ablation.test));
        }
    }
    assert_eq!(stale, [""; 0]);
}

const IS_DROPPED: &str = "
/// Whether a run does without this.
pub(crate) fn is_dropped(place: &str) -> bool {
    static DROPPED: std::sync::OnceLock<Option<String>> = std::sync::OnceLock::new();
    DROPPED.get_or_init(|| std::env::var(\"HADR_DROPPED\").ok()).as_deref() == Some(place)
}
";

fn read(path: &Path) -> String {
    let bytes = fs::read(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    String::from_utf8(bytes).expect("a source is text")
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("room for a copy");
    for entry in fs::read_dir(from).expect("a folder of ours") {
        let path = entry.expect("an entry").path();
        let into = to.join(path.file_name().expect("a name"));
        if path.is_dir() {
            copy(&path, &into);
        } else {
            fs::copy(&path, &into).expect("room for a copy");
        }
    }
}

/// A copy of the sources in which each mechanism can be dropped.
fn weave() -> PathBuf {
    let into = Path::new(env!("CARGO_TARGET_TMPDIR")).join("ablations");
    for folder in ["src", "tests", "benches", "examples", "scenarios", "docs"] {
        let _none_yet = fs::remove_dir_all(into.join(folder)); // a file may have moved since
        copy(&root().join(folder), &into.join(folder));
    }
    for file in ["Cargo.toml", "Cargo.lock", "README.md"] {
        fs::copy(root().join(file), into.join(file)).expect("room for a copy");
    }
    let places: BTreeMap<&str, &Ablation> = ablations().map(|one| (one.at, one)).collect();
    for ablation in places.values() {
        let file = into.join(ablation.file);
        let woven = read(&file).replace(&ablation.as_written(), &ablation.woven());
        fs::write(&file, woven).expect("room for a copy");
    }
    let library = into.join("src/lib.rs");
    fs::write(&library, read(&library) + IS_DROPPED).expect("room for a copy");
    into
}

/// Runs tests in the copy, without one place.
fn run(copy: &Path, tests: &BTreeSet<&str>, dropped: &str) -> Output {
    let (cases, tests): (Vec<&str>, Vec<&str>) = tests.iter().partition(|test| is_case(test));
    let cargo = Command::new(env!("CARGO"))
        .args(["test", "--quiet", "--release", "--lib", "--test", "it", "--", "--include-ignored"])
        .args(tests)
        .args(cases.first().map(|_| NAMED_CASES_TEST))
        .env(NAMED_CASES, cases.join(" "))
        .current_dir(copy)
        .env("CARGO_TARGET_DIR", copy.join("target"))
        .env("HADR_DROPPED", dropped)
        .output();
    cargo.expect("cargo runs")
}

#[test]
#[ignore = "builds the library anew: some minutes"]
#[expect(clippy::disallowed_methods, reason = "a developer says which part of the table to try")]
fn without_its_mechanism_each_test_fails() {
    let only = std::env::var("HADR_ABLATIONS").unwrap_or_default();
    let is_asked = |one: &&Ablation| {
        only.split(';').any(|only| one.of.starts_with(only) || one.test.starts_with(only))
    };
    let table = || ablations().filter(is_asked);
    let copy = weave();
    let all = table().map(|ablation| ablation.test).collect();
    let Output { status, stdout, stderr } = run(&copy, &all, "");
    let told = String::from_utf8_lossy(&[stdout, stderr].concat()).into_owned();
    assert!(status.success(), "with all mechanisms all tests pass:\n{told}");
    let unmissed = table().filter(|ablation| {
        run(&copy, &BTreeSet::from([ablation.test]), ablation.at).status.success()
    });
    let unmissed: Vec<&str> = unmissed.map(|ablation| ablation.of).collect();
    assert_eq!(unmissed, [""; 0], "are dropped and nobody misses them");
}
