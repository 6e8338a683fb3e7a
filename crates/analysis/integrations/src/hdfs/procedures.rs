//! The safe orders of changes to NameNodes, JournalNodes and routers.
//!
//! Based on Hadoop's guide "HDFS High Availability Using the Quorum Journal Manager", and on
//! `DFSZKFailoverController.dataToTarget`, which rejects a stored address that differs from its
//! own.

use hadr_check::{Finding, Procedure};

use crate::procedures::{ADD_STATELESS_SERVER, TOO_MANY, Usage, cites, has_role, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(&ADD_STANDBY, &["failover/one-namenode"]).adding(&["namenode"]),
    Usage::new(&AUTOMATE_FAILOVER, &["failover/manual"]),
    Usage::new(
        &CHANGE_JOURNALS,
        &["voters/journals-without-spare", "voters/journals-even", "tenants/shared-journalnodes"],
    )
    .adding(&["journalnode"]),
    Usage::new(&CHANGE_JOURNALS, TOO_MANY).only_if(|design, _| is_oversized(design, "journalnode")),
    Usage::new(&CHANGE_JOURNALS, &["voters/listed-twice"])
        .only_if(|design, finding| cites(design, finding, &["shared.edits"])),
    Usage::new(&CHANGE_JOURNALS, PLACES)
        .only_if(|design, finding| moves_daemons(finding) && has_role(design, "journalnode")),
    Usage::new(&LEAVE_DIRECTORY, &["disks/shared-directory"]).adding(&["filer"]),
    Usage::new(&LEAVE_DIRECTORY, PLACES)
        .only_if(|design, finding| moves_daemons(finding) && has_role(design, "filer")),
    Usage::new(&CHANGE_ADDRESS, PLACES).only_if(|_, finding| moves_daemons(finding)),
    Usage::new(
        &CHANGE_ADDRESS,
        &[
            "names/port-taken",
            "names/one-namenode-two-hosts",
            "failover/two-locks",
            "kerberos/znodes-locked",
            "kerberos/znodes-open",
        ],
    ),
    // An address that was ignored takes effect with the fix.
    Usage::new(&CHANGE_ADDRESS, &["names/suffix-of-nobody", "keys/misspelt"]).only_if(
        |design, finding| {
            has_role(design, "zkfc")
                && ["rpc-address", "zkfc.port"].iter().any(|key| finding.instead.contains(key))
        },
    ),
    Usage::new(&NAME_THE_NAMESERVICE, &["clients/one-namenode", "clients/path-to-one-namenode"]),
    Usage::new(&ADD_STATELESS_SERVER, &["routers/single-router"]).adding(&["router"]),
    Usage::new(&CHANGE_STATE_STORE, &["routers/local-state-store"]),
];

const ADD_STANDBY: Procedure = Procedure {
    title: "give the NameNode a standby",
    hazard: "Formatting a NameNode erases its namespace, so never run `hdfs namenode -format` \
             here.",
    steps: &[
        "Stop the applications. Run `hdfs dfsadmin -safemode enter` and `hdfs dfsadmin \
         -saveNamespace`.",
        "Stop the NameNode, the DataNodes and any Secondary NameNode, which is no longer needed. \
         Back up dfs.namenode.name.dir.",
        "On every server and client, define the nameservice with both NameNodes, the \
         JournalNodes, the failover proxy provider, fencing, automatic failover and \
         ha.zookeeper.quorum. Name the nameservice in fs.defaultFS and in paths such as \
         hbase.rootdir. Keep all data directories.",
        "Start three JournalNodes with empty directories. ZooKeeper must be running.",
        "On the old NameNode's host, run `hdfs namenode -initializeSharedEdits` and `hdfs zkfc \
         -formatZK`. Start that NameNode.",
        "On the new NameNode's host, run `hdfs namenode -bootstrapStandby`. Start that NameNode.",
        "Start the DataNodes, and a ZKFC beside each NameNode.",
        "Start the applications once `hdfs haadmin -getAllServiceState` shows an active and a \
         standby, and `hdfs fsck /` reports a healthy file system.",
    ],
    tried_on: Some("Hadoop 3.4.1"),
};

