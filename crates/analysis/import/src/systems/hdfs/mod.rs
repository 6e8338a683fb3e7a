//! HDFS: its NameNodes, JournalNodes, ZKFCs, DataNodes and routers.

pub(crate) mod addresses;
pub(crate) mod consistency;
pub(crate) mod datanodes;
pub(crate) mod gaps;
pub(crate) mod routers;
pub(crate) mod topology;

pub(crate) const NAMENODE: &str = "namenode";
pub(crate) const JOURNALNODE: &str = "journalnode";
pub(crate) const ZKFC: &str = "zkfc";
pub(crate) const SECONDARY: &str = "secondary-namenode";
pub(crate) const FILER: &str = "filer";

pub(crate) const SHARED_EDITS: &str = "dfs.namenode.shared.edits.dir";
pub(crate) const RPC: &str = "dfs.namenode.rpc-address";
