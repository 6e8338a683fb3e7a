//! Serialises validation results as `hadr.validate/1`.
//!
//! Keys are sorted, and an event that never occurred is `null`. The output contains no wall-clock
//! times or machine names.

use hadr_campaign::validate::{
    Count, Experiment, Match, Observation, OutcomeRow, SpanRow, verdict,
};
use serde_json::{Value, json};

use crate::format::decimal::{ratio, seconds};

/// Serialises all experiments and the overall verdict.
pub fn table(table: &[Experiment], reproduce: &str) -> Value {
    json!({
        "schema": "hadr.validate/1",
        "experiments": table.iter().map(experiment).collect::<Vec<_>>(),
        "verdict": verdict_name(verdict(table)),
        "reproduce": reproduce,
    })
}

fn experiment(experiment: &Experiment) -> Value {
    json!({
        "name": experiment.name,
        "measured_runs": experiment.measured,
        "simulated_runs": experiment.simulated,
        "unharmed_runs": experiment.unharmed,
        "spans": experiment.spans.iter().map(span).collect::<Vec<_>>(),
        "outcomes": experiment.outcomes.iter().map(outcome).collect::<Vec<_>>(),
    })
}

fn span(row: &SpanRow) -> Value {
    let [least, median, most] = row.spans.measured_at().map(observation);
    let measured = json!({ "min_s": least, "p50_s": median, "max_s": most,
                           "runs": row.spans.measured.len() });
    let [least, low, median, high, most] = row.spans.simulated_at().map(observation);
    let simulated =
        json!({ "min_s": least, "p5_s": low, "p50_s": median, "p95_s": high, "max_s": most });
    json!({
        "name": row.name,
        "measured": measured,
        "simulated": simulated,
        "watched_s": row.watched.map(Observation::After).map(observation),
        "distance": ratio(row.spans.distance.distance),
        "p": ratio(row.spans.distance.p),
        "verdict": verdict_name(row.verdict),
    })
}

fn outcome(row: &OutcomeRow) -> Value {
    let count = |count: Count| json!({ "seen": count.seen, "runs": count.of });
    json!({
        "name": row.name,
        "measured": count(row.measured),
        "simulated": count(row.simulated),
        "p": ratio(row.p),
        "verdict": verdict_name(row.verdict),
    })
}

fn observation(observation: Observation) -> Value {
    match observation {
        Observation::After(span) => seconds(span),
        Observation::Never => Value::Null,
    }
}

const fn verdict_name(verdict: Match) -> &'static str {
    match verdict {
        Match::Agrees => "agrees",
        Match::Near => "near",
        Match::Disagrees => "disagrees",
        Match::Open => "open",
    }
}
