//! The known upstream bugs that a patched profile fixes, by name.

use hadr_core::model::BugSpec;
use hadr_scenario::Scenario;

pub(crate) fn all() -> impl Iterator<Item = &'static BugSpec> {
    [].iter()
}

pub(crate) fn of_design(_design: &Scenario) -> Vec<String> {
    Vec::new()
}

pub(crate) fn fixes(bugs: &[String]) -> Vec<String> {
    bugs.to_vec()
}
