//! `hadr fuzz --score`: measures how quickly the fuzzer finds each known bug.
//!
//! Each bug is fuzzed with several base seeds. Results are cached so that an interrupted run can
//! resume.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::Ordering;

use hadr_campaign::pool::Pool;
use hadr_fuzz::VERSION;
use hadr_report::fuzz::scores::{CampaignResult, Row, table};
use hadr_report::fuzz::text::coincidence;
use hadr_report::versions::model_versions;
use hadr_scenario::FileReader;
use serde_json::{Value, json};

use super::super::Failure;
use super::super::common::print_stderr;
use crate::files::{Disk, write_file};
use crate::fuzz::target::{FuzzTarget, SearchOptions};

pub(super) const FILE: &str = "plants.json";

/// Fuzzes each bug whose name starts with one of `prefixes` and whose difficulty is in `grades`
/// (any, if empty).
pub(super) fn score(
    target: &mut FuzzTarget,
    (prefixes, grades, base_seeds): (&[String], &[String], u64),
    options: SearchOptions<'_>,
    pool: &Pool<'_>,
) -> Result<String, Failure> {
    let wanted = |name: &str| prefixes.iter().any(|prefix| name.starts_with(prefix.as_str()));
    let registry = target.registry.clone();
    let bugs: Vec<_> = registry.bugs().filter(|bug| wanted(bug.name)).collect();
    if bugs.is_empty() {
        let message =
            format!("--score {}: no bug name matches; see `hadr list bugs`", prefixes.join(","));
        return Err(Failure::BadInput(message));
    }
    let file = target.folder.join(FILE);
    let mut cache = read(&file);
    // Cached results are valid only for the same model and fuzzer versions.
    let models: Vec<_> =
        model_versions(&registry).into_iter().map(|(name, at)| name + &at).collect();
    let models = format!("{},search{VERSION}", models.join(","));
    let mut campaigns: BTreeMap<&str, Vec<CampaignResult>> = BTreeMap::new();
    let is_selected =
        |grade: &str| grades.is_empty() || grades.iter().any(|selected| selected == grade);
    for bug in bugs.into_iter().filter(|bug| is_selected(bug.difficulty.name())) {
        target.injected_bugs = vec![bug.name.to_string()];
        let hash = target.fault_free(&[])?.hash;
        for base_seed in (0..base_seeds).map(|nth| options.base_seed.wrapping_add(nth)) {
            let options = SearchOptions { base_seed, ..options };
            let key = format!("{} {} {hash:016x} {models}", bug.name, options_key(options));
            if !cache.contains_key(&key) {
                let result = run_campaign(target, options, pool)?;
                if pool.stop.load(Ordering::Relaxed) {
                    let name = bug.name;
                    print_stderr(&format!(
                        "interrupted at {name}, base seed {base_seed}; rerun the command to resume"
                    ));
                    // An interrupted campaign is not cached.
                    return Err(Failure::Status(3));
                }
                print_stderr(&format!("{}, base seed {base_seed}: {result}", bug.name));
                cache.insert(key.clone(), result);
                let all: Value = cache.clone().into_iter().collect();
                write_file(&file, hadr_report::pretty(&all))?;
            }
            campaigns.entry(bug.name).or_default().push(CampaignResult::from(&cache[&key]));
        }
    }
    let rows = registry.bugs().map(|bug| Row {
        name: bug.name,
        meaning: bug.meaning,
        difficulty: bug.difficulty.name(),
    });
    Ok(table(&rows.collect::<Vec<_>>(), &campaigns))
}

/// The options as they appear in a cache key. Changing this text discards stored results.
fn options_key(options: SearchOptions<'_>) -> String {
    let SearchOptions { base_seed, runs, batch_runs, guided, first, sweep, also } = options;
    format!(
        "Manner {{ root: {base_seed}, runs: {runs}, leg_runs: {batch_runs}, guided: {guided}, \
         first: {first}, sweep: {sweep:?}, also: {also:?} }}"
    )
}

/// Reads the cached results of earlier campaigns.
fn read(file: &Path) -> BTreeMap<String, Value> {
    let text = Disk.read(&file.to_string_lossy()).unwrap_or_default();
    serde_json::from_slice(&text).unwrap_or_default()
}

fn run_campaign(
    target: &FuzzTarget,
    options: SearchOptions<'_>,
    pool: &Pool<'_>,
) -> Result<Value, Failure> {
    let findings = target.search(options, pool)?.findings();
    let Some((found, group)) = findings.first() else { return Ok(json!({ "runs": options.runs })) };
    let stored = target.store(found, &group.cause, pool)?;
    let file = stored.path.file_name().unwrap_or_default().to_string_lossy();
    if let Some(both) = &stored.coincidence {
        return Ok(json!({ "runs": found.run, "file": file, "missed": coincidence(both) }));
    }
    Ok(json!({
        "file": file,
        "runs": found.run,
        "events": found.events,
        "property": found.violation.property,
        "faults": stored.shrunk.case.plan.len(),
    }))
}
