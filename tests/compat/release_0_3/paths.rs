//! The public paths and non-generic methods that release 0.3.0 added, including hidden ones.
//!
//! Generated from the rustdoc JSON of commit 1be78883. Never remove an entry.
#![expect(unused_imports, reason = "the test is that these imports compile")]

use hadr::campaign::assessment::{
    ClassTargets as _, Confidence as _, DesignHeadline as _, Distribution as _, Headline as _,
    Impact as _, RestoreLimit as _, Sample as _, Samples as _, Selection as _, TargetVerdict as _,
    Threshold as _,
};
use hadr::compare::{ClassTargets as _, Confidence as _, TargetVerdict as _};
use hadr::engine::random::floats::{
    cos as _, exp as _, log as _, log10 as _, pow as _, round as _, sqrt as _,
};
use hadr::measure::service_level::{Degradation as _, Interruption as _, ServiceLevel as _};
use hadr::plan::{PlanReport as _, Planner as _};
use hadr::scenario::assumptions::price_list::LeadTimes as _;
use hadr::scenario::backup::BackupPolicy as _;
use hadr::systems::hms::service_keys::{TOKEN_STORE as _, USES_TOKEN as _};
use hadr::systems::rdbms::keys::HADR_REMOTE_SEMI_SYNC as _;
use hadr::systems::sites::keys::LEASE as _;

methods! {
    hadr::Compare: max_runs;
    hadr::Record: OTHER_INTERRUPTIONS at_service_level measures_divergence measures_stale_reads
        measures_stale_reads_of missing_evidence service_level unmeasured_fields;
    hadr::Scenario: backups recovery_with source_of;
    hadr::campaign::assessment::Sample: median runs runs_over tail thresholds unknown_because
        verdict worst;
    hadr::campaign::assessment::Samples: of verdict;
    hadr::campaign::fuzz::cause::Cause: main_needs;
    hadr::campaign::fuzz::cause::Causes: accepted_by;
    hadr::campaign::recovery::RecoveryModel: class detection_delay has_failed_repair
        has_stranded_data protected_again verified;
    hadr::compare::Assessment: cells_of;
    hadr::compare::ClassTargets: CLASSES get is_empty iter set;
    hadr::compare::Confidence: PERCENTAGES default_max_runs level_percent new runs_needed
        share_percent;
    hadr::compare::TargetVerdict: is_met is_provisional;
    hadr::compare::Targets: arguments cover named_classes rpo rto;
    hadr::engine::Ctx: disk_capacity;
    hadr::measure::service_level::Interruption: length;
    hadr::measure::service_level::ServiceLevel: DEFINITION DELAY_MAX add_partial_outage downtime
        downtime_between is_down of_outages rto unnoticed_outage worst;
    hadr::plan::Planner: base_seed confidence example jobs max_runs run runs;
    hadr::runner::record::ServiceRecord: has_unaudited_writes has_unmeasured_staleness
        writes_without_audit;
    hadr::scenario::backup::BackupPolicy: covers;
    hadr::scenario::model::Objective: is_at_service_level;
    hadr::systems::hdfs::api::StreamClient: read_from;
}
