//! The safe orders of changes to an ensemble.
//!
//! An election prefers the latest zxid, but only among the servers that take part. No step may
//! therefore let empty servers form a quorum.

use hadr_check::{Design, Procedure};

use crate::hdfs::procedures::{PLACES, moves_daemons};
use crate::procedures::{TOO_MANY, Usage, cites, has_role, is_oversized};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(&CHOOSE_ONE, &["voters/servers-ignored"]),
    Usage::new(&GROW_FROM_ONE, &["voters/servers-ignored"]).adding(&["zookeeper"]),
    Usage::new(&GROW_FROM_ONE, &["voters/zookeeper-without-spare", "failover/one-namenode"])
        .only_if(|design, _| sizes(design).any(|servers| servers == 1)),
    Usage::new(&ADD_OR_REMOVE, &["voters/zookeeper-without-spare"])
        .only_if(|design, _| sizes(design).any(|servers| servers == 2)),
    Usage::new(
        &ADD_OR_REMOVE,
        &["voters/zookeeper-even", "voters/oracle", "places/zookeeper-together"],
    ),
    Usage::new(&ADD_OR_REMOVE, TOO_MANY).only_if(|design, _| is_oversized(design, "zookeeper")),
    Usage::new(&ADD_OR_REMOVE, PLACES)
        .only_if(|design, finding| moves_daemons(finding) && has_role(design, "zookeeper")),
    Usage::new(&CHANGE_WEIGHTS, &["voters/one-outweighs-all"]),
    Usage::new(
        &LIST_SERVERS,
        &[
            "failover/zookeeper-unreachable",
            "failover/zookeeper-strangers",
            "failover/zookeeper-left-out",
            "hbase/one-zookeeper-server",
            "hiveserver2/no-zookeeper",
            "hiveserver2/one-zookeeper",
            "kafka/one-zookeeper-server",
            "routers/no-zookeeper-address",
            "yarn/one-zookeeper-server",
        ],
    ),
    Usage::new(&LIST_SERVERS, PLACES).only_if(|_, finding| !moves_daemons(finding)),
    Usage::new(&LIST_SERVERS, &["voters/listed-twice", "names/port-of-nobody"])
        .only_if(|design, finding| cites(design, finding, &["zookeeper"])),
];

const GROW_FROM_ONE: Procedure = Procedure {
    title: "grow ZooKeeper from one server to three",
    hazard: "Two empty ZooKeeper servers that start together can outvote the old one, which \
             erases its data.",
    steps: &[
        "Stop the old server, and back up its dataDir and dataLogDir. ZooKeeper is down until \
         step 3.",
        "In its zoo.cfg, list only two servers: itself as server.1, and one new server as \
         server.2. Set initLimit and syncLimit if they are missing. Write 1 to the file myid in \
         its dataDir, and start it.",
        "Start the second server with the same list, and with a dataDir that holds only a myid of \
         2. Wait until `zkServer.sh status` shows a leader and a follower, and check that the \
         second server has your znodes.",
        "Start the third server with a list of all three, and with a dataDir that holds only a \
         myid of 3. Wait until it is a follower.",
        "Add server.3 to the other two. Restart the follower, wait until it serves, and then \
         restart the former leader, which may not serve until then.",
        "List all three servers in the clients' connect strings.",
    ],
    tried_on: Some("ZooKeeper 3.8.4"),
};

const ADD_OR_REMOVE: Procedure = Procedure {
    title: "add, move or remove ZooKeeper servers",
    hazard: "Several changes at once can let ZooKeeper servers without the data form a quorum.",
    steps: &[
        "Back up the dataDir and dataLogDir of the leader. Change one server at a time; to move \
         one, add the new server before you remove the old. With reconfigEnabled, use `reconfig` \
         instead of the restarts below.",
        "To add a server, start it with a list of the present servers and itself, and with a \
         dataDir that holds only its myid. Wait until `zkServer.sh status` shows it as a \
         follower. To remove a server, stop it for good.",
        "Give the other servers the new list, without any oraclePath. Restart them one at a time \
         with the leader last, and wait each time until the restarted one serves.",
        "Update the clients' connect strings before the next change.",
    ],
    tried_on: None,
};

const CHOOSE_ONE: Procedure = Procedure {
    title: "join standalone ZooKeeper servers",
    hazard: "Standalone ZooKeeper servers hold different data, and an ensemble cannot merge it.",
    steps: &[
        "Stop all clients and servers, and back up every dataDir and dataLogDir.",
        "Choose the server whose znodes you keep, and empty the directories of the others.",
        "Grow the ensemble from that server. Before the clients start, recreate the znodes that \
         only the others had, such as the failover controllers' with `hdfs zkfc -formatZK`.",
    ],
    tried_on: None,
};

const CHANGE_WEIGHTS: Procedure = Procedure {
    title: "change ZooKeeper's groups or weights",
    hazard: "During a rolling restart, the old and the new weights can each give a quorum.",
    steps: &[
        "Stop the clients, and wait until `srvr` shows the same Zxid on every server.",
        "Stop all servers, and change every zoo.cfg.",
        "Start the servers, and then the clients.",
    ],
    tried_on: None,
};

const LIST_SERVERS: Procedure = Procedure {
    title: "change a ZooKeeper connect string",
    hazard: "A client that reaches another ensemble or chroot finds neither its data nor its \
             locks.",
    steps: &[
        "Check that every server to be listed belongs to the same ensemble: `zkServer.sh status` \
         must show one leader, and no standalone server.",
        "Change the list on every host, and keep any chroot.",
        "Restart the daemons that read it one at a time, with the active one last.",
    ],
    tried_on: None,
};

fn sizes(design: &Design<'_>) -> impl Iterator<Item = usize> {
    design.groups("zookeeper").into_iter().map(|(_, servers)| servers.len())
}
