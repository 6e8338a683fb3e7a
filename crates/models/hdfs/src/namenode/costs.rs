//! `hadr.*` keys for NameNode processing times, which no upstream setting defines.
//!
//! Promotion times come from the unloaded end of 48 measured runs. Values without a source are
//! listed as assumptions in docs/systems/hdfs-namenode.md.

use hadr_core::engine::time::SimDuration;
use hadr_core::key_table;

use crate::keys::HADOOP_3_4;

const fn ns(ns: u64) -> SimDuration {
    SimDuration::from_nanos(ns)
}

const fn us(us: u64) -> SimDuration {
    SimDuration::from_micros(us)
}

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// JVM start-up time before NameNode code runs (milliseconds). The default is an assumption.
    HADR_NAMENODE_JVM_START: SimDuration {
        name: "hadr.namenode.jvm-start",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(2_000))],
        sweep: (ms(0), ms(20_000)),
        mechanism: "hdfs/namenode-start",
    }
    /// Time from `terminate` until the process exits, during which it does not respond
    /// (milliseconds). Based on two measurements.
    HADR_NAMENODE_JVM_EXIT: SimDuration {
        name: "hadr.namenode.jvm-exit",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(360))],
        sweep: (ms(0), ms(5_000)),
        mechanism: "hdfs/namenode-exit",
    }
    /// Time from SIGKILL until sockets close, while the kernel frees the heap (milliseconds).
    /// Measured at 40 ms for 384 MiB; a 100 GiB heap takes seconds.
    HADR_NAMENODE_KILL_TEARDOWN: SimDuration {
        name: "hadr.namenode.kill-teardown",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(40))],
        sweep: (ms(0), ms(20_000)),
        mechanism: "hdfs/namenode-exit",
    }
    /// Handler processing time per call, outside locks (milliseconds). The default is an
    /// assumption.
    HADR_NAMENODE_CALL_WORK: SimDuration {
        name: "hadr.namenode.call-work",
        unit: Millis,
        default: &[(HADOOP_3_4, us(40))],
        sweep: (us(1), ms(10)),
        mechanism: "hdfs/namenode-rpc",
    }
    /// Time for which a read holds the namesystem lock (milliseconds). The default is an
    /// assumption.
    HADR_NAMENODE_READ_WORK: SimDuration {
        name: "hadr.namenode.read-work",
        unit: Millis,
        default: &[(HADOOP_3_4, us(10))],
        sweep: (us(1), ms(10)),
        mechanism: "hdfs/namesystem-lock",
    }
    /// Time for which a write holds the namesystem lock (milliseconds). The default is an
    /// assumption.
    HADR_NAMENODE_WRITE_WORK: SimDuration {
        name: "hadr.namenode.write-work",
        unit: Millis,
        default: &[(HADOOP_3_4, us(25))],
        sweep: (us(1), ms(10)),
        mechanism: "hdfs/namesystem-lock",
    }
    /// Time to replay one edit under the namesystem lock (milliseconds). Measured at 20 to 130 us
    /// on a busy machine.
    HADR_NAMENODE_REPLAY_WORK: SimDuration {
        name: "hadr.namenode.replay-work",
        unit: Millis,
        default: &[(HADOOP_3_4, us(15))],
        sweep: (us(1), ms(1)),
        mechanism: "hdfs/edit-log-loader",
    }
    /// Time to load one inode from an fsimage, excluding disk reads (milliseconds). The default is
    /// an assumption.
    HADR_NAMENODE_IMAGE_LOAD_WORK: SimDuration {
        name: "hadr.namenode.image-load-work",
        unit: Millis,
        default: &[(HADOOP_3_4, us(5))],
        sweep: (us(1), us(50)),
        mechanism: "hdfs/namenode-start",
    }
    /// Size of one inode and its blocks in an fsimage (bytes). The default is an assumption.
    HADR_NAMENODE_IMAGE_INODE_BYTES: u64 {
        name: "hadr.namenode.image-inode-bytes",
        unit: Plain,
        default: &[(HADOOP_3_4, 150)],
        sweep: (50, 500),
        mechanism: "hdfs/fsimage",
    }
    /// Rate at which an fsimage is written (bytes per second). The default is an assumption.
    HADR_NAMENODE_IMAGE_WRITE_RATE: u64 {
        name: "hadr.namenode.image-write-rate",
        unit: Bytes,
        default: &[(HADOOP_3_4, 52_428_800)],
        sweep: (1_048_576, 1_073_741_824),
        mechanism: "hdfs/checkpointer",
    }
    /// Quota computation time per inode, before division among threads (milliseconds). The default
    /// is an assumption.
    HADR_NAMENODE_QUOTA_WORK: SimDuration {
        name: "hadr.namenode.quota-work",
        unit: Millis,
        default: &[(HADOOP_3_4, ns(400))],
        sweep: (ns(10), us(10)),
        mechanism: "hdfs/promotion",
    }
    /// Quota computation time for an empty namespace (milliseconds). The fastest measurement was 9
    /// ms.
    HADR_NAMENODE_QUOTA_FIXED: SimDuration {
        name: "hadr.namenode.quota-fixed",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(9))],
        sweep: (ms(0), ms(1_000)),
        mechanism: "hdfs/promotion",
    }
    /// Time to stop the standby's threads (milliseconds). Measured at 0 to 24 ms.
    HADR_NAMENODE_STOP_STANDBY: SimDuration {
        name: "hadr.namenode.stop-standby",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(1))],
        sweep: (ms(0), ms(1_000)),
        mechanism: "hdfs/promotion",
    }
    /// Time to initialize the journals and their channels (milliseconds). The fastest measurement
    /// was 20 ms.
    HADR_NAMENODE_INIT_JOURNALS: SimDuration {
        name: "hadr.namenode.init-journals",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(20))],
        sweep: (ms(0), ms(1_000)),
        mechanism: "hdfs/promotion",
    }
    /// Time to mark storages stale and clear queues (milliseconds). Measured at 0 to 8 ms.
    HADR_NAMENODE_CLEAR_QUEUES: SimDuration {
        name: "hadr.namenode.clear-queues",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(1))],
        sweep: (ms(0), ms(1_000)),
        mechanism: "hdfs/promotion",
    }
}
