//! Where the model of keepalived is simpler than the real software.

use hadr_core::engine::time::SimDuration;
use hadr_faults::{Fault, Kind};
use hadr_routing::keepalived::keys::PRIORITY;
use hadr_routing::keepalived::settings::VrrpSettings;
use hadr_routing::keepalived::weight::Weight;
use hadr_text::StaticPhrase;

use crate::simplifications::plan::{Plan, ends, is_crash};
use crate::simplifications::{DRILL, Limit, Simplification};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 200,
        applies: assumes_equal_priorities,
        warning: StaticPhrase::new(
            "if the priorities of the keepalived hosts differ by the script's weight or more, the \
             virtual IP does not move; the results assume that all have the same priority",
            "若各 keepalived 主机的优先级之差不小于脚本权重，虚拟 IP 不会漂移；本结果假定各主机优\
             先级相同",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "set each host's priority in its [override]",
            "在各主机的 [override] 中设置其优先级",
        ))),
    },
    Simplification {
        rank: 205,
        applies: |plan| {
            let is_paused = |fault: &Fault| fault.kind == Kind::Stop && ends(fault);
            let mut daemons = plan.processes().filter(|it| it.built_by.ends_with("keepalived"));
            daemons.any(|daemon| plan.faults_on(daemon).any(is_paused))
        },
        warning: StaticPhrase::new(
            "after a paused keepalived releases the virtual IP, clients keep the old ARP entry; \
             the results assume that they recover at the next advertisement",
            "暂停过的 keepalived 释放虚拟 IP 后，客户端仍保留旧的 ARP 表项；本结果假定它们在下一次\
             通告时即恢复",
        ),
        limit: Some(Limit::on_rto(DRILL).at_most(|_| Some(ARP_LIFETIME))),
    },
];

/// The longest time for which Linux uses a stale neighbour entry.
const ARP_LIFETIME: SimDuration = SimDuration::from_secs(53);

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
