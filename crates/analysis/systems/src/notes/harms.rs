//! Finds the harm in the runs of one disaster that shows in neither the RTO nor the RPO.

use std::collections::BTreeMap;

use hadr_campaign::slow_until_repair;
use hadr_measure::evidence::JobTotals;
use hadr_runner::Record;
use hadr_runner::record::DestroyedData;
use hadr_text::{plural, rounded};

use super::{Note, NoteKind, deliveries};

/// The loss of one kind of pre-existing data.
pub struct StoreLoss {
    /// The largest loss, and the first seed that has it.
    pub worst: DestroyedData,
    pub seed: u64,
    /// The runs with any loss.
    pub runs: usize,
}

/// What a disaster did to batch jobs.
pub struct JobHarm {
    /// Each total is the largest of any run.
    pub max: JobTotals,
    /// The runs in which a job was lost or ran twice, and all runs with jobs.
    pub runs: usize,
    pub of: usize,
}

pub fn losses(records: &[Record]) -> Vec<StoreLoss> {
    let mut by_store = BTreeMap::new();
    for record in records {
        for data in record.destroyed_data() {
            let first = StoreLoss { worst: data.clone(), seed: record.seed, runs: 0 };
            let loss = by_store.entry((data.store.clone(), data.unit.clone())).or_insert(first);
            loss.runs += 1;
            if loss.worst.lost < data.lost {
                loss.worst = data;
                loss.seed = record.seed;
            }
        }
    }
    by_store.into_values().collect()
}

/// `None` if the runs have no jobs.
pub fn jobs(records: &[Record]) -> Option<JobHarm> {
    let totals = || records.iter().filter_map(|record| record.evidence.jobs);
    let max = totals().reduce(|mut max, run| {
        max.lost = max.lost.max(run.lost);
        max.run_twice = max.run_twice.max(run.run_twice);
        max.resubmitted = max.resubmitted.max(run.resubmitted);
        max.redone_tasks = max.redone_tasks.max(run.redone_tasks);
        max.redone_time = max.redone_time.max(run.redone_time);
        max
    })?;
    let runs = totals().filter(|run| run.lost != 0 || run.run_twice != 0).count();
    Some(JobHarm { max, runs, of: totals().count() })
}

pub(super) fn notes(records: &[Record]) -> impl Iterator<Item = Note> {
    let lost = losses(records).into_iter().map(|StoreLoss { worst, runs, .. }| {
        let all = plural(records.len(), "run");
        Note::new(NoteKind::DataLoss, format!("data loss in {runs} of {all}; at worst, {worst}"))
    });
    let others = [job_note(records), staleness(records), slowness(records)];
    lost.chain(others.into_iter().flatten()).chain(deliveries::notes(records))
}

fn job_note(records: &[Record]) -> Option<Note> {
    let JobHarm { max, .. } = jobs(records)?;
    let counts =
        [(max.lost, "lost"), (max.run_twice, "run twice"), (max.resubmitted, "resubmitted")];
    let harmed = counts.into_iter().filter(|(count, _)| *count != 0);
    let mut parts = Vec::from_iter(harmed.map(|(count, what)| format!("{count} {what}")));
    // Redone tasks alone are the normal price of a failure.
    if parts.is_empty() {
        return None;
    }
    if !max.redone_time.is_zero() {
        parts.push(format!("{} of container time wasted", rounded(max.redone_time)));
    }
    Some(Note::new(NoteKind::Jobs, format!("jobs, at worst: {}", parts.join(", "))))
}

/// A design that serves old data has no outage, and would otherwise look the better one.
fn staleness(records: &[Record]) -> Option<Note> {
    let services = records.iter().flat_map(|record| &record.services);
    let stale = services.filter(|one| Some(one.measure.noticeable) < one.measure.staleness);
    let worst = stale.max_by_key(|service| service.measure.staleness)?;
    let age = rounded(worst.measure.staleness?);
    Some(Note::new(
        NoteKind::Staleness,
        format!("reads of {} were up to {age} out of date", worst.name),
    ))
}

fn slowness(records: &[Record]) -> Option<Note> {
    let waits = slow_until_repair(records);
    let longest = rounded(waits.values().max()?.0);
    let services = Vec::from_iter(waits.into_keys()).join(", ");
    let text = format!(
        "requests of {services} succeed after the failover, but take up to {longest} until the \
         repair, which counts as down"
    );
    Some(Note::new(NoteKind::Slow, text))
}
