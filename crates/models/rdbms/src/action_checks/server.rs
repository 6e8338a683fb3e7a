//! Checks a server's commits, its promotion and the replicas that it serves.

use hadr_core::collections::OrdMap;
use hadr_core::protocol::action_check::{Checked, require};

use crate::api::{SyncStandbys, Transaction};
use crate::invariants;
use crate::protocol::standbys::{Level, Standby, StandbyProgress};

/// What the disk and the semi-synchronous replicas have confirmed.
#[derive(Clone, Debug, Default)]
pub(crate) struct CommitChecks {
    flushed: u64,
    acknowledged: u64,
    /// A timeout or a promotion has suspended semi-sync until a replica catches up.
    is_suspended: bool,
}

impl CommitChecks {
    pub(crate) const fn on_flushed(&mut self, position: u64) {
        self.flushed = position;
    }

    /// `last` is the end of this server's log.
    pub(crate) fn on_ack(&mut self, position: u64, last: u64) {
        self.acknowledged = self.acknowledged.max(position);
        self.is_suspended &= self.acknowledged < last;
    }

    pub(crate) const fn on_suspended(&mut self) {
        self.is_suspended = true;
    }

    pub(crate) const fn may_confirm(&self, position: u64, is_semi_sync: bool) -> Checked {
        if self.flushed < position {
            return Err(invariants::DATABASE_COMMIT_IS_DURABLE);
        }
        let must_wait = is_semi_sync && !self.is_suspended;
        require(
            invariants::DATABASE_COMMIT_WAITS_FOR_REPLICA,
            !must_wait || position <= self.acknowledged,
        )
    }
}

/// What the standbys of a PostgreSQL primary have reported.
#[derive(Clone, Debug)]
pub(crate) struct StandbyCheck {
    level: Level,
    required: usize,
    /// The only standby that counts, if Patroni has named one.
    named: Option<Standby>,
    /// The highest position that each standby has reported for `level`.
    reached: OrdMap<Standby, u64>,
}

impl StandbyCheck {
    pub(crate) const fn new(level: Level, required: usize) -> StandbyCheck {
        StandbyCheck { level, required, named: None, reached: OrdMap::new() }
    }

    pub(crate) const fn on_names(&mut self, names: SyncStandbys) {
        (self.required, self.named) = match names {
            SyncStandbys::Nobody => (0, None),
            SyncStandbys::Anybody => (1, None),
            SyncStandbys::One(standby) => (1, Some(standby)),
        };
    }

    pub(crate) fn on_progress(&mut self, standby: Standby, progress: StandbyProgress) {
        let [written, flushed, applied] = progress;
        let position = match self.level {
            Level::Off | Level::Local | Level::RemoteWrite => written,
            Level::On => flushed,
            Level::RemoteApply => applied,
        };
        let reached = self.reached.entry(standby).or_default();
        *reached = position.max(*reached);
    }

    pub(crate) fn may_confirm(&self, position: u64) -> Checked {
        let copies = self.reached.iter().filter(|(standby, reached)| {
            self.named.is_none_or(|named| named == **standby) && position <= **reached
        });
        require(
            invariants::DATABASE_COMMIT_WAITS_FOR_REPLICA,
            self.level <= Level::Local || self.required <= copies.count(),
        )
    }
}

/// A replica's own transaction would take a position that its source also uses.
pub(crate) const fn may_commit(is_primary: bool) -> Checked {
    require(invariants::DATABASE_WRITES_ONLY_AS_PRIMARY, is_primary)
}

/// Unapplied transactions may have been acknowledged, so new ones must follow them.
pub(crate) const fn may_take_over(received: u64, applied: u64) -> Checked {
    require(invariants::DATABASE_APPLIES_BEFORE_PROMOTION, received <= applied)
}

/// `own` is the source's transaction at the position where the replica's log ends.
pub(crate) fn may_stream(
    replica_last: u64,
    replica_term: u64,
    own: Option<&Transaction>,
) -> Checked {
    let matches = replica_last == 0 || own.is_some_and(|own| own.term == replica_term);
    require(invariants::DATABASE_REPLICA_MATCHES_SOURCE, matches)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commit_needs_a_flush_and_an_ack_unless_suspended() {
        let mut checks = CommitChecks::default();
        assert_eq!(checks.may_confirm(1, false), Err(invariants::DATABASE_COMMIT_IS_DURABLE));
        checks.on_flushed(3);
        assert_eq!(checks.may_confirm(1, false), Ok(()));
        assert_eq!(checks.may_confirm(1, true), Err(invariants::DATABASE_COMMIT_WAITS_FOR_REPLICA));

        checks.on_suspended();
        checks.on_ack(1, 2);
        assert_eq!(checks.may_confirm(2, true), Ok(()));
        checks.on_ack(2, 2);
        assert_eq!(checks.may_confirm(3, true), Err(invariants::DATABASE_COMMIT_WAITS_FOR_REPLICA));
    }

    #[test]
    fn commit_needs_a_flush_on_the_named_standby() {
        let mut check = StandbyCheck::new(Level::On, 0);
        check.on_names(SyncStandbys::One(2));
        for (standby, flushed, holds) in [(1, 5, false), (2, 4, false), (2, 5, true)] {
            check.on_progress(standby, [5, flushed, 0]);
            assert_eq!(check.may_confirm(5).is_ok(), holds);
        }
    }

    #[test]
    fn rejects_writes_on_a_replica_or_before_its_relay_log() {
        assert!(may_commit(false).is_err() && may_commit(true).is_ok());
        assert!(may_take_over(5, 4).is_err() && may_take_over(5, 5).is_ok());
    }

    #[test]
    fn rejects_a_replica_with_another_history() {
        let own = Transaction { position: 5, term: 2, changes: [].into() };
        assert!(may_stream(5, 1, Some(&own)).is_err() && may_stream(6, 2, None).is_err());
        assert!(may_stream(5, 2, Some(&own)).is_ok() && may_stream(0, 0, None).is_ok());
    }
}
