//! Writes `runs.csv` (RFC 4180), with one row per run and service.

use std::collections::BTreeSet;

use hadr_campaign::compare::{Cell, Comparison, counted_runs};
use hadr_campaign::failover_time;
use hadr_core::engine::time::SimDuration;
use hadr_runner::record::{Record, Rto, ServiceRecord};

use super::phase_columns::PhaseColumns;
use crate::format::csv_table::{self, as_text, optional};
use crate::hypothetical::Hypothetical;
use crate::run::json::hex;
use crate::service_level::known;
use crate::sweep::parameters::Parameters;

const HEADER: [&str; 25] = [
    "architecture",
    "disaster",
    "seed",
    "service",
    "rto_s",
    "rto_censored",
    "rto_first_s",
    "ack_gap_s",
    "noticed",
    "outages",
    "unavailable_s",
    "acked",
    "failed",
    "unknown",
    "rpo_s",
    "rpo_censored",
    "lost_acked",
    "lost_bytes",
    "split_brain_grade",
    "dual_belief_s",
    "stale_reads",
    "conflicting_writes",
    "verdict",
    "digest",
    "history_digest",
];

const SERVICE_LEVEL_HEADER: [&str; 9] = [
    "service_rto_s",
    "service_rto_censored",
    "service_downtime_s",
    "interruptions",
    "degraded_share_ppm",
    "degraded_delay_s",
    "degraded_s",
    "unobserved_s",
    "not_measured",
];

const DETAIL_HEADER: [&str; 8] = [
    "fault_injected",
    "counted",
    "rto_at_least_s",
    "rpo_at_least",
    "dual_belief_censored",
    "degraded_censored",
    "failovers",
    "failover_s",
];

/// What the records do not say about their runs. A list has an entry for each cell, or is empty.
#[derive(Default)]
pub struct Labels<'a> {
    /// The release that simulated the runs, unless it is this one.
    pub release: Option<&'a str>,
    pub hypothetical: Option<&'a Hypothetical>,
    pub parameters: Option<&'a Parameters>,
    pub modes: &'a [Option<String>],
    /// The commands that reproduce a run, without the seed.
    pub commands: &'a [String],
    /// How long corruption goes unnoticed. The column is omitted if no cell has a delay.
    pub detection_delays: &'a [Option<SimDuration>],
}

/// Renders all runs of a comparison.
pub fn labelled_runs(comparison: &Comparison, labels: &Labels<'_>) -> String {
    let services = comparison.records.iter().flatten().flat_map(|record| &record.services);
    let phases = &PhaseColumns::of(services);
    let optional_columns = [
        labels.release.map(|_| "simulated_by"),
        labels.hypothetical.and_then(Hypothetical::note).map(|_| "hypothetical"),
    ];
    let paths = labels.parameters.iter().flat_map(|all| &all.paths).map(String::as_str);
    let has_delays = labels.detection_delays.iter().any(Option::is_some);
    let header = HEADER
        .into_iter()
        .chain(optional_columns.into_iter().flatten())
        .chain(SERVICE_LEVEL_HEADER)
        .chain(DETAIL_HEADER)
        .chain(has_delays.then_some("detection_delay_s"))
        .chain(phases.header())
        .chain(paths)
        .chain(["reproduce", "mode"]);

    let cells = comparison.plan.cells.iter().zip(&comparison.records).enumerate();
    let rows = cells.flat_map(|(index, (cell, records))| {
        let counted = BTreeSet::from_iter(counted_runs(records).map(|record| record.seed));
        let flag = labels.hypothetical.and_then(|all| all.flag(&cell.architecture));
        let services = records.iter().flat_map(|run| run.services.iter().map(move |it| (run, it)));
        services.map(move |(record, service)| {
            let mut row = Vec::from(line(cell, record, service));
            row.extend(labels.release.map(as_text));
            row.extend(flag.map(|flag| flag.to_string()));
            row.extend(service_level(record, service));
            row.extend(details(record, service, counted.contains(&record.seed)));
            row.extend(has_delays.then(|| optional(labels.detection_delays[index])));
            row.extend(phases.fields(service));
            row.extend(labels.identity(index, record));
            row
        })
    });
    csv_table::render(header.map(as_text), rows)
}

