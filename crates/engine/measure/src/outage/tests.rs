//! Tests the outage definitions by example and against a brute-force reference implementation.

use hadr_core::engine::id::ProcessId;
use hadr_core::history::{ContentHash, HistoryEvent, ServiceName};
use proptest::prelude::*;

use super::*;
use crate::{Measured, Measures};

const SERVICE: ServiceName = ServiceName(0);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    Fault,
    Stopped,
    Died,
    Invoked,
    Ended(Outcome),
}

/// Builds a run second by second; events of one second keep the order of insertion.
#[derive(Clone, Default)]
struct Script {
    events: Vec<(u64, u64, Step)>,
    ops: u64,
}

impl Script {
    fn request(mut self, from: u64, to: Option<u64>, outcome: Outcome) -> Script {
        self.ops += 1;
        self.events.push((from, self.ops, Step::Invoked));
        self.events.extend(to.map(|to| (to, self.ops, Step::Ended(outcome))));
        self
    }
    fn failed(self, from: u64, to: u64) -> Script {
        self.request(from, Some(to), Outcome::Failed)
    }
    fn served(self, from: u64, to: u64) -> Script {
        self.request(from, Some(to), Outcome::Served)
    }
    fn never(self, from: u64) -> Script {
        self.request(from, None, Outcome::Unknown)
    }
    fn fault_at(mut self, at: u64) -> Script {
        self.events.push((at, 0, Step::Fault));
        self
    }

    fn stopped(mut self, at: u64) -> Script {
        self.events.push((at, 0, Step::Stopped));
        self
    }

    fn died(mut self, at: u64) -> Script {
        self.events.push((at, 0, Step::Died));
        self
    }

    fn play(mut self, setup: &Setup, scale: u64, end: u64) -> Measured {
        self.events.sort_by_key(|event| event.0);
        let mut measures = Measures::new(setup);
        for (event, (at, op, step)) in self.events.into_iter().enumerate() {
            let at = SimTime::from_nanos(at * scale);
            let decoded = match step {
                Step::Fault => {
                    measures.fault_injected(at);
                    continue;
                }
                Step::Stopped => {
                    measures.load_stopped(at);
                    continue;
                }
                Step::Died => {
                    measures.process_ended(ProcessId(1), at);
                    continue;
                }
                Step::Invoked => {
                    let content = ContentHash(op);
                    HistoryEvent::Invoked {
                        service: SERVICE,
                        op: OpId(op),
                        write: true,
                        bytes: 1,
                        content,
                    }
                }
                Step::Ended(outcome) => {
                    HistoryEvent::Ended { service: SERVICE, op: OpId(op), outcome }
                }
            };
            let (by, event) = (ProcessId(1), EventId(event as u64));
            measures.observe(&Stamped { at, by, event, note: decoded.into() }, &decoded);
        }
        measures.finish(SimTime::from_nanos(end * scale))
    }

    fn seconds(self, end: u64) -> ServiceMeasure {
        self.play(&Setup::new(1, 0), 1_000_000_000, end).services.remove(0)
    }
}

fn s(s: u64) -> SimTime {
    SimTime::from_nanos(s * 1_000_000_000)
}

fn spans(measure: &ServiceMeasure) -> Vec<(SimTime, SimTime)> {
    measure.outages.iter().map(|outage| (outage.from, outage.to)).collect()
}

#[test]
fn merges_bad_requests_and_sorts_censored_last() {
    let requests = Script::default()
        .failed(97, 98)
        .served(99, 120)
        .failed(101, 110)
        .failed(130, 131)
        .served(132, 132)
        .fault_at(40)
        .fault_at(98);
    let ended = requests.clone().seconds(300);
    assert_eq!(spans(&ended), [(s(97), s(131))]);
    assert_eq!(ended.rto, Rto::Lasted(s(131).since(s(98))));
    // No good request ended between them.
    assert_eq!(ended.unavailable, SimDuration::from_secs(131 - 97));
    assert_eq!((ended.acked, ended.failed, ended.unknown), (2, 3, 0));

    let cut_off = requests.seconds(160);
    assert_eq!(cut_off.rto, Rto::LongerThan(s(160).since(s(98))));
    assert!(ended.rto < cut_off.rto);
    assert!(Rto::Lasted(SimDuration::from_secs(999)) < cut_off.rto);
}

