//! Finds the copies of HDFS and of the databases, for the descriptors of those systems.

pub(crate) mod databases;
mod distcp;
pub(crate) mod hdfs;
