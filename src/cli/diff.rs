//! Diff: where two runs part.
//!
//! Here: their histories side by side up to the first entry that differs.
//! Never here: why (`hadr trace --past` of that event shows what led to it).
//! Modelled on: "diff two traces by hand", which is what other simulators advise.

use std::fmt::Write;
use std::sync::Arc;

use super::common::print;
use super::which::WhichRun;
use super::{Failure, Outcome, replay};
use crate::engine::note::Stamped;
use crate::report::run_json::hex;
use crate::runner::{Session, Watch};
use crate::scenario::Vocabulary;
use crate::systems::Registry;

/// So many equal entries are shown before the first that differs.
const BEFORE: usize = 5;

/// A stored run in place of its file; a finding under its own seed, what has none under `seed`.
fn meant(which: WhichRun, seed: u64, registry: &Registry) -> Result<WhichRun, Failure> {
    if which.scenario.ends_with(".json")
        && let Some(stored) = replay::stored_run(&which.scenario)?
    {
        // Its history is not stored, only how to make it.
        let again = stored.which.simulate(registry.clone(), Watch::default())?.record;
        if hex(again.history_digest) != stored.history_digest {
            return Err(Failure::BadInput(format!(
                "{0}: the scenario or a model has changed since this run was saved; see `hadr \
                 replay {0}`",
                which.scenario
            )));
        }
        return Ok(stored.which);
    }
    let words = Vocabulary::of(registry);
    let scenario = which.read(&words)?;
    let seed = scenario.finding.as_ref().map_or(seed, |finding| finding.seed);
    Ok(WhichRun { seed: which.seed.or(Some(seed)), ..which })
}

/// A run's history, each entry as people read it.
fn lines(which: &WhichRun, registry: &Registry) -> Result<Vec<(Stamped, String)>, Failure> {
    let words = Vocabulary::of(registry);
    let scenario = which.read(&words)?;
    let seed = which.seed_of(&scenario);
    let session = Session::open(scenario, Arc::new(registry.clone()), seed, Watch::default());
    let names = session.map_err(|why| Failure::BadInput(format!("{}: {why}", which.scenario)))?;
    let watch = Watch { history: true, ..Watch::default() };
    let history = which.simulate(registry.clone(), watch)?.history;
    let line = |entry: Stamped| {
        let (who, said) = names.say(&entry).unwrap_or_default();
        (entry, format!("{:>14} s  {who:<10} {said}", entry.at.to_string()))
    };
    Ok(history.into_iter().map(line).collect())
}

/// Prints it, with what both went through just before.
pub(super) fn first_difference(one: &WhichRun, other: &str, registry: Registry) -> Outcome {
    let one = meant(one.clone(), 0, &registry)?;
    let other = WhichRun { scenario: other.to_string(), ..WhichRun::default() };
    let is_calm = other
        .read(&Vocabulary::of(&registry))
        .is_ok_and(|it| it.is_architecture() && it.finding.is_none());
    let other = WhichRun { under: one.under.clone().filter(|_| is_calm), ..other };
    let other = meant(other, one.seed.unwrap_or_default(), &registry)?;
    let (left, right) = (lines(&one, &registry)?, lines(&other, &registry)?);
    // By names: with other processes beside it, the same one has another number.
    let same = |(a, b): &(&(Stamped, String), &(Stamped, String))| {
        a.1 == b.1 && (a.0.note == b.0.note || a.0.by != b.0.by)
    };
    let common = left.iter().zip(&right).take_while(same).count();
    if common == left.len() && common == right.len() {
        print(&format!("the histories are identical: {common} events"));
        return Ok(());
    }
    let mut out = format!("the histories differ after {common} identical events\n");
    for (_, line) in &left[common.saturating_sub(BEFORE)..common] {
        let _ = writeln!(out, "  {line}");
    }
    for (sign, side) in [("-", &left), ("+", &right)] {
        let line = side.get(common).map_or("(end of history)", |(_, line)| line);
        let _ = writeln!(out, "{sign} {line}");
    }
    print(&out);
    Err(Failure::Status(1))
}
