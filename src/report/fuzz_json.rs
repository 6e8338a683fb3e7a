//! Fuzz, as JSON: `hadr.fuzz/1`.
//!
//! Here: what a search saw.
//! Never here: what stands in its findings' files.
//! Modelled on: DESIGN 7.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::fuzz_text::phase;
use crate::campaign::fuzz::Searched;

/// A finding as it was stored, made small.
#[derive(Clone, Debug)]
pub struct Kept<'a> {
    /// Where.
    pub file: String,
    /// What is wrong in the run of that file.
    pub claim: &'a str,
    /// How many faults are left.
    pub faults: usize,
    /// Whether bugs are planted, and other seeds show it about as often without them.
    pub is_coincidence: bool,
}

/// The whole search, each of its findings as it is `kept`, and why it says little if it does.
pub fn searched(searched: &Searched, kept: &[Kept<'_>], doubt: Option<&str>) -> Value {
    let hits = searched
        .hits
        .iter()
        .map(|(hit, count)| json!({ "kind": hit.kind, "phase": phase(hit), "struck": count }));
    let found = searched.found.iter().zip(kept).map(|(found, kept)| {
        json!({
            "file": kept.file,
            "property": found.violation.property,
            "claim": kept.claim,
            "run": found.run,
            "seed": found.seed,
            "faults": kept.faults,
            "coincidence": kept.is_coincidence,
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
        "undecided": searched.undecided,
        "excused": searched.excused,
        "inconclusive": doubt,
        "simulated_s": searched.simulated.as_nanos() / 1_000_000_000,
        "features": searched.features,
        "hits": hits.collect::<Vec<_>>(),
        "never_struck": searched.missed,
        "reached": searched.goals().collect::<BTreeMap<_, _>>(),
        "findings": found.collect::<Vec<_>>(),
    })
}
