//! Sparse mode, which omits heartbeats that would change nothing while the cluster is steady.
//!
//! Unlike fast-forwarding, this works per exchange, in busy processes and during outages, and
//! replays nothing. Later messages get other latency samples, so the history differs from that of
//! an exact run. Outside sparse mode nothing here has any effect. See docs/engine.md.

use std::ops::RangeInclusive;

use super::core::Core;
use super::ctx::Ctx;
use super::id::ProcessId;
use super::process::Timer;
use super::queue::event::Event;
use super::queue::event_list::{EventList, Handle};
use super::time::{Monotonic, SimDuration, SimTime};
use super::world::World;
use crate::collections::OrdMap;

/// Every heartbeat is simulated for this long before a planned fault and after any transition.
pub const DENSE_WINDOW: SimDuration = SimDuration::from_secs(10);
/// Slower heartbeats are never omitted, so that a dense window holds at least two of the others.
const PERIOD_MAX: SimDuration = SimDuration::from_secs(5);
/// A process may be late with its responses once a thread has queued this long for a resource.
const CONGESTED_AFTER: SimDuration = SimDuration::from_millis(500);

/// The heartbeats, health checks or polls that one process sends to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Exchange {
    to: ProcessId,
    from: ProcessId,
    channel: u32,
}

impl Exchange {
    /// `to` is `ProcessId::NONE` for polls that any of several servers may answer.
    pub const fn new(from: ProcessId, to: ProcessId) -> Exchange {
        Exchange { to, from, channel: 0 }
    }

    /// Distinguishes several exchanges between the same processes.
    #[must_use]
    pub const fn on_channel(self, channel: u32) -> Exchange {
        Exchange { channel, ..self }
    }

    const fn all_to(to: ProcessId) -> RangeInclusive<Exchange> {
        Exchange::new(ProcessId(0), to)..=Exchange::new(ProcessId(u32::MAX), to)
    }
}

/// A sender's timer that has been taken out of the event list.
#[derive(Clone, Copy)]
struct Suspension {
    timer: Handle,
    due: SimTime,
    period: SimDuration,
    watchdog_due: SimTime,
}

impl Suspension {
    /// When the timer would last have fired.
    fn last_omitted(&self, now: SimTime) -> Option<SimTime> {
        let periods = || now.since(self.due).as_nanos() / self.period.as_nanos();
        (self.due <= now).then(|| self.due + self.period.times(periods()))
    }
}

#[derive(Clone)]
struct ExchangeState {
    suspension: Option<Suspension>,
    /// The last heartbeat omitted by an earlier suspension.
    omitted: Option<SimTime>,
    /// The receiver's failure detector and its timeout.
    watchdog: Option<(Handle, SimDuration)>,
    /// A heartbeat sent up to this time does not show that the exchange is idle.
    required_until: SimTime,
}

impl ExchangeState {
    const fn new(now: SimTime) -> ExchangeState {
        ExchangeState { suspension: None, omitted: None, watchdog: None, required_until: now }
    }

    fn last_omitted(&self, now: SimTime) -> Option<SimTime> {
        self.suspension.and_then(|suspension| suspension.last_omitted(now)).or(self.omitted)
    }

    /// Puts the timers back where the omitted heartbeats would have left them.
    fn resume(&mut self, now: SimTime, list: &mut EventList<Event>) {
        let Some(suspension) = self.suspension.take() else { return };
        let Suspension { timer, due, period, watchdog_due } = suspension;
        let last = suspension.last_omitted(now);
        list.move_to(timer, last.map_or(due, |last| last + period));
        if let Some((watchdog, timeout)) = self.watchdog {
            list.move_to(watchdog, last.map_or(watchdog_due, |last| last + timeout));
        }
        self.omitted = last.or(self.omitted);
    }
}

#[derive(Clone, Default)]
pub(super) struct Sparse {
    pub(super) is_enabled: bool,
    steady_from: SimTime,
    exchanges: OrdMap<Exchange, ExchangeState>,
}

impl Sparse {
    fn state(&mut self, exchange: Exchange, now: SimTime) -> &mut ExchangeState {
        self.exchanges.entry(exchange).or_insert_with(|| ExchangeState::new(now))
    }
}

impl Core {
    /// Resumes all heartbeats for at least `DENSE_WINDOW`.
    #[cold]
    pub(super) fn end_steady_period(&mut self) {
        let Core { sparse, list, now, .. } = self;
        if sparse.steady_from <= *now {
            sparse.exchanges.values_mut().for_each(|state| state.resume(*now, list));
        }
        sparse.steady_from = *now + DENSE_WINDOW;
    }

    fn omit_heartbeats(&mut self, exchange: Exchange, timer: Handle, period: SimDuration) {
        let is_steady = self.sparse.steady_from <= self.now && !self.has_drift;
        let state = self.sparse.state(exchange, self.now);
        if !is_steady || state.suspension.is_some() || period.is_zero() || PERIOD_MAX < period {
            return;
        }
        let Some(due) = self.list.due_at(timer) else { return };
        if due <= state.required_until + period {
            return;
        }
        let mut watchdog_due = SimTime::NEVER;
        if let Some((watchdog, _)) = state.watchdog {
            // With less slack, jitter or latency alone can cause a timeout, which must be kept.
            let has_slack = |at: &SimTime| due + period < *at;
            let Some(at) = self.list.due_at(watchdog).filter(has_slack) else { return };
            watchdog_due = at;
            self.list.set_aside(watchdog);
        }
        self.list.set_aside(timer);
        state.suspension = Some(Suspension { timer, due, period, watchdog_due });
    }

