//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::{Numbered, Single};
use hadr_import::inventory::gaps::{Gap, all, companion, up_to};

const UNLISTED_PEERS: &str = "unicast_src_ip and unicast_peer do not name both hosts";
pub(crate) const VIRTUAL_IP: Gap =
    all(1, Single("keepalived")).supporting().because("clients call the virtual IP");
pub(crate) const VRRP_PROXIES: Gap = up_to(2, Numbered("haproxy")).because(UNLISTED_PEERS);
pub(crate) const VRRP_DIRECTORS: Gap = up_to(2, Numbered("director")).because(UNLISTED_PEERS);
pub(crate) const VRRP_METASTORES: Gap = up_to(2, Numbered("metastore")).because(UNLISTED_PEERS);
pub(crate) const VRRP_DAEMONS: Gap =
    companion("metastore").because("it runs beside each Metastore");
