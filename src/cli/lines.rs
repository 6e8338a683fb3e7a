//! Lines: where in somebody's own files a finding is shown to them.
//!
//! Here: the line of a role that was struck, of a value that was changed, of a stored finding.
//! Never here: the forms in which it is told (`report::told`).
//! Modelled on: annotations of a pull request, which show only beside a line of it.

use std::path::Path;

use super::files::Disk;
use crate::scenario::{FileReader, Said, Spot, Vocabulary, load};

/// A file, and a line of it from 1.
pub(super) type Line = (String, usize);

/// What stands in a scenario and in what it includes, as far as that is on the disk.
fn said_in(file: &str, words: &Vocabulary) -> Vec<Said> {
    let loaded = load(file, &[], &Disk, words);
    let mut said = loaded.map(|loaded| loaded.said).unwrap_or_default();
    said.retain(|said| said.counts && Path::new(&said.at.file).is_file());
    said
}

fn or_the_top(said: Option<&Said>, file: &str) -> Line {
    said.map_or((file.to_string(), 1), |said| (said.at.file.clone(), said.at.line))
}

/// Where the first of some roles is placed that the files place.
pub(super) fn of_roles(roles: &[&str], file: &str, words: &Vocabulary) -> Line {
    let said = said_in(file, words);
    or_the_top(roles.iter().find_map(|role| said.iter().find(|said| said.key == *role)), file)
}

/// The first that says something else than the baseline did.
pub(super) fn of_change(file: &str, baseline: &str, words: &Vocabulary) -> Line {
    let before = said_in(baseline, words);
    let is_new =
        |now: &&Said| !before.iter().any(|was| (&was.key, &was.value) == (&now.key, &now.value));
    or_the_top(said_in(file, words).iter().filter(is_new).min_by_key(|said| &said.at), file)
}

/// Where the file of a finding tells of it.
pub(super) fn of_finding(file: &str) -> usize {
    let bytes = Disk.read(file).unwrap_or_default();
    let at = String::from_utf8_lossy(&bytes).lines().position(|line| line.trim() == "[finding]");
    at.map_or(1, |at| at + 1)
}

/// A spot; for one in `--set` or in a built-in file, the top of the scenario.
pub(super) fn on_disk(at: Spot, scenario: &str) -> Option<Spot> {
    let top = Spot { file: scenario.to_string(), line: 1, column: 1, width: 1 };
    [at, top].into_iter().find(|spot| Path::new(&spot.file).is_file())
}
