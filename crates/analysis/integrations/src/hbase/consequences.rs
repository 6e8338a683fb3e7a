//! The delayed consequences of faults in HBase.

use hadr_runner::pending::{Consequence, Situation};

use crate::consequences::{lacks_ensemble, latest};
use crate::hdfs::consequences::failing_create;

/// An open WAL needs no NameNode. The daemon aborts when it cannot create the next one.
pub(crate) fn wal_roll(now: &Situation<'_>) -> Option<Consequence> {
    let daemons = now.exposed("hbase-regionserver").chain(now.exposed("hbase-master"));
    // A daemon without a session has been replaced.
    let daemons = daemons.filter(|daemon| !lacks_ensemble(now, "zookeeper", daemon));
    let delays = daemons.filter_map(|daemon| {
        Some(failing_create(now, daemon)? + daemon.config.get(hadr_hbase::keys::LOG_ROLL_PERIOD))
    });
    latest(delays, "HBase's next WAL roll, which fails without HDFS")
}
