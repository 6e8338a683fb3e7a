//! Checks that a server leads only with the first znode, and serves only while it leads.

use hadr_core::protocol::action_check::{Checked, require};
use hadr_zookeeper::client_lib::ZkEvent;

use crate::invariants;

/// `children` is the listing on which the server acts.
pub(crate) fn lead(children: &[impl AsRef<str>], session: u64) -> Checked {
    let first = children.iter().map(AsRef::as_ref).min_by_key(|name| name.rsplit('=').next());
    let is_own = first.is_some_and(|name| name.contains(&format!(";session={session};")));
    require(invariants::HIVESERVER2_LEADS_WITH_FIRST_ZNODE, is_own)
}

/// Whether the ZooKeeper client has a connection.
#[derive(Clone, Default)]
pub(crate) struct Connection {
    is_up: bool,
}

impl Connection {
    pub(crate) const fn on_event(&mut self, event: &ZkEvent) {
        match event {
            ZkEvent::SyncConnected => self.is_up = true,
            ZkEvent::Disconnected | ZkEvent::Expired | ZkEvent::Closed => self.is_up = false,
            ZkEvent::Watch { .. } | ZkEvent::Reply { .. } => {}
        }
    }

    /// A disconnected server would not learn that its session has expired.
    pub(crate) const fn may_lead(&self) -> Checked {
        require(invariants::HIVESERVER2_LEADS_WHILE_CONNECTED, self.is_up)
    }
}

pub(crate) const fn may_be_passive(has_clients: bool) -> Checked {
    require(invariants::HIVESERVER2_SERVES_WHILE_LEADER, !has_clients)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_a_leader_that_is_second() {
        let children = ["server=1;session=7;sequence=02", "server=2;session=8;sequence=01"];
        assert!(lead(&children, 7).is_err() && lead(&children, 8).is_ok());
    }

    #[test]
    fn rejects_a_disconnected_leader() {
        let mut connection = Connection::default();
        for (event, holds) in [(ZkEvent::SyncConnected, true), (ZkEvent::Disconnected, false)] {
            connection.on_event(&event);
            assert_eq!(connection.may_lead().is_ok(), holds);
        }
    }

    #[test]
    fn rejects_a_passive_server_with_clients() {
        assert!(may_be_passive(true).is_err() && may_be_passive(false).is_ok());
    }
}
