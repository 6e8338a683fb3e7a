//! Where the model of site failover is simpler than the real software.

use hadr_core::engine::time::SimDuration;
use hadr_faults::Fault;
use hadr_measure::undecided::Affects;
use hadr_recovery::switched_at;
use hadr_runner::Record;
use hadr_sites::keys::{MOVES_ADDRESSES, NAME_TTL};
use hadr_text::StaticPhrase;

use crate::simplifications::plan::{
    Plan, ends, is_failure, is_partition, may_outlast, silences_host,
};
use crate::simplifications::{DRILL, Limit, Simplification};

/// The most by which the JVM's own cache delays the last clients; see `docs/systems/dns.md`.
const JVM_CACHE: SimDuration = SimDuration::from_secs(40);

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 210,
        applies: moves_address_from_isolated_site,
        warning: StaticPhrase::new(
            "clients at an isolated site can keep writing to its servers after its addresses have \
             moved; the results assume that all clients move at once",
            "站点地址迁走后，被隔离站点内的客户端仍可能继续写入本地服务器；本结果假定所有客户端同\
             时切换",
        ),
        limit: Some(
            Limit::on_divergence(StaticPhrase::new(
                "switch the clients by name instead",
                "改用域名切换客户端",
            ))
            .in_runs(has_switched),
        ),
    },
    Simplification {
        rank: 212,
        applies: redirects_from_silent_site,
        warning: StaticPhrase::new(
            "the JVM's DNS cache can keep a client at the failed site for longer than the name's \
             TTL; the results omit that delay",
            "JVM 的 DNS 缓存可能使客户端在域名的 TTL 过后仍访问故障站点；本结果未计入这段时间",
        ),
        limit: Some(Limit::on_rto(DRILL).at_most(|_| Some(JVM_CACHE)).in_runs(has_switched)),
    },
    Simplification {
        rank: 214,
        applies: hides_kudu_divergence,
        warning: StaticPhrase::new(
            "the Kudu clusters of both sites may accept writes at once; the results do not show \
             such a split brain",
            "两个站点的 Kudu 集群可能同时接受写入；本结果无法反映这种脑裂",
        ),
        limit: Some(
            Limit::on(
                &[Affects::SplitBrain],
                StaticPhrase::new(
                    "add an hdfs-write workload beside Kudu's",
                    "在 Kudu 的负载之外再加入 hdfs-write 负载",
                ),
            )
            .in_runs(has_switched),
        ),
    },
    Simplification {
        rank: 216,
        applies: audits_streams_at_both_sites,
        warning: StaticPhrase::new(
            "while clients cache the sites' names, the count of surviving streamed records can \
             include those at the old site",
            "客户端缓存站点域名期间，统计出的幸存流式记录可能包含原站点上的记录",
        ),
        limit: Some(
            Limit::on_rpo(StaticPhrase::new(
                "raise run.stability above hadr.site-failover.name-ttl",
                "把 run.stability 调到大于 hadr.site-failover.name-ttl",
            ))
            .in_runs(has_switched),
        ),
    },
];

fn has_switched(record: &Record) -> bool {
    switched_at(record).is_some()
}

/// A site that refuses connections costs a client with a stale address no timeout.
fn redirects_from_silent_site(plan: &Plan<'_>) -> bool {
    let by_name = plan.has("gslb") || plan.has("site-failover") && !moves_addresses(plan);
    by_name && plan.scenario.faults.iter().any(silences_host)
}

/// Whether Kudu's writers can still reach a cluster that they were moved from, and no HDFS writer
/// would show that divergence.
fn hides_kudu_divergence(plan: &Plan<'_>) -> bool {
    let writes_rows = plan
        .registry
        .services()
        .any(|it| it.writes && it.name.starts_with("kudu-") && plan.has_load(it.name));
    let Some(master) = plan.all("kudu-master").next() else { return false };
    let leaves_it_reachable = |fault: &Fault| {
        let mut clients = plan.processes().filter(|process| process.load.is_some());
        ends(fault)
            || !plan.hits(fault, master) && !is_partition(fault)
            || is_partition(fault) && clients.any(|it| !plan.separates(fault, master, it))
    };
    writes_rows
        && !plan.has_load("hdfs-write")
        && plan.has("kudu-master-name")
        && plan.scenario.faults.iter().filter(|it| is_failure(it)).any(leaves_it_reachable)
}

/// The audit follows the end of the run, which can be `run.stability` after the switch.
fn audits_streams_at_both_sites(plan: &Plan<'_>) -> bool {
    let stability = plan.scenario.run.stability;
    let may_answer = |fault: &Fault| is_partition(fault) || is_failure(fault) && ends(fault);
    plan.has_load("hdfs-stream")
        && !moves_addresses(plan)
        && plan.all("site-failover").any(|monitor| stability <= plan.setting(monitor, NAME_TTL))
        && plan.scenario.faults.iter().any(may_answer)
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