/// The fault is injected while requests from the warm-up are in flight.
#[test]
fn pending_warmup_request_counts_from_measurement_start() {
    let setup = Setup { since: s(20), ..Setup::new(1, 0) };
    let script = Script::default().served(18, 32).served(19, 19).fault_at(20).served(33, 33);
    let measure = script.play(&setup, 1_000_000_000, 40).services.remove(0);
    assert_eq!(spans(&measure), [(s(21), s(32))]);
    assert_eq!((measure.acked, measure.ack_gap), (2, Some(SimDuration::from_secs(12))));
}

#[test]
fn hung_request_is_bad_until_horizon() {
    let hung = Script::default().fault_at(20).never(30).served(50, 50).seconds(100);
    assert_eq!(spans(&hung), [(s(31), s(100))]);
    assert_eq!(hung.rto, Rto::LongerThan(SimDuration::from_secs(80)));
    assert_eq!(hung.unknown, 1);
    // A new client would have been served.
    assert_eq!(hung.rto_first, Some(SimDuration::from_secs(30)));
}

#[test]
fn stability_window_separates_outages() {
    let two = Script::default()
        .fault_at(10)
        .failed(11, 14)
        .fault_at(40)
        .failed(44, 60)
        .served(61, 61)
        .seconds(200);
    assert_eq!(spans(&two), [(s(11), s(14)), (s(44), s(60))]);
    assert_eq!(two.outages.iter().map(|outage| outage.onset).collect::<Vec<_>>(), [s(10), s(40)]);
    assert_eq!((two.rto, two.worst), (Rto::Lasted(SimDuration::from_secs(20)), Some(1)));
    let measure = Script::default().fault_at(10).failed(11, 14).failed(43, 60).seconds(200);
    assert_eq!(spans(&measure), [(s(11), s(60))]);
}

#[test]
fn threshold_is_three_times_baseline_p99() {
    let slow = (0..100).fold(Script::default(), |script, n| script.served(n * 3, n * 3 + 2));
    let measure = slow.fault_at(301).served(302, 307).served(310, 317).seconds(400);
    assert!(SimDuration::from_secs(6) <= measure.outage_threshold);
    assert!(measure.outage_threshold < SimDuration::from_millis(6_050));
    assert_eq!(spans(&measure), [(s(310) + measure.outage_threshold, s(317))]);
    // Requests within the final threshold, and the gaps between them, do not count as unavailable.
    assert_eq!(measure.unavailable, s(317).since(s(310)) - measure.outage_threshold);
}

#[test]
fn early_fault_uses_warmup_baseline() {
    let setup = Setup { since: s(60), ..Setup::new(1, 0) };
    let play = |script: Script| {
        let script = script.served(59, 61).fault_at(61).served(62, 64).served(170, 172);
        script.play(&setup, 1_000_000_000, 175).services.remove(0)
    };
    let starting = Script::default().served(1, 40).served(20, 40);
    let measure = play(starting.clone().served(41, 45).served(50, 52));
    assert_eq!((measure.outage_threshold, spans(&measure)), (SimDuration::from_secs(6), vec![]));
    // Latencies that include daemon startup are excluded from the baseline.
    assert!(play(starting).outage_threshold < SimDuration::from_secs(4));
}

#[test]
fn baseline_ignores_startup_and_setup_faults() {
    let setup = Setup { since: s(10), ..Setup::new(1, 0) };
    let script = Script::default().fault_at(2).served(11, 30).served(31, 33).fault_at(40);
    let measure = script.play(&setup, 1_000_000_000, 100).services.remove(0);
    assert_eq!(measure.outage_threshold.as_millis() / 100, 60);
}

#[test]
fn counts_wait_until_client_death() {
    let measure = Script::default().fault_at(10).never(11).died(50).served(70, 70).seconds(200);
    assert_eq!(measure.rto, Rto::Lasted(SimDuration::from_secs(40)));
}

