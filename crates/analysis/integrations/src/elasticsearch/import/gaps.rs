//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::AfterProcess;
use hadr_import::inventory::gaps::{Gap, up_to};
use hadr_text::StaticPhrase;

pub(super) const ELASTICSEARCH_MASTERS: Gap = up_to(3, AfterProcess).because(StaticPhrase::new(
    "no file lists the master-eligible nodes",
    "没有文件列出候选主节点",
));
pub(super) const ELASTICSEARCH_DATA_NODES: Gap = up_to(2, AfterProcess)
    .because(StaticPhrase::new("not every data node has a file", "并非每个数据节点都有配置文件"));
