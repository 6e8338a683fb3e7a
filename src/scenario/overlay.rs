//! Overlay: the lines by which a file says what `--set` said over another one.
//!
//! `--set` can say more than a line of a file: one item of a list, a table of another file, a path
//! twice. So what is written is the outcome, wherever it differs.
//!
//! Here: the difference of two trees, as TOML.
//! Never here: what a field means.
//! Modelled on: JSON Merge Patch (RFC 7396), without its `null`.

use super::complaint::{Complaint, Sources};
use super::source::{FileReader, read_tree};
use super::spelling::Spelling;
use super::tree::{Node, Table, Value};
use super::written::text;

/// What a file that is written beside its design brings itself.
const OWN: [&str; 3] = ["fault", "expect", "finding"];
/// What it repeats though its design says the same: other calls would be another test.
const KEPT: &str = "workload";

/// The head of a file that reads as `file` does under `sets`, but for its faults, expectations and
/// finding. It includes `file` under the name `include`; unless something was taken away, which no
/// including file can say: then it has everything.
///
/// # Errors
/// The first thing that cannot be read.
pub fn overlay(
    (file, include): (&str, &str),
    sets: &[String],
    reader: &dyn FileReader,
) -> Result<String, Complaint> {
    let read = |sets| {
        let mut sources = Sources::default();
        let root = read_tree(file, sets, reader, &mut sources)?;
        let root = Spelling::Standard.tree(root, &[]).map_err(|error| sources.complaint(error))?;
        let mut table = root.table().cloned().unwrap_or_default();
        table.retain(|name, _| !OWN.contains(&name.as_str()));
        Ok::<_, Complaint>(table)
    };
    let (mut under, over) = (read(&[])?, read(sets)?);
    under.retain(|name, _| name != KEPT);
    Ok(match keeps_all(&under, &over) {
        true => format!("include = {}\n{}", text(include), changes("", &under, &over)),
        false => {
            let why =
                "# --set removed part of the design, so this is a full copy. Make any fixes here.";
            format!("{why}\n{}", changes("", &Table::new(), &over))
        }
    })
}

fn keeps_all(under: &Table, over: &Table) -> bool {
    under.iter().all(|(name, below)| {
        over.get(name).is_some_and(|above| {
            let both = below.node.table().zip(above.node.table());
            both.is_none_or(|(under, over)| keeps_all(under, over))
        })
    })
}

/// A line for each value that is new or another.
fn changes(prefix: &str, under: &Table, over: &Table) -> String {
    let (mut lines, none) = (String::new(), Table::new());
    for (name, entry) in over {
        let (path, above) = (format!("{prefix}{}", key(name)), &entry.node);
        let below = under.get(name).map(|entry| &entry.node);
        if below.is_some_and(|below| below.canonical() == above.canonical()) {
            continue;
        }
        lines += &match above.table().filter(|table| !table.is_empty()) {
            Some(over) => {
                changes(&(path + "."), below.and_then(Node::table).unwrap_or(&none), over)
            }
            None => format!("{path} = {}\n", inline(above)),
        };
    }
    lines
}

fn key(name: &str) -> String {
    let is_bare = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '-';
    match !name.is_empty() && name.chars().all(is_bare) {
        true => name.to_string(),
        // JSON's escapes are TOML's, and never take several lines.
        false => serde_json::Value::from(name).to_string(),
    }
}

fn inline(node: &Node) -> String {
    match &node.value {
        Value::Text(words) => text(words),
        Value::Number(number) => number.clone(),
        Value::Flag(flag) => flag.to_string(),
        Value::List(list) => format!("[{}]", Vec::from_iter(list.iter().map(inline)).join(", ")),
        Value::Table(table) => {
            let fields = table.iter().map(|(name, of)| key(name) + " = " + &inline(&of.node));
            format!("{{ {} }}", Vec::from_iter(fields).join(", "))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DESIGN: &str = r#"
        roles.zookeeper = { count = 3, on = ["rack:a"] }
        workload = [{ clients = 1, rate = "1/s" }, { clients = 2 }]
        config.hdfs.dfs.a = 1
    "#;

    /// The design, a file of keys, and one that was written.
    struct Files(String);

    impl FileReader for Files {
        fn read(&self, path: &str) -> Result<Vec<u8>, String> {
            Ok(match path {
                "design.toml" => DESIGN.into(),
                "bank.toml" => "[config.hdfs]\n\"dfs.a.b\" = \"x\\ny\"\n".into(),
                _ => self.0.clone().into(),
            })
        }
    }

    /// What is written, once it has been seen to read as the design does under the sets.
    fn written(sets: &[&str]) -> String {
        let sets: Vec<String> = sets.iter().map(ToString::to_string).collect();
        let head = overlay(("design.toml", "design.toml"), &sets, &Files(String::new())).unwrap();
        let files = Files(head);
        let tree = |file, sets| read_tree(file, sets, &files, &mut Sources::default()).unwrap();
        assert_eq!(tree("written.toml", &[]).canonical(), tree("design.toml", &sets).canonical());
        files.0
    }

    #[test]
    fn the_workload_and_what_differs_are_written_once() {
        let head = written(&["run.jitter=5s", "config.hdfs.dfs.a=1", "run.jitter=0s"]);
        let workload = r#"workload = [{ clients = 1, rate = "1/s" }, { clients = 2 }]"#;
        let lines = [r#"include = "design.toml""#, r#"run.jitter = "0s""#, workload];
        assert_eq!(Vec::from_iter(head.lines()), lines);
    }

    #[test]
    fn whatever_can_be_set_can_be_written() {
        let sets = [
            "workload.0.rate=300/s",
            "config=@bank.toml",
            "config.hdfs.dfs.a=true",
            "roles.zookeeper=5",
            "roles.zookeeper={ count = 1, on = [] }",
            "network={}",
        ];
        for set in sets {
            assert!(written(&[set]).starts_with("include"), "{set}");
        }
        written(&sets);
    }

    #[test]
    fn where_something_is_taken_away_nothing_is_included() {
        assert!(!written(&["roles.zookeeper={ count = 5 }"]).contains("include"));
    }
}
