//! The invariants that the model of YARN checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        RESOURCEMANAGER_NEEDS_ZOOKEEPER = "model/resourcemanager-needs-zookeeper" {
            meaning: "a ResourceManager is not active two session timeouts after its embedded \
                elector lost ZooKeeper",
            violation: "stayed active long after it had lost ZooKeeper",
        }
        RESOURCEMANAGER_FAILS_TO_STANDBY = "model/resourcemanager-fails-to-standby" {
            meaning: "a ResourceManager that reports a failed transition is not active",
            violation: "stayed active after reporting a failed transition",
        }
        RESOURCEMANAGER_RETRIES_PROMOTION = "model/resourcemanager-retries-promotion" {
            meaning: "a transition to active fails only on an error of the store or the \
                configuration",
            violation: "could not become active, although nothing failed",
        }
        RESOURCEMANAGER_STOPS_WHEN_FENCED = "model/resourcemanager-stops-when-fenced" {
            meaning: "with HA, a ResourceManager starts its transition to standby when a store \
                operation fails",
            violation: "stayed active after its state store failed",
        }
        RESOURCEMANAGER_SERVES_LATEST_ATTEMPT = "model/resourcemanager-serves-latest-attempt" {
            meaning: "a ResourceManager serves only the ApplicationMaster of an application's \
                latest attempt",
            violation: "served a replaced ApplicationMaster",
        }
        NODEMANAGER_STARTS_CURRENT_CONTAINERS = "model/nodemanager-starts-current-containers" {
            meaning: "a NodeManager starts only containers of the ResourceManager with which it is \
                registered",
            violation: "started a container of an earlier ResourceManager",
        }
    }
}

invariant_table! {
    pub RESPONSES: Client {
        YARN_APPLICATION_ID_IS_NEW = "model/yarn-application-id-is-new" {
            meaning: "each application gets a new ID",
            violation: "was given an application ID for the second time",
        }
        YARN_KEEPS_FINAL_STATE = "model/yarn-keeps-final-state" {
            meaning: "an application that has ended keeps its final state, and is not run again",
            violation: "was told another state for an application that had ended",
        }
    }
}
