//! HBase's directories in HDFS.

use hadr_core::engine::id::ProcessId;
use hadr_hdfs::api::client_namenode::FilePath;
use hadr_hdfs::hbase_directory as directory;

use crate::names::{RegionId, ServerName};

/// `WALs/SERVER`
pub(crate) const fn wals(server: ServerName) -> u64 {
    directory(0, server.0)
}

/// `WALs/SERVER-splitting`
pub(crate) const fn splitting(server: ServerName) -> u64 {
    directory(1, server.0)
}

/// A region's store files and recovered edits.
pub(super) fn region(cluster: ProcessId, region: RegionId) -> u64 {
    directory(2, u64::from(cluster.0) << RegionId::BITS | u64::from(region))
}

/// Has an entry for each directory in `MasterData/WALs`, since simulated paths have two levels.
pub(super) fn masters(cluster: ProcessId) -> u64 {
    directory(3, cluster.0.into())
}

/// `.tmp`
pub(super) const TEMPORARY: u64 = directory(4, 0);

/// `oldWALs`
pub(crate) fn archive(cluster: ProcessId) -> u64 {
    directory(5, cluster.0.into())
}

/// Where a server's WAL file is kept for replication once its regions no longer need it.
pub(crate) fn archived(cluster: ProcessId, server: ServerName, wal: u64) -> FilePath {
    FilePath { directory: archive(cluster), name: wal << ServerName::BITS | server.0 }
}
