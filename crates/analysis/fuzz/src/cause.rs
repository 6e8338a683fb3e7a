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
    /// The part of `needs` that is not shown: helper processes that only share a faulted host, and
    /// names that only older accepted findings use.
    #[serde(skip)]
    pub(crate) incidental: BTreeSet<String>,
    /// The known mechanisms that the state of the servers shows.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub mechanisms: BTreeSet<String>,
    /// The known upstream bug whose fix alone makes the run pass.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bug: Option<String>,
    /// 1 if one of the run's faults suffices, 2 if none does, and 0 if that is unknown or no fault
    /// is needed.
    #[serde(default)]
    pub min_faults: u8,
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
            && self.covers_symptom(&other.symptom)
            && self.needs.is_subset(&other.needs)
            && self.mechanisms.is_subset(&other.mechanisms)
            && (self.bug.is_none() || self.bug == other.bug)
            && self.min_faults <= other.min_faults
    }

    fn covers_symptom(&self, other: &str) -> bool {
        self.symptom.is_empty()
            || self.symptom == other
            || hadr_migrate::findings::is_old_symptom(&self.symptom, other)
    }

    /// The faults that the failure needs, for display.
    pub fn main_needs(&self) -> BTreeSet<String> {
        &self.needs - &self.incidental
    }

    /// Whether both have the same named bug or mechanisms, through whichever faults and symptoms.
    fn has_same_origin(&self, other: &Cause) -> bool {
        match &self.bug {
            Some(_) => self.bug == other.bug,
            None => {
                !self.mechanisms.is_empty()
                    && (&self.mechanisms, self.min_faults, &other.bug)
                        == (&other.mechanisms, other.min_faults, &None)
            }
        }
    }

    /// A stable identifier.
    pub fn id(&self) -> u64 {
        let Cause { property, injected_bugs, upstream_bug, symptom, needs, .. } = self;
        let (bugs, needs) = (listed(injected_bugs), listed(needs));
        let mut text = format!("{property}\n{bugs}\n{upstream_bug}\n{symptom}\n{needs}");
        // Older causes keep their identifiers.
        if !self.mechanisms.is_empty() || self.bug.is_some() || 1 < self.min_faults {
            let (mechanisms, bug) = (listed(&self.mechanisms), self.bug.as_deref().unwrap_or(""));
            text += &format!("\n{mechanisms}\n{bug}\n{}", self.min_faults);
        }
        hash(text.as_bytes())
    }
}

fn listed(names: &BTreeSet<String>) -> String {
    Vec::from_iter(names.iter().map(String::as_str)).join(", ")
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_named = !self.mechanisms.is_empty() || self.bug.is_some();
        let is_any = is_named && self.property == Cause::ANY_PROPERTY;
        f.write_str(if is_any { "any property" } else { &self.property })?;
        let parts = [
            (": injected bug ", &listed(&self.injected_bugs)),
            (": ", &self.symptom),
            ("; needs ", &listed(&self.main_needs())),
            ("; mechanism ", &listed(&self.mechanisms)),
            ("; upstream bug ", &self.bug.clone().unwrap_or_default()),
        ];
        for (label, text) in parts.into_iter().filter(|(_, text)| !text.is_empty()) {
            write!(f, "{label}{text}")?;
        }
        f.write_str(if self.upstream_bug && self.bug.is_none() { "; upstream bug" } else { "" })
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
        // A shard does not store the incidental needs.
        let is_same = |known: &Cause| known.covers(&group.cause) && group.cause.covers(known);
        match self.0.iter_mut().find(|known| is_same(&known.cause)) {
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

    /// The causes that are not accepted, each merged into the most general one that covers it, and
    /// into the first with the same bug or mechanism.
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

        let mut by_origin: Vec<CauseGroup> = Vec::new();
        for group in findings {
            match by_origin.iter_mut().find(|it| it.cause.has_same_origin(&group.cause)) {
                Some(finding) => finding.runs += group.runs,
                None => by_origin.push(group),
            }
        }
        by_origin
    }

    /// The causes that the accepted finding with this index covers.
    pub fn accepted_by(&self, index: usize) -> impl Iterator<Item = &CauseGroup> {
        self.0.iter().filter(move |group| group.accepted == Some(index))
    }

    /// The number of runs that the accepted finding with this index covers.
    pub fn accepted_runs(&self, index: usize) -> u64 {
        self.accepted_by(index).map(|group| group.runs).sum()
    }
}
