//! The block management decisions that an injected bug can replace.
//!
//! Follows Hadoop 3.4.1 `BlockManager`, `BlockManagerSafeMode` and `NameNodeRpcServer.blockReport`.

/// The switchable decisions of block management.
#[derive(Clone, Copy, Debug)]
pub struct Rules {
    /// Whether a new active postpones deleting excess replicas until their DataNodes have reported
    /// again.
    pub doubts_after_failover: bool,
    /// Whether queued reports are reprocessed whenever an edit changes their block.
    pub looks_at_each_edit: bool,
    /// Whether a DataNode's report replaces its earlier queued report of the same block. 3.4.1
    /// keeps both.
    pub newest_counts: bool,
    /// Whether an RBW report for a complete block is treated as delayed rather than corrupt
    /// (HDFS-2791).
    pub forgives_old_news: bool,
    /// Whether a dead DataNode's queued reports are dropped.
    pub forgets_the_dead: bool,
    /// Whether safe mode is re-evaluated after edits change the block count.
    pub counts_after_edits: bool,
    /// Whether a DataNode gets an error for a full report whose lease has expired.
    pub refuses_late_reports: bool,
    /// Whether lease recovery logs the removal of a last block before closing the file. 3.4.1
    /// relies on the edit of the close, which may fail. Fixed in 3.5.0.
    pub logs_removed_block: bool,
}

impl Rules {
    /// As upstream.
    pub const CORRECT: Rules = Rules {
        doubts_after_failover: true,
        looks_at_each_edit: true,
        newest_counts: false,
        forgives_old_news: true,
        forgets_the_dead: true,
        counts_after_edits: true,
        refuses_late_reports: true,
        logs_removed_block: false,
    };

    /// These rules with the known bugs of 3.4.1 fixed (HDFS-17453, HDFS-17861).
    #[must_use]
    pub const fn patched(self) -> Rules {
        Rules { newest_counts: true, logs_removed_block: true, ..self }
    }
}
