//! Names the losses that a campaign does not try.

use hadr_scenario::{fuzzed_runbook, smallest_group};

use super::target::FuzzTarget;
use crate::Error;

impl FuzzTarget {
    /// A note about the roles that could be redundant but have one server. Their loss is an outage
    /// by design, so the fuzzer never removes them, and a pass says nothing about it.
    pub(crate) fn single_servers(&self) -> Result<Option<String>, Error> {
        let scenario = self.read(&[])?;
        let redundant = self.vocabulary.selectors.iter().filter(|selector| selector.is_expendable);
        let mut roles = Vec::from_iter(redundant.map(|selector| selector.role));
        roles.retain(|role| smallest_group(&scenario, role) == 1);
        roles.sort_unstable();
        roles.dedup();
        Ok((!roles.is_empty() && fuzzed_runbook(&scenario).is_none()).then(|| {
            format!("`fuzz` does not test the loss of a role's only server: {}", roles.join(", "))
        }))
    }
}
