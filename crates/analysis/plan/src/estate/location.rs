//! Reads where each application keeps its data, which is what the plan's jobs copy.

use hadr_scenario::syntax::diagnostic::SpannedError;
use hadr_scenario::syntax::tree::Node;
use serde::Serialize;

use super::Application;
use super::keys::{application, location};
use super::table::Fields;
use super::values::{self, Read, expected, items};
use crate::design::{System, Systems};

/// Leaves room for the prefixes of copies within the 249 characters of a Kafka topic.
const BYTES_MAX: usize = 128;
/// The jobs pass all of them in one argument, which Linux limits to 128 KiB.
const TOPICS_MAX: usize = 200;
/// HBase's files must not be copied as files. The plan keeps its keys and test restores in the
/// other two.
const RESERVED_FOLDERS: [&str; 3] = ["/hbase", "/dr", "/tmp"];

/// Every text in it is safe in a command, a script and a configuration file.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Location {
    /// An absolute path in HDFS, without a slash at its end.
    pub hdfs: String,
    /// A namespace.
    pub hbase: String,
    /// Each is the name of a topic, or the start of names followed by `*`.
    pub kafka: Vec<String>,
    /// The database, which precedes the dot in a table's name.
    pub kudu: String,
    /// Whether the estate gives any part of it.
    pub is_given: bool,
    /// Such topics depend on whether another application uses the brokers.
    #[serde(skip)]
    pub(super) has_default_topics: bool,
}

impl Location {
    fn named_after(id: &str, has_all_topics: bool) -> Location {
        let name = id.replace('-', "_");
        Location {
            hdfs: format!("/data/{name}"),
            hbase: name.clone(),
            kafka: vec![if has_all_topics { "*".to_owned() } else { format!("{name}-*") }],
            kudu: name,
            is_given: false,
            has_default_topics: true,
        }
    }

    /// Replaces the parts that the table `node` gives.
    fn read(self, node: &Node, systems: Systems) -> Read<Location> {
        let table = Fields::new(node, &location::TABLE)?;
        for name in location::TABLE.fields.iter().map(|field| field.name) {
            if let Some(part) = node.get(name)
                && systems.names().all(|used| used != name)
            {
                let message = format!("the application does not use {name}");
                return Err(SpannedError::at(part.place, message).hint("add it to `uses`"));
            }
        }

        Ok(Location {
            hdfs: table.optional(&location::HDFS)?.unwrap_or(self.hdfs),
            hbase: table.optional(&location::HBASE)?.unwrap_or(self.hbase),
            kafka: table.optional(&location::KAFKA)?.unwrap_or(self.kafka),
            kudu: table.optional(&location::KUDU)?.unwrap_or(self.kudu),
            is_given: true,
            has_default_topics: table.node_of(&location::KAFKA).is_none(),
        })
    }

    /// Why two applications of one cluster cannot have these locations in `system`.
    fn clash(&self, other: &Location, system: System) -> Option<String> {
        let overlap = |theirs: &str| format!("this overlaps {theirs}");
        match system {
            System::Hdfs => {
                // An active-active application also writes to the second of these.
                let both = |folder: &str| [folder.to_owned(), format!("{folder}-standby")];
                let is_nested = |theirs: &String| {
                    both(&self.hdfs).iter().any(|it| is_within(it, theirs) || is_within(theirs, it))
                };
                let has_same_name = self.hdfs.rsplit('/').next() == other.hdfs.rsplit('/').next();
                let same_name = || {
                    format!(
                        "copy jobs are named after their folder, and this ends like {}",
                        other.hdfs
                    )
                };
                let nested = both(&other.hdfs).into_iter().find(is_nested);
                nested.map(|it| overlap(&it)).or_else(|| has_same_name.then(same_name))
            }
            System::Hbase => (self.hbase == other.hbase).then(|| overlap(&other.hbase)),
            System::Kudu => (self.kudu == other.kudu).then(|| overlap(&other.kudu)),
            System::Kafka => {
                let is_shared = |theirs: &&String| {
                    self.kafka.iter().any(|own| covers(own, theirs) || covers(theirs, own))
                };
                other.kafka.iter().find(is_shared).map(|it| overlap(it))
            }
            System::Metastore | System::Hive | System::Impala | System::Yarn => None,
        }
    }
}

