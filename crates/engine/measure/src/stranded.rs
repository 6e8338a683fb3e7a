//! Tracks the clients that are stranded in a lost or isolated site, whose requests do not count
//! towards outages.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::{OpId, Outcome};

#[derive(Clone, Debug)]
enum State {
    CutOff,
    /// The site is back, but the client may still wait on its old connections. Holds the start of
    /// each request since then.
    Returning(OrdMap<OpId, SimTime>),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Stranded(OrdMap<ProcessId, State>);

impl Stranded {
    pub(super) fn contains(&self, client: ProcessId) -> bool {
        self.0.get(&client).is_some()
    }

    pub(super) fn insert(&mut self, client: ProcessId) {
        self.0.insert(client, State::CutOff);
    }

    pub(super) fn remove(&mut self, client: ProcessId) {
        self.0.remove(&client);
    }

    pub(super) fn on_reconnected(&mut self, client: ProcessId) {
        if let Some(state @ State::CutOff) = self.0.get_mut(&client) {
            *state = State::Returning(OrdMap::new());
        }
    }

    /// Returns whether the request is excluded.
    #[inline]
    pub(super) fn on_invoked(&mut self, at: SimTime, client: ProcessId, op: OpId) -> bool {
        let Some(state) = self.0.get_mut(&client) else { return false };
        if let State::Returning(requests) = state {
            requests.insert(op, at);
        }
        true
    }

    /// A returning client counts again after its first good request.
    #[inline]
    pub(super) fn on_ended(
        &mut self,
        at: SimTime,
        client: ProcessId,
        (op, outcome): (OpId, Outcome),
        threshold: SimDuration,
    ) {
        if let Some(State::Returning(requests)) = self.0.get_mut(&client)
            && requests.remove(&op).is_some_and(|invoked| at.since(invoked) <= threshold)
            && outcome == Outcome::Served
        {
            self.remove(client);
        }
    }
}
