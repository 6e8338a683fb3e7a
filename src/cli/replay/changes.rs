//! Names what has changed since a result was stored.

use std::collections::BTreeSet;

use hadr_core::model::Registry;
use hadr_report::run::json::hex;
use hadr_report::versions::Versions;
use hadr_scenario::Vocabulary;
use hadr_scenario::redact::Redactor;
use hadr_scenario::syntax::resolve::resolve;
use serde_json::Value;

use crate::files::Disk;
use crate::stderr::print_stderr;
use crate::stored::snapshot::Snapshot;

/// The most files, scenarios or fields to list.
const LISTED_MAX: usize = 5;

/// Describes a scenario whose hash differs from the `scenario_hash` of a run or cell.
pub(super) fn of_scenario(name: &str, stored: &Value, now: Option<u64>) -> Option<String> {
    let before = stored.get("scenario_hash")?.as_str().unwrap_or("none");
    let now = now.map_or("none".to_string(), hex);
    (before != now).then(|| format!("scenario {name} has changed: stored hash {before}, now {now}"))
}

/// Prints the possible causes of a replay that differs.
pub(super) fn print_causes(
    stored: &Value,
    scenarios: impl IntoIterator<Item = String>,
    registry: &Registry,
) {
    let mut causes = Vec::from_iter(scenarios.into_iter().take(LISTED_MAX));
    for (name, [before, now]) in Versions::of(stored).differences(&Versions::current(registry)) {
        causes.push(format!("{name}: stored version {before}, now {now}"));
    }
    if stored.get("scenario_hash").or(stored.get("cells")).is_none() {
        causes.push("the result has no copy of its scenario, whose files may have changed".into());
    }
    if causes.is_empty() {
        print_stderr(
            "the scenario and all versions are the same: the stored file was edited, or a model \
             changed without a new version",
        );
    }
    causes.iter().for_each(|cause| print_stderr(cause));
}

/// Notes which files now differ from their stored copies, since the replay does not test them.
pub(super) fn note_edited_files(snapshot: &Snapshot, registry: &Registry) {
    let vocabulary = Vocabulary::of(registry);
    let read_all = || {
        let read = |path: &String| resolve(path, &Disk, &mut Redactor::default(), &vocabulary).ok();
        // Reading a stream such as /dev/stdin again would block.
        let paths = snapshot.files.keys().filter(|path| Disk::has_file(path));
        Vec::from_iter(paths.map(|path| (path, read(path))))
    };
    let pairs = snapshot.apply(read_all).into_iter().zip(read_all());
    let notes = pairs.filter_map(|((path, before), (_, now))| {
        let mut fields = changed_fields("", &before?, &now?);
        if LISTED_MAX < fields.len() {
            fields.splice(LISTED_MAX.., ["…".to_string()]);
        }
        (!fields.is_empty()).then(|| {
            format!("note: {path} has changed ({}); replaying the stored copy", fields.join(", "))
        })
    });
    notes.take(LISTED_MAX).for_each(|note| print_stderr(&note));
}

/// The `--set` paths at which two documents differ.
fn changed_fields(path: &str, before: &Value, now: &Value) -> Vec<String> {
    let names = [before, now].into_iter().filter_map(Value::as_object).flat_map(|of| of.keys());
    let names = BTreeSet::from_iter(names);
    match (before, now) {
        _ if before == now => Vec::new(),
        (Value::Array(before), Value::Array(now)) if before.len() == now.len() => (0..now.len())
            .flat_map(|at| changed_fields(&format!("{path}{at}."), &before[at], &now[at]))
            .collect(),
        _ if names.is_empty() => vec![path.trim_end_matches('.').to_string()],
        _ => names
            .into_iter()
            .flat_map(|name| changed_fields(&format!("{path}{name}."), &before[name], &now[name]))
            .collect(),
    }
}
