//! Finds the source line to annotate for a finding.
//!
//! A pull request shows annotations only on its own files, so locations must be on disk.

use std::path::Path;

use hadr_scenario::{FileReader, RawSetting, SourceSpan, Vocabulary, load};

use crate::files::Disk;

/// A file and a line number, starting at 1.
pub(super) type Line = (String, usize);

/// The effective settings from a scenario and its includes, limited to files on disk.
fn settings_in(file: &str, vocabulary: &Vocabulary) -> Vec<RawSetting> {
    let loaded = load(file, &[], &Disk, vocabulary);
    let mut raw = loaded.map(|loaded| loaded.said).unwrap_or_default();
    raw.retain(|raw| raw.counts && Path::new(&raw.at.file).is_file());
    raw
}

fn or_first_line(raw: Option<&RawSetting>, file: &str) -> Line {
    raw.map_or((file.to_string(), 1), |raw| (raw.at.file.clone(), raw.at.line))
}

/// The line that places the first of `roles` found in the files.
pub(super) fn of_roles(roles: &[&str], file: &str, vocabulary: &Vocabulary) -> Line {
    let raw = settings_in(file, vocabulary);
    or_first_line(roles.iter().find_map(|role| raw.iter().find(|raw| raw.key == *role)), file)
}

/// The first line whose setting differs from the baseline.
pub(super) fn of_change(file: &str, baseline: &str, vocabulary: &Vocabulary) -> Line {
    let before = settings_in(baseline, vocabulary);
    let is_new = |now: &&RawSetting| {
        !before.iter().any(|was| (&was.key, &was.value) == (&now.key, &now.value))
    };
    or_first_line(
        settings_in(file, vocabulary).iter().filter(is_new).min_by_key(|raw| &raw.at),
        file,
    )
}

/// The line of the `[finding]` table.
pub(super) fn of_finding(file: &str) -> usize {
    let bytes = Disk.read(file).unwrap_or_default();
    let at = String::from_utf8_lossy(&bytes).lines().position(|line| line.trim() == "[finding]");
    at.map_or(1, |at| at + 1)
}

/// Replaces a location in `--set` or a built-in file with the scenario's first line.
pub(super) fn on_disk(at: SourceSpan, scenario: &str) -> Option<SourceSpan> {
    let top = SourceSpan { file: scenario.to_string(), line: 1, column: 1, width: 1 };
    [at, top].into_iter().find(|span| Path::new(&span.file).is_file())
}
