//! Decides, for each slow request, whether it stalled or was only delayed.
//!
//! A slow request stalled unless there is evidence that the service could have served it. There are
//! two kinds of evidence: the client bypassed a failed replica, or the same delay kept recurring
//! while nothing in the cluster changed.

use std::collections::BTreeMap;

use hadr_core::engine::time::{SimDuration, SimTime};

use super::log::{Down, RequestLog, SlowRequest};
use super::{Bypass, Circumstances, ServiceLevel};

/// A client can be slow twice in one outage, once for its old connection and once for the election.
const RECURRENCES_MIN: usize = 3;
/// A request this many times slower than the median of a recurring delay has another cause.
const OUTLIER_FACTOR: u64 = 3;

#[derive(Default)]
pub(super) struct Sorted {
    pub(super) stalls: Vec<Down>,
    /// Each with whether a bypassed replica delayed it. Too many long delays are an outage after
    /// all, which `late` decides.
    pub(super) delayed: Vec<(SlowRequest, bool)>,
}

/// The range of latencies that one client keeps seeing.
#[derive(Clone, Copy)]
struct Recurring {
    least: SimDuration,
    most: SimDuration,
}

pub(super) struct Sorter<'a> {
    pub(super) log: &'a RequestLog,
    pub(super) run: &'a Circumstances,
    pub(super) faults: &'a [SimTime],
    pub(super) threshold: SimDuration,
}

/// Those of the sorted `times` at which the request was in flight.
fn during<'a>(times: &'a [SimTime], request: &SlowRequest) -> &'a [SimTime] {
    let later = &times[times.partition_point(|at| *at <= request.invoked)..];
    &later[..later.partition_point(|at| *at <= request.ended)]
}

