//! Tracks the members of each resource and their roles for the liveness checkers. Failover
//! controllers are not members.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::{HistoryEvent, ResourceName, Role, kind};

/// TCP retransmits to a vanished address for about 15 minutes (`tcp_retries2`), and a ZooKeeper
/// server does not reconnect before then.
pub(super) const GRACE: SimDuration = SimDuration::from_secs(1_200);

/// The event kinds that [`Members`] must observe.
pub(super) const EVENT_KINDS: &[u16] =
    &[kind::ROLE_CLAIMED, kind::ROLE_LOST, kind::STARTED, kind::DIED, kind::HEALED];

#[derive(Clone, Debug, Default)]
pub(super) struct Member {
    roles: OrdSet<Role>,
    pub(super) dead: bool,
    /// Set while the member is alive but holds no role.
    pub(super) roleless_since: Option<(SimTime, EventId)>,
}

/// Members by resource.
#[derive(Clone, Debug, Default)]
pub(super) struct Members {
    /// When all temporary faults had ended.
    pub(super) healed: Option<SimTime>,
    pub(super) by_resource: OrdMap<ResourceName, OrdMap<ProcessId, Member>>,
}

impl Member {
    pub(super) fn is_leader(&self) -> bool {
        self.roles.contains(&Role::Leader) || self.roles.contains(&Role::Active)
    }

    /// Updates `roleless_since` after a change of role or liveness.
    fn update(&mut self, entry: &Stamped) {
        if self.dead || !self.roles.is_empty() {
            self.roleless_since = None;
        } else if self.roleless_since.is_none() {
            self.roleless_since = Some((entry.at, entry.event));
        }
    }
}

impl Members {
    pub(super) fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent) {
        if *decoded == HistoryEvent::Healed {
            self.healed = Some(entry.at);
        } else if let HistoryEvent::RoleClaimed { resource, role, .. } = *decoded
            && role != Role::Controller
        {
            let member = self.by_resource.entry(resource).or_default().entry(entry.by).or_default();
            member.roles.insert(role);
            member.update(entry);
        } else if let HistoryEvent::RoleLost { resource, role, .. } = *decoded {
            let members = self.by_resource.get_mut(&resource);
            if let Some(member) = members.and_then(|members| members.get_mut(&entry.by)) {
                member.roles.remove(&role);
                member.update(entry);
            }
        } else if let HistoryEvent::Started { .. } | HistoryEvent::Died { .. } = *decoded {
            for member in self.by_resource.values_mut().filter_map(|all| all.get_mut(&entry.by)) {
                member.dead = matches!(decoded, HistoryEvent::Died { .. });
                member.update(entry);
            }
        }
    }
}

/// Counts the violations in a history of `events`, followed by a heal and the grace period.
#[cfg(test)]
pub(super) fn violations_after_grace(
    checker: impl super::Checker,
    events: &[(ProcessId, HistoryEvent)],
) -> usize {
    let mut events = events.to_vec();
    events.push((ProcessId::NONE, HistoryEvent::Healed));
    let seconds = usize::try_from(GRACE.as_millis() / 1_000).unwrap();
    events.extend(vec![(ProcessId(9), HistoryEvent::Started { intact: true }); seconds]);
    super::run_checker(checker, &events).0.len()
}
