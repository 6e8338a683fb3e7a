//! Tests `hadr years` and checks its estimates against exactly solved Markov chains.
#![expect(clippy::float_arithmetic, clippy::cast_precision_loss, reason = "probabilities")]

use std::collections::{BTreeMap, BTreeSet};

use hadr_campaign::long_horizon::episode::{Episode, Exposure};
use hadr_campaign::long_horizon::estimate::estimate;
use hadr_campaign::long_horizon::{Cost, EpisodeImpact, replicate, run_episode};
use hadr_core::engine::time::SimDuration;
use hadr_runner::{Session, Watch};
use hadr_scenario::assumptions::hazards::{HAZARDS, Hazard};
use serde_json::Value;

use crate::cli::{Folder, KILL, SMALL, outcome};
use crate::test_support::Case;

const YEAR_S: f64 = 31_557_600.0;

fn seconds(span: SimDuration) -> f64 {
    span.as_nanos() as f64 / 1e9
}

/// The stationary distribution for these rates, by the subtraction-free method of Grassmann, Taksar
/// and Heyman (1985).
fn solve(mut rates: Vec<Vec<f64>>) -> Vec<f64> {
    for last in (1..rates.len()).rev() {
        let out = rates[last][..last].to_vec();
        for row in &mut rates[..last] {
            row[last] /= out.iter().sum::<f64>();
            let through = row[last];
            row.iter_mut().zip(&out).for_each(|(rate, on)| *rate += through * on);
        }
    }
    let mut weights = vec![1.0];
    for next in 1..rates.len() {
        weights.push(weights.iter().zip(&rates).map(|(weight, row)| weight * row[next]).sum());
    }
    weights.iter().map(|weight| weight / weights.iter().sum::<f64>()).collect()
}

/// Seconds per year with at least `hosts` of three hosts down. A state has one bit per hazard and
/// host. Hosts in a burst fail simultaneously.
fn exact_downtime_s(all: &[Exposure], hosts: u32) -> f64 {
    let states = 1_usize << (3 * all.len());
    let mut rates = vec![vec![0.0; states]; states];
    for (state, row) in rates.iter_mut().enumerate() {
        for bit in 0..3 * all.len() {
            let Hazard { every, repair, burst_percent, .. } = all[bit / 3].hazard;
            let (next, burst) = (state ^ 1 << bit, burst_percent as f64 / 100.0);
            if next < state {
                row[next] += 1.0 / seconds(repair);
                continue;
            }
            row[next] += (1.0 - burst) / seconds(every);
            for other in [1, 2].map(|step| bit / 3 * 3 + (bit + step) % 3) {
                row[next | 1 << other] += burst / 2.0 / seconds(every);
            }
        }
    }
    let is_bad = |state: usize| hosts <= ((state | state >> 3) & 7).count_ones();
    YEAR_S * solve(rates).iter().enumerate().filter(|of| is_bad(of.0)).map(|of| of.1).sum::<f64>()
}

pub(super) fn hazard(every: &str, repair: &str, burst: u32) -> String {
    format!(
        "[[hazard]]\nname = '{repair}'\nof = 'host'\nkind = 'cut'\nevery = '{every}'\n\
         repair = '{repair}'\nburst_percent = {burst}\n"
    )
}

fn ensemble(hazards: &str) -> (Case, Vec<Exposure>) {
    let sets = ["workload=[{service='zk-write',clients=1,rate='10/m'}]", "run.stability=30s"];
    let case = Case::load("../fuzz/zookeeper", &sets).expect("a committed scenario");
    let all = Exposure::of(&case.scenario, &Hazard::read(hazards).unwrap()).unwrap();
    (case, all)
}

/// A counting model in which service "n" is unavailable while at least n hosts are down.
fn counting_model(episode: &Episode) -> EpisodeImpact {
    let failures = || episode.failures.iter();
    let transitions: BTreeSet<_> =
        failures().flat_map(|failure| [failure.from, failure.until]).collect();
    let mut costs = BTreeMap::<String, Cost>::new();
    for (from, until) in transitions.iter().zip(transitions.iter().skip(1)) {
        let down = failures().filter(|failure| (failure.from..failure.until).contains(from));
        for hosts in 1..=down.map(|failure| failure.place).collect::<BTreeSet<_>>().len() {
            costs.entry(hosts.to_string()).or_default().away += until.saturating_sub(*from);
        }
    }
    EpisodeImpact { costs, ..EpisodeImpact::default() }
}

#[test]
fn solver_matches_two_of_three_availability() {
    let (_, all) = ensemble(&hazard("100h", "2h", 0));
    assert!((1.0 - exact_downtime_s(&all, 2) / YEAR_S - 0.998_861_7).abs() < 1e-7);
}

