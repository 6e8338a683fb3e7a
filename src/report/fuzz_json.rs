//! Fuzz, as JSON: `hadr.fuzz/1`.
//!
//! Here: what a search saw.
//! Never here: what stands in its findings' files.
//! Modelled on: DESIGN 7.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::fuzz_text::phase;
use crate::campaign::fuzz::Searched;

/// The whole search; `files`: where each finding is stored.
pub fn searched(searched: &Searched, files: &[String]) -> Value {
    let hits = searched
        .hits
        .iter()
        .map(|(hit, count)| json!({ "kind": hit.kind, "phase": phase(hit), "struck": count }));
    let found = searched.found.iter().zip(files).map(|(found, file)| {
        json!({
            "file": file,
            "property": found.violation.property,
            "claim": found.violation.claim,
            "run": found.run,
            "seed": found.seed,
            "faults": found.plan.len(),
            "violating_runs": searched.violating.get(found.violation.property),
        })
    });
    json!({
        "schema": "hadr.fuzz/1",
        "runs": searched.runs,
        "events": searched.events,
        "given_up": searched.given_up,
        "unchecked": searched.unchecked,
        "unaudited": searched.unaudited,
        "simulated_s": searched.simulated.as_nanos() / 1_000_000_000,
        "features": searched.features,
        "hits": hits.collect::<Vec<_>>(),
        "never_struck": searched.missed,
        "reached": searched.goals().collect::<BTreeMap<_, _>>(),
        "findings": found.collect::<Vec<_>>(),
    })
}
