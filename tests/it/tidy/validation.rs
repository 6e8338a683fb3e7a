//! The published validation results must come from the current models.

use super::{assert_no_problems, file};

/// The models that the validated scenarios run.
const VALIDATED: [&str; 6] = ["hdfs", "zookeeper", "hms", "rdbms", "proxy", "workloads"];

#[test]
fn validation_names_the_current_model_versions() {
    let registry = hadr_integrations::registry();
    let page = file("docs/validation/README.md");
    let mut problems = Vec::new();
    for name in VALIDATED {
        let system = registry.systems().iter().find(|system| system.name == name);
        let version = system.expect("a built-in system").model_version;
        if !page.contains(&format!("`{name} {version}`")) {
            problems.push(format!(
                "docs/validation/README.md does not name `{name} {version}`: \
                 regenerate its results as it describes, then update the version"
            ));
        }
    }
    assert_no_problems(&problems);
}

#[test]
fn readme_quotes_the_validation_totals() {
    let page = file("docs/validation/README.md");
    let row = page.lines().find(|line| line.starts_with("| Total |")).expect("a row of totals");
    let counts: Vec<u32> = row.split('|').filter_map(|cell| cell.trim().parse().ok()).collect();
    let [_experiments, agree, near, disagree, open] = counts[..] else { panic!("{row}") };

    let matching = agree + near;
    let total = format!("{matching} of {} measured quantities", matching + disagree + open);
    let readme = Vec::from_iter(file("README.md").split_whitespace().map(String::from)).join(" ");
    assert!(readme.contains(&total), "the README lacks {total:?}: run tools/fidelity/summarize");
}