#[test]
fn idle_period_is_not_recovery() {
    let rare = Script::default().served(1, 1).fault_at(10).failed(20, 20).failed(100, 100);
    let measure = rare.seconds(200);
    assert_eq!(measure.rto, Rto::LongerThan(SimDuration::from_secs(190)));
    assert_eq!(measure.unavailable, SimDuration::from_secs(80));
}

#[test]
fn short_censored_outage_keeps_longest_rto() {
    let long = Script::default().fault_at(10).served(10, 110).fault_at(195).failed(196, 197);
    assert_eq!(long.seconds(200).rto, Rto::LongerThan(SimDuration::from_secs(100)));
}

#[test]
fn first_good_request_follows_first_bad_request() {
    // Writes succeed for 6 s after the fault and then fail. The earlier successes do not count.
    let later = Script::default()
        .fault_at(10)
        .served(12, 12)
        .served(15, 15)
        .failed(16, 40)
        .failed(30, 41)
        .served(29, 29) // a new client, while the old ones hang
        .served(60, 60)
        .seconds(200);
    assert_eq!(later.rto, Rto::Lasted(SimDuration::from_secs(31)));
    assert_eq!(later.rto_first, Some(SimDuration::from_secs(19)));
    let good = later.outages[0].first_good.expect("a good request");
    assert_eq!((good.invoked, good.ended), (s(29), s(29)));
}

#[test]
fn ack_gap_is_measured_around_onset() {
    let gaps = Script::default()
        .served(1, 1)
        .served(9, 9) // 8 s, long before
        .served(18, 18)
        .fault_at(20)
        .served(24, 24) // 6 s around the onset
        .failed(20, 25)
        .served(26, 26)
        .seconds(100);
    assert_eq!(gaps.ack_gap, Some(SimDuration::from_secs(74)), "up to the end of the run");
    let served = (27..100).fold(
        Script::default().served(1, 1).served(9, 9).served(18, 18).fault_at(20).failed(20, 25),
        |script, at| script.served(at, at),
    );
    assert_eq!(served.seconds(100).ack_gap, Some(SimDuration::from_secs(9)));
}

#[test]
fn rto_is_zero_without_outage_and_honours_measure_from() {
    let healthy = Script::default().served(1, 1).fault_at(5).served(6, 6).served(99, 99);
    let measure = healthy.clone().seconds(200);
    assert_eq!((measure.rto, measure.worst), (Rto::Lasted(SimDuration::ZERO), None));
    let setup = Setup { measure_from: Some(s(2)), ..Setup::new(1, 0) };
    let bad = healthy.failed(7, 9).play(&setup, 1_000_000_000, 200).services.remove(0);
    assert_eq!(bad.rto, Rto::Lasted(SimDuration::from_secs(7)));
}

#[test]
fn setup_fault_is_not_loss_onset() {
    let at = |s: u64| SimTime::from_nanos(s * 1_000_000_000);
    let mut outages = Tracker::new(&Setup { since: at(50), ..Setup::new(1, 0) });
    let mut writes = loss::Tracker::default();
    writes.on_invoked(OpId(1), 1);
    writes.on_ended(at(10), OpId(1), Outcome::Served);
    writes.on_audited(OpId(1), false);
    [20, 70].into_iter().for_each(|second| outages.on_fault(at(second)));
    let rpo = outages.finish(at(200), writes).loss.and_then(|loss| loss.rpo);
    assert_eq!(rpo, Some(SimDuration::from_secs(60)));
}

/// A primary is partitioned from its replicas, later acknowledges writes alone, and then loses
/// power.
#[test]
fn loss_extends_to_second_fault_in_outage() {
    let mut outages = Tracker::new(&Setup::new(1, 0));
    let mut writes = loss::Tracker::default();
    writes.on_invoked(OpId(1), 1);
    writes.on_ended(s(20), OpId(1), Outcome::Served);
    writes.on_audited(OpId(1), false);
    outages.on_fault(s(10));
    outages.on_invoked(s(10), ProcessId(1), OpId(2));
    outages.on_fault(s(40));
    let measure = outages.finish(s(200), writes);
    assert_eq!(Vec::from_iter(measure.outages.iter().map(|outage| outage.onset)), [s(10)]);
    assert_eq!(measure.loss.and_then(|loss| loss.rpo), Some(SimDuration::from_secs(20)));
}

