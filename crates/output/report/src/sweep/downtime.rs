//! Tabulates the total downtime at each point of a sweep, since RTO covers only the longest outage.

use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;
use hadr_measure::Rto;
use hadr_runner::Record;

use crate::format::paint::{Ink, Paint};
use crate::format::{columns, decimal};

/// Returns `None` unless some run had several outages. `records` has the runs of each point.
pub(super) fn table<'a>(
    points: impl Iterator<Item = &'a str>,
    records: &[Vec<Record>],
    paint: Paint,
) -> Option<String> {
    let all = || records.iter().flatten().flat_map(|run| &run.services);
    if all().all(|service| service.measure.outages.len() <= 1) {
        return None;
    }
    let services = BTreeSet::from_iter(all().map(|service| service.name.as_str()));
    let row = |first: &str, cell: &dyn Fn(&str) -> String| {
        let cells = services.iter().map(|service| cell(service));
        Vec::from_iter([format!("  {first}")].into_iter().chain(cells))
    };
    let mut rows = vec![row("", &str::to_string)];
    rows.extend(points.zip(records).map(|(point, runs)| row(point, &|name| mean(runs, name))));
    let title = paint.with(Ink::Strong, "Mean downtime per run, over all outages (s)");
    Some(format!("\n{title}\n{}", columns::table(&rows)))
}

fn mean(runs: &[Record], service: &str) -> String {
    let services = runs.iter().flat_map(|run| &run.services).filter(|one| one.name == service);
    let measures = Vec::from_iter(services.map(|service| &service.measure));
    if measures.is_empty() {
        return "–".to_string();
    }
    let total = measures.iter().fold(SimDuration::ZERO, |sum, one| sum + one.unavailable);
    let has_recovered = measures.iter().all(|measure| matches!(measure.rto, Rto::Lasted(_)));
    let bound = if has_recovered { "" } else { "> " };
    format!("{bound}{}", decimal::brief(total.scaled(1, measures.len() as u64)))
}
