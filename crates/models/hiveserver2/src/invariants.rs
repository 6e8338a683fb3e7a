//! The invariants that the model of HiveServer2 checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        HIVESERVER2_LEADS_WITH_FIRST_ZNODE = "model/hiveserver2-leads-with-first-znode" {
            meaning: "a HiveServer2 leads only if its current session owns the oldest znode",
            violation: "became leader without owning the oldest znode",
        }
        HIVESERVER2_LEADS_WHILE_CONNECTED = "model/hiveserver2-leads-while-connected" {
            meaning: "a HiveServer2 leads only while it is connected to ZooKeeper",
            violation: "kept leading without a connection to ZooKeeper",
        }
        HIVESERVER2_SERVES_WHILE_LEADER = "model/hiveserver2-serves-while-leader" {
            meaning: "a passive HiveServer2 has no client sessions",
            violation: "had a client session while it was passive",
        }
    }
}