#[test]
fn settles_after_healthy_stability_window() {
    let mut measures = Measures::new(&Setup::new(1, 0));
    let mut event = 0;
    let mut record = |measures: &mut Measures, at: u64, decoded: HistoryEvent| {
        event += 1;
        let (by, event) = (ProcessId(1), EventId(event));
        measures.observe(&Stamped { at: s(at), by, event, note: decoded.into() }, &decoded);
    };
    let content = ContentHash(0);
    for at in 1..100 {
        let op = OpId(at);
        let invoked =
            HistoryEvent::Invoked { service: SERVICE, op, write: false, bytes: 0, content };
        record(&mut measures, at, invoked);
        if at == 50 {
            measures.fault_injected(s(50));
        }
        let outcome = if (50..60).contains(&at) { Outcome::Failed } else { Outcome::Served };
        record(&mut measures, at, HistoryEvent::Ended { service: SERVICE, op, outcome });
        assert_eq!(measures.settled(s(at)), !(50..89).contains(&at), "at {at} s");
    }
    assert!(!measures.clone().settled(s(150)), "nothing was acknowledged since");
}

/// One client calls every second. The other calls rarely and fails until second 200.
#[test]
fn settling_waits_for_infrequent_client() {
    let mut measures = Measures::new(&Setup::new(1, 0));
    for at in 1..300 {
        if at == 20 {
            measures.fault_injected(s(at));
        }
        let seldom = if (20..200).contains(&at) { Outcome::Failed } else { Outcome::Served };
        let calls = [Some((1, Outcome::Served)), (at % 100 == 10).then_some((2, seldom))];
        for (by, outcome) in calls.into_iter().flatten() {
            let (op, content) = (OpId(2 * at + u64::from(by)), ContentHash(0));
            let invoked =
                HistoryEvent::Invoked { service: SERVICE, op, write: false, bytes: 0, content };
            for decoded in [invoked, HistoryEvent::Ended { service: SERVICE, op, outcome }] {
                let (by, event) = (ProcessId(by), EventId(op.0));
                measures.observe(&Stamped { at: s(at), by, event, note: decoded.into() }, &decoded);
            }
        }
        assert_eq!(measures.settled(s(at)), !(20..210).contains(&at), "at {at} s");
    }
}

#[test]
fn second_fault_does_not_shorten_an_outage_in_progress() {
    let onset = |script: Script| {
        script.failed(20, 30).fault_at(21).served(60, 60).seconds(100).outages[0].onset
    };
    assert_eq!(onset(Script::default().fault_at(18)), s(18));
    assert_eq!(onset(Script::default().fault_at(18).served(19, 19)), s(21), "it was harmless");
}

#[test]
fn earlier_failure_is_not_attributed_to_fault() {
    let before = Script::default().failed(6, 6).fault_at(7).served(60, 60).seconds(100);
    assert_eq!(before.outages[0].onset, s(6));
    assert_eq!(before.rto, Rto::Lasted(SimDuration::ZERO));
    let through = Script::default().failed(6, 8).fault_at(7).served(60, 60).seconds(100);
    assert_eq!(through.rto, Rto::Lasted(SimDuration::from_secs(1)));
}

#[test]
fn load_stop_sets_horizon() {
    // The hour-long audit counts neither as an acknowledgement gap nor as an outage.
    let healthy =
        Script::default().served(1, 1).fault_at(10).failed(10, 12).served(50, 50).stopped(60);
    let measure = healthy.clone().served(60, 61).seconds(3_660);
    assert_eq!(measure.rto, Rto::Lasted(SimDuration::from_secs(2)));
    assert_eq!(measure.ack_gap, Some(SimDuration::from_secs(49)));
    // A hung request is bad up to the horizon, even if it completes later.
    for hung in [healthy.clone().failed(40, 90), healthy.clone().never(39)] {
        let measure = hung.seconds(3_660);
        assert_eq!((measure.outages[0].to, measure.outages[0].ended_by), (s(60), None));
        assert_eq!(measure.rto, Rto::LongerThan(SimDuration::from_secs(50)));
    }
}

/// A brute-force implementation of the definitions, in integer time units.
struct Naive {
    requests: Vec<(u64, Option<u64>, bool)>,
    threshold: u64,
    stability: u64,
    end: u64,
}

