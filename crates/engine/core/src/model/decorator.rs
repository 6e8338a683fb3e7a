//! Lets one system wrap the processes of another, as a host firewall stands in front of a daemon.

use super::{Placed, Population};
use crate::engine::process::Process;

/// Returns the process unchanged, or a process that forwards to it.
pub type Decorator = fn(Box<dyn Process>, &Placed, &Population) -> Box<dyn Process>;

/// The decorators, innermost first. The `hadr` crate supplies them at link time.
pub struct BuiltinDecorators(pub &'static [Decorator]);

inventory::collect!(BuiltinDecorators);

/// Applies every decorator to a newly built process.
pub fn decorate(
    process: Box<dyn Process>,
    placed: &Placed,
    population: &Population,
) -> Box<dyn Process> {
    let decorators = inventory::iter::<BuiltinDecorators>().flat_map(|builtin| builtin.0);
    decorators.fold(process, |process, decorator| decorator(process, placed, population))
}
