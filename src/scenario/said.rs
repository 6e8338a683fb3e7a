//! Said: what an operator wrote, word for word, and where.
//!
//! Here: the keys of upstream files and of a scenario, the roles that it places, each with its
//! place; what a process reads of them.
//! Never here: whether it was wise (that is `check`).
//! Modelled on: the regions of SARIF; Hadoop's `Configuration.getPropertySources`.

use std::collections::BTreeMap;

use super::complaint::{Place, Sources};
use super::model::{ONLY_GROUP, Placed, Scenario};
use super::settings::find;
use super::source::SET;
use super::tree::{Node, Table};
use super::vocabulary::Vocabulary;
use crate::engine::config::{Zero, parse_bytes, parse_span};
use crate::engine::time::SimDuration;

/// A stretch of one line of a file.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Spot {
    /// The file, as it was named.
    pub file: String,
    /// From 1.
    pub line: usize,
    /// From 1, in characters.
    pub column: usize,
    /// In characters.
    pub width: usize,
}

/// Something that an operator wrote.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Said {
    /// As written.
    pub name: String,
    /// Its newest name, a suffix kept: what models read. Of a process that a scenario places: its
    /// role.
    pub key: String,
    /// Whose file it stands in: `zookeeper`, `mysql`; none: in a scenario.
    pub family: Option<&'static str>,
    /// The role or process for which alone it holds.
    pub only: Option<String>,
    /// As read, variables replaced.
    pub value: String,
    /// Names in the value that a table of hosts knows, and the one name of each.
    pub(super) aliases: BTreeMap<String, String>,
    /// Where the name stands.
    pub at: Spot,
    /// Whether it counts; else another place overrules it.
    pub counts: bool,
}

impl Said {
    /// The one name of a host that its value names.
    pub fn host<'a>(&'a self, written: &'a str) -> &'a str {
        self.aliases.get(written).map_or(written, String::as_str)
    }

    /// Whether it comes from the command line.
    pub fn is_set(&self) -> bool {
        self.at.file == SET
    }
}

impl Sources {
    /// So many characters from a place on.
    pub(super) fn spot(&self, place: Place, width: usize) -> Spot {
        let (line, column) = self.line_and_column(place);
        Spot { file: self.name(place.source).to_string(), line, column, width }
    }
}

/// What stands in a scenario: keys below `config` and `override`, roles below `topology`.
pub(super) fn said_in(root: &Node, sources: &Sources, words: &Vocabulary) -> Vec<Said> {
    let mut said = Vec::new();
    let mut say = |name: &str, key: String, value: String, place: Place, only| {
        let at = sources.spot(place, name.chars().count());
        let (name, aliases) = (name.to_string(), BTreeMap::new());
        said.push(Said { name, key, family: None, only, value, aliases, at, counts: true });
    };
    let tables = |name: &str| root.get(name).and_then(Node::table).into_iter().flatten();
    let overrides = tables("override").map(|table| (table, Some(table.0.clone())));
    for ((section, entry), only) in tables("config").map(|table| (table, None)).chain(overrides) {
        let family = words.sections.iter().find(|known| known.name == section);
        let rows = match family {
            Some(section) => words.keys_of(section.family),
            None => words.sections.iter().flat_map(|one| words.keys_of(one.family)).collect(),
        };
        for (name, entry) in entry.node.table().into_iter().flatten() {
            let key = find(&rows, name).map_or_else(|| name.clone(), |found| found.name);
            say(name, key, entry.node.scalar().unwrap_or_default(), entry.place, only.clone());
        }
    }
    let topology = root.get("topology");
    let table = |name: &str| topology.and_then(|node| node.get(name)).and_then(Node::table);
    for (role, entry) in table("roles").into_iter().flat_map(Table::iter) {
        let count = entry.node.get("count").unwrap_or(&entry.node);
        say(role, role.clone(), count.scalar().unwrap_or_default(), entry.place, None);
    }
    for host in topology.and_then(|node| node.get("host")).and_then(Node::list).unwrap_or(&[]) {
        let name = host.get("name").and_then(Node::text).unwrap_or_default();
        for runs in host.get("runs").and_then(Node::list).unwrap_or(&[]) {
            let node = runs.get("role").unwrap_or(runs);
            let role = node.text().unwrap_or_default();
            say(role, role.to_string(), name.to_string(), node.place, None);
        }
    }
    said
}

/// What a process reads under a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reads {
    /// The key with the suffix under which it was found; without one if nobody said anything.
    pub name: String,
    /// As an operator would write it.
    pub text: String,
    /// Whether it is the release's stock value.
    pub stock: bool,
    /// The value, if the key is a span; `SimDuration::MAX` for a 0 that is no limit.
    pub span: Option<SimDuration>,
}

impl Reads {
    /// The value, if it is a size: `1048576`, `1m`.
    pub fn bytes(&self) -> Option<u64> {
        parse_bytes(&self.text).ok()
    }
}

impl Scenario {
    /// What `process` reads under `key`, as the models do: its own words, those of its role, those
    /// of its family; the longest suffix first; else the stock value of its release.
    ///
    /// # Panics
    /// No row has this key.
    pub fn reads(&self, process: &Placed, key: &str, words: &Vocabulary) -> Reads {
        self.reads_for((process, process), key, words)
    }

    /// The same with the suffixes of another process, as a controller reads for its NameNode.
    ///
    /// # Panics
    /// No row has this key.
    pub fn reads_for(
        &self,
        (process, whom): (&Placed, &Placed),
        key: &str,
        words: &Vocabulary,
    ) -> Reads {
        let rows = words.sections.iter().flat_map(|section| section.keys);
        let row = rows.into_iter().find(|row| row.name() == key);
        let row = row.unwrap_or_else(|| panic!("{key} is no key"));
        let config = self.settings.config_of(process);
        let config = config.scoped(whom.group.as_deref().or(Some(ONLY_GROUP)), Some(&whom.name));
        let (name, text, stock) = match config.said(*row) {
            Some((name, text)) => (name.to_string(), text.to_string(), false),
            None => (key.to_string(), row.stock_text(config.profile()), true),
        };
        // Hadoop reads a flag in any case.
        let text = if row.expected() == "true or false" { text.to_ascii_lowercase() } else { text };
        let span = parse_span(&text, Some(row.unit())).ok();
        let is_unlimited = row.zero() == Zero::Unlimited && span == Some(SimDuration::ZERO);
        let span = if is_unlimited { Some(SimDuration::MAX) } else { span };
        Reads { name, text, stock, span }
    }
}
