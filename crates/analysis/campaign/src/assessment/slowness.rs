//! Finds the services that answer every request, but too slowly until a repair.
//!
//! After a failover from a hung daemon, each new client still tries that daemon first, and waits
//! for an RPC timeout. So long a delay counts as down, although the failover has worked.

use std::collections::BTreeMap;

use hadr_core::engine::time::SimDuration;
use hadr_runner::record::{Record, ServiceRecord};

use hadr_recovery::Seconds;

/// Each client must have been served at least this often since the fault.
const RESPONSES_MIN: u64 = 4;

/// The longest wait of a client of each such service, in any of the runs.
pub fn slow_until_repair(records: &[Record]) -> BTreeMap<String, Seconds> {
    let mut waits = BTreeMap::new();
    for record in records {
        for service in &record.services {
            let Some(wait) = lasting_wait(record, service).map(Seconds) else { continue };
            let longest = waits.entry(service.name.clone()).or_insert(wait);
            *longest = wait.max(*longest);
        }
    }
    waits
}

fn lasting_wait(record: &Record, service: &ServiceRecord) -> Option<SimDuration> {
    let failover = record.failovers.last()?.at;
    let level = record.evidence.services.get(&service.name)?;
    let [outage] = &level.interruptions[..] else { return None };
    let measure = &service.measure;
    let wait = *measure.silences.last()?;

    // At most the requests in flight at the end may lack a response.
    let all_succeed = measure.failed == 0 && measure.unknown <= measure.silences.len() as u64;
    let outlasts_failover = outage.is_open && outage.from < failover && failover + wait < outage.to;
    let is_served_often = wait <= outage.length().scaled(1, RESPONSES_MIN);
    let is_only_slow = all_succeed && is_served_often && level.waiting_for.is_empty();
    (outlasts_failover && is_only_slow).then_some(wait)
}
