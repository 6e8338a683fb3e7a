//! Byzantine journal nodes: the command that makes them faulty, and what they have in common.
//!
//! The behaviour is stored on the node's volume, so that it survives a restart.

pub(crate) mod journalnode;

use hadr_core::engine::digest::Digest;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{Ctx, FileName, Interface, Record, World};
use hadr_core::model::{CommandSpec, EventSpec, Placed, Population};
use hadr_hdfs::protocol::namenode::edit::{Edit, EditOp};
use hadr_hdfs::protocol::namenode::namespace::{Change, Content};

use crate::journal::record;
use crate::pbft::keys::BYZANTINE_NODES;
use crate::pbft::system::REPLICA;

const JOURNALNODE: &str = "journalnode";
const FILE: FileName = FileName("byzantine", 0);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Behaviour {
    #[default]
    Correct,
    /// Sends the same false data to every peer.
    Lie,
    /// Sends conflicting data to different peers.
    Equivocate,
    Silent,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Adversary {
    pub(crate) behaviour: Behaviour,
    /// The nodes that collude, including this one.
    pub(crate) nodes: Vec<ProcessId>,
}

impl Record for Adversary {
    fn bytes(&self) -> u32 {
        0
    }
}

impl Adversary {
    /// Reads the node's behaviour, and records it in the timeline if it has changed.
    pub(crate) fn reload(&mut self, ctx: &mut Ctx<'_>) {
        let stored = ctx.records::<Adversary>(FILE).and_then(|log| log.last().cloned());
        if std::mem::replace(self, stored.unwrap_or_default()).behaviour != self.behaviour {
            record(CHANGED, [self.behaviour as u64], ctx);
        }
    }

    /// Changes the content of the file or directory that an edit creates, for the given reader.
    pub(crate) fn forge(&self, edit: &Edit, reader: ProcessId) -> Edit {
        let version = if self.behaviour == Behaviour::Equivocate { reader.0 } else { u32::MAX };
        let mut op = edit.op;
        if let EditOp::Change(Change::Mkdir { content, .. } | Change::Add { content, .. }) = &mut op
        {
            *content = Content::Hash(Digest(edit.txid).with_words([version.into()]).0);
        }
        Edit::new(edit.txid, op, edit.call)
    }
}

/// Notifies a running node that its stored behaviour has changed.
pub(crate) struct Reload;

impl Interface for Reload {
    const NAME: &'static str = "ByzantineAdmin";
    type Message = ();

    fn kind((): &()) -> &'static str {
        "reload"
    }

    fn bytes((): &()) -> u32 {
        0
    }
}

pub(crate) const CHANGED: EventSpec = EventSpec {
    name: "journal/byzantine",
    phrase: "{0:follows the protocol again|began to lie|began to equivocate|stopped responding}",
    headline: true,
};

pub(crate) const COMMAND: CommandSpec = CommandSpec {
    name: "journal-byzantine",
    meaning: "lie|equivocate|silent|correct [COUNT | NAME...]: sets the behaviour of the first \
              COUNT, or the named, JournalNodes or PBFT replicas; COUNT defaults to \
              hadr.journal.byzantine-nodes",
    aimed: false,
    // Refused, and thus not fuzzed, unless the design sets the key.
    tried: ("namenode", &["lie", "equivocate", "silent", "correct"]),
    give: run_command,
};

fn run_command(
    world: &mut World,
    population: &Population,
    arguments: &[String],
) -> Result<bool, String> {
    let behaviour = match arguments.first().map(String::as_str) {
        Some("lie") => Behaviour::Lie,
        Some("equivocate") => Behaviour::Equivocate,
        Some("silent") => Behaviour::Silent,
        Some("correct") => Behaviour::Correct,
        _ => return Err("expected lie, equivocate, silent or correct".into()),
    };
    let all = Vec::from_iter(population.of_role(REPLICA).chain(population.of_role(JOURNALNODE)));
    let nodes = select(&all, &arguments[1..])?;
    for node in &nodes {
        world.write_file(*node, FILE, Adversary { behaviour, nodes: nodes.clone() });
        world.command::<Reload>(*node, ());
    }
    Ok(true)
}

fn select(all: &[&Placed], words: &[String]) -> Result<Vec<ProcessId>, String> {
    let first = all.first().ok_or("expected a design with JournalNodes or PBFT replicas")?;
    let count = match words {
        [] => usize::try_from(first.config.get(BYZANTINE_NODES)).ok(),
        [word] => word.parse().ok(),
        _ => None,
    };
    let nodes = match count {
        Some(count) => all.get(..count).map(<[_]>::to_vec),
        None => words.iter().map(|name| all.iter().copied().find(|it| it.name == *name)).collect(),
    };
    let nodes = nodes.filter(|nodes| !nodes.is_empty()).ok_or_else(|| {
        format!("expected a count from 1 to {}, or names such as {}", all.len(), first.name)
    })?;
    Ok(nodes.iter().map(|node| node.process).collect())
}
