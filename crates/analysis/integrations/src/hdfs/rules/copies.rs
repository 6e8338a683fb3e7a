//! Rules for the data that DistCp does not bring to the other site.
//!
//! Only a scenario describes DistCp jobs, so configuration files never meet these rules.

use hadr_check::{Design, Family, Finding, Rule, Severity};
use hadr_hdfs::distcp::HADR_DISTCP_SOURCE;
use hadr_hdfs::{CAPTURE_OPEN_FILES, HADR_DISTCP_FILTERS};
use hadr_scenario::model::{DEFAULT_GROUP, ProcessSpec};

use crate::simplifications::Plan;

const PARTIAL_FILES: Rule = Rule {
    id: "distcp/open-files-stay-partial",
    severity: Severity::Warning,
    title: "DistCp never completes a file that it copied while open",
    because: "unless snapshots capture the length of open files, a snapshot diff does not list \
              what was appended later",
};
const HBASE_LEFT_OUT: Rule = Rule {
    id: "distcp/hbase-left-out",
    severity: Severity::Warning,
    title: "nothing copies HBase to the other site",
    because: "DistCp leaves out HBase's files (hadr.distcp.filters), because a copy of a running \
              HBase's files is not a usable cluster",
};

pub(crate) const FAMILY: Family = Family {
    name: "distcp",
    about: "data that DistCp does not copy",
    rules: &[&PARTIAL_FILES, &HBASE_LEFT_OUT],
    find,
};

fn find(design: &Design<'_>) -> Vec<Finding> {
    if design.of_role("distcp").next().is_none() {
        return Vec::new();
    }
    let plan = Plan::of(design.scenario);
    let finding = |rule| Finding::missing(rule, design.first_of(&["distcp"]));
    let partial = leaves_streams_partial(&plan).then(|| {
        finding(&PARTIAL_FILES).explain(
            "If the main site is lost, the copy lacks the end of every file that a streaming \
             writer had open during a DistCp run.",
            format!("{} = true", CAPTURE_OPEN_FILES.name),
        )
    });
    let left_out = leaves_hbase_uncopied(&plan).then(|| {
        finding(&HBASE_LEFT_OUT).explain(
            "If the main site is lost, all HBase tables are lost with it.",
            "Add the role hbase-replication, or a [[backup]] of HBase.",
        )
    });
    partial.into_iter().chain(left_out).collect()
}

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
    let has_backup = plan.scenario.backups.iter().any(|backup| backup.covers("hbase"));
    !plan.has("hbase-replication") && !has_backup && plan.all("hbase-master").any(is_on_source)
}
