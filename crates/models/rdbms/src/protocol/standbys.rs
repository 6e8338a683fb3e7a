//! PostgreSQL synchronous replication: which standbys a commit waits for. The wait has no timeout.
//!
//! Follows PostgreSQL 17 `syncrep.c` (`SyncRepGetSyncRecPtr`, `SyncRepReleaseWaiters`).
//! Per-transaction levels are not modelled.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::mutation;

/// `synchronous_commit`
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Acknowledges a commit before its log is flushed.
    Off,
    /// Waits for the flush on the primary.
    Local,
    /// Waits until a standby has written the log to its operating system.
    RemoteWrite,
    /// Waits for the flush on a standby.
    On,
    /// Waits until a standby has applied the commit.
    RemoteApply,
}

impl Level {
    /// Parses a `synchronous_commit` value.
    pub fn read(text: &str) -> Result<Level, String> {
        match text {
            "off" | "false" | "no" | "0" => Ok(Level::Off),
            "local" => Ok(Level::Local),
            "remote_write" => Ok(Level::RemoteWrite),
            "on" | "true" | "yes" | "1" => Ok(Level::On),
            "remote_apply" => Ok(Level::RemoteApply),
            _ => Err(format!(
                "synchronous_commit: expected off, local, remote_write, on or remote_apply, \
                     found {text:?}"
            )),
        }
    }
}

/// A standby's ID, assigned by the caller.
pub type Standby = u32;

/// `synchronous_standby_names`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StandbyNames {
    /// How many standbys must acknowledge.
    count: usize,
    /// `ANY` (the most advanced standbys) rather than `FIRST` (list order).
    any: bool,
    /// `None` means `*`.
    names: Option<Vec<Standby>>,
}

impl StandbyNames {
    /// No synchronous standbys.
    pub const NONE: StandbyNames = StandbyNames { count: 0, any: false, names: None };

    /// `ANY 1 (*)`.
    pub const ANY_ONE: StandbyNames = StandbyNames { count: 1, any: true, names: None };

    /// How many standbys must acknowledge.
    pub(crate) const fn count(&self) -> usize {
        self.count
    }

    /// `FIRST 1 (names)`.
    pub const fn first_of(names: Vec<Standby>) -> StandbyNames {
        StandbyNames { count: 1, any: false, names: Some(names) }
    }

    /// Parses values such as `*`, `db2, db3`, `FIRST 1 (db2, db3)` and `ANY 1 (db2, db3)`.
    ///
    /// # Errors
    /// Fails if `find` does not know a name or the count is not a number.
    pub fn read(
        text: &str,
        find: impl Fn(&str) -> Option<Standby>,
    ) -> Result<StandbyNames, String> {
        let text = text.trim();
        if text.is_empty() {
            return Ok(StandbyNames::NONE);
        }
        let invalid = || format!("invalid synchronous_standby_names {text:?}");
        let (head, list) = text.trim_end_matches(')').split_once('(').unwrap_or(("1", text));
        let any = head.trim_start().starts_with("ANY");
        let count = head.trim().trim_start_matches("ANY").trim_start_matches("FIRST").trim();
        let count = count.parse().map_err(|_| invalid())?;
        let mut names = Vec::new();
        for name in list.split(',').map(|name| name.trim().trim_matches('"')) {
            if name == "*" {
                return Ok(StandbyNames { count, any, names: None });
            }
            names.push(find(name).ok_or_else(|| format!("{}: unknown server {name}", invalid()))?);
        }
        Ok(StandbyNames { count, any, names: Some(names) })
    }
}

/// A standby's write, flush and apply positions, in transactions.
pub type StandbyProgress = [u64; 3];

/// The waiting commits of a primary.
#[derive(Clone, Debug)]
pub struct Standbys {
    level: Level,
    standby_names: StandbyNames,
    /// The last transaction before the current standby names took effect.
    since: u64,
    reached: OrdMap<Standby, StandbyProgress>,
    waiting: VecDeque<u64>,
}

impl Standbys {
    pub const fn new(level: Level, standby_names: StandbyNames) -> Standbys {
        Standbys {
            level,
            standby_names,
            since: 0,
            reached: OrdMap::new(),
            waiting: VecDeque::new(),
        }
    }

