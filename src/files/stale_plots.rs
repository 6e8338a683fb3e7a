//! Finds the plots of the result that a new one replaces.
//!
//! Their names are derived from the earlier result's data, so the user's own files are never among
//! them.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::report::plots::file_stem;

/// The plots in `folder` that belong to an earlier result of the command that writes `files`, and
/// that it does not replace.
pub(super) fn find(folder: &Path, files: &[(String, Vec<u8>)]) -> Vec<PathBuf> {
    let writes = |name: &str| files.iter().any(|(written, _)| written == name);
    let read = |name: &str| {
        let path = Some(folder.join(name)).filter(|path| path.is_file());
        path.and_then(|path| std::fs::read(path).ok()).unwrap_or_default()
    };
    let json = |name: &str| serde_json::from_slice::<Value>(&read(name)).unwrap_or_default();
    let (subfolder, stems) = if writes("manifest.json") && writes("report.html") {
        ("plots/", of_comparison(&json("summary.json")))
    } else if writes("validation.json") {
        ("plots/", of_validation(&json("validation.json")))
    } else if writes("summary.csv") || writes("runs.csv") && !writes("summary.json") {
        ("", of_sweep(&read("runs.csv")))
    } else {
        return Vec::new();
    };
    let names = stems.iter().map(|stem| format!("{subfolder}{}.svg", file_stem(stem)));
    let stale = names.filter(|name| !writes(name) && folder.join(name).is_file());
    stale.map(|name| folder.join(name)).collect()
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
