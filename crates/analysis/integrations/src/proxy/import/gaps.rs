//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Single;
use hadr_import::inventory::gaps::{Gap, all};

pub(crate) const LOAD_BALANCER: Gap = all(1, Single("haproxy"))
    .reading(super::HAPROXY_CFG)
    .because("no file names the load balancer's hosts");
