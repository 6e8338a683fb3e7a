//! Keys of snapshots.

use hadr_core::key_table;

use super::HADOOP_3_4;

key_table! {
    /// Whether a snapshot keeps the length that an open file had. If not, the file keeps growing in
    /// the snapshot, and `DistCp -diff` never completes its copy.
    CAPTURE_OPEN_FILES: bool {
        name: "dfs.namenode.snapshot.capture.openfiles",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/distcp",
    }
}
