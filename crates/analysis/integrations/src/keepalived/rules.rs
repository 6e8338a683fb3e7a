//! The rule for a keepalived that keeps the virtual IP on a host whose Metastore has failed, and
//! the symptom of a director that keeps a dead server.

use hadr_check::overrides::process_setting;
use hadr_check::reproduction::{Gauge, seconds};
use hadr_check::{Design, Finding, Reproduction, Rule, Severity, Symptom, fault};
use hadr_routing::keepalived::settings::VrrpSettings;
use hadr_routing::keepalived::vrrp::OWNER;
use hadr_runner::Record;

use crate::dangers::Danger;
use crate::hms::rules::endpoints::endpoint;
use crate::hms::rules::table_creators;

pub(crate) const NO_FAILOVER: Rule = Rule {
    id: "statements/vip-does-not-move",
    severity: Severity::Warning,
    title: "the virtual IP stays with a failed Metastore",
    because: "keepalived releases the address only if a tracked script without a weight fails; a \
              weight just changes the priority, and a backup must then be able to preempt",
};

pub(crate) const UNCHECKED_SERVER: Danger = Danger {
    rule: Rule {
        id: "statements/unchecked-real-server",
        severity: Severity::Warning,
        title: "an LVS real server has no health check",
        because: "keepalived removes a real server only when one of its checks fails",
    },
    consequence: "If this server fails, it keeps receiving its share of connections until an \
                  operator removes it.",
    fix: "TCP_CHECK { connect_timeout 3 }\n(Add this to each real_server.)",
};

const DAEMON: &str = "metastore-keepalived";
const WEIGHT: &str = "vrrp_script weight";

pub(crate) fn no_failover(design: &Design<'_>) -> Option<Finding> {
    endpoint(design, "metastore-address")?;
    let settings = |daemon| VrrpSettings::read(&design.scenario.settings.config_of(daemon));
    let mut hosts = Vec::from_iter(design.of_role(DAEMON).map(|daemon| (daemon, settings(daemon))));
    hosts.sort_by_key(|(_, host)| host.priority(true));
    let ((daemon, master), backups) = hosts.split_last().filter(|_| 1 < hosts.len())?;
    let failed = master.priority(false)?;
    let preempting = backups.iter().filter(|(_, backup)| backup.options.preempts);
    let (key, cause) = match preempting.filter_map(|(_, backup)| backup.priority(true)).max() {
        Some(best) if failed < best => return None,
        _ if master.script.is_none() => ("track_script", "no script tracks it".to_string()),
        _ if failed == OWNER => (WEIGHT, "priority 255 disables weighted scripts".to_string()),
        None => (WEIGHT, "a backup with nopreempt ignores its lower priority".to_string()),
        Some(best) => {
            (WEIGHT, format!("its priority of {failed} is not below the backup's {best}"))
        }
    };
    let setting = design.effective_value(daemon, key);
    let finding = Finding::about(&NO_FAILOVER, design.source_of(&setting)).explain(
        format!(
            "If the Metastore dies, its host keeps the virtual IP, because {cause}. Clients \
             cannot reach the other Metastores."
        ),
        "track_script { SCRIPT weight 0 }\n(SCRIPT is a vrrp_script that checks the Metastore.)",
    );
    let killed = [fault("kill", "busiest-metastore", "10s", "never")];
    let description = "the Metastore that has the virtual IP is killed";
    let repro = Reproduction::new(description, table_creators(), &killed, Symptom::Outage);
    let fix = hosts.iter().flat_map(|(daemon, _)| {
        [
            process_setting(&daemon.name, "track_script", true),
            process_setting(&daemon.name, WEIGHT, 0),
        ]
    });
    Some(finding.with_reproduction(repro.with_fix(fix.collect())))
}

pub(crate) const DEAD_ROUTE: Gauge = Gauge { name: "dead route", read: dead_server_routed };

/// Measures from the server's first `lvs/up`, when it is killed, until the last director removes
/// it.
fn dead_server_routed(record: &Record) -> (Option<u64>, String) {
    let at = |name: &'static str| record.moments.iter().filter(move |event| event.name == name);
    match (at("lvs/up").next(), at("lvs/down").next_back()) {
        (Some(up), Some(down)) if up.at <= down.at => {
            let duration = down.at.since(up.at);
            (
                Some(duration.as_nanos()),
                format!("LVS keeps routing to the dead Metastore for {} s", seconds(duration)),
            )
        }
        _ => (None, "nothing was measured".to_string()),
    }
}
