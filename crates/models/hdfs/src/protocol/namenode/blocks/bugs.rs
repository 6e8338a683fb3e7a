//! Historic block management bugs, from Hadoop's HDFS-1623 branch (2011-2012) and later issues.

use hadr_core::protocol::{Bug, Difficulty};

use super::rules::Rules;

/// The bugs that can be injected. Each changes one rule, or several that would mask each other.
pub const BUGS: [Bug<Rules>; 7] = [
    Bug {
        name: "HDFS-1972",
        entry: "H23",
        difficulty: Difficulty::F1,
        meaning: "a new active NameNode deletes excess replicas while still counting replicas \
                  that the old active has invalidated",
        inject: |rules| rules.doubts_after_failover = false,
    },
    Bug {
        name: "HDFS-2742",
        entry: "H24",
        difficulty: Difficulty::F1,
        meaning: "a standby NameNode processes queued block reports only at promotion, after \
                  newer reports",
        inject: |rules| {
            rules.looks_at_each_edit = false;
            rules.newest_counts = false;
            rules.forgives_old_news = false;
        },
    },
    Bug {
        name: "HDFS-2753",
        entry: "H27",
        difficulty: Difficulty::F2,
        meaning: "a NameNode does not re-evaluate safe mode when edits change the block count",
        inject: |rules| rules.counts_after_edits = false,
    },
    Bug {
        name: "HDFS-6289",
        entry: "H26",
        difficulty: Difficulty::F2,
        meaning: "block reports from a dead DataNode stay queued and make the next transition to \
                  active fail",
        inject: |rules| rules.forgets_the_dead = false,
    },
    Bug {
        name: "HDFS-12914",
        entry: "H28",
        difficulty: Difficulty::F1,
        meaning: "a NameNode drops a full block report whose lease has expired, but the DataNode \
                  treats it as accepted",
        inject: |rules| rules.refuses_late_reports = false,
    },
    Bug {
        name: "HDFS-17453",
        entry: "H25",
        difficulty: Difficulty::F2,
        meaning: "a superseded block report stays queued on the standby NameNode and is applied \
                  at promotion",
        inject: |rules| rules.newest_counts = false,
    },
    Bug {
        name: "HDFS-17861",
        entry: "H33",
        difficulty: Difficulty::F2, // catalogued as F1, but from a guessed cause
        meaning: "lease recovery removes an empty last block without logging an edit when it \
                  cannot close the file; standbys cannot apply the later close",
        inject: |rules| rules.logs_removed_block = false,
    },
];
