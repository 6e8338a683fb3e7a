//! For the other crates of this workspace. `hadr` does not export it.

use hadr_core::engine::time::SimDuration;
use hadr_runner::Record;
use hadr_scenario::Scenario;
use hadr_scenario::assumptions::price_list::PriceList;

pub use crate::assessment::evaluate::{Assessed, assess_study};
pub use crate::assessment::figures::{
    CellFigures, RecoveryTimes, always_needs_operator, full_recovery_miss, is_loss,
};
pub use crate::assessment::sampling::{BATCH, add_runs, next_run_count};
pub use crate::assessment::slowness::slow_until_repair;
pub use crate::assessment::untested::{add_untested_services, untested_systems};
pub use crate::backup_volumes::backup_size_tb;
pub use crate::case::{Case, CellRuns};
use crate::cost::{AnnualCost, CostParts};
pub use crate::evaluation::summarise;
pub use crate::evaluator::{
    Batch, Evaluator, Progress, SavedRuns, Timelines, is_sparse_by_default,
};
pub use crate::facts::{BuiltinFacts, Facts, Services};
pub use crate::failover_time::{ClientWait, FailoverSummary, failover_time};
pub use crate::fuzz::accepted::{Accepted, beyond_promises, exceeded};
pub use crate::fuzz::aimed::run_aimed;
pub use crate::fuzz::runbook::{StepCoverage, spans_of, step_coverage};
pub use crate::fuzz::share::Share;
pub use crate::grade::Grade;
pub use crate::layout::links::{Links, Mode, group};
pub use crate::layout::streams::Mirroring;
pub use crate::pricing::{facility_cost, object_storage_per_tb, people};
use crate::recovery::Figure;
pub use crate::recovery::basis::{Basis, basis_of, is_assumed, is_repair, is_restore};
pub use crate::recovery::forced_start::ForcedCommand;
pub use crate::recovery::stores::{
    DATABASE, Finder, Group, HDFS, Link, STREAM_LAG, Schedule, Snapshots, Store,
};
use crate::volumes::Volumes;
pub use crate::volumes::{COPY_GBIT_S, RESTORE_GBIT_S, seconds, transfer_time, whole};

/// The annual cost of a design, and its items.
pub fn itemized_cost(design: &Scenario, prices: &PriceList) -> (AnnualCost, CostParts) {
    crate::cost::itemized_cost(design, prices, &Volumes::of(design, prices))
}

/// The figure of an exact duration.
pub const fn figure(duration: SimDuration) -> Figure {
    Figure::value(duration)
}

/// How long the corruption in `scenario` goes unnoticed, if it has any.
pub fn detection_delay(scenario: &Scenario) -> Option<SimDuration> {
    crate::recovery::detection_delay(scenario, &scenario.faults)
}

/// The runs of a cell on which its statistics are based.
pub fn counted_runs(records: &[Record]) -> impl Iterator<Item = &Record> {
    crate::compare::counted_runs(records)
}
