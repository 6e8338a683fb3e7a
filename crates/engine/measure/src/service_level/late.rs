//! Finds the periods in which most requests exceed the service level, although each has an
//! explanation and succeeds in the end.

use hadr_core::engine::time::SimTime;

use super::log::{Down, RequestLog, SlowRequest};
use super::{Circumstances, ServiceLevel};

const HALF_PPM: u64 = 500_000;

/// The late requests that follow each other, as indices into their list.
struct Stretch {
    first: usize,
    last: usize,
}

/// `delayed` is in order of invocation, each with whether a bypassed replica delayed it.
pub(super) fn late_periods(
    delayed: &[(SlowRequest, bool)],
    log: &RequestLog,
    run: &Circumstances,
) -> Vec<Down> {
    // A small simulated cluster sends most requests to any one server, and the real one does not.
    let do_bypasses_count = run.real_reach.is_none_or(|reach| HALF_PPM < reach.share_max_ppm);
    let counted = delayed.iter().filter(|(_, is_bypass)| do_bypasses_count || !is_bypass);
    let is_over_limit = |request: &SlowRequest| ServiceLevel::DELAY_MAX < request.latency();
    // A request that the run cut short may continue a period, but cannot start one.
    let may_be_late = |request: &SlowRequest| is_over_limit(request) || request.response.is_none();
    let late = Vec::from_iter(counted.map(|(request, _)| *request).filter(may_be_late));

    let others = delayed.iter().filter(|(request, _)| !may_be_late(request));
    let mut other_ends = Vec::from_iter(others.map(|(request, _)| request.ended));
    other_ends.sort_unstable();
    let are_most_late = |first: usize, to: SimTime| {
        let from = late[first].invoked;
        let ended_by = |at: SimTime| other_ends.partition_point(|end| *end <= at) as u64;
        let sooner = log.in_time_between(from, to) + ended_by(to) - ended_by(from);
        let late_count = late[first..].partition_point(|request| request.invoked < to);
        sooner < late_count as u64
    };

    let mut stretches: Vec<Stretch> = Vec::new();
    for (index, request) in late.iter().enumerate() {
        // Without this limit, a long outage would outvote the healthy time after it.
        let follows = |open: &Stretch| {
            request.invoked <= late[open.last].ended + ServiceLevel::DELAY_MAX
                && are_most_late(open.first, request.ended)
        };
        match stretches.last_mut().filter(|open| follows(open)) {
            Some(open) if late[open.last].ended < request.ended => open.last = index,
            Some(_) => {}
            None if is_over_limit(request) && are_most_late(index, request.ended) => {
                stretches.push(Stretch { first: index, last: index });
            }
            None => {}
        }
    }
    let periods = stretches.into_iter().map(|Stretch { first, last }| Down {
        from: late[first].invoked,
        to: late[last].ended,
        ended_by: late[last].response,
        has_failures: false,
    });
    periods.collect()
}
