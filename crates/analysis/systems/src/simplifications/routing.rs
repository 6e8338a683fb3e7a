//! Simplifications in how clients follow a virtual IP or a DNS name.

use hadr_core::engine::time::SimDuration;
use hadr_faults::{Fault, Kind};
use hadr_routing::keepalived::keys::PRIORITY;
use hadr_routing::keepalived::settings::VrrpSettings;
use hadr_routing::keepalived::weight::Weight;
use hadr_sites::keys::MOVES_ADDRESSES;

use super::Rule;
use super::plan::{Plan, is_crash, is_failure, may_outlast};

pub(super) const RULES: &[Rule] = &[
    Rule {
        applies: assumes_equal_priorities,
        warning: "all keepalived hosts have the same priority here; if the real ones differ by \
                  the script's weight or more, the virtual IP does not move",
    },
    Rule {
        applies: moves_address_from_isolated_site,
        warning: "a site's addresses move for all clients at once; real clients at the isolated \
                  site can keep writing to its servers",
    },
];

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

fn moves_addresses(plan: &Plan<'_>) -> bool {
    plan.all("site-failover").any(|monitor| plan.setting(monitor, MOVES_ADDRESSES))
}

/// Whether the fault can last for the three checks that a monitor needs by default.
fn raises_alert(fault: &Fault) -> bool {
    is_failure(fault) && may_outlast(fault, SimDuration::from_secs(60))
}

/// Whether a partition can hide the first NameNode from a monitor, but not from every client.
fn isolates_site_with_clients(plan: &Plan<'_>) -> bool {
    let Some(namenode) = plan.all("namenode").next() else { return false };
    plan.scenario.faults.iter().filter(|fault| raises_alert(fault)).any(|fault| {
        let is_apart = |other| plan.separates(fault, namenode, other);
        plan.all("site-failover").chain(plan.all("gslb")).any(is_apart)
            && !plan.processes().filter(|process| process.load.is_some()).all(is_apart)
    })
}

fn moves_address_from_isolated_site(plan: &Plan<'_>) -> bool {
    moves_addresses(plan) && isolates_site_with_clients(plan)
}
