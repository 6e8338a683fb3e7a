//! Follower: what a replica makes of a leader's operations.
//!
//! Here: whether they fit, what they replace, when they are answered.
//! Never here: votes.
//! Modelled on: Kudu `RaftConsensus::UpdateReplica`, `CheckLeaderRequestUnlocked`.
//! Left out: rejections under memory pressure.

use super::messages::{Answer, Effect, Update, Updated, Verdict};
use super::replica::{Effects, Replica};
use super::types::{Entry, OpId, Server, Wait};
use crate::engine::time::Monotonic;
use crate::mutation;

impl<C: Clone> Replica<C> {
    /// `UpdateConsensus`
    pub fn hears_leader(
        &mut self,
        from: Server,
        update: Update<C>,
        now: Monotonic,
        out: &mut Effects<C>,
    ) {
        let Update { reign, committed, .. } = update;
        let (before, entries) = self.without_known(update.before, update.entries);
        if reign.term < self.standing.term {
            return self.answer(reign, Verdict::OldTerm, out);
        }
        if self.standing.term < reign.term {
            self.advance(reign.term, true, out);
        }
        if self.leader.is_some_and(|leader| leader != from) {
            return out.push(Effect::Exit("Unexpected new leader in same term!"));
        }
        let there = self.id_at(before.index);
        if self.committed < before.index && there != Some(before) {
            if there.is_some() {
                self.truncate(before.index - 1, out);
            }
            return self.answer(reign, Verdict::DoesNotFit, out);
        }
        if !entries.is_empty() && self.id_at(before.index + 1).is_some() {
            self.truncate(before.index, out);
        }
        if self.leader.is_none() {
            self.leader = Some(from);
            out.push(Effect::Changed);
        }
        self.stays_loyal(now, out);
        self.failures = 0;
        self.commit(committed.min(before.index), out);
        self.last_from_leader = entries.last().map_or(before, |entry| entry.id);
        if !entries.is_empty() {
            self.append(entries, out);
            out.push(Effect::Flush);
        }
        self.commit(committed.min(self.last_from_leader.index), out);
        self.answer(reign, Verdict::Accepted, out);
    }

    /// It has heard its leader, or still writes what that has sent.
    pub fn stays_loyal(&mut self, now: Monotonic, out: &mut Effects<C>) {
        self.snooze(
            mutation!(
                "raft/random-failure-timeout",
                Wait::exactly(self.settings.silence_max),
                Wait::about(self.settings.silence_max)
            ),
            out,
        );
        self.loyal_until = now.after(self.settings.silence_max);
    }

    /// `DeduplicateLeaderRequest`: what it has already is left out.
    fn without_known(&self, mut before: OpId, entries: Vec<Entry<C>>) -> (OpId, Vec<Entry<C>>) {
        let mut entries = entries.into_iter().peekable();
        let is_known = |entry: &Entry<C>| {
            entry.id.index <= self.committed || self.id_at(entry.id.index) == Some(entry.id)
        };
        while let Some(entry) = entries.next_if(is_known) {
            before = entry.id;
        }
        (before, entries.collect())
    }

    fn answer(&self, reign: super::Reign, verdict: Verdict, out: &mut Effects<C>) {
        out.push(Effect::Answer(Answer::Updated(Updated {
            reign,
            verdict,
            term: self.standing.term,
            last: self.last(),
            last_from_leader: self.last_from_leader,
            committed: self.committed,
        })));
    }
}