impl Naive {
    fn bad(&self) -> Vec<(u64, u64)> {
        let interval = |&(from, to, served): &(u64, Option<u64>, bool)| match (to, served) {
            (Some(to), false) => Some((from, to)),
            (Some(to), true) => (from + self.threshold < to).then_some((from + self.threshold, to)),
            (None, _) => {
                let late = from + self.threshold;
                (late < self.end).then_some((late, self.end))
            }
        };
        self.requests.iter().filter_map(interval).collect()
    }

    /// An instant belongs to an outage if bad intervals lie around it, less than a window apart.
    fn outages(&self) -> Vec<(u64, u64)> {
        let mut bad = self.bad();
        bad.sort_unstable();
        let mut found: Vec<(u64, u64)> = Vec::new();
        for at in 0..=self.end {
            for (from, to) in bad.iter().filter(|span| span.0 <= at && at <= span.1) {
                match found.iter_mut().find(|one| *from < one.1 + self.stability) {
                    Some(one) => one.1 = one.1.max(*to),
                    None => found.push((*from, *to)),
                }
            }
        }
        found
    }

    /// From the end of one bad request to that of the next, if no good one ended between.
    fn failing_gaps(&self) -> Vec<(u64, u64)> {
        let mut ends: Vec<_> = self.requests.iter().filter(|one| one.1.is_some()).collect();
        ends.sort_by_key(|one| one.1);
        let is_bad = |one: &(u64, u64, bool)| !one.2 || one.0 + self.threshold < one.1;
        let ends: Vec<_> = ends.into_iter().map(|one| (one.0, one.1.unwrap(), one.2)).collect();
        let pairs = ends.windows(2).filter(|two| two.iter().all(is_bad));
        pairs.map(|two| (two[0].1, two[1].1)).collect()
    }

    /// Whether a request was invoked and served in time within this period.
    fn serves_within(&self, start: u64, end: u64) -> bool {
        self.requests.iter().any(|&(from, to, served)| {
            let is_in_time = to.is_some_and(|to| to <= end.min(from + self.threshold));
            served && start <= from && is_in_time
        })
    }

    fn unavailable(&self) -> u64 {
        let bad = [self.bad(), self.failing_gaps()].concat();
        (0..self.end).filter(|at| bad.iter().any(|one| one.0 <= *at && *at < one.1)).count() as u64
    }
}

proptest! {
    #[test]
    fn online_outages_match_brute_force(
        requests in proptest::collection::vec((0_u64..120, 0_u64..40, 0_u8..4), 0..24),
        faults in proptest::collection::vec(0_u64..120, 0..3),
    ) {
        let (scale, end, threshold, stability) = (1_000, 150, 3, 8);
        let mut script = Script::default().fault_at(0);
        script = faults.iter().fold(script, |script, at| script.fault_at(*at));
        let mut naive = Naive { requests: vec![], threshold, stability, end };
        for (from, span, kind) in requests {
            let (to, outcome) = match kind {
                0 => (None, Outcome::Unknown),
                1 => (Some(from + span), Outcome::Failed),
                2 => (Some(from + span), Outcome::Unknown),
                _ => (Some(from + span), Outcome::Served),
            };
            naive.requests.push((from, to.filter(|to| *to <= end), outcome == Outcome::Served));
            script = script.request(from, to.filter(|to| *to <= end), outcome);
        }
        // A fault at time zero leaves no baseline, so the minimum threshold applies.
        script.events.retain(|event| event.2 != Step::Fault || event.0 != 0 || event.1 == 0);
        script.events.sort_by_key(|event| (event.0, event.2 != Step::Fault));
        let setup = Setup {
            stability: SimDuration::from_nanos(stability * scale),
            outage_threshold_min: SimDuration::from_nanos(threshold * scale),
            ..Setup::new(1, 0)
        };
        let measure = script.play(&setup, scale, end).services.remove(0);
        let in_units = |at: SimTime| at.as_nanos() / scale;
        let found = spans(&measure).into_iter();
        let found: Vec<_> = found.map(|s| (in_units(s.0), in_units(s.1))).collect();
        prop_assert_eq!(&found, &naive.outages());
        prop_assert_eq!(measure.unavailable.as_nanos() / scale, naive.unavailable());
        for outage in &measure.outages {
            let from = in_units(outage.from);
            let seen_by = in_units(outage.to).min(from + threshold);
            let last_by = |time| faults.iter().copied().filter(|at| *at <= time).max().unwrap_or(0);
            let (earlier, last) = (last_by(from), last_by(seen_by));
            // A recent fault stays the onset unless the service worked before the next one.
            let stays = from < earlier + stability && !naive.serves_within(earlier, last);
            prop_assert_eq!(in_units(outage.onset), if stays { earlier } else { last });
            let to = in_units(outage.to);
            let recovered = naive.requests.iter().any(|one| one.2 && Some(to) <= one.1);
            prop_assert_eq!(outage.rto.censored(), end < to + stability || !recovered);
        }
    }
}

