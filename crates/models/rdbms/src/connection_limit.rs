//! `max_connections`. Replicas, failover managers and backups are exempt, as if they had reserved
//! connections.

use hadr_core::engine::config::{Config, KeySpec};
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::model::{EventSpec, Population};
use hadr_core::rpc::hadoop_ipc::Limit;

use crate::system::SYSTEM;

pub(super) const REFUSED: EventSpec = EventSpec {
    name: "database/too-many-connections",
    phrase: "refused a connection: {0} are open (max_connections)",
    headline: true,
};

#[derive(Clone, Debug)]
pub(super) struct ConnectionLimit {
    limit: Limit,
    exempt: Vec<ProcessId>,
}

impl ConnectionLimit {
    /// Returns `None` unless `key` is set.
    pub(super) fn read(
        config: &Config,
        key: &KeySpec<u64>,
        population: &Population,
    ) -> Option<ConnectionLimit> {
        config.explicit_setting(key)?;
        let roles = SYSTEM.roles.iter().copied().flatten();
        let exempt = roles.flat_map(|role| population.of_role(role.name));
        Some(ConnectionLimit {
            limit: Limit::new(config.get(key), REFUSED.event_name()),
            exempt: exempt.map(|placed| placed.process).collect(),
        })
    }

    /// Whether `client` may connect. `connected` has the client of each open session.
    pub(super) fn admit(
        &mut self,
        client: ProcessId,
        connected: impl Iterator<Item = ProcessId>,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let open = connected.filter(|other| !self.exempt.contains(other)).count();
        self.exempt.contains(&client) || self.limit.admit(open, ctx)
    }
}
