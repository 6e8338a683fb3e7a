//! Keeps what the classification needs to know about one service's requests.

use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::{SimDuration, SimTime};

/// Beyond this many slow requests, further ones count as down. This bounds memory.
const SLOW_MAX: usize = 1 << 20;
/// The resolution of `in_time` and `failures`.
const TICK: SimDuration = SimDuration::from_secs(1);

/// A request that exceeded the latency threshold and did not fail.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SlowRequest {
    pub(crate) client: ProcessId,
    pub(crate) invoked: SimTime,
    pub(crate) ended: SimTime,
    /// `None` if the run or the client ended first.
    pub(crate) response: Option<EventId>,
}

impl SlowRequest {
    pub(super) fn latency(&self) -> SimDuration {
        self.ended.since(self.invoked)
    }
}

/// A period in which requests failed or stalled.
#[derive(Clone, Copy, Debug)]
pub(super) struct Down {
    pub(super) from: SimTime,
    pub(super) to: SimTime,
    pub(super) ended_by: Option<EventId>,
    pub(super) has_failures: bool,
}

impl Down {
    pub(super) fn absorb(&mut self, other: Down) {
        self.from = self.from.min(other.from);
        self.has_failures |= other.has_failures;
        if self.to <= other.to {
            (self.to, self.ended_by) = (other.to, other.ended_by);
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct RequestLog {
    /// In order of completion.
    pub(super) slow: Vec<SlowRequest>,
    pub(super) failures: Vec<Down>,
    /// The requests served in time, in ticks: the time of the first, and the total so far.
    in_time: Vec<(SimTime, u64)>,
}

impl RequestLog {
    pub(crate) fn on_in_time(&mut self, at: SimTime) {
        match self.in_time.last_mut() {
            Some((first, count)) if at < *first + TICK => *count += 1,
            Some(&mut (_, total)) => self.in_time.push((at, total + 1)),
            None => self.in_time.push((at, 1)),
        }
    }

    pub(crate) fn on_slow(&mut self, request: SlowRequest) {
        if self.slow.len() < SLOW_MAX {
            self.slow.push(request);
        } else {
            self.on_failure(request.invoked, request.ended, request.response);
        }
    }

    pub(crate) fn on_failure(&mut self, from: SimTime, to: SimTime, ended_by: Option<EventId>) {
        let new = Down { from, to, ended_by, has_failures: true };
        match self.failures.last_mut() {
            Some(last) if from <= last.to + TICK && last.from <= to => last.absorb(new),
            Some(_) | None => self.failures.push(new),
        }
    }

    /// `NEVER` if there was none.
    pub(super) fn first_success_since(&self, since: SimTime) -> SimTime {
        let in_time = self.in_time.get(self.in_time.partition_point(|(at, _)| *at < since));
        let later = &self.slow[self.slow.partition_point(|request| request.ended < since)..];
        let slow = later.iter().find(|request| request.response.is_some());
        let times = [in_time.map(|(at, _)| *at), slow.map(|request| request.ended)];
        times.into_iter().flatten().fold(SimTime::NEVER, SimTime::min)
    }

    /// The number of requests that were served in time after `from`, up to `to`.
    pub(super) fn in_time_between(&self, from: SimTime, to: SimTime) -> u64 {
        let total_by = |until: SimTime| {
            let earlier = &self.in_time[..self.in_time.partition_point(|(at, _)| *at <= until)];
            earlier.last().map_or(0, |(_, total)| *total)
        };
        total_by(to).saturating_sub(total_by(from))
    }
}
