//! Znode ACLs and session identities (`ZooKeeperServer.checkACL`).
//!
//! An ACL has two entries: one identity and `world:anyone`. A session has one identity and one ACL
//! for the znodes that it creates, as with Curator's `ACLProvider`.
//!
//! The request and transaction types are closed to new variants, so `addAuth` and `setACL` travel
//! as writes below ZooKeeper's reserved `/zookeeper` path. Unlike upstream, `addAuth` therefore
//! takes a transaction, once per connection.

use hadr_core::engine::digest::name_hash;

use crate::api::{ZkError, ZkRequest, ZnodeData};
use crate::protocol::state_machine::{Code, Data, Path};

const AUTH_PATH: &str = "/zookeeper/auth";
const ACL_PREFIX: &str = "/zookeeper/acl";
const IDENTITY_BITS: u32 = 27;
const IDENTITY_MASK: u64 = (1 << IDENTITY_BITS) - 1;
const PERMS_BITS: u32 = 5;
const ENTRY_BYTES: u32 = 60;

impl ZkError {
    /// -102: the ACL denies the operation. It shares its value with an error that only `reconfig`
    /// returns.
    pub const NO_AUTH: ZkError = ZkError::ReconfigDisabled;
}

/// An authenticated id, such as `sasl:nn` or `digest:user:password`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Identity(u64);

impl Identity {
    /// A session that has not authenticated.
    pub const ANONYMOUS: Identity = Identity(0);

    pub const fn named(name: &str) -> Identity {
        Identity(name_hash(name) % IDENTITY_MASK + 1)
    }
}

/// A set of `ZooDefs.Perms`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Perms(u64);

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
// From the low bits: permissions denied to the world, those of the owner, the owner.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Acl(pub(crate) u64);

impl Acl {
    /// `OPEN_ACL_UNSAFE`.
    pub const OPEN: Acl = Acl(0);

    pub const fn new(owner: Identity, owner_perms: Perms, world: Perms) -> Acl {
        Acl((owner.0 << PERMS_BITS | owner_perms.0) << PERMS_BITS | (Perms::ALL.0 ^ world.0))
    }

    pub const fn permits(self, identity: Identity, needed: Perms) -> bool {
        let is_owner = identity.0 != 0 && identity.0 == self.0 >> (2 * PERMS_BITS);
        let granted = !self.0 | if is_owner { self.0 >> PERMS_BITS } else { 0 };
        granted & needed.0 == needed.0
    }

    pub(crate) const fn check(self, identity: Identity, needed: Perms) -> Result<(), Code> {
        if self.permits(identity, needed) { Ok(()) } else { Err(Code::ReconfigDisabled) }
    }
}

/// A session's identity, and the ACL of the znodes that it creates.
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

impl ZkRequest {
    /// `setACL`, for any ACL version. It needs the ADMIN permission.
    pub fn set_acl(path: &str, acl: Acl) -> ZkRequest {
        let path = format!("{ACL_PREFIX}{}", path.trim_end_matches('/')).into();
        let data = ZnodeData { word: acl.0, bytes: 2 * ENTRY_BYTES };
        ZkRequest::SetData { path, data, version: None }
    }

    pub(crate) fn add_auth(credentials: Credentials) -> ZkRequest {
        let word = credentials.default_acl.0 << IDENTITY_BITS | credentials.identity.0;
        let data = ZnodeData { word, bytes: ENTRY_BYTES };
        ZkRequest::SetData { path: AUTH_PATH.into(), data, version: None }
    }
}

/// An access control operation, decoded from a write.
pub(crate) enum AccessChange {
    AddAuth(Credentials),
    SetAcl(Path, Acl),
}

impl AccessChange {
    pub(crate) fn decode(path: &Path, data: Data) -> Option<AccessChange> {
        if path.as_str() == AUTH_PATH {
            let (identity, acl) = (data.word & IDENTITY_MASK, data.word >> IDENTITY_BITS);
            return Some(AccessChange::AddAuth(Credentials::new(Identity(identity), Acl(acl))));
        }
        let target = path.as_str().strip_prefix(ACL_PREFIX)?;
        let target = if target.is_empty() { "/" } else { target };
        target.starts_with('/').then(|| AccessChange::SetAcl(target.into(), Acl(data.word)))
    }
}
