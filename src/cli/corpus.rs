//! Corpus: findings that `hadr fuzz` stored, and scenarios that expect something, judged again.
//!
//! Here: files and folders of them; what has changed since.
//! Never here: a second way to run anything: a finding is a scenario.
//! Modelled on: TigerBeetle's CFO; etcd's table of reproductions, which nobody could re-run.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock};

use super::ci::{CiArgs, RUNS_TO_ITS_END, aborted};
use super::common::{SetArgs, complain, print, read_scenario, replay_of};
use super::files::{Disk, read_json};
use super::fuzz::Moved;
use super::which::WhichRun;
use super::{Failure, Outcome, caught, compare, fuzz};
use crate::campaign::expect::disappointments;
use crate::campaign::pool::Pool;
use crate::faults::{Fault, Kind, Trigger};
use crate::oracle::PROPERTIES;
use crate::report::run_json::hex;
use crate::report::told::Told;
use crate::runner::{Record, Watch};
use crate::scenario::complaint::Sources;
use crate::scenario::model::{Expect, ExpectedVerdict, Finding, Scenario};
use crate::scenario::source::read_tree;
use crate::scenario::tree::Value;
use crate::scenario::{Vocabulary, written};
use crate::systems::Registry;

/// How often a run is repeated that no longer breaks its property.
const REPEATS: usize = 4;

/// Whether a file is a finding or a folder of them.
pub(super) fn is_corpus(path: &str) -> Result<bool, Failure> {
    Ok(Path::new(path).is_dir() || may_expect(Path::new(path))?)
}

/// Of JSON there are other kinds, which hadr writes beside findings. What cannot be read may have
/// been a finding, and is not passed over.
fn may_expect(file: &Path) -> Result<bool, Failure> {
    Ok(match file.extension().and_then(|ending| ending.to_str()) {
        Some("toml") => true,
        Some("json") => {
            let json = read_json(&file.to_string_lossy())?;
            ["expect", "finding", "include"].iter().any(|field| json.get(field).is_some())
        }
        Some(_) | None => false,
    })
}

