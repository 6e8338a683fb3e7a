//! HAProxy.

pub(crate) mod gaps;
pub(crate) mod haproxy;

use hadr_import::FileFlag;
use hadr_import::formats::lines::first_words;
use hadr_import::importer::FileKind;

use crate::hadoop::stack::has_known_backends;

pub(crate) const HAPROXY_CFG: FileFlag = FileFlag::single(
    "--haproxy-cfg",
    "haproxy.cfg of the load balancer for Metastores, Impala daemons or databases",
);

pub(crate) const FILE: FileKind = FileKind {
    is_idle: |sample| !sample.is_given && !has_known_backends(&haproxy::read(0, sample.text)),
    paste: Some(|files, flag, fragment| {
        files.add(flag, fragment);
        Ok(())
    }),
    ..FileKind::named(HAPROXY_CFG, &["haproxy.cfg"])
};

pub(crate) fn is_haproxy_cfg(text: &str) -> bool {
    first_words(text).any(|word| ["listen", "backend"].contains(&word))
}
