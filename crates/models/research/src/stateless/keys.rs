//! The keys of `[config.stateless]`. Their defaults are assumptions.

use hadr_core::engine::SimDuration;
use hadr_core::key_table;
use hadr_hdfs::keys::HADOOP_3_4;

key_table! {
    /// Time after which a stateless NameNode repeats a request on another etcd member
    /// (milliseconds).
    REQUEST_TIMEOUT: SimDuration {
        name: "hadr.stateless.request-timeout",
        unit: Millis,
        zero: Refused,
        default: &[(HADOOP_3_4, SimDuration::from_millis(500))],
        sweep: (SimDuration::from_millis(100), SimDuration::from_secs(5)),
        mechanism: "stateless/store",
    }
    /// Time for which a call waits for etcd before its NameNode stops serving (milliseconds).
    STORE_TIMEOUT: SimDuration {
        name: "hadr.stateless.store-timeout",
        unit: Millis,
        zero: Refused,
        default: &[(HADOOP_3_4, SimDuration::from_secs(10))],
        sweep: (SimDuration::from_secs(1), SimDuration::from_secs(60)),
        mechanism: "stateless/store",
    }
}
