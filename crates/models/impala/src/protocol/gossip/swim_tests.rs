//! Checks SWIM's detection time, false suspicions and dissemination against closed forms, requiring
//! |z| < 5.
//!
//! The formulas are adapted from Das, Gupta and Motivala (2002), sections 3 and 4, and Pittel
//! (1987).
#![expect(clippy::float_arithmetic, reason = "statistics")]

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};

use super::swim::{MemberUpdate, Packet, Purpose, Settings, State, Swim};
use super::test_network::Net;

const fn s(secs: u64) -> SimDuration {
    SimDuration::from_secs(secs)
}

fn net(count: usize, seed: u64, settings: Settings) -> Net<Swim> {
    Net::new(count, seed, |me, others, rng| {
        Swim::new((me, 1), settings, others, Monotonic::from_nanos(0), &mut |n| rng.below(n))
    })
}

/// The z-score of the sample mean.
fn z(values: &[f64], mean: f64, deviation: f64) -> f64 {
    let count = values.len() as f64;
    let found = values.iter().sum::<f64>() / count;
    println!("{found:.3} beside {mean:.3}");
    (found - mean) / (deviation / count.sqrt())
}

fn states(net: &Net<Swim>, target: ProcessId) -> Vec<Option<State>> {
    net.members.iter().flatten().map(|member| member.state(target)).collect()
}

/// The probability that a given one of `others` members is not among the next `probes` targets of a
/// prober at a random point in its round.
fn unprobed_probability(others: usize, probes: usize) -> f64 {
    let share = |probes: usize| 1.0 - probes.min(others) as f64 / others as f64;
    let rest = |left: usize| share(probes.min(left)) * share(probes.saturating_sub(left));
    (1..=others).map(rest).sum::<f64>() / others as f64
}

/// Mean and deviation of the time until the first of `others` members, who probe once a second at
/// any phase, probes a dead one.
fn first_probe(others: usize) -> (f64, f64) {
    const STEPS: usize = 1_000;
    let (mut mean, mut square) = (0.0, 0.0);
    for step in 0..20 * STEPS {
        let (whole, part) = (step / STEPS, (step % STEPS) as f64 / STEPS as f64);
        let one = unprobed_probability(others, whole) * (1.0 - part)
            + unprobed_probability(others, whole + 1) * part;
        let all = (0..others).fold(1.0, |all, _| all * one);
        let time = step as f64 / STEPS as f64;
        mean += all / STEPS as f64;
        square += 2.0 * time * all / STEPS as f64;
    }
    (mean, (square - mean * mean).sqrt())
}

/// The paper gives e / (e - 1) periods for synchronised probes; with random phases it is one
/// period. Suspicion starts at the end of the probe's period.
#[test]
#[ignore = "run by .ci/long protocols"]
fn detection_time_is_independent_of_cluster_size() {
    for count in [5, 12] {
        let detection_time = |seed| {
            let mut net = net(count, seed, Settings::LAN);
            let wait = net.dice.below(10_000) as u64;
            net.run_for(s(10) + SimDuration::from_millis(wait));
            let (death, victim) = (net.now, ProcessId(0));
            net.members[0] = None;
            while states(&net, victim).iter().all(|state| *state == Some(State::Alive)) {
                net.run_for(SimDuration::from_millis(10));
            }
            net.now.since(death).as_millis() as f64 / 1e3 - 1.005
        };
        let found: Vec<f64> = (0..200).map(detection_time).collect();
        let (mean, deviation) = first_probe(count - 1);
        let z = z(&found, mean, deviation);
        assert!(z.abs() < 5.0, "{z}");
    }
}

/// With delivery probability q, a probe fails if the ping or ack is lost and each of k indirect
/// paths loses one of four packets: (1 - q^2) (1 - q^4)^k.
#[test]
fn false_suspicion_rate_matches_packet_loss() {
    let settings = Settings { awareness_max: 1, push_pull_interval: s(100_000), ..Settings::LAN };
    let mut net = net(5, 7, settings);
    net.run_for(s(20));
    net.loss = 20;
    net.strip = |packet| packet.news.clear(); // suspicions do not spread
    const PERIODS: u64 = 4_000;
    let (mut suspicions, mut incarnation) = (0, 1 << 32);
    for _ in 0..PERIODS {
        net.run_for(s(1));
        incarnation += 1;
        for (at, target) in (0..5).flat_map(|at| (0..5).map(move |target| (at, ProcessId(target))))
        {
            let member = net.members[at].as_mut().expect("all members are alive");
            if member.state(target) == Some(State::Suspect) {
                suspicions += 1;
                let alive =
                    MemberUpdate { member: target, incarnation, state: State::Alive, from: target };
                let packet = Packet { purpose: Purpose::Gossip, news: vec![alive] };
                member.hear((target, packet), net.now, &mut Vec::new());
            }
        }
    }
    let arrives = 0.8_f64;
    let round = 1.0 - arrives * arrives * arrives * arrives;
    let expected = (1.0 - arrives * arrives) * round * round * round;
    let probes = 5.0 * PERIODS as f64;
    let found = f64::from(suspicions) / probes;
    println!("{found:.4} beside {expected:.4}");
    let z = (found - expected) / (expected * (1.0 - expected) / probes).sqrt();
    assert!(z.abs() < 5.0, "{z}");
}

