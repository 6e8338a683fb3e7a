//! Separates a service that is slow until a repair from one that is down until then.
//!
//! After a failover from a hung daemon, each new client still tries that daemon first, and waits
//! for an RPC timeout. The service level counts so long a delay as down, which would make the
//! assumed repair time the RTO of a failover that worked.

use std::collections::BTreeMap;

use hadr_campaign::recovery::Seconds;
use hadr_core::engine::time::SimDuration;
use hadr_runner::Record;
use hadr_runner::internal::evidence_mut;

/// Each client must have been served at least this often since the fault.
const RESPONSES_MIN: u64 = 4;

/// Ends the interruptions of such services when their requests first succeed after the failover.
/// Returns the longest wait of a client of each.
pub(crate) fn end_at_failover(records: &mut [Record]) -> BTreeMap<String, Seconds> {
    let mut waits = BTreeMap::new();
    for record in records {
        let Some(failover) = record.failovers.last().map(|last| last.at) else { continue };
        for service in record.services.clone() {
            let Some(level) = evidence_mut(record).services.get_mut(&service.name) else {
                continue;
            };
            let ([outage], measure) = (&mut level.interruptions[..], &service.measure) else {
                continue;
            };
            let wait = measure.silences.last().copied().unwrap_or(SimDuration::MAX);
            // At most the requests in flight at the end may lack a response.
            let all_succeed =
                measure.failed == 0 && measure.unknown <= measure.silences.len() as u64;
            let is_only_slow = outage.is_open
                && outage.from < failover
                && level.waiting_for.is_empty()
                && all_succeed
                && wait <= outage.length().scaled(1, RESPONSES_MIN)
                && failover + wait < outage.to;
            if is_only_slow {
                outage.to = failover.max(outage.from + measure.ack_gap.unwrap_or(wait));
                (outage.is_open, outage.is_partial) = (false, false);
                let longest = waits.entry(service.name).or_insert(Seconds(wait));
                *longest = Seconds(wait).max(*longest);
            }
        }
    }
    waits
}
