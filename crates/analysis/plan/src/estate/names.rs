//! Turns the user's names into names that are safe in DNS, commands and file systems.

use std::collections::BTreeSet;

use super::Application;

/// Leaves room for suffixes such as `-50-standby-50-gateway1000-bmc` within the 63 bytes of a DNS
/// label.
const LABEL_BYTES_MAX: usize = 18;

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
pub fn unique(label: &str, taken: &mut BTreeSet<String>) -> String {
    let mut candidate = label.to_owned();
    let mut number = 1;
    while !taken.insert(candidate.clone()) {
        number += 1;
        candidate = format!("{label}-{number}");
    }
    candidate
}

pub(super) fn application_labels(applications: &[Application]) -> Vec<String> {
    // Equal labels are numbered in the order of the user's names. With the order of the RTOs,
    // another target could give a placeholder to another cluster.
    let mut order =
        Vec::from_iter(applications.iter().map(|application| &application.name).enumerate());
    order.sort_by_key(|(_, name)| *name);
    let mut taken = BTreeSet::new();
    let mut labels = vec![String::new(); order.len()];
    for (at, name) in order {
        let name = label(name, "app");
        let is_reserved = RESERVED.split_whitespace().any(|word| word == name);
        let name = if is_reserved { format!("{name}-app") } else { name };
        labels[at] = unique(&name, &mut taken);
    }
    labels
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
