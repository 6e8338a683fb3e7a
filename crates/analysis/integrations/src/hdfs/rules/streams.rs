//! Rules for writers that flush or append to HDFS files.
//!
//! Based on Hadoop's `ReplaceDatanodeOnFailure` and `DataStreamer`.

use hadr_check::{Design, Family, Finding, Origin, Reproduction, Rule, Severity, Symptom, fault};
use hadr_hdfs::keys::{
    DFS_CLIENT_REPLACE_DATANODE_BEST_EFFORT as BEST_EFFORT,
    DFS_CLIENT_REPLACE_DATANODE_ENABLE as ENABLE,
    DFS_CLIENT_REPLACE_DATANODE_MIN_REPLICATION as MIN_REPLICATION,
    DFS_CLIENT_REPLACE_DATANODE_POLICY as POLICY, DFS_REPLICATION,
};

use super::fixes::hadoop;
use crate::hdfs::workloads::stream_writers;

const NO_SPARE: Rule = Rule {
    id: "streams/no-spare-datanode",
    severity: Severity::Warning,
    title: "one DataNode failure breaks flushed and appended files",
    because: "after hflush, hsync or append, a client must replace a failed DataNode with one \
              outside the pipeline",
};
const NEVER_REPLACES: Rule = Rule {
    id: "streams/pipeline-shrinks",
    severity: Severity::Warning,
    title: "open files lose a replica with each DataNode failure",
    because: "the NameNode does not re-replicate a block that is being written",
};
const UNKNOWN_POLICY: Rule = Rule {
    id: "streams/unknown-policy",
    severity: Severity::Critical,
    title: "the DataNode replacement policy is invalid",
    because: "DFSClient parses the policy when it is created",
};

pub(crate) const FAMILY: Family = Family {
    name: "streams",
    about: "HDFS files that stay open, such as write-ahead logs",
    rules: &[&NO_SPARE, &NEVER_REPLACES, &UNKNOWN_POLICY],
    find: |design| Vec::from_iter(find(design)),
};

fn find(design: &Design<'_>) -> Option<Finding> {
    // A scenario lists its workloads, whereas any real cluster may have such writers.
    let namenode = design.of_role("namenode").next().filter(|_| design.origin != Origin::Scenario);
    let writer = design.of_role("hdfs-stream-client").next().or(namenode)?;
    let config = design.scenario.settings.config_of(writer);
    let serving =
        design.of_role("datanode").filter(|it| it.group.is_none() || it.group == writer.group);
    let (datanodes, replicas) = (serving.count() as u64, config.get(DFS_REPLICATION));
    let policy = if config.get(ENABLE) { config.get(POLICY) } else { "DISABLE".to_string() };
    match policy.to_uppercase().as_str() {
        "NEVER" | "DISABLE" => (3 <= replicas && replicas < datanodes).then(|| {
            let key = if config.get(ENABLE) { POLICY.name } else { ENABLE.name };
            Finding::about(&NEVER_REPLACES, design.first_of(&[key])).explain(
                "Although spare DataNodes exist, a rolling restart can leave an open file with \
                 one replica and then fail its writer.",
                format!("{} = true\n{} = DEFAULT", ENABLE.name, POLICY.name),
            )
        }),
        "DEFAULT" if replicas < 3 => None,
        "DEFAULT" | "ALWAYS" => {
            let continues =
                config.get(BEST_EFFORT) || (1..datanodes).contains(&config.get(MIN_REPLICATION));
            ((2..=replicas).contains(&datanodes) && !continues)
                .then(|| no_spare(design, writer.group.as_deref(), datanodes - 1))
        }
        _ => Some(Finding::about(&UNKNOWN_POLICY, design.first_of(&[POLICY.name])).explain(
            "Every client that reads this file fails with a HadoopIllegalArgumentException.",
            format!("{} = DEFAULT\n(Or NEVER or ALWAYS.)", POLICY.name),
        )),
    }
}

fn no_spare(design: &Design<'_>, group: Option<&str>, left: u64) -> Finding {
    let anchor = design.first_of(&[POLICY.name, DFS_REPLICATION.name, "datanode", "dfs"]);
    let finding = Finding::missing(&NO_SPARE, anchor).explain(
        "Every pipeline uses all DataNodes. If one fails, writers such as Flume and HBase fail \
         with \"Failed to replace a bad datanode\", and appends fail until it returns.",
        format!("{} = {left}\n(Or run more DataNodes than dfs.replication.)", MIN_REPLICATION.name),
    );
    let faults = [fault("kill", "busiest-datanode", "10s", "60s")];
    let load = stream_writers(group);
    let repro = Reproduction::new("a DataNode is killed", load, &faults, Symptom::FailedCalls);
    finding.with_reproduction(repro.with_fix(vec![hadoop(MIN_REPLICATION.name, &left.to_string())]))
}
