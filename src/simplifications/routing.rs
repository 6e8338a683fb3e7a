//! Simplifications in how clients follow a virtual IP or a DNS name.

use hadr_core::engine::time::SimDuration;
use hadr_faults::{Fault, Kind};
use hadr_routing::keepalived::keys::PRIORITY;
use hadr_routing::keepalived::settings::VrrpSettings;
use hadr_routing::keepalived::weight::Weight;
use hadr_sites::keys::MOVES_ADDRESSES;

use super::Rule;
use super::plan::{Plan, ends, is_crash, is_failure, is_partition, majority, may_outlast};

pub(super) const RULES: &[Rule] = &[
    Rule {
        applies: assumes_equal_priorities,
        warning: "all keepalived hosts have the same priority here; if the real ones differ by \
                  the script's weight or more, the virtual IP does not move",
    },
    Rule {
        applies: leaves_live_namenode,
        warning: "after a site failover, simulated HDFS clients follow DNS; real ones keep using \
                  a live NameNode at the old site until they are restarted",
    },
    Rule {
        applies: moves_address_from_isolated_site,
        warning: "a site's addresses move for all clients at once; real clients at the isolated \
                  site can keep writing to its servers",
    },
    Rule {
        applies: reopens_kudu_table,
        warning: "after a site failover, simulated Kudu clients reopen the table; real ones fail \
                  until they are restarted",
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

fn has_site_failover(plan: &Plan<'_>) -> bool {
    plan.has("site-failover") || plan.has("gslb")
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

fn leaves_live_namenode(plan: &Plan<'_>) -> bool {
    let survives = |fault: &Fault| raises_alert(fault) && is_partition(fault) && ends(fault);
    // A global load balancer fails back by itself.
    let returns = |fault: &Fault| raises_alert(fault) && ends(fault) && plan.has("gslb");
    plan.has("namenode-name")
        && has_site_failover(plan)
        && !moves_addresses(plan)
        && (plan.commands("sites-return").next().is_some()
            || isolates_site_with_clients(plan)
            || plan.hits_many("namenode", |size| size, |fault| survives(fault) || returns(fault)))
}

fn moves_address_from_isolated_site(plan: &Plan<'_>) -> bool {
    moves_addresses(plan) && isolates_site_with_clients(plan)
}

fn reopens_kudu_table(plan: &Plan<'_>) -> bool {
    plan.has("kudu-master-name")
        && has_site_failover(plan)
        && plan.hits_many("kudu-master", majority, raises_alert)
}
