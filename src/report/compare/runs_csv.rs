//! Writes `runs.csv` (RFC 4180), with one row per run and service.

use hadr_campaign::compare::{Cell, Comparison};
use hadr_core::engine::time::SimDuration;
use hadr_runner::internal::evidence;
use hadr_runner::record::{Record, Rto, ServiceRecord};

use crate::report::hypothetical::Hypothetical;
use crate::report::run::json::hex;
use crate::report::service_level::known;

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

/// These follow all released columns, the optional ones too, which keep their positions.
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

/// Renders all runs of a comparison.
///
/// # Errors
/// Propagates CSV writer errors, which are not expected for an in-memory buffer.
pub fn runs(comparison: &Comparison) -> Result<String, csv::Error> {
    labelled_runs(comparison, None, &Hypothetical::default())
}

/// Like [`runs`], with further columns for any `release` that simulated the runs, and for any
/// `hypothetical` designs.
pub(crate) fn labelled_runs(
    comparison: &Comparison,
    release: Option<&str>,
    hypothetical: &Hypothetical,
) -> Result<String, csv::Error> {
    let mut lines = csv::Writer::from_writer(Vec::new());
    let more = [release.map(|_| "simulated_by"), hypothetical.note().map(|_| "hypothetical")];
    lines.write_record(
        HEADER.into_iter().chain(more.into_iter().flatten()).chain(SERVICE_LEVEL_HEADER),
    )?;
    for (cell, records) in comparison.plan.cells.iter().zip(&comparison.records) {
        for record in records {
            for service in &record.services {
                let fields = line(cell, record, service);
                let flag = hypothetical.flag(&cell.architecture).map(|flag| flag.to_string());
                let released = fields.into_iter().chain(release.map(as_text)).chain(flag);
                lines.write_record(released.chain(service_level(record, service)))?;
            }
        }
    }
    let bytes = lines.into_inner().map_err(|error| error.into_error())?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Prefixes an apostrophe to a name that a spreadsheet would evaluate as a formula (CWE-1236).
fn as_text(name: &str) -> String {
    let is_formula = name.trim_start().starts_with(['=', '+', '-', '@']);
    // A sweep's values may be negative numbers.
    if is_formula && name.parse::<f64>().is_err() { format!("'{name}") } else { name.to_string() }
}

fn text(span: Option<SimDuration>) -> String {
    span.map_or(String::new(), |span| span.to_string())
}

/// Empty for a run that an earlier release stored.
fn service_level(record: &Record, service: &ServiceRecord) -> [String; 9] {
    let Some(level) = evidence(record).services.get(&service.name) else {
        return Default::default();
    };
    [
        text(known(level, level.rto())),
        level.is_down().to_string(),
        text(known(level, level.downtime())),
        level.interruptions.len().to_string(),
        level.degradation.map_or(0, |one| one.share_ppm).to_string(),
        text(level.degradation.map(|one| one.added_delay)),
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
    let dual = found().fold(SimDuration::ZERO, |sum, brain| sum + brain.dual_belief);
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
        text(measure.rto_first),
        text(measure.ack_gap),
        measure.worst.is_some().to_string(),
        measure.outages.len().to_string(),
        measure.unavailable.to_string(),
        measure.acked.to_string(),
        measure.failed.to_string(),
        measure.unknown.to_string(),
        text(loss.and_then(|loss| loss.rpo)),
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
        let text = runs(&sample::comparison(3)).expect("writing to memory succeeds");
        expect_file!["../golden/runs.csv"].assert_eq(&text);
        assert_eq!(text.lines().count(), 1 + 5 * 3);
    }
}
