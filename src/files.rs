//! Reads input files from disk or from the built-in scenarios, and writes files atomically.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use hadr_scenario::FileReader;
use serde_json::Value;

use crate::{Error, builtin};

/// The size limit for input files (256 MiB).
const FILE_BYTES_MAX: u64 = 256 << 20;

/// Reads from disk, except that `builtin/` paths are embedded in the binary.
pub(crate) struct Disk;

impl FileReader for Disk {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        if let Some(content) = builtin::read(path) {
            return Ok(content.as_bytes().to_vec());
        }
        let found =
            std::fs::metadata(path).map_err(|error| match path.starts_with("builtin/") {
                true => "no such built-in file; see `hadr list scenarios`".to_string(),
                false => error.to_string(),
            })?;
        if found.is_dir() {
            return Err("expected a file, but this is a folder".to_string());
        }
        if FILE_BYTES_MAX < found.len() {
            return Err(format!(
                "the file has {} bytes; the limit is {FILE_BYTES_MAX}",
                found.len()
            ));
        }
        std::fs::read(path).map_err(|error| error.to_string())
    }
}

pub(crate) fn read_json(file: &str) -> Result<Value, Error> {
    let bad = |reason: &str| Error::InvalidInput(format!("{file}: {reason}"));
    let bytes = Disk.read(file).map_err(|reason| bad(&reason))?;
    serde_json::from_slice(&bytes).map_err(|error| bad(&error.to_string()))
}

pub(crate) fn make_folder(path: &Path) -> Result<(), Error> {
    std::fs::create_dir_all(path).map_err(|error| Error::write(path, error))
}

/// Writes a file atomically.
pub(crate) fn write_file(path: &Path, content: impl AsRef<[u8]>) -> Result<(), Error> {
    write_together(&[(path.to_path_buf(), content)])
}

/// Writes all files or none, as far as the file system allows, by renaming them only once all are
/// complete.
pub(crate) fn write_together(files: &[(PathBuf, impl AsRef<[u8]>)]) -> Result<(), Error> {
    // Symbolic links, devices and pipes are written to rather than replaced.
    let (special, plain): (Vec<_>, Vec<_>) = files
        .iter()
        .partition(|(path, _)| path.symlink_metadata().is_ok_and(|metadata| !metadata.is_file()));
    let temp_path = |path: &Path| path.with_added_extension(format!("{}.part", std::process::id()));
    let write = || {
        let mut seen = BTreeSet::new();
        for (path, content) in &plain {
            path.parent().map_or(Ok(()), make_folder)?;
            std::fs::write(temp_path(path), content).map_err(|error| Error::write(path, error))?;
            if !seen.insert(temp_path(path).canonicalize().unwrap_or_else(|_| path.clone())) {
                let message = "two outputs use this path; choose a different file for each";
                return Err(Error::InvalidInput(format!("{}: {message}", path.display())));
            }
        }
        for (path, content) in &special {
            std::fs::write(path, content).map_err(|error| Error::write(path, error))?;
        }
        plain.iter().try_for_each(|(path, _)| {
            std::fs::rename(temp_path(path), path).map_err(|error| Error::write(path, error))
        })
    };
    write().inspect_err(|_| {
        for (path, _) in &plain {
            let _ignored = std::fs::remove_file(temp_path(path));
        }
    })
}

/// Writes files into a folder.
pub(crate) fn write_files(folder: &Path, files: &[(String, Vec<u8>)]) -> Result<(), Error> {
    files.iter().try_for_each(|(name, content)| write_file(&folder.join(name), content))
}
