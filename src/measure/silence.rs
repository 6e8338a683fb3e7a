//! Silence: the longest time that each client went without an acknowledgement.
//!
//! A client is a process, or each of its threads where these call in closed loops.
//! A silence counts where it ends: after the first fault, or after the warm-up if nothing strikes.
//! One that is open when the load stops ends there.
//!
//! Here: one service's clients, online.
//! Never here: why; what all clients together went through (`outage`).
//! Modelled on: the calibration's gaps of single sessions.

use crate::collections::OrdMap;
use crate::engine::id::ProcessId;
use crate::engine::time::{SimDuration, SimTime};

/// A process, and which of its threads.
pub(super) type Caller = (ProcessId, u32);

#[derive(Clone, Copy, Debug)]
struct Client {
    /// Its last acknowledgement, or its first call.
    heard: SimTime,
    longest: SimDuration,
}

impl Client {
    fn hears(&mut self, at: SimTime) {
        self.longest = self.longest.max(at.since(self.heard));
        self.heard = at;
    }
}

/// One service's clients.
#[derive(Clone, Debug, Default)]
pub(super) struct Tracker {
    clients: OrdMap<Caller, Client>,
    struck: bool,
    stopped: bool,
}

impl Tracker {
    pub(super) fn invoked(&mut self, at: SimTime, by: Caller) {
        if !self.stopped {
            let new = Client { heard: at, longest: SimDuration::ZERO };
            self.clients.entry(by).or_insert(new);
        }
    }

    pub(super) fn served(&mut self, at: SimTime, by: Caller) {
        if let Some(client) = self.clients.get_mut(&by).filter(|_| !self.stopped) {
            client.hears(at);
        }
    }

    pub(super) fn struck(&mut self) {
        if !self.struck {
            self.clients.values_mut().for_each(|client| client.longest = SimDuration::ZERO);
        }
        self.struck = true;
    }

    pub(super) fn load_stopped(&mut self, at: SimTime) {
        self.clients.values_mut().for_each(|client| client.hears(at));
        self.stopped = true;
    }

    /// Ascending.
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
    fn each_client_has_its_own_silence_and_what_was_before_the_fault_is_forgotten() {
        let at = |ms: u64| SimTime::from_nanos(ms * 1_000_000);
        let ms = SimDuration::from_millis;
        let (one, other) = ((ProcessId(1), 0), (ProcessId(1), 1));
        let mut tracker = Tracker::default();
        tracker.invoked(at(0), one);
        tracker.invoked(at(10), other);
        tracker.served(at(900), one);
        tracker.served(at(950), other);
        tracker.struck();
        tracker.served(at(1_200), one); // 300 ms, most of them before the fault
        tracker.served(at(1_250), one);
        tracker.load_stopped(at(1_400));
        tracker.served(at(9_000), other); // the audit's
        assert_eq!(tracker.finish(at(9_000)), [ms(300), ms(450)]);
    }
}
