//! Finds the harm in the runs of one disaster that shows in neither the RTO nor the RPO.

use std::collections::BTreeMap;

use hadr_campaign::slow_until_repair;
use hadr_integrations::service_label;
use hadr_measure::evidence::JobTotals;
use hadr_runner::Record;
use hadr_runner::record::DestroyedData;
use hadr_text::{Phrase, phrase, plural};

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
        let (count, worst) = (records.len(), destroyed(&worst));
        let all = plural(count, "run");
        let text = phrase!(
            "data loss in {runs} of {all}; at worst, {worst}",
            "{count} 次运行中有 {runs} 次丢失数据；最严重时，{worst}",
            worst,
        );
        Note::new(NoteKind::DataLoss, text)
    });
    let others = [job_note(records), staleness(records), slowness(records)];
    lost.chain(others.into_iter().flatten()).chain(deliveries::notes(records))
}

/// The Chinese word for each value that a run stores in [`DestroyedData::unit`].
const UNITS: [(&str, &str); 12] = [
    ("blocks", "个数据块"),
    ("catalogs", "个元数据目录"),
    ("cluster states", "份集群状态"),
    ("data trees", "棵数据树"),
    ("databases", "个数据库"),
    ("keyspaces", "个键空间"),
    ("metadata logs", "份元数据日志"),
    ("namespaces", "个命名空间"),
    ("partitions", "个分区"),
    ("principal databases", "个主体数据库"),
    ("shards", "个分片"),
    ("tablets", "个分片"),
];

pub fn data_units() -> impl Iterator<Item = Phrase> {
    UNITS.into_iter().map(|(unit, chinese)| Phrase::new(unit, chinese))
}

fn destroyed(data: &DestroyedData) -> Phrase {
    let DestroyedData { store, unit, lost, total, is_estimate } = data;
    // A user of the library can register a system with its own unit.
    let known = UNITS.iter().find(|(stored, _)| stored == unit);
    let unit = known.map_or(unit.as_str(), |(_, chinese)| chinese);
    let about = if *is_estimate { "约" } else { "" };
    Phrase::new(data.to_string(), format!("{store} 原有的 {total} {unit}中丢失了{about} {lost}"))
}

fn job_note(records: &[Record]) -> Option<Note> {
    let JobTotals { lost, run_twice, resubmitted, redone_time, .. } = jobs(records)?.max;
    let counts = [
        (lost, phrase!("{lost} lost", "{lost} 个丢失")),
        (run_twice, phrase!("{run_twice} run twice", "{run_twice} 个重复运行")),
        (resubmitted, phrase!("{resubmitted} resubmitted", "{resubmitted} 个重新提交")),
    ];
    let harmed = counts.into_iter().filter(|(count, _)| *count != 0);
    let mut parts = Vec::from_iter(harmed.map(|(_, text)| text));
    // Redone tasks alone are the normal price of a failure.
    if parts.is_empty() {
        return None;
    }
    if !redone_time.is_zero() {
        let time = Phrase::rounded(redone_time);
        parts.push(phrase!("{time} of container time wasted", "浪费容器时间 {time}", time));
    }
    let harm = Phrase::join(parts, ", ", "，");
    let text = phrase!("batch jobs, at worst: {harm}", "批处理作业的最坏情况：{harm}", harm);
    Some(Note::new(NoteKind::Jobs, text))
}

/// A design that serves old data has no outage, and would otherwise look the better one.
fn staleness(records: &[Record]) -> Option<Note> {
    let services = records.iter().flat_map(|record| &record.services);
    let stale = services.filter(|one| Some(one.measure.outage_threshold) < one.measure.staleness);
    let worst = stale.max_by_key(|service| service.measure.staleness)?;
    let (service, age) = (service_label(&worst.name), Phrase::rounded(worst.measure.staleness?));
    let text = phrase!(
        "{service} can return data that is up to {age} out of date",
        "{service}返回的数据最多滞后 {age}",
        service,
        age,
    );
    Some(Note::new(NoteKind::Staleness, text))
}

fn slowness(records: &[Record]) -> Option<Note> {
    let waits = slow_until_repair(records);
    let longest = Phrase::rounded(waits.values().max()?.0);
    let services = Phrase::list(waits.keys().map(|name| service_label(name)));
    let text = phrase!(
        "after the failover, {services} can take up to {longest} until the repair, which counts \
         as down",
        "切换后{services}能够成功，但在修复之前最长耗时 {longest}，因此计为中断",
        services,
        longest,
    );
    Some(Note::new(NoteKind::Slow, text))
}
