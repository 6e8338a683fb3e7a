//! Describes an observed split brain as a risk, with its trigger and a mitigation.

use hadr_runner::Record;
use serde::Serialize;

use crate::compare::counted_runs;
use crate::grade::Grade;
use hadr_recovery::{FailureClass, RecoveryModel, switched_at};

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

/// A run does not count if its failover would not happen, as the main site returns first.
fn possible<'a>(
    model: &RecoveryModel,
    records: &'a [Record],
) -> impl Iterator<Item = &'a Record> + Clone {
    records.iter().filter(|run| !model.fails_over_too_soon(run))
}

pub(super) fn worst(model: &RecoveryModel, records: &[Record]) -> Grade {
    possible(model, records).map(Grade::of_run).max().unwrap_or_default()
}

pub(super) fn risk(
    disaster: &str,
    model: &RecoveryModel,
    records: &[Record],
) -> Option<SplitBrainRisk> {
    let grade = worst(model, records);
    let class = model.failure.class;
    let affected = possible(model, records).filter(|run| Grade::of_run(run) == grade);
    let resources = affected.clone().flat_map(|run| &run.split_brain);
    let resource = resources.max_by_key(|resource| resource.found.grade())?;

    let loses_writes_locally = |run: &Record| {
        let mut losses = run.services.iter().filter_map(|service| service.measure.loss);
        switched_at(run).is_none() && losses.any(|loss| 0 < loss.lost_ops)
    };
    let mitigation = match grade {
        Grade::None => return None,
        // A partitioned store can acknowledge writes although no client calls it directly.
        Grade::DualActive
            if class == FailureClass::Partition && affected.clone().any(loses_writes_locally) =>
        {
            Mitigation::FenceNode
        }
        Grade::DualActive => Mitigation::NoneNeeded,
        _ if affected.clone().all(|run| switched_at(run).is_none()) => Mitigation::FenceNode,
        _ if model.failure.has_failback => Mitigation::StopWriters,
        _ if class.is_site_level() => Mitigation::ReadOnlyReturn,
        Grade::StaleReads | Grade::Divergence => Mitigation::FenceSite,
    };
    Some(SplitBrainRisk {
        disaster: disaster.to_owned(),
        class,
        grade: grade.number(),
        resource: resource.resource.clone(),
        runs: affected.count(),
        of: counted_runs(records).count(),
        mitigation,
    })
}
