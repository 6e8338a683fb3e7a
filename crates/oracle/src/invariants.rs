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
        "hbase-one-server-per-region" => "assigned a region that another server may still write",
        "hbase-no-region-on-dead-server" => "placed a region on a server that it had expired",
        "kafka-follower-matches-leader" => "followed a leader whose log differs from its own",
        "kraft-leader-has-quorum" => "served metadata long after losing contact with its quorum",
        "es-commit-has-quorum" => "committed a cluster state that no quorum had accepted",
        "es-write-reaches-in-sync-copies" => "acknowledged a write that an in-sync copy lacks",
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
        "resourcemanager-needs-zookeeper" => "stayed active long after it had lost ZooKeeper",
        "resourcemanager-fails-to-standby" => "stayed active after reporting a failed transition",
        "resourcemanager-retries-promotion" => "could not become active, although nothing failed",
        "datanode-acknowledges-current-writer" => "acknowledged a packet of a fenced writer",
        "stateless-compares-before-write" => "wrote an etcd key without comparing its revision",
        "stateless-commits-before-reply" => "answered a write that etcd had not committed",
        "metastore-locks-before-update" => "updated a shared row without locking it",
        "metastore-commits-before-success" => "reported success for an uncommitted write",
        "metastore-logs-its-changes" => "wrote only one of a table change and its event",
        "metastore-grants-free-locks" => "granted a lock while an older one existed",
        "metastore-ends-transactions-once" => "changed the outcome of an ended transaction",
        "housekeeping-needs-leadership" => "ran a housekeeping task without being the leader",
        "statestored-publishes-while-active" => "sent an update while it was standby",
        "statestored-waits-for-heartbeats" => "marked a subscriber as failed too early",
        "subscriber-follows-active" => "applied an outdated update, or one from a standby",
        "predictor-chooses-ready-standby" => "failed over to a NameNode that was not ready",
        "hiveserver2-leads-with-first-znode" => "became leader without owning the oldest znode",
        "server-admits-after-handshake" => "read requests before the required handshakes",
        "zk-raft-election-has-quorum" | "etcd-election-has-quorum" | "kudu-election-has-quorum" => {
            "became leader without votes from a majority"
        }
        "zk-raft-commit-has-quorum" | "etcd-commit-has-quorum" | "kudu-commit-has-quorum" => {
            "committed an entry that no majority had logged"
        }
        "pbft-votes-once" => "voted twice, or in a view that it had left",
        "sentinel-promotes-with-majority" => "promoted a replica without votes from a majority",
        "kube-lease-is-taken-after-expiry" => "replaced a lease that had not expired",
        "kube-at-most-one-pod" => "started a pod whose predecessor may still be running",
        "database-commit-is-durable" => "acknowledged a commit before flushing it",
        "database-commit-waits-for-replica" => "acknowledged a commit that no required replica had",
        "database-writes-only-as-primary" => "committed a transaction while it was read-only",
        "database-applies-before-promotion" => "accepted writes before applying its relay log",
        "database-replica-matches-source" => "streamed its log to a replica that has diverged",
        "orchestrator-confirms-dead-primary" => "replaced a primary that was still reachable",
        "orchestrator-promotes-latest-replica" => "promoted a replica that is behind another",
        "mha-confirms-dead-primary" => "failed over without its secondary checks",
        "mha-fences-before-promotion" => "promoted a replica without fencing the old primary",
        "mha-catches-up-before-promotion" => "promoted a replica without catching it up",
        "group-commit-has-quorum" => "decided an entry that no majority had accepted",
        "group-keeps-its-promise" => "accepted a ballot below the one that it had promised",
        "group-takeover-has-quorum" => "took over without promises from a majority",
        "group-adopts-latest-log" => "dropped entries that a promise had reported",
        "patroni-promotes-with-lock" => "promoted its server without the leader lock",
        "patroni-demotes-without-lock" => "kept its primary running without the leader lock",
        "patroni-promotes-sync-standby" => "requested the lock for an asynchronous standby",
        "patroni-names-ready-standby" => "named a lagging standby as synchronous",
        "kudu-vote-is-safe" | "etcd-vote-is-safe" => "voted twice in a term, or for an older log",
        "kudu-follows-newest-term" | "etcd-follows-newest-term" => {
            "accepted an update from a deposed leader"
        }
        "kudu-response-is-durable" | "etcd-response-is-durable" => {
            "responded before its vote or log was on disk"
        }
        "etcd-read-waits-for-index" => "served a read without applying its read index",
        "kafka-write-reaches-isr" => "acknowledged a record that too few replicas had",
        "kafka-isr-member-is-caught-up" => "proposed a lagging follower for the ISR",
        "kafka-leader-serves-its-epoch" => "counted a fetch from another leader epoch",
        "kraft-vote-is-safe" => "voted twice in an epoch, or for an older log",
        "kraft-commit-has-quorum" => "committed a record that no majority had fetched",
        "hbase-splits-before-assignment" => "continued a recovery before the WALs were split",
        "hbase-fences-before-split" => "split a WAL without fencing its writer",
        "hbase-runs-procedures-in-order" => "ran an outdated procedure for a region",
        "es-election-has-quorum" => "became master without valid votes from a quorum",
        "es-obeys-newest-term" => "voted twice, or accepted a state of an earlier term",
        "es-primary-is-in-sync" => "allocated a stale copy as the primary",
        "resourcemanager-stops-when-fenced" => "stayed active after its state store failed",
        "resourcemanager-serves-latest-attempt" => "served a replaced ApplicationMaster",
        "nodemanager-starts-current-containers" => {
            "started a container of an earlier ResourceManager"
        }
        "hiveserver2-leads-while-connected" => "kept leading without a connection to ZooKeeper",
        "hiveserver2-serves-while-leader" => "had a client session while it was passive",
        "kerberos-accepts-valid-tickets" => "accepted a ticket or authenticator at the wrong time",
        "kdc-addition-is-durable" => "confirmed a principal that it could still lose",
        "kube-leader-stops-at-deadline" => "kept leading after its renew deadline",
        "kube-replaces-only-deleted-pods" => "replaced a pod that may still be running",
        "kube-detaches-only-unused-volumes" => "detached a volume that may still be written",
        _ => "violated this invariant of its model",
    };
    format!("{process} {action}")
}
