//! Every scenario file runs, and does what its `expect` block says.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};

use hadr::campaign::expect::disappointments;
use hadr::campaign::pool::Pool;
use hadr::runner::{Record, Watch};
use hadr::scenario::model::Statistic;
use hadr::scenario::{Document, FileReader, Loaded, Vocabulary, load};
use hadr::systems::Registry;

use crate::runs::Case;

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

/// The scenario files of a folder below `scenarios/`, without what is only included.
pub(crate) fn scenarios(folder: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios").join(folder), &mut found);
    found.retain(|path| path.file_stem().is_none_or(|stem| stem != "base"));
    found.sort();
    found
}

/// The run of a case under seed 0, with its census: two tests need it, and one of them makes it.
pub(crate) fn first_run(path: &Path, case: &Case) -> Record {
    static RUNS: Mutex<BTreeMap<PathBuf, Arc<OnceLock<Record>>>> = Mutex::new(BTreeMap::new());
    let run = RUNS.lock().expect("nobody panics here").entry(path.into()).or_default().clone();
    run.get_or_init(|| case.open(0, Watch { census: true, ..Watch::default() }).finish()).clone()
}

/// What a case may cost the tests of every change, beyond its first run: a twentieth of a second.
/// Further seeds get a third of it.
pub(crate) const EVENTS_OF_A_CASE: u64 = 100_000;

/// What is wrong with these files, under as many of their seeds as so many events pay for, and
/// under one at least; a statistic is judged over all or not at all.
/// The runs are spread over the cores.
fn check_all(paths: Vec<PathBuf>, events_max: u64) {
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    let mut wrong = String::new();
    let mut cases = Vec::new();
    for path in paths {
        match load(&path.to_string_lossy(), &[], &Disk, &words) {
            Ok(Loaded { document: Document::Scenario(scenario), .. }) => {
                cases.push((path, Arc::new(*scenario)));
            }
            Ok(_) => {}
            Err(complaint) => wrong.push_str(&format!("\n{complaint}\n")),
        }
    }
    assert!(!cases.is_empty(), "no scenario");
    let pool = Pool::of(None);
    let case = |nth: usize| Case { scenario: cases[nth].1.clone(), registry: registry.clone() };
    let first = pool.run(cases.len(), |nth| first_run(&cases[nth].0, &case(nth)));
    let mut records =
        Vec::from_iter(first.expect("no run panics").into_iter().map(|one| vec![one]));
    let more = (0..cases.len()).flat_map(|nth| {
        let seeds = 1..u64::from(cases[nth].1.expect.seeds);
        let paid = usize::try_from(events_max / records[nth][0].events).unwrap_or(usize::MAX);
        seeds.take(paid).map(move |seed| (nth, seed))
    });
    let more: Vec<_> = more.collect();
    let later = pool.run(more.len(), |at| case(more[at].0).run(more[at].1));
    for ((nth, _), record) in more.iter().zip(later.expect("no run panics")) {
        records[*nth].push(record);
    }
    for ((path, scenario), of_case) in cases.iter().zip(records) {
        let mut scenario = (**scenario).clone();
        let is_whole = scenario.expect.seeds as usize <= of_case.len();
        scenario.expect.measures.retain(|one| is_whole || one.statistic == Statistic::Each);
        let found = disappointments(&scenario, &of_case);
        if !found.is_empty() {
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            wrong.push_str(&format!("\n{name}:\n  {}\n", found.join("\n  ")));
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}

#[test]
fn every_case_does_what_its_file_says() {
    check_all(scenarios("cases"), EVENTS_OF_A_CASE / 3);
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn every_case_does_so_under_all_its_seeds() {
    check_all(scenarios("cases"), u64::MAX);
}

/// The variable that names the cases of [`NAMED_CASES_TEST`], with spaces between them.
pub(crate) const NAMED_CASES: &str = "HADR_CASES";
pub(crate) const NAMED_CASES_TEST: &str = "the_cases_that_somebody_names_do_what_their_files_say";

#[test]
#[ignore = "for ablations, and for whoever writes a case"]
#[expect(clippy::disallowed_methods, reason = "a developer says which")]
fn the_cases_that_somebody_names_do_what_their_files_say() {
    let named = std::env::var(NAMED_CASES).unwrap_or_default();
    check_all(named.split_whitespace().map(PathBuf::from).collect(), u64::MAX);
}

/// `expect` can say when a note is first heard, not that it is heard no more.
#[test]
fn what_is_settled_does_not_come_up_again() {
    for (name, seed, note, times) in [
        ("data/copy-breaks-off", 0, "nn/copies-lacking", 1),
        ("kudu/power-lost-behind-an-eviction", 1, "kudu/adds", 1),
        ("postgresql/a-reign-without-a-write", 0, "db/diverged", 0),
    ] {
        let record = Case::load(name, &[]).expect("a committed scenario").run(seed);
        let heard = record.moments.iter().filter(|moment| moment.name == note);
        assert_eq!(heard.count(), times, "{name}: {note}");
    }
}

/// What somebody says in the story of a case's first run.
fn said(name: &str, who: &str) -> Vec<String> {
    let case = Case::load(name, &[]).expect("a committed scenario");
    let record = case.open(0, Watch { story: true, ..Watch::default() }).finish();
    record.timeline.into_iter().filter(|line| line.who == who).map(|line| line.what).collect()
}

/// `expect` does not say who has heard a note.
#[test]
fn images_are_made_after_a_slow_promotion_and_taken_from_two_standbys() {
    for (name, who) in
        [("data/checkpoint-begun-in-a-promotion", "nn1"), ("two-standbys-upload-at-once", "nn3")]
    {
        let said = said(name, who);
        assert!(said.iter().any(|what| what.starts_with("saved an fsimage")), "{name}: {said:?}");
    }
}

#[test]
fn who_returns_to_a_forced_primary_follows_its_term() {
    let term = |who| {
        let said = said("database/forced-primary-keeps-its-term", who);
        let mut terms = said.iter().filter_map(|what| what.split_once("for database (term "));
        terms.next_back().expect("it has a role").1.to_owned()
    };
    assert_eq!(term("db3"), term("db1"));
}
