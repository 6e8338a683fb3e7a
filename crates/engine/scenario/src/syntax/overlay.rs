//! Writes the effect of `--set` overrides as a TOML file that includes the original.
//!
//! `--set` can address a list item, copy a table from another file or repeat a path, none of which
//! TOML can express. The output is therefore the difference between the resulting trees, like JSON
//! Merge Patch (RFC 7396) without `null`.

use super::diagnostic::{Diagnostic, Sources};
use super::overrides::Override;
use super::removal::Remover;
use super::source::{FileReader, merge_files};
use super::tree::{Node, Table, Value};
use crate::redact::Redactor;
use crate::serialize::text;
use crate::vocabulary::Vocabulary;

/// Tables that the generated file defines itself.
const EXCLUDED: [&str; 3] = ["fault", "expect", "finding"];
/// Always written, so that a later change to the design's workload does not change the test.
const ALWAYS_WRITTEN: &str = "workload";

/// Returns TOML equivalent to `file` with `sets` applied, without faults, expectations, finding or
/// secrets.
///
/// It includes `file` under the name `include`. If an override removes a key, which an including
/// file cannot do, it is a full copy instead.
///
/// # Errors
/// Returns the first error in the file or the overrides.
pub fn overlay(
    (file, include): (&str, &str),
    sets: &[Override],
    reader: &dyn FileReader,
    vocabulary: &Vocabulary,
) -> Result<String, Diagnostic> {
    let read = |sets| read(file, sets, reader, vocabulary);
    let (base, modified) = (read(&[])?, read(sets)?);
    let redact = |mut root: Node| {
        Redactor::default().document(&mut root, vocabulary);
        root
    };
    let (plain, redacted) = (render(include, &base, &modified), redact(modified));
    // Secrets that stay in the included file are not overridden, so that a fix there takes effect.
    // If one is written, all are replaced, because they may refer to each other.
    let writes_secret = plain != render(include, &redact(base.clone()), &redacted);
    Ok(if writes_secret { render(include, &base, &redacted) } else { plain })
}

fn read(
    file: &str,
    sets: &[Override],
    reader: &dyn FileReader,
    vocabulary: &Vocabulary,
) -> Result<Node, Diagnostic> {
    let mut sources = Sources::default();
    let remover = Remover { vocabulary: Some(vocabulary), kept: None };
    let root = merge_files(file, sets, (reader, remover), &mut sources)?.root;
    Ok(root)
}

fn render(include: &str, base: &Node, modified: &Node) -> String {
    let [mut base, modified] = [base, modified].map(|root| {
        let mut table = root.table().cloned().unwrap_or_default();
        table.retain(|name, _| !EXCLUDED.contains(&name.as_str()));
        table
    });
    base.retain(|name, _| name != ALWAYS_WRITTEN);
    match keeps_all(&base, &modified) {
        true => format!("include = {}\n{}", text(include), changes("", &base, &modified)),
        false => {
            let header =
                "# --set removed part of the design, so this is a full copy. Make any fixes here.";
            format!("{header}\n{}", changes("", &Table::new(), &modified))
        }
    }
}

fn keeps_all(base: &Table, modified: &Table) -> bool {
    base.iter().all(|(name, old)| {
        modified.get(name).is_some_and(|new| {
            let both = old.node.table().zip(new.node.table());
            both.is_none_or(|(base, modified)| keeps_all(base, modified))
        })
    })
}

/// One line for each added or changed value.
fn changes(prefix: &str, base: &Table, modified: &Table) -> String {
    let (mut lines, none) = (String::new(), Table::new());
    for (name, entry) in modified {
        let (path, new) = (format!("{prefix}{}", key(name)), &entry.node);
        let old = base.get(name).map(|entry| &entry.node);
        if old.is_some_and(|old| old.canonical() == new.canonical()) {
            continue;
        }
        lines += &match new.table().filter(|table| !table.is_empty()) {
            Some(modified) => {
                changes(&(path + "."), old.and_then(Node::table).unwrap_or(&none), modified)
            }
            None => format!("{path} = {}\n", inline(new)),
        };
    }
    lines
}

pub(super) fn key(name: &str) -> String {
    toml_edit::Key::new(name).to_string()
}

pub(crate) fn inline(node: &Node) -> String {
    match &node.value {
        Value::Text(string) => text(string),
        Value::Number(number) => number.clone(),
        Value::Flag(flag) => flag.to_string(),
        Value::List(list) => format!("[{}]", Vec::from_iter(list.iter().map(inline)).join(", ")),
        Value::Table(table) => {
            let fields = table.iter().map(|(name, entry)| key(name) + " = " + &inline(&entry.node));
            format!("{{ {} }}", Vec::from_iter(fields).join(", "))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::syntax::source::read_tree;

    const DESIGN: &str = r#"
        roles.zookeeper = { count = 3, on = ["rack:a"] }
        workload = [{ clients = 1, rate = "1/s" }, { clients = 2 }]
        config.hdfs.dfs.a = 1
    "#;

    /// Serves the design, a configuration file and the generated overlay.
    struct Files(String);

    impl FileReader for Files {
        fn read(&self, path: &str) -> Result<Vec<u8>, String> {
            Ok(match path {
                "design.toml" => DESIGN.into(),
                "bank.toml" => "[config.hdfs]\n\"dfs.a.b\" = 7\n".into(),
                _ => self.0.clone().into(),
            })
        }
    }

    /// Returns the overlay after checking that it is equivalent to the design with `sets`.
    fn checked_overlay(sets: &[&str]) -> String {
        let sets: Vec<String> = sets.iter().map(ToString::to_string).collect();
        let head = overlay(
            ("design.toml", "design.toml"),
            &Override::all_written(&sets),
            &Files(String::new()),
            &Vocabulary::default(),
        )
        .unwrap();
        let files = Files(head);
        let tree = |file, sets| read_tree(file, sets, &files, &mut Sources::default()).unwrap();
        assert_eq!(tree("written.toml", &[]).canonical(), tree("design.toml", &sets).canonical());
        files.0
    }

    #[test]
    fn overlay_has_workload_and_changes_only() {
        let head = checked_overlay(&["run.jitter=5s", "config.hdfs.dfs.a=1", "run.jitter=0s"]);
        let workload = r#"workload = [{ clients = 1, rate = "1/s" }, { clients = 2 }]"#;
        let lines = [r#"include = "design.toml""#, r#"run.jitter = "0s""#, workload];
        assert_eq!(Vec::from_iter(head.lines()), lines);
    }

    #[test]
    fn overlay_round_trips_every_override() {
        let sets = [
            "workload.0.rate=300/s",
            "config=@bank.toml",
            r#"about="x\ny""#,
            "config.hdfs.dfs.a=true",
            "roles.zookeeper=5",
            "roles.zookeeper={ count = 1, on = [] }",
            "network={}",
        ];
        for set in sets {
            assert!(checked_overlay(&[set]).starts_with("include"), "{set}");
        }
        checked_overlay(&sets);
    }

    #[test]
    fn removal_produces_full_copy() {
        assert!(!checked_overlay(&["roles.zookeeper={ count = 5 }"]).contains("include"));
    }
}
