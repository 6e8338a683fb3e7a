//! Infers since when a program can have considered itself the leader.
//!
//! A program only marks its writes, so its terms are not known. But it can become the leader only
//! after it has learnt something: ZooKeeper changed, or a peer sent a message. The time of that
//! news is the latest at which its term can have begun. The checker compares these times, so any
//! doubt here must count as news: that can hide a violation, but never invents one.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::time::SimTime;

/// The latest point at which a term can have begun.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Term {
    pub(crate) since: SimTime,
    /// The state of ZooKeeper that the program knew then, unless it had later news without a zxid.
    pub(crate) zxid: Option<u64>,
    /// Whether the program has held one ephemeral node since its previous write, and so may never
    /// have left its earlier term, whatever news it has had.
    pub(crate) keeps_node: bool,
}

/// An ephemeral node that the program has created and not deleted.
#[derive(Clone, Copy, Debug)]
struct HeldNode {
    client: u32,
    /// Whether the program held it at its last write.
    is_used: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Leadership {
    term: Term,
    /// The last successful `set-data` without a version.
    overwritten: Term,
    /// The zxid that a term would have if it began now.
    zxid: Option<u64>,
    /// Whether the program has written in `term`.
    has_written: bool,
    /// Whether the current input may have arrived during a pause.
    pub(crate) is_catching_up: bool,
    /// Whether the program holds a role, once it has recorded any claim. Claims replace inference.
    is_claimed: Option<bool>,
    /// The clients whose current session has tried to create an ephemeral node. An attempt counts
    /// because it may succeed although its response is lost.
    owners: OrdSet<u32>,
    has_had_owner: bool,
    /// The hash of the last result of each read.
    results: OrdMap<u64, u64>,
    /// By the hash of the path.
    nodes: OrdMap<u64, HeldNode>,
}

impl Leadership {
    /// Notes a write, and returns its term.
    ///
    /// A `set-data` without a version succeeds for every program, so it decides no election. But
    /// its response can supply a token, and the resource then decides.
    pub(crate) fn on_write(&mut self, has_token: bool) -> Term {
        self.has_written = true;
        let is_renewed = has_token && self.term.since < self.overwritten.since;
        let term = if is_renewed { self.overwritten } else { self.term };
        let keeps_node = !self.is_declared() && self.nodes.values().any(|node| node.is_used);
        self.nodes.values_mut().for_each(|node| node.is_used = true);
        Term { keeps_node, ..term }
    }

    /// A write that is not accepted is a reason to step down, and so explains a change of leader.
    pub(crate) fn on_write_failed(&mut self) {
        self.nodes.values_mut().for_each(|node| node.is_used = false);
    }

    pub(crate) fn on_ephemeral_created(&mut self, client: u32, path: u64) {
        self.nodes.insert(path, HeldNode { client, is_used: false });
    }

    pub(crate) fn on_deleted(&mut self, path: u64) {
        self.nodes.remove(&path);
    }

    /// Call before the other methods for a reply from a server.
    pub(crate) const fn on_reply(&mut self, zxid: u64) {
        self.zxid = Some(zxid);
    }

    /// Handles a watch event or a peer's message.
    pub(crate) fn on_notification(&mut self, now: SimTime) {
        // A leader that resumes has not won another election meanwhile. If its backlog counted as
        // news, its stale write would look like a takeover, and its successor would be blamed.
        if !(self.is_catching_up && self.has_written) {
            self.zxid = None;
            self.on_news(now);
        }
    }

    const fn term_from(&self, now: SimTime) -> Term {
        Term { since: now, zxid: self.zxid, keeps_node: false }
    }

    const fn begin_term(&mut self, now: SimTime) {
        (self.term, self.has_written) = (self.term_from(now), false);
    }

    pub(crate) const fn is_declared(&self) -> bool {
        self.is_claimed.is_some()
    }

    /// Whether the program has given up its role, or knows that all its ephemeral nodes are gone.
    pub(crate) fn has_ended(&self) -> bool {
        self.is_claimed.map_or(self.has_had_owner && self.owners.is_empty(), |holds| !holds)
    }

    /// A program that competes with ephemeral nodes cannot lead again before it creates another,
    /// whatever else it reads or writes in a new session.
    pub(crate) fn on_news(&mut self, now: SimTime) {
        if !self.is_declared() && !self.has_ended() {
            self.begin_term(now);
        }
    }

    pub(crate) fn on_overwritten(&mut self, now: SimTime) {
        if !self.is_declared() && !self.has_ended() {
            self.overwritten = self.term_from(now);
        }
    }

    /// A read is news only if its result has changed, so that polling does not renew a term.
    pub(crate) fn on_read(&mut self, request: u64, result: u64, now: SimTime) {
        if self.results.insert(request, result) != Some(result) {
            self.on_news(now);
        }
    }

    pub(crate) fn on_ephemeral_requested(&mut self, client: u32) {
        self.owners.insert(client);
        self.has_had_owner = true;
    }

    pub(crate) fn on_session_ended(&mut self, client: u32) {
        self.owners.remove(&client);
        self.nodes.retain(|_, node| node.client != client);
    }

    pub(crate) const fn on_claimed(&mut self, now: SimTime) {
        self.is_claimed = Some(true);
        self.begin_term(now);
    }

    pub(crate) const fn on_lost(&mut self) {
        (self.is_claimed, self.has_written) = (Some(false), false);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(nanos: u64) -> SimTime {
        SimTime::from_nanos(nanos)
    }

    #[test]
    fn only_a_changed_read_renews_the_term() {
        let mut leadership = Leadership::default();
        leadership.on_read(1, 7, at(1));
        leadership.on_read(1, 7, at(2));
        assert_eq!(leadership.on_write(false).since, at(1));
        leadership.on_read(1, 8, at(3));
        assert_eq!(leadership.on_write(false).since, at(3));
    }

    #[test]
    fn news_after_an_expiry_needs_a_new_ephemeral_node() {
        let mut leadership = Leadership::default();
        leadership.on_ephemeral_requested(0);
        leadership.on_session_ended(1);
        leadership.on_news(at(1));
        leadership.on_session_ended(0);
        leadership.on_news(at(2));
        assert_eq!(leadership.on_write(false).since, at(1));
        leadership.on_ephemeral_requested(0);
        leadership.on_news(at(3));
        assert_eq!(leadership.on_write(false).since, at(3));
    }

    #[test]
    fn unconditional_write_renews_only_a_term_with_a_token() {
        let mut leadership = Leadership::default();
        leadership.on_news(at(1));
        leadership.on_overwritten(at(2));
        assert_eq!(
            [false, true].map(|has_token| leadership.on_write(has_token).since),
            [at(1), at(2)]
        );
    }

    #[test]
    fn backlog_of_a_paused_leader_is_no_news() {
        let mut leadership = Leadership::default();
        leadership.on_reply(7);
        leadership.on_news(at(1));
        assert_eq!(leadership.on_write(false).zxid, Some(7));
        leadership.is_catching_up = true;
        leadership.on_notification(at(2));
        assert_eq!(leadership.on_write(false).since, at(1));
        leadership.is_catching_up = false;
        leadership.on_notification(at(3));
        let term = leadership.on_write(false);
        assert_eq!((term.since, term.zxid), (at(3), None));
    }

    #[test]
    fn claims_replace_inference() {
        let mut leadership = Leadership::default();
        leadership.on_claimed(at(1));
        leadership.on_news(at(2));
        assert_eq!((leadership.on_write(false).since, leadership.has_ended()), (at(1), false));
        leadership.on_lost();
        assert!(leadership.has_ended());
    }
}
