//! The invariants that the model of a site failover checks.

use hadr_core::invariant_table;

invariant_table! {
    pub ACTIONS: Action {
        SITE_FENCE_IS_CONFIRMED = "model/site-fence-is-confirmed" {
            meaning: "a `fence` step succeeds only when each server has confirmed its rule or is \
                stopped; `stop-writers` needs every confirmation",
            violation: "treated a site as closed before all its servers confirmed",
        }
        SITE_COPY_IS_COMPLETE = "model/site-copy-is-complete" {
            meaning: "a failback's `catch-up` or `verify` step succeeds only after a pass in which \
                every copy job succeeded",
            violation: "continued a failback although a copy job had not succeeded",
        }
        SITE_SWITCHOVER_LOSES_NOTHING = "model/site-switchover-loses-nothing" {
            meaning: "a failback promotes the original database only when the current primary is \
                read-only and has no further commits",
            violation: "promoted a database that could still miss commits",
        }
        SITE_LEASE_MOVES_WITH_MAJORITY = "model/site-lease-moves-with-majority" {
            meaning: "a site or database takes over a lease only when a majority of the arbiters \
                have confirmed it as the owner",
            violation: "took over a lease without a majority of the arbiters",
        }
        SITE_SERVES_WITH_LEASE = "model/site-serves-with-lease" {
            meaning: "a server accepts an application's request only with unexpired grants from a \
                majority of the arbiters",
            violation: "accepted a request without grants from a majority of arbiters",
        }
    }
}
