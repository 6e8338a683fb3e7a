//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, all, beside};

pub(super) const HBASE_MASTERS: Gap = all(2, Numbered("unknown-hmaster"))
    .because("neither hbase.masters nor backup-masters lists the Masters");
pub(super) const REGION_SERVERS: Gap =
    all(3, Numbered("unknown-rs")).pooled().because("no file lists the RegionServers");
pub(super) const REGION_SERVERS_ON_DATANODES: Gap =
    beside("datanode").pooled().because("no file lists the RegionServers");
