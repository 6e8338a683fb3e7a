//! Tests of phi accrual's detection time and false positive rate, against Hayashibara, Defago,
//! Yared and Katayama (2004), section 4.
#![expect(clippy::float_arithmetic, clippy::cast_possible_truncation, reason = "statistics")]

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};

use super::phi::{Phi, Settings};
use super::test_network::{Net, Rng};
use super::window::Window;

const fn s(secs: u64) -> SimDuration {
    SimDuration::from_secs(secs)
}

/// phi > 8 requires t > 8 ln 10 = 18.42 mean intervals.
#[test]
fn convicts_after_18_regular_intervals() {
    let at = |ms: u64| Monotonic::from_nanos(ms * 1_000_000);
    let mut window = Window::new(s(2), at(0));
    (1..=2_000).for_each(|heartbeat| window.add(at(heartbeat * 1_000)));
    assert!(!window.exceeds(8, at(2_000_000 + 18_420)));
    assert!(window.exceeds(8, at(2_000_000 + 18_421)));
}

/// Samples an exponential with mean 1 by von Neumann's method, which needs no logarithm.
fn exponential(rng: &mut Rng) -> f64 {
    let mut uniform = || (rng.next_u64() >> 11) as f64 / (1_u64 << 53) as f64;
    let mut whole = 0.0;
    loop {
        let first = uniform();
        let (mut last, mut falls) = (first, 1);
        loop {
            let next = uniform();
            if last < next {
                break;
            }
            (last, falls) = (next, falls + 1);
        }
        if falls % 2 == 1 {
            return whole + first;
        }
        whole += 1.0;
    }
}

/// With exponential intervals, one in 10^phi exceeds the threshold.
#[test]
fn false_positive_rate_matches_threshold() {
    for (threshold, chance) in [(1, 0.1_f64), (2, 0.01)] {
        let (mut rng, mut now) = (Rng(threshold), Monotonic::from_nanos(0));
        let mut window = Window::new(s(2), now);
        let (mut false_positives, runs) = (0_u32, 100_000_u32);
        for heartbeat in 0..runs + 2_000 {
            now = now + SimDuration::from_nanos((exponential(&mut rng) * 2e8) as u64);
            if 2_000 <= heartbeat {
                false_positives += u32::from(window.exceeds(threshold, now));
            }
            window.add(now);
        }
        let found = f64::from(false_positives) / f64::from(runs);
        println!("{found:.4} beside {chance}");
        let z = (found - chance) / (chance * (1.0 - chance) / f64::from(runs)).sqrt();
        assert!(z.abs() < 5.0, "{z}");
    }
}

fn net(count: usize, seed: u64) -> Net<Phi> {
    Net::new(count, seed, |me, others, _| {
        let seeds: Vec<ProcessId> =
            others.iter().copied().filter(|process| process.0 < 3).collect();
        Phi::new((me, 1), Settings::DEFAULT, &seeds, Monotonic::from_nanos(0))
    })
}

/// Each heartbeat counts once and intervals above 2 s are ignored, so the mean is 1 to 2 s. The
/// last heartbeat spreads within a few rounds.
#[test]
fn phi_detects_crash_and_restart() {
    let mut net = net(8, 5);
    net.run_for(s(120));
    let live = |net: &Net<Phi>, count| {
        net.members.iter().flatten().filter(|member| member.live().len() == count).count()
    };
    assert_eq!(live(&net, 8), 8);
    net.members[0] = None;
    net.run_for(s(18));
    assert_eq!(live(&net, 8), 7);
    net.run_for(s(24));
    assert_eq!(live(&net, 7), 7);
    let others: Vec<ProcessId> = (1..3).map(ProcessId).collect();
    net.members[0] = Some(Phi::new((ProcessId(0), 2), Settings::DEFAULT, &others, net.now));
    net.run_for(s(10));
    assert_eq!(live(&net, 8), 8);
}

/// After a partition heals, gossip to unreachable members and seeds merges the two sides.
#[test]
fn phi_merges_after_partition() {
    let mut net = net(8, 6);
    net.run_for(s(60));
    net.cut = 4;
    net.run_for(s(60));
    assert!(net.members.iter().flatten().all(|member| member.live().len() == 4));
    net.cut = 0;
    net.run_for(s(15));
    assert!(net.members.iter().flatten().all(|member| member.live().len() == 8));
}
