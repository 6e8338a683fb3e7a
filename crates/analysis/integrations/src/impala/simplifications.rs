//! Where the model of Impala is simpler than the real software.

use hadr_core::engine::time::SimDuration;
use hadr_faults::Fault;
use hadr_text::StaticPhrase;

use crate::simplifications::plan::{Plan, ends, is_failure, is_pause, may_outlast, outlives_hdfs};
use crate::simplifications::{Limit, Simplification};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 90,
        applies: outwaits_metastore,
        warning: StaticPhrase::new(
            "Impala's catalogd exits after waiting 120 s for a Metastore; the results assume that \
             it keeps retrying",
            "Impala 的 catalogd 等待 Metastore 120 秒后会退出；本结果假定它一直重试",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "start catalogd after a Metastore",
            "先启动 Metastore，再启动 catalogd",
        ))),
    },
    Simplification {
        rank: 95,
        applies: queries_without_hdfs,
        warning: StaticPhrase::new(
            "Impala needs a NameNode for each file whose handle is not cached; the results assume \
             that queries work without one",
            "文件句柄未缓存时，Impala 需要访问 NameNode；本结果假定没有 NameNode 也能查询",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "check an HDFS workload beside the queries, with --rto",
            "在查询之外加入 HDFS 负载，并用 --rto 评判",
        ))),
    },
    Simplification {
        rank: 97,
        applies: |plan| {
            let mut daemons = plan.all("impalad");
            daemons.any(|daemon| plan.restarts_during_outage(daemon, ("namenode", |_| 1), |_| true))
        },
        warning: StaticPhrase::new(
            "a restarted Impala daemon needs a NameNode before it can scan; the results assume \
             that it scans without one",
            "重启后的 Impala 进程需要 NameNode 才能扫描数据；本结果假定没有 NameNode 也能扫描",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "start the daemon after the NameNode",
            "先启动 NameNode，再启动该进程",
        ))),
    },
    Simplification {
        rank: 100,
        applies: pauses_shared_statestore,
        warning: StaticPhrase::new(
            "the shared statestore has no fencing token, so after a pause Impala's daemons may \
             disagree for longer than the results show",
            "共享的 statestore 没有隔离令牌，因此它暂停之后，Impala 各进程状态不一致的时间可能比本\
             结果更长",
        ),
        limit: None,
    },
];

fn outwaits_metastore(plan: &Plan<'_>) -> bool {
    plan.all("catalogd").any(|catalogd| {
        let is_long = |fault: &Fault| {
            is_failure(fault)
                && may_outlast(fault, SimDuration::from_secs(120))
                && ends(fault)
                && !plan.hits(fault, catalogd)
        };
        plan.faults_on(catalogd).any(is_failure)
            && plan.hits_many("metastore", |size| size, is_long)
    })
}

/// Cached handles can bridge a failover, but a table that is not loaded yet has none.
fn queries_without_hdfs(plan: &Plan<'_>) -> bool {
    let may_fail_over = || plan.all("namenode").any(|namenode| plan.fails_while_active(namenode));
    plan.has_load("sql-query") && outlives_hdfs(plan, "impalad", |size| size)
        || plan.has_load("sql-first-query")
            && may_fail_over()
            && outlives_hdfs(plan, "impalad", |_| 1)
}

fn pauses_shared_statestore(plan: &Plan<'_>) -> bool {
    plan.has("statestore-address")
        && plan.all("statestored").any(|statestored| {
            let lease = plan.setting(statestored, hadr_impala::keys::HADR_STATESTORED_LEASE);
            plan.faults_on(statestored)
                .any(|fault| is_pause(fault) && ends(fault) && may_outlast(fault, lease))
        })
}