    fn require_heartbeats(&mut self, exchange: Exchange, duration: SimDuration) {
        let state = self.sparse.state(exchange, self.now);
        state.required_until = state.required_until.max(self.now + duration);
        state.resume(self.now, &mut self.list);
    }

    fn require_heartbeats_to(&mut self, to: ProcessId, duration: SimDuration) {
        let exchanges = self.sparse.exchanges.range(Exchange::all_to(to));
        for exchange in Vec::from_iter(exchanges.map(|(exchange, _)| *exchange)) {
            self.require_heartbeats(exchange, duration);
        }
    }
}

impl World {
    /// Turns on sparse mode. The caller must announce faults with `end_steady_period`, and call
    /// `resume_heartbeats_to_congested` regularly.
    pub const fn enable_sparse_mode(&mut self) {
        self.core.sparse.is_enabled = true;
    }

    /// Resumes all heartbeats for at least [`DENSE_WINDOW`].
    pub fn end_steady_period(&mut self) {
        self.core.end_steady_period();
    }

    /// Resumes the heartbeats to processes whose threads are queueing, since they might time out.
    pub fn resume_heartbeats_to_congested(&mut self) {
        let now = self.core.now;
        for index in 0..self.core.processes.len() {
            let resources = self.core.processes[index].resources.iter();
            let mut queued = resources.filter_map(|resource| resource.queued_since());
            if queued.any(|since| since + CONGESTED_AFTER <= now) {
                self.core.require_heartbeats_to(ProcessId(super::world::id(index)), DENSE_WINDOW);
            }
        }
    }
}

impl Ctx<'_> {
    /// Whether the run is in sparse mode.
    #[inline]
    pub const fn is_sparse(&self) -> bool {
        self.core.sparse.is_enabled
    }

    /// Declares that the last heartbeat succeeded and that further ones would change nothing.
    /// `timer` starts the next one, and is suspended if the cluster is steady.
    #[inline]
    pub fn omit_heartbeats(&mut self, exchange: Exchange, timer: Timer, period: SimDuration) {
        if self.is_sparse() {
            self.core.omit_heartbeats(exchange, timer.0, period);
        }
    }

    /// Withdraws `omit_heartbeats`. The sender must call this before it cancels the timer.
    #[inline]
    pub fn resume_heartbeats(&mut self, exchange: Exchange) {
        if let Some(state) = self.core.sparse.exchanges.get_mut(&exchange) {
            state.resume(self.core.now, &mut self.core.list);
        }
    }

    /// Resumes an exchange until its timer is armed more than `duration` from now. The receiver
    /// calls this when its response would change.
    #[inline]
    pub fn require_heartbeats(&mut self, exchange: Exchange, duration: SimDuration) {
        if self.is_sparse() {
            self.core.require_heartbeats(exchange, duration);
        }
    }

    /// Requires one more poll of every exchange that has no fixed receiver.
    #[inline]
    pub fn require_polls(&mut self) {
        if self.is_sparse() {
            self.core.require_heartbeats_to(ProcessId::NONE, SimDuration::ZERO);
        }
    }

    /// Resumes all heartbeats after a transition that is not a change of role, process or port.
    pub fn end_steady_period(&mut self) {
        self.core.end_steady_period();
    }

    /// Registers a timer that each heartbeat resets to `timeout`. It is suspended along with them.
    pub fn watch_heartbeats(&mut self, exchange: Exchange, timer: Timer, timeout: SimDuration) {
        if self.is_sparse() {
            let state = self.core.sparse.state(exchange, self.core.now);
            state.resume(self.core.now, &mut self.core.list);
            state.watchdog = Some((timer.0, timeout));
        }
    }

    /// When the last omitted heartbeat would have been exchanged, on this host's clock.
    pub fn last_omitted(&self, exchange: Exchange) -> Option<Monotonic> {
        let at = self.core.sparse.exchanges.get(&exchange)?.last_omitted(self.core.now)?;
        Some(self.clock_at(at))
    }

    /// Like `last_omitted`, over all exchanges from this process to `to`. They keep a connection
    /// from becoming idle.
    pub fn last_omitted_to(&self, to: ProcessId) -> Option<Monotonic> {
        let first = Exchange::new(self.me(), to);
        let exchanges = self.core.sparse.exchanges.range(first..=first.on_channel(u32::MAX));
        let at = exchanges.filter_map(|(_, state)| state.last_omitted(self.core.now)).max()?;
        Some(self.clock_at(at))
    }

    fn clock_at(&self, at: SimTime) -> Monotonic {
        let age_ns = self.core.now.as_nanos().saturating_sub(at.as_nanos());
        Monotonic::from_nanos(self.now().monotonic.as_nanos().saturating_sub(age_ns))
    }
}
