//! Saves finished runs so that an interrupted campaign can resume.
//!
//! The checkpoint is an append-only file with one line per run; torn lines are ignored. Its name
//! identifies the campaign and the executable, so campaigns can share a folder. It is locked while
//! in use and removed when its campaign completes.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{File, OpenOptions, TryLockError};
use std::io::{self, BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use hadr_campaign::SavedRuns;
use hadr_campaign::shard::ShardIndex;
use hadr_core::engine::digest::hash;
use hadr_runner::Record;
use hadr_scenario::Scenario;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::Error;
use crate::program_hash::program_hash;

/// Runs by cell and seed.
pub(crate) struct Checkpoint<T> {
    finished: BTreeMap<(usize, u64), T>,
    pub(crate) file: Arc<CheckpointFile>,
}

/// Holds the lock until the campaign's results are written.
pub(crate) struct CheckpointFile {
    path: PathBuf,
    writer: OnceLock<Mutex<File>>,
    /// Saved runs that this campaign has not requested.
    unused: Mutex<BTreeSet<(usize, u64)>>,
}

impl<T: Clone + Serialize + DeserializeOwned> Checkpoint<T> {
    /// Loads the checkpoint that the same campaign and executable wrote in `folder`, if any.
    pub(crate) fn open(folder: &Path, part: ShardIndex, campaign: &str) -> Checkpoint<T> {
        let campaign = hash(format!("{campaign} {}/{}", part.nth, part.of).as_bytes());
        let program = program_hash().unwrap_or_default() >> 32;
        let path = folder.join(format!("finished-{campaign:016x}-{program:08x}.jsonl"));
        let lines =
            File::open(&path).into_iter().flat_map(|file| BufReader::new(file).split(b'\n'));
        let runs =
            lines.map_while(Result::ok).filter_map(|line| serde_json::from_slice(&line).ok());
        let finished = BTreeMap::from_iter(runs);
        let unused = Mutex::new(finished.keys().copied().collect());
        let file = Arc::new(CheckpointFile { path, writer: OnceLock::new(), unused });
        Checkpoint { finished, file }
    }

    /// Opens the file for writing. Called after validation, so that bad input leaves no files.
    pub(crate) fn begin(&self) -> Result<(), Error> {
        let CheckpointFile { path, writer, .. } = &*self.file;
        if writer.get().is_none() {
            let file = append(path).map_err(|error| Error::write(path, error))?;
            writer.get_or_init(|| Mutex::new(file));
        }
        Ok(())
    }

    /// The number of runs that an earlier campaign saved.
    pub(crate) fn resumed_runs(&self) -> usize {
        self.finished.len()
    }

    /// The run, if it was finished before.
    pub(crate) fn finished(&self, key: (usize, u64)) -> Option<T> {
        lock(&self.file.unused).remove(&key);
        self.finished.get(&key).cloned()
    }

    /// Appends a finished run.
    pub(crate) fn save(&self, key: (usize, u64), run: &T) {
        if let (Some(file), Ok(line)) = (self.file.writer.get(), serde_json::to_string(&(key, run)))
        {
            // After a failed write, resuming repeats the run.
            let _ignored = lock(file).write_all((line + "\n").as_bytes());
        }
    }
}

impl SavedRuns for Checkpoint<Record> {
    fn get(&self, cell: usize, seed: u64) -> Option<Record> {
        self.finished((cell, seed))
    }

    fn put(&self, cell: usize, seed: u64, record: &Record) {
        self.save((cell, seed), &record.clone().without_timeline());
    }
}

impl CheckpointFile {
    /// Removes the file, unless it also holds runs of a comparison with more or other seeds.
    pub(crate) fn remove(&self) {
        if lock(&self.unused).is_empty() {
            let _ignored = std::fs::remove_file(&self.path);
        }
    }

    /// A checkpoint that another executable wrote for this campaign.
    pub(crate) fn of_other_build(&self) -> Option<PathBuf> {
        let (campaign, _) = self.path.file_name()?.to_str()?.rsplit_once('-')?;
        let entries = self.path.parent()?.read_dir().ok()?.flatten();
        let entries =
            entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(campaign));
        entries.map(|entry| entry.path()).filter(|path| *path != self.path).min()
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn append(path: &Path) -> io::Result<File> {
    path.parent().map(std::fs::create_dir_all).transpose()?;
    let mut file = OpenOptions::new().create(true).read(true).append(true).open(path)?;
    // A file system without locks is safe too: both processes would save identical runs.
    if let Err(TryLockError::WouldBlock) = file.try_lock() {
        let reason = "another process is running this campaign; wait for it or use another folder";
        return Err(io::Error::new(io::ErrorKind::ResourceBusy, reason));
    }
    // Ends a line that an interruption has torn.
    file.write_all(b"\n")?;
    Ok(file)
}

/// Hashes what a run's result depends on besides its seed. This includes objectives, which are
/// evaluated per run.
pub(crate) fn input_hash(scenario: &Scenario) -> u64 {
    let objectives = Vec::from_iter(scenario.objectives.iter().map(|objective| &objective.text));
    hash(format!("{} {objectives:?}", scenario.hash).as_bytes())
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
        lock(first.file.writer.get().unwrap()).write_all(b"[[0,2],").unwrap();
        drop(first);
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
