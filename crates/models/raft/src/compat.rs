//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_core::engine::time::Monotonic;

use crate::{
    Ballot, Effects, LeaderEpoch, OpId, Replica, RpcFailure, Rules, Server, Update, UpdateResponse,
    Vote,
};

#[doc(hidden)]
impl Rules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: Rules = Self::CORRECT;
}

#[doc(hidden)]
impl<C: Clone> Replica<C> {
    #[deprecated(note = "use `is_leader`")]
    pub const fn is_leading(&self) -> bool {
        self.is_leader()
    }

    #[deprecated(note = "use `on_election_timeout`")]
    pub fn misses_leader(&mut self, now: Monotonic, out: &mut Effects<C>) {
        self.on_election_timeout(now, out)
    }

    #[deprecated(note = "use `on_heartbeat_timer`")]
    pub fn beats(&mut self, to: Server, now: Monotonic, out: &mut Effects<C>) {
        self.on_heartbeat_timer(to, now, out)
    }

    #[deprecated(note = "use `on_update_failed`")]
    pub fn misses_peer(&mut self, arg1: (Server, LeaderEpoch), why: RpcFailure, now: Monotonic) {
        self.on_update_failed(arg1, why, now)
    }

    #[deprecated(note = "use `on_update_request`")]
    pub fn hears_leader(
        &mut self,
        from: Server,
        update: Update<C>,
        now: Monotonic,
        out: &mut Effects<C>,
    ) {
        self.on_update_request(from, update, now, out)
    }

    #[deprecated(note = "use `on_update_response`")]
    pub fn hears_peer(
        &mut self,
        from: Server,
        answer: UpdateResponse,
        now: Monotonic,
        out: &mut Effects<C>,
    ) {
        self.on_update_response(from, answer, now, out)
    }

    #[deprecated(note = "use `on_vote_request_failed`")]
    pub fn misses_vote(
        &mut self,
        from: Server,
        ballot: Ballot,
        now: Monotonic,
        out: &mut Effects<C>,
    ) {
        self.on_vote_request_failed(from, ballot, now, out)
    }

    #[deprecated(note = "use `on_vote_request`")]
    pub fn is_asked_for_vote(
        &mut self,
        from: Server,
        arg2: (Ballot, OpId),
        now: Monotonic,
        out: &mut Effects<C>,
    ) {
        self.on_vote_request(from, arg2, now, out)
    }

    #[deprecated(note = "use `on_vote_response`")]
    pub fn hears_vote(&mut self, from: Server, vote: Vote, now: Monotonic, out: &mut Effects<C>) {
        self.on_vote_response(from, vote, now, out)
    }

    #[deprecated(note = "use `on_vote_timeout`")]
    pub fn gives_votes_up(&mut self, now: Monotonic, out: &mut Effects<C>) {
        self.on_vote_timeout(now, out)
    }

    #[deprecated(note = "use `record_leader_contact`")]
    pub fn stays_loyal(&mut self, now: Monotonic, out: &mut Effects<C>) {
        self.record_leader_contact(now, out)
    }
}
