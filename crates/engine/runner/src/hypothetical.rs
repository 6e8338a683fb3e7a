//! Recognises designs with a role that no released software has.

use hadr_core::model::{Registry, RoleSpec, System};
use hadr_scenario::Scenario;

/// The built-in systems that exist in no release. Supplied at link time.
pub struct HypotheticalSystems(pub &'static [System]);

inventory::collect!(HypotheticalSystems);

/// Whether the design places a role of a built-in research system, or a role of your own whose
/// description starts with "hypothetical".
pub fn is_hypothetical(design: &Scenario, registry: &Registry) -> bool {
    let mut roles = registry.roles().filter(|role| is_built_in(role) || declares_itself(role));
    roles.any(|role| design.topology.processes.iter().any(|process| process.built_by == role.name))
}

fn is_built_in(role: &RoleSpec) -> bool {
    let systems = inventory::iter::<HypotheticalSystems>().flat_map(|systems| systems.0);
    let mut roles = systems.flat_map(|system| system.roles.iter().copied().flatten());
    roles.any(|known| known.name == role.name)
}

/// This is how the manual tells other programs to mark a role.
fn declares_itself(role: &RoleSpec) -> bool {
    role.meaning.starts_with("hypothetical ")
}
