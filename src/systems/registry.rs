//! Registry: what a system exports, and the list of systems that a run can draw on.
//!
//! Here: the rows of the tables: roles, services, marks, notes, selectors, commands, plants.
//! Never here: a match on a system's or a role's name.
//! Modelled on: DESIGN, Registry.

use crate::collections::OrdMap;
use crate::engine::config::{Key, Profile};
use crate::engine::id::ProcessId;
use crate::engine::process::{Mark, Process};
use crate::engine::trigger::DISK_WRITE;
use crate::engine::world::World;
use crate::history::{self, NoteName};
use crate::protocols::{Bug, Difficulty};

use super::build::{Build, Placed, Population};

/// One system: all that scenario, runner, lists and reports know of it. Tables come in parts, one
/// from each room of the system.
#[derive(Clone, Copy)]
pub struct System {
    /// `hdfs` say.
    pub name: &'static str,
    /// Moves when a change of the model may move a history.
    pub model_version: u32,
    /// Daemons and clients that a scenario can place.
    pub roles: &'static [&'static [RoleSpec]],
    /// What its processes speak.
    pub interfaces: &'static [&'static [InterfaceSpec]],
    /// Configuration keys, in the sections in which an operator writes them.
    pub sections: &'static [KeySection],
    /// What its users call.
    pub services: &'static [&'static [ServiceSpec]],
    /// Other systems without which it serves nobody: their split brain is its users', too.
    pub rests_on: &'static [&'static str],
    /// Sizes that its models ask a scenario for.
    pub sizes: &'static [&'static [SizeSpec]],
    /// Named protocol steps.
    pub marks: &'static [&'static [MarkSpec]],
    /// Named lines of its timeline.
    pub notes: &'static [&'static [NoteSpec]],
    /// Notes that end a phase of a recovery, with its name. Unlike a mark, such a note is no step
    /// at which a search parts.
    pub milestones: &'static [(NoteName, &'static str)],
    /// Timers, as `Process::tag_name` calls them, whose time is a phase of its own, with its name.
    pub waits: &'static [(&'static str, &'static str)],
    /// Names for whoever plays a part at the moment.
    pub selectors: &'static [&'static [SelectorSpec]],
    /// Commands that an operator can give.
    pub commands: &'static [&'static [CommandSpec]],
    /// Historic bugs that can be planted.
    pub plants: &'static [&'static [PlantSpec]],
    /// Files that can be lost while the others of a volume stay.
    pub parts: &'static [PartSpec],
    /// Roles that can start from each other's files.
    pub same_files: &'static [&'static str],
    /// Notes with which an operator's command ends; their first field is 0 if it has failed.
    pub command_ends: &'static [NoteName],
    /// Roles whose processes answer an [`super::Inspection`].
    pub inspected: &'static [&'static str],
    /// Processes that come with others (an sshd with each NameNode's host).
    pub companions: fn(&[Placed]) -> Vec<Companion>,
}

/// A kind of process.
#[derive(Clone, Copy)]
pub struct RoleSpec {
    /// `namenode` say.
    pub name: &'static str,
    /// Its processes are called this and a number: `nn`.
    pub short: &'static str,
    /// The role on whose hosts its processes stand unless someone says otherwise.
    pub beside: Option<&'static str>,
    /// Which family of key sections it reads: `hadoop`.
    pub family: &'static str,
    /// It calls services, as the scenario's loads say; and how it is asked to stop and to audit.
    pub client: Option<ClientSpec>,
    /// It belongs to a group (a nameservice).
    pub grouped: bool,
    /// What it is.
    pub meaning: &'static str,
    /// Makes one of them.
    pub build: Builder,
}

/// Makes one process of a role; `Err`: why that cannot be, in a sentence.
pub type Builder = fn(&mut Build<'_>, &Placed) -> Result<Box<dyn Process>, String>;

/// What whoever runs a scenario asks a client process.
#[derive(Clone, Copy)]
pub struct ClientSpec {
    /// To begin no further operation. `false`: it is not alive.
    pub stop_load: fn(&mut World, ProcessId) -> bool,
    /// To read every acknowledged write back and note `Audited` for each. `false`: it is not alive.
    pub audit: fn(&mut World, ProcessId) -> bool,
    /// What it notes when the audit has ended.
    pub audit_ended: NoteName,
}

/// An interface, as faults of single messages name it.
#[derive(Clone, Copy, Debug)]
pub struct InterfaceSpec {
    /// As in traces and censuses: `QJournalProtocol`.
    pub name: &'static str,
    /// Every kind of message on it.
    pub kinds: &'static [&'static str],
    /// Who speaks it with whom.
    pub meaning: &'static str,
}

