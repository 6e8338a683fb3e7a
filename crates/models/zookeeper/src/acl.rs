//! Znode ACLs and client identities (`ZooKeeperServer.checkACL`).
//!
//! An ACL has two entries: one identity and `world:anyone`. A connection has one identity, and one
//! ACL for the znodes that it creates, as with Curator's `ACLProvider`. As upstream, only the
//! connected server knows the identity, and forwards it with each write.

use hadr_core::engine::digest::name_hash;

use crate::protocol::state_machine::Code;

/// The serialized size of one entry of an ACL, or of one identity.
pub(crate) const ENTRY_BYTES: u32 = 60;

/// An authenticated id, such as `sasl:nn` or `digest:user:password`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Identity(u32);

impl Identity {
    /// A session that has not authenticated.
    pub const ANONYMOUS: Identity = Identity(0);

    pub const fn named(name: &str) -> Identity {
        // The lowest bit keeps every name apart from `ANONYMOUS`.
        Identity((name_hash(name) >> 32) as u32 | 1)
    }
}

/// A set of `ZooDefs.Perms`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Perms(u8);

impl Perms {
    pub const NONE: Perms = Perms(0);
    pub const READ: Perms = Perms(1);
    pub const WRITE: Perms = Perms(2);
    pub const CREATE: Perms = Perms(4);
    pub const DELETE: Perms = Perms(8);
    pub const ADMIN: Perms = Perms(16);
    pub const ALL: Perms = Perms(31);

    #[must_use]
    pub const fn union(self, other: Perms) -> Perms {
        Perms(self.0 | other.0)
    }
}

/// The ACL of a znode. The default is `world:anyone:rwcda`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Acl {
    owner: Identity,
    owner_perms: Perms,
    world: Perms,
}

impl Default for Acl {
    fn default() -> Acl {
        Acl::OPEN
    }
}

impl Acl {
    /// `OPEN_ACL_UNSAFE`.
    pub const OPEN: Acl = Acl::new(Identity::ANONYMOUS, Perms::NONE, Perms::ALL);

    pub const fn new(owner: Identity, owner_perms: Perms, world: Perms) -> Acl {
        Acl { owner, owner_perms, world }
    }

    pub fn permits(self, identity: Identity, needed: Perms) -> bool {
        let is_owner = identity != Identity::ANONYMOUS && identity == self.owner;
        let granted = if is_owner { self.world.union(self.owner_perms) } else { self.world };
        granted.0 & needed.0 == needed.0
    }

    pub(crate) fn check(self, identity: Identity, needed: Perms) -> Result<(), Code> {
        if self.permits(identity, needed) { Ok(()) } else { Err(Code::NoAuth) }
    }

    /// Its part of the hashes that compare logs and trees. It is zero for an open ACL.
    pub(crate) fn digest(self) -> u64 {
        let denied = Perms::ALL.0 ^ self.world.0;
        u64::from(self.owner.0) << 32
            | u64::from(self.owner_perms.0) << 24
            | u64::from(denied) << 16
    }
}

/// A connection's identity, and the ACL of the znodes that it creates.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Credentials {
    pub(crate) identity: Identity,
    pub(crate) default_acl: Acl,
}

impl Credentials {
    pub const fn new(identity: Identity, default_acl: Acl) -> Credentials {
        Credentials { identity, default_acl }
    }
}
