//! QJM client setup and configuration.
//!
//! Upstream: the constructors of Hadoop `QuorumJournalManager` and `IPCLoggerChannel` (3.4.1).

use std::sync::Arc;

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::history::ResourceName;
use hadr_core::rpc::hadoop_ipc::CallPolicy;

use crate::api::qjournal::JournalId;
use crate::keys;
use crate::protocol::qjm::bugs::Rules;
use crate::protocol::qjm::select::SelectSettings;
use crate::protocol::qjm::writer::{Timeouts, WriterSettings};
use crate::segment_fetch::FetchTimeouts;

/// Everything needed to build a NameNode's QJM client.
#[derive(Clone, Debug)]
pub struct QuorumJournalSetup {
    /// Scoped to the nameservice and the NameNode.
    pub config: Config,
    pub journal: JournalId,
    /// The log's resource name in the history.
    pub resource: ResourceName,
    pub namespace: u64,
    /// The JournalNodes, in the order of the shared edits URI; at least one.
    pub journal_nodes: Vec<ProcessId>,
    /// QJM behaviour, including any injected bugs.
    pub rules: Rules,
}

#[derive(Clone, Debug)]
pub(super) struct Options {
    pub(super) writer: WriterSettings,
    pub(super) select: SelectSettings,
    pub(super) fetch: FetchTimeouts,
    pub(super) policy: CallPolicy,
    /// Whether to try `getJournaledEdits` first when in-progress segments are allowed.
    pub(super) over_rpc: bool,
}

impl Options {
    pub(super) fn read(setup: &QuorumJournalSetup) -> Options {
        let config = &setup.config;
        let loggers: Arc<[ProcessId]> = setup.journal_nodes.as_slice().into();
        let timeouts = Timeouts {
            get_journal_state: config.get(keys::DFS_QJOURNAL_GET_JOURNAL_STATE_TIMEOUT_MS),
            new_epoch: config.get(keys::DFS_QJOURNAL_NEW_EPOCH_TIMEOUT_MS),
            prepare_recovery: config.get(keys::DFS_QJOURNAL_PREPARE_RECOVERY_TIMEOUT_MS),
            accept_recovery: config.get(keys::DFS_QJOURNAL_ACCEPT_RECOVERY_TIMEOUT_MS),
            finalize_segment: config.get(keys::DFS_QJOURNAL_FINALIZE_SEGMENT_TIMEOUT_MS),
            start_segment: config.get(keys::DFS_QJOURNAL_START_SEGMENT_TIMEOUT_MS),
            write_txns: config.get(keys::DFS_QJOURNAL_WRITE_TXNS_TIMEOUT_MS),
            operations: config.get(keys::DFS_QJM_OPERATIONS_TIMEOUT),
        };
        let limit_mebibytes = config.get(keys::DFS_QJOURNAL_QUEUED_EDITS_LIMIT_MB);
        Options {
            select: SelectSettings {
                loggers: loggers.len(),
                timeout: config.get(keys::DFS_QJOURNAL_SELECT_INPUT_STREAMS_TIMEOUT_MS),
                rpc_max_txns: config.get(keys::DFS_HA_TAIL_EDITS_QJM_RPC_MAX_TXNS),
                rules: match config.profile() == keys::HADOOP_3_4_PATCHED {
                    true => setup.rules.reader.patched(),
                    false => setup.rules.reader,
                },
            },
            writer: WriterSettings {
                loggers,
                namespace: setup.namespace,
                timeouts,
                // Upstream stores the limit in an int, so 2,048 MiB overflows to a negative value,
                // which acts as zero.
                queue_limit_bytes: match limit_mebibytes % 4_096 {
                    mebibytes @ ..2_048 => mebibytes << 20,
                    _ => 0,
                },
                rules: setup.rules.writer,
            },
            fetch: FetchTimeouts {
                open: config.get(keys::DFS_QJOURNAL_HTTP_OPEN_TIMEOUT_MS),
                read: config.get(keys::DFS_QJOURNAL_HTTP_READ_TIMEOUT_MS),
            },
            policy: CallPolicy::generic(config),
            over_rpc: config.get(keys::DFS_HA_TAIL_EDITS_IN_PROGRESS),
        }
    }
}
