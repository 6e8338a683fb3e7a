//! The invariants that the model of HDFS checks.

use hadr_core::invariant_table;

invariant_table! {
    pub JOURNAL_AND_ZKFC_ACTIONS: Action {
        QJM_STEP_HAS_QUORUM = "model/qjm-step-has-quorum" {
            meaning: "a writer completes each recovery step, flush, segment start and finalization \
                only with a majority",
            violation: "continued without responses from a majority of JournalNodes",
        }
        QJM_RECOVERS_NEWEST_SEGMENT = "model/qjm-recovers-newest-segment" {
            meaning: "recovery chooses the most recent segment among a majority",
            violation: "recovered an outdated version of the edit log",
        }
        QJM_OBEYS_PROMISED_EPOCH = "model/qjm-obeys-promised-epoch" {
            meaning: "a JournalNode serves only the writer whose epoch it has persisted",
            violation: "served a writer whose epoch was not the persisted one",
        }
        QJM_KEEPS_RECOVERY_DECISION = "model/qjm-keeps-recovery-decision" {
            meaning: "a JournalNode persists a recovery decision before acting on it, then \
                completes and reports it",
            violation: "did not persist, complete or report a recovery decision",
        }
        QJM_PURGES_ONLY_OLD_EDITS = "model/qjm-purges-only-old-edits" {
            meaning: "a JournalNode purges no finalized edit that it was asked to keep",
            violation: "purged edits that it was asked to keep",
        }
        ZKFC_ACTS_WITH_LOCK = "model/zkfc-acts-with-lock" {
            meaning: "a ZKFC fences, writes the breadcrumb or promotes only in a session that \
                acquired the lock",
            violation: "started a failover without the election lock",
        }
        ZKFC_FENCES_BEFORE_PROMOTION = "model/zkfc-fences-before-promotion" {
            meaning: "a ZKFC fences the NameNode in the breadcrumb, and no other, before replacing \
                it",
            violation: "continued a failover without fencing the old active",
        }
        ZKFC_KEEPS_BREADCRUMB = "model/zkfc-keeps-breadcrumb" {
            meaning: "a ZKFC writes the breadcrumb before a promotion, and deletes only its own, \
                after a demotion",
            violation: "left a possibly active NameNode without a breadcrumb",
        }
    }
}

invariant_table! {
    pub NAMENODE_AND_DATANODE_ACTIONS: Action {
        NAMENODE_SERVES_IN_ITS_ROLE = "model/namenode-serves-in-its-role" {
            meaning: "a standby serves no read; only an active NameNode outside safe mode executes \
                client writes",
            violation: "executed a call that its HA state or safe mode forbids",
        }
        NAMENODE_KEEPS_NEEDED_EDITS = "model/namenode-keeps-needed-edits" {
            meaning: "only the active NameNode purges edits, and keeps those after each retained \
                image and the configured extra ones",
            violation: "purged edits that an fsimage or a standby may need",
        }
        ONLY_ACTIVE_COMMANDS_DATANODES = "model/only-active-commands-datanodes" {
            meaning: "only an active NameNode schedules deletions or sends block commands, and it \
                sends none in safe mode",
            violation: "issued a block command while not active or in safe mode",
        }
        NAMENODE_DELETES_SPARE_REPLICAS = "model/namenode-deletes-spare-replicas" {
            meaning: "a file's last replica is never deleted, and a valid one only if enough \
                others were reported since the failover",
            violation: "scheduled the deletion of a replica that is needed",
        }
        DATANODE_OBEYS_NEWEST_ACTIVE = "model/datanode-obeys-newest-active" {
            meaning: "a DataNode executes block commands only from the active NameNode with the \
                highest txid",
            violation: "obeyed a standby or deposed NameNode",
        }
        DATANODE_DELETES_NAMED_REPLICAS = "model/datanode-deletes-named-replicas" {
            meaning: "a DataNode deletes a finalized replica only if the command has its \
                generation stamp",
            violation: "deleted a replica that the command did not name",
        }
        DATANODE_ACKNOWLEDGES_CURRENT_WRITER = "model/datanode-acknowledges-current-writer" {
            meaning: "a streamed packet is acknowledged only if its replica has the writer's \
                generation stamp and is not under recovery",
            violation: "acknowledged a packet of a fenced writer",
        }
        DATANODE_REPORTS_NEW_REPLICAS = "model/datanode-reports-new-replicas" {
            meaning: "an incremental block report stays queued for each NameNode until it succeeds \
                or the DataNode registers again",
            violation: "dropped an incremental block report",
        }
    }
}

invariant_table! {
    pub STATES: State {
        QJM_PROMISE_NEVER_RETREATS = "model/qjm-promise-never-retreats" {
            meaning: "a JournalNode's promised epoch never decreases",
            violation: "lowered its promised epoch",
        }
        QJM_RECOVERS_WHAT_IT_ASKED_FOR = "model/qjm-recovers-what-it-asked-for" {
            meaning: "recovery operates on the requested segment",
            violation: "recovered a segment other than the requested one",
        }
        QJM_EDITS_AT_THEIR_PLACE = "model/qjm-edits-at-their-place" {
            meaning: "each edit is stored at its transaction ID",
            violation: "stored an edit under the wrong txid",
        }
        QJM_BATCH_IN_ITS_SEGMENT = "model/qjm-batch-in-its-segment" {
            meaning: "a batch is appended to the intended segment",
            violation: "appended a batch of edits to the wrong segment",
        }
        QJM_REPLACES_NO_OPEN_FILE = "model/qjm-replaces-no-open-file" {
            meaning: "recovery does not replace a file that is open for writing",
            violation: "replaced a segment file that was open for writing",
        }
        QJM_RECOVERY_MEETS_NO_ASSERTION = "model/qjm-recovery-meets-no-assertion" {
            meaning: "`prepareRecovery` responses pass Hadoop's assertions, apart from the \
                committed-txid check",
            violation: "failed one of Hadoop's assertions on prepareRecovery",
        }
        NAMENODE_LOGS_ITS_CHANGES = "model/namenode-logs-its-changes" {
            meaning: "every namespace change is written to the edit log",
            violation: "changed the namespace without logging an edit",
        }
        PROMOTION_KEEPS_GOOD_COPIES = "model/promotion-keeps-good-copies" {
            meaning: "a failover does not mark a valid replica corrupt because of an old report",
            violation: "marked a valid replica corrupt during a failover",
        }
        PROMOTION_NEEDS_NO_DATANODE = "model/promotion-needs-no-datanode" {
            meaning: "a dead DataNode does not make a transition to active fail",
            violation: "could not become active because a DataNode was dead",
        }
    }
}

invariant_table! {
    pub RESPONSES: Client {
        HDFS_FLUSH_IS_VISIBLE = "model/hdfs-flush-is-visible" {
            meaning: "a new reader sees the data that `hflush` or `hsync` has flushed",
            violation: "opened a file again and missed a record that it had flushed",
        }
        HDFS_STREAM_KEEPS_ORDER = "model/hdfs-stream-keeps-order" {
            meaning: "a file holds the data in the order in which it was written, and only once",
            violation: "read a file whose records are repeated or out of order",
        }
    }
}
