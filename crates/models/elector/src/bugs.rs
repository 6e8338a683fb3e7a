//! Historic ZKFC and haadmin bugs, from Hadoop's HDFS-3042 branch (2012) and later issues.

use hadr_core::protocol::{Bug, Difficulty};

use super::rules::Rules;

/// The bugs that can be injected. Each changes one rule, or two that were fixed together.
pub const BUGS: [Bug<Rules>; 6] = [
    Bug {
        name: "HADOOP-8212",
        entry: "H38",
        difficulty: Difficulty::F2,
        meaning: "a ZKFC handles a callback from an expired ZooKeeper session as if it came from \
                  the new session, and exits",
        inject: |rules| {
            rules.knows_clients_apart = false;
            rules.outlives_sessions = false;
        },
    },
    Bug {
        name: "HADOOP-8721",
        entry: "H41",
        difficulty: Difficulty::F1,
        meaning: "a ZKFC retries graceful fencing 45 times against an unreachable host before it \
                  runs the fencing methods",
        inject: |rules| rules.asks_briefly = false,
    },
    Bug {
        name: "HADOOP-9220",
        entry: "H40",
        difficulty: Difficulty::F1,
        meaning: "a ZKFC that joins the election twice finds its own lock and demotes its NameNode",
        inject: |rules| rules.joins_once = false,
    },
    Bug {
        name: "HADOOP-9459",
        entry: "H39",
        difficulty: Difficulty::F2,
        meaning: "after session expiry, a ZKFC joins the election before its NameNode has ever \
                  been healthy, and writes an empty breadcrumb znode",
        inject: |rules| rules.joins_with_data = false,
    },
    Bug {
        name: "HADOOP-10251",
        entry: "H37",
        difficulty: Difficulty::F2,
        meaning: "the ZKFC that holds the lock does not detect that its NameNode was transitioned \
                  to standby externally",
        inject: |rules| rules.verifies_role = false,
    },
    Bug {
        name: "HDFS-2949",
        entry: "H42",
        difficulty: Difficulty::F1,
        meaning: "haadmin makes a NameNode active without checking whether another one is already \
                  active",
        inject: |rules| rules.asks_others = false,
    },
];
