//! Reduces a file that the user already has to a fragment with the changes.

use hadr_plan::estate::ExistingCluster;
use hadr_text::paragraph;

/// The files that each system has before a plan. Any other file, such as a job's, is new.
const OWN_FILES: [(&str, &[&str]); 9] = [
    ("kerberos", &["krb5.conf"]),
    ("zookeeper", &["zoo.cfg"]),
    ("hdfs", &["core-site.xml", "hdfs-site.xml"]),
    ("yarn", &["yarn-site.xml", "mapred-site.xml"]),
    ("hbase", &["hbase-site.xml"]),
    ("kafka", &["server.properties", "controller.properties"]),
    ("metastore", &["hive-site.xml", "metastore-site.xml", "my.cnf"]),
    ("hive", &["hive-site.xml", "hiveserver2-site.xml"]),
    ("impala", &["impala.flags", "impalad.flags", "catalogd.flags", "statestored.flags"]),
];
/// Only the user knows how their servers can be stopped.
const FENCING: &str = "dfs.ha.fencing.";

pub(super) fn own_files(system: &str) -> &'static [&'static str] {
    OWN_FILES.iter().find(|row| row.0 == system).map_or(&[], |row| row.1)
}

/// The path and text of a template's file in a cluster whose files the estate gives for the
/// `configured` systems. `None` if the user's file needs no change.
pub(super) fn reduced(
    (path, text): (String, String),
    configured: &[&str],
    existing: &ExistingCluster,
) -> Option<(String, String)> {
    let (folder, name) = path.split_at(path.rfind('/').map_or(0, |at| at + 1));
    if !configured.iter().any(|system| own_files(system).contains(&name)) {
        return Some((path, text));
    }

    let header = match existing.managed_files.get(name) {
        Some(place) => format!(
            "Do not edit {name}, which is generated. Paste into {place}. If a key has a parameter \
             of its own there, set that instead."
        ),
        None if name == "metastore-site.xml" => format!(
            "Paste into {name}, or into hive-site.xml if your Metastores read only that, and \
             remove any other definition of these keys."
        ),
        None => format!("Paste into {name}, and remove any other definition of these keys."),
    };
    let header = paragraph("# ", &header).replace("\n  ", "\n# ");
    let (stem, extension) = name.rsplit_once('.')?;
    let text = format!("{}\n\n{}", header.trim_end(), changes(&text, existing)?);
    Some((format!("{folder}changes/{stem}.fragment.{extension}"), text))
}

/// The settings that the user's files lack, each with the comment before it.
fn changes(text: &str, existing: &ExistingCluster) -> Option<String> {
    let (mut kept, mut has_change) = (String::new(), false);
    // A comment may explain several settings, so it waits for the first of them that is kept.
    let (mut comment, mut is_in_comment) = (String::new(), false);
    for line in text.split_inclusive('\n').filter(|line| !line.trim().is_empty()) {
        let is_comment = line.trim_start().starts_with('#');
        if is_comment && !is_in_comment {
            comment.clear();
        }
        is_in_comment = is_comment;
        let setting = line.split_once('=').map(|(key, value)| (key.trim(), value.trim()));
        match setting {
            _ if is_comment => comment.push_str(line),
            Some((key, _)) if key.starts_with(FENCING) => {}
            Some((key, value)) if has(existing, key, value) => {}
            // A line without a value is the heading of a section.
            _ => {
                has_change |= setting.is_some();
                kept.extend([&std::mem::take(&mut comment), line]);
            }
        }
    }
    has_change.then_some(kept)
}

/// Servers may have files that differ, and each of them must have the value.
fn has(existing: &ExistingCluster, key: &str, value: &str) -> bool {
    let key = ExistingCluster::plain_key(key);
    let mut own = existing.written.iter().filter(|(own, _)| *own == key);
    own.next().is_some_and(|(_, own)| own == value) && own.next().is_none()
}
