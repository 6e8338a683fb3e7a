//! Plants: how soon a search finds each historic bug.
//!
//! Here: every plant under several roots, one line a search, gone on from after an interruption.
//! Never here: the search itself.
//! Modelled on: mutation testing; TigerBeetle's canary, a fuzzer that must fail.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::Ordering;

use serde_json::{Value, json};

use super::super::common::{complain, write_file};
use super::super::{Failure, compare::models, files::Disk};
use super::design::{Design, Manner};
use crate::campaign::fuzz::VERSION;
use crate::campaign::pool::Pool;
use crate::report::fuzz_text::coincidence;
use crate::report::plants_table::{Hunt, Row, table};
use crate::scenario::FileReader;

/// Searches for each plant whose name begins with one of these words, if it has one of these
/// grades of difficulty or none is asked for.
pub(super) fn score(
    design: &mut Design,
    (words, grades, roots): (&[String], &[String], u64),
    how: Manner<'_>,
    pool: &Pool<'_>,
) -> Result<String, Failure> {
    let wanted = |name: &str| words.iter().any(|word| name.starts_with(word.as_str()));
    let registry = design.registry.clone();
    let plants: Vec<_> = registry.plants().filter(|plant| wanted(plant.name)).collect();
    if plants.is_empty() {
        let why = format!("--score {}: no bug name matches; see `hadr list bugs`", words.join(","));
        return Err(Failure::BadInput(why));
    }
    let file = design.folder.join("plants.json");
    let mut known = read(&file);
    // What other models or another search have found says nothing of these.
    let models: Vec<_> = models(&registry).into_iter().map(|(name, at)| name + &at).collect();
    let models = format!("{},search{VERSION}", models.join(","));
    let mut hunts: BTreeMap<&str, Vec<Hunt>> = BTreeMap::new();
    let is_asked = |grade: &str| grades.is_empty() || grades.iter().any(|asked| asked == grade);
    for plant in plants.into_iter().filter(|plant| is_asked(plant.difficulty.name())) {
        design.plants = vec![plant.name.to_string()];
        let hash = design.calm(&[])?.hash;
        for root in (0..roots).map(|nth| how.root.wrapping_add(nth)) {
            let key = format!("{} {:?} {hash:016x} {models}", plant.name, Manner { root, ..how });
            if !known.contains_key(&key) {
                let hunt = hunt(design, Manner { root, ..how }, pool)?;
                if pool.stop.load(Ordering::Relaxed) {
                    let name = plant.name;
                    complain(&format!(
                        "interrupted at {name}, base seed {root}; rerun the command to resume"
                    ));
                    return Err(Failure::Status(3)); // it says nothing of the plant
                }
                complain(&format!("{}, base seed {root}: {hunt}", plant.name));
                known.insert(key.clone(), hunt);
                let all: Value = known.clone().into_iter().collect();
                write_file(&file, crate::report::pretty(&all))?;
            }
            hunts.entry(plant.name).or_default().push(Hunt::from(&known[&key]));
        }
    }
    let rows = registry.plants().map(|plant| Row {
        name: plant.name,
        meaning: plant.meaning,
        difficulty: plant.difficulty.name(),
    });
    Ok(table(&rows.collect::<Vec<_>>(), &hunts))
}

/// What earlier searches left behind.
fn read(file: &Path) -> BTreeMap<String, Value> {
    let text = Disk.read(&file.to_string_lossy()).unwrap_or_default();
    serde_json::from_slice(&text).unwrap_or_default()
}

fn hunt(design: &Design, how: Manner<'_>, pool: &Pool<'_>) -> Result<Value, Failure> {
    let searched = design.search(how, pool)?;
    let Some(found) = searched.found.first() else { return Ok(json!({ "runs": how.runs })) };
    let stored = design.store(found, pool)?;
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