const AUTOMATE_FAILOVER: Procedure = Procedure {
    title: "enable automatic failover",
    hazard: "Automatic failover cannot be enabled with a rolling restart.",
    steps: &[
        "Stop the applications, and then the NameNodes.",
        "Change the settings on every NameNode host, and run `hdfs zkfc -formatZK` on one.",
        "Start the NameNodes, and a ZKFC beside each.",
    ],
    tried_on: None,
};

const CHANGE_JOURNALS: Procedure = Procedure {
    title: "add, move or remove JournalNodes",
    hazard: "An empty JournalNode accepts no edits, and formatting the JournalNodes erases \
             theirs.",
    steps: &[
        "Stop the applications. Run `hdfs dfsadmin -safemode enter` and `hdfs dfsadmin \
         -saveNamespace`.",
        "Stop the ZKFCs, the NameNodes and then the JournalNodes. Back up their directories.",
        "Copy the nameservice's folder in dfs.journalnode.edits.dir from the JournalNode with the \
         latest edits to each new one.",
        "Change dfs.namenode.shared.edits.dir on every host, and keep the journal ID at its end.",
        "Start the listed JournalNodes, the NameNodes and then the ZKFCs.",
    ],
    tried_on: None,
};

const LEAVE_DIRECTORY: Procedure = Procedure {
    title: "replace a shared edits directory with JournalNodes",
    hazard: "New JournalNodes lack the edits that only the shared directory holds.",
    steps: &[
        "Stop the applications. Run `hdfs dfsadmin -safemode enter` and `hdfs dfsadmin \
         -saveNamespace`, and note which NameNode is active.",
        "Stop the ZKFCs and the NameNodes. Back up their directories and the shared one.",
        "Change dfs.namenode.shared.edits.dir on every host, and start three JournalNodes with \
         empty directories.",
        "On the NameNode that was active, run `hdfs namenode -initializeSharedEdits`, and start \
         it.",
        "On the other, run `hdfs namenode -bootstrapStandby`. Start it, and then the ZKFCs.",
    ],
    tried_on: None,
};

const CHANGE_ADDRESS: Procedure = Procedure {
    title: "change a NameNode's host, port or election znode",
    hazard: "ZooKeeper stores the last active NameNode's address. If that changes, both NameNodes \
             can stay standbys.",
    steps: &[
        "Stop the applications, the ZKFCs and then the NameNodes.",
        "Change the settings on every server and client. If a NameNode moves, copy its name and \
         edits directories to the new host, and disable the old daemons.",
        "While no ZKFC runs, run `hdfs zkfc -formatZK` on one NameNode host.",
        "Start the NameNodes and the ZKFCs. If an address has changed, restart the DataNodes.",
    ],
    tried_on: None,
};

const NAME_THE_NAMESERVICE: Procedure = Procedure {
    title: "point a service at the nameservice",
    hazard: "Paths that a service has already stored keep the old NameNode's address.",
    steps: &[
        "Check that the service's hosts have the nameservice's settings: `hdfs dfs -ls \
         hdfs://NAMESERVICE/` must work there.",
        "Let its jobs finish, and stop the service cleanly.",
        "Replace only the host and port with the nameservice, on all its hosts, and start it.",
    ],
    tried_on: None,
};

const CHANGE_STATE_STORE: Procedure = Procedure {
    title: "change the routers' state store",
    hazard: "A new state store has an empty mount table.",
    steps: &[
        "Save the output of `hdfs dfsrouteradmin -ls -d` from every router.",
        "Take one router out of use, restart it with the new store, and recreate the mount points \
         with `hdfs dfsrouteradmin -add`.",
        "Return it to use, and restart the other routers with the new store, one at a time.",
    ],
    tried_on: None,
};

/// The rules about a failure domain whose loss stops HDFS.
pub(crate) const PLACES: &[&str] = &[
    "places/one-host",
    "places/one-rack",
    "places/one-site",
    "places/one-region",
    "places/one-domain",
];

/// Whether a finding of one of [`PLACES`] is about the placement. Otherwise its fix is a setting,
/// which completes the ZKFCs' connect string.
pub(crate) fn moves_daemons(finding: &Finding) -> bool {
    !finding.instead.contains(" = ")
}
