//! The published validation results must come from the current models.

use hadr_core::model::Registry;

use super::{assert_no_problems, file};

/// The models that the validated scenarios run.
const VALIDATED: [&str; 6] = ["hdfs", "zookeeper", "hms", "rdbms", "proxy", "workloads"];

#[test]
fn validation_names_the_current_model_versions() {
    let registry = Registry::builtin();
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
