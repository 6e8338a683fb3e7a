//! Where the model of HBase is simpler than the real software.

use std::collections::BTreeSet;

use hadr_hbase::system::{MASTER, REGION_SERVER};
use hadr_text::StaticPhrase;

use crate::simplifications::plan::majority;
use crate::simplifications::{Limit, Plan, Simplification};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 330,
        applies: |plan| {
            let mut daemons = plan.all(MASTER).chain(plan.all(REGION_SERVER));
            daemons.any(|daemon| {
                plan.restarts_during_outage(daemon, ("zookeeper", majority), |_| true)
            })
        },
        warning: StaticPhrase::new(
            "an HBase daemon that starts without ZooKeeper exits after its retries, and must be \
         started again; the results assume that it waits",
            "HBase 进程启动时若 ZooKeeper 不可用，重试后会退出，需要重新启动；本结果假定它一直等待",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "start the daemon after ZooKeeper",
            "先启动 ZooKeeper，再启动该进程",
        ))),
    },
    Simplification {
        rank: 335,
        applies: |plan| 2 < clusters_that_share_rows(plan),
        warning: StaticPhrase::new(
            "three or more HBase clusters write the same rows; the results miss some of their \
         conflicting writes",
            "三个或更多 HBase 集群写入相同的行；本结果会漏掉其中一部分写冲突",
        ),
        limit: Some(Limit::on_divergence(StaticPhrase::new(
            "simulate two writing clusters at a time",
            "每次只仿真两个写入集群",
        ))),
    },
];

fn clusters_that_share_rows(plan: &Plan<'_>) -> usize {
    let shares_rows = |load: usize| plan.scenario.loads[load].service == "hbase-shared";
    let clients = plan.processes().filter(|process| process.load.is_some_and(shares_rows));
    BTreeSet::from_iter(clients.map(|client| &client.group)).len()
}
