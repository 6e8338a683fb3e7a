//! The configuration files of Kerberos, and how a change to them takes effect.

use crate::config_files::{ConfigFile, Syntax};
use crate::rollout::{ALL_KEYS, Keys};

pub(super) const KRB5_CONF: ConfigFile = ConfigFile {
    name: "krb5.conf",
    fragment: "changes/krb5.fragment.conf",
    syntax: Syntax::Krb5,
    managed: None,
    takes: |key| key.family == "krb5",
};

pub(crate) const KERBEROS: Keys = (KRB5_CONF, ALL_KEYS);

pub(super) const CLIENT_KEYS: &[Keys] = &[KERBEROS];
