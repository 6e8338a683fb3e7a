//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Single;
use hadr_import::inventory::gaps::{Gap, all};
use hadr_text::StaticPhrase;

pub(crate) const LOAD_BALANCER: Gap =
    all(1, Single("haproxy")).reading(super::HAPROXY_CFG).because(StaticPhrase::new(
        "no file names the load balancer's hosts",
        "没有文件指明负载均衡器的主机",
    ));
