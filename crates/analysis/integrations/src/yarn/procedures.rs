//! The safe orders of changes to the ResourceManagers.

use hadr_check::Procedure;

use crate::procedures::Usage;

pub(super) const USAGES: &[Usage] = &[Usage::new(
    &CHANGE_MANAGERS,
    &["yarn/ha-disabled", "yarn/ha-incomplete", "yarn/manual-failover", "yarn/same-host"],
)
.adding(&["resourcemanager"])];

const CHANGE_MANAGERS: Procedure = Procedure {
    title: "add or move a ResourceManager, or enable its failover",
    hazard: "A ResourceManager with the old settings takes no part in the election, so two can be \
             active.",
    steps: &[
        "Unless the ResourceManager already recovers from ZooKeeper, stop submissions and let the \
         applications finish, because they would be lost.",
        "Stop every ResourceManager.",
        "On every server and client, set the cluster ID, the ResourceManagers' IDs and hosts, \
         hadoop.zk.address, and recovery with ZKRMStateStore. Copy the scheduler's files to the \
         new host.",
        "Start the ResourceManagers, and check that `yarn rmadmin -getAllServiceState` shows one \
         active.",
        "Restart the NodeManagers one at a time, and then the clients, so that they know both \
         addresses.",
    ],
    tried_on: None,
};
