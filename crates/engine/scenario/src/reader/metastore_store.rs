//! Reads where the Metastore keeps its rows, and rejects what that store cannot do.

use hadr_core::model::FactTables;

use super::fields::Fields;
use crate::model::{ProcessSpec, Scenario, Topology};
use crate::syntax::diagnostic::SpannedError;
use crate::syntax::tree::Node;

pub(super) const KEY: &str = "hadr.metastore.store";
const ELECTION: &str = "metastore.housekeeping.leader.election";
const COMPACTOR: &str = "hive-compactor";
const SECTION: &str = "hive";
const DATABASE: &str = "database";

/// A system that replaces the Metastore's relational database.
#[derive(Clone, Copy, Debug)]
pub struct RowStore {
    /// The system's name, which is also the value of the key.
    pub system: &'static str,
    /// The role that serves the rows.
    pub server: &'static str,
    pub master: &'static str,
    /// The system's name in messages.
    pub title: &'static str,
}

impl RowStore {
    fn named(name: &str, facts: &FactTables) -> Option<RowStore> {
        facts.rows::<RowStore>().iter().copied().find(|store| store.system == name)
    }

    /// The role that serves a service whose registered requirement is `needs`.
    pub fn needed_role(store: Option<RowStore>, needs: &'static str) -> &'static str {
        store.filter(|_| needs == DATABASE).map_or(needs, |store| store.server)
    }
}

impl Scenario {
    /// Returns `None` if the Metastore uses a relational database.
    pub fn metastore_store(&self) -> Option<RowStore> {
        RowStore::named(self.settings.families.get(SECTION)?.keys.get(KEY)?, &self.facts)
    }
}

fn has_role(topology: &Topology, role: &str) -> bool {
    topology.processes.iter().any(|process| process.role == role)
}

/// Suggests a store of the topology in place of the missing role `needs`.
pub(super) fn suggest_store(
    error: SpannedError,
    needs: &str,
    topology: &Topology,
    facts: &FactTables,
) -> SpannedError {
    let mut stores = facts.rows::<RowStore>().iter();
    match stores.find(|store| needs == DATABASE && has_role(topology, store.server)) {
        Some(store) => error.hint(format!("or set {KEY} = \"{}\" in [config.hive]", store.system)),
        None => error,
    }
}

/// Whether `name` is no store, in a topology that offers no choice of store anyway.
pub(super) fn is_meaningless(name: &str, processes: &[ProcessSpec], facts: &FactTables) -> bool {
    let stores = facts.rows::<RowStore>();
    let is_server = |process: &ProcessSpec| stores.iter().any(|store| store.server == process.role);
    name != DATABASE && RowStore::named(name, facts).is_none() && !processes.iter().any(is_server)
}

pub(super) fn read_store(
    root: &Node,
    topology: &Topology,
    facts: &FactTables,
) -> Result<Option<RowStore>, SpannedError> {
    // `read_settings` reports the other values.
    let counts = |node: &&Node| {
        !is_meaningless(&node.scalar().unwrap_or_default(), &topology.processes, facts)
    };
    if let Some(node) = overrides(root, KEY).find(counts) {
        let error = SpannedError::at(node.place, format!("{KEY} applies to all Metastores"));
        return Err(error.hint("set it in [config.hive]"));
    }
    let Some(node) = setting(root, KEY).filter(counts) else { return Ok(None) };
    let name = node.scalar().unwrap_or_default();
    if name == DATABASE {
        return Ok(None);
    }

    let known = facts.rows::<RowStore>().iter().map(|store| store.system).chain([DATABASE]);
    let unknown = || SpannedError::unknown(node.place, "Metastore store", &name, known);
    let store = RowStore::named(&name, facts).ok_or_else(unknown)?;
    let title = store.title;
    if let Some(role) = [store.master, store.server].iter().find(|role| !has_role(topology, role)) {
        let message = format!("a Metastore on {title} needs the role {role}");
        return Err(SpannedError::at(node.place, message).hint("add it to the topology"));
    }
    let Some((feature, at)) = transactional_feature(root, topology) else { return Ok(Some(store)) };
    let message =
        format!("{feature} needs multi-row transactions, which a Metastore on {title} lacks");
    Err(SpannedError::at(at.unwrap_or(node).place, message)
        .hint(format!("remove it, or add a database and set {KEY} = \"{DATABASE}\"")))
}

fn setting<'a>(root: &'a Node, key: &str) -> Option<&'a Node> {
    root.get("config")?.get(SECTION)?.get(key)
}

fn overrides<'a>(root: &'a Node, key: &str) -> impl Iterator<Item = &'a Node> {
    let tables = root.get("override").and_then(Node::table).into_iter().flatten();
    tables.filter_map(move |(_, entry)| entry.node.get(key))
}

/// The first feature that uses Hive's `TxnHandler`, and where it is requested.
fn transactional_feature<'a>(
    root: &'a Node,
    topology: &Topology,
) -> Option<(&'static str, Option<&'a Node>)> {
    let mut services = Fields(root).items("workload").iter().filter_map(|load| load.get("service"));
    if let Some(node) = services.find(|node| node.text() == Some("hive-insert")) {
        return Some(("the service hive-insert", Some(node)));
    }
    let mut elections = setting(root, ELECTION).into_iter().chain(overrides(root, ELECTION));
    if let Some(node) = elections.find(|node| node.text() == Some("lock")) {
        return Some(("leader election by lock", Some(node)));
    }
    let count = root.get("topology").and_then(|node| node.get("roles")?.get(COMPACTOR));
    has_role(topology, COMPACTOR).then_some(("the role hive-compactor", count))
}
