//! Shows the first event at which the histories of two runs differ.

use std::fmt::Write;
use std::sync::Arc;

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::model::Registry;
use hadr_report::run::json::hex;
use hadr_runner::{Session, Watch};
use hadr_scenario::Vocabulary;

use super::common::print;
use super::{Failure, Outcome, replay};
use crate::run_spec::RunSpec;
use crate::stored::snapshot::Snapshot;

/// The number of identical events shown before the first difference.
const CONTEXT_EVENTS: usize = 5;

/// Resolves a saved run to its scenario and seed. A finding defaults to its own seed, and any other
/// scenario to `seed`.
fn resolve(which: RunSpec, seed: u64, registry: &Registry) -> Result<RunSpec, Failure> {
    if which.scenario.ends_with(".json")
        && let Some(stored) = replay::stored_run(&which.scenario, registry)?
    {
        // A saved run has no history, so it must be simulated again.
        let rerun = stored.which.simulate(registry.clone(), Watch::default())?.record;
        if hex(rerun.history_digest) != stored.history_digest {
            return Err(Failure::BadInput(format!(
                "{0}: the scenario or a model has changed since this run was saved; see `hadr \
                 replay {0}`",
                which.scenario
            )));
        }
        return Ok(stored.which);
    }
    let vocabulary = Vocabulary::of(registry);
    let scenario = which.read(&vocabulary)?;
    let seed = scenario.finding.as_ref().map_or(seed, |finding| finding.seed);
    Ok(RunSpec { seed: which.seed.or(Some(seed)), ..which })
}

/// Returns each history event with its display text.
fn lines(which: &RunSpec, registry: &Registry) -> Result<Vec<(Stamped, String)>, Failure> {
    let vocabulary = Vocabulary::of(registry);
    let scenario = which.read(&vocabulary)?;
    let seed = which.seed_of(&scenario);
    let session = Session::open(scenario, Arc::new(registry.clone()), seed, Watch::default());
    let names =
        session.map_err(|error| Failure::BadInput(format!("{}: {error}", which.scenario)))?;
    let watch = Watch { history: true, ..Watch::default() };
    let history = which.simulate(registry.clone(), watch)?.history;
    let line = |entry: Stamped| {
        let (process, text) = names.describe(&entry).unwrap_or_default();
        (entry, format!("{:>14} s  {process:<10} {text}", entry.at.to_string()))
    };
    Ok(history.into_iter().map(line).collect())
}

/// Prints the first difference and the events just before it.
pub(super) fn first_difference(first: &RunSpec, other: &str, registry: Registry) -> Outcome {
    let first = resolve(first.clone(), 0, &registry)?;
    let other = RunSpec { scenario: other.to_string(), ..RunSpec::default() };
    let is_fault_free = other
        .read(&Vocabulary::of(&registry))
        .is_ok_and(|it| it.is_architecture() && it.finding.is_none());
    let under = first.under.clone().filter(|_| is_fault_free);
    // A saved run shares its disaster, but the other design is read from disk.
    let mut snapshot = Snapshot::default();
    snapshot.files.clone_from(&first.snapshot.files);
    snapshot.files.retain(|path, _| Some(path) == under.as_ref());
    let other = RunSpec { under, snapshot, mode: first.mode, ..other };
    let other = resolve(other, first.seed.unwrap_or_default(), &registry)?;
    let (left, right) = (lines(&first, &registry)?, lines(&other, &registry)?);
    // Compare by name, because process ids depend on the rest of the topology.
    let same = |(a, b): &(&(Stamped, String), &(Stamped, String))| {
        a.1 == b.1 && (a.0.note == b.0.note || a.0.by != b.0.by)
    };
    let common = left.iter().zip(&right).take_while(same).count();
    if common == left.len() && common == right.len() {
        print(&format!("the histories are identical: {common} events"));
        return Ok(());
    }
    let mut out = format!("the histories differ after {common} identical events\n");
    for (_, line) in &left[common.saturating_sub(CONTEXT_EVENTS)..common] {
        let _ = writeln!(out, "  {line}");
    }
    for (sign, side) in [("-", &left), ("+", &right)] {
        let line = side.get(common).map_or("(end of history)", |(_, line)| line);
        let _ = writeln!(out, "{sign} {line}");
    }
    print(&out);
    Err(Failure::Status(1))
}
