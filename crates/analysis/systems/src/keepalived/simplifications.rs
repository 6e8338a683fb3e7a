//! Where the model of keepalived is simpler than the real software.

use hadr_faults::{Fault, Kind};
use hadr_routing::keepalived::keys::PRIORITY;
use hadr_routing::keepalived::settings::VrrpSettings;
use hadr_routing::keepalived::weight::Weight;

use crate::simplifications::Simplification;
use crate::simplifications::plan::{Plan, is_crash};

pub(super) const ALL: &[Simplification] = &[Simplification {
    rank: 200,
    applies: assumes_equal_priorities,
    warning: "all keepalived hosts have the same priority here; if the real ones differ by \
                  the script's weight or more, the virtual IP does not move",
}];

/// An imported scenario has the priority of one host only.
fn assumes_equal_priorities(plan: &Plan<'_>) -> bool {
    let settings = &plan.scenario.settings;
    let depends_on_priority = |daemon| {
        let host = VrrpSettings::read(&settings.config_of(daemon));
        host.options.preempts && host.script.is_some_and(Weight::adjusts_priority)
    };
    let spares_keepalived = |fault: &Fault| is_crash(fault) && fault.kind != Kind::PowerLoss;
    plan.all("metastore-keepalived").any(depends_on_priority)
        && !settings.overrides.values().any(|layer| layer.keys.contains_key(PRIORITY.name))
        && plan.all("metastore").any(|server| plan.faults_on(server).any(spares_keepalived))
}
