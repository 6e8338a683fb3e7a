//! Checks election safety, leader completeness, state machine safety and log matching (Ongaro and
//! Ousterhout, ATC 2014, figure 3). The fifth property, leader append-only, holds by construction.

use super::super::{Entry, Replica, Server};

/// The observed history and any violation.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Safety {
    /// The leader of each term.
    leaders: Vec<(u64, Server)>,
    /// Applied entries, with the term in which each was first applied.
    committed: Vec<(Entry<u8>, u64)>,
    violation: Option<&'static str>,
}

impl Safety {
    pub(super) const fn violation(&self) -> Option<&'static str> {
        self.violation
    }

    pub(super) const fn fail(&mut self, reason: &'static str) {
        self.violation = Some(reason);
    }

    pub(super) fn on_elected(&mut self, leader: Server, replica: &Replica<u8>) {
        let term = replica.term();
        if self.leaders.iter().any(|(led, by)| *led == term && *by != leader) {
            self.fail("two leaders in one term");
        }
        self.leaders.push((term, leader));
        self.leaders.sort_unstable();
        let mut log = replica.log().iter();
        let mut before = self.committed.iter().filter(|(_, since)| *since < term);
        if !before.all(|(entry, _)| log.next() == Some(entry)) {
            self.fail("a leader lacks a committed entry");
        }
    }

    pub(super) fn on_applied(&mut self, entry: Entry<u8>, term: u64) {
        let index = usize::try_from(entry.id.index - 1).expect("few");
        match self.committed.get(index) {
            Some((existing, _)) if *existing != entry => {
                self.fail("replicas apply different entries")
            }
            Some(_) => {}
            None => self.committed.push((entry, term)),
        }
    }

    /// Log matching: logs that share an entry ID are identical up to that entry.
    pub(super) fn check_log_matching<'a>(
        &mut self,
        logs: impl Iterator<Item = &'a [Entry<u8>]> + Clone,
    ) {
        for (one, other) in logs.clone().flat_map(|one| logs.clone().map(move |two| (one, two))) {
            let mut both = one.iter().zip(other);
            let same = both
                .rposition(|(entry, counterpart)| entry.id == counterpart.id)
                .map_or(0, |at| at + 1);
            if one[..same] != other[..same] {
                self.fail("two logs differ before an operation that both have");
            }
        }
    }
}