impl Sorter<'_> {
    pub(super) fn sort(&self) -> Sorted {
        let mut sorted = Sorted::default();
        // Each fault can change what is usual, so it needs evidence of its own.
        let mut groups: BTreeMap<_, Vec<SlowRequest>> = BTreeMap::new();
        // By client, the end of the last request that a bypass explained.
        let mut released = BTreeMap::new();
        for request in &self.log.slow {
            let is_next = released
                .get(&request.client)
                .is_some_and(|at| request.ended <= *at + self.threshold);
            let rest = self.without_bypasses(*request, is_next);
            let is_explained = rest.latency() <= self.threshold || self.was_about_to_bypass(&rest);
            if is_explained || rest.ended < request.ended {
                sorted.delayed.push((*request, true));
            }
            if is_explained {
                released.insert(request.client, request.ended);
            } else {
                let faults = self.faults.partition_point(|at| *at <= request.invoked);
                let client =
                    Some(request.client).filter(|one| !self.run.fresh_clients.contains(one));
                groups.entry((faults, client)).or_default().push(rest);
            }
        }

        for group in groups.values_mut() {
            group.sort_by_key(|request| request.ended);
            let recurring = self.recurring_delay(group);
            for request in group.iter() {
                let stall = self.stall(request, recurring);
                sorted.stalls.extend(stall);
                if stall.is_none() {
                    sorted.delayed.push((*request, false));
                }
            }
        }
        sorted
    }

    /// The bypasses that can have held up the request and ended by its end, latest first.
    fn bypasses_before(&self, request: SlowRequest) -> impl Iterator<Item = &Bypass> {
        let all = &self.run.bypasses;
        let earlier = all[..all.partition_point(|bypass| bypass.to <= request.ended)].iter().rev();
        earlier.filter(move |bypass| bypass.client.is_none_or(|client| client == request.client))
    }

    /// Moves the request's end back over the waits for failed replicas that held it up.
    /// `is_next` means that it directly follows such a request, as when a queue drains.
    fn without_bypasses(&self, mut request: SlowRequest, is_next: bool) -> SlowRequest {
        let is_adjacent = |bypass: &Bypass| request.ended <= bypass.to + self.threshold;
        let was_released = is_next || self.bypasses_before(request).next().is_some_and(is_adjacent);
        if !was_released && request.response.is_some() {
            return request;
        }
        // The last wait of an unanswered request is unfinished, and so has not been recorded.
        if let Some(last) =
            self.bypasses_before(request).next().filter(|_| request.response.is_none())
            && self.was_about_to_bypass(&SlowRequest { invoked: last.to, ..request })
        {
            request.ended = last.to.max(request.invoked);
        }

        // The request may have been queued behind others, so any unbroken series of waits counts.
        let later = SlowRequest { ended: request.ended + ServiceLevel::DELAY_MAX, ..request };
        for bypass in self.bypasses_before(later) {
            if bypass.to + self.threshold < request.ended || request.ended == request.invoked {
                break;
            }
            request.ended = bypass.from.clamp(request.invoked, request.ended);
        }
        request
    }

    /// Whether a repair or the end of the run cut short a wait like the one that had just ended in
    /// a bypass.
    fn was_about_to_bypass(&self, request: &SlowRequest) -> bool {
        let is_cut_short =
            request.response.is_none() || !during(&self.run.heals, request).is_empty();
        let last_fault = self.faults.iter().rfind(|at| **at <= request.ended);
        let is_alike = |bypass: &Bypass| {
            let wait = bypass.to.since(bypass.from);
            last_fault < Some(&bypass.to)
                && request.invoked <= bypass.to + wait
                && request.latency() <= wait.times(2)
        };
        // A request that outlasted a bypass of its own was not helped by it.
        let mut earlier = self.bypasses_before(*request);
        is_cut_short && earlier.find(|bypass| bypass.to <= request.invoked).is_some_and(is_alike)
    }

    /// Finds a delay that one client met in several successive requests, none of which can have
    /// been waiting for a failover or a repair.
    fn recurring_delay(&self, requests: &[SlowRequest]) -> Option<Recurring> {
        let changes = [self.faults, &self.run.heals, &self.run.failovers];
        let undisturbed = requests.iter().filter(|request| {
            request.response.is_some()
                && request.latency() < ServiceLevel::DELAY_MAX
                && changes.iter().all(|times| during(times, request).is_empty())
        });
        let mut successive: Vec<SimTime> = Vec::new();
        for request in undisturbed.clone() {
            if successive.last().is_none_or(|ended| *ended <= request.invoked) {
                successive.push(request.ended);
            }
        }
        // Stalls that are far apart, such as hourly ones, are separate outages.
        let is_dense = |ends: &[SimTime]| {
            ends[RECURRENCES_MIN - 1].since(ends[0]) <= ServiceLevel::DELAY_MAX.times(10)
        };
        let first_end = successive.windows(RECURRENCES_MIN).find(|ends| is_dense(ends))?[0];

        // Requests from before the first response may include the wait for the recovery itself.
        let later = undisturbed.filter(|request| first_end <= request.invoked);
        let mut latencies = Vec::from_iter(later.map(SlowRequest::latency));
        latencies.sort_unstable();
        let limit = latencies[(latencies.len() - 1) / 2].times(OUTLIER_FACTOR);
        Some(Recurring { least: latencies[0], most: limit.min(*latencies.last()?) })
    }

    /// The part of the request for which the service was down.
    fn stall(&self, request: &SlowRequest, recurring: Option<Recurring>) -> Option<Down> {
        let from = request.invoked + self.threshold;
        let whole =
            Down { from, to: request.ended, ended_by: request.response, has_failures: false };
        let Some(Recurring { least, most }) = recurring else { return Some(whole) };

        let failover = during(&self.run.failovers, request).last().copied();
        let to = match failover {
            // The delay can hide a shorter failover, before which no server could have answered.
            _ if request.latency() <= most + self.threshold => failover?,
            Some(at) if request.ended <= at + ServiceLevel::DELAY_MAX => {
                let undelayed = request.invoked + request.latency().saturating_sub(least);
                at.max(undelayed.min(self.log.first_success_since(at)))
            }
            Some(_) | None => request.ended,
        };
        // Until a further fault, the request was only paying the usual delay.
        let fault =
            during(self.faults, request).first().filter(|at| **at <= request.invoked + most);
        let from = fault.copied().unwrap_or(from);
        (from < to).then_some(Down { from, to, ..whole })
    }
}
