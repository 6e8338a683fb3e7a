//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::AfterProcess;
use hadr_import::inventory::gaps::{Gap, up_to};

pub(super) const ELASTICSEARCH_MASTERS: Gap =
    up_to(3, AfterProcess).because("no file lists the master-eligible nodes");
pub(super) const ELASTICSEARCH_DATA_NODES: Gap =
    up_to(2, AfterProcess).because("not every data node has a file");
