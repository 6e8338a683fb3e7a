//! The kinds of the daemons' timers, and their names on a critical path.

use hadr_core::engine::Tag;

pub(crate) const START: u32 = 1;
pub(crate) const REPORT: u32 = 2;
pub(crate) const REPORT_RETRY: u32 = 3;
pub(crate) const WAIT_TIMEOUT: u32 = 4;
pub(crate) const WAIT_INTERVAL: u32 = 5;
pub(crate) const ASSIGN: u32 = 6;
pub(crate) const DISPATCH: u32 = 7;
pub(crate) const BALANCE: u32 = 8;
pub(crate) const JOB_WORK: u32 = 9;
pub(crate) const JOB_RETRY: u32 = 10;
pub(crate) const WAL_ROLL: u32 = 11;
pub(crate) const WAL_CHECK: u32 = 12;
pub(crate) const WAL_TIMEOUT: u32 = 13;
pub(crate) const READER_SLEEP: u32 = 14;
pub(crate) const SHIPPER_SLEEP: u32 = 15;
pub(crate) const CLAIM: u32 = 16;
pub(crate) const CLEAN: u32 = 17;
pub(crate) const CLEARER_START: u32 = 18;
pub(crate) const CLEARER_TIMEOUT: u32 = 19;
// The first kinds of embedded libraries. Those of the HDFS client start at 0x100.
pub(crate) const RPC: u32 = 0x20;
pub(crate) const ZOOKEEPER: u32 = 0x30;
pub(crate) const CLIENT: u32 = 0x40;
/// Each replication peer has `KINDS_PER_PEER` kinds from here on.
pub(crate) const PEERS: u32 = 0x1000;
pub(crate) const KINDS_PER_PEER: u32 = 0x10;

pub(crate) const fn name(tag: Tag) -> &'static str {
    match tag.kind {
        START => "hbase start",
        REPORT => "hbase.regionserver.msginterval",
        REPORT_RETRY => "report retry",
        WAIT_TIMEOUT => "hbase.master.wait.on.regionservers.timeout",
        WAIT_INTERVAL => "hbase.master.wait.on.regionservers.interval",
        ASSIGN => "assignment queue wait",
        DISPATCH => "procedure dispatch delay",
        BALANCE => "hbase.balancer.period",
        JOB_WORK => "WAL and region processing",
        JOB_RETRY => "pause after an HDFS error",
        WAL_ROLL => "WAL roll timer",
        WAL_CHECK => "WAL replication check",
        WAL_TIMEOUT => "hbase.regionserver.wal.sync.timeout",
        READER_SLEEP => "replication reader pause",
        SHIPPER_SLEEP => "replication shipper pause",
        CLAIM => "replication.sleep.before.failover",
        CLEAN => "hbase.master.cleaner.interval",
        CLEARER_START => "znode deletion by the start script",
        CLEARER_TIMEOUT => "start script timeout",
        _ => "timer",
    }
}