/// Mean and deviation of the rounds until an update reaches all `live` members, if each informed
/// member sends to `fanout` of `others` (one of them dead).
fn rounds(live: usize, others: usize, fanout: usize) -> (f64, f64) {
    // knows[i] is the probability that i members are informed.
    let mut knows = vec![0.0; live + 1];
    knows[1] = 1.0;
    let (mut mean, mut square) = (0.0, 0.0);
    for round in 0..60 {
        let open = 1.0 - knows[live];
        mean += open;
        square += open * (2 * round + 1) as f64;
        let mut next = vec![0.0; live + 1];
        for (senders, chance) in knows.iter().enumerate().filter(|(_, chance)| 0.0 < **chance) {
            let mut informed = vec![0.0; live + 1];
            informed[senders] = *chance;
            for _ in 0..senders * fanout {
                // Treats targets as independent, which is exact for the fanout of 1 used below.
                let mut after = vec![0.0; live + 1];
                for (known, chance) in informed.iter().enumerate() {
                    let new = (live - known) as f64 / others as f64;
                    after[known] += chance * (1.0 - new);
                    if known < live {
                        after[known + 1] += chance * new;
                    }
                }
                informed = after;
            }
            next.iter_mut().zip(informed).for_each(|(next, informed)| *next += informed);
        }
        knows = next;
    }
    (mean, (square - mean * mean).sqrt())
}

#[test]
#[ignore = "run by .ci/long protocols"]
fn dissemination_takes_logarithmic_rounds() {
    // With one target per round, sampling without replacement makes no difference.
    let never = s(1_000_000);
    let settings = Settings {
        probe_interval: never,
        push_pull_interval: never,
        gossip_nodes: 1,
        retransmit_mult: 1_000,
        ..Settings::LAN
    };
    for count in [8_u32, 32] {
        let took = |seed| {
            let mut net: Net<Swim> = Net::new(count as usize, seed, |me, others, _| {
                Swim::new((me, 1), settings, others, Monotonic::from_nanos(0), &mut |_| 0)
            });
            // All members join at once. After that, the newest update is sent first.
            net.run_for(s(8) + SimDuration::from_millis(100));
            let victim = ProcessId(count - 1);
            net.members[victim.index()] = None;
            let (incarnation, from) = (1 << 32, ProcessId(0));
            let news = vec![MemberUpdate { member: victim, incarnation, state: State::Dead, from }];
            let packet = Packet { purpose: Purpose::Gossip, news };
            let first = net.members[0].as_mut().expect("the member is alive");
            first.hear((from, packet), net.now, &mut Vec::new());
            let mut rounds = 0;
            while states(&net, victim).iter().any(|state| *state != Some(State::Dead)) {
                net.run_for(settings.gossip_interval);
                rounds += 1;
            }
            f64::from(rounds)
        };
        let found: Vec<f64> = (0..25).map(took).collect();
        let others = count as usize - 1;
        let (mean, deviation) = rounds(others, others, 1);
        let z = z(&found, mean, deviation);
        assert!(z.abs() < 5.0, "{z}");
    }
    // Pittel: log2 n + ln n + O(1), so four times as many members cost 2 + ln 4 rounds more.
    let more = rounds(63, 63, 1).0 - rounds(15, 15, 1).0;
    assert!((more - 3.386).abs() < 0.3, "{more}");
}

/// With five members, a suspicion lasts 4 s with two confirmations and 24 s with none.
#[test]
fn partitioned_member_is_declared_dead_then_rejoins() {
    let mut net = net(5, 3, Settings::LAN);
    net.run_for(s(20));
    net.cut = 1;
    net.run_for(s(5));
    assert!(states(&net, ProcessId(0)).iter().all(|state| *state != Some(State::Dead)));
    net.run_for(s(20));
    assert_eq!(states(&net, ProcessId(0))[1..], [Some(State::Dead); 4]);
    // The isolated member probes up to eight times more slowly and gets no confirmations.
    net.run_for(s(60));
    assert_eq!(net.members[0].as_ref().map(|alone| alone.live().len()), Some(1));
    net.run_for(s(60)); // the others have removed it
    net.cut = 0;
    net.run_for(s(65)); // a member without peers tries all addresses every 30 s
    let all = |member: &Swim| member.live().len() == 5;
    assert!(net.members.iter().flatten().all(all));
}

#[test]
fn suspected_member_refutes() {
    let mut net = net(5, 4, Settings::LAN);
    net.run_for(s(20));
    net.loss = 30;
    net.run_for(s(600));
    net.loss = 0;
    net.run_for(s(60));
    assert!(net.members.iter().flatten().all(|member| member.live().len() == 5));
}
