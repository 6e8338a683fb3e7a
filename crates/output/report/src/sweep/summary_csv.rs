//! Writes a sweep's `summary.csv`: one row per parameter combination, service and statistic.

use hadr_campaign::summary::{Rpo, Spread};
use hadr_core::engine::time::SimDuration;

use super::results::{Row, SweepResults};
use crate::compare::json::finite;
use crate::format::csv_table::{self, as_text, optional};

const HEADER: [&str; 11] = [
    "architecture",
    "disaster",
    "service",
    "measure",
    "quantile",
    "runs",
    "censored_runs",
    "estimate_s",
    "lower_s",
    "upper_s",
    "status",
];

pub fn table(results: &SweepResults<'_>) -> String {
    let parameters = &results.parameters;
    let header = HEADER.into_iter().chain(parameters.paths.iter().map(String::as_str));
    let rows = results.rows().flat_map(|Row { index, cell, service, failover }| {
        let audited = |rpo| match rpo {
            Rpo::Lost(age) => Some(age),
            Rpo::NotAudited => None,
        };
        // A zero would look like the best result.
        let is_untested = cell.has_no_injection().then_some("not-injected");
        let is_lower_bound = service.rpo_at_least.then_some("lower-bound");
        let statistics = [
            quantiles("rto", &service.full_recovery().rto, finite, is_untested),
            quantiles("failover", &failover.time, finite, is_untested),
            quantiles("rpo", &service.rpo, audited, is_untested.or(is_lower_bound)),
        ];
        statistics.into_iter().flatten().map(move |fields| {
            let names = [&cell.architecture, &cell.disaster, &service.name].map(|it| as_text(it));
            let values = parameters.values[index].iter().map(|value| as_text(value));
            names.into_iter().chain(fields).chain(values)
        })
    });
    csv_table::render(header.map(as_text), rows)
}

/// The fields from `measure` to `status` for each quantile. `value` is `None` for a censored run.
/// With a `caveat`, that is the status and there are no numbers.
fn quantiles<T: Copy>(
    measure: &str,
    spread: &Spread<T>,
    value: fn(T) -> Option<SimDuration>,
    caveat: Option<&str>,
) -> [[String; 8]; 3] {
    let censored_runs = spread.sorted.iter().filter(|run| value(**run).is_none()).count();
    [("p50", &spread.p50), ("p95", &spread.p95), ("p99", &spread.p99)].map(|(name, quantile)| {
        let quantile = quantile.as_ref().filter(|_| caveat.is_none());
        let [estimate, lower, upper] =
            quantile.map_or([None; 3], |one| [one.at, one.lower, one.upper].map(value));
        let status = caveat.unwrap_or(match (quantile, estimate, upper) {
            _ if spread.sorted.is_empty() => "not-measured",
            (None, _, _) => "too-few-runs",
            (_, None, _) => "censored",
            (_, _, None) => "no-upper-limit",
            _ => "measured",
        });
        [
            measure.to_string(),
            name.to_string(),
            spread.sorted.len().to_string(),
            censored_runs.to_string(),
            optional(estimate),
            optional(lower),
            optional(upper),
            status.to_string(),
        ]
    })
}
