//! What a Sentinel knows about one server (`sentinelRedisInstance`).

use hadr_core::engine::{Monotonic, SimDuration};

use crate::cache_journal::messages::Info;

/// Limits the rate of a periodic command.
#[derive(Clone, Copy, Default)]
pub(super) struct Periodic(Option<Monotonic>);

impl Periodic {
    /// Returns whether the command is due, and if so begins the next period.
    pub(super) fn poll(&mut self, period: SimDuration, now: Monotonic) -> bool {
        let is_due = self.0.is_none_or(|last| period <= now.since(last));
        if is_due {
            self.0 = Some(now);
        }
        is_due
    }
}

#[derive(Clone, Default)]
pub(super) struct Instance {
    pub(super) pings: Periodic,
    pub(super) infos: Periodic,
    /// The time of the oldest unanswered PING, or of the loss of the connection.
    pub(super) silent_since: Option<Monotonic>,
    info: Option<(Info, Monotonic)>,
    /// Since when it has been up and reported the same master.
    pub(super) unchanged_since: Option<Monotonic>,
}

impl Instance {
    pub(super) fn on_info(&mut self, info: Info, now: Monotonic) {
        if self.info.replace((info, now)).is_some_and(|(old, _)| old.master != info.master) {
            self.unchanged_since = None;
        }
        self.unchanged_since.get_or_insert(now);
    }

    pub(super) fn info_within(&self, age: SimDuration, now: Monotonic) -> Option<Info> {
        self.info.filter(|(_, at)| now.since(*at) <= age).map(|(info, _)| info)
    }

    pub(super) fn silent_for(&self, now: Monotonic) -> SimDuration {
        now.since(self.silent_since.unwrap_or(now))
    }

    pub(super) fn unchanged_for(&self, now: Monotonic) -> SimDuration {
        now.since(self.unchanged_since.unwrap_or(now))
    }
}
