//! Summaries of independent fuzzing batches, which can run on different machines and be summed.
//!
//! Plans are not stored: a batch is rerun to recover a finding's plan. On restarting a stochastic
//! search, see Luby, Sinclair and Zuckerman (1993).

use std::collections::BTreeMap;

use hadr_core::engine::time::SimDuration;
use hadr_oracle::verdict::interned;
use hadr_runner::coverage::FaultPhase;

use super::{Causes, FailingRun, FuzzReport};

/// The serialisable counters of a `FuzzReport`.
#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
pub struct BatchSummary {
    runs: u64,
    events: u64,
    given_up: u64,
    unchecked: u64,
    unaudited: u64,
    undecided: u64,
    excused: u64,
    simulated: SimDuration,
    features: usize,
    /// The names of the violated properties.
    found: Vec<String>,
    violating: BTreeMap<String, u64>,
    hits: Vec<(String, Option<String>, bool, u64)>,
    missed: BTreeMap<String, u64>,
    reached: BTreeMap<String, u64>,
    #[serde(default)]
    causes: Causes,
}

impl BatchSummary {
    pub fn of(report: &FuzzReport) -> BatchSummary {
        let FuzzReport { runs, events, simulated, features, .. } = *report;
        let FuzzReport { given_up, unchecked, unaudited, undecided, excused, .. } = *report;
        let owned = |(name, count): (&&str, &u64)| ((*name).to_string(), *count);
        let hit = |(hit, count): (&FaultPhase, &u64)| {
            (hit.kind.to_string(), hit.after.map(str::to_string), hit.first, *count)
        };
        let found = report.found.iter().map(|run| run.violation.property.to_string()).collect();
        let violating = report.violating.iter().map(owned).collect();
        let hits = report.hits.iter().map(hit).collect();
        let missed = report.missed.iter().map(owned).collect();
        let reached = report.reached.iter().map(owned).collect();
        BatchSummary {
            runs,
            events,
            given_up,
            unchecked,
            unaudited,
            undecided,
            excused,
            simulated,
            features,
            found,
            violating,
            hits,
            missed,
            reached,
            causes: Causes::default(),
        }
    }

    /// Adds the causes of the batch's violations.
    #[must_use]
    pub fn with_causes(self, causes: Causes) -> BatchSummary {
        BatchSummary { causes, ..self }
    }

    pub const fn causes(&self) -> &Causes {
        &self.causes
    }

    /// Whether it violated a property that no earlier batch did.
    pub fn has_new_finding(&self, before: &FuzzReport) -> bool {
        self.found.iter().any(|property| !before.has_found(property))
    }
}

impl FuzzReport {
    pub(super) fn has_found(&self, property: &str) -> bool {
        self.found.iter().any(|found| found.violation.property == property)
    }

    /// Adds a batch's counters and its findings for new properties.
    pub fn add(&mut self, batch: &BatchSummary, found: Vec<FailingRun>) {
        for found in found {
            if !self.has_found(found.violation.property) {
                let (run, events) = (self.runs + found.run, self.events + found.events);
                self.found.push(FailingRun { run, events, ..found });
            }
        }
        self.runs += batch.runs;
        self.events += batch.events;
        self.given_up += batch.given_up;
        self.unchecked += batch.unchecked;
        self.unaudited += batch.unaudited;
        self.undecided += batch.undecided;
        self.excused += batch.excused;
        self.simulated = self.simulated.saturating_add(batch.simulated);
        self.features = self.features.max(batch.features);
        for (sums, more) in [
            (&mut self.violating, &batch.violating),
            (&mut self.missed, &batch.missed),
            (&mut self.reached, &batch.reached),
        ] {
            for (name, count) in more {
                *sums.entry(interned(name)).or_default() += count;
            }
        }
        for (kind, after, first, count) in &batch.hits {
            let (kind, after) = (interned(kind), after.as_deref().map(interned));
            *self.hits.entry(FaultPhase { kind, after, first: *first }).or_default() += count;
        }
    }
}
