//! Keys of the NameNode's heap model. The defaults are assumptions.

use hadr_core::engine::config::Millionths;
use hadr_core::key_table;

use super::HADOOP_3_4;

key_table! {
    /// Maximum size of the NameNode's heap, as in -Xmx (bytes). 0 means that the heap and its
    /// pauses are not simulated.
    HADR_NAMENODE_HEAP: u64 {
        name: "hadr.namenode.heap",
        unit: Bytes,
        default: &[(HADOOP_3_4, 0)],
        sweep: (1 << 30, 1 << 38),
        mechanism: "hdfs/heap",
    }
    /// Heap that a file, directory or block takes (bytes).
    HADR_NAMENODE_HEAP_OBJECT_BYTES: u64 {
        name: "hadr.namenode.heap-object-bytes",
        unit: Bytes,
        default: &[(HADOOP_3_4, 150)],
        sweep: (100, 500),
        mechanism: "hdfs/heap",
    }
    /// Heap that a client call allocates (bytes).
    HADR_NAMENODE_HEAP_CALL_BYTES: u64 {
        name: "hadr.namenode.heap-call-bytes",
        unit: Bytes,
        zero: Refused,
        default: &[(HADOOP_3_4, 32_768)],
        sweep: (4_096, 1_048_576),
        mechanism: "hdfs/heap",
    }
    /// Number of real calls whose memory use each simulated client call stands for, including the
    /// files that they create.
    HADR_NAMENODE_HEAP_LOAD_FACTOR: u64 {
        name: "hadr.namenode.heap-load-factor",
        unit: Plain,
        zero: Refused,
        default: &[(HADOOP_3_4, 1)],
        sweep: (1, 10_000),
        mechanism: "hdfs/heap",
    }
    /// Fraction of short-lived objects that reach the old generation.
    HADR_NAMENODE_GC_PROMOTION: Millionths {
        name: "hadr.namenode.gc-promotion",
        unit: Plain,
        default: &[(HADOOP_3_4, Millionths(20_000))],
        sweep: (Millionths(1_000), Millionths(200_000)),
        mechanism: "hdfs/heap",
    }
    /// Live data that a garbage collection processes while the NameNode is paused (bytes per
    /// second).
    HADR_NAMENODE_GC_RATE: u64 {
        name: "hadr.namenode.gc-rate",
        unit: Bytes,
        zero: Refused,
        default: &[(HADOOP_3_4, 1 << 30)],
        sweep: (1 << 27, 1 << 33),
        mechanism: "hdfs/heap",
    }
}
