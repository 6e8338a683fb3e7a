//! Zero: a key at 0 is refused, or the run goes on and somebody is served.
//!
//! Here: each number at 0 in the beginning of its case; the refusal, however the 0 comes in.
//! Never here: what a 0 does after the first seconds.
//! Modelled on: -

use std::collections::BTreeMap;
use std::sync::Arc;

use hadr::engine::SimDuration;
use hadr::engine::config::{Key, Zero};
use hadr::runner::{Session, Watch};
use hadr::scenario::{Scenario, Vocabulary};
use hadr::systems::Registry;

use super::cases::{KILLED, Small};
use super::{case_of, keys};
use crate::cli::{Folder, SMALL, outcome};

/// Long enough for the first faults of the cases, and for safe mode to end.
const HORIZON: SimDuration = SimDuration::from_secs(30);
/// Between two looks at the clock, which a run that spins does not move.
const EVENTS_AT_ONCE: usize = 200;

/// Keys whose 0 looks like a spin or a stall and is meant, and why.
const EXCUSED: &[(&str, &str)] = &[
    ("dfs.ha.tail-edits.period", "Observers poll without a pause unless they back off"),
    ("default_pool_max_queued", "as upstream: every query is sent away"),
    ("default_pool_max_requests", "as upstream: the pool is closed"),
    ("hadr.hive.job", "with any short job its case's fault comes before the first insert"),
];

/// Its own case, or else that of another key of its mechanism.
fn case_that_reads(key: &dyn Key, all: &[(&str, &dyn Key)]) -> &'static Small {
    let kin = all.iter().map(|row| row.1).filter(|other| other.mechanism() == key.mechanism());
    let mut cases = std::iter::once(key.name()).chain(kin.map(Key::name)).map(case_of);
    cases.find(|case| case.name != KILLED.name).unwrap_or(&KILLED)
}

/// Events up to the horizon, and whether anybody was served; `None`: there are too many events.
fn begun(mut scenario: Scenario, events_max: u64, registry: &Arc<Registry>) -> Option<(u64, bool)> {
    scenario.run.horizon = HORIZON;
    let session = Session::open(Arc::new(scenario), registry.clone(), 0, Watch::default());
    let mut session = session.expect("a 0 is refused where it stands, not by a builder");
    for events in (0..events_max).step_by(EVENTS_AT_ONCE) {
        session.advance_to_event(events);
        if session.horizon() <= session.now() {
            let services = session.finish().services;
            return Some((events, services.iter().any(|service| 0 < service.measure.acked)));
        }
    }
    None
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn no_key_at_zero_makes_a_run_spin_or_stall() {
    let registry = Arc::new(Registry::builtin());
    let (words, all) = (Vocabulary::of(&registry), keys(&registry));
    let (mut stock, mut wrong) = (BTreeMap::new(), Vec::new());
    for (section, key) in all.iter().copied() {
        let (low, _) = key.sweep_text();
        // A range that begins at 0 is somebody's decision, and is run where keys must move.
        let is_doubtful = low.starts_with(|first: char| first.is_ascii_digit()) && low != "0";
        if key.zero() == Zero::Refused {
            let profiles = key.profiles().into_iter();
            for text in profiles.map(|profile| key.stock_text(profile)).chain([low]) {
                assert_eq!(key.check(&text), Ok(()), "{}", key.name());
            }
        } else if is_doubtful && EXCUSED.iter().all(|row| row.0 != key.name()) {
            let case = case_that_reads(key, &all);
            let run = |set, events_max| {
                begun(case.scenario(set, &words).expect("it is read"), events_max, &registry)
            };
            let of_stock = || run(None, u64::MAX).expect("it has no limit");
            let (events, is_served) = *stock.entry(case.name).or_insert_with(of_stock);
            match run(Some((section, key.name(), "0")), 5 * events + 5_000) {
                None => wrong.push(format!("{} spins in {}", key.name(), case.name)),
                Some((_, false)) if is_served => {
                    wrong.push(format!("{} stalls in {}", key.name(), case.name));
                }
                Some(_) => {}
            }
        }
    }
    assert!(wrong.is_empty(), "these need `zero: Refused` or `Unlimited`: {wrong:#?}");
}

#[test]
fn a_zero_is_refused_with_its_place_however_it_comes_in() {
    const KEY: &str = "dfs.namenode.checkpoint.period";
    let folder = Folder::new();
    let plain = folder.file("plain.toml", SMALL);
    let all = folder.file("all.toml", &format!("config.hdfs.{KEY} = 0\n{SMALL}"));
    let one = folder.file("one.toml", &format!("override.nn1.{KEY} = '0s'\n{SMALL}"));
    let zoo = folder.file("zoo.cfg", "server.1=zk1:2888:3888\ntickTime=0\n");
    let (set, over) = (format!("config.hdfs.{KEY}=0"), format!("config.hdfs.{KEY}=60,0"));
    let out = folder.path("out").display().to_string();
    let ways: [(&[&str], &str); 5] = [
        (&["run", &all], "all.toml:1:"),
        (&["run", &one], "one.toml:1:"),
        (&["run", &plain, "--set", &set], "--set"),
        (&["sweep", &plain, "--over", &over, "--out", &out], KEY),
        (&["check", "--zoo-cfg", &zoo], "zoo.cfg:2:"),
    ];
    for (arguments, place) in ways {
        let (_, why, status) = outcome(arguments);
        assert_eq!(status, 2, "{arguments:?}: {why}");
        let says = [place, "expected more than 0", "; try "];
        assert!(says.iter().all(|part| why.contains(part)), "{arguments:?}: {why}");
    }
}
