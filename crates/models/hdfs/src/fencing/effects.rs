//! What a fencing script does to its target, besides exiting.
//!
//! The released [`super::FencerSettings`] has no field for this, so a fencer holds it separately.

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::EventSpec;

use super::methods::{Line, Shells, lines};
use crate::keys;

pub(crate) const POWERED_OFF: EventSpec = EventSpec {
    name: "fencing/powered-off",
    phrase: "powered off the host of {0p}",
    headline: true,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ScriptEffect {
    /// Kills the NameNode over SSH, so the script fails if the host is unreachable.
    Kill,
    /// Uses the host's management controller, which a partition of the host does not affect.
    PowerOff,
}

/// The effect of each method in the lists of a [`super::FencerSettings`].
#[derive(Clone, Debug, Default)]
pub(crate) struct ScriptEffects {
    own: Vec<Option<ScriptEffect>>,
    of_victims: Vec<(ProcessId, Vec<Option<ScriptEffect>>)>,
}

impl ScriptEffects {
    pub(crate) const NONE: ScriptEffects =
        ScriptEffects { own: Vec::new(), of_victims: Vec::new() };

    /// Malformed settings have no effects. `FencerSettings::from_config` reports them.
    pub(crate) fn from_config(config: &Config) -> ScriptEffects {
        let outcomes = config.get(keys::HADR_FENCING_SHELL_OUTCOMES);
        let shells = Shells::parse(&outcomes, SimDuration::ZERO).ok();
        let methods = config.get(keys::DFS_HA_FENCING_METHODS);
        let own = lines(&methods).map(|line| match line.ok()? {
            Line::Shell(command) | Line::Class(command) => shells.as_ref()?.effect(command),
            Line::Ssh { .. } | Line::Powershell => None,
        });
        ScriptEffects { own: own.collect(), of_victims: Vec::new() }
    }

    /// Adds a NameNode that is fenced by the methods in `config`.
    pub(crate) fn add_victim(&mut self, namenode: ProcessId, config: &Config) {
        self.of_victims.push((namenode, ScriptEffects::from_config(config).own));
    }

    pub(super) fn of(&self, victim: ProcessId, method: usize) -> Option<ScriptEffect> {
        let listed = self.of_victims.iter().find(|(namenode, _)| *namenode == victim);
        *listed.map_or(&self.own, |(_, effects)| effects).get(method)?
    }
}
