//! Finds the copies of HDFS, Kafka and the databases, for the descriptors of those systems.

pub(crate) mod databases;
mod distcp;
pub(crate) mod hdfs;
pub(crate) mod mirrors;
