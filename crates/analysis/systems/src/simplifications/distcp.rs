//! Warns about data that DistCp does not copy, although its jobs succeed.

use hadr_hdfs::distcp::HADR_DISTCP_SOURCE;
use hadr_hdfs::{CAPTURE_OPEN_FILES, HADR_DISTCP_FILTERS};
use hadr_scenario::model::{DEFAULT_GROUP, ProcessSpec};

use super::Rule;
use super::plan::Plan;

pub(super) const RULES: &[Rule] = &[
    Rule {
        applies: leaves_streams_partial,
        warning: "DistCp never completes a file that it copied while the file was open; set \
                  dfs.namenode.snapshot.capture.openfiles = true",
    },
    Rule {
        applies: leaves_hbase_uncopied,
        warning: "DistCp leaves out HBase's files (hadr.distcp.filters), and nothing else copies \
                  them to the other site; add the role hbase-replication or a [[backup]]",
    },
];

fn group(process: &ProcessSpec) -> &str {
    process.group.as_deref().unwrap_or(DEFAULT_GROUP)
}

fn is_source(plan: &Plan<'_>, namenode: &ProcessSpec) -> bool {
    plan.all("distcp").any(|job| plan.setting(job, HADR_DISTCP_SOURCE) == group(namenode))
}

fn leaves_streams_partial(plan: &Plan<'_>) -> bool {
    let is_growing =
        |namenode| is_source(plan, namenode) && !plan.setting(namenode, CAPTURE_OPEN_FILES);
    let copies_streams = |job| !plan.setting(job, HADR_DISTCP_FILTERS).contains("streams");
    plan.has("hdfs-stream-client")
        && plan.all("distcp").any(copies_streams)
        && plan.all("namenode").any(is_growing)
}

fn leaves_hbase_uncopied(plan: &Plan<'_>) -> bool {
    let is_on_source = |master| {
        let own = plan.all("namenode").find(|namenode| group(namenode) == group(master));
        own.or_else(|| plan.all("namenode").next()).is_some_and(|it| is_source(plan, it))
    };
    let has_backup = plan.scenario.backups().iter().any(|backup| backup.covers("hbase"));
    !plan.has("hbase-replication") && !has_backup && plan.all("hbase-master").any(is_on_source)
}
