//! HDFS's algorithms as pure state machines: the quorum journal and the NameNode.

pub mod namenode;
pub mod qjm;
