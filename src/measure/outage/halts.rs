//! Halts: the open requests of a client that is stopped, goes on, or ends.
//!
//! Here: which of them are waited for.
//! Never here: what a wait costs.
//! Modelled on: Jepsen, where a crashed client's operation stays indeterminate.

use super::{OpId, Pending, ProcessId, SimTime, Tracker};

impl Tracker {
    /// Nobody waits for its requests any more, but somebody has.
    pub(in crate::measure) fn stopped(&mut self, by: ProcessId, at: SimTime) {
        self.last_good.remove(&by);
        let theirs = |(_, request): &(OpId, Pending)| request.by == by;
        let open = self.pending.iter().map(|(op, request)| (*op, *request));
        for (op, request) in open.filter(theirs).collect::<Vec<_>>() {
            self.pending.remove(&op);
            self.without_good.remove(&(request.invoked, op));
            self.interrupted.insert(op, by);
            self.gives_up(request, at);
        }
        if self.last_good.is_empty() && self.pending.is_empty() {
            self.bad_last = None; // nobody is left to tell how long it goes on
        }
    }

    /// It waits again for what it had asked.
    pub(in crate::measure) fn resumed(&mut self, by: ProcessId, at: SimTime) {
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

    /// It never will.
    pub(in crate::measure) fn died(&mut self, by: ProcessId, at: SimTime) {
        self.stopped(by, at);
        self.interrupted.retain(|_, client| *client != by);
    }
}
