//! Safety properties of replicated logs, from Raft, ZAB and the quorum journal. One property per
//! module.

pub mod applied_survives;
pub mod committed_survives;
pub mod complete;
pub mod confirmed_is_durable;
pub mod fenced_copy;
pub mod ids_unique;
pub mod matching;
pub mod monotone_terms;
pub mod one_writer;
mod positions;
pub mod promises;
