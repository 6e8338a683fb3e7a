//! One descriptor for each built-in system.

pub(crate) mod cache_journal;
pub(crate) mod dns;
pub(crate) mod elasticsearch;
pub(crate) mod etcd;
pub(crate) mod external;
pub(crate) mod hbase;
pub(crate) mod hdfs;
pub(crate) mod hiveserver2;
pub(crate) mod hms;
pub(crate) mod impala;
pub(crate) mod kafka;
pub(crate) mod keepalived;
pub(crate) mod kerberos;
pub(crate) mod kubernetes;
pub(crate) mod kudu;
pub(crate) mod pbft;
pub(crate) mod predictor;
pub(crate) mod proxy;
pub(crate) mod raft_zookeeper;
pub(crate) mod rdbms;
pub(crate) mod sites;
pub(crate) mod stateless;
pub(crate) mod workloads;
pub(crate) mod yarn;
pub(crate) mod zookeeper;
