//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::{Numbered, Single};
use hadr_import::inventory::gaps::{Gap, all, beside, companion};
use hadr_text::StaticPhrase;

/// Hadoop's documentation requires three.
pub(crate) const JOURNALNODES: Gap =
    all(3, Numbered("unknown-jn")).no_fewer_than(3).because(StaticPhrase::new(
        "a client's files do not list the JournalNodes",
        "客户端的文件没有列出 JournalNode",
    ));
pub(crate) const SECONDARY: Gap = companion("namenode")
    .because(StaticPhrase::new("it starts beside the NameNode", "它随 NameNode 一起启动"));
pub(crate) const ROUTERS: Gap = beside("namenode")
    .because(StaticPhrase::new("no nameservice lists the routers", "没有名称服务列出 Router"));
pub(crate) const SUPPORTING_NAMENODE: Gap = all(1, Single("unknown-nn"))
    .supporting()
    .because(StaticPhrase::new("no file describes HDFS", "没有文件描述 HDFS"));
/// Five are enough to replace a failed member of a pipeline.
pub(crate) const SUPPORTING_DATANODES: Gap = all(5, Numbered("unknown-dn"))
    .supporting()
    .because(StaticPhrase::new("no file lists the DataNodes", "没有文件列出 DataNode"));
