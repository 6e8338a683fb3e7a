//! Everything that the import knows about one system is in that system's folder.
//!
//! `hadoop` reads the files of HDFS, ZooKeeper, Hive, Impala, and their databases and load
//! balancers together, because they refer to each other.

pub(crate) mod elasticsearch;
pub(crate) mod hadoop;
mod hbase;
pub(crate) mod hdfs;
pub(crate) mod hive;
pub(crate) mod impala;
pub(crate) mod kafka;
mod keepalived;
pub(crate) mod kerberos;
pub(crate) mod kubernetes;
mod proxy;
pub(crate) mod rdbms;
mod yarn;
pub(crate) mod zookeeper;

use crate::importer::Importer;

// TEMP: list `yarn::IMPORTER` and `hbase::IMPORTER` in their own descriptors, before Kafka's, and
// delete this constant and `Importer::parts`.
/// The importer for HDFS, ZooKeeper, YARN, HBase, Hive, Impala, and their databases and load
/// balancers.
pub const IMPORTER: Importer =
    Importer { parts: &[yarn::IMPORTER, hbase::IMPORTER], ..hadoop::IMPORTER };
