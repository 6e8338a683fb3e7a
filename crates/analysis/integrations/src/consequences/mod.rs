//! The delayed consequences of faults, for which a run waits.
//!
//! A rule applies only if a process that clients use has lost all of a dependency, or its quorum.
//! Losing one of several redundant servers must not lengthen a run. A delay is an upper bound.

pub(crate) mod sessions;

use hadr_core::engine::config::Config;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::Placed;
use hadr_runner::pending::{Consequence, Situation};
use hadr_scenario::warm_up::duration_of;

/// A trend that takes longer to do harm is assumed to be noticed and corrected.
pub(crate) const TREND_MAX: SimDuration = SimDuration::from_secs(7 * 86_400);

pub(crate) fn latest(
    delays: impl Iterator<Item = SimDuration>,
    what: &'static str,
) -> Option<Consequence> {
    delays.max().map(|delay| Consequence::after(delay, what))
}

/// The servers of a role that a process uses.
pub(crate) fn servers<'a>(now: &Situation<'a>, role: &'a str, user: &'a Placed) -> Vec<&'a Placed> {
    now.population.serving_or_first(role, user.group.as_deref())
}

/// Whether the process uses an ensemble of this role, but reaches no member that has a quorum.
pub(crate) fn lacks_ensemble<'a>(now: &Situation<'a>, role: &'a str, user: &'a Placed) -> bool {
    let members = servers(now, role, user);
    let has_quorum = |member: &Placed| {
        let peers = members.iter().filter(|peer| now.reaches(member, peer) && now.can_write(peer));
        members.len() / 2 < peers.count()
    };
    !members.is_empty() && !members.iter().any(|one| now.reaches(user, one) && has_quorum(one))
}

/// The value of a key that its crate does not export.
pub(crate) fn setting(now: &Situation<'_>, placed: &Placed, name: &str) -> Option<SimDuration> {
    let family = now.registry.role(&placed.built_by)?.family;
    let sections = now.registry.sections().filter(|section| section.family == family);
    let key = sections.flat_map(|section| section.keys).find(|key| key.name() == name)?;
    duration_of(*key, &config(placed))
}

pub(crate) fn config(placed: &Placed) -> Config {
    placed.config.clone().scoped(placed.group.as_deref(), Some(&placed.name))
}
