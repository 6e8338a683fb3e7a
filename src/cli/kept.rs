//! Kept: what an interrupted campaign has finished is not run again.
//!
//! Here: the file beside a campaign's results, a line a run; it goes when the campaign is whole.
//! Never here: what a run is.
//! Modelled on: write-ahead logs: an unfinished last line is as if it had never been written.

use std::collections::BTreeMap;
use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock, PoisonError};

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::Failure;
use super::common::complain;
use crate::campaign::part::Part;
use crate::engine::digest::hash;

/// Runs by cell and seed.
pub(super) struct Kept<T> {
    path: PathBuf,
    head: String,
    known: BTreeMap<(usize, u64), T>,
    /// So much of the file stays as it is.
    good_bytes: usize,
    file: OnceLock<Mutex<File>>,
}

impl<T: Clone + Serialize + DeserializeOwned> Kept<T> {
    /// Takes over what lies in a folder, if it is of the same campaign and the same program.
    pub(super) fn open(folder: &Path, part: Part, campaign: &str) -> Kept<T> {
        let path = path(folder, part);
        let program = std::env::current_exe().and_then(std::fs::read).unwrap_or_default();
        let head = format!("[{},{}]\n", hash(campaign.as_bytes()), hash(&program));
        let text = std::fs::read(&path).unwrap_or_default();
        let is_end = |byte: &u8| *byte == b'\n';
        let last_end = text.iter().rposition(is_end).filter(|_| text.starts_with(head.as_bytes()));
        let good_bytes = last_end.map_or(0, |at| at + 1);
        let lines = text[..good_bytes].split(is_end).skip(1);
        let known = BTreeMap::from_iter(lines.filter_map(|line| serde_json::from_slice(line).ok()));
        if !known.is_empty() {
            complain(&format!(
                "resuming an interrupted campaign: {} runs already completed",
                known.len()
            ));
        }
        Kept { path, head, known, good_bytes, file: OnceLock::new() }
    }

    /// The input is good and runs begin: only now is anything written.
    pub(super) fn begin(&self) -> Result<(), Failure> {
        if self.file.get().is_none() {
            let file = self.append().map_err(|why| {
                Failure::BadInput(format!("{}: cannot be written: {why}", self.path.display()))
            })?;
            self.file.get_or_init(|| Mutex::new(file));
        }
        Ok(())
    }

    /// The run, if it was finished before.
    pub(super) fn known(&self, of: (usize, u64)) -> Option<T> {
        self.known.get(&of).cloned()
    }

    /// One more is finished.
    pub(super) fn keep(&self, of: (usize, u64), run: &T) {
        if let (Some(file), Ok(line)) = (self.file.get(), serde_json::to_string(&(of, run))) {
            let mut file = file.lock().unwrap_or_else(PoisonError::into_inner);
            let _full_disk = file.write_all((line + "\n").as_bytes()); // then it is run again
        }
    }

    fn append(&self) -> io::Result<File> {
        self.path.parent().map(std::fs::create_dir_all).transpose()?;
        let mut file = OpenOptions::new().create(true).append(true).open(&self.path)?;
        file.set_len(self.good_bytes as u64)?;
        if self.good_bytes == 0 {
            file.write_all(self.head.as_bytes())?;
        }
        Ok(file)
    }
}

fn path(folder: &Path, part: Part) -> PathBuf {
    folder.join(match part {
        Part::WHOLE => "finished.jsonl".to_string(),
        Part { nth, of } => format!("finished-{}-of-{of}.jsonl", nth + 1),
    })
}

/// The campaign's results are written.
pub(super) fn forget(folder: &Path, part: Part) {
    let _gone = std::fs::remove_file(path(folder, part));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_torn_line_goes_and_other_campaigns_and_parts_know_nothing() {
        let folder = tempfile::tempdir().unwrap();
        let open = |part, campaign| Kept::<u8>::open(folder.path(), part, campaign);
        let first = open(Part::WHOLE, "one");
        assert!(first.begin().is_ok());
        first.keep((0, 1), &7);
        OpenOptions::new().append(true).open(first.path).unwrap().write_all(b"[[0,2],").unwrap();
        let second = open(Part::WHOLE, "one");
        assert!(second.begin().is_ok());
        second.keep((0, 3), &9);
        assert_eq!(Vec::from_iter(open(Part::WHOLE, "one").known), [((0, 1), 7), ((0, 3), 9)]);
        assert!(open(Part::WHOLE, "other").known.is_empty());
        assert!(open(Part { nth: 0, of: 2 }, "one").known.is_empty());
    }
}