proptest! {
    /// Holds for any order of faults, slow requests and the end of the load.
    #[test]
    fn measures_satisfy_invariants(
        requests in proptest::collection::vec((0_u64..120, 0_u64..40, 0_u8..4), 0..24),
        faults in proptest::collection::vec(0_u64..150, 0..3),
        stop in proptest::option::of(100_u64..150),
        measure_from in proptest::option::of(0_u64..150),
    ) {
        let (scale, end) = (1_000_000_000, 160);
        let script = faults.iter().fold(Script::default(), |script, at| script.fault_at(*at));
        let script = stop.into_iter().fold(script, Script::stopped);
        let script = requests.iter().fold(script, |script, (from, span, kind)| {
            let outcomes = [Outcome::Unknown, Outcome::Failed, Outcome::Served];
            let outcome = outcomes[usize::from(*kind % 3)];
            script.request(*from, (*kind != 3).then_some(from + span), outcome)
        });
        let setup = Setup { measure_from: measure_from.map(s), ..Setup::new(1, 0) };
        let measure = script.play(&setup, scale, end).services.remove(0);
        let horizon = s(stop.unwrap_or(end));
        let loaded = requests.iter().filter(|one| stop.is_none_or(|stop| one.0 < stop)).count();
        prop_assert_eq!(measure.requests(), loaded as u64);
        prop_assert!(measure.unavailable <= horizon.since_start());
        let spans = measure.outages.iter();
        prop_assert!(spans.clone().all(|outage| outage.from <= outage.to && outage.to <= horizon));
        prop_assert!(spans.clone().all(|outage| outage.onset <= outage.to));
        prop_assert!(measure.outages.windows(2).all(|two| two[0].to < two[1].from));
        prop_assert_eq!(spans.clone().any(|outage| outage.rto.censored()), measure.rto.censored());
        let longest = spans.map(|outage| outage.rto.span()).max();
        prop_assert_eq!(longest, measure.worst.map(|_| measure.rto.span()));
        for outage in &measure.outages {
            let took = outage.first_good.map(|good| good.ended.since(good.invoked));
            prop_assert!(took.is_none_or(|took| took <= measure.outage_threshold));
            let from_fault = faults.iter().chain(&measure_from).any(|at| s(*at) == outage.onset);
            prop_assert!(from_fault || outage.onset == outage.from);
        }
    }
}

/// One request hangs while two thousand others fail, with good ones between them.
#[test]
fn overlapping_downtime_counts_once() {
    let flicker = |script: Script| {
        (1..=2_000).fold(script.fault_at(5), |script, nth| {
            script.failed(10 * nth, 10 * nth + 2).served(10 * nth + 5, 10 * nth + 5)
        })
    };
    let unavailable = |script: Script| script.failed(20_010, 20_011).seconds(30_000).unavailable;
    assert_eq!(unavailable(flicker(Script::default())), SimDuration::from_secs(2 * 2_000 + 1));
    let hung = flicker(Script::default()).failed(6, 20_020);
    assert_eq!(unavailable(hung), SimDuration::from_secs(20_020 - 6));
    // Requests still pending at the end are processed in ID order, not time order.
    let open = flicker(Script::default().never(25_000)).never(6);
    assert_eq!(unavailable(open), SimDuration::from_secs(30_000 - 7));
}