fn is_within(path: &str, folder: &str) -> bool {
    path.strip_prefix(folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

fn covers(topics: &str, other: &str) -> bool {
    topics.strip_suffix('*').map_or(topics == other, |start| other.starts_with(start))
}

/// Whether `name` needs no quotes, and can be neither an option nor a step such as `..`.
fn is_word(name: &str, marks: &str) -> bool {
    let is_letter = |c: char| c.is_ascii_alphanumeric() || c == '_';
    name.starts_with(is_letter) && name.chars().all(|c| is_letter(c) || marks.contains(c))
}

fn short_text(node: &Node) -> Read<&str> {
    let text = Some(values::text(node)?).filter(|text| text.len() <= BYTES_MAX);
    text.ok_or_else(|| expected(node, &format!("at most {BYTES_MAX} characters")))
}

pub(super) fn folder(node: &Node) -> Read<String> {
    let path = short_text(node)?.trim_end_matches('/');
    if !path.strip_prefix('/').is_some_and(|it| it.split('/').all(|name| is_word(name, ".-"))) {
        let hint =
            "use ASCII letters, digits, `_`, `-` and `.`, and start no name with the last two";
        return Err(expected(node, "a folder below the root, such as \"/warehouse\"").hint(hint));
    }
    if let Some(reserved) = RESERVED_FOLDERS.iter().find(|it| is_within(path, it)) {
        let message = format!("the plan's jobs cannot copy or restore the files in {reserved}");
        return Err(SpannedError::at(node.place, message).hint("name another folder"));
    }
    Ok(path.to_owned())
}

pub(super) fn identifier(node: &Node) -> Read<String> {
    let name = Some(short_text(node)?).filter(|name| is_word(name, "")).map(str::to_owned);
    name.ok_or_else(|| expected(node, "a name of ASCII letters, digits and `_`, such as \"sales\""))
}

pub(super) fn namespace(node: &Node) -> Read<String> {
    let name = Some(identifier(node)?).filter(|name| name != "hbase");
    name.ok_or_else(|| {
        let error = SpannedError::at(node.place, "this namespace has HBase's own tables");
        error.hint("tables without a namespace are in \"default\"")
    })
}

pub(super) fn topics(node: &Node) -> Read<Vec<String>> {
    const WHAT: &str = "a topic such as \"orders\", or a start of names such as \"orders-*\"";
    let topic = |item: &Node| {
        let text = short_text(item)?;
        if text == "*" || is_word(text.strip_suffix('*').unwrap_or(text), ".-") {
            return Ok(text.to_owned());
        }
        let hint = "use ASCII letters, digits, `_`, `-` and `.`, and `*` only at the end";
        Err(expected(item, WHAT).hint(hint))
    };
    if items(node).is_empty() {
        return Err(expected(node, WHAT));
    }
    if let Some(extra) = items(node).get(TOPICS_MAX) {
        let message = format!("this lists {} topics; the limit is {TOPICS_MAX}", items(node).len());
        let hint = "name several at once by their start, such as \"orders-*\"";
        return Err(SpannedError::at(extra.place, message).hint(hint));
    }
    items(node).iter().map(topic).collect()
}

/// Gives each application its location. `tables` has their entries, in the same order.
pub(super) fn assign(applications: &mut [Application], tables: &[Fields<'_>]) -> Read<()> {
    let given = |at: usize| tables[at].node_of(&application::LOCATION);
    for at in 0..applications.len() {
        let Application { cluster, systems, .. } = applications[at];
        let is_on_brokers =
            |it: &&Application| it.cluster == cluster && it.systems.has(System::Kafka);
        let is_alone = applications.iter().filter(is_on_brokers).count() == 1;
        let default = Location::named_after(&applications[at].id, is_alone);
        applications[at].location = match given(at) {
            Some(node) => default.read(node, systems)?,
            None => default,
        };
    }

    // The restore of one application deletes what its location holds, and HDFS takes no snapshot
    // of a folder within one that has snapshots. Two defaults never clash.
    for (at, own) in applications.iter().enumerate() {
        let others = applications.iter().filter(|it| it.cluster == own.cluster);
        for (system, name, _) in System::ALL {
            let Some(node) = given(at).and_then(|table| table.get(name)) else { continue };
            for other in others.clone().filter(|it| it.name != own.name && it.systems.has(system)) {
                if let Some(cause) = own.location.clash(&other.location, system) {
                    let message = format!("{cause}, where {:?} keeps its data", other.name);
                    let hint = "give each its own location, or merge the two applications";
                    return Err(SpannedError::at(node.place, message).hint(hint));
                }
            }
        }
    }
    Ok(())
}
