//! Recognises designs with a role that no released software has.

use hadr_core::model::{Registry, RoleSpec};
use hadr_scenario::Scenario;

/// The name of a role of a built-in system that exists in no release.
pub struct HypotheticalRole(pub &'static str);

/// Whether the design places a role of a built-in research system, or a role of your own whose
/// description starts with "hypothetical".
pub fn is_hypothetical(design: &Scenario, registry: &Registry) -> bool {
    let built_in = registry.facts().rows::<HypotheticalRole>().iter().map(|role| role.0);
    let custom = registry.roles().filter(|role| declares_itself(role)).map(|role| role.name);

    let processes = &design.topology.processes;
    built_in.chain(custom).any(|role| processes.iter().any(|process| process.built_by == role))
}

/// This is how the manual tells other programs to mark a role.
fn declares_itself(role: &RoleSpec) -> bool {
    role.meaning.starts_with("hypothetical ")
}