/// In the first case all three hosts are down for 1e-9 of the time. In the last, episodes cover
/// half of it. The tolerance is |z| < 5.
#[test]
#[ignore = "run by .ci/long theory"]
fn rare_event_splitting_matches_markov_chain() {
    let two_kinds = hazard("300d", "1d", 0) + &hazard("900d", "2d", 0);
    for hazards in
        [hazard("1000d", "1d", 0), two_kinds, hazard("300d", "2d", 20), hazard("4d", "1d", 0)]
    {
        let (_, all) = ensemble(&hazards);
        let done: Vec<_> = (0..120).map(|seed| replicate(&all, seed, counting_model)).collect();
        let services = estimate(&all, &done).whole.services;
        assert_eq!(services.len(), 3);
        for (found, hosts) in services.iter().zip(1..) {
            let (downtime, margin) = (seconds(found.away), seconds(found.give_or_take));
            let exact = exact_downtime_s(&all, hosts);
            println!("{hosts} down: {downtime:.4} ± {margin:.4} s a year, exactly {exact:.4}");
            assert!((downtime - exact).abs() < 2.5 * margin && margin < 0.35 * exact, "{hazards}");
        }
    }
}

/// Elections cost seconds, and a lost quorum a quarter of an hour.
#[test]
#[ignore = "run by .ci/long theory"]
fn ensemble_downtime_matches_markov_chain() {
    let (Case { scenario, registry }, all) = ensemble(&hazard("20d", "30m", 0));
    let warm = Session::warm_up(scenario, registry, (0, Watch::default())).unwrap();
    let overlaps = |episode: &Episode| match episode.failures.len() {
        1 => EpisodeImpact::default(),
        _ => {
            let mut both = run_episode(&warm, &all, episode);
            both.costs.extend(counting_model(episode).costs);
            both
        }
    };
    let done: Vec<_> = (0..40).map(|seed| replicate(&all, seed, overlaps)).collect();
    let services = estimate(&all, &done).whole.services;
    let [_, rule, _, real] = &services[..] else { panic!("{services:?}") };
    let (downtime, margin, exact) =
        (seconds(real.away), seconds(real.give_or_take), exact_downtime_s(&all, 2));
    println!("{downtime:.1} ± {margin:.1} s a year; by rule {} s, exactly {exact:.1} s", rule.away);
    assert!((downtime - exact).abs() < 2.0 * margin);
    assert!((downtime / seconds(rule.away) - 1.0).abs() < 0.1, "in the same episodes");
}

#[test]
fn hazards_exclude_clients_and_routing() {
    let case = Case::load("../architectures/sites/warm-standby", &[]).unwrap();
    let all = Exposure::of(&case.scenario, &Hazard::read(HAZARDS).unwrap()).unwrap();
    let places: Vec<_> = all.iter().map(|exposure| exposure.places.len()).collect();
    assert_eq!(places[2..], [6, 6, 2, 2], "racks and sites");
}

#[test]
fn worst_episode_reproduces() {
    let folder = Folder::new();
    let design = folder.file("design.toml", SMALL);
    let hazards = folder.file("hazards.toml", &hazard("100d", "1m", 0));
    let out = folder.path("out").display().to_string();
    let json = |words: &[&str]| -> Value {
        let (text, stderr, _) = outcome(&[words, &["--format", "json"]].concat());
        serde_json::from_str(&text).expect(&stderr)
    };
    let year = json(&["years", &design, "--hazards", &hazards, "--runs", "5", "--out", &out]);
    let worst = &year["year"]["services"][0]["worst"];
    let command = worst["reproduce"].as_str().expect("it was noticed").replace('\'', "");
    let run = json(&command.split(' ').skip(1).collect::<Vec<_>>());
    assert_eq!(run["services"]["hdfs-meta-write"]["unavailable_s"], worst["away_s"]);
}

#[test]
fn years_rejects_invalid_input() {
    let folder = Folder::new();
    for (faults, hazards, expected) in [
        ("", hazard("0s", "1m", 0), "hazards.toml:5:"),
        ("", hazard("9d", "8d", 0), "expected 1s to 7d"),
        ("", hazard("9d", "1m", 101), "expected 0 to 100"),
        ("", hazard("1h", "2h", 0), "more than one failure domain is down"),
        ("", "hazard = []".to_string(), "no hazard matches a failure domain"),
        (KILL, hazard("9d", "1m", 0), "expected a design without faults"),
    ] {
        let design = folder.file("design.toml", &format!("{SMALL}{faults}"));
        let hazards = folder.file("hazards.toml", &hazards);
        let (_, stderr, status) = outcome(&["years", &design, "--hazards", &hazards]);
        assert!(status == 2 && stderr.contains(expected), "{stderr}");
    }
}
