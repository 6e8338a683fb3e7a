//! A shared edits directory on NFS. There are no epochs, so safety depends entirely on fencing.
//!
//! Upstream: Hadoop `FileJournalManager` on a hard NFS mount (HDFSHighAvailabilityWithNFS.md). See
//! docs/systems/hdfs-nfs.md for fidelity notes.

pub mod filer;
pub mod journal;
mod mount;

pub use filer::Filer;
pub use journal::NfsJournal;
