//! The safe order of changes to Kudu's masters.
//!
//! Based on the migration to multiple masters with `kudu master add`.

use hadr_check::Procedure;

use crate::procedures::{TOO_MANY, Usage, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(&CHANGE_MASTERS, &["kudu/few-masters", "kudu/even-masters"]),
    Usage::new(&CHANGE_MASTERS, TOO_MANY)
        .only_if(|design, _| is_oversized(design, "kudu-master"))
        .adding(&["kudu-master"]),
];

const CHANGE_MASTERS: Procedure = Procedure {
    title: "add or remove Kudu masters",
    hazard: "Empty Kudu masters that start together can form a new catalog without any tables.",
    steps: &[
        "Check the cluster with `kudu cluster ksck MASTERS`. A single master must run with its \
         own address in --master_addresses.",
        "On one new host, run `kudu master add MASTERS NEW --fs_wal_dir=DIR --fs_data_dirs=DIRS`. \
         To remove a master, run `kudu master remove MASTERS OLD`.",
        "Update --master_addresses on all masters. Restart the present ones one at a time, and \
         start the new one. Repeat from step 2 for each further master.",
        "Update --tserver_master_addrs, and restart the tablet servers one at a time.",
        "Update the clients, and the property kudu.master_addresses of the Metastore's tables.",
    ],
    tried_on: None,
};
