//! Gives stored results the meaning of the built-in design `hms-on-kudu` that they used.
//!
//! In release 0.1.0 it was a relational database without transactions, which is now
//! `hms-autocommit`. Releases up to 0.4.0 fell back to that first meaning for input that was
//! invalid with Kudu. They stored each affected file with both meanings, but not which one applied.

use serde_json::Value;

use crate::command::Command;

/// Follows the path of a file in `sources` that has the first meaning.
const FIRST_SUFFIX: &str = " (release 0.1.0)";

/// How a stored design loads.
pub struct Fit {
    /// The scenario's hash.
    pub hash: u64,
    /// Whether each of the stored disasters applies to the design.
    pub disasters: Vec<bool>,
}

/// Loads the design at a path of the given `sources`, with the given `--set` arguments. Returns
/// `None` if that is not a valid design.
pub type Probe<'a> = &'a dyn Fn(&Value, &str, &[String]) -> Option<Fit>;

/// Leaves one copy of each file in `sources`, with the meaning that the command used.
pub(crate) fn choose_meanings(sources: &mut Value, command: &Command, probe: Probe<'_>) {
    let Some(Value::Object(files)) = sources.get_mut("files") else { return };
    let names = Vec::from_iter(files.keys().cloned());
    let mut with_two_meanings = Vec::new();
    for name in &names {
        if let Some(path) = name.strip_suffix(FIRST_SUFFIX) {
            with_two_meanings.extend(files.remove(name).map(|first| (path, first)));
        }
    }

    let present = sources.clone();
    for (path, first_copy) in with_two_meanings {
        let fit = |sources: &Value, path: &str| probe(sources, path, &overrides(command, path));
        let mut candidate = sources.clone();
        candidate["files"][path] = first_copy;
        let Some(first) = fit(&candidate, path) else { continue };

        // A comparison that also had the successor kept Kudu, so that its designs differed.
        let is_compared = || {
            let mut designs = names.iter().filter_map(|other| fit(&present, other));
            designs.any(|design| design.hash == first.hash)
        };
        if fit(&present, path).is_none_or(|kudu| needs_first(&kudu, &first) && !is_compared()) {
            *sources = candidate;
        }
    }
}

/// The overrides of the file at `path`. The first point of a sweep stands for all of them.
fn overrides(command: &Command, path: &str) -> Vec<String> {
    if command.values("--baseline").any(|baseline| baseline == path) {
        return Vec::new();
    }
    let first_point = command.values("--over").filter_map(|axis| axis.split(',').next());
    command.values("--set").chain(first_point).map(str::to_string).collect()
}

/// Whether some disasters apply only to the first meaning, and none only to Kudu.
fn needs_first(kudu: &Fit, first: &Fit) -> bool {
    let applies = Vec::from_iter(kudu.disasters.iter().zip(&first.disasters));
    applies.contains(&(&false, &true)) && !applies.contains(&(&true, &false))
}

/// The file to read in place of `path` for a finding that does not load. A finding includes its
/// design by name, so it may have been made with the first meaning.
pub fn path_for_finding(path: &str) -> String {
    match path.strip_suffix("hms-on-kudu.toml") {
        Some(folder) if folder.is_empty() || folder.ends_with('/') => {
            format!("{folder}hms-autocommit.toml")
        }
        _ => path.to_string(),
    }
}
