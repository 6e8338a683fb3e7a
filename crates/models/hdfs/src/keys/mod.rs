//! All HDFS configuration keys, with one table per component. IPC keys are in `hadoop_ipc_keys`.
//!
//! Upstream: Hadoop `DFSConfigKeys`.

pub mod client;
pub mod datanode;
pub mod failover;
pub(crate) mod heap;
pub mod journal;
pub mod namenode;
pub mod security;
pub(crate) mod snapshots;

use hadr_core::engine::config::{Config, Key, KeySpec};
pub use hadr_core::rpc::hadoop_ipc_keys::{HADOOP_3_3, HADOOP_3_4, HADOOP_3_4_PATCHED};

pub use self::client::*;
pub use self::datanode::*;
pub use self::failover::*;
pub use self::journal::*;
pub use self::namenode::*;

const TABLES: [&[&dyn Key]; 17] = [
    journal::ALL,
    namenode::ALL,
    heap::ALL,
    failover::ALL,
    client::ALL,
    datanode::ALL,
    security::ALL,
    snapshots::ALL,
    super::journalnode::options::ALL,
    super::namenode::costs::ALL,
    super::secondary_backup::ALL,
    super::distcp::ALL,
    super::distcp::filters::ALL,
    super::dual_ingest::ALL,
    super::snapshot_policy::ALL,
    super::streaming::roles::ALL,
    super::router::keys::ALL,
];

const ROWS: usize = {
    let (mut rows, mut table) = (0, 0);
    while table < TABLES.len() {
        rows += TABLES[table].len();
        table += 1;
    }
    rows
};

const fn joined() -> [&'static dyn Key; ROWS] {
    let mut rows: [&dyn Key; ROWS] = [journal::ALL[0]; ROWS];
    let (mut table, mut filled) = (0, 0);
    while table < TABLES.len() {
        let mut row = 0;
        while row < TABLES[table].len() {
            rows[filled] = TABLES[table][row];
            filled += 1;
            row += 1;
        }
        table += 1;
    }
    rows
}

/// Every HDFS key.
pub const ALL: &[&dyn Key] = &joined();

/// Reads a key introduced in 3.4. In 3.3 the value is hard-coded to the key's default.
pub(super) fn since_3_4(config: &Config, key: &KeySpec<u64>) -> u64 {
    match config.profile() == HADOOP_3_3 {
        true => Config::defaults(HADOOP_3_4).get(key),
        false => config.get(key),
    }
}
