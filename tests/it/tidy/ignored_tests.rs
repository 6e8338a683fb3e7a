//! Checks that CI runs every ignored test. The scripts select tests by their reason.

use super::{assert_no_problems, file, files};

#[test]
fn each_ignored_test_names_what_runs_it() {
    let script = file(".ci/long");
    let stages = script.lines().find_map(|line| line.strip_prefix("stages=(")?.strip_suffix(')'));
    let stages = Vec::from_iter(stages.expect("a list of stages").split(' '));
    let is_run = |reason: &str| match reason.strip_prefix("run by .ci/long ") {
        Some(stage) => stages.contains(&stage),
        None => reason.starts_with("run by .ci/run: ") || reason == "run by the mutation tests",
    };

    let mut problems = Vec::new();
    for source in files(&["src", "crates", "tests"], "rs") {
        for (number, line) in (1..).zip(source.text.lines()) {
            let Some(attribute) = line.trim_start().strip_prefix("#[ignore") else { continue };
            if !attribute.split('"').nth(1).is_some_and(is_run) {
                problems.push(format!("{}:{number}: no script runs this test", source.path));
            }
        }
    }
    assert_no_problems(&problems);
}
