//! Finds the files of a replaced result that the new one does not overwrite.
//!
//! Their names are derived from the earlier result's data, so the user's own files are never among
//! them.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use hadr_report::plan;
use hadr_report::plots::file_stem;
use serde_json::Value;

use super::authorship::Kind;

/// The files in `folder` that belong to the result that `files` replaces, and are not among them.
pub(super) fn find(folder: &Path, files: &[(String, Vec<u8>)]) -> Vec<(PathBuf, Kind)> {
    let writes = |name: &str| files.iter().any(|(written, _)| written == name);
    let read = |name: &str| {
        let path = Some(folder.join(name)).filter(|path| path.is_file());
        path.and_then(|path| std::fs::read(path).ok()).unwrap_or_default()
    };
    let json = |name: &str| serde_json::from_slice::<Value>(&read(name)).unwrap_or_default();
    let plots = |subfolder: &'static str, stems: BTreeSet<String>| {
        let name = move |stem: String| format!("{subfolder}{}.svg", file_stem(&stem));
        stems.into_iter().map(move |stem| (name(stem), Kind::Plot))
    };

    let mut earlier = Vec::new();
    if writes("validation.json") {
        earlier.extend(plots("plots/", of_validation(&json("validation.json"))));
    }
    if writes(plan::JSON_FILE) {
        earlier.extend(of_plan(&json(plan::JSON_FILE)).map(|path| (path, Kind::PlannedScenario)));
    }
    // Comparisons and sweeps share this file, so each can replace the other.
    if writes("runs.csv") {
        let summary = json("summary.json");
        if summary["schema"] == "hadr.compare/1" {
            earlier.extend(plots("plots/", of_comparison(&summary)));
            // The page of an assessment or a plan has the same name.
            let has_page =
                !["assessment.json", plan::JSON_FILE].iter().any(|it| folder.join(it).exists());
            earlier.extend(has_page.then(|| ("report.html".to_string(), Kind::Html)));
        } else {
            earlier.extend(plots("", of_sweep(&read("runs.csv"))));
            earlier.push(("summary.csv".to_string(), Kind::Csv));
        }
    }

    let stale = earlier.into_iter().filter(|(name, _)| !writes(name));
    stale.map(|(name, kind)| (folder.join(name), kind)).filter(|(path, _)| path.is_file()).collect()
}

fn of_comparison(summary: &Value) -> BTreeSet<String> {
    let mut stems = BTreeSet::new();
    for cell in summary["cells"].as_array().into_iter().flatten() {
        let disaster = cell["disaster"].as_str().unwrap_or_default();
        for (service, _) in cell["services"].as_object().into_iter().flatten() {
            stems.extend(["rto", "phases"].map(|kind| format!("{kind}-{service}-{disaster}")));
        }
    }
    stems
}

fn of_plan(document: &Value) -> impl Iterator<Item = String> + use<> {
    let plans = ["plan", "closest_plan"].map(|field| document[field]["applications"].as_array());
    let stems = plans.into_iter().flatten().flatten().filter_map(|it| it["scenario"].as_str());
    Vec::from_iter(stems.filter(|stem| !stem.contains(['/', '\\'])).map(plan::scenario_path))
        .into_iter()
}

fn of_validation(validation: &Value) -> BTreeSet<String> {
    let experiments = validation["experiments"].as_array().into_iter().flatten();
    experiments.filter_map(|experiment| Some(experiment["name"].as_str()?.to_string())).collect()
}

fn of_sweep(runs: &[u8]) -> BTreeSet<String> {
    const SERVICE_COLUMN: usize = 3;
    let mut stems = BTreeSet::new();
    for row in csv::Reader::from_reader(runs).into_records().flatten() {
        let service = row.get(SERVICE_COLUMN).unwrap_or_default();
        stems.extend([format!("rto-{service}"), format!("rpo-{service}"), "failovers".into()]);
    }
    stems
}
