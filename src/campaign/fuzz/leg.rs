//! Leg: a long search begins anew now and then, so that its legs can run anywhere.
//!
//! Here: what is kept of a leg, and the sum of several.
//! Never here: a plan. Who needs that of a finding runs its leg once more.
//! Modelled on: restarts of stochastic search (Luby, Sinclair and Zuckerman 1993).

use std::collections::BTreeMap;

use super::{Found, Searched};
use crate::engine::time::SimDuration;
use crate::oracle::verdict::interned;
use crate::runner::behaviour::Hit;

/// The counts of [`Searched`], for a file.
#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
pub struct Leg {
    runs: u64,
    events: u64,
    given_up: u64,
    unchecked: u64,
    unaudited: u64,
    undecided: u64,
    excused: u64,
    simulated: SimDuration,
    features: usize,
    /// Properties only.
    found: Vec<String>,
    violating: BTreeMap<String, u64>,
    hits: Vec<(String, Option<String>, bool, u64)>,
    missed: BTreeMap<String, u64>,
    reached: BTreeMap<String, u64>,
}

impl Leg {
    /// Of a search.
    pub fn of(searched: &Searched) -> Leg {
        let Searched { runs, events, simulated, features, .. } = *searched;
        let Searched { given_up, unchecked, unaudited, undecided, excused, .. } = *searched;
        let owned = |(name, count): (&&str, &u64)| ((*name).to_string(), *count);
        let hit = |(hit, count): (&Hit, &u64)| {
            (hit.kind.to_string(), hit.after.map(str::to_string), hit.first, *count)
        };
        let found = searched.found.iter().map(|one| one.violation.property.to_string()).collect();
        let violating = searched.violating.iter().map(owned).collect();
        let hits = searched.hits.iter().map(hit).collect();
        let missed = searched.missed.iter().map(owned).collect();
        let reached = searched.reached.iter().map(owned).collect();
        Leg {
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
        }
    }

    /// Whether it has a finding of a property of which earlier legs have none.
    pub fn has_news(&self, before: &Searched) -> bool {
        self.found.iter().any(|property| !before.has_found(property))
    }
}

impl Searched {
    pub(super) fn has_found(&self, property: &str) -> bool {
        self.found.iter().any(|found| found.violation.property == property)
    }

    /// One more leg, and its findings if it has news.
    pub fn add(&mut self, leg: &Leg, found: Vec<Found>) {
        for found in found {
            if !self.has_found(found.violation.property) {
                let (run, events) = (self.runs + found.run, self.events + found.events);
                self.found.push(Found { run, events, ..found });
            }
        }
        self.runs += leg.runs;
        self.events += leg.events;
        self.given_up += leg.given_up;
        self.unchecked += leg.unchecked;
        self.unaudited += leg.unaudited;
        self.undecided += leg.undecided;
        self.excused += leg.excused;
        self.simulated = self.simulated.saturating_add(leg.simulated);
        self.features = self.features.max(leg.features);
        for (sums, more) in [
            (&mut self.violating, &leg.violating),
            (&mut self.missed, &leg.missed),
            (&mut self.reached, &leg.reached),
        ] {
            for (name, count) in more {
                *sums.entry(interned(name)).or_default() += count;
            }
        }
        for (kind, after, first, count) in &leg.hits {
            let (kind, after) = (interned(kind), after.as_deref().map(interned));
            *self.hits.entry(Hit { kind, after, first: *first }).or_default() += count;
        }
    }
}
