//! Messages for the invariants that models check on their own state.

/// Describes what `process` did to violate `invariant`. Custom models get a generic message.
pub(super) fn violation_message(invariant: &str, process: &str) -> String {
    let action = match invariant.trim_start_matches("model/") {
        "qjm-promise-never-retreats" => "lowered its promised epoch",
        "qjm-recovers-what-it-asked-for" => "recovered a segment other than the requested one",
        "qjm-edits-at-their-place" => "stored an edit under the wrong txid",
        "qjm-batch-in-its-segment" => "appended a batch of edits to the wrong segment",
        "qjm-replaces-no-open-file" => "replaced a segment file that was open for writing",
        "qjm-recovery-meets-no-assertion" => "failed one of Hadoop's assertions on prepareRecovery",
        "namenode-logs-its-changes" => "changed the namespace without logging an edit",
        "promotion-keeps-good-copies" => "marked a valid replica corrupt during a failover",
        "promotion-needs-no-datanode" => "could not become active because a DataNode was dead",
        "elector-joins-once" => "requested the election lock again while active",
        "elector-outlives-its-session" => "failed when its ZooKeeper session expired",
        "patroni-one-primary" => "was promoted while the old primary still accepted writes",
        "catalogd-serves-while-active" => "executed a request while it was standby or not ready",
        "statestoreds-do-not-both-give-way" => "and its peer both yielded the active role",
        "zab-commit-in-order" => "committed a proposal out of order",
        "zab-leads-in-its-round" => "became leader on votes from another election round",
        "zab-election-has-quorum" => "ended an election without votes from a quorum",
        "zab-epoch-has-quorum" => "advanced to a new epoch without the support of a quorum",
        "zab-commit-has-quorum" => "committed a proposal that no quorum had logged",
        "zab-epoch-is-durable" => "used an epoch that was not persisted, or was superseded",
        "zab-follower-waits-for-leader" => "served before UPTODATE or applied before COMMIT",
        "zk-session-gets-full-timeout" => "expired a session before its timeout",
        "qjm-step-has-quorum" => "continued without responses from a majority of JournalNodes",
        "qjm-recovers-newest-segment" => "recovered an outdated version of the edit log",
        "qjm-obeys-promised-epoch" => "served a writer whose epoch was not the persisted one",
        "qjm-keeps-recovery-decision" => "did not persist, complete or report a recovery decision",
        "qjm-purges-only-old-edits" => "purged edits that it was asked to keep",
        "zkfc-acts-with-lock" => "started a failover without the election lock",
        "zkfc-fences-before-promotion" => "continued a failover without fencing the old active",
        "zkfc-keeps-breadcrumb" => "left a possibly active NameNode without a breadcrumb",
        "namenode-serves-in-its-role" => "executed a call that its HA state or safe mode forbids",
        "namenode-keeps-needed-edits" => "purged edits that an fsimage or a standby may need",
        "only-active-commands-datanodes" => {
            "issued a block command while not active or in safe mode"
        }
        "namenode-deletes-spare-replicas" => "scheduled the deletion of a replica that is needed",
        "datanode-obeys-newest-active" => "obeyed a standby or deposed NameNode",
        "datanode-deletes-named-replicas" => "deleted a replica that the command did not name",
        "datanode-reports-new-replicas" => "dropped an incremental block report",
        "datanode-acknowledges-current-writer" => "acknowledged a packet of a fenced writer",
        "metastore-locks-before-update" => "updated a shared row without locking it",
        "metastore-commits-before-success" => "reported success for an uncommitted write",
        "metastore-logs-its-changes" => "wrote only one of a table change and its event",
        "metastore-grants-free-locks" => "granted a lock while an older one existed",
        "metastore-ends-transactions-once" => "changed the outcome of an ended transaction",
        "housekeeping-needs-leadership" => "ran a housekeeping task without being the leader",
        "statestored-publishes-while-active" => "sent an update while it was standby",
        "statestored-waits-for-heartbeats" => "marked a subscriber as failed too early",
        "subscriber-follows-active" => "applied an outdated update, or one from a standby",
        _ => "violated this invariant of its model",
    };
    format!("{process} {action}")
}
