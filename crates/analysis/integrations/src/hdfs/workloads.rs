//! The HDFS workloads of reproductions.

use hadr_check::{Clients, Workload};
use toml_edit::InlineTable;

const WRITES: &str = "hdfs-meta-write";
const READS: &str = "hdfs-meta-read";
const SHARED: &str = "hdfs-shared";

/// `others` use the same nameservice, and are not measured.
fn workload(nameservice: Option<&str>, measured: Clients, others: Option<Clients>) -> Workload {
    let workload = Workload::new(measured.of_group(nameservice)).watching(nameservice);
    match others {
        Some(others) => workload.and(others.of_group(nameservice)),
        None => workload,
    }
}

/// Metadata writes and some reads.
pub(crate) fn writers(nameservice: Option<&str>) -> Workload {
    let reads = Clients::at_rate(READS, 2, "10/s");
    workload(nameservice, Clients::at_rate(WRITES, 4, "20/s"), Some(reads))
}

/// Reads with very few writes, because a write would reveal the failover to the old active.
pub(crate) fn readers(nameservice: Option<&str>) -> Workload {
    let writes = Clients::at_rate(WRITES, 1, "1/100s");
    workload(nameservice, Clients::at_rate(READS, 2, "10/s"), Some(writes))
}

/// Every write comes from a new client.
pub(crate) fn new_clients(nameservice: Option<&str>) -> Workload {
    workload(nameservice, Clients::at_rate(WRITES, 4, "5/s").with("fresh", true), None)
}

/// One client creates and deletes files, and new clients look them up.
pub(crate) fn shared_files(nameservice: Option<&str>) -> Workload {
    let mix = InlineTable::from_iter([("getFileInfo", 1)]);
    let lookups = Clients::at_rate(SHARED, 4, "5/s").with("fresh", true).with("mix", mix);
    workload(nameservice, Clients::paced(SHARED, 1, "1s"), Some(lookups))
}

/// File writes with data.
pub(crate) fn file_writers(nameservice: Option<&str>) -> Workload {
    workload(nameservice, Clients::paced("hdfs-write", 6, "1s"), None)
}

/// Records flushed to open files.
pub(crate) fn stream_writers(nameservice: Option<&str>) -> Workload {
    workload(nameservice, Clients::paced("hdfs-stream", 6, "1s"), None)
}
