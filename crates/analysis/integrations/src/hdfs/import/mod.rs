//! HDFS: its NameNodes, JournalNodes, ZKFCs, DataNodes and routers.

pub(crate) mod addresses;
pub(crate) mod consistency;
pub(crate) mod datanodes;
pub(crate) mod gaps;
pub(crate) mod routers;
pub(crate) mod topology;

pub(crate) const JOURNALNODE: &str = "journalnode";
pub(crate) const SECONDARY: &str = "secondary-namenode";
pub(crate) const FILER: &str = "filer";
