//! Where the model of Kudu is simpler than the real software.

use crate::simplifications::Simplification;
use crate::simplifications::plan::{Plan, has_limited_disk, is_power_cycle};

pub(super) const ALL: &[Simplification] = &[
    Simplification {
        rank: 80,
        applies: repairs_kudu_metadata,
        warning: "Kudu metadata lost with the power is repaired in the model; without \
                  cmeta_force_fsync or XFS, real replicas can stay failed",
    },
    Simplification {
        rank: 230,
        applies: |plan| {
            has_limited_disk(plan, "kudu-master") || has_limited_disk(plan, "kudu-tserver")
        },
        warning: "Kudu never deletes its WAL in the model; a real disk fills later",
    },
];

fn repairs_kudu_metadata(plan: &Plan<'_>) -> bool {
    ["kudu-master", "kudu-tserver"].into_iter().any(|role| {
        plan.all(role).any(|server| !plan.setting(server, hadr_kudu::keys::CMETA_FORCE_FSYNC))
            && plan.hits_many(role, |size| size.min(2), is_power_cycle)
    })
}
