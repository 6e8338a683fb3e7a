//! Every property must be tested, and every known bug tested and documented.
//!
//! A property needs a test with a violation and a similar valid history. A bug also needs a history
//! based on its upstream report.

use hadr_oracle::PROPERTIES;

use super::{assert_no_problems, file, files};

#[test]
fn every_property_is_tested() {
    let oracle = files(&["crates/engine/oracle"], "rs");
    let mut problems = Vec::new();
    for property in PROPERTIES {
        let row = format!("name: \"{}\"", property.name);
        let home = oracle.iter().find(|source| source.text.contains(&row));
        let Some(home) = home else {
            problems.push(format!("{} has no file", property.name));
            continue;
        };
        let tested = home.text.lines().any(|line| {
            let line = line.trim_start();
            line.starts_with("fn catches_") && line.contains("_ignores_")
        });
        if !tested {
            problems.push(format!("{}: no test `catches_…_and_ignores_…`", home.path));
        }
    }
    assert_no_problems(&problems);
}

#[test]
fn every_bug_has_a_report_history() {
    let reports = files(&["crates/engine/oracle/src/bug_report_tests"], "rs");
    let mut problems = Vec::new();
    for bug in hadr_integrations::registry().bugs() {
        let quoted = format!("\"{}\"", bug.name);
        let is_covered = reports.iter().any(|source| source.text.contains(&quoted));
        if !is_covered {
            problems
                .push(format!("crates/engine/oracle/src/bug_report_tests: {} has none", bug.name));
        }
    }
    assert_no_problems(&problems);
}

#[test]
fn every_bug_is_tested_and_documented() {
    let tests = files(&["tests", "src", "crates"], "rs");
    let reference = file("docs/validation/bug-detection.tsv");
    let mut problems = Vec::new();
    for bug in hadr_integrations::registry().bugs() {
        if !reference.contains(&format!("\n{}\t", bug.name)) {
            problems.push(format!("bug-detection.tsv has no row for {}", bug.name));
        }
        // A test may use the name or the constant that holds it.
        let constant = bug.name.replace('-', "_").to_uppercase();
        let tested = tests.iter().any(|source| {
            let behind = source.text.split("#[test]").skip(1);
            let mut names = behind.filter(|_| !source.path.contains("tidy"));
            names.any(|test| test.contains(bug.name) || test.contains(&constant))
        });
        if !tested {
            problems.push(format!("no test names the bug {}", bug.name));
        }
    }
    assert_no_problems(&problems);
}
