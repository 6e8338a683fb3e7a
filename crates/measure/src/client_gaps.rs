//! Measures each client's longest gap between acknowledgements, for comparison with the per-session
//! gaps in calibration data.
//!
//! Each thread of a closed loop is a separate client. A gap counts if it ends after the first
//! fault, or after the warm-up if there is no fault. Open gaps end when the load stops.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{SimDuration, SimTime};

/// A process and a thread index.
pub(super) type Caller = (ProcessId, u32);

#[derive(Clone, Copy, Debug)]
struct Client {
    /// Its last acknowledgement, or its first call.
    last_ack: SimTime,
    longest: SimDuration,
}

impl Client {
    fn close_gap(&mut self, at: SimTime) {
        self.longest = self.longest.max(at.since(self.last_ack));
        self.last_ack = at;
    }
}

/// One service's clients.
#[derive(Clone, Debug, Default)]
pub(super) struct Tracker {
    clients: OrdMap<Caller, Client>,
    fault_seen: bool,
    stopped: bool,
}

impl Tracker {
    pub(super) fn on_invoked(&mut self, at: SimTime, by: Caller) {
        if !self.stopped {
            let new = Client { last_ack: at, longest: SimDuration::ZERO };
            self.clients.entry(by).or_insert(new);
        }
    }

    pub(super) fn on_served(&mut self, at: SimTime, by: Caller) {
        if let Some(client) = self.clients.get_mut(&by).filter(|_| !self.stopped) {
            client.close_gap(at);
        }
    }

    pub(super) fn on_fault(&mut self) {
        if !self.fault_seen {
            self.clients.values_mut().for_each(|client| client.longest = SimDuration::ZERO);
        }
        self.fault_seen = true;
    }

    pub(super) fn load_stopped(&mut self, at: SimTime) {
        self.clients.values_mut().for_each(|client| client.close_gap(at));
        self.stopped = true;
    }

    /// Returns the longest gap of each client, in ascending order.
    pub(super) fn finish(mut self, end: SimTime) -> Vec<SimDuration> {
        if !self.stopped {
            self.load_stopped(end);
        }
        let mut longest: Vec<_> = self.clients.into_values().map(|client| client.longest).collect();
        longest.sort_unstable();
        longest
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tracks_gaps_per_client_from_first_fault() {
        let at = |ms: u64| SimTime::from_nanos(ms * 1_000_000);
        let ms = SimDuration::from_millis;
        let (first, second) = ((ProcessId(1), 0), (ProcessId(1), 1));
        let mut tracker = Tracker::default();
        tracker.on_invoked(at(0), first);
        tracker.on_invoked(at(10), second);
        tracker.on_served(at(900), first);
        tracker.on_served(at(950), second);
        tracker.on_fault();
        tracker.on_served(at(1_200), first); // 300 ms, most of them before the fault
        tracker.on_served(at(1_250), first);
        tracker.load_stopped(at(1_400));
        tracker.on_served(at(9_000), second); // An audit request.
        assert_eq!(tracker.finish(at(9_000)), [ms(300), ms(450)]);
    }
}
