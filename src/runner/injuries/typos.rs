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
use crate::systems::{Build, Names, Placed, Population, Registry};

type Who<'a> = (&'a Population, &'a Registry);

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

/// The lines of a key that may count for a process: that of its nameservice or else the plain one,
/// and those of single members. A controller goes by the names of NameNodes, not by its own.
fn lines_of(key: &str, placed: &Placed, population: &Population) -> Vec<String> {
    let Some(group) = &placed.group else { return vec![key.to_string()] };
    let is_written = |name: &String| placed.config.written(name).is_some();
    let of_all = Some(format!("{key}.{group}")).filter(is_written);
    let of_members = population.all().iter().map(|one| format!("{key}.{group}.{}", one.name));
    of_members.filter(is_written).chain([of_all.unwrap_or_else(|| key.to_string())]).collect()
}

fn mistyped(mut placed: Placed, (key, value): (&str, &str), population: &Population) -> Placed {
    for line in lines_of(key, &placed, population) {
        placed.config = placed.config.with(&line, value);
    }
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
        let who @ (population, _) = (targets.population, targets.registry);
        let struck = population.all().iter().filter(|one| processes.contains(&one.process));
        let struck = Vec::from_iter(struck.map(|placed| {
            let typos = self.typos_of(placed.process).chain(line);
            typos.fold(placed.clone(), |placed, typo| mistyped(placed, typo, population))
        }));
        if line.is_some_and(|line| !struck.iter().any(|one| self.reads(one, line, who))) {
            return Err(Unstruck::NoKey);
        }
        for placed in struck {
            let built = self.built(&placed, who);
            world.kill(placed.process);
            world.install(placed.process, built.unwrap_or_else(|_| Box::new(Unfit)));
            self.look_after(&[placed.process], world);
        }
        Ok(())
    }

    /// Whether this line would count for a process.
    pub(in crate::runner) fn reads(
        &self,
        placed: &Placed,
        line: (&str, &str),
        who: Who<'_>,
    ) -> bool {
        let config = mistyped(placed.clone(), line, who.0).config;
        config.is_read(lines_of(line.0, placed, who.0), |config| {
            drop(self.built(&Placed { config, ..placed.clone() }, who));
        })
    }

    fn built(&self, placed: &Placed, who: Who<'_>) -> Result<Box<dyn Process>, String> {
        let (Kit { plants, sizes, names }, (population, registry)) = (&*self.kit, who);
        let mut names = names.clone();
        let mut build = Build::new(population, self.seed, plants, sizes, &mut names);
        blueprint(placed, &mut build, registry)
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
