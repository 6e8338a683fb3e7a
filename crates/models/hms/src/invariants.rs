//! The invariants that the model of the Hive Metastore checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        METASTORE_LOCKS_BEFORE_UPDATE = "model/metastore-locks-before-update" {
            meaning: "a Metastore locks a sequence, transaction or compaction row before updating \
                it",
            violation: "updated a shared row without locking it",
        }
        METASTORE_COMMITS_BEFORE_SUCCESS = "model/metastore-commits-before-success" {
            meaning: "a call succeeds only after its writes have committed",
            violation: "reported success for an uncommitted write",
        }
        METASTORE_LOGS_ITS_CHANGES = "model/metastore-logs-its-changes" {
            meaning: "a successful call writes a notification event if and only if it changes a \
                table",
            violation: "wrote only one of a table change and its event",
        }
        METASTORE_GRANTS_FREE_LOCKS = "model/metastore-grants-free-locks" {
            meaning: "a Hive lock is granted only if its table has no older lock",
            violation: "granted a lock while an older one existed",
        }
        METASTORE_ENDS_TRANSACTIONS_ONCE = "model/metastore-ends-transactions-once" {
            meaning: "an ended Hive transaction never changes, and an aborted one cannot commit",
            violation: "changed the outcome of an ended transaction",
        }
        HOUSEKEEPING_NEEDS_LEADERSHIP = "model/housekeeping-needs-leadership" {
            meaning: "only the housekeeping leader starts housekeeping or initiates compactions",
            violation: "ran a housekeeping task without being the leader",
        }
    }
}
