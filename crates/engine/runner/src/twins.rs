//! Runs a design only once under disasters that do the same to it.
//!
//! The active NameNode's host may also be the ZooKeeper leader's, and the loss of a city is the
//! loss of a site if the design has no other site there. Only a run can show what a selector hits.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use hadr_core::collections::OrdMap;
use hadr_core::engine::time::SimTime;
use hadr_faults::{Fault, Kind, Trigger};
use hadr_scenario::Scenario;

use super::record::Record;
use super::sequel::Prefix;
use super::session::{Goal, Session};
use super::targets::Victims;
use super::warm::SEEDS_KEPT;

/// The index of the first fault after the setup, if its name and selector only choose its victims.
fn aimed_fault(faults: &[Fault]) -> Option<usize> {
    use Kind::{Freeze, Kill, PowerLoss, Silence, Stop};
    let index = faults.iter().position(|fault| !fault.is_setup())?;
    let Fault { kind, when, .. } = &faults[index];
    let is_plain = matches!(kind, PowerLoss | Kill | Stop | Freeze | Silence);
    (is_plain && when.trigger == Trigger::Clock).then_some(index)
}

/// Whether two plans differ at most in the name and the target of the aimed fault.
fn differ_only_in_aim(own: &[Fault], other: &[Fault]) -> bool {
    let Some(index) = aimed_fault(own).filter(|_| own.len() == other.len()) else { return false };
    let mut redirected = other.to_vec();
    redirected[index].name.clone_from(&own[index].name);
    redirected[index].target.clone_from(&own[index].target);
    redirected == own
}

/// A finished run, and the injection of its aimed fault.
type SharedRun = ((SimTime, Victims), Arc<OnceLock<(Record, Prefix)>>);

/// The recent runs of scenarios that may have an equivalent in the same campaign.
pub(super) struct Twins {
    /// For each such scenario, the index of the first of its kind.
    first: OrdMap<usize, usize>,
    /// By seed and first scenario.
    runs: Mutex<OrdMap<(u64, usize), Vec<SharedRun>>>,
}

impl Twins {
    /// `designs` has the same number for scenarios that differ only in their faults.
    pub(super) fn find(scenarios: &[Option<Arc<Scenario>>], designs: &[Option<usize>]) -> Twins {
        let plans = scenarios.iter().zip(designs).enumerate();
        let plans = Vec::from_iter(plans.filter_map(|(index, (scenario, design))| {
            Some((index, (*design)?, &scenario.as_deref()?.faults))
        }));

        let mut first = OrdMap::new();
        for (at, (index, design, faults)) in plans.iter().enumerate() {
            let mut same_design = plans[..at].iter().filter(|(_, other, _)| other == design);
            if let Some((earlier, ..)) = same_design.find(|it| differ_only_in_aim(faults, it.2)) {
                first.insert(*earlier, *earlier);
                first.insert(*index, *earlier);
            }
        }
        Twins { first, runs: Mutex::default() }
    }

    /// Returns the result of an equivalent run, or else calls `finish`. `run` is at time zero.
    pub(super) fn finish(
        &self,
        scenario: usize,
        mut run: Session,
        finish: impl FnOnce(Session) -> (Record, Prefix),
    ) -> (Record, Prefix) {
        let Some(first) = self.first.get(&scenario) else { return finish(run) };
        let Some(injection) = run.advance_to_aimed_fault() else { return finish(run) };

        let shared = {
            let mut runs = self.runs.lock().unwrap_or_else(PoisonError::into_inner);
            runs.retain(|(seed, _), _| seed.abs_diff(run.seed) < SEEDS_KEPT);
            let known = runs.entry((run.seed, *first)).or_default();
            let at = known.iter().position(|(other, _)| *other == injection).unwrap_or_else(|| {
                known.push((injection, Arc::default()));
                known.len() - 1
            });
            known[at].1.clone()
        };
        shared.get_or_init(|| finish(run)).clone()
    }
}

impl Session {
    /// Returns `None` if the fault hits nothing when it is due.
    fn advance_to_aimed_fault(&mut self) -> Option<(SimTime, Victims)> {
        let index = aimed_fault(&self.scenario.faults)?;
        let due = self.injector.first_due_of(&self.scenario.faults[index..=index])?;
        // At the horizon the run is over, and its record would name the target as written.
        if self.horizon() <= due {
            return None;
        }
        self.advance_to(due, Goal::End);
        self.injector.injection(index).cloned()
    }
}