/// A section of keys, after the upstream file that they stand in.
#[derive(Clone, Copy)]
pub struct KeySection {
    /// `hdfs` say: `[config.hdfs]`.
    pub name: &'static str,
    /// Sections of one family make one configuration, later sections over earlier ones.
    pub family: &'static str,
    /// The releases whose stock values are known; the first unless someone says otherwise.
    pub profiles: &'static [Profile],
    /// Releases, and under which profile each goes without its known faults
    /// (docs/upstream-bugs/README.md).
    pub mended: &'static [(Profile, Profile)],
    /// The rows.
    pub keys: &'static [&'static dyn Key],
}

/// What users call.
#[derive(Clone, Copy, Debug)]
pub struct ServiceSpec {
    /// `hdfs-meta-write` say.
    pub name: &'static str,
    /// Which role's processes call it.
    pub client_role: &'static str,
    /// The role without which there is no such service.
    pub needs: &'static str,
    /// Names of its operations.
    pub operations: &'static [&'static str],
    /// Whether it writes, so that losses can be found.
    pub writes: bool,
    /// What the time after the last phase mark on the critical path is called.
    pub last_phase: &'static str,
    /// What it is.
    pub meaning: &'static str,
}

/// A size that a scenario can give.
#[derive(Clone, Copy, Debug)]
pub struct SizeSpec {
    /// `namespace-files` say.
    pub name: &'static str,
    /// If the scenario says nothing.
    pub default: u64,
    /// What it is, with its unit.
    pub meaning: &'static str,
}

/// A named protocol step.
#[derive(Clone, Copy, Debug)]
pub struct MarkSpec {
    /// `qjm/accept-recovery:sent` say.
    pub name: &'static str,
    /// The phase of a recovery that ends with it.
    pub ends_phase: Option<&'static str>,
    /// What it is.
    pub meaning: &'static str,
}

const ENGINE_MARKS: &[MarkSpec] = &[MarkSpec {
    name: DISK_WRITE,
    ends_phase: None,
    meaning: "a process appends to, overwrites, truncates, renames, removes or replaces a file",
}];

impl MarkSpec {
    /// The mark that processes pass.
    pub const fn mark(&self) -> Mark {
        Mark::named(self.name)
    }
}

/// A named line of the timeline.
#[derive(Clone, Copy, Debug)]
pub struct NoteSpec {
    /// `zkfc/fenced` say.
    pub name: &'static str,
    /// What it says. `{0}` is the first field as a number, `{0p}` as a process's name, `{0s}` as
    /// nanoseconds in seconds, `{0:x}` in hexadecimal, `{0:no|yes}` as one of these words.
    pub phrase: &'static str,
    /// Whether a short timeline shows it.
    pub headline: bool,
}

impl NoteSpec {
    /// The name that facts carry.
    pub const fn note(&self) -> NoteName {
        NoteName::named(self.name)
    }

    /// The phrase with its fields filled in.
    pub fn say(&self, fields: [u64; 4], name: impl Fn(u64) -> String) -> String {
        let mut said = String::new();
        let mut rest = self.phrase;
        while let Some((before, behind)) = rest.split_once('{') {
            said.push_str(before);
            let Some((inside, after)) = behind.split_once('}') else { break };
            let field = inside.chars().next().and_then(|digit| digit.to_digit(10)).unwrap_or(0);
            let value = fields.get(field as usize).copied().unwrap_or_default();
            match inside.get(1..).unwrap_or_default() {
                "p" => said.push_str(&name(value)),
                ":x" => said.push_str(&format!("{value:#x}")),
                "s" => {
                    let unit = if value < 1_000_000_000 { 1 } else { 1_000_000 }; // milliseconds
                    let span = crate::engine::SimDuration::from_nanos(value - value % unit);
                    said.push_str(&span.to_string());
                }
                words if words.starts_with(':') => {
                    let nth = usize::try_from(value).unwrap_or(usize::MAX);
                    said.push_str(words[1..].split('|').nth(nth).unwrap_or("?"));
                }
                _ => said.push_str(&value.to_string()),
            }
            rest = after;
        }
        said.push_str(rest);
        said
    }
}

/// A name for whoever plays a part.
#[derive(Clone, Copy, Debug)]
pub struct SelectorSpec {
    /// `active-namenode` say.
    pub name: &'static str,
    /// Among the processes of which role.
    pub of: &'static str,
    /// Which of them.
    pub who: Who,
    /// What it is.
    pub meaning: &'static str,
}

