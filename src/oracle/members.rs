//! Members: who has taken part in what, and who of them leads, lives, or is left out.
//!
//! Here: roles by resource and process, for the properties that ask who comes back.
//! Never here: a property; controllers, which take part in nothing.
//! Modelled on: the views of a group membership service.

use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::{SimDuration, SimTime};
use crate::history::{Fact, ResourceName, Role, kind};

/// TCP asks a peer that has left its address for a quarter of an hour (`tcp_retries2`), and a
/// ZooKeeper server does not connect anew before that.
pub(super) const GRACE: SimDuration = SimDuration::from_secs(1_200);

/// What [`Members`] has to be told.
pub(super) const HEARD: &[u16] =
    &[kind::ROLE_CLAIMED, kind::ROLE_LOST, kind::STARTED, kind::DIED, kind::HEALED];

#[derive(Clone, Debug, Default)]
pub(super) struct Member {
    roles: OrdSet<Role>,
    pub(super) dead: bool,
    /// Since when it lives and holds no role.
    pub(super) out: Option<(SimTime, EventId)>,
}

/// Members by resource.
#[derive(Clone, Debug, Default)]
pub(super) struct Members {
    /// When all faults had healed.
    pub(super) healed: Option<SimTime>,
    pub(super) of: OrdMap<ResourceName, OrdMap<ProcessId, Member>>,
}

impl Member {
    pub(super) fn leads(&self) -> bool {
        self.roles.contains(&Role::Leader) || self.roles.contains(&Role::Active)
    }

    /// It holds a role, or is dead, or is out, from now on or since before.
    fn settle(&mut self, entry: &Stamped) {
        if self.dead || !self.roles.is_empty() {
            self.out = None;
        } else if self.out.is_none() {
            self.out = Some((entry.at, entry.event));
        }
    }
}

impl Members {
    pub(super) fn observe(&mut self, entry: &Stamped, fact: &Fact) {
        if *fact == Fact::Healed {
            self.healed = Some(entry.at);
        } else if let Fact::RoleClaimed { resource, role, .. } = *fact
            && role != Role::Controller
        {
            let member = self.of.entry(resource).or_default().entry(entry.by).or_default();
            member.roles.insert(role);
            member.settle(entry);
        } else if let Fact::RoleLost { resource, role, .. } = *fact {
            let members = self.of.get_mut(&resource);
            if let Some(member) = members.and_then(|members| members.get_mut(&entry.by)) {
                member.roles.remove(&role);
                member.settle(entry);
            }
        } else if let Fact::Started { .. } | Fact::Died { .. } = *fact {
            for member in self.of.values_mut().filter_map(|all| all.get_mut(&entry.by)) {
                member.dead = matches!(fact, Fact::Died { .. });
                member.settle(entry);
            }
        }
    }
}

/// How many violations a checker finds where these facts, a heal and the grace are all.
#[cfg(test)]
pub(super) fn after_the_grace(checker: impl super::Checker, facts: &[(ProcessId, Fact)]) -> usize {
    let mut facts = facts.to_vec();
    facts.push((ProcessId::NOBODY, Fact::Healed));
    let seconds = usize::try_from(GRACE.as_millis() / 1_000).unwrap();
    facts.extend(vec![(ProcessId(9), Fact::Started { intact: true }); seconds]);
    super::judge(checker, &facts).0.len()
}
