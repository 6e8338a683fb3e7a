//! A folder of entries with a size limit, shared by any number of processes.
//!
//! Readers take no lock, because entries appear by renaming. Writers lock the usage file, which
//! holds an upper bound on the size of all entries. The system releases a killed process's lock.
#![expect(clippy::disallowed_types, reason = "the wall clock decides only what stays cached")]

use std::fs::{self, DirBuilder, File, TryLockError};
use std::io::{self, ErrorKind, Read, Seek, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use hadr_runner::run_cache::Key;
use tempfile::Builder;

use crate::files::write_draft;

const SUFFIX: &str = ".hadr-run";
const USAGE: &str = "usage.hadr-cache";
/// The entry being written. The next writer replaces one that a killed process left.
const PARTIAL: &str = "partial.hadr-cache";

/// File systems allocate whole blocks, typically of this size.
const BLOCK_BYTES: u64 = 4_096;
const ENTRY_BYTES_MAX: u64 = 32 << 20;
/// How much is evicted when the disk is full.
const FULL_DISK_RELEASE_BYTES: u64 = 256 << 20;
/// The usage has a fixed width, so that one write replaces it.
const USAGE_DIGITS: usize = 20;
/// A suspended process may hold the lock indefinitely, so a writer waits about five seconds.
const LOCK_ATTEMPTS: u32 = 2_500;
const LOCK_RETRY: Duration = Duration::from_millis(2);

pub(super) struct CacheFolder {
    pub(super) path: PathBuf,
    pub(super) bytes_max: u64,
}

impl CacheFolder {
    pub(super) fn path_of(&self, key: Key) -> PathBuf {
        self.path.join(format!("{key}{SUFFIX}"))
    }

    /// Reads an entry and marks it as recently used.
    pub(super) fn read(&self, key: Key) -> io::Result<String> {
        let (path, mut text) = (self.path_of(key), String::new());
        reject_special_file(&path)?;
        let file = File::open(path)?;
        (&file).take(ENTRY_BYTES_MAX).read_to_string(&mut text)?;
        let _read_only = file.set_modified(SystemTime::now());
        Ok(text)
    }

    /// Stores an entry, unless it alone exceeds the limit.
    pub(super) fn write(&self, key: Key, text: &str) -> io::Result<()> {
        let bytes = (text.len() as u64).next_multiple_of(BLOCK_BYTES);
        if self.bytes_max.min(ENTRY_BYTES_MAX) < bytes {
            return Ok(());
        }
        let mut builder = DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        builder.recursive(true).create(&self.path)?;

        let mut usage = self.lock(LOCK_ATTEMPTS)?;
        let used = self.reserve(&mut usage, bytes)?;
        // A random name would let killed processes leave files that the limit does not count.
        let _absent = fs::remove_file(self.path.join(PARTIAL));
        let draft =
            write_draft(Builder::new().prefix(PARTIAL).rand_bytes(0), &self.path, text.as_bytes());
        draft.and_then(|draft| Ok(draft.persist(self.path_of(key))?)).inspect_err(|error| {
            if matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded) {
                // The report may need this disk too.
                let _ignored = self.evict_to(used.saturating_sub(FULL_DISK_RELEASE_BYTES));
            }
        })
    }

    pub(super) fn enforce_limit(&self) -> io::Result<()> {
        self.reserve(&mut self.lock(1)?, 0).map(drop)
    }

    fn lock(&self, attempts: u32) -> io::Result<File> {
        let path = self.path.join(USAGE);
        reject_special_file(&path)?;
        let file =
            File::options().read(true).write(true).create(true).truncate(false).open(path)?;
        for _ in 0..attempts {
            // On a file system without locks, the checksums still protect the results.
            let Err(TryLockError::WouldBlock) = file.try_lock() else { return Ok(file) };
            std::thread::sleep(LOCK_RETRY);
        }
        Err(io::Error::new(ErrorKind::ResourceBusy, "another process holds its lock"))
    }

    /// Makes room for `bytes` and returns the new usage.
    fn reserve(&self, usage: &mut File, bytes: u64) -> io::Result<u64> {
        let (room, mut text) = (self.bytes_max - bytes, String::new());
        let _damaged = Read::by_ref(usage).take(USAGE_DIGITS as u64).read_to_string(&mut text);
        let used = match text.parse::<u64>() {
            Ok(used) if text.len() == USAGE_DIGITS && used <= room => used,
            // Evicting a tenth more makes listing the folder rare.
            Ok(_) | Err(_) => self.evict_to(room - room / 10)?,
        };
        usage.rewind()?;
        usage.write_all(format!("{:0USAGE_DIGITS$}", used + bytes).as_bytes())?;
        Ok(used + bytes)
    }

    /// Removes the least recently used entries, and returns the size of the others.
    fn evict_to(&self, bytes: u64) -> io::Result<u64> {
        let files = self.path.read_dir()?.flatten();
        let own = files.filter(|file| file.file_name().to_str().is_some_and(is_entry_name));
        let mut entries = Vec::from_iter(own.filter_map(|file| {
            let metadata = file.metadata().ok().filter(fs::Metadata::is_file)?;
            let size = metadata.len().next_multiple_of(BLOCK_BYTES);
            Some((metadata.modified().ok(), file.file_name(), size))
        }));
        entries.sort_unstable();
        let mut used = entries.iter().map(|(.., size)| size).sum();
        for (_, name, size) in entries {
            if used <= bytes {
                break;
            }
            match fs::remove_file(self.path.join(name)) {
                Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
                Ok(()) | Err(_) => used -= size,
            }
        }
        Ok(used)
    }
}

fn is_entry_name(name: &str) -> bool {
    let key = name.strip_suffix(SUFFIX).unwrap_or_default();
    key.len() == 32 && key.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// A link could lead to one of the user's files, and opening a pipe would block.
fn reject_special_file(path: &Path) -> io::Result<()> {
    match path.symlink_metadata().is_ok_and(|metadata| !metadata.is_file()) {
        true => Err(io::Error::other(format!("{} is not a regular file", path.display()))),
        false => Ok(()),
    }
}
