//! The names that a scenario may use, as declared by the registered systems.

use hadr_core::engine::config::{Key, Profile};
use hadr_core::history::Role;
use hadr_core::model::{FactTables, PartSpec, Registry, SelectionRule};

use super::model::{Scenario, Settings};
use crate::Override;
pub use crate::key_index::KeyIndex;

/// All registered names. Built from a `Registry`.
#[derive(Clone, Default)]
pub struct Vocabulary {
    /// Kinds of process, in the order in which their processes are started.
    pub roles: Vec<RoleInfo>,
    /// Selectors of fault targets: `active-namenode`.
    pub selectors: Vec<SelectorInfo>,
    /// Tracepoints, such as `qjm/accept-recovery:sent`.
    pub marks: Vec<NameInfo>,
    /// History events, such as `zkfc/fenced`.
    pub notes: Vec<NameInfo>,
    /// RTO phases, such as `fencing`.
    pub phases: Vec<&'static str>,
    /// Kinds of message: `QJournalProtocol.journal`.
    pub messages: Vec<String>,
    /// Services that workloads can call.
    pub services: Vec<ServiceInfo>,
    /// Operator commands, such as `haadmin-failover`.
    pub commands: Vec<CommandInfo>,
    /// Data size parameters, such as `namespace-files`.
    pub sizes: Vec<SizeInfo>,
    /// Configuration sections, such as `[config.hdfs]`.
    pub sections: Vec<Section>,
    /// Classes of files that can be wiped separately.
    pub parts: Vec<PartSpec>,
    /// Injectable bugs.
    pub bugs: Vec<NameInfo>,
    /// What the systems state beyond their names, such as their leaders and limits.
    pub facts: FactTables,
    /// Derived from `sections`, which must not change after the first lookup of a key.
    pub key_index: KeyIndex,
}

/// The RTO phase spent waiting for the fault to end, for a process that it killed to be restarted,
/// or for a planned operator command.
pub const REPAIR: &str = "repair";
/// The RTO phase before the request that ends the outage is issued. Earlier requests failed or were
/// slow, for reasons that are not on the critical path.
pub const STILL_FAILING: &str = "still failing";
/// Like [`STILL_FAILING`], but most requests succeeded because none had yet hit the damage.
pub const LATENT: &str = "latent";
/// The RTO phase in which a started process initialises; see `Process::tag_name`.
pub const START_UP: &str = "start-up";

/// A registered name and its description.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NameInfo {
    pub name: &'static str,
    /// A one-line description.
    pub meaning: &'static str,
}

/// An operator command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommandInfo {
    /// For example `haadmin-failover`.
    pub name: &'static str,
    /// A role and the argument templates that the fuzzer tries. `{}` expands to each process of the
    /// role.
    pub tried: (&'static str, &'static [&'static str]),
}

/// A selector of fault targets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SelectorInfo {
    /// For example `active-namenode`.
    pub name: &'static str,
    /// The role of the processes that it selects.
    pub role: &'static str,
    /// Selects the largest minority of a quorum.
    pub is_minority: bool,
    /// Selects a random subset, all of which is affected.
    pub is_drawn: bool,
    /// An HA design should survive losing the selection: a minority, the leader or the busiest
    /// peer.
    pub is_expendable: bool,
    /// Selects the leader or the active process.
    pub is_leader: bool,
    /// A one-line description.
    pub meaning: &'static str,
}

/// A kind of process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleInfo {
    /// For example `namenode`.
    pub name: &'static str,
    /// The prefix of generated process names, such as `nn`.
    pub short: &'static str,
    /// The role whose hosts it shares by default.
    pub beside: Option<&'static str>,
    /// The configuration family that it reads, such as `hadoop`.
    pub family: &'static str,
    /// Created by a workload rather than by the topology.
    pub is_client: bool,
    /// A one-line description.
    pub meaning: &'static str,
}

/// A service that workloads can call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServiceInfo {
    /// For example `hdfs-meta-write`.
    pub name: &'static str,
    /// Role of its client processes.
    pub client: &'static str,
    /// The role that the topology must contain.
    pub needs: &'static str,
    /// Supported operations. The default mix uses only the first.
    pub operations: &'static [&'static str],
    /// A one-line description.
    pub meaning: &'static str,
}

/// A data size parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SizeInfo {
    /// Includes the unit, as in `fsimage-bytes`.
    pub name: &'static str,
    /// The default value.
    pub stock: u64,
    /// A one-line description.
    pub meaning: &'static str,
}

/// A configuration section, named after its upstream file.
#[derive(Clone)]
pub struct Section {
    /// For example `hdfs`.
    pub name: &'static str,
    /// Sections of one family are merged, with later ones taking precedence.
    pub family: &'static str,
    pub keys: &'static [&'static dyn Key],
    /// Releases that provide defaults. The first is the default profile.
    pub profiles: &'static [Profile],
    /// Pairs of a release and its patched profile, in which the known bugs are fixed.
    pub patched: &'static [(Profile, Profile)],
}

