//! Serialises a fuzzing campaign as `hadr.fuzz/1`.

use std::collections::BTreeMap;

use hadr_fuzz::FuzzReport;
use serde_json::{Value, json};

use super::text::phase;

/// A minimised finding that was saved to a file.
#[derive(Clone, Debug)]
pub struct SavedFinding<'a> {
    /// The path of the scenario file.
    pub file: String,
    /// The violation message that this scenario produces.
    pub claim: &'a str,
    /// The number of faults left after minimisation.
    pub faults: usize,
    /// Whether other seeds fail about as often without the injected bugs as with them.
    pub is_coincidence: bool,
}

/// Serialises the campaign with its `saved` findings and, if it is inconclusive, the reason.
pub fn campaign(
    campaign: &FuzzReport,
    saved: &[SavedFinding<'_>],
    inconclusive: Option<&str>,
) -> Value {
    let hits = campaign
        .hits
        .iter()
        .map(|(hit, count)| json!({ "kind": hit.kind, "phase": phase(hit), "struck": count }));
    let found = campaign.found.iter().zip(saved).map(|(found, saved)| {
        json!({
            "file": saved.file,
            "property": found.violation.property,
            "claim": saved.claim,
            "run": found.run,
            "seed": found.seed,
            "faults": saved.faults,
            "coincidence": saved.is_coincidence,
            "violating_runs": campaign.violating.get(found.violation.property),
        })
    });
    json!({
        "schema": "hadr.fuzz/1",
        "runs": campaign.runs,
        "events": campaign.events,
        "given_up": campaign.given_up,
        "unchecked": campaign.unchecked,
        "unaudited": campaign.unaudited,
        "undecided": campaign.undecided,
        "excused": campaign.excused,
        "inconclusive": inconclusive,
        "simulated_s": campaign.simulated.as_nanos() / 1_000_000_000,
        "features": campaign.features,
        "hits": hits.collect::<Vec<_>>(),
        "never_struck": campaign.missed,
        "reached": campaign.goals().collect::<BTreeMap<_, _>>(),
        "findings": found.collect::<Vec<_>>(),
    })
}