/// Which processes of a role a selector means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Who {
    /// Those that hold this role in the history.
    Holds(history::Role),
    /// Those that live and do not hold it.
    HoldsNot(history::Role),
    /// Those that have stored entries of a log; the newest is the one that did so last.
    Stores,
    /// The living (or else all) by how many connections are open to them; the newest has most.
    Busiest,
    /// The largest number that a majority can lose, drawn; of each group.
    Minority,
    /// The smallest number that is a majority, drawn; of each group.
    Majority,
}

/// A command that an operator can give.
#[derive(Clone, Copy)]
pub struct CommandSpec {
    /// `haadmin -failover` say.
    pub name: &'static str,
    /// What it does, and its arguments.
    pub meaning: &'static str,
    /// Whether it goes to all of a role, and so only to those among its fault's target. Others find
    /// their servants themselves.
    pub aimed: bool,
    /// Arguments with which a search gives it at any moment, `{}` for each process of this role
    /// and `{ROLE}` for each of another: what a design has to bear. None: nothing.
    pub tried: (&'static str, &'static [&'static str]),
    /// Gives it. `false`: who should carry it out is not alive.
    pub give: fn(&mut World, &Population, &[String]) -> Result<bool, String>,
}

impl CommandSpec {
    /// The check of a command that has none.
    ///
    /// # Errors
    /// There are some.
    pub fn no_arguments(arguments: &[String]) -> Result<(), String> {
        let why = || "expected no arguments; use `target` to select the processes".to_string();
        arguments.is_empty().then_some(()).ok_or_else(why)
    }
}

/// Files that lie in a place of their own, or that somebody deletes to make room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartSpec {
    /// Whose.
    pub role: &'static str,
    /// Their kind, as the model names it: `snapshot`.
    pub files: &'static str,
}

/// A historic bug that can be planted.
#[derive(Clone, Copy, Debug)]
pub struct PlantSpec {
    /// `HDFS-3845` say.
    pub name: &'static str,
    /// Its number in the catalogue of historic bugs.
    pub entry: &'static str,
    /// What it takes to meet it.
    pub difficulty: Difficulty,
    /// Which rule it breaks.
    pub meaning: &'static str,
}

impl PlantSpec {
    /// The bugs of a protocol's room.
    pub const fn of<R, const N: usize>(bugs: &[Bug<R>; N]) -> [PlantSpec; N] {
        let none = PlantSpec { name: "", entry: "", difficulty: Difficulty::F0, meaning: "" };
        let mut plants = [none; N];
        let mut at = 0;
        while at < N {
            let Bug { name, entry, difficulty, meaning, .. } = bugs[at];
            plants[at] = PlantSpec { name, entry, difficulty, meaning };
            at += 1;
        }
        plants
    }
}

/// A process that comes with another.
#[derive(Clone, Debug)]
pub struct Companion {
    /// Its name.
    pub name: String,
    /// Its role; of any registered system.
    pub role: &'static str,
    /// On the host of which placed process.
    pub beside: String,
    /// Its group.
    pub group: Option<String>,
}

/// The systems that a run can draw on.
#[derive(Clone)]
pub struct Registry {
    systems: Vec<System>,
}

impl Registry {
    /// The systems that come with hadr.
    pub fn builtin() -> Registry {
        Registry { systems: super::ALL.to_vec() }
    }

    /// A registry without systems.
    pub const fn empty() -> Registry {
        Registry { systems: Vec::new() }
    }

    /// The same with one more system.
    #[must_use]
    pub fn with(mut self, system: System) -> Registry {
        self.systems.push(system);
        self
    }

    /// In the order of registration.
    pub fn systems(&self) -> &[System] {
        &self.systems
    }

    /// Every role.
    pub fn roles(&self) -> impl Iterator<Item = &RoleSpec> {
        self.systems.iter().flat_map(|system| system.roles.iter().copied().flatten())
    }

    /// The system that registers a role.
    pub fn system_of(&self, role: &str) -> Option<&System> {
        let has = |system: &&System| system.roles.iter().copied().flatten().any(|r| r.name == role);
        self.systems.iter().find(has)
    }

    /// A role by name.
    pub fn role(&self, name: &str) -> Option<&RoleSpec> {
        self.roles().find(|role| role.name == name)
    }

    /// Every interface.
    pub fn interfaces(&self) -> impl Iterator<Item = &InterfaceSpec> {
        self.systems.iter().flat_map(|system| system.interfaces.iter().copied().flatten())
    }

    /// Every kind of message, as a census names it, and who speaks it with whom.
    pub fn messages(&self) -> impl Iterator<Item = (String, &'static str)> {
        self.interfaces().flat_map(|interface| {
            let name = |kind: &&str| format!("{}.{kind}", interface.name);
            interface.kinds.iter().map(move |kind| (name(kind), interface.meaning))
        })
    }

