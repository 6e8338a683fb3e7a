//! Reads input files from disk or from the built-in scenarios.

use hadr_scenario::FileReader;
use serde_json::Value;

use super::{Failure, builtin};

/// The size limit for input files (256 MiB).
const FILE_BYTES_MAX: u64 = 256 << 20;

/// Reads from disk, except that `builtin/` paths are embedded in the binary.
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

pub(super) fn read_json(file: &str) -> Result<Value, Failure> {
    let bad = |reason: &str| Failure::BadInput(format!("{file}: {reason}"));
    let bytes = Disk.read(file).map_err(|reason| bad(&reason))?;
    serde_json::from_slice(&bytes).map_err(|error| bad(&error.to_string()))
}
