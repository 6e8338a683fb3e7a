//! Models of client libraries, embedded in the processes that use them.
//!
//! Each adds exactly upstream's timeouts and retries on top of the simulated sockets: Hadoop
//! `ipc.Client`, ZooKeeper `ClientCnxn`, HikariCP, `RetryingMetaStoreClient` and Kudu's client.

pub mod hadoop_ipc;
pub mod hadoop_ipc_keys;
pub mod resolver;
pub mod retry;
pub mod selector;
