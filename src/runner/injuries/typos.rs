//! Typos: a process that is set up anew in the middle of a run, with one line of its own.
//!
//! Here: what is kept of the assembly for that, and the restart.
//! Never here: whether the key exists and can take the value (`scenario`).
//! Modelled on: a file that was edited by hand on one node.

use std::collections::BTreeMap;

use super::Injuries;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Input, Process};
use crate::engine::world::World;
use crate::faults::{Kind, Unstruck};
use crate::runner::assemble::blueprint;
use crate::runner::targets::Targets;
use crate::systems::{Build, Names, Placed, Registry};

/// What a builder is told beside who is there.
#[derive(Debug)]
pub(super) struct Kit {
    pub(super) plants: Vec<String>,
    pub(super) sizes: BTreeMap<String, u64>,
    pub(super) names: Names,
}

/// What stands in for a daemon whose builder refuses its configuration.
#[derive(Clone)]
struct Unfit;

impl Process for Unfit {
    fn step(&mut self, _: Input, ctx: &mut Ctx<'_>) {
        ctx.exit("it cannot work with its configuration");
    }
}

/// Whether a key, perhaps with a suffix, is one of those that a process may read.
fn reads(placed: &Placed, key: &str, registry: &Registry) -> bool {
    let family = registry.role(&placed.built_by).map(|role| role.family);
    let sections = registry.sections().filter(|section| Some(section.family) == family);
    let mut suffixes =
        sections.flat_map(|one| one.keys).filter_map(|row| key.strip_prefix(row.name()));
    suffixes.any(|suffix| suffix.is_empty() || suffix.starts_with('.'))
}

/// The line is changed that counts for it, which may be one with the name of its nameservice.
fn mistyped(mut placed: Placed, (key, value): (&str, &str)) -> Placed {
    let own = placed
        .group
        .iter()
        .flat_map(|group| [format!("{key}.{group}.{}", placed.name), format!("{key}.{group}")]);
    let counts = own.into_iter().find(|name| placed.config.written(name).is_some());
    placed.config = placed.config.with(counts.as_deref().unwrap_or(key), value);
    placed
}

impl Injuries {
    /// Restarts processes with the typos that they have, and one more if there is a `line`. Whom
    /// another fault holds down reads them at its next start.
    ///
    /// # Errors
    /// None of them reads that key.
    pub(super) fn restart_with(
        &self,
        line: Option<(&str, &str)>,
        processes: &[ProcessId],
        (world, targets): (&mut World, &Targets<'_>),
    ) -> Result<(), Unstruck> {
        let all = targets.population.all().iter();
        let struck = all.filter(|one| processes.contains(&one.process));
        if line.is_some_and(|(key, _)| !struck.clone().any(|one| reads(one, key, targets.registry)))
        {
            return Err(Unstruck::NoKey);
        }
        let Kit { plants, sizes, names } = &*self.kit;
        let mut names = names.clone();
        let mut build = Build::new(targets.population, self.seed, plants, sizes, &mut names);
        for placed in struck {
            let placed = self.typos_of(placed.process).chain(line).fold(placed.clone(), mistyped);
            let built = blueprint(&placed, &mut build, targets.registry);
            world.kill(placed.process);
            world.install(placed.process, built.unwrap_or_else(|_| Box::new(Unfit)));
            self.look_after(&[placed.process], world);
        }
        Ok(())
    }

    /// Those that have struck it and not ended, in the plan's order.
    fn typos_of(&self, process: ProcessId) -> impl Iterator<Item = (&str, &str)> {
        let lasting = self.states.iter().filter(|state| state.until.is_none());
        lasting.filter_map(move |state| {
            let Kind::Typo { key, value } = &state.fault.kind else { return None };
            let (_, struck) = state.struck.as_ref()?;
            struck.processes.contains(&process).then_some((&**key, &**value))
        })
    }
}
