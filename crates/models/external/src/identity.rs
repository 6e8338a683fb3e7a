//! Gives each copy of a program its own arguments, and notices copies that share an ID.
//!
//! A shared ID makes a copy take another's node for its own, which looks like a split brain. Sound
//! recipes also write identical data, so that alone is never an error.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;

use crate::zookeeper::{Request, parent_of, without_sequence};

const NAME: &str = "{hadr.name}";
const NUMBER: &str = "{hadr.number}";
/// What to do about a shared ID.
pub const ADVICE: &str = "all copies get the same arguments, files and environment; to give each \
                          its own ID or file, put {hadr.name} or {hadr.number} in the program's \
                          arguments, which hadr replaces with values such as ctl2 and 2";

/// Whether `value` consists of hadr's placeholders alone, so that it holds nothing of the user's.
pub fn is_only_placeholders(value: &str) -> bool {
    let mut between = value.split(NAME).flat_map(|part| part.split(NUMBER));
    !value.is_empty() && between.all(str::is_empty)
}

/// The command of one copy. Copies are numbered from 1.
pub(crate) fn own_command(command: &[String], name: &str, number: usize) -> Arc<[String]> {
    let number = number.to_string();
    command.iter().map(|word| word.replace(NAME, name).replace(NUMBER, &number)).collect()
}

/// What a copy's use of ZooKeeper says about its ID.
#[derive(Clone, Debug, Default)]
pub(crate) struct Signs {
    /// Whether it has its own arguments, or has used its simulated name as an ID.
    pub(crate) is_distinct: bool,
    /// Whether it has had a reply in which it could take another copy's ID for its own.
    pub(crate) may_be_confused: bool,
    /// Its ephemeral nodes whose name is the data of another one, and so is an ID.
    pub(crate) registered: BTreeSet<String>,
    /// The ephemeral nodes that it could not create because they exist.
    pub(crate) refused: BTreeSet<String>,
}

#[derive(Clone)]
struct HeldNode {
    client: u32,
    data: Vec<u8>,
}

#[derive(Clone, Default)]
pub(crate) struct Identity {
    name: String,
    signs: Signs,
    /// All sessions of this incarnation, as replies spell them.
    sessions: BTreeSet<String>,
    /// The data with which it last competed for a path, or for the queue below a path.
    offered: BTreeMap<(String, bool), Vec<u8>>,
    held: BTreeMap<String, HeldNode>,
    /// A node of another session that has this copy's data and place, and still exists as far as
    /// the copy knows.
    twin: Option<String>,
    /// The twin in spite of which the copy has acted as the leader.
    mistaken: Option<String>,
}

fn decode(base64: Option<&str>) -> Vec<u8> {
    base64.and_then(|text| BASE64_STANDARD.decode(text).ok()).unwrap_or_default()
}

fn last_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}

fn sequence_of(path: &str) -> &str {
    &path[without_sequence(path).len()..]
}

impl Identity {
    pub(crate) fn new(name: &str, has_own_arguments: bool) -> Identity {
        let signs = Signs { is_distinct: has_own_arguments, ..Signs::default() };
        Identity { name: name.to_string(), signs, ..Identity::default() }
    }

    pub(crate) fn signs(&self) -> Signs {
        let is_id = |path: &&String| {
            let is_named = |node: &HeldNode| node.data.trim_ascii() == last_name(path).as_bytes();
            self.held.iter().any(|(other, node)| other != *path && is_named(node))
        };
        let registered = self.held.keys().filter(is_id).cloned().collect();
        Signs { registered, ..self.signs.clone() }
    }

    pub(crate) fn on_session(&mut self, session: String) {
        self.sessions.insert(session);
    }

    pub(crate) fn on_session_ended(&mut self, client: u32) {
        self.held.retain(|_, node| node.client != client);
    }

    /// Any news of a node may mean that it is gone.
    pub(crate) fn on_changed(&mut self, path: &str) {
        self.twin.take_if(|twin| twin.as_str() == path);
    }

