//! HDFS NameNode logic as pure state machines, without I/O, locks, timers or randomness.
//!
//! Upstream: Hadoop `namenode` (3.4.1). See docs/systems/hdfs-namenode.md for fidelity notes.

pub mod blocks;
pub mod bugs;
pub mod checkpoint;
pub mod edit;
pub mod edit_log;
pub mod file_blocks;
pub mod image;
pub mod journal_set;
pub(crate) mod known_lengths;
pub mod leases;
pub mod namespace;
pub mod retry_cache;
pub mod rules;
pub mod safe_mode;
pub mod shared_map;
pub mod snapshots;
pub mod tailer;
pub mod transition;
pub mod trash;
