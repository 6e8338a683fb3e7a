//! The safe orders of changes to the database servers.

use hadr_check::Procedure;

use crate::procedures::{TOO_MANY, Usage, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(&ADD_REPLICA, &["statements/one-database"]).adding(&["database", "postgresql"]),
    Usage::new(&ADD_MANAGER, &["statements/one-database", "statements/manual-promotion"]),
    Usage::new(&CHANGE_GROUP, &["statements/even-group"]),
    Usage::new(&CHANGE_GROUP, TOO_MANY).only_if(|design, _| is_oversized(design, "database")),
    Usage::new(&LEAVE_DERBY, &["statements/embedded-derby"]),
    Usage::new(&CHANGE_URL, &["statements/successor-not-in-address"]),
];

const ADD_REPLICA: Procedure = Procedure {
    title: "add a database replica",
    hazard: "A replica that does not start from a copy of the primary lacks its older data.",
    steps: &[
        "Prepare the primary: a replication user and, for MySQL or MariaDB, the binary log, GTIDs \
         and a server_id of its own.",
        "Fill the new server from a consistent backup of the primary, such as one by \
         `pg_basebackup -R` or `mariabackup`. Under Patroni, start it with an empty data \
         directory instead.",
        "Start it read-only and with a server_id of its own, replicate from the position of the \
         backup, and wait until it has caught up.",
        "Only then make commits wait for it, because they would block without a replica.",
    ],
    tried_on: None,
};

const ADD_MANAGER: Procedure = Procedure {
    title: "automate the failover of a database",
    hazard: "After a promotion, an old primary that returns can still accept writes.",
    steps: &[
        "Make every server start read-only, and set up the fencing of a failed primary.",
        "Point the Metastores at an address that follows the primary, and restart them one at a \
         time.",
        "Start the failover manager without automatic recovery, and try a planned switchover.",
        "Enable automatic recovery.",
    ],
    tried_on: None,
};

const CHANGE_GROUP: Procedure = Procedure {
    title: "add or remove a member of a database group",
    hazard: "A member that bootstraps forms a second group, whose writes diverge.",
    steps: &[
        "Back up the database, and check that every member is in sync.",
        "Change one member at a time. Start a new member with the addresses of the present ones, \
         and never bootstrap it. Shut a leaving member down cleanly, so that it no longer counts \
         for the quorum.",
        "Wait until all members are in sync. Then update the members' address lists and the load \
         balancers.",
    ],
    tried_on: None,
};

const LEAVE_DERBY: Procedure = Procedure {
    title: "move the Metastore out of Derby",
    hazard: "With only a new URL, the Metastore starts without any of its tables.",
    steps: &[
        "Stop Hive, and back up the folder metastore_db.",
        "Create the schema of the same Hive release in the new database with `schematool \
         -initSchema`.",
        "Copy the rows of every table, including the sequences, and compare their counts.",
        "Change the URL and the driver, run `schematool -validate`, and start the Metastore.",
    ],
    tried_on: None,
};

const CHANGE_URL: Procedure = Procedure {
    title: "change the Metastores' JDBC URL",
    hazard: "A URL that can reach a replica makes writes fail or diverge.",
    steps: &[
        "Connect with the new URL from a Metastore host, and check that you reach the primary.",
        "Change the URL and restart the Metastores, one at a time.",
    ],
    tried_on: None,
};