    /// Handles a reply in the form in which the program receives it.
    pub(crate) fn on_reply(&mut self, client: u32, request: &Request, reply: &Value) {
        match request {
            Request::Multi(parts) => {
                let results = reply["results"].as_array().into_iter().flatten();
                for (part, result) in parts.iter().zip(results) {
                    self.on_reply(client, part, result);
                }
            }
            Request::Create { path, data, ephemeral: true, sequential, .. } => {
                let node = HeldNode { client, data: decode(data.as_deref()) };
                self.on_contest((path, *sequential), node, reply);
            }
            Request::Delete { path, .. } => {
                self.held.remove(path);
                self.on_changed(path);
            }
            Request::GetData(read) => self.on_data(&read.path, reply),
            Request::Exists(read) if !self.is_foreign(reply) => self.on_changed(&read.path),
            Request::GetChildren(read) => self.on_children(&read.path, reply),
            Request::Create { .. }
            | Request::SetData { .. }
            | Request::Check { .. }
            | Request::Exists(_)
            | Request::AddWatch { .. }
            | Request::RemoveWatches { .. }
            | Request::Sync => {}
        }
    }

    fn on_contest(&mut self, (path, is_queue): (&str, bool), node: HeldNode, reply: &Value) {
        let is_in_path = path.split('/').any(|name| name.starts_with(&self.name));
        self.signs.is_distinct |= is_in_path || node.data == self.name.as_bytes();
        if !node.data.is_empty() {
            let place = if is_queue { parent_of(path) } else { path };
            self.offered.insert((place.to_string(), is_queue), node.data.clone());
        }
        if let Some(created) = reply["path"].as_str() {
            self.twin = None;
            self.held.insert(created.to_string(), node);
        } else if reply["error"] == "node-exists" {
            self.signs.may_be_confused = true;
            self.signs.refused.insert(path.to_string());
        }
    }

    /// Whether the reply is about an ephemeral node that this incarnation does not own.
    fn is_foreign(&self, reply: &Value) -> bool {
        let owner = reply["stat"]["ephemeral_owner"].as_str();
        owner.is_some_and(|owner| owner != "0x0" && !self.sessions.contains(owner))
    }

    fn on_data(&mut self, path: &str, reply: &Value) {
        self.on_changed(path);
        let data = decode(reply["data"].as_str());
        self.signs.may_be_confused |= !data.is_empty();
        let has_offered = |place: &str, is_queue: bool| {
            self.offered.get(&(place.to_string(), is_queue)) == Some(&data)
        };
        let is_rival = has_offered(path, false) || has_offered(parent_of(path), true);
        if is_rival && self.is_foreign(reply) {
            self.twin = Some(path.to_string());
        }
    }

    fn on_children(&mut self, path: &str, reply: &Value) {
        let children = reply["children"].as_array().into_iter().flatten();
        let names = Vec::from_iter(children.filter_map(Value::as_str));
        let prefixes = BTreeSet::from_iter(names.iter().map(|name| without_sequence(name)));
        self.signs.may_be_confused |= prefixes.len() < names.len();
        self.twin.take_if(|twin| parent_of(twin) == path && !names.contains(&last_name(twin)));
    }

    /// Notes a protected write or a claim. After a restart, the twin may be the copy's own earlier
    /// node, and adopting that is a real bug.
    pub(crate) fn on_leading(&mut self, is_first_start: bool) {
        // Any other node could be the one that entitles it to lead.
        let is_behind = |twin: &String| {
            self.held.keys().all(|own| {
                let is_queued = !sequence_of(twin).is_empty() && parent_of(own) == parent_of(twin);
                is_queued && sequence_of(twin) < sequence_of(own)
            })
        };
        self.mistaken = self.twin.clone().filter(|twin| is_first_start && is_behind(twin));
    }

    /// The message has no data, which may be secret.
    pub(crate) fn check(&self) -> Result<(), String> {
        let Some(path) = &self.mistaken else { return Ok(()) };
        Err(format!(
            "the copies seem to share an ID: it acted as the leader after it read {path}, which \
             another copy owns, and found the data that it had written itself; {ADVICE}"
        ))
    }
}
