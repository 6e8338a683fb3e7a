//! Detects a livelock: processes that keep each other busy although no fault remains.
//!
//! Only fuzzing runs and saved livelock findings are watched. A burst of events during a fault is
//! not a livelock, unless simulated time stops.

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_oracle::Violation;

use super::session::Session;

/// The property that a livelock violates.
pub const PROPERTY: &str = "model/no-livelock";

/// A second is busy if it has this many times the events of an average second of the warm-up.
const BUSY_FACTOR: u64 = 20;
/// Keeps ordinary retries in a nearly idle design from counting as busy.
const BUSY_EVENTS_MIN: u64 = 1_000;
/// Working off a backlog takes less time than this.
const BUSY_FOR: SimDuration = SimDuration::from_secs(30);

/// A point in a run, and the events dispatched until then.
type Progress = (SimTime, u64);

#[derive(Clone, Copy, Debug)]
pub(super) struct Watchdog {
    /// More events than this in one second make it busy.
    busy_events: u64,
    /// A livelock has at least this many events.
    events_min: u64,
    second_start: Progress,
    /// The end of the last second that was quiet or had a fault.
    busy_since: Progress,
    /// The end of the latest fault, including the boot after a power loss.
    fault_end: SimTime,
}

impl Watchdog {
    fn new(start: Progress, events_min: u64) -> Watchdog {
        let usual = start.1 * 1_000 / start.0.since_start().as_millis().max(1);
        let busy_events = BUSY_EVENTS_MIN.max(BUSY_FACTOR * usual);
        Watchdog {
            busy_events,
            events_min,
            second_start: start,
            busy_since: start,
            fault_end: start.0,
        }
    }

    pub(super) fn fault_healed(&mut self, at: SimTime) {
        self.fault_end = self.fault_end.max(at);
    }

    /// Returns whether the run has been busy for long enough to be stopped.
    fn observe(&mut self, (now, events): Progress, is_healed: bool) -> bool {
        if now.since(self.second_start.0) < SimDuration::from_secs(1) {
            return false;
        }
        if !is_healed || now < self.fault_end || events - self.second_start.1 <= self.busy_events {
            self.busy_since = (now, events);
        }
        self.second_start = (now, events);
        self.is_sustained((now, events))
    }

    fn is_sustained(&self, (now, events): Progress) -> bool {
        BUSY_FOR <= now.since(self.busy_since.0) && self.events_min <= events - self.busy_since.1
    }

    /// Judges a run that was stopped at `end`. A fast loop reaches the event limit before
    /// `BUSY_FOR` has passed.
    fn is_livelock(&self, end: Progress) -> bool {
        let busy = end.1 - self.busy_since.1;
        self.is_sustained(end) || 5 * self.events_min.max(self.busy_events) <= busy
    }
}

impl Session {
    /// Applies the default event limit and starts to watch for a livelock.
    pub(super) fn start_watchdog(&mut self) {
        self.watchdog = Some(Watchdog::new((self.now(), self.events()), self.usual_events_max()));
        self.limit_further_events(super::search::LIMIT_FACTOR * self.usual_events_max());
    }

    /// Stops a livelocked run. Called at least once per simulated second.
    pub(super) fn watch_for_livelock(&mut self, is_healed: bool) {
        let (now, events) = (self.now(), self.events());
        if let Some(watchdog) = &mut self.watchdog {
            if watchdog.observe((now, events), is_healed) {
                self.world.limit_events(events);
            }
        } else if self.scenario.finding.as_ref().is_some_and(|found| found.property == PROPERTY)
            && self.scenario.run.warm_up <= now.since_start()
        {
            self.start_watchdog();
        }
    }

    /// The violation, if the run was stopped in a livelock.
    pub(super) fn livelock(&self) -> Option<Violation> {
        let watchdog = self.watchdog.filter(|_| self.world.limit_hit().is_some())?;
        let (at, (since, before)) = (self.now(), watchdog.busy_since);
        watchdog.is_livelock((at, self.events())).then(|| Violation {
            property: PROPERTY,
            at,
            claim: format!(
                "the cluster is in a livelock: {} events between {since} s and {at} s, over \
                 {BUSY_FACTOR} times the usual rate",
                self.events() - before
            ),
            evidence: Vec::new(),
        })
    }
}
