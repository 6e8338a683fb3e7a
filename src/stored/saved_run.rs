//! Opens a run.json as the run that it records, or as a scenario for any command.

use clap::ValueEnum;
use hadr_report::command_line::{flag_values, unquoted};
use hadr_scenario::{Override, Request, Vocabulary};
use serde_json::Value;
use toml_edit::Array;

use super::read_result;
use super::snapshot::Snapshot;
use crate::Error;
use crate::files::{Disk, read_json};
use crate::mode::Mode;
use crate::run_spec::{RunSpec, merge_bug_names};

/// A run that `hadr run` stored.
pub(crate) struct SavedRun {
    /// Its arguments, with the stored copies of its files.
    pub(crate) which: RunSpec,
    pub(crate) digest: String,
    pub(crate) history_digest: String,
}

/// Whether the path names a saved run, as opposed to a scenario in JSON or any other file.
pub(crate) fn is_saved_run(path: &str) -> bool {
    // A stored command reads only its own copies, and those are scenarios.
    let applied = Snapshot::applied();
    let is_repeating = applied.lacks_copies || !applied.files.is_empty();
    path.ends_with(".json")
        && !is_repeating
        && read_json(path).is_ok_and(|json| json["schema"] == "hadr.run/1")
}

impl SavedRun {
    /// Returns `None` if the file is no saved run.
    pub(crate) fn read(file: &str, vocabulary: &Vocabulary) -> Result<Option<SavedRun>, Error> {
        let read = || SavedRun::of(file, &read_result(file, vocabulary)?);
        is_saved_run(file).then(read).transpose()
    }

    /// Interprets `stored`, which is the upgraded content of `file`.
    pub(crate) fn of(file: &str, stored: &Value) -> Result<SavedRun, Error> {
        let text = |field: &str| stored[field].as_str().unwrap_or_default().to_string();
        let damaged = |field: &str| {
            let reason = "is damaged; restore the file or repeat its command";
            Error::InvalidInput(format!("{file}: field \"{field}\" {reason}"))
        };
        let which = parse_command(&text("reproduce")).ok_or_else(|| damaged("reproduce"))?;
        let snapshot = Snapshot::of(file, stored)?;
        // Without any copy, the command could name this very file, and be opened without end.
        if snapshot.files.is_empty() && !snapshot.lacks_copies {
            return Err(damaged("sources"));
        }
        let which = RunSpec { snapshot, ..which };
        Ok(SavedRun { which, digest: text("digest"), history_digest: text("history_digest") })
    }

    /// The scenario with the run's disaster, overrides and injected bugs, as one TOML document. The
    /// seed, the mode and the lineage are no part of a scenario.
    pub(crate) fn scenario_text(&self, vocabulary: &Vocabulary) -> Result<String, Error> {
        let which = &self.which;
        which.snapshot.apply(|| {
            let mut sets = which.overrides(vocabulary)?;
            if !which.injected_bugs.is_empty() {
                let bugs =
                    merge_bug_names(&which.read(vocabulary)?.injected_bugs, &which.injected_bugs);
                sets.push(Override::new(&["inject_bugs"], Array::from_iter(bugs)));
            }
            let request = Request { path: &which.scenario, sets: &sets, reader: &Disk, vocabulary };
            Ok(request.resolved_toml(false)?)
        })
    }
}

/// Reads the command that a [`RunSpec`] printed.
fn parse_command(line: &str) -> Option<RunSpec> {
    let words = unquoted(line)?;
    let scenario = words.get(2).filter(|_| words[1] == "run")?.clone();
    let value = |flag| flag_values(line, flag).pop();
    let mode = value("--mode").map(|name| Mode::from_str(&name, false));
    Some(RunSpec {
        scenario,
        under: value("--under"),
        sets: flag_values(line, "--set"),
        added_faults: flag_values(line, "--add-fault"),
        injected_bugs: flag_values(line, "--inject-bug"),
        seed: value("--seed").map(|seed| seed.parse()).transpose().ok()?,
        mode: mode.transpose().ok()?.unwrap_or_default(),
        lineage: value("--lineage").map(|forks| forks.parse()).transpose().ok()?,
        ..RunSpec::default()
    })
}
