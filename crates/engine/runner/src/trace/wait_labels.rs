//! Readable labels for the names of timers, disk operations and locks.
//!
//! The names themselves are identifiers in JSON output and in stored runs, so they cannot change.

/// Identifier and label. Names that are already clear have no row.
const LABELS: &[(&str, &str)] = &[
    // Clients
    ("client pause", "client retry delay"),
    ("search for the leading master", "leader master lookup"),
    // HDFS
    ("block on the wire", "block transfer"),
    ("checkpoint lock of the checkpointer", "checkpoint lock (checkpointer)"),
    ("checkpoint lock of the tailer", "checkpoint lock (edit log tailer)"),
    ("datanode pause after an error", "datanode retry delay"),
    ("delay of joining the election", "election rejoin delay"),
    ("filer disk", "NFS server disk"),
    ("found segment sync", "existing segment sync"),
    ("health check of the disks", "disk health check"),
    ("interval of DistCp", "DistCp interval"),
    ("interval of snapshots", "snapshot interval"),
    ("journal monitor", "journal lock"),
    ("journal monitor of the syncer", "journal lock (JournalNodeSyncer)"),
    ("merge", "checkpoint merge"),
    ("namesystem lock of a datanode's call", "namesystem lock (DataNode RPC)"),
    ("namesystem lock of the lease monitor", "namesystem lock (lease monitor)"),
    ("namesystem lock of the tailer", "namesystem lock (edit log tailer)"),
    ("namesystem lock of the trash emptier", "namesystem lock (trash emptier)"),
    ("namesystem write lock of a transition", "namesystem write lock (HA transition)"),
    ("resource check of the disks", "disk space check"),
    ("start of a YARN job", "YARN job start-up"),
    ("transition step", "HA state transition"),
    ("wait of the sync thread for a core", "sync thread CPU wait"),
    ("zkfc work", "zkfc processing"),
    // ZooKeeper
    ("leader begins to serve", "leader start-up"),
    ("leader silence or connect retry", "leader read timeout or connect retry"),
    ("learner silence", "learner read timeout"),
    ("ZooKeeper load", "ZooKeeper database load"),
    // Hive Metastore, Impala and Kudu
    ("compactor's sleep", "compactor poll interval"),
    ("fragment", "query fragment execution"),
    ("interval of backups", "backup interval"),
    ("job", "compaction job"),
    ("second look at files", "table file recheck"),
    ("silent executor check", "unresponsive executor check"),
    ("start of a Spark job", "Spark job start-up"),
    ("wait for a table in the topic", "wait for a catalog topic update"),
    // Databases
    ("a replica still holds the primary for alive", "wait for replicas to detect the failure"),
    ("database standing", "database state write"),
    ("forced view", "forced group membership change"),
    ("group detector", "group failure detector"),
    ("interval of base backups", "base backup interval"),
    ("interval of log backups", "log backup interval"),
    ("look at a server", "database status poll"),
    ("pause before a full disk", "disk-full retry delay"),
    // Site failover, proxies and external controllers
    ("controller's timer", "external controller timer"),
    ("limit of a database's return", "database failback timeout"),
    ("look at the databases", "database failback poll"),
    ("proxy turn-around", "proxy retry delay"),
    ("restart by hand", "manual restart"),
    ("step of the runbook", "runbook step"),
    ("the way to work", "on-call response time"),
];

/// Returns the label for a timer, disk operation or lock.
pub fn wait_label(name: &str) -> String {
    let row = LABELS.iter().find(|(identifier, _)| *identifier == name);
    row.map_or(name, |(_, label)| label).replace("time-out", "timeout")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relabelling_a_label_changes_nothing() {
        for (identifier, label) in LABELS {
            assert_eq!(wait_label(identifier), *label);
            assert_eq!(wait_label(label), *label);
        }
    }
}
