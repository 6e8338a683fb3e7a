//! Vocabulary: the names that a scenario may use, as the registered systems give them.
//!
//! Here: roles, selectors, marks, services, commands, sizes, sections of keys, as data.
//! Never here: a match on any of them; what they do.
//! Modelled on: DESIGN 2, Registry.

use std::collections::BTreeMap;

use super::model::{Scenario, Settings};
use crate::engine::config::{Key, Profile};
use crate::history::Role;
use crate::systems::{PartSpec, Registry, Who};

/// All names. A registry builds one.
#[derive(Clone, Default)]
pub struct Vocabulary {
    /// Kinds of process, in the order in which their processes are started.
    pub roles: Vec<RoleWord>,
    /// Selectors of fault targets: `active-namenode`.
    pub selectors: Vec<SelectorWord>,
    /// Protocol steps: `qjm/accept-recovery:sent`.
    pub marks: Vec<Word>,
    /// Notes in the history: `zkfc/fenced`.
    pub notes: Vec<Word>,
    /// Parts of an RTO: `fencing`.
    pub phases: Vec<&'static str>,
    /// Kinds of message: `QJournalProtocol.journal`.
    pub messages: Vec<String>,
    /// What users call.
    pub services: Vec<ServiceWord>,
    /// What operators can command: `haadmin-failover`.
    pub commands: Vec<CommandWord>,
    /// Sizes that models ask for: `namespace-files`.
    pub sizes: Vec<SizeWord>,
    /// Where keys stand: `[config.hdfs]`.
    pub sections: Vec<Section>,
    /// Files that can be lost alone.
    pub parts: Vec<PartSpec>,
    /// Historic bugs.
    pub plants: Vec<Word>,
}

/// The phase in which a fault lasts, what it has ended is not started yet, or nobody has typed the
/// command that the plan has for it.
pub const REPAIR: &str = "repair";
/// The phase before the request that ends an outage was even made. Earlier ones failed or were
/// late; why, this path does not say.
pub const STILL_FAILING: &str = "still failing";
/// The same where requests were mostly served: none had met what the fault has left.
pub const LATENT: &str = "latent";
/// The time in which a process that was started gets ready; see `Process::tag_name`.
pub const START_UP: &str = "start-up";

/// A name and what it means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Word {
    /// As written.
    pub name: &'static str,
    /// In a line.
    pub meaning: &'static str,
}

/// What an operator can command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommandWord {
    /// As written: `haadmin-failover`.
    pub name: &'static str,
    /// Arguments that a search tries, `{}` for each process of this role.
    pub tried: (&'static str, &'static [&'static str]),
}

/// A selector of fault targets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SelectorWord {
    /// As written: `active-namenode`.
    pub name: &'static str,
    /// Role of those that it finds.
    pub role: &'static str,
    /// It finds as many as a quorum can lose.
    pub is_minority: bool,
    /// It draws several, and means them all.
    pub is_drawn: bool,
    /// Whom a design is meant to do without: those, who leads, or the busiest of equals.
    pub is_expendable: bool,
    /// In a line.
    pub meaning: &'static str,
}

/// A kind of process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleWord {
    /// As written: `namenode`.
    pub name: &'static str,
    /// Its processes are called this and a number: `nn`.
    pub short: &'static str,
    /// Role on whose hosts its processes stand unless someone says otherwise.
    pub beside: Option<&'static str>,
    /// Family of sections that it reads: `hadoop`.
    pub family: &'static str,
    /// It comes with a load and is not counted.
    pub is_client: bool,
    /// In a line.
    pub meaning: &'static str,
}

/// What users call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServiceWord {
    /// As written: `hdfs-meta-write`.
    pub name: &'static str,
    /// Role of its client processes.
    pub client: &'static str,
    /// Role without which there is no such service.
    pub needs: &'static str,
    /// Operations; the first is the whole mix if nothing is said.
    pub operations: &'static [&'static str],
    /// In a line.
    pub meaning: &'static str,
}

/// A size that models ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SizeWord {
    /// As written, unit in the name: `fsimage-bytes`.
    pub name: &'static str,
    /// If nothing is said.
    pub stock: u64,
    /// In a line.
    pub meaning: &'static str,
}