impl Vocabulary {
    /// Collects the names of all registered systems.
    pub fn of(registry: &Registry) -> Vocabulary {
        let info = |name, meaning| NameInfo { name, meaning };
        Vocabulary {
            roles: registry
                .roles()
                .map(|role| RoleInfo {
                    name: role.name,
                    short: role.short,
                    beside: role.beside,
                    family: role.family,
                    is_client: role.client.is_some(),
                    meaning: role.meaning,
                })
                .collect(),
            selectors: registry
                .selectors()
                .map(|selector| SelectorInfo {
                    name: selector.name,
                    role: selector.of,
                    is_minority: selector.who == SelectionRule::Minority,
                    is_drawn: matches!(
                        selector.who,
                        SelectionRule::Minority | SelectionRule::Majority
                    ),
                    is_expendable: matches!(
                        selector.who,
                        SelectionRule::Minority
                            | SelectionRule::Busiest
                            | SelectionRule::Holds(Role::Active | Role::Leader)
                    ),
                    is_leader: matches!(
                        selector.who,
                        SelectionRule::Holds(Role::Active | Role::Leader)
                    ),
                    meaning: selector.meaning,
                })
                .collect(),
            marks: registry
                .tracepoints()
                .map(|tracepoint| info(tracepoint.name, tracepoint.meaning))
                .collect(),
            notes: registry.events().map(|event| info(event.name, event.phrase)).collect(),
            phases: (registry.phase_ends().into_values())
                .chain(registry.services().map(|service| service.last_phase))
                .chain(registry.waits().map(|(_, phase)| phase))
                .chain([REPAIR, START_UP, STILL_FAILING, LATENT])
                .collect(),
            messages: registry.messages().map(|(name, _)| name).collect(),
            services: registry
                .services()
                .map(|service| ServiceInfo {
                    name: service.name,
                    client: service.client_role,
                    needs: service.needs,
                    operations: service.operations,
                    meaning: service.meaning,
                })
                .collect(),
            commands: registry
                .commands()
                .map(|command| CommandInfo { name: command.name, tried: command.tried })
                .collect(),
            sizes: registry
                .sizes()
                .map(|size| SizeInfo {
                    name: size.name,
                    stock: size.default,
                    meaning: size.meaning,
                })
                .collect(),
            sections: registry
                .sections()
                .map(|section| Section {
                    name: section.name,
                    family: section.family,
                    keys: section.keys,
                    profiles: section.profiles,
                    patched: section.patched,
                })
                .collect(),
            parts: registry.parts().copied().collect(),
            bugs: registry.bugs().map(|bug| info(bug.name, bug.meaning)).collect(),
            facts: registry.facts().clone(),
            key_index: KeyIndex::default(),
        }
    }

    /// A role by name.
    pub fn role(&self, name: &str) -> Option<&RoleInfo> {
        self.roles.iter().find(|role| role.name == name)
    }

    /// A selector by name.
    pub fn selector(&self, name: &str) -> Option<&SelectorInfo> {
        self.selectors.iter().find(|selector| selector.name == name)
    }

    /// A service by name.
    pub fn service(&self, name: &str) -> Option<&ServiceInfo> {
        self.services.iter().find(|service| service.name == name)
    }

    /// A section by name.
    pub fn section(&self, name: &str) -> Option<&Section> {
        self.sections.iter().find(|section| section.name == name)
    }

    /// The overrides that switch a scenario to patched profiles. Empty if none is needed.
    pub fn patched(&self, scenario: &Scenario) -> Vec<Override> {
        let Settings { families, overrides, family_of_role, .. } = &scenario.settings;
        let read = scenario.topology.processes.iter().map(|placed| &placed.built_by);
        let sections = self.sections.iter().filter_map(|section| {
            let is_in_family =
                |role| family_of_role.get(role).is_some_and(|family| family == section.family);
            let profile = families.get(section.family).and_then(|layer| layer.profile)?;
            let (_, patched) = section.patched.iter().find(|(release, _)| *release == profile)?;
            let is_read = read.clone().any(is_in_family);
            is_read.then(|| Override::config(section.name, "profile", patched.0))
        });
        let own = overrides.iter().filter_map(|(name, layer)| {
            let mut all = self.sections.iter().flat_map(|section| section.patched);
            let (_, patched) = all.find(|(release, _)| Some(*release) == layer.profile)?;
            Some(Override::new(&["override", name, "profile"], patched.0))
        });
        sections.chain(own).collect()
    }

    /// The releases of a family.
    pub fn profiles_of(&self, family: &str) -> Vec<Profile> {
        let sections = self.sections.iter().filter(|section| section.family == family);
        let mut profiles: Vec<Profile> = Vec::new();
        for profile in sections.flat_map(|section| section.profiles) {
            if !profiles.contains(profile) {
                profiles.push(*profile);
            }
        }
        profiles
    }
}
