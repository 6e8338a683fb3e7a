//! Setting a numeric key to 0 must either be rejected or leave a run that advances and serves
//! requests.

use std::collections::BTreeMap;
use std::sync::Arc;

use hadr_core::engine::SimDuration;
use hadr_core::engine::config::{Key, Zero};
use hadr_core::model::Registry;
use hadr_runner::{Session, Watch};
use hadr_scenario::{Scenario, Vocabulary};

use super::cases::{KILLED, SmallCase};
use super::{case_of, keys};
use crate::cli::{Folder, SMALL, outcome};

/// Long enough for the first faults of the cases, and for safe mode to end.
const HORIZON: SimDuration = SimDuration::from_secs(30);
/// Events between checks of the simulated clock, which a livelocked run does not advance.
const EVENTS_PER_CHECK: usize = 200;

/// Keys for which 0 intentionally resembles a livelock or stall, with the reason.
const EXEMPT: &[(&str, &str)] = &[
    ("dfs.ha.tail-edits.period", "Observers poll without a pause unless they back off"),
    ("clockskew", "no authenticator arrives in no time, so each is rejected"),
    ("yarn.resourcemanager.zk-max-znode-size.bytes", "as upstream: every application is too large"),
    ("default_pool_max_queued", "as upstream: every query is sent away"),
    ("default_pool_max_requests", "as upstream: the pool is closed"),
    ("hadr.hive.job", "with any short job its case's fault comes before the first insert"),
];

/// The key's own case, or else that of another key of the same mechanism.
fn case_that_reads(key: &dyn Key, all: &[(&str, &dyn Key)]) -> &'static SmallCase {
    let related = all.iter().map(|row| row.1).filter(|other| other.mechanism() == key.mechanism());
    let mut cases = std::iter::once(key.name()).chain(related.map(Key::name)).map(case_of);
    cases.find(|case| case.name != KILLED.name).unwrap_or(&KILLED)
}

/// Returns the event count at the horizon and whether any request was served, or `None` above
/// `events_max`.
fn run_briefly(
    mut scenario: Scenario,
    events_max: u64,
    registry: &Arc<Registry>,
) -> Option<(u64, bool)> {
    scenario.run.horizon = HORIZON;
    let session = Session::open(Arc::new(scenario), registry.clone(), 0, Watch::default());
    let mut session = session.expect("a 0 is refused where it stands, not by a builder");
    for events in (0..events_max).step_by(EVENTS_PER_CHECK) {
        session.advance_to_event(events);
        if session.horizon() <= session.now() {
            let services = session.finish().services;
            return Some((events, services.iter().any(|service| 0 < service.measure.acked)));
        }
    }
    None
}

#[test]
#[ignore = "run by .ci/long keys"]
fn zero_values_do_not_livelock_or_stall() {
    let registry = Arc::new(hadr_integrations::registry());
    let (vocabulary, all) = (Vocabulary::of(&registry), keys(&registry));
    let (mut baselines, mut failures) = (BTreeMap::new(), Vec::new());
    for (section, key) in all.iter().copied() {
        let (low, _) = key.sweep_text();
        // A range that starts at 0 does so deliberately, and the parent module tests it.
        let needs_check = low.starts_with(|first: char| first.is_ascii_digit()) && low != "0";
        if key.zero() == Zero::Refused {
            let profiles = key.profiles().into_iter();
            for text in profiles.map(|profile| key.default_text(profile)).chain([low]) {
                assert_eq!(key.check(&text), Ok(()), "{}", key.name());
            }
        } else if needs_check && EXEMPT.iter().all(|row| row.0 != key.name()) {
            let case = case_that_reads(key, &all);
            let run = |set, events_max| {
                run_briefly(
                    case.scenario(set, &vocabulary).expect("it is read"),
                    events_max,
                    &registry,
                )
            };
            let run_baseline = || run(None, u64::MAX).expect("it has no limit");
            let (events, is_served) = *baselines.entry(case.name).or_insert_with(run_baseline);
            let zeroed = case.scenario(Some((section, key.name(), "0")), &vocabulary);
            let zeroed = Arc::new(zeroed.expect("it is read"));
            if let Err(error) = Session::open(zeroed, registry.clone(), 0, Watch::default()) {
                failures.push(format!("{} is refused without a line: {error}", key.name()));
                continue;
            }
            match run(Some((section, key.name(), "0")), 5 * events + 5_000) {
                None => failures.push(format!("{} spins in {}", key.name(), case.name)),
                Some((_, false)) if is_served => {
                    failures.push(format!("{} stalls in {}", key.name(), case.name));
                }
                Some(_) => {}
            }
        }
    }
    assert!(failures.is_empty(), "these need `zero: Refused` or `Unlimited`: {failures:#?}");
}

#[test]
fn invalid_zero_is_rejected_from_every_source() {
    const KEY: &str = "dfs.namenode.checkpoint.period";
    let folder = Folder::new();
    let plain = folder.file("plain.toml", SMALL);
    let all = folder.file("all.toml", &format!("config.hdfs.{KEY} = 0\n{SMALL}"));
    let one = folder.file("one.toml", &format!("override.nn1.{KEY} = '0s'\n{SMALL}"));
    let zoo = folder.file("zoo.cfg", "server.1=zk1:2888:3888\ntickTime=0\n");
    let (set, over) = (format!("config.hdfs.{KEY}=0"), format!("config.hdfs.{KEY}=60,0"));
    let out = folder.path("out").display().to_string();
    let inputs: [(&[&str], &str); 5] = [
        (&["run", &all], "all.toml:1:"),
        (&["run", &one], "one.toml:1:"),
        (&["run", &plain, "--set", &set], "--set"),
        (&["sweep", &plain, "--over", &over, "--out", &out], KEY),
        (&["check", "--zoo-cfg", &zoo], "zoo.cfg:2:"),
    ];
    for (arguments, location) in inputs {
        let (_, stderr, status) = outcome(arguments);
        assert_eq!(status, 2, "{arguments:?}: {stderr}");
        let expected = [location, "expected more than 0", "; try "];
        assert!(expected.iter().all(|part| stderr.contains(part)), "{arguments:?}: {stderr}");
    }
}
