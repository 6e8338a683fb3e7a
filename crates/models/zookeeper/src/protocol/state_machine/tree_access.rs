//! Access control in the data tree: ACL changes and checked reads.

use std::sync::Arc;

use super::{Answer, Code, DataTree, Read, SessionId};
use crate::acl::{AccessChange, Credentials, Perms};

impl DataTree {
    pub(crate) fn credentials(&self, session: SessionId) -> Credentials {
        self.credentials.get(&session).copied().unwrap_or_default()
    }

    /// Answers a read if the ACL permits it. Since 3.8.4 that includes `exists` (ZOOKEEPER-2590).
    pub(crate) fn read_as(&self, session: SessionId, read: &Read) -> Result<Answer, Code> {
        let (Read::Exists { path, .. }
        | Read::GetData { path, .. }
        | Read::GetChildren { path, .. }) = read;
        if let Some(node) = self.nodes.get(path) {
            node.acl.check(self.credentials(session).identity, Perms::READ)?;
        }
        self.read(read)
    }

    pub(super) fn change_access(
        &mut self,
        session: SessionId,
        change: AccessChange,
    ) -> Result<Answer, Code> {
        match change {
            AccessChange::AddAuth(credentials) => {
                Arc::make_mut(&mut self.credentials).insert(session, credentials);
                Ok(Answer::Done)
            }
            AccessChange::SetAcl(path, acl) => {
                let node = Arc::make_mut(&mut self.nodes).get_mut(&path).ok_or(Code::NoNode)?;
                node.acl = acl;
                self.digest ^= node.rehash(&path);
                Ok(Answer::Stat(node.stat()))
            }
        }
    }
}