    /// The highest position that the required standbys have acknowledged.
    fn released(&self) -> u64 {
        let index = match self.level {
            Level::Off | Level::Local => return u64::MAX,
            Level::RemoteWrite => 0,
            Level::On => mutation!("rdbms/ack-before-flush", 1, 0),
            Level::RemoteApply => 2,
        };
        let StandbyNames { count, any, names } = &self.standby_names;
        let reached = |standby| self.reached.get(standby).map(|reached| reached[index]);
        let mut reached: Vec<u64> = match names {
            None => self.reached.keys().filter_map(reached).collect(),
            Some(names) => names.iter().filter_map(reached).collect(),
        };
        if *any {
            reached.sort_unstable_by_key(|position| std::cmp::Reverse(*position));
        }
        match *count {
            0 => u64::MAX,
            count => {
                reached.get(..count).and_then(|first| first.iter().min()).copied().unwrap_or(0)
            }
        }
    }

    /// Records a transaction flushed on the primary. Returns `true` if its commit must wait.
    pub fn logged(&mut self, position: u64) -> bool {
        let waits = self.released() < position;
        if waits {
            self.waiting.push_back(position);
        }
        waits
    }

    fn release(&mut self) -> Vec<u64> {
        let released = self.released();
        let done = self.waiting.partition_point(|waiting| *waiting <= released);
        self.waiting.drain(..done).collect()
    }

    /// Records a standby's progress and returns the commits that it releases.
    pub fn on_progress(&mut self, standby: Standby, reached: StandbyProgress) -> Vec<u64> {
        self.reached.insert(standby, reached);
        self.release()
    }

    /// Cancels a commit's wait. Returns `false` if it was not waiting.
    pub fn cancel_wait(&mut self, position: u64) -> bool {
        let waiting = self.waiting.len();
        self.waiting.retain(|other| *other != position);
        self.waiting.len() < waiting
    }

    pub fn on_disconnect(&mut self, standby: Standby) {
        self.reached.remove(&standby);
    }

    /// The connected standbys.
    pub fn streaming(&self) -> impl Iterator<Item = Standby> {
        self.reached.keys().copied()
    }

    /// The standbys that have flushed everything committed before the current names took effect
    /// (Patroni's `_ready_replicas`).
    pub fn ready(&self) -> impl Iterator<Item = Standby> {
        self.reached
            .iter()
            .filter(|(_, reached)| self.since <= reached[1])
            .map(|(standby, _)| *standby)
    }

    /// Changes the standby names after transaction `last` and returns the commits that this
    /// releases.
    pub fn set_standby_names(&mut self, standby_names: StandbyNames, last: u64) -> Vec<u64> {
        (self.standby_names, self.since) = (standby_names, last);
        self.release()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn standby_names(text: &str) -> StandbyNames {
        let find = |name: &str| name.strip_prefix("db")?.parse().ok();
        StandbyNames::read(text, find).expect("the names are valid")
    }

    /// Uses two standbys, with write, flush and apply positions 9, 8, 7 and 6, 5, 4.
    fn released(level: Level, text: &str) -> u64 {
        let mut standbys = Standbys::new(level, standby_names(text));
        standbys.on_progress(2, [9, 8, 7]);
        standbys.on_progress(3, [6, 5, 4]);
        standbys.released()
    }

    #[test]
    fn level_and_names_determine_released_position() {
        assert_eq!(released(Level::RemoteWrite, "db2"), 9);
        assert_eq!(released(Level::On, "db2"), 8);
        assert_eq!(released(Level::RemoteApply, "db2"), 7);
        assert_eq!(released(Level::Local, "db2"), u64::MAX);
        assert_eq!(released(Level::On, "db3, db2"), 5);
        assert_eq!(released(Level::On, "ANY 1 (db3, db2)"), 8);
        assert_eq!(released(Level::On, "FIRST 2 (*)"), 5);
        assert_eq!(released(Level::On, "db4"), 0); // no such standby is connected
        assert!(StandbyNames::read("db2", |_| None).is_err() && Level::read("sometimes").is_err());
    }

    #[test]
    fn commit_waits_until_acked_or_names_cleared() {
        let mut standbys = Standbys::new(Level::On, standby_names("*"));
        assert!(standbys.logged(1) && standbys.logged(2));
        assert_eq!(standbys.on_progress(2, [2, 1, 0]), [1]);
        standbys.on_disconnect(2);
        assert!(standbys.logged(3));
        assert_eq!(standbys.set_standby_names(StandbyNames::NONE, 3), [2, 3]);
        assert!(!standbys.logged(4));
    }
}
