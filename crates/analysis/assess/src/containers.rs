//! Says how to make an edit in a Compose file or a Kubernetes manifest.

use hadr_check::Finding;
use hadr_import::{Operation, PathImport, Spelling, spell};
use hadr_text::{Phrase, StaticPhrase, phrase};

use super::changes::Edit;

/// Whether every container that needs the edit can take it.
pub(crate) fn is_possible(import: &PathImport, edit: &Edit) -> bool {
    can_set(import, edit.file.name, &edit.key, &edit.to)
}

fn can_set(import: &PathImport, file: &str, key: &str, value: &str) -> bool {
    spell(import, file, key, value)
        .iter()
        .all(|spelling| spelling.operation != Operation::Unsupported)
}

/// Corrects the fixes that assume a host with editable files.
pub(crate) fn adapt_fixes(import: &PathImport, findings: &mut [Finding]) {
    const METHODS: &str = "dfs.ha.fencing.methods";
    let has_containers = import.coverage.assumed_placement.is_some() || !import.targets.is_empty();
    for finding in findings.iter_mut().filter(|_| has_containers) {
        // Another directory would be just as temporary, and the daemon may not be able to write it.
        if finding.rule.id.ends_with("/temporary-directory") {
            finding.instead.clear();
            finding.add_to_fix(StaticPhrase::new(
                "Mount a volume at this directory.\n\
                 (Stop the container and copy its files to the volume first.)",
                "在容器中，应改为在该目录挂载卷：先停止容器，并把文件复制到卷中。",
            ));
        } else if finding.instead.starts_with(METHODS)
            && !can_set(import, "hdfs-site.xml", METHODS, "first\nsecond")
        {
            finding.add_to_fix(StaticPhrase::new(
                "(A variable holds only one method. For several, mount a complete hdfs-site.xml in \
                 place of its variables.)",
                "一个环境变量只能容纳一种方法。若需多种，请挂载完整的 hdfs-site.xml \
                 来代替这些变量。",
            ));
        }
    }
}

/// The user's file to which a new key is added. `None` if no file of that kind was given.
pub(crate) fn user_file(import: &PathImport, edit: &Edit) -> Option<String> {
    let container = spell(import, edit.file.name, &edit.key, &edit.to).into_iter().next();
    let has_name = |path: &&String| path.rsplit('/').next() == Some(edit.file.name);
    container.map(|spelling| spelling.path).or_else(|| import.used.iter().find(has_name).cloned())
}

/// One instruction for each container or resource. Empty for an ordinary file.
pub(crate) fn instructions(import: &PathImport, edit: &Edit) -> Vec<Phrase> {
    let instruction = |spelling: Spelling| {
        let Spelling { path, line, owner, section, operation, name, value, .. } = spelling;
        let within = match section.is_empty() {
            true => Phrase::default(),
            false => phrase!(" in {section}", "在 {section} 中"),
        };
        let action = match operation {
            Operation::Set => {
                phrase!(
                    "set {name} to \"{value}\"{within}",
                    "{within}把 {name} 设为 \"{value}\"",
                    within
                )
            }
            Operation::Append => {
                phrase!(
                    "add \"{value}\" to {name}{within}",
                    "{within}把 \"{value}\" 加入 {name}",
                    within
                )
            }
            Operation::Paste | Operation::Unsupported => {
                phrase!("paste this{within}", "{within}粘贴以下内容", within)
            }
        };
        phrase!("{path}:{line}, {owner}: {action}", "{path}:{line}，{owner}：{action}", action)
    };
    spell(import, edit.file.name, &edit.key, &edit.to).into_iter().map(instruction).collect()
}