impl Labels<'_> {
    /// The parameters, command and mode of a run of the cell at `index`.
    fn identity(&self, index: usize, record: &Record) -> Vec<String> {
        let values = self.parameters.and_then(|all| all.values.get(index)).into_iter().flatten();
        let command = match self.commands.get(index) {
            Some(command) => format!("{command} --seed {}", record.seed),
            None => record.reproduce.clone(),
        };
        let mode = optional(self.modes.get(index).cloned().flatten());
        values.chain([&command, &mode]).map(|text| as_text(text)).collect()
    }
}

fn details(record: &Record, service: &ServiceRecord, is_counted: bool) -> [String; 8] {
    let measure = &service.measure;
    let level = record.evidence.services.get(&service.name);
    let has_fault = record.faults.iter().any(|fault| fault.at.is_some());
    // A censored RTO runs until the horizon, even if the service was healthy by then.
    let seen_down = measure.outages.iter().map(|outage| outage.to.since(outage.onset)).max();
    [
        (has_fault && !record.faults_were_ineffective()).to_string(),
        is_counted.to_string(),
        optional(seen_down.filter(|_| measure.rto.censored())),
        measure.loss.is_some_and(|loss| loss.rpo_at_least).to_string(),
        record.split_brain.iter().any(|resource| resource.found.dual_is_open).to_string(),
        optional(level.map(|level| level.degradation.is_some_and(|one| one.is_open))),
        record.failovers.len().to_string(),
        optional(failover_time(record, service)),
    ]
}

/// Empty for a stored run that did not measure it.
fn service_level(record: &Record, service: &ServiceRecord) -> [String; 9] {
    let Some(level) = record.evidence.services.get(&service.name) else {
        return Default::default();
    };
    [
        optional(known(level, level.rto())),
        level.is_down().to_string(),
        optional(known(level, level.downtime())),
        level.interruptions.len().to_string(),
        level.degradation.map_or(0, |one| one.share_ppm).to_string(),
        optional(level.degradation.map(|one| one.added_delay)),
        level.degradation.map_or(SimDuration::ZERO, |one| one.duration).to_string(),
        level.unobserved.to_string(),
        unmeasured(record, service),
    ]
}

/// The columns whose 0 or empty value is no evidence.
fn unmeasured(record: &Record, service: &ServiceRecord) -> String {
    let mut columns = record.unmeasured_fields(service);
    columns.retain(|field| HEADER.contains(field));
    columns.extend((!record.measures_stale_reads()).then_some("stale_reads"));
    columns.extend((!record.measures_divergence()).then_some("conflicting_writes"));
    columns.join(" ")
}

fn line(cell: &Cell, record: &Record, service: &ServiceRecord) -> [String; 25] {
    let measure = &service.measure;
    let loss = measure.loss.as_ref();
    let found = || record.split_brain.iter().map(|resource| &resource.found);
    let dual = found().fold(SimDuration::ZERO, |sum, brain| sum + brain.dual_active);
    [
        as_text(&cell.architecture),
        as_text(&cell.disaster),
        record.seed.to_string(),
        as_text(&service.name),
        match measure.rto {
            Rto::Lasted(span) => span.to_string(),
            Rto::LongerThan(_) => String::new(),
        },
        measure.rto.censored().to_string(),
        optional(measure.rto_first),
        optional(measure.ack_gap),
        measure.worst.is_some().to_string(),
        measure.outages.len().to_string(),
        measure.unavailable.to_string(),
        measure.acked.to_string(),
        measure.failed.to_string(),
        measure.unknown.to_string(),
        optional(loss.and_then(|loss| loss.rpo)),
        loss.is_some_and(|loss| loss.rpo.is_none()).to_string(),
        loss.map_or(0, |loss| loss.lost_ops).to_string(),
        loss.map_or(0, |loss| loss.lost_bytes).to_string(),
        found().map(|brain| brain.grade()).max().unwrap_or(0).to_string(),
        dual.to_string(),
        found().map(|brain| brain.stale_reads).sum::<u64>().to_string(),
        found().map(|brain| brain.conflicting_writes).sum::<u64>().to_string(),
        record.verdict().name().to_owned(),
        hex(record.digest),
        hex(record.history_digest),
    ]
}

#[cfg(test)]
mod tests {
    use expect_test::expect_file;
    use hadr_campaign::sample;

    use super::*;

    #[test]
    fn runs_csv_matches_snapshot() {
        let text = labelled_runs(&sample::comparison(3), &Labels::default());
        expect_file!["../golden/runs.csv"].assert_eq(&text);
        assert_eq!(text.lines().count(), 1 + 5 * 3);
    }
}
