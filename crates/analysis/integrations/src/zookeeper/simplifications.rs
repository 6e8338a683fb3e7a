//! Where the model of ZooKeeper is simpler than the real software.

use hadr_text::StaticPhrase;

use crate::simplifications::plan::{Plan, is_power_cycle, majority};
use crate::simplifications::{DRILL, Limit, Simplification};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 60,
        applies: ignores_torn_records,
        warning: StaticPhrase::new(
            "a log record torn by the power loss can keep a ZooKeeper server from starting; the \
             results assume that it starts",
            "断电造成的残缺日志记录可能使 ZooKeeper 服务器无法启动；本结果假定它能启动",
        ),
        limit: Some(Limit::on_rto(DRILL)),
    },
    Simplification {
        rank: 70,
        applies: removes_voters,
        warning: StaticPhrase::new(
            "ZooKeeper clients that list only removed servers cannot reconnect; the results \
             assume that they know every server",
            "若 ZooKeeper 客户端的地址列表中只有已移除的服务器，它将无法重连；本结果假定客户端知道\
             所有服务器",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "remove one server at a time, and update the clients in between",
            "每次只移除一台服务器，并在其间更新客户端",
        ))),
    },
];

/// A record can be torn only while it is being written, which needs a write load.
fn ignores_torn_records(plan: &Plan<'_>) -> bool {
    plan.has("zk-client") && plan.hits_many("zookeeper", majority, is_power_cycle)
}

fn removes_voters(plan: &Plan<'_>) -> bool {
    let arguments = plan.commands("zk-reconfig").flat_map(|arguments| arguments.windows(2));
    let lists = arguments.filter(|pair| pair[0] == "-remove");
    1 < lists.flat_map(|pair| pair[1].split(',')).count()
}
