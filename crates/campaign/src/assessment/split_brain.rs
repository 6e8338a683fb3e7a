//! Describes an observed split brain as a risk, with its trigger and a mitigation.

use hadr_runner::Record;
use serde::Serialize;

use crate::compare::counted_runs;
use crate::recovery::{FailureClass, RecoveryModel, switched_at};

/// What prevents a split brain from harming clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Mitigation {
    NoneNeeded,
    FenceNode,
    FenceSite,
    ReadOnlyReturn,
    StopWriters,
}

impl Mitigation {
    /// The advice in English.
    pub const fn text(self) -> &'static str {
        match self {
            Self::NoneNeeded => "none for these clients; test with a writer beside the old active",
            Self::FenceNode => "fence the old active, by power or storage, before promotion",
            Self::FenceSite => "stop writes at a site that loses its witness, before the failover",
            Self::ReadOnlyReturn => "keep a returning site read-only",
            Self::StopWriters => "keep the returning site read-only and stop writers to fail back",
        }
    }
}

/// The worst split brain of one design under one disaster.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct SplitBrainRisk {
    /// The trigger.
    pub disaster: String,
    pub class: FailureClass,
    /// 1 for dual active, 2 for stale reads and 3 for divergence.
    pub grade: u8,
    pub resource: String,
    /// The runs that reached this grade, out of `of`.
    pub runs: usize,
    pub of: usize,
    pub mitigation: Mitigation,
}

pub(super) fn risk(
    disaster: &str,
    model: &RecoveryModel,
    records: &[Record],
) -> Option<SplitBrainRisk> {
    let possible = records.iter().filter(|run| !model.fails_over_too_soon(run));
    let resources = possible.clone().flat_map(|record| &record.split_brain);
    let worst = resources.max_by_key(|resource| resource.found.grade())?;
    let (grade, class) = (worst.found.grade(), model.failure.class);
    let affected =
        possible.filter(|run| run.split_brain.iter().any(|one| one.found.grade() == grade));
    let loses_writes_locally = |run: &Record| {
        let mut losses = run.services.iter().filter_map(|service| service.measure.loss);
        switched_at(run).is_none() && losses.any(|loss| 0 < loss.lost_ops)
    };
    let mitigation = match grade {
        0 => return None,
        // A partitioned store can acknowledge writes although no client calls it directly.
        1 if class == FailureClass::Partition && affected.clone().any(loses_writes_locally) => {
            Mitigation::FenceNode
        }
        1 => Mitigation::NoneNeeded,
        _ if affected.clone().all(|run| switched_at(run).is_none()) => Mitigation::FenceNode,
        _ if model.failure.has_failback => Mitigation::StopWriters,
        _ if class.is_site_level() => Mitigation::ReadOnlyReturn,
        _ => Mitigation::FenceSite,
    };
    Some(SplitBrainRisk {
        disaster: disaster.to_owned(),
        class,
        grade,
        resource: worst.resource.clone(),
        runs: affected.count(),
        of: counted_runs(records).count(),
        mitigation,
    })
}
