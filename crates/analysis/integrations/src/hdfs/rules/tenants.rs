//! Rules for nameservices that share JournalNodes.
//!
//! Based on Hadoop's `JournalNodeRpcServer` and `IPCLoggerChannel`.

use hadr_check::{Design, Family, Finding, Rule, Severity};
use hadr_hdfs::keys::{DFS_JOURNALNODE_HANDLER_COUNT as HANDLERS, HADOOP_3_3};

use crate::hdfs::nameservices::Nameservices;

const SHARED: Rule = Rule {
    id: "tenants/shared-journalnodes",
    severity: Severity::Note,
    title: "several nameservices share their JournalNodes",
    because: "a JournalNode has no quotas or priorities: its journals share its handlers and, by \
              default, its disk",
};
const FEW_HANDLERS: Rule = Rule {
    id: "tenants/few-journal-handlers",
    severity: Severity::Warning,
    title: "JournalNodes have fewer handlers than nameservices",
    because: "each busy nameservice occupies one handler while its edits are synced",
};

pub(crate) const FAMILY: Family = Family {
    name: "tenants",
    about: "nameservices that share JournalNodes",
    rules: &[&SHARED, &FEW_HANDLERS],
    find,
};

fn find(design: &Design<'_>) -> Vec<Finding> {
    let Some(node) = design.of_role("journalnode").find(|node| node.group.is_none()) else {
        return Vec::new();
    };
    let tenants = design.nameservices().into_iter().filter(|service| {
        service.filer.is_none() && service.journals.iter().any(|one| one.name == node.name)
    });
    let count = tenants.count() as u64;
    if count < 2 {
        return Vec::new();
    }
    let anchor = design.first_of(&["dfs.namenode.shared.edits.dir", "journalnode"]);
    let mut found = vec![Finding::about(&SHARED, anchor).explain(
        format!(
            "A flood of edits in one of these {count} nameservices slows the writes of the others. \
             If it fills a disk that they share, all their active NameNodes exit."
        ),
        "Give each critical nameservice its own JournalNodes, or its own disk with \
         dfs.journalnode.edits.dir.NAMESERVICE.",
    )];
    let config = design.scenario.settings.config_of(node);
    // Hadoop 3.3 always has five.
    let handlers = if config.profile() == HADOOP_3_3 { 5 } else { config.get(HANDLERS) };
    if handlers < count {
        let finding = match design.first_of(&[HANDLERS.name]) {
            None => Finding::missing(&FEW_HANDLERS, anchor),
            setting => Finding::about(&FEW_HANDLERS, setting),
        };
        found.push(finding.explain(
            "Under load, one nameservice's edits, tailing and failover wait for the others' syncs.",
            format!("{} = {}\n(Requires Hadoop 3.4.)", HANDLERS.name, 3 * count),
        ));
    }
    found
}
