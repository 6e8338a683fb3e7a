//! Properties: none without a planted violation that it catches and a look-alike that it spares.
//!
//! Here: that each has its file, its two-sided test and its row in docs/reference, and that
//! every historic bug has a row, a test and a history after its report.
//! Never here: what the properties say.
//! Modelled on: STYLE, rule 20; the mutation ledger.

use hadr::oracle::PROPERTIES;
use hadr::systems::Registry;

use super::{file, files, nothing_wrong};

#[test]
fn every_property_has_a_planted_violation_that_it_catches() {
    let oracle = files(&["src/oracle"], "rs");
    let ledger = file("docs/reference/properties.md");
    let mut wrong = Vec::new();
    for property in PROPERTIES {
        let row = format!("name: \"{}\"", property.name);
        let home = oracle.iter().find(|source| source.text.contains(&row));
        let Some(home) = home else {
            wrong.push(format!("{} has no file", property.name));
            continue;
        };
        let tested = home.text.lines().any(|line| {
            let line = line.trim_start();
            line.starts_with("fn catches_") && line.contains("_spares_")
        });
        if !tested {
            wrong.push(format!("{}: no test `catches_…_and_spares_…`", home.path));
        }
        let documented = format!("| `{}` | {} |", property.name, property.meaning);
        if !ledger.lines().any(|line| line.starts_with(&documented)) {
            wrong.push(format!("docs/reference/properties.md lacks the row {documented}"));
        }
    }
    nothing_wrong(&wrong);
}

#[test]
fn every_plant_has_a_history_after_its_report() {
    let reports = files(&["src/oracle/reports"], "rs");
    let mut wrong = Vec::new();
    for plant in Registry::builtin().plants() {
        let quoted = format!("\"{}\"", plant.name);
        let told = reports.iter().any(|source| source.text.contains(&quoted));
        if !told {
            wrong.push(format!("src/oracle/reports: {} has none", plant.name));
        }
    }
    nothing_wrong(&wrong);
}

#[test]
fn every_plant_has_a_row_and_a_test_that_names_it() {
    let tests = files(&["tests", "src"], "rs");
    let ledger = file("docs/reference/bug-detection.md") + &file("docs/reference/injected-bugs.md");
    let mut wrong = Vec::new();
    for plant in Registry::builtin().plants() {
        if !ledger.contains(&format!("| `{}` |", plant.name)) {
            wrong.push(format!("docs/reference/bug-detection.md has no row for {}", plant.name));
        }
        // As it is named, or as the constant that holds its name.
        let constant = plant.name.replace('-', "_").to_uppercase();
        let tested = tests.iter().any(|source| {
            let behind = source.text.split("#[test]").skip(1);
            let mut names = behind.filter(|_| !source.path.contains("tidy"));
            names.any(|test| test.contains(plant.name) || test.contains(&constant))
        });
        if !tested {
            wrong.push(format!("no test names the plant {}", plant.name));
        }
    }
    nothing_wrong(&wrong);
}