/// A section of keys, after the upstream file that they stand in.
#[derive(Clone)]
pub struct Section {
    /// As written: `hdfs`.
    pub name: &'static str,
    /// Sections of one family make one configuration, later sections over earlier ones.
    pub family: &'static str,
    /// The rows.
    pub keys: &'static [&'static dyn Key],
    /// Releases with stock values; the first unless someone says otherwise.
    pub profiles: &'static [Profile],
    /// Releases, and under which profile each goes without its known faults.
    pub mended: &'static [(Profile, Profile)],
}

impl Vocabulary {
    /// The names that registered systems give.
    pub fn of(registry: &Registry) -> Vocabulary {
        let word = |name, meaning| Word { name, meaning };
        Vocabulary {
            roles: registry
                .roles()
                .map(|role| RoleWord {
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
                .map(|selector| SelectorWord {
                    name: selector.name,
                    role: selector.of,
                    is_minority: selector.who == Who::Minority,
                    is_drawn: matches!(selector.who, Who::Minority | Who::Majority),
                    is_expendable: matches!(
                        selector.who,
                        Who::Minority | Who::Busiest | Who::Holds(Role::Active | Role::Leader)
                    ),
                    meaning: selector.meaning,
                })
                .collect(),
            marks: registry.marks().map(|mark| word(mark.name, mark.meaning)).collect(),
            notes: registry.notes().map(|note| word(note.name, note.phrase)).collect(),
            phases: (registry.phase_ends().into_values())
                .chain(registry.services().map(|service| service.last_phase))
                .chain(registry.waits().map(|(_, phase)| phase))
                .chain([REPAIR, START_UP, STILL_FAILING, LATENT])
                .collect(),
            messages: registry.messages().map(|(name, _)| name).collect(),
            services: registry
                .services()
                .map(|service| ServiceWord {
                    name: service.name,
                    client: service.client_role,
                    needs: service.needs,
                    operations: service.operations,
                    meaning: service.meaning,
                })
                .collect(),
            commands: registry
                .commands()
                .map(|given| CommandWord { name: given.name, tried: given.tried })
                .collect(),
            sizes: registry
                .sizes()
                .map(|size| SizeWord {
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
                    mended: section.mended,
                })
                .collect(),
            parts: registry.parts().copied().collect(),
            plants: registry.plants().map(|plant| word(plant.name, plant.meaning)).collect(),
        }
    }

    /// A role by name.
    pub fn role(&self, name: &str) -> Option<&RoleWord> {
        self.roles.iter().find(|role| role.name == name)
    }

    /// A selector by name.
    pub fn selector(&self, name: &str) -> Option<&SelectorWord> {
        self.selectors.iter().find(|selector| selector.name == name)
    }

    /// A service by name.
    pub fn service(&self, name: &str) -> Option<&ServiceWord> {
        self.services.iter().find(|service| service.name == name)
    }

    /// A section by name.
    pub fn section(&self, name: &str) -> Option<&Section> {
        self.sections.iter().find(|section| section.name == name)
    }

    /// Rows of a family by every name that they answer to, deprecated ones included.
    pub fn keys_of(&self, family: &str) -> BTreeMap<&'static str, &'static dyn Key> {
        let sections = self.sections.iter().filter(|section| section.family == family);
        let mut rows = BTreeMap::new();
        for key in sections.flat_map(|section| section.keys.iter().copied()) {
            rows.extend(key.deprecated().iter().map(|old| (*old, key)));
            rows.insert(key.name(), key);
        }
        rows
    }

    /// What has to be set so that a design goes without the known faults of its releases; empty if
    /// it does.
    pub fn mended(&self, scenario: &Scenario) -> Vec<String> {
        let Settings { families, overrides, family_of_role } = &scenario.settings;
        let read = scenario.topology.processes.iter().map(|one| &one.built_by);
        let sections = self.sections.iter().filter_map(|section| {
            let is_its = |role| family_of_role.get(role).is_some_and(|its| its == section.family);
            let profile = families.get(section.family).and_then(|written| written.profile)?;
            let (_, mended) = section.mended.iter().find(|(as_is, _)| *as_is == profile)?;
            let is_read = read.clone().any(is_its);
            is_read.then(|| format!("config.{}.profile={:?}", section.name, mended.0))
        });
        let own = overrides.iter().filter_map(|(name, written)| {
            let mut all = self.sections.iter().flat_map(|section| section.mended);
            let (_, mended) = all.find(|(as_is, _)| Some(*as_is) == written.profile)?;
            Some(format!("override.{name}.profile={:?}", mended.0))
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
