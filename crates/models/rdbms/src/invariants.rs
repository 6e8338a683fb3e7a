//! The invariants that the model of the databases and their failover managers checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        DATABASE_COMMIT_IS_DURABLE = "model/database-commit-is-durable" {
            meaning: "a database acknowledges a commit only after flushing it, unless \
                `synchronous_commit` is off",
            violation: "acknowledged a commit before flushing it",
        }
        DATABASE_COMMIT_WAITS_FOR_REPLICA = "model/database-commit-waits-for-replica" {
            meaning: "a commit is acknowledged only after its synchronous standbys or a semi-sync \
                replica have it; a semi-sync timeout or a promotion suspends the latter",
            violation: "acknowledged a commit that no required replica had",
        }
        DATABASE_WRITES_ONLY_AS_PRIMARY = "model/database-writes-only-as-primary" {
            meaning: "a read-only server commits no client's transaction",
            violation: "committed a transaction while it was read-only",
        }
        DATABASE_APPLIES_BEFORE_PROMOTION = "model/database-applies-before-promotion" {
            meaning: "a promoted replica accepts writes only after applying its relay log",
            violation: "accepted writes before applying its relay log",
        }
        DATABASE_REPLICA_MATCHES_SOURCE = "model/database-replica-matches-source" {
            meaning: "a source streams only to a replica whose last transaction is in its own log",
            violation: "streamed its log to a replica that has diverged",
        }
        ORCHESTRATOR_CONFIRMS_DEAD_PRIMARY = "model/orchestrator-confirms-dead-primary" {
            meaning: "Orchestrator replaces a primary only if neither it nor a replica reaches \
                that server",
            violation: "replaced a primary that was still reachable",
        }
        ORCHESTRATOR_PROMOTES_LATEST_REPLICA = "model/orchestrator-promotes-latest-replica" {
            meaning: "Orchestrator promotes the most advanced of the eligible replicas that it \
                reaches",
            violation: "promoted a replica that is behind another",
        }
        MHA_CONFIRMS_DEAD_PRIMARY = "model/mha-confirms-dead-primary" {
            meaning: "MHA fails over only after each secondary check host has failed to reach the \
                primary",
            violation: "failed over without its secondary checks",
        }
        MHA_FENCES_BEFORE_PROMOTION = "model/mha-fences-before-promotion" {
            meaning: "with a `shutdown_script`, MHA stops the old primary before a promotion",
            violation: "promoted a replica without fencing the old primary",
        }
        MHA_CATCHES_UP_BEFORE_PROMOTION = "model/mha-catches-up-before-promotion" {
            meaning: "MHA promotes a lagging replica only after requesting the missing \
                transactions from the latest one",
            violation: "promoted a replica without catching it up",
        }
        GROUP_COMMIT_HAS_QUORUM = "model/group-commit-has-quorum" {
            meaning: "a Group Replication member decides only what a majority of its view has \
                accepted",
            violation: "decided an entry that no majority had accepted",
        }
        GROUP_KEEPS_ITS_PROMISE = "model/group-keeps-its-promise" {
            meaning: "a member neither promises nor accepts a ballot below one that it has \
                promised",
            violation: "accepted a ballot below the one that it had promised",
        }
        GROUP_TAKEOVER_HAS_QUORUM = "model/group-takeover-has-quorum" {
            meaning: "a member takes over as proposer only with promises from a majority",
            violation: "took over without promises from a majority",
        }
        GROUP_ADOPTS_LATEST_LOG = "model/group-adopts-latest-log" {
            meaning: "a takeover proposes the whole of the latest log among the promises",
            violation: "dropped entries that a promise had reported",
        }
        PATRONI_PROMOTES_WITH_LOCK = "model/patroni-promotes-with-lock" {
            meaning: "Patroni promotes its server only in a session that holds the leader lock",
            violation: "promoted its server without the leader lock",
        }
        PATRONI_DEMOTES_WITHOUT_LOCK = "model/patroni-demotes-without-lock" {
            meaning: "Patroni stops a primary in the cycle in which it finds another leader or \
                loses the DCS, unless `failsafe_mode` keeps it",
            violation: "kept its primary running without the leader lock",
        }
        PATRONI_PROMOTES_SYNC_STANDBY = "model/patroni-promotes-sync-standby" {
            meaning: "in synchronous mode, a replica requests the lock only if the sync key names \
                it",
            violation: "requested the lock for an asynchronous standby",
        }
        PATRONI_NAMES_READY_STANDBY = "model/patroni-names-ready-standby" {
            meaning: "the sync key names a standby only after it has caught up",
            violation: "named a lagging standby as synchronous",
        }
    }
}

invariant_table! {
    pub STATES: State {
        PATRONI_ONE_PRIMARY = "model/patroni-one-primary" {
            meaning: "with asynchronous replication, a standby is not promoted while it streams \
                from a running primary",
            violation: "was promoted while the old primary still accepted writes",
        }
    }
}
