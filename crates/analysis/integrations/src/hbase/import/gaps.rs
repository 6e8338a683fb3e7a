//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, all, beside};
use hadr_text::StaticPhrase;

pub(super) const HBASE_MASTERS: Gap =
    all(2, Numbered("unknown-hmaster")).because(StaticPhrase::new(
        "neither hbase.masters nor backup-masters lists the Masters",
        "hbase.masters 和 backup-masters 都没有列出 Master",
    ));
pub(super) const REGION_SERVERS: Gap = all(3, Numbered("unknown-rs"))
    .pooled()
    .because(StaticPhrase::new("no file lists the RegionServers", "没有文件列出 RegionServer"));
pub(super) const REGION_SERVERS_ON_DATANODES: Gap = beside("datanode")
    .pooled()
    .because(StaticPhrase::new("no file lists the RegionServers", "没有文件列出 RegionServer"));
