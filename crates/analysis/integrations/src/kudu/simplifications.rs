//! Where the model of Kudu is simpler than the real software.

use hadr_faults::Fault;
use hadr_text::StaticPhrase;

use crate::simplifications::plan::{Plan, has_limited_disk, is_failure, is_power_cycle};
use crate::simplifications::timing::may_precede;
use crate::simplifications::{Limit, Simplification};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 80,
        applies: repairs_kudu_metadata,
        warning: StaticPhrase::new(
            "without cmeta_force_fsync or XFS, a power loss can destroy Kudu metadata and leave \
             replicas failed; the results assume that they recover",
            "未启用 cmeta_force_fsync 且未使用 XFS 时，断电可能损毁 Kudu 元数据，使副本一直处于故\
             障状态；本结果假定副本能恢复",
        ),
        limit: Some(Limit::on_rto(StaticPhrase::new(
            "set cmeta_force_fsync = true, which is how Kudu behaves on XFS",
            "设置 cmeta_force_fsync = true（Kudu 在 XFS 上即是如此）",
        ))),
    },
    Simplification {
        rank: 230,
        applies: |plan| {
            has_limited_disk(plan, "kudu-master") || has_limited_disk(plan, "kudu-tserver")
        },
        warning: StaticPhrase::new(
            "Kudu deletes old WAL segments, so its disk fills later than the results show",
            "Kudu 会删除旧的 WAL 段，因此磁盘写满的时间比本结果更晚",
        ),
        limit: None,
    },
];

/// Only an election or a change of replicas writes the metadata, so an earlier failure must have
/// caused one.
fn repairs_kudu_metadata(plan: &Plan<'_>) -> bool {
    ["kudu-master", "kudu-tserver"].into_iter().any(|role| {
        let follows_failure = |fault: &Fault| {
            let mut others = plan.all(role).flat_map(|server| plan.faults_on(server));
            is_power_cycle(fault) && others.any(|it| is_failure(it) && may_precede(it, fault))
        };
        plan.all(role).any(|server| !plan.setting(server, hadr_kudu::keys::CMETA_FORCE_FSYNC))
            && plan.hits_many(role, |size| size.min(2), follows_failure)
    })
}
