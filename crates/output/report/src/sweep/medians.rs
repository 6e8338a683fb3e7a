//! Sets a sweep's median failover time beside its median RTO, and explains a large difference.

use std::collections::BTreeMap;

use hadr_campaign::summary::{Quantile, Rto};
use hadr_measure::quantile::Level;
use hadr_text::{hanging, rounded};

use super::results::{Row, SweepResults};
use crate::compare::table::rto_text;
use crate::format::columns;
use crate::format::labels::display_label;
use crate::format::paint::{Ink, Paint};

/// Tabulates the medians with their intervals, or says how many runs those need.
pub(super) fn table(results: &SweepResults<'_>, paint: Paint) -> Option<String> {
    let mut rows = Vec::from_iter(results.rows());
    rows.first()?;
    if rows.iter().all(|row| row.service.full_recovery().rto.p50.is_none()) {
        let runs = Level::MEDIAN.sample_min();
        let note = format!("A median and its confidence interval need at least {runs} runs.");
        return Some(paint.with(Ink::Faint, &note));
    }
    rows.sort_by_key(|row| &row.service.name);

    let has_failovers = rows.iter().any(|row| 0 < row.failover.runs);
    let line = |label: &str, service: &str, rto: String, failover: String| {
        let cells = [format!("  {label}"), service.to_string(), rto];
        Vec::from_iter(cells.into_iter().chain(has_failovers.then_some(failover)))
    };
    let mut lines = vec![line("", "service", "RTO".into(), "failover time".into())];
    lines.extend(rows.iter().map(|row| {
        let rto = estimate(row.service.full_recovery().rto.p50.as_ref(), rto_text);
        line(&row.cell.architecture, &row.service.name, rto, failover(row))
    }));
    let title = paint.with(Ink::Strong, "Medians with 95 % confidence intervals");
    Some(format!("\n{title}\n{}", columns::table(&lines)))
}

fn estimate(median: Option<&Quantile<Rto>>, text: fn(Rto) -> String) -> String {
    median.map_or("too few runs".to_string(), |Quantile { at, lower, upper }| {
        format!("{} ({} to {})", text(*at), text(*lower), text(*upper))
    })
}

fn failover(Row { service, failover, .. }: &Row<'_>) -> String {
    let median = failover.time.p50.as_ref();
    if median.is_some_and(|median| median.at.censored()) || failover.runs == 0 {
        return format!("none in {} of {} runs", service.runs - failover.runs, service.runs);
    }
    estimate(median, |time| if time.censored() { "never".into() } else { rto_text(time) })
}

/// Explains, for each service, an RTO that mostly measures its clients.
pub(super) fn client_wait_notes(results: &SweepResults<'_>) -> Vec<String> {
    let mut by_service = BTreeMap::<_, Vec<_>>::new();
    for row in results.rows() {
        if let Some(wait) = &row.failover.client_wait {
            by_service.entry(&row.service.name).or_default().push(wait);
        }
    }

    let cells = results.summary.cells.len();
    let notes = by_service.into_iter().map(|(service, mut waits)| {
        waits.sort_by_key(|wait| wait.duration);
        let longest = waits[waits.len() - 1];
        let mut range = vec![rounded(waits[0].duration), rounded(longest.duration)];
        range.dedup();
        let text = format!(
            "the clients hide the failover in the RTO of {service}, in {} of {cells} rows. They \
             wait another {} after it, mostly for \"{}\". Compare the failover times (failover_s \
             in runs.csv), or shorten the clients' timeouts.",
            waits.len(),
            range.join(" to "),
            display_label(&longest.cause),
        );
        format!("\n{}", hanging("note: ", &text))
    });
    notes.collect()
}
