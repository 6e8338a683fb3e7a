//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::{Numbered, Single};
use hadr_import::inventory::gaps::{Gap, all, companion, up_to};
use hadr_text::StaticPhrase;

const UNLISTED_PEERS: StaticPhrase = StaticPhrase::new(
    "unicast_src_ip and unicast_peer do not name both hosts",
    "unicast_src_ip 和 unicast_peer 没有指明两台主机",
);
pub(crate) const VIRTUAL_IP: Gap = all(1, Single("keepalived"))
    .supporting()
    .because(StaticPhrase::new("clients call the virtual IP", "客户端访问的是虚拟 IP"));
pub(crate) const VRRP_PROXIES: Gap = up_to(2, Numbered("haproxy")).because(UNLISTED_PEERS);
pub(crate) const VRRP_DIRECTORS: Gap = up_to(2, Numbered("director")).because(UNLISTED_PEERS);
pub(crate) const VRRP_METASTORES: Gap = up_to(2, Numbered("metastore")).because(UNLISTED_PEERS);
pub(crate) const VRRP_DAEMONS: Gap = companion("metastore")
    .because(StaticPhrase::new("it runs beside each Metastore", "它运行在每个 Metastore 旁"));
