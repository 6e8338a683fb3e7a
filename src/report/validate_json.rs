//! Validate, as JSON: `hadr.validate/1`.
//!
//! Here: the table's fields, keys sorted; `null` for what never happened.
//! Never here: wall-clock times, names of machines.
//! Modelled on: DESIGN section 7.

use serde_json::{Value, json};

use super::decimal::{ratio, seconds};
use crate::campaign::validate::{Count, Experiment, Match, OutcomeRow, Seen, SpanRow, verdict};

/// The whole table.
pub fn table(table: &[Experiment], reproduce: &str) -> Value {
    json!({
        "schema": "hadr.validate/1",
        "experiments": table.iter().map(experiment).collect::<Vec<_>>(),
        "verdict": word(verdict(table)),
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
    let [least, median, most] = row.spans.measured_at().map(seen);
    let measured = json!({ "min_s": least, "p50_s": median, "max_s": most,
                           "runs": row.spans.measured.len() });
    let [least, low, median, high, most] = row.spans.simulated_at().map(seen);
    let simulated =
        json!({ "min_s": least, "p5_s": low, "p50_s": median, "p95_s": high, "max_s": most });
    json!({
        "name": row.name,
        "measured": measured,
        "simulated": simulated,
        "watched_s": row.watched.map(Seen::After).map(seen),
        "distance": ratio(row.spans.distance.distance),
        "p": ratio(row.spans.distance.p),
        "verdict": word(row.verdict),
    })
}

fn outcome(row: &OutcomeRow) -> Value {
    let count = |count: Count| json!({ "seen": count.seen, "runs": count.of });
    json!({
        "name": row.name,
        "measured": count(row.measured),
        "simulated": count(row.simulated),
        "p": ratio(row.p),
        "verdict": word(row.verdict),
    })
}

fn seen(seen: Seen) -> Value {
    match seen {
        Seen::After(span) => seconds(span),
        Seen::Never => Value::Null,
    }
}

const fn word(verdict: Match) -> &'static str {
    match verdict {
        Match::Agrees => "agrees",
        Match::Near => "near",
        Match::Disagrees => "disagrees",
        Match::Open => "open",
    }
}
