//! The invariants that the model of HBase checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        HBASE_ONE_SERVER_PER_REGION = "model/hbase-one-server-per-region" {
            meaning: "the HBase Master assigns a region only after its server has closed it or \
                expired",
            violation: "assigned a region that another server may still write",
        }
        HBASE_NO_REGION_ON_DEAD_SERVER = "model/hbase-no-region-on-dead-server" {
            meaning: "the HBase Master places no region on a server that it has expired",
            violation: "placed a region on a server that it had expired",
        }
        HBASE_SPLITS_BEFORE_ASSIGNMENT = "model/hbase-splits-before-assignment" {
            meaning: "the HBase Master assigns a dead server's regions only after its WALs are \
                split",
            violation: "continued a recovery before the WALs were split",
        }
        HBASE_FENCES_BEFORE_SPLIT = "model/hbase-fences-before-split" {
            meaning: "a WAL is split only after its directory was renamed and its lease recovery \
                requested",
            violation: "split a WAL without fencing its writer",
        }
        HBASE_RUNS_PROCEDURES_IN_ORDER = "model/hbase-runs-procedures-in-order" {
            meaning: "a RegionServer runs no procedure that is older than its last one for that \
                region",
            violation: "ran an outdated procedure for a region",
        }
    }
}
