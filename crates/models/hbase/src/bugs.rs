//! Known HBase bugs, as changes to the protocol's rules.

use hadr_core::protocol::{Bug, Difficulty};

#[derive(Clone, Copy, Debug)]
pub(crate) struct Rules {
    /// A dead RegionServer's WAL directory is renamed before it is listed.
    pub(crate) renames_wal_directory: bool,
    /// A crash procedure assigns only the regions that are still on its server.
    pub(crate) rechecks_location: bool,
    /// A report from an expired server is answered with `YouAreDeadException`.
    pub(crate) rejects_late_reports: bool,
}

impl Rules {
    pub(crate) const CORRECT: Rules =
        Rules { renames_wal_directory: true, rechecks_location: true, rejects_late_reports: true };
}

pub(crate) const BUGS: [Bug<Rules>; 3] = [
    Bug {
        name: "HBASE-2312",
        entry: "B01",
        difficulty: Difficulty::F1,
        meaning: "an expired RegionServer can roll to a new WAL file, which is never split",
        inject: |rules| rules.renames_wal_directory = false,
    },
    Bug {
        name: "HBASE-23594",
        entry: "B02",
        difficulty: Difficulty::F2,
        meaning: "a crash procedure assigns a region that has already moved",
        inject: |rules| rules.rechecks_location = false,
    },
    Bug {
        name: "HBASE-28366",
        entry: "B03",
        difficulty: Difficulty::F2,
        meaning: "a late report puts an expired RegionServer back among the online servers",
        inject: |rules| rules.rejects_late_reports = false,
    },
];
