//! Lists the restarts that changes need, and the existing state that they do not change.

use hadr_check::{Design, Origin};
use hadr_integrations::config_files::ConfigFile;
use hadr_integrations::rollout::{Daemons, Keys};
use hadr_text::{Phrase, StaticPhrase, phrase};
use serde::Serialize;

use super::changes::{Change, Edit};

#[derive(Default, Serialize)]
pub struct Rollout {
    /// In order.
    pub restarts: Vec<Restart>,
    pub limits: Vec<Limit>,
}

#[derive(Serialize)]
pub struct Restart {
    pub daemons: StaticPhrase,
    pub text: Phrase,
}

impl Restart {
    fn new(daemons: StaticPhrase, order: StaticPhrase) -> Restart {
        Restart {
            daemons,
            text: phrase!("{daemons}: {order}", "{daemons}：{order}", daemons, order),
        }
    }
}

/// What an edit alone does not achieve. The "after" figures assume that it has been done.
#[derive(PartialEq, Serialize)]
pub struct Limit {
    pub file: ConfigFile,
    pub text: StaticPhrase,
}

const CLIENTS_NAME: StaticPhrase = StaticPhrase::new("clients", "客户端");
const FEW_DATANODES: StaticPhrase = StaticPhrase::new(
    "a factor of 3 needs three DataNodes; with fewer, add DataNodes first, \
                             or use their number in dfs.replication and -setrep",
    "三个副本需要三个 DataNode；不足时请先添加，或在 dfs.replication 和 -setrep 中使用实际数量",
);

fn matches(edit: &Edit, (file, prefixes): &Keys) -> bool {
    edit.file == *file && prefixes.iter().any(|prefix| edit.name.starts_with(prefix))
}

impl Rollout {
    pub fn restarts_servers(&self) -> bool {
        self.restarts.iter().any(|step| step.daemons != CLIENTS_NAME)
    }

    pub(crate) fn of(design: &Design<'_>, changes: &[Change]) -> Rollout {
        let edits = || changes.iter().flat_map(|change| &change.edits);
        let is_edited = |keys: &Keys| edits().any(|edit| matches(edit, keys));

        let mut rollout = Rollout::default();
        for row in hadr_integrations::sorted_rows(|system| system.restarts, |row| row.rank) {
            let Daemons { role, name: daemons, order, reads, .. } = *row;
            let order = match design.of_role(role).count() {
                0 => continue,
                _ if design.origin == Origin::Client && row.has_own_files => continue,
                1 if !row.spans_roles => StaticPhrase::new(
                    "there is only one, so plan for an outage",
                    "只有一个，请安排停机时间",
                ),
                _ => order,
            };
            if reads.iter().any(is_edited) {
                rollout.restarts.push(Restart::new(daemons, order));
            }
        }
        if hadr_integrations::rows(|system| system.client_keys).any(is_edited) {
            let order = StaticPhrase::new(
                "every application that uses these files",
                "使用这些文件的每个应用",
            );
            rollout.restarts.push(Restart::new(CLIENTS_NAME, order));
        }
        let limits = hadr_integrations::ranked(|system| system.limits).copied().flatten();
        let limits = limits.filter(|(keys, _)| is_edited(keys));
        rollout.limits.extend(limits.map(|&((file, _), text)| Limit { file, text }));
        rollout.limits.dedup();
        // `-setrep -w` never returns if the factor exceeds the number of DataNodes.
        let may_lack_datanodes =
            design.of_role("datanode").count() < 3 || design.may_have_more("datanode");
        let factor = edits().find(|edit| may_lack_datanodes && edit.name == "dfs.replication");
        rollout.limits.extend(factor.map(|edit| Limit { file: edit.file, text: FEW_DATANODES }));
        rollout
    }
}
