//! keepalived: its virtual IP addresses and LVS directors.

mod directors;
mod gaps;
mod syntax;
mod tracking;
pub(crate) mod vrrp;

use hadr_import::FileFlag;
use hadr_import::formats::lines::first_words;
use hadr_import::importer::FileKind;

pub(crate) const KEEPALIVED_CONF: FileFlag = FileFlag::single(
    "--keepalived-conf",
    "keepalived.conf for the Metastore's virtual IP address or LVS load balancer",
);

pub(crate) const FILE: FileKind = FileKind::named(KEEPALIVED_CONF, &["keepalived.conf"]);

pub(crate) fn is_keepalived_conf(text: &str) -> bool {
    first_words(text).any(|word| ["vrrp_instance", "virtual_server"].contains(&word))
}
