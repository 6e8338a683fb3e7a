//! Lets one system wrap the processes of another, as a host firewall stands in front of a daemon.

use super::{Placed, Population, Registry};
use crate::engine::process::Process;

/// Returns the process unchanged, or a process that forwards to it. The registry lists the
/// innermost decorator first.
pub type Decorator = fn(Box<dyn Process>, &Placed, &Population, &Registry) -> Box<dyn Process>;

/// Applies every decorator to a newly built process.
pub fn decorate(
    process: Box<dyn Process>,
    placed: &Placed,
    population: &Population,
    registry: &Registry,
) -> Box<dyn Process> {
    let decorators = registry.facts().rows::<Decorator>().iter();
    decorators.fold(process, |process, decorator| decorator(process, placed, population, registry))
}