    /// Every section of keys.
    pub fn sections(&self) -> impl Iterator<Item = &KeySection> {
        self.systems.iter().flat_map(|system| system.sections)
    }

    /// Every service.
    pub fn services(&self) -> impl Iterator<Item = &ServiceSpec> {
        self.systems.iter().flat_map(|system| system.services.iter().copied().flatten())
    }

    /// Every size.
    pub fn sizes(&self) -> impl Iterator<Item = &SizeSpec> {
        self.systems.iter().flat_map(|system| system.sizes.iter().copied().flatten())
    }

    /// Every mark: what systems register, and what the engine passes for every process.
    pub fn marks(&self) -> impl Iterator<Item = &MarkSpec> {
        let of_systems = self.systems.iter().flat_map(|system| system.marks.iter().copied());
        of_systems.chain([ENGINE_MARKS]).flatten()
    }

    /// The marks that end a phase, with its name. That of a milestone is named as its phase.
    pub fn phase_ends(&self) -> OrdMap<Mark, &'static str> {
        let marks = self.marks().filter_map(|spec| Some((spec.mark(), spec.ends_phase?)));
        marks.chain(self.milestones().map(|(_, phase)| (Mark::named(phase), phase))).collect()
    }

    fn milestones(&self) -> impl Iterator<Item = (NoteName, &'static str)> {
        self.systems.iter().flat_map(|system| system.milestones.iter().copied())
    }

    /// Whether a note is one of [`System::command_ends`].
    pub fn ends_a_command(&self, note: NoteName) -> bool {
        self.systems.iter().any(|system| system.command_ends.contains(&note))
    }

    /// The phase that a note ends.
    pub fn phase_ended_by(&self, note: NoteName) -> Option<&'static str> {
        self.milestones().find_map(|(name, phase)| (name == note).then_some(phase))
    }

    /// Every timer whose time is a phase of its own, and that phase.
    pub fn waits(&self) -> impl Iterator<Item = (&'static str, &'static str)> {
        self.systems.iter().flat_map(|system| system.waits.iter().copied())
    }

    /// The phase that a timer has of its own.
    pub fn phase_of_wait(&self, timer: &str) -> Option<&'static str> {
        self.waits().find_map(|(name, phase)| (name == timer).then_some(phase))
    }

    /// Every note.
    pub fn notes(&self) -> impl Iterator<Item = &NoteSpec> {
        self.systems.iter().flat_map(|system| system.notes.iter().copied().flatten())
    }

    /// Every selector.
    pub fn selectors(&self) -> impl Iterator<Item = &SelectorSpec> {
        self.systems.iter().flat_map(|system| system.selectors.iter().copied().flatten())
    }

    /// Every command.
    pub fn commands(&self) -> impl Iterator<Item = &CommandSpec> {
        self.systems.iter().flat_map(|system| system.commands.iter().copied().flatten())
    }

    /// Services whose users a split brain of a system can reach: its own, and those of systems that
    /// rest on it.
    pub fn reached_from(&self, system: &str) -> Vec<&'static str> {
        let reached = self.systems.iter().filter(|one| self.rests_on(one, system));
        let services = reached.flat_map(|one| one.services.iter().copied().flatten());
        services.map(|service| service.name).collect()
    }

    fn rests_on(&self, one: &System, other: &str) -> bool {
        let below = self.systems.iter().filter(|below| one.rests_on.contains(&below.name));
        one.name == other || below.into_iter().any(|below| self.rests_on(below, other))
    }

    /// Whether a process of one role can start from the files of another.
    pub fn starts_from(&self, role: &str, other: &str) -> bool {
        let has_both =
            |system: &System| [role, other].iter().all(|one| system.same_files.contains(one));
        role == other || self.systems.iter().any(has_both)
    }

    /// Whether the processes of a role answer an [`super::Inspection`].
    pub fn is_inspected(&self, role: &str) -> bool {
        self.systems.iter().any(|system| system.inspected.contains(&role))
    }

    /// Every plant.
    pub fn parts(&self) -> impl Iterator<Item = &PartSpec> {
        self.systems.iter().flat_map(|system| system.parts)
    }

    /// Every historic bug.
    pub fn plants(&self) -> impl Iterator<Item = &PlantSpec> {
        self.systems.iter().flat_map(|system| system.plants.iter().copied().flatten())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_says_its_fields() {
        let spec = NoteSpec {
            name: "x/y",
            phrase: "{0p} fenced by {1:nobody|sshfence} after {2s} s ({3})",
            headline: true,
        };
        let said = spec.say([7, 1, 2_500_000_000, 9], |process| format!("nn{process}"));
        assert_eq!(said, "nn7 fenced by sshfence after 2.5 s (9)");
    }
}
