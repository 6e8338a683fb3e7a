//! The invariants that the model of Impala checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        STATESTORED_PUBLISHES_WHILE_ACTIVE = "model/statestored-publishes-while-active" {
            meaning: "a standby statestored sends subscribers only heartbeats",
            violation: "sent an update while it was standby",
        }
        STATESTORED_WAITS_FOR_HEARTBEATS = "model/statestored-waits-for-heartbeats" {
            meaning: "a subscriber is marked as failed only after the configured number of \
                consecutive missed heartbeats",
            violation: "marked a subscriber as failed too early",
        }
        SUBSCRIBER_FOLLOWS_ACTIVE = "model/subscriber-follows-active" {
            meaning: "an Impala daemon applies updates only from its current registration with the \
                active statestored, and no older catalogd election",
            violation: "applied an outdated update, or one from a standby",
        }
    }
}

invariant_table! {
    pub STATES: State {
        CATALOGD_SERVES_WHILE_ACTIVE = "model/catalogd-serves-while-active" {
            meaning: "a catalogd executes requests only while it is active and its catalog is \
                ready",
            violation: "executed a request while it was standby or not ready",
        }
        STATESTOREDS_DO_NOT_BOTH_GIVE_WAY = "model/statestoreds-do-not-both-give-way" {
            meaning: "two negotiating statestoreds do not both yield the active role",
            violation: "and its peer both yielded the active role",
        }
    }
}
