//! Keeps a command from overwriting its own input.
//!
//! The CLI reserves its output files before it reads anything. Reading one of them then fails,
//! whether it is reached through an argument, an include or a symbolic link.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};

const CONFLICT: &str = "an output would overwrite this input; choose another path for the output";

/// The outputs that already exist, by canonical path, and whether each was requested as an input.
fn reserved() -> MutexGuard<'static, BTreeMap<PathBuf, bool>> {
    static RESERVED: Mutex<BTreeMap<PathBuf, bool>> = Mutex::new(BTreeMap::new());
    RESERVED.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(crate) fn reserve(output: &Path) {
    if let Some(path) = output.canonicalize().ok().filter(|path| path.is_file()) {
        reserved().entry(path).or_default();
    }
}

pub(super) fn check_read(input: &Path) -> Result<(), String> {
    let path = input.canonicalize().unwrap_or_default();
    reserved().get_mut(&path).map_or(Ok(()), |is_input| {
        *is_input = true;
        Err(CONFLICT.to_string())
    })
}

/// Covers readers that tolerate an unreadable file, such as an XML include with a fallback.
pub(super) fn check_write(output: &Path) -> Result<(), String> {
    match reserved().get(&output.canonicalize().unwrap_or_default()) {
        Some(true) => Err(format!("{}: {CONFLICT}", output.display())),
        Some(false) | None => Ok(()),
    }
}
