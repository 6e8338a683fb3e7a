//! Finds the runs whose measurements can be too low, however accurate the models are.
//!
//! The history does not say which fault caused an outage or a loss, or which entry of a log belongs
//! to a request. Where the run shows how far the other choice would move a figure, that is a bound.

use std::collections::BTreeSet;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_measure::evidence::MirrorLag;
use hadr_measure::model_limit::{ModelLimit, Understated};
use hadr_runner::record::{Record, ServiceRecord};

use crate::basis::PhaseKind;
use crate::stores::STREAM_LAG;
use crate::{Estimate, Figure, elapsed};

/// The most by which a bias can lower a figure of one service.
type Excess = fn(&Record, &ServiceRecord) -> SimDuration;

/// Each bias with its measure, its cause and its remedy.
const BIASES: [(Excess, Understated, &str, &str); 4] = [
    (
        earlier_onsets,
        Understated::Rto,
        "an outage is measured from the last of several faults that are close together",
        "inject them at the same time",
    ),
    (
        split_outage,
        Understated::Rto,
        "no request succeeded between two outages",
        "increase the request rate or run.stability",
    ),
    (
        later_loss_of_source,
        Understated::Rpo,
        "the writes that a copy skipped are measured to an earlier fault than the last",
        "test the faults separately",
    ),
    (
        possible_loss,
        Understated::Rpo,
        "a log lost an entry that may belong to any of several concurrent writes",
        "use a workload that reads its writes back",
    ),
];

/// Whether a run has a gap in its evidence that nothing bounds.
type IsBlind = fn(&Record) -> bool;

/// Each such gap with its measure, its cause and its remedy.
const BLIND_SPOTS: [(IsBlind, Understated, &str, &str); 2] = [
    (
        contradicts_audit,
        Understated::Rpo,
        "the audit found no loss, but a violated property shows that a server lacks a write",
        "examine that violation with `hadr run`",
    ),
    (
        has_doubtful_copy,
        Understated::CopyLag,
        "a copy may hold writes that its source lost, instead of those that reused their positions",
        "keep the source from losing acknowledged writes",
    ),
];

pub(crate) fn of(record: &Record) -> impl Iterator<Item = ModelLimit> {
    let biases = BIASES.into_iter().filter_map(move |(excess, measure, cause, remedy)| {
        let excesses = record.services.iter().map(|service| excess(record, service));
        let excess = excesses.max().filter(|excess| !excess.is_zero())?;
        Some(limit(measure, Some(excess), cause, remedy))
    });
    let blind_spots = BLIND_SPOTS.into_iter().filter(move |(is_blind, ..)| is_blind(record));
    biases.chain(blind_spots.map(|(_, measure, cause, remedy)| limit(measure, None, cause, remedy)))
}

fn limit(
    measure: Understated,
    excess: Option<SimDuration>,
    cause: &str,
    remedy: &str,
) -> ModelLimit {
    let seconds = excess.map(|excess| excess.as_millis().div_ceil(1_000).max(1));
    let bound = seconds.map(|more| format!(", or allow {more} s more")).unwrap_or_default();
    ModelLimit { measure, excess, reason: format!("{cause}; to settle this, {remedy}{bound}") }
}

impl Estimate {
    /// The limit of an RPO that is only the assumed lag of continuous replication. The other
    /// plausible value is the most that a working copy lags. Real HBase lost up to 2 s of writes.
    pub fn assumed_lag(&self) -> Option<ModelLimit> {
        let is_assumed = self.rpo == Figure::value(STREAM_LAG)
            && self.rpo_phases.iter().any(|phase| phase.kind == PhaseKind::ReplicationLag);
        is_assumed.then(|| {
            limit(
                Understated::RpoUnderLoad,
                Some(MirrorLag::MARGIN.saturating_sub(STREAM_LAG)),
                "the lag of continuous replication is an assumption",
                "measure it on a real cluster",
            )
        })
    }
}

fn fault_times(record: &Record) -> impl Iterator<Item = SimTime> {
    record.failures().filter_map(|fault| fault.at)
}

/// A hung request becomes bad after one threshold, and its outage is attributed to the last fault
/// within another. Downtime is a sum, so the errors of all outages add up.
fn earlier_onsets(record: &Record, service: &ServiceRecord) -> SimDuration {
    let reach = service.measure.outage_threshold.times(2);
    let onsets = BTreeSet::from_iter(service.measure.outages.iter().map(|outage| outage.onset));
    let errors = onsets.into_iter().filter_map(|onset| {
        fault_times(record).map(|at| elapsed(at, onset)).filter(|gap| *gap <= reach).max()
    });
    errors.fold(SimDuration::ZERO, SimDuration::saturating_add)
}

/// With rare requests, a harmless fault during an outage is taken as the start of its remainder.
fn split_outage(_: &Record, service: &ServiceRecord) -> SimDuration {
    let merged = service.measure.merged_rto().unwrap_or_default();
    merged.saturating_sub(service.measure.rto.span())
}

/// The source keeps the writes that its copy skipped, so the last fault may be what lost them.
fn later_loss_of_source(record: &Record, service: &ServiceRecord) -> SimDuration {
    let has_gap = record.evidence.mirror_lags.iter().any(|lag| 0 < lag.never_copied);
    let loss = service.measure.loss.filter(|_| has_gap);
    let excess = loss.and_then(|loss| {
        let age = elapsed(loss.oldest_lost?, fault_times(record).max()?);
        Some(age.saturating_sub(loss.span()))
    });
    excess.unwrap_or_default()
}

/// The writes that may be lost can be older or newer than those that are known to be.
fn possible_loss(record: &Record, service: &ServiceRecord) -> SimDuration {
    let period = record.evidence.possible_losses.get(&service.name);
    let excess = period.zip(service.measure.loss).map(|(&[first, last], loss)| {
        let end = fault_times(record).fold(last, SimTime::max);
        // One more lost write can miss an objective on their number, whatever its age.
        elapsed(first, end).saturating_sub(loss.span()).max(SimDuration::from_millis(1))
    });
    excess.unwrap_or_default()
}

/// Whether the run has lost a write in a way that the audit of one of its services cannot see.
fn contradicts_audit(record: &Record) -> bool {
    /// A server's state lacks an entry that the log still has.
    const ABOVE_THE_LOG: [&str; 4] =
        ["log/complete", "service/linearizable", "session/consistent-reads", "state/converges"];
    let violates = |property: &str| record.violations.iter().any(|it| it.property == property);
    record.services.iter().any(|ServiceRecord { name, measure, facts, .. }| {
        let is_blind = match name.as_str() {
            // It counts a znode's versions, which unacknowledged writes can take over.
            "zk-write" => violates("log/committed-survives"),
            _ => facts.audited_log().is_some() && ABOVE_THE_LOG.into_iter().any(violates),
        };
        is_blind && measure.loss.is_some_and(|loss| loss.lost_ops == 0)
    })
}

fn has_doubtful_copy(record: &Record) -> bool {
    record.evidence.mirror_lags.iter().any(|lag| lag.may_have_skipped)
}
