//! Known database failover bugs, from GitHub incident reports and MySQL bug reports.
//!
//! They apply to any primary and failover manager. They are injected under Patroni, where the
//! correct rules lose no data.

use hadr_core::engine::time::SimDuration;
use hadr_core::protocol::{Bug, Difficulty};

use super::rules::Rules;

/// The injectable bugs. Each changes one rule, or several that formed one design decision.
pub const BUGS: [Bug<Rules>; 4] = [
    Bug {
        name: "GITHUB-2018-10",
        entry: "M01",
        difficulty: Difficulty::F1,
        meaning: "replication is asynchronous, any replica can be promoted, and a partitioned \
                  primary keeps accepting writes",
        inject: |rules| {
            rules.patience = Some(SimDuration::ZERO);
            rules.fences_itself = false;
            rules.asks_who_has_all = false;
        },
    },
    Bug {
        name: "GITHUB-2012-09",
        entry: "M02",
        difficulty: Difficulty::F1,
        meaning: "a slow primary is declared dead, and so is its successor, whose cache is cold",
        inject: |rules| rules.health_max = Some(SimDuration::from_millis(2)),
    },
    Bug {
        name: "MYSQL-99370",
        entry: "M03",
        difficulty: Difficulty::F2,
        meaning: "a failed primary keeps its unreplicated commits and replicates from the new \
                  primary on top of them",
        inject: |rules| rules.compares_histories = false,
    },
    Bug {
        name: "SEMI-SYNC-TIMEOUT",
        entry: "M04",
        difficulty: Difficulty::F2,
        meaning: "a commit silently stops waiting for its replica after 1 s",
        inject: |rules| rules.patience = Some(SimDuration::from_secs(1)),
    },
];
