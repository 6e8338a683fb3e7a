//! Keys of HDFS: what an operator may say about its high availability.
//!
//! Here: the tables of journal, NameNode, failover and client, under one roof.
//! Never here: keys of the IPC library (`clients::hadoop_ipc_keys`).
//! Modelled on: Hadoop `DFSConfigKeys`; one table per daemon that reads it.

pub mod client;
pub mod datanode;
pub mod failover;
pub mod journal;
pub mod namenode;

pub use self::{client::*, datanode::*, failover::*, journal::*, namenode::*};
pub use crate::clients::hadoop_ipc_keys::{HADOOP_3_3, HADOOP_3_4, HADOOP_3_4_MENDED};

use crate::engine::config::{Config, Key, KeySpec};

const TABLES: [&[&dyn Key]; 11] = [
    journal::ALL,
    namenode::ALL,
    failover::ALL,
    client::ALL,
    datanode::ALL,
    super::journalnode::options::ALL,
    super::namenode::costs::ALL,
    super::secondary_backup::ALL,
    super::distcp::ALL,
    super::dual_ingest::ALL,
    super::snapshot_policy::ALL,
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

/// Every row of HDFS, table by table.
pub const ALL: &[&dyn Key] = &joined();

/// A count that is fixed in 3.3, at what has become its key's stock value.
pub(super) fn since_3_4(config: &Config, key: &KeySpec<u64>) -> u64 {
    match config.profile() == HADOOP_3_3 {
        true => Config::stock(HADOOP_3_4).get(key),
        false => config.get(key),
    }
}
