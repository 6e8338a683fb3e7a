//! The cause of a violation, and the grouping of violating runs by it.
//!
//! A cause holds no seed, time or process name, so it is the same in every campaign.

use std::collections::BTreeSet;
use std::fmt;

use hadr_core::engine::digest::hash;

use super::FailingRun;

/// What distinguishes a failure from others of the same property.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub struct Cause {
    pub property: String,
    /// The injected bugs without which the run passes. If any, the fields below are empty.
    pub injected_bugs: BTreeSet<String>,
    /// Whether the run passes with the release's known bugs patched.
    pub upstream_bug: bool,
    /// The violation's message without the details of one run.
    pub symptom: String,
    /// The most severe kinds of fault without which the run passes.
    pub needs: BTreeSet<String>,
}

impl Cause {
    /// In an accepted cause, covers every property.
    pub const ANY_PROPERTY: &str = "*";

    /// Whether a failure with cause `other` is an instance of this one.
    ///
    /// Removing a fault or patching a release shifts a run's timing, so either can seem to matter
    /// by chance. `other` may therefore have more conditions, but never fewer.
    pub fn covers(&self, other: &Cause) -> bool {
        (self.property == other.property || self.property == Cause::ANY_PROPERTY)
            && self.injected_bugs == other.injected_bugs
            && (other.upstream_bug || !self.upstream_bug)
            && (self.symptom.is_empty() || self.symptom == other.symptom)
            && self.needs.is_subset(&other.needs)
    }

    /// A stable identifier.
    pub fn id(&self) -> u64 {
        let Cause { property, injected_bugs, upstream_bug, symptom, needs } = self;
        let (bugs, needs) = (listed(injected_bugs), listed(needs));
        hash(format!("{property}\n{bugs}\n{upstream_bug}\n{symptom}\n{needs}").as_bytes())
    }
}

fn listed(names: &BTreeSet<String>) -> String {
    Vec::from_iter(names.iter().map(String::as_str)).join(", ")
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.property)?;
        let parts = [
            (": injected bug ", &listed(&self.injected_bugs)),
            (": ", &self.symptom),
            ("; needs ", &listed(&self.needs)),
        ];
        for (label, text) in parts.into_iter().filter(|(_, text)| !text.is_empty()) {
            write!(f, "{label}{text}")?;
        }
        f.write_str(if self.upstream_bug { "; upstream bug" } else { "" })
    }
}

/// The violating runs that share a cause.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub struct CauseGroup {
    pub cause: Cause,
    pub runs: u64,
    /// The index of the accepted finding that covers the cause.
    pub accepted: Option<usize>,
    /// The first run. A shard does not store it.
    #[serde(skip)]
    pub first: Option<FailingRun>,
}

/// The causes of a campaign's violations, in order of discovery.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Causes(Vec<CauseGroup>);

impl Causes {
    pub(super) fn insert(&mut self, group: CauseGroup) {
        match self.0.iter_mut().find(|known| known.cause == group.cause) {
            Some(known) => known.runs = known.runs.saturating_add(group.runs),
            None => self.0.push(group),
        }
    }

    /// Adds the causes of a batch that followed the given numbers of runs and events.
    pub fn add(&mut self, batch: &Causes, (runs, events): (u64, u64)) {
        for mut group in batch.0.iter().cloned() {
            if let Some(first) = &mut group.first {
                (first.run, first.events) = (first.run + runs, first.events + events);
            }
            self.insert(group);
        }
    }

    fn unaccepted(&self) -> impl Iterator<Item = &CauseGroup> {
        self.0.iter().filter(|group| group.accepted.is_none())
    }

    /// Whether one of these causes covers `cause`.
    pub fn covers(&self, cause: &Cause) -> bool {
        self.unaccepted().any(|group| group.cause.covers(cause))
    }

    /// Whether any cause is neither accepted nor covered by one in `before`.
    pub fn has_new(&self, before: &Causes) -> bool {
        self.unaccepted().any(|group| !before.covers(&group.cause))
    }

    /// The causes that are not accepted, each merged into the most general one that covers it.
    pub fn findings(&self) -> Vec<CauseGroup> {
        let is_general = |group: &&CauseGroup| {
            self.unaccepted().filter(|other| other.cause.covers(&group.cause)).count() == 1
        };
        let (general, special): (Vec<_>, Vec<_>) = self.unaccepted().partition(is_general);
        let mut findings = Vec::from_iter(general.into_iter().cloned());
        for group in special {
            if let Some(finding) = findings.iter_mut().find(|it| it.cause.covers(&group.cause)) {
                finding.runs += group.runs;
            }
        }
        findings
    }

    /// The number of runs that the accepted finding with this index covers.
    pub fn accepted_runs(&self, index: usize) -> u64 {
        self.0.iter().filter(|group| group.accepted == Some(index)).map(|group| group.runs).sum()
    }
}
