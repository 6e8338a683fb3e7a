//! Files: the disk, and the scenarios that come with the program.
//!
//! Here: the only reader of files.
//! Never here: what is in them.
//! Modelled on: -

use serde_json::Value;

use super::{Failure, builtin};
use crate::scenario::FileReader;

/// Larger files are a mistake, or an attack.
const FILE_BYTES_MAX: u64 = 256 << 20;

/// Reads the disk; `builtin/…` is read from the program itself.
pub(super) struct Disk;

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

/// A file of JSON, whatever it holds.
pub(super) fn read_json(file: &str) -> Result<Value, Failure> {
    let bad = |why: &str| Failure::BadInput(format!("{file}: {why}"));
    let bytes = Disk.read(file).map_err(|why| bad(&why))?;
    serde_json::from_slice(&bytes).map_err(|error| bad(&error.to_string()))
}
