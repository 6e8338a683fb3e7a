//! List: what the registered systems offer.
//!
//! Here: one table a word.
//! Never here: a system's name.
//! Modelled on: DESIGN 6.

use clap::{Args, ValueEnum};

use super::builtin;
use super::common::{SetArgs, print, read};
use super::{Failure, Outcome};
use crate::check::FAMILIES;
use crate::oracle::PROPERTIES;
use crate::report::check_text::word;
use crate::report::columns::table;
use crate::scenario::cities::round_trips;
use crate::scenario::hazards::HAZARDS;
use crate::scenario::prices::PRICES;
use crate::scenario::{Document, Vocabulary};
use crate::systems::Registry;

/// What can be listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum What {
    /// Systems and their model versions
    Systems,
    /// Kinds of process
    Roles,
    /// What users call
    Services,
    /// Kinds of fault
    Faults,
    /// Names for whoever plays a part
    Selectors,
    /// Commands of operators
    Commands,
    /// Protocol steps
    Marks,
    /// Lines of the timeline
    Notes,
    /// Kinds of message
    Messages,
    /// What every run is judged by
    Properties,
    /// What `hadr check` looks for
    Checks,
    /// Historic bugs
    Plants,
    /// Sizes that a scenario can give
    Sizes,
    /// Configuration keys with stock value and meaning
    Keys,
    /// Designs and disasters that come with hadr
    Scenarios,
    /// Cities whose distance is known: name sites' regions after them
    Cities,
    /// What `hadr compare` takes servers, people, places and energy to cost, as a file to edit
    Prices,
    /// How often `hadr years` takes hosts, racks and sites to fail, as a file to edit
    Hazards,
}

/// List systems, roles, services, faults, marks, properties, plants, keys or scenarios
#[derive(Args)]
pub(super) struct ListArgs {
    /// What to list
    #[arg(value_enum)]
    what: What,
}

/// The kinds of fault, as a scenario writes them.
const FAULTS: &[(&str, &str)] = &[
    ("kill", "SIGKILL; its kernel closes the sockets"),
    ("stop", "SIGSTOP: its kernel still accepts, it answers nothing"),
    ("freeze", "a host's virtual machine does not run"),
    ("power-loss", "a host ends without a word; what was not synced is lost"),
    ("silence", "all packets of a host are dropped; its processes go on"),
    ("new-address", "a host comes back at another address: whoever knows the old one asks in vain"),
    ("cut", "packets between the target and others are dropped, one way or both"),
    ("flap", "a cut that comes and goes"),
    ("swizzle", "hosts are cut off one by one in a drawn order, and connected in another"),
    ("partition", "hosts lose each other: one, halves, a bridge between halves, a ring"),
    ("loss", "a share of packets is lost, and sent again"),
    ("duplication", "a share of packets travels twice"),
    ("delay", "packets take longer"),
    ("throttle", "packets get no more than a bandwidth"),
    ("message-late", "a message of one kind, or its answer, comes late"),
    ("message-lost", "a message of one kind, or its answer, is lost with its connection"),
    ("cpu-slow", "all work on a host takes longer"),
    ("disk-slow", "a host's disks take longer"),
    ("surge", "users on a host call more often"),
    ("disk-stall", "a host's disks answer nothing"),
    ("disk-full", "a host's disks refuse to store"),
    ("disk-lie", "a host's disks report a sync that they have not made"),
    ("disk-wipe", "a process is killed and what it stored is erased"),
    ("disk-corrupt", "a process is killed and the end of its log can no longer be read"),
    ("restart", "processes are taken down and started one after the other"),
    ("clock-jump", "a host's wall clock is set forward or back"),
    ("clock-drift", "a host's clocks run faster or slower"),
    ("supervise", "somebody looks after the daemons: whichever is down is started"),
    ("admin", "an operator gives a command"),
    ("restore", "a process starts from a copy of another's files, or from an old one of its own"),
    ("typo", "a process is restarted with one line of its configuration wrong"),
];

pub(super) fn run(args: &ListArgs, registry: &Registry) -> Outcome {
    let pair = |name: &str, meaning: &str| vec![name.to_string(), meaning.to_string()];
    let rows: Vec<Vec<String>> = match args.what {
        What::Systems => registry
            .systems()
            .iter()
            .map(|system| pair(system.name, &format!("model version {}", system.model_version)))
            .collect(),
        What::Roles => registry.roles().map(|role| pair(role.name, role.meaning)).collect(),
        What::Services => registry.services().map(|one| pair(one.name, one.meaning)).collect(),
        What::Faults => FAULTS.iter().map(|(name, meaning)| pair(name, meaning)).collect(),
        What::Selectors => registry.selectors().map(|one| pair(one.name, one.meaning)).collect(),
        What::Commands => registry.commands().map(|one| pair(one.name, one.meaning)).collect(),
        What::Marks => {
            registry.marks().map(|mark| step(mark.name, mark.ends_phase, mark.meaning)).collect()
        }
        What::Notes => registry
            .notes()
            .map(|note| step(note.name, registry.phase_ended_by(note.note()), note.phrase))
            .collect(),
        What::Messages => registry.messages().map(|(name, meaning)| pair(&name, meaning)).collect(),
        What::Properties => PROPERTIES.iter().map(|one| pair(one.name, one.meaning)).collect(),
        What::Checks => FAMILIES
            .iter()
            .flat_map(|family| family.rules)
            .map(|rule| {
                vec![rule.id.to_string(), word(rule.severity).to_string(), rule.title.to_string()]
            })
            .collect(),
        What::Plants => registry.plants().map(|one| pair(one.name, one.meaning)).collect(),
        What::Sizes => registry
            .sizes()
            .map(|size| {
                vec![size.name.to_string(), size.default.to_string(), size.meaning.to_string()]
            })
            .collect(),
        What::Keys => keys(registry),
        What::Scenarios => scenarios(registry)?,
        What::Cities => round_trips()
            .map(|(one, other, span)| vec![one.to_string(), other.to_string(), span.to_string()])
            .collect(),
        What::Prices => vec![vec![PRICES.to_string()]],
        What::Hazards => vec![vec![HAZARDS.to_string()]],
    };
    print(&table(&rows));
    Ok(())
}

fn scenarios(registry: &Registry) -> Result<Vec<Vec<String>>, Failure> {
    let words = Vocabulary::of(registry);
    let about = |path: String| {
        let about = match read(&path, &SetArgs::default(), &words)? {
            Document::Scenario(scenario) => scenario.about,
            Document::Disaster(disaster) => disaster.about,
        };
        let about = about.split_whitespace().collect::<Vec<_>>().join(" ");
        let first = about.split_inclusive(". ").next().unwrap_or_default().trim();
        Ok(vec![path, first.to_string()])
    };
    builtin::all().into_iter().map(about).collect()
}

fn keys(registry: &Registry) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    for section in registry.sections() {
        for key in section.keys {
            let stock = section.profiles.iter().map(|profile| key.stock_text(*profile));
            let mut stock: Vec<String> = stock.collect();
            stock.dedup();
            rows.push(vec![
                section.name.to_string(),
                key.name().to_string(),
                stock.join(" | "),
                format!("{:?}", key.unit()).to_lowercase(),
                key.meaning().to_string(),
            ]);
        }
    }
    rows
}

/// The row of a mark or a note.
fn step(name: &str, ends_phase: Option<&str>, meaning: &str) -> Vec<String> {
    let phase = ends_phase.map_or(String::new(), |phase| format!("ends {phase}"));
    vec![name.to_string(), phase, meaning.to_string()]
}
