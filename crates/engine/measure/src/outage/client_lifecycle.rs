//! Handles the pending requests of a client that pauses, resumes or dies. As in Jepsen, a crashed
//! client's operations remain indeterminate.

use super::{OpId, Pending, ProcessId, SimTime, Tracker};

impl Tracker {
    /// Stops waiting for the client's requests. The time already waited still counts.
    pub(crate) fn on_client_paused(&mut self, by: ProcessId, at: SimTime) {
        self.last_good.remove(&by);
        let is_from_client = |(_, request): &(OpId, Pending)| request.by == by;
        let open = self.pending.iter().map(|(op, request)| (*op, *request));
        for (op, request) in open.filter(is_from_client).collect::<Vec<_>>() {
            self.pending.remove(&op);
            self.without_good.remove(&(request.invoked, op));
            self.interrupted.insert(op, by);
            self.abandon(request, at);
        }
        if self.last_good.is_empty() && self.pending.is_empty() {
            self.bad_last = None; // No client remains to observe the outage.
        }
    }

    /// Reinstates the client's interrupted requests as if invoked at `at`.
    pub(crate) fn on_client_resumed(&mut self, by: ProcessId, at: SimTime) {
        if self.horizon.is_some() {
            return;
        }
        for (op, client) in self.interrupted.iter() {
            if *client == by && self.pending.get(op).is_none() {
                self.counts.unknown -= 1;
                self.pending.insert(*op, Pending { invoked: at, by, good_after: None });
                self.without_good.insert((at, *op));
            }
        }
    }

    /// Abandons the client's requests permanently.
    pub(crate) fn on_client_died(&mut self, by: ProcessId, at: SimTime) {
        self.on_client_paused(by, at);
        self.interrupted.retain(|_, client| *client != by);
    }
}
