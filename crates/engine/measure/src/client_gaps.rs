//! Measures each client's longest gap between acknowledgements, for comparison with the per-session
//! gaps in calibration data.
//!
//! Each thread of a closed loop is a separate client. A gap counts if it ends after the first
//! fault, or after the warm-up if there is no fault. Open gaps end when the load stops, unless the
//! client is stuck in an outage that has not ended.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{SimDuration, SimTime};

use super::ServiceMeasure;

/// A process and a thread index.
pub(super) type Caller = (ProcessId, u32);

#[derive(Clone, Copy, Debug)]
struct Client {
    /// Its last acknowledgement, or its first call.
    last_ack: SimTime,
    /// Its first call since its last acknowledgement.
    waiting_since: Option<SimTime>,
    /// The longest gap that has ended.
    longest: SimDuration,
}

/// One service's clients.
#[derive(Clone, Debug, Default)]
pub(super) struct Tracker {
    clients: OrdMap<Caller, Client>,
    fault_seen: bool,
    stopped: Option<SimTime>,
}

impl Tracker {
    pub(super) fn on_invoked(&mut self, at: SimTime, by: Caller) {
        if self.stopped.is_none() {
            let new = Client { last_ack: at, waiting_since: None, longest: SimDuration::ZERO };
            self.clients.entry(by).or_insert(new).waiting_since.get_or_insert(at);
        }
    }

    pub(super) fn on_served(&mut self, at: SimTime, by: Caller) {
        if let Some(client) = self.clients.get_mut(&by).filter(|_| self.stopped.is_none()) {
            client.longest = client.longest.max(at.since(client.last_ack));
            (client.last_ack, client.waiting_since) = (at, None);
        }
    }

    pub(super) fn forget(&mut self, client: ProcessId) {
        self.clients.retain(|(process, _), _| *process != client);
    }

    pub(super) fn on_fault(&mut self) {
        if !self.fault_seen {
            self.clients.values_mut().for_each(|client| client.longest = SimDuration::ZERO);
        }
        self.fault_seen = true;
    }

    pub(super) const fn load_stopped(&mut self, at: SimTime) {
        self.stopped = Some(at);
    }

    /// Returns [`ServiceMeasure::silences`].
    pub(super) fn finish(
        self,
        end: SimTime,
        service: &ServiceMeasure,
        stability: SimDuration,
    ) -> Vec<SimDuration> {
        let end = self.stopped.unwrap_or(end);
        let slowest = self.clients.values().map(|client| client.longest).max().unwrap_or_default();
        let longest = |client: Client| {
            let open = end.since(client.last_ack);
            let is_late =
                client.waiting_since.is_some_and(|at| at + service.outage_threshold < end);
            // A client that is only slow has had such gaps before. If it keeps waiting out
            // timeouts, the run may end during any of them, so other clients' gaps count too.
            let usual = match stability < client.longest {
                true => slowest + service.outage_threshold,
                false => client.longest,
            };
            let is_stuck = is_late && usual < open;
            let covers_outage = service.rto.span() <= open + service.outage_threshold;
            if service.rto.censored() && (is_stuck || covers_outage) {
                SimDuration::MAX
            } else {
                client.longest.max(open)
            }
        };
        let mut longest: Vec<_> = self.clients.into_values().map(longest).collect();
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
        let setup = crate::Setup::new(1, 0);
        let healthy = &crate::Measures::new(&setup).finish(at(9_000)).services[0];
        assert_eq!(tracker.finish(at(9_000), healthy, setup.stability), [ms(300), ms(450)]);
    }

    #[test]
    fn client_that_keeps_waiting_out_timeouts_is_not_stuck() {
        let at = |s| SimTime::START + SimDuration::from_secs(s);
        let s = SimDuration::from_secs;
        let mut tracker = Tracker::default();
        for (thread, acks) in [(0, [120, 180]), (1, [60, 120]), (2, [1, 2]), (3, [1, 61])] {
            let client = (ProcessId(1), thread);
            tracker.on_invoked(at(0), client);
            for ack in acks {
                tracker.on_served(at(ack), client);
                tracker.on_invoked(at(ack), client);
            }
        }
        let setup = crate::Setup::new(1, 0);
        let mut service = crate::Measures::new(&setup).finish(at(220)).services.remove(0);
        service.rto = crate::Rto::LongerThan(s(220));
        service.outage_threshold = s(1);

        let never = SimDuration::MAX;
        assert_eq!(tracker.finish(at(220), &service, s(30)), [s(100), s(120), never, never]);
    }
}
