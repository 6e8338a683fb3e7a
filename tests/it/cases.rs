//! Runs every scenario case and checks its `[expect]` table.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};

use hadr_campaign::expect::unmet_expectations;
use hadr_campaign::pool::Pool;
use hadr_runner::{Record, Watch};
use hadr_scenario::model::Statistic;
use hadr_scenario::{Document, FileReader, Loaded, Vocabulary, load};

use crate::test_support::Case;

pub(crate) struct Disk;

impl FileReader for Disk {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        std::fs::read(path).map_err(|error| error.to_string())
    }
}

fn files(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in std::fs::read_dir(folder).expect("a folder of the repository") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            files(&path, found);
        } else if path.extension().is_some_and(|ending| ending == "toml") {
            found.push(path);
        }
    }
}

/// The scenario files in a directory below `scenarios/`, excluding include-only files.
pub(crate) fn scenarios(folder: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios").join(folder), &mut found);
    found.retain(|path| path.file_stem().is_none_or(|stem| stem != "base"));
    found.sort();
    found
}

/// A case's run with seed 0 and message counts, cached because two tests use it.
pub(crate) fn first_run(path: &Path, case: &Case) -> Record {
    static RUNS: Mutex<BTreeMap<PathBuf, Arc<OnceLock<Record>>>> = Mutex::new(BTreeMap::new());
    let run = RUNS.lock().expect("nobody panics here").entry(path.into()).or_default().clone();
    run.get_or_init(|| case.open(0, Watch { census: true, ..Watch::default() }).finish()).clone()
}

/// The event budget per case in the quick tests, beyond its first run (about 50 ms). Additional
/// seeds get a third of it.
pub(crate) const CASE_EVENT_BUDGET: u64 = 100_000;

/// Checks the files in parallel, with as many seeds as `events_max` allows and at least one.
/// Statistical expectations are checked only if all seeds ran.
fn check_all(paths: Vec<PathBuf>, events_max: u64) {
    let registry = Arc::new(hadr_integrations::registry());
    let vocabulary = Vocabulary::of(&registry);
    let mut failures = String::new();
    let mut cases = Vec::new();
    for path in paths {
        match load(&path.to_string_lossy(), &[], &Disk, &vocabulary) {
            Ok(Loaded { document: Document::Scenario(scenario), .. }) => {
                cases.push((path, Arc::new(*scenario)));
            }
            Ok(_) => {}
            Err(diagnostic) => failures.push_str(&format!("\n{diagnostic}\n")),
        }
    }
    assert!(!cases.is_empty(), "no scenario");
    let pool = Pool::of(None);
    let case = |nth: usize| Case { scenario: cases[nth].1.clone(), registry: registry.clone() };
    let first = pool.run(cases.len(), |nth| first_run(&cases[nth].0, &case(nth)));
    let mut records =
        Vec::from_iter(first.expect("no run panics").into_iter().map(|record| vec![record]));
    let more = (0..cases.len()).flat_map(|nth| {
        let seeds = 1..u64::from(cases[nth].1.expect.seeds);
        let affordable = usize::try_from(events_max / records[nth][0].events).unwrap_or(usize::MAX);
        seeds.take(affordable).map(move |seed| (nth, seed))
    });
    let more: Vec<_> = more.collect();
    let later = pool.run(more.len(), |at| case(more[at].0).run(more[at].1));
    for ((nth, _), record) in more.iter().zip(later.expect("no run panics")) {
        records[*nth].push(record);
    }
    for ((path, scenario), of_case) in cases.iter().zip(records) {
        let mut scenario = (**scenario).clone();
        let has_all_seeds = scenario.expect.seeds as usize <= of_case.len();
        scenario
            .expect
            .measures
            .retain(|objective| has_all_seeds || objective.statistic == Statistic::Each);
        let found = unmet_expectations(&scenario, &of_case);
        if !found.is_empty() {
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            failures.push_str(&format!("\n{name}:\n  {}\n", found.join("\n  ")));
        }
    }
    assert!(failures.is_empty(), "{failures}");
}

#[test]
fn all_cases_meet_expectations() {
    check_all(scenarios("cases"), CASE_EVENT_BUDGET / 3);
}

#[test]
#[ignore = "run by .ci/long cases"]
fn all_case_seeds_meet_expectations() {
    check_all(scenarios("cases"), u64::MAX);
}

/// The environment variable that lists the cases for [`NAMED_CASES_TEST`], separated by spaces.
pub(crate) const NAMED_CASES: &str = "HADR_CASES";
pub(crate) const NAMED_CASES_TEST: &str = "named_cases_meet_expectations";

#[test]
#[ignore = "run by the mutation tests"]
#[expect(clippy::disallowed_methods, reason = "a developer says which")]
fn named_cases_meet_expectations() {
    let named = std::env::var(NAMED_CASES).unwrap_or_default();
    check_all(named.split_whitespace().map(PathBuf::from).collect(), u64::MAX);
}

/// `[expect]` can assert when an event first occurs, but not that it does not recur.
#[test]
fn resolved_conditions_do_not_recur() {
    for (name, seed, event, times) in [
        ("data/copy-breaks-off", 0, "nn/copies-lacking", 1),
        ("kudu/power-lost-behind-an-eviction", 1, "kudu/adds", 1),
        ("postgresql/a-reign-without-a-write", 0, "db/diverged", 0),
    ] {
        let record = Case::load(name, &[]).expect("a committed scenario").run(seed);
        let occurrences = record.moments.iter().filter(|moment| moment.name == event);
        assert_eq!(occurrences.count(), times, "{name}: {event}");
    }
}

/// The timeline entries of one process in a case's first run.
fn timeline(name: &str, process: &str) -> Vec<String> {
    let case = Case::load(name, &[]).expect("a committed scenario");
    let record = case.open(0, Watch { story: true, ..Watch::default() }).finish();
    record.timeline.into_iter().filter(|line| line.who == process).map(|line| line.what).collect()
}

/// `[expect]` cannot assert which process recorded an event.
#[test]
fn checkpoints_survive_slow_promotion_and_concurrent_uploads() {
    for (name, process) in
        [("data/checkpoint-begun-in-a-promotion", "nn1"), ("two-standbys-upload-at-once", "nn3")]
    {
        let timeline = timeline(name, process);
        assert!(
            timeline.iter().any(|text| text.starts_with("saved an fsimage")),
            "{name}: {timeline:?}"
        );
    }
}

#[test]
fn rejoining_replica_adopts_forced_primary_term() {
    let term = |process| {
        let timeline = timeline("database/forced-primary-keeps-its-term", process);
        let mut terms = timeline.iter().filter_map(|text| text.split_once("for database (term "));
        terms.next_back().expect("it has a role").1.to_owned()
    };
    assert_eq!(term("db3"), term("db1"));
}
