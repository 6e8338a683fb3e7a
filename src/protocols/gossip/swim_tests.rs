//! Tests of SWIM: detection, false suspicions and dissemination beside their closed forms.
//!
//! Here: what the papers derive, as it follows from how members are probed here; |z| < 5.
//! Never here: Impala.
//! Modelled on: Das, Gupta and Motivala (2002), sections 3 and 4; Pittel (1987).
#![expect(clippy::float_arithmetic, reason = "statistics")]

use super::net::Net;
use super::swim::{News, Packet, Purpose, Settings, State, Swim};
use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};

const fn s(secs: u64) -> SimDuration {
    SimDuration::from_secs(secs)
}

fn net(count: usize, seed: u64, settings: Settings) -> Net<Swim> {
    Net::new(count, seed, |me, others, dice| {
        Swim::new((me, 1), settings, others, Monotonic::from_nanos(0), &mut |n| dice.below(n))
    })
}

/// How many deviations of their mean the values lie from what is expected.
fn z(values: &[f64], mean: f64, deviation: f64) -> f64 {
    let count = values.len() as f64;
    let found = values.iter().sum::<f64>() / count;
    println!("{found:.3} beside {mean:.3}");
    (found - mean) / (deviation / count.sqrt())
}

fn states(net: &Net<Swim>, of: ProcessId) -> Vec<Option<State>> {
    net.members.iter().flatten().map(|member| member.state(of)).collect()
}

/// The chance that one of `others` members, each of which is asked once in a round in any order, is
/// not among the next `probes` of somebody who is anywhere in a round.
fn is_spared(others: usize, probes: usize) -> f64 {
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
        let one = is_spared(others, whole) * (1.0 - part) + is_spared(others, whole + 1) * part;
        let all = (0..others).fold(1.0, |all, _| all * one);
        let time = step as f64 / STEPS as f64;
        mean += all / STEPS as f64;
        square += 2.0 * time * all / STEPS as f64;
    }
    (mean, (square - mean * mean).sqrt())
}

/// The paper has e / (e - 1) periods, for members that probe in step; here they do not, and it is
/// one. The verdict comes at the end of the probe's period.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_death_is_noticed_after_a_period_whatever_the_number_of_members() {
    for count in [5, 12] {
        let noticed = |seed| {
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
        let found: Vec<f64> = (0..200).map(noticed).collect();
        let (mean, deviation) = first_probe(count - 1);
        let z = z(&found, mean, deviation);
        assert!(z.abs() < 5.0, "{z}");
    }
}

/// Where a share q of packets arrives, a probe fails if the ping or its answer is lost, and one of
/// four packets on each of k ways round: (1 - q^2) (1 - q^4)^k.
#[test]
fn a_living_member_is_suspected_as_often_as_losses_say() {
    let settings = Settings { awareness_max: 1, push_pull_interval: s(100_000), ..Settings::LAN };
    let mut net = net(5, 7, settings);
    net.run_for(s(20));
    net.loss = 20;
    net.strip = |packet| packet.news.clear(); // nobody hears of it from others
    const PERIODS: u64 = 4_000;
    let (mut suspicions, mut incarnation) = (0, 1 << 32);
    for _ in 0..PERIODS {
        net.run_for(s(1));
        incarnation += 1;
        for (at, of) in (0..5).flat_map(|at| (0..5).map(move |of| (at, ProcessId(of)))) {
            let member = net.members[at].as_mut().expect("all live");
            if member.state(of) == Some(State::Suspect) {
                suspicions += 1;
                let alive = News { member: of, incarnation, state: State::Alive, from: of };
                let packet = Packet { purpose: Purpose::Gossip, news: vec![alive] };
                member.hear((of, packet), net.now, &mut Vec::new());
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

/// How many rounds it takes until all of `live` members know what one knows, if each who knows it
/// tells `fanout` of `others` (one of them dead): the distribution, sender by sender.
fn rounds(live: usize, others: usize, fanout: usize) -> (f64, f64) {
    // knows[i]: the chance that i members know it.
    let mut knows = vec![0.0; live + 1];
    knows[1] = 1.0;
    let (mut mean, mut square) = (0.0, 0.0);
    for round in 0..60 {
        let open = 1.0 - knows[live];
        mean += open;
        square += open * (2 * round + 1) as f64;
        let mut next = vec![0.0; live + 1];
        for (senders, chance) in knows.iter().enumerate().filter(|(_, chance)| 0.0 < **chance) {
            let mut told = vec![0.0; live + 1];
            told[senders] = *chance;
            for _ in 0..senders * fanout {
                // One target after another; that a sender's targets differ is accounted for below.
                let mut after = vec![0.0; live + 1];
                for (known, chance) in told.iter().enumerate() {
                    let new = (live - known) as f64 / others as f64;
                    after[known] += chance * (1.0 - new);
                    if known < live {
                        after[known + 1] += chance * new;
                    }
                }
                told = after;
            }
            next.iter_mut().zip(told).for_each(|(next, told)| *next += told);
        }
        knows = next;
    }
    (mean, (square - mean * mean).sqrt())
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn news_reach_everybody_in_a_number_of_rounds_that_grows_with_the_logarithm() {
    // One target a round: then it does not matter that a sender's targets differ.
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
            // All join at once. What is newest is then told first.
            net.run_for(s(8) + SimDuration::from_millis(100));
            let victim = ProcessId(count - 1);
            net.members[victim.index()] = None;
            let (incarnation, from) = (1 << 32, ProcessId(0));
            let news = vec![News { member: victim, incarnation, state: State::Dead, from }];
            let packet = Packet { purpose: Purpose::Gossip, news };
            let first = net.members[0].as_mut().expect("it lives");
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

/// Five members: a suspicion lasts 4 s if two others agree, 24 s if nobody does.
#[test]
fn who_is_dead_is_given_up_by_all_and_who_was_cut_off_comes_back() {
    let mut net = net(5, 3, Settings::LAN);
    net.run_for(s(20));
    net.cut = 1;
    net.run_for(s(5));
    assert!(states(&net, ProcessId(0)).iter().all(|state| *state != Some(State::Dead)));
    net.run_for(s(20));
    assert_eq!(states(&net, ProcessId(0))[1..], [Some(State::Dead); 4]);
    // Who hears nobody doubts itself: it asks up to eight times less often, and nobody agrees.
    net.run_for(s(60));
    assert_eq!(net.members[0].as_ref().map(|alone| alone.live().len()), Some(1));
    net.run_for(s(60)); // they have forgotten it
    net.cut = 0;
    net.run_for(s(65)); // whoever is alone tries all addresses every 30 s
    let all = |member: &Swim| member.live().len() == 5;
    assert!(net.members.iter().flatten().all(all));
}

/// Somebody who hears that it is suspected says that it lives, and nobody gives it up.
#[test]
fn who_is_suspected_refutes_it() {
    let mut net = net(5, 4, Settings::LAN);
    net.run_for(s(20));
    net.loss = 30;
    net.run_for(s(600));
    net.loss = 0;
    net.run_for(s(60));
    assert!(net.members.iter().flatten().all(|member| member.live().len() == 5));
}
