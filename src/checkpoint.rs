//! Saves finished runs so that an interrupted campaign can resume.
//!
//! The checkpoint is an append-only file with one line per run. A torn last line is discarded, and
//! the file is removed when the campaign completes.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock, PoisonError};

use hadr_campaign::shard::ShardIndex;
use hadr_core::engine::digest::hash;
use hadr_scenario::Scenario;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::Error;

/// Runs by cell and seed.
pub(crate) struct Checkpoint<T> {
    path: PathBuf,
    header: String,
    finished: BTreeMap<(usize, u64), T>,
    /// The length of the file's valid prefix.
    valid_bytes: usize,
    file: OnceLock<Mutex<File>>,
}

impl<T: Clone + Serialize + DeserializeOwned> Checkpoint<T> {
    /// Loads the checkpoint in `folder` if the same campaign and executable wrote it.
    pub(crate) fn open(folder: &Path, part: ShardIndex, campaign: &str) -> Checkpoint<T> {
        let path = path(folder, part);
        let program = std::env::current_exe().and_then(std::fs::read).unwrap_or_default();
        let header = format!("[{},{}]\n", hash(campaign.as_bytes()), hash(&program));
        let text = std::fs::read(&path).unwrap_or_default();
        let is_end = |byte: &u8| *byte == b'\n';
        let last_end =
            text.iter().rposition(is_end).filter(|_| text.starts_with(header.as_bytes()));
        let valid_bytes = last_end.map_or(0, |at| at + 1);
        let lines = text[..valid_bytes].split(is_end).skip(1);
        let finished =
            BTreeMap::from_iter(lines.filter_map(|line| serde_json::from_slice(line).ok()));
        Checkpoint { path, header, finished, valid_bytes, file: OnceLock::new() }
    }

    /// Opens the file for writing. Called after validation, so that bad input leaves no files.
    pub(crate) fn begin(&self) -> Result<(), Error> {
        if self.file.get().is_none() {
            let file = self.append().map_err(|error| Error::write(&self.path, error))?;
            self.file.get_or_init(|| Mutex::new(file));
        }
        Ok(())
    }

    /// The number of runs that an earlier campaign saved.
    pub(crate) fn resumed_runs(&self) -> usize {
        self.finished.len()
    }

    /// The run, if it was finished before.
    pub(crate) fn finished(&self, key: (usize, u64)) -> Option<T> {
        self.finished.get(&key).cloned()
    }

    /// Appends a finished run.
    pub(crate) fn save(&self, key: (usize, u64), run: &T) {
        if let (Some(file), Ok(line)) = (self.file.get(), serde_json::to_string(&(key, run))) {
            let mut file = file.lock().unwrap_or_else(PoisonError::into_inner);
            // After a failed write, resuming repeats the run.
            let _ignored = file.write_all((line + "\n").as_bytes());
        }
    }

    fn append(&self) -> io::Result<File> {
        self.path.parent().map(std::fs::create_dir_all).transpose()?;
        let mut file = OpenOptions::new().create(true).append(true).open(&self.path)?;
        file.set_len(self.valid_bytes as u64)?;
        if self.valid_bytes == 0 {
            file.write_all(self.header.as_bytes())?;
        }
        Ok(file)
    }
}

/// Hashes what a run's result depends on besides its seed. This includes objectives, which are
/// evaluated per run.
pub(crate) fn input_hash(scenario: &Scenario) -> u64 {
    let objectives = Vec::from_iter(scenario.objectives.iter().map(|objective| &objective.text));
    hash(format!("{} {objectives:?}", scenario.hash).as_bytes())
}

fn path(folder: &Path, part: ShardIndex) -> PathBuf {
    folder.join(match part {
        ShardIndex::WHOLE => "finished.jsonl".to_string(),
        ShardIndex { nth, of } => format!("finished-{}-of-{of}.jsonl", nth + 1),
    })
}

/// Removes the checkpoint once the campaign's results are written.
pub(crate) fn remove(folder: &Path, part: ShardIndex) {
    let _ignored = std::fs::remove_file(path(folder, part));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checkpoint_ignores_torn_lines_and_other_campaigns() {
        let folder = tempfile::tempdir().unwrap();
        let open = |part, campaign| Checkpoint::<u8>::open(folder.path(), part, campaign);
        let first = open(ShardIndex::WHOLE, "one");
        assert!(first.begin().is_ok());
        first.save((0, 1), &7);
        OpenOptions::new().append(true).open(first.path).unwrap().write_all(b"[[0,2],").unwrap();
        let second = open(ShardIndex::WHOLE, "one");
        assert!(second.begin().is_ok());
        second.save((0, 3), &9);
        assert_eq!(
            Vec::from_iter(open(ShardIndex::WHOLE, "one").finished),
            [((0, 1), 7), ((0, 3), 9)]
        );
        assert!(open(ShardIndex::WHOLE, "other").finished.is_empty());
        assert!(open(ShardIndex { nth: 0, of: 2 }, "one").finished.is_empty());
    }
}
