//! Describes the restarts that a changed key needs, and the existing state that it does not change.

use crate::config_files::ConfigFile;
use hadr_text::StaticPhrase;

/// A file, and the prefixes of some of its keys.
pub type Keys = (ConfigFile, &'static [&'static str]);

pub(crate) const ALL_KEYS: &[&str] = &[""];

pub(crate) const ANY_ORDER: StaticPhrase = StaticPhrase::new("in any order", "顺序不限");
pub(crate) const LEADER_LAST: StaticPhrase = StaticPhrase::new(
    "the leader last, waiting for each to rejoin the quorum",
    "主节点放在最后，每次都等它重新加入多数派",
);
pub(crate) const STANDBY_FIRST: StaticPhrase = StaticPhrase::new(
    "the standby first; fail over to it, then restart the other",
    "先重启备用节点，切换到它之后再重启另一个",
);

/// Daemons that must be restarted when a key that they read changes.
pub struct Daemons {
    /// Their turn, which must follow that of the services that they depend on.
    pub rank: u16,
    pub role: &'static str,
    pub name: StaticPhrase,
    /// The order among them.
    pub order: StaticPhrase,
    pub reads: &'static [Keys],
    /// Whether a client's copy of the files says nothing about them.
    pub has_own_files: bool,
    /// Whether `order` covers other roles too, and so applies to a single daemon.
    pub spans_roles: bool,
}

impl Daemons {
    pub(crate) const PLAIN: Daemons = Daemons {
        rank: 0,
        role: "",
        name: StaticPhrase::verbatim(""),
        order: ANY_ORDER,
        reads: &[],
        has_own_files: false,
        spans_roles: false,
    };
}

/// Existing state that an edit of these keys does not change, and what to do about it.
pub type Limit = (Keys, StaticPhrase);
