//! Typos: a process that is set up anew in the middle of a run, with one line of its own.
//!
//! Here: what is kept of the assembly for that, and the restart.
//! Never here: whether the key exists and can take the value (`scenario`).
//! Modelled on: a file that was edited by hand on one node.

use std::collections::BTreeMap;

use super::Injuries;
use crate::engine::id::ProcessId;
use crate::engine::world::World;
use crate::runner::assemble::blueprint;
use crate::runner::targets::Targets;
use crate::systems::{Build, Names};

/// What a builder is told beside who is there.
#[derive(Debug)]
pub(super) struct Kit {
    pub(super) plants: Vec<String>,
    pub(super) sizes: BTreeMap<String, u64>,
    pub(super) names: Names,
}

impl Injuries {
    /// Restarts processes with a key set to a value, or as they were set up. Whom its builder
    /// refuses then stays down, as a daemon does that cannot work with its configuration.
    pub(super) fn restart_with(
        &self,
        line: Option<(&str, &str)>,
        processes: &[ProcessId],
        (world, targets): (&mut World, &Targets<'_>),
    ) {
        let Kit { plants, sizes, names } = &*self.kit;
        let mut names = names.clone();
        let mut build = Build::new(targets.population, self.seed, plants, sizes, &mut names);
        let all = targets.population.all().iter();
        for mut placed in all.filter(|one| processes.contains(&one.process)).cloned() {
            if let Some((key, value)) = line {
                placed.config = placed.config.with(key, value);
            }
            world.kill(placed.process);
            if let Ok(blueprint) = blueprint(&placed, &mut build, targets.registry) {
                world.install(placed.process, blueprint);
                world.start(placed.process);
            }
        }
    }
}
