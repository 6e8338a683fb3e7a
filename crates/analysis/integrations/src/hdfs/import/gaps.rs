//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::{Numbered, Single};
use hadr_import::inventory::gaps::{Gap, all, beside, companion};

/// Hadoop's documentation requires three.
pub(crate) const JOURNALNODES: Gap = all(3, Numbered("unknown-jn"))
    .no_fewer_than(3)
    .because("a client's files do not list the JournalNodes");
pub(crate) const SECONDARY: Gap = companion("namenode").because("it starts beside the NameNode");
pub(crate) const ROUTERS: Gap = beside("namenode").because("no nameservice lists the routers");
pub(crate) const SUPPORTING_NAMENODE: Gap =
    all(1, Single("unknown-nn")).supporting().because("no file describes HDFS");
/// Five are enough to replace a failed member of a pipeline.
pub(crate) const SUPPORTING_DATANODES: Gap =
    all(5, Numbered("unknown-dn")).supporting().because("no file lists the DataNodes");