/// Judges findings, and all of folders; the status says whether each is as its file expects. So
/// many `runs` are tried about each that no longer shows.
pub(super) fn judge(
    paths: &[String],
    (runs, pool): (u64, &Pool<'_>),
    ci: &CiArgs,
    registry: &Registry,
) -> Outcome {
    let mut files = Vec::new();
    for path in paths.iter().map(PathBuf::from) {
        files.extend(if path.is_dir() { findings(&path)? } else { vec![path] });
    }
    let words = Vocabulary::of(registry);
    let parts = parts_among(&files);
    let wholes =
        files.iter().filter(|file| !file.canonicalize().is_ok_and(|it| parts.contains(&it)));
    let read = wholes.map(|file| Ok((file, read(&file.to_string_lossy(), &words)?)));
    let mut read: Vec<_> = read.collect::<Result<_, _>>()?; // a wrong one is told before any is run
    // The others are there to be included.
    let is_other = |one: &Scenario| one.finding.is_none() && one.expect == Expect::default();
    let others = Vec::from_iter(read.extract_if(.., |(_, one)| is_other(one)));
    if read.is_empty() {
        let why = "no [finding] or [expect] table to check; use `hadr run` for other scenarios";
        return Err(Failure::BadInput(format!("{}: {why}", paths.join(", "))));
    }
    for (file, _) in others.iter().filter(|(_, one)| !one.is_architecture()) {
        complain(&format!("{}: skipped: it has faults but no [expect] table", file.display()));
    }
    let (all, outcome) = each(&read, (runs, pool), registry);
    ci.tell(&all)?;
    outcome?;
    let unexpected: Vec<&str> = all.iter().filter_map(|told| told.property.as_deref()).collect();
    if unexpected.is_empty() {
        return Ok(());
    }
    complain(&format!(
        "{} of {} files did not give the expected result",
        unexpected.len(),
        read.len()
    ));
    let only_doubts = unexpected.iter().all(|property| *property == Told::INCONCLUSIVE);
    Err(Failure::Status(if only_doubts { 3 } else { 1 }))
}

/// Judges several files at a time, and prints each once those before it are printed. With what was
/// told comes the failure of the first whose run did not come to its end.
fn each(
    files: &[(&PathBuf, Arc<Scenario>)],
    (runs, pool): (u64, &Pool<'_>),
    registry: &Registry,
) -> (Vec<Told>, Outcome) {
    let all = vec![OnceLock::<Told>::new(); files.len()];
    let printed = Mutex::new(0);
    let progress = |_| {
        let mut printed = printed.lock().expect("printing does not panic");
        for told in all[*printed..].iter().map_while(OnceLock::get) {
            let word = if told.property.is_none() { "ok  " } else { "FAIL" };
            print(&format!("{word} {}: {}", told.file, told.claim));
            *printed += 1;
        }
    };
    let share = pool.shared_by(files.len());
    let judge = |nth: usize| {
        let (path, scenario) = &files[nth];
        let file = &*path.to_string_lossy();
        let told = caught(replay_of(path), || match &scenario.finding {
            Some(finding) => one(file, (finding, scenario), (runs, &share), registry),
            None => case(file, scenario, &share, registry),
        });
        let (told, outcome) = match told {
            Ok(told) => (told, Ok(())),
            Err(why) => (aborted(&why, file, replay_of(path)), Err(why)),
        };
        all[nth].get_or_init(|| told);
        outcome
    };
    let outcomes = Pool { progress: &progress, ..*pool }.run(files.len(), judge);
    let outcome = outcomes.expect("each catches its panics").into_iter().collect();
    (all.into_iter().filter_map(OnceLock::into_inner).collect(), outcome)
}

fn findings(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let bad = |error: std::io::Error| Failure::BadInput(format!("{}: {error}", folder.display()));
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).map_err(bad)? {
        let path = entry.map_err(bad)?.path();
        if path.is_dir() {
            found.extend(findings(&path)?);
        } else if may_expect(&path)? {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}

/// Files that expect nothing and that another one includes: they need be no scenario by themselves.
fn parts_among(files: &[PathBuf]) -> BTreeSet<PathBuf> {
    let (mut included, mut silent) = (BTreeSet::new(), BTreeSet::new());
    for file in files {
        let mut sources = Sources::default();
        // What is wrong with it, its reader says.
        let Ok(root) = read_tree(&file.to_string_lossy(), &[], &Disk, &mut sources) else {
            continue;
        };
        included
            .extend((1..sources.len()).flat_map(|nth| Path::new(sources.name(nth)).canonicalize()));
        if let Value::Table(table) = &root.value
            && !["expect", "finding"].iter().any(|field| table.contains_key(*field))
        {
            silent.extend(file.canonicalize());
        }
    }
    &included & &silent
}

/// A scenario; if it is a finding, then of a property that there is.
fn read(file: &str, words: &Vocabulary) -> Result<Arc<Scenario>, Failure> {
    let scenario = read_scenario(file, &SetArgs::default(), words)?;
    let Some(Finding { property, .. }) = &scenario.finding else { return Ok(scenario) };
    if !property.starts_with("model/") && PROPERTIES.iter().all(|known| known.name != property) {
        let line = super::lines::of_finding(file);
        return Err(Failure::BadInput(format!(
            "{file}:{line}: unknown property \"{property}\"; see `hadr list properties`"
        )));
    }
    Ok(scenario)
}

/// Whether a scenario does under each of its seeds what its `[expect]` says.
fn case(
    file: &str,
    scenario: &Scenario,
    pool: &Pool<'_>,
    registry: &Registry,
) -> Result<Told, Failure> {
    let is_one_of_many = scenario.expect.verdict == Some(ExpectedVerdict::Passed);
    let run = |seed: usize| {
        let (scenario, seed) = (file.to_string(), Some(seed as u64));
        let which = WhichRun { scenario, seed, is_one_of_many, ..WhichRun::default() };
        Ok(which.simulate(registry.clone(), Watch::default())?.record)
    };
    let records = pool.run_until(scenario.expect.seeds as usize, run, Result::is_err);
    let records =
        records.map_err(|panicked| Failure::of_run(&panicked, replay_of(Path::new(file))))?;
    let records: Vec<Record> = records.into_iter().collect::<Result<_, _>>()?;
    let wrong = disappointments(scenario, &records);
    let claim = match &wrong[..] {
        [] => format!("as expected with {} seeds", records.len()),
        [only] => only.clone(),
        [first, more @ ..] => format!("{first}; and {} more", more.len()),
    };
    Ok(Told {
        name: scenario.name.clone(),
        file: file.to_string(),
        line: 1,
        property: (!wrong.is_empty()).then(|| "expect".to_string()),
        claim,
        reproduce: replay_of(Path::new(file)),
        ..Told::default()
    })
}

/// What became of a finding; a property if its file does not expect that.
fn one(
    file: &str,
    (finding, scenario): (&Finding, &Scenario),
    (runs, pool): (u64, &Pool<'_>),
    registry: &Registry,
) -> Result<Told, Failure> {
    let scenario_file = file.to_string();
    let which = WhichRun { scenario: scenario_file, ..WhichRun::default() };
    let run = || which.simulate(registry.clone(), Watch::default()).map(|done| done.record);
    let record = run()?;
    let is_given_up =
        finding.property == RUNS_TO_ITS_END && fuzz::gives_up(file, finding, registry)?;
    let (judged, unhindered);
    let (mut unexpected, mut outcome) = match without_idle_faults(scenario, &record) {
        None => outcome(finding, &record, scenario),
        Some(rest) => {
            let list = written::standard_list(&rest.faults, &Vocabulary::of(registry));
            let which =
                WhichRun { set: SetArgs { sets: vec![format!("fault={list}")] }, ..which.clone() };
            (judged, unhindered) = (rest, which.simulate(registry.clone(), Watch::default())?);
            let (unexpected, outcome) = outcome(finding, &unhindered.record, &judged);
            (unexpected, format!("{outcome} after removing the faults that were never triggered"))
        }
    };
    // A user's process that looks at a clock or throws dice is not mended by being lucky.
    let is_another = finding.digests[1] != hex(record.history_digest);
    for _ in 0..REPEATS {
        if unexpected.is_none() && is_another && run()?.digest != record.digest {
            (unexpected, outcome) =
                (Some(Told::INCONCLUSIVE), "the run is not deterministic".into());
        }
    }
    let is_to_hold = scenario.expect.verdict != Some(ExpectedVerdict::Violated);
    let mut changes = changes(finding, &record, registry);
    if !(scenario.expect.measures.is_empty() && scenario.expect.phases.is_empty()) {
        changes += "; bounds in [expect] are ignored in a finding";
    }
    let may_be_luck = unexpected.is_none() && is_to_hold && is_another && 0 < runs;
    if may_be_luck && is_given_up {
        outcome += " in this run, which is too long to retry with other fault timings";
    } else if may_be_luck {
        match fuzz::at_other_moments(file, finding, runs, registry, pool)? {
            Moved::Held { held, unseen } => {
                outcome += &format!(", also with {held} of {runs} other fault timings");
                if 0 < unseen {
                    outcome += &format!(" ({unseen} inconclusive)");
                }
                unexpected = (held <= unseen).then_some(Told::INCONCLUSIVE);
            }
            Moved::Breaks { property, reproduce } => {
                unexpected = Some(property);
                outcome += &match property == finding.property {
                    true => {
                        " in this run, but is still violated with other fault timings".to_string()
                    }
                    false => format!(", but other fault timings violate {property}"),
                };
                changes.push_str(&format!(". To reproduce:\n     {reproduce}"));
            }
        }
    }
    Ok(Told {
        name: scenario.name.clone(),
        file: file.to_string(),
        line: super::lines::of_finding(file),
        property: unexpected.map(str::to_string),
        claim: format!("{outcome}; {changes}"),
        reproduce: replay_of(Path::new(file)),
        fingerprint: hex(record.history_digest),
    })
}

/// A fault that waits in vain holds back those that come when all others are over, and with them
/// the demand that services return. `None`: none was held back, or the run has told enough.
fn without_idle_faults(scenario: &Scenario, record: &Record) -> Option<Scenario> {
    let is_last = |fault: &Fault| fault.when.trigger == Trigger::OthersOver;
    let plan = scenario.faults.iter().zip(&record.faults);
    let (struck, idle): (Vec<_>, Vec<_>) = plan.partition(|(_, fate)| fate.at.is_some());
    let (held, idle): (Vec<_>, Vec<_>) = idle.into_iter().partition(|(fault, _)| is_last(fault));
    let any_left = struck.iter().chain(&held).any(|(fault, _)| injures(fault));
    if held.is_empty() || idle.is_empty() || !any_left || !record.violations.is_empty() {
        return None;
    }
    let mut rest = scenario.clone();
    rest.faults.retain(|fault| idle.iter().all(|(idle, _)| *idle != fault));
    Some(rest)
}

fn injures(fault: &Fault) -> bool {
    !fault.brings_up() && fault.kind != Kind::Supervise
}

/// What is not as expected, and what happened. A mended design may leave some faults without the
/// step that they waited for; where none strikes, nothing was tried.
fn outcome<'a>(
    finding: &'a Finding,
    record: &'a Record,
    scenario: &Scenario,
) -> (Option<&'a str>, String) {
    let own = finding.property.as_str();
    let broken = || record.violations.iter().map(|found| found.property);
    let plan = scenario.faults.iter().zip(&record.faults);
    let injuries = plan.filter(|(fault, _)| injures(fault));
    let struck: Vec<bool> = injuries.map(|(_, fate)| fate.at.is_some()).collect();
    let is_to_break = scenario.expect.verdict == Some(ExpectedVerdict::Violated);
    let needs_clients = own.starts_with("service/") || own.starts_with("audit/");
    let idle = struck.iter().filter(|has_struck| !**has_struck).count();
    match broken().next() {
        _ if broken().any(|property| property == own) => {
            ((!is_to_break).then_some(own), format!("{own} is violated"))
        }
        _ if is_to_break => (Some(own), format!("{own} holds")),
        Some(other) => (Some(other), format!("{other} is violated instead of {own}")),
        None if struck.contains(&false) && !struck.contains(&true) => {
            (Some(Told::INCONCLUSIVE), "none of the finding's faults were injected".to_string())
        }
        None if needs_clients && scenario.loads.is_empty() => {
            (Some(Told::INCONCLUSIVE), "the design no longer has a workload".to_string())
        }
        None => match record.gaps.iter().find(|gap| gap.hides(own)) {
            Some(gap) => (Some(Told::INCONCLUSIVE), format!("{own} could not be checked: {gap}")),
            None if 0 < idle => (None, format!("{own} holds (faults not injected: {idle})")),
            None => (None, format!("{own} holds")),
        },
    }
}

/// Whether it is the run that was stored; if not, which model moved.
fn changes(finding: &Finding, record: &Record, registry: &Registry) -> String {
    let [digest, history] = [record.digest, record.history_digest].map(hex);
    if finding.digests[1].is_empty() {
        return "no digest was stored".to_string(); // no run of this file was seen to break it
    }
    if finding.digests == [digest, history.clone()] {
        return "same run".to_string();
    }
    if finding.digests[1] == history {
        return "same history".to_string();
    }
    let now = compare::models(registry);
    let moved = finding.models.iter().filter_map(|(name, then)| {
        let now = now.get(name).map_or("removed", String::as_str);
        (now != then).then(|| format!("{name} {then} -> {now}"))
    });
    let moved: Vec<String> = moved.collect();
    match moved.is_empty() {
        true => "the run differs from the saved one; model versions are unchanged".to_string(),
        false => format!("model versions changed: {}", moved.join(", ")),
    }
}
