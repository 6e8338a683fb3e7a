//! Measures how long the servers take to fail over, which can be far less than the clients' RTO.

use std::collections::BTreeMap;

use hadr_core::engine::time::SimDuration;
use hadr_measure::evidence::TracedPhase;
use hadr_runner::record::{Phase, Record, Rto, ServiceRecord};

use crate::compare::counted_runs;
use crate::summary::Spread;

/// A shorter wait is ordinary back-off, which needs no explanation.
const CLIENT_WAIT_MIN: SimDuration = SimDuration::from_secs(5);
/// So is a wait that fits into the RTO more often than this.
const CLIENT_WAIT_RATIO_MAX: u64 = 4;

/// The time from the fault until the service's resources had a new active node or leader.
///
/// Only failovers during the worst outage count, or after the first fault if there was no outage.
/// Each resource counts with its first failover, and the slowest resource decides.
pub fn failover_time(record: &Record, service: &ServiceRecord) -> Option<SimDuration> {
    let measure = &service.measure;
    let (from, to) = match measure.worst.and_then(|worst| measure.outages.get(worst)) {
        Some(outage) => (outage.onset, outage.to),
        None => (record.disaster_start()?, record.ended_at),
    };
    let is_used = |resource: &str| {
        let mut resources = record.split_brain.iter();
        resources.any(|one| one.resource == resource && one.services.contains(&service.name))
    };

    let mut first = BTreeMap::new();
    for failover in &record.failovers {
        if (from..=to).contains(&failover.at) && is_used(&failover.resource) {
            first.entry(&failover.resource).or_insert(failover.at);
        }
    }
    first.into_values().max().map(|at| at.since(from))
}

/// The failovers of one service in the runs of one cell.
#[derive(Clone, Debug)]
pub struct FailoverSummary {
    /// The runs with a failover.
    pub runs: u64,
    /// A run without a failover is censored. Omitting it would make the others look typical.
    pub time: Spread<Rto>,
    /// Set if, in most runs, the clients add much to the RTO after the failover.
    pub client_wait: Option<ClientWait>,
}

/// The time that clients took to reach servers that had already failed over.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientWait {
    /// The runs in which this was a large part of the RTO.
    pub runs: u64,
    /// The median of those runs.
    pub duration: SimDuration,
    /// The longest part of that wait, such as `client1: RPC time-out`.
    pub cause: String,
}

impl FailoverSummary {
    pub fn of(records: &[Record], service: &str) -> FailoverSummary {
        let all = Vec::from_iter(counted_runs(records).filter_map(|record| {
            let service = record.services.iter().find(|one| one.name == service)?;
            Some((record, service, failover_time(record, service)))
        }));

        let waits = all.iter().filter_map(|&(run, service, time)| client_wait(run, service, time?));
        let mut waits = Vec::from_iter(waits);
        waits.sort();
        let client_wait = (all.len() < 2 * waits.len()).then(|| {
            let (duration, cause) = waits[(waits.len() - 1) / 2];
            ClientWait { runs: waits.len() as u64, duration, cause: cause.to_owned() }
        });

        let censored = Rto::LongerThan(SimDuration::ZERO);
        FailoverSummary {
            runs: all.iter().filter(|(.., time)| time.is_some()).count() as u64,
            time: Spread::of(all.iter().map(|(.., time)| time.map_or(censored, Rto::Lasted))),
            client_wait,
        }
    }
}

/// The duration and main cause of the clients' wait, if it is a large part of the RTO.
fn client_wait<'a>(
    record: &Record,
    service: &'a ServiceRecord,
    failover: SimDuration,
) -> Option<(SimDuration, &'a str)> {
    let Rto::Lasted(rto) = service.measure.rto else { return None };
    let is_client_wait = |phase: &&Phase| record.phase_kind(phase) == TracedPhase::ClientWait;
    let phases = || service.phases.iter().filter(is_client_wait);
    let waited = phases().fold(SimDuration::ZERO, |sum, phase| sum + phase.span);
    // The critical path may consist of the client's timeout alone, which began before the failover.
    let waited = waited.min(rto.saturating_sub(failover));

    let (cause, _) = phases().flat_map(|phase| &phase.parts).max_by_key(|(_, span)| *span)?;
    (CLIENT_WAIT_MIN <= waited && rto <= waited.times(CLIENT_WAIT_RATIO_MAX))
        .then_some((waited, cause.as_str()))
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::time::SimTime;
    use hadr_runner::record::{FailoverRecord, Outage};
    use hadr_runner::sample;

    use super::*;

    const WRITES: &str = "hdfs-meta-write";

    fn ms(ms: u64) -> SimDuration {
        SimDuration::from_millis(ms)
    }

    /// The outage of the sample lasts from 29.871 s to 32.402 s.
    fn with_failovers(failovers: &[(&str, u64)]) -> Record {
        let mut record = sample::record();
        let failover = |(resource, at): &(&str, u64)| FailoverRecord {
            resource: resource.to_string(),
            at: SimTime::START + ms(*at),
            ..record.failovers[0].clone()
        };
        record.failovers = failovers.iter().map(failover).collect();
        record
    }

    fn time(record: &Record) -> Option<SimDuration> {
        failover_time(record, &record.services[1])
    }

    #[test]
    fn counts_the_first_failover_of_the_slowest_resource() {
        let mut record =
            with_failovers(&[("hdfs:ns1", 30_871), ("zookeeper", 31_871), ("hdfs:ns1", 32_000)]);
        assert_eq!(time(&record), Some(ms(1_000)), "the service does not use ZooKeeper");
        record.split_brain[1].services.push(WRITES.to_string());
        assert_eq!(time(&record), Some(ms(2_000)));
    }

    #[test]
    fn ignores_failovers_outside_the_outage() {
        let mut record = with_failovers(&[("hdfs:ns1", 10_000), ("hdfs:ns1", 39_871)]);
        assert_eq!(time(&record), None);
        record.services[1].measure.worst = None;
        assert_eq!(time(&record), Some(ms(10_000)), "without an outage, it counts from the fault");
    }

    #[test]
    fn runs_without_a_failover_widen_the_interval() {
        let mut records = vec![sample::record(); 5];
        records.push(with_failovers(&[]));
        let summary = FailoverSummary::of(&records, WRITES);
        let median = summary.time.p50.expect("six runs give an interval");
        assert_eq!((summary.runs, median.at), (5, Rto::Lasted(ms(1_428))));
        assert!(median.upper.censored());
    }

    #[test]
    fn reports_a_client_wait_only_if_most_runs_have_it() {
        let mut slow = sample::record();
        let service = &mut slow.services[1];
        let rto = Rto::Lasted(ms(61_428));
        let outage = &mut service.measure.outages[0];
        *outage = Outage { to: outage.onset + rto.span(), rto, ..*outage };
        service.measure.rto = rto;
        service.phases.last_mut().expect("the client's phase").span = ms(60_000);

        let wait = |records: &[Record]| FailoverSummary::of(records, WRITES).client_wait;
        assert_eq!(wait(&[slow.clone(), sample::record()]), None);
        let cause = "client back-off".to_string();
        assert_eq!(
            wait(&[slow.clone(), slow, sample::record()]),
            Some(ClientWait { runs: 2, duration: ms(60_000), cause })
        );
    }
}
