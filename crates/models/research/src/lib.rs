//! Hypothetical designs: replacements for one HDFS role each, which no Hadoop release has.
//!
//! docs/guides/research-designs.md compares them with QJM and ZKFC.

mod byzantine;
pub mod cache_journal;
mod journal;
pub mod pbft;
pub mod predictor;
pub mod raft_zookeeper;
pub mod stateless;
