//! Standbys: which commits wait for which copies, and how far those must have come.
//!
//! Who waits does so for ever: there is no time-out after which the guarantee is dropped.
//!
//! Here: `synchronous_standby_names`, `synchronous_commit`, and who is released.
//! Never here: connections, disks.
//! Modelled on: PostgreSQL 17 `syncrep.c`: `SyncRepGetSyncRecPtr`, `SyncRepReleaseWaiters`.
//! Left out: levels of single transactions.

use std::collections::VecDeque;

use crate::collections::OrdMap;
use crate::mutation;

/// `synchronous_commit`
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// A commit is told before its log is on a disk.
    Off,
    /// On the disk of the primary.
    Local,
    /// A standby's system has it.
    RemoteWrite,
    /// On a standby's disk.
    On,
    /// A standby shows it.
    RemoteApply,
}

impl Level {
    /// As an operator writes it.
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

/// Who copies: a process, by a number of the caller's.
pub type Standby = u32;

/// `synchronous_standby_names`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// Of so many.
    count: usize,
    /// `ANY`: whichever are furthest; else the first of the list.
    any: bool,
    /// None: `*`.
    names: Option<Vec<Standby>>,
}

impl Wanted {
    /// Nobody waits.
    pub const NOBODY: Wanted = Wanted { count: 0, any: false, names: None };

    /// Any one who copies.
    pub const ANYBODY: Wanted = Wanted { count: 1, any: true, names: None };

    /// One of a list, in its order.
    pub const fn first_of(names: Vec<Standby>) -> Wanted {
        Wanted { count: 1, any: false, names: Some(names) }
    }

    /// As an operator writes it: `*`, `db2, db3`, `FIRST 1 (db2, db3)`, `ANY 1 (db2, db3)`.
    ///
    /// # Errors
    /// Names that `find` does not know, or a count that is none.
    pub fn read(text: &str, find: impl Fn(&str) -> Option<Standby>) -> Result<Wanted, String> {
        let text = text.trim();
        if text.is_empty() {
            return Ok(Wanted::NOBODY);
        }
        let wrong = || format!("invalid synchronous_standby_names {text:?}");
        let (head, list) = text.trim_end_matches(')').split_once('(').unwrap_or(("1", text));
        let any = head.trim_start().starts_with("ANY");
        let count = head.trim().trim_start_matches("ANY").trim_start_matches("FIRST").trim();
        let count = count.parse().map_err(|_| wrong())?;
        let mut names = Vec::new();
        for name in list.split(',').map(|name| name.trim().trim_matches('"')) {
            if name == "*" {
                return Ok(Wanted { count, any, names: None });
            }
            names.push(find(name).ok_or_else(|| format!("{}: unknown server {name}", wrong()))?);
        }
        Ok(Wanted { count, any, names: Some(names) })
    }
}

/// How far a standby has come: received, on its disk, shown. Positions count transactions.
pub type Reached = [u64; 3];

/// The waiting commits of a primary.
#[derive(Clone, Debug)]
pub struct Standbys {
    level: Level,
    wanted: Wanted,
    /// The last transaction from before these were wanted.
    since: u64,
    reached: OrdMap<Standby, Reached>,
    waiting: VecDeque<u64>,
}

impl Standbys {
    /// Of a primary that nobody copies yet.
    pub const fn new(level: Level, wanted: Wanted) -> Standbys {
        Standbys { level, wanted, since: 0, reached: OrdMap::new(), waiting: VecDeque::new() }
    }

    /// Up to where the wanted ones have come.
    fn released(&self) -> u64 {
        let place = match self.level {
            Level::Off | Level::Local => return u64::MAX,
            Level::RemoteWrite => 0,
            Level::On => mutation!("rdbms/ack-before-flush", 1, 0),
            Level::RemoteApply => 2,
        };
        let Wanted { count, any, names } = &self.wanted;
        let reached = |standby| self.reached.get(standby).map(|reached| reached[place]);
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

    /// A transaction is on the primary's disk. True: whoever committed it has to wait.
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

    /// A standby says how far it has come. Gives those who need not wait any more.
    pub fn heard(&mut self, standby: Standby, reached: Reached) -> Vec<u64> {
        self.reached.insert(standby, reached);
        self.release()
    }

    /// A commit waits no more. `false`: it did not.
    pub fn gives_up(&mut self, position: u64) -> bool {
        let waiting = self.waiting.len();
        self.waiting.retain(|other| *other != position);
        self.waiting.len() < waiting
    }

    /// A standby's connection is gone.
    pub fn gone(&mut self, standby: Standby) {
        self.reached.remove(&standby);
    }

    /// Who copies.
    pub fn streaming(&self) -> impl Iterator<Item = Standby> {
        self.reached.keys().copied()
    }

    /// Who has on its disk all that was committed without waiting for it (Patroni's
    /// `_ready_replicas`).
    pub fn ready(&self) -> impl Iterator<Item = Standby> {
        self.reached.iter().filter(|(_, reached)| self.since <= reached[1]).map(|(who, _)| *who)
    }

    /// Others are wanted for what follows the transaction `last`.
    pub fn want(&mut self, wanted: Wanted, last: u64) -> Vec<u64> {
        (self.wanted, self.since) = (wanted, last);
        self.release()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn wanted(text: &str) -> Wanted {
        let find = |name: &str| name.strip_prefix("db")?.parse().ok();
        Wanted::read(text, find).expect("it can be read")
    }

    /// Two standbys, one with 9 received, 8 on disk, 7 shown, the other with 6, 5, 4.
    fn released(level: Level, text: &str) -> u64 {
        let mut standbys = Standbys::new(level, wanted(text));
        standbys.heard(2, [9, 8, 7]);
        standbys.heard(3, [6, 5, 4]);
        standbys.released()
    }

    #[test]
    fn a_level_says_how_far_and_the_names_say_whom() {
        assert_eq!(released(Level::RemoteWrite, "db2"), 9);
        assert_eq!(released(Level::On, "db2"), 8);
        assert_eq!(released(Level::RemoteApply, "db2"), 7);
        assert_eq!(released(Level::Local, "db2"), u64::MAX);
        assert_eq!(released(Level::On, "db3, db2"), 5);
        assert_eq!(released(Level::On, "ANY 1 (db3, db2)"), 8);
        assert_eq!(released(Level::On, "FIRST 2 (*)"), 5);
        assert_eq!(released(Level::On, "db4"), 0); // nobody of that name copies
        assert!(Wanted::read("db2", |_| None).is_err() && Level::read("sometimes").is_err());
    }

    #[test]
    fn who_waits_does_so_until_a_standby_comes_or_nobody_is_wanted() {
        let mut standbys = Standbys::new(Level::On, wanted("*"));
        assert!(standbys.logged(1) && standbys.logged(2));
        assert_eq!(standbys.heard(2, [2, 1, 0]), [1]);
        standbys.gone(2);
        assert!(standbys.logged(3));
        assert_eq!(standbys.want(Wanted::NOBODY, 3), [2, 3]);
        assert!(!standbys.logged(4));
    }
}
