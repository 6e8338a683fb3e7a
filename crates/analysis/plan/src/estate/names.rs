//! Turns the user's names into names that are safe in DNS, commands and file systems.
//!
//! The ID of an application, cluster or site names its data, its buckets and its hosts. It must
//! never depend on the rest of the estate, so two equal IDs are refused, and not numbered.

use std::collections::BTreeSet;

use hadr_core::engine::digest::hash;
use hadr_scenario::syntax::tree::Node;

use super::values::{self, Read, expected};

/// Leaves room for suffixes such as `-50-standby-50-gateway1000-bmc` within the 63 bytes of a DNS
/// label.
const LABEL_BYTES_MAX: usize = 18;
/// A given ID may use the room for the first of those numbers.
const ID_BYTES_MAX: usize = LABEL_BYTES_MAX + 3;
const HASH_DIGITS: usize = 6;

/// The site of a rented witness, and that of the users. No site of the estate has these IDs.
pub const WITNESS: &str = "witness";
pub const USERS: &str = "users";
/// The default suffixes of a cluster's names in another site.
pub(crate) const STANDBY: &str = "standby";
pub(crate) const RESERVE: &str = "reserve";

/// An application's name is also that of its database, HBase namespace, topics and service. These
/// are taken there, or are reserved words of Hive, Impala or MariaDB.
const RESERVED: &str = "cron default hbase hdfs hive impala information-schema kafka kudu mariadb \
    mm2 mysql ssh sshd sys yarn zookeeper \
    add aggregate all alter analytic and anti application array as asc authorization avro between \
    bigint binary boolean both by cache cached call cascade case cast change char check class \
    column columns comment commit compression compute conf constraint copy create cross cube \
    current cursor data database databases date datetime decimal delete desc describe distinct \
    double drop else end exchange exists explain extended external extract false fetch fields \
    files filter float floor following for foreign format from full function functions grant \
    group grouping groups having if import in index init inner insert int integer intersect \
    interval into is join key lateral left less like limit lines load local location macro map \
    merge metadata more none not null numeric of offset on only or order out outer over parquet \
    partition partitions percent precision preserve primary procedure range reads real reduce \
    references refresh regexp release rename replace returns revoke right role roles rollback \
    rollup row rows schema schemas select set show smallint sort start stats stored string struct \
    symbol sync system table tables then time timestamp to transform trigger true truncate union \
    unique update use user using values varchar view views when where window with";

/// The ASCII letters and digits of `name`, starting with a letter. `kind` replaces or precedes a
/// name that has none to start with.
pub fn label(name: &str, kind: &str) -> String {
    let lower = name.to_ascii_lowercase();
    let words = lower.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let mut label = Vec::from_iter(words).join("-");
    if !label.starts_with(|c: char| c.is_ascii_lowercase()) {
        label = format!("{kind}-{label}");
    }
    label.truncate(LABEL_BYTES_MAX);
    label.trim_end_matches('-').to_owned()
}

/// Numbers `label` if it is among those `taken`, and adds the result to them.
pub(super) fn unique(label: &str, taken: &mut BTreeSet<String>) -> String {
    let mut candidate = label.to_owned();
    let mut number = 1;
    while !taken.insert(candidate.clone()) {
        number += 1;
        candidate = format!("{label}-{number}");
    }
    candidate
}

/// The label of `name`, with a hash in the place of the letters that a label cannot have.
pub(super) fn default_id(name: &str, kind: &str) -> String {
    let mut letters = name.chars().filter(|c| c.is_alphanumeric()).peekable();
    let mut label = label(name, kind);
    if letters.peek().is_some() && letters.all(|c| c.is_ascii()) {
        return label;
    }
    label.truncate(LABEL_BYTES_MAX - HASH_DIGITS - 1);
    let digits = format!("{:016x}", hash(name.as_bytes()));
    format!("{}-{}", label.trim_end_matches('-'), &digits[..HASH_DIGITS])
}

fn is_reserved(id: &str) -> bool {
    RESERVED.split_whitespace().any(|word| word == id)
}

pub(super) fn unreserved(id: String) -> String {
    if is_reserved(&id) { format!("{id}-app") } else { id }
}

/// Reads an ID. Commands show its hyphens as `_`, so both are accepted.
pub(super) fn id(node: &Node) -> Read<String> {
    let id = values::text(node)?.replace('_', "-");
    let is_word = |word: &str| {
        !word.is_empty() && word.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit())
    };
    let is_valid = id.starts_with(|c: char| c.is_ascii_lowercase())
        && id.split('-').all(is_word)
        && id.len() <= ID_BYTES_MAX;
    is_valid.then_some(id).ok_or_else(|| {
        let what = format!("an ID of up to {ID_BYTES_MAX} characters, such as \"orders-eu\"");
        expected(node, &what).hint("use a to z, digits and single hyphens, and start with a letter")
    })
}

pub(super) fn application_id(node: &Node) -> Read<String> {
    Some(id(node)?).filter(|id| !is_reserved(id)).ok_or_else(|| {
        expected(node, "an ID that is no reserved word of SQL or Hadoop").hint("choose another")
    })
}

pub(super) fn default_site_id(name: &str) -> String {
    let id = default_id(name, "site");
    if [WITNESS, USERS].contains(&&*id) { format!("{id}-2") } else { id }
}

pub(super) fn site_id(node: &Node) -> Read<String> {
    Some(id(node)?).filter(|id| ![WITNESS, USERS].contains(&id.as_str())).ok_or_else(|| {
        expected(node, "an ID other than \"witness\" and \"users\"").hint("choose another")
    })
}

/// The names of a cluster.
#[derive(Clone, Debug, Default)]
pub struct ClusterName {
    /// A DNS label.
    pub id: String,
    /// Of its folder, which may have letters of any script.
    pub stem: String,
}

impl ClusterName {
    pub(super) fn of(title: &str, given_id: Option<String>) -> ClusterName {
        ClusterName {
            id: given_id.clone().unwrap_or_else(|| default_id(title, "cluster")),
            stem: given_id.unwrap_or_else(|| file_stem(title, &mut BTreeSet::new())),
        }
    }

    /// The names of one of its standbys or reserves.
    pub(crate) fn with_suffix(&self, suffix: &str) -> ClusterName {
        ClusterName { id: format!("{}-{suffix}", self.id), stem: format!("{}-{suffix}", self.stem) }
    }
}

/// A name that is safe in any file system, and differs from those `taken` even without case.
pub fn file_stem(name: &str, taken: &mut BTreeSet<String>) -> String {
    let lower = name.to_lowercase();
    let words =
        lower.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty());
    let stem = Some(Vec::from_iter(words).join("-")).filter(|stem| !stem.is_empty());
    let stem = match stem {
        None => "application".to_owned(),
        Some(stem) if is_windows_device(&stem) => format!("{stem}-application"),
        Some(stem) => stem,
    };
    unique(&stem, taken)
}

/// Whether Windows reserves this lower-case name for a device, whatever extension follows it.
fn is_windows_device(stem: &str) -> bool {
    let port = stem.strip_prefix("com").or_else(|| stem.strip_prefix("lpt"));
    let is_port =
        port.is_some_and(|number| number.chars().count() == 1 && "0123456789¹²³".contains(number));
    is_port || ["con", "prn", "aux", "nul"].contains(&stem)
}
