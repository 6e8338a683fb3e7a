//! JournalNode setup, configuration and processing times.
//!
//! Upstream: Hadoop `JournalNode`, `DFSConfigKeys`. Durations without a source are listed as
//! assumptions in docs/systems/hdfs-journal.md.

use hadr_core::engine::config::Config;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::ResourceName;
use hadr_core::key_table;
use hadr_core::rpc::hadoop_ipc::{CallPolicy, ServerLimits, listen_backlog};
use hadr_core::rpc::hadoop_ipc_keys::IPC_MAXIMUM_DATA_LENGTH;

use crate::api::qjournal::{JOURNAL_RPC_PORT, JournalId};
use crate::keys;
use crate::keys::{HADOOP_3_3, HADOOP_3_4, HADOOP_3_4_PATCHED};
use crate::protocol::qjm::journal::{JournalRules, JournalSettings};
use crate::segment_fetch::FetchTimeouts;

const fn us(us: u64) -> SimDuration {
    SimDuration::from_micros(us)
}

const fn ms(ms: u64) -> SimDuration {
    SimDuration::from_millis(ms)
}

key_table! {
    /// Time from JournalNode JVM start until its ports are open (milliseconds). The default is an
    /// assumption.
    HADR_JOURNALNODE_JVM_START: SimDuration {
        name: "hadr.journalnode.jvm-start",
        unit: Millis,
        default: &[(HADOOP_3_4, ms(1_500))],
        sweep: (ms(0), ms(20_000)),
        mechanism: "hdfs/journalnode-start",
    }
    /// Handler processing time per call, excluding disk I/O (milliseconds). The default is an
    /// assumption.
    HADR_JOURNALNODE_CALL_WORK: SimDuration {
        name: "hadr.journalnode.call-work",
        unit: Millis,
        default: &[(HADOOP_3_4, us(40))],
        sweep: (us(1), ms(10)),
        mechanism: "hdfs/journalnode",
    }
    /// Handler processing time for calls made once per epoch or segment, which run cold code
    /// (milliseconds). Measured at 3 ms or more on a busy machine.
    HADR_JOURNALNODE_RARE_CALL_WORK: SimDuration {
        name: "hadr.journalnode.rare-call-work",
        unit: Millis,
        default: &[(HADOOP_3_4, us(40))],
        sweep: (us(1), ms(200)),
        mechanism: "hdfs/journalnode",
    }
    /// Time to decode one edit when scanning a segment (milliseconds). The default is an
    /// assumption.
    HADR_JOURNALNODE_SCAN_WORK: SimDuration {
        name: "hadr.journalnode.scan-work",
        unit: Millis,
        default: &[(HADOOP_3_4, us(2))],
        sweep: (us(1), ms(1)),
        mechanism: "hdfs/journalnode",
    }
    /// JournalNode heap size, used to size the edit cache (bytes). The default is an assumption.
    HADR_JOURNALNODE_HEAP: u64 {
        name: "hadr.journalnode.heap",
        unit: Bytes,
        default: &[(HADOOP_3_4, 1_073_741_824)],
        sweep: (67_108_864, 17_179_869_184),
        mechanism: "hdfs/journalnode-cache",
    }
    /// Whether the operator copies `VERSION` from a peer before starting a JournalNode that lost
    /// its disk. The node then joins quorums without its earlier promises and edits.
    HADR_JOURNALNODE_COPIES_VERSION: bool {
        name: "hadr.journalnode.copies-version",
        unit: Plain,
        default: &[(HADOOP_3_4, false)],
        sweep: (false, true),
        mechanism: "hdfs/journalnode-start",
    }
}

/// `GetJournalEditServlet` and `Journal.syncLog` open and read with these limits.
const ACCEPT_TIMEOUTS: FetchTimeouts = FetchTimeouts { open: ms(60_000), read: ms(60_000) };

/// One journal of a JournalNode.
#[derive(Clone, Debug)]
pub struct JournalSetup {
    pub id: JournalId,
    /// The log's resource name in the history.
    pub resource: ResourceName,
    /// The namespace id it was formatted with before the run, or `None` if unformatted.
    pub formatted_for: Option<u64>,
    /// The other JournalNodes of its set, in the order of the shared edits URI.
    pub peers: Vec<ProcessId>,
}

/// Everything needed to build a JournalNode.
#[derive(Clone, Debug)]
pub struct JournalNodeSetup {
    pub config: Config,
    pub journals: Vec<JournalSetup>,
    /// Journal behaviour, including any injected bugs.
    pub rules: JournalRules,
}

#[derive(Clone, Debug)]
pub(super) struct Options {
    pub(super) handlers: u32,
    pub(super) backlog: u32,
    pub(super) limits: ServerLimits,
    pub(super) data_length_max: u64,
    /// Segment transfer limit in bytes/s, the same as for images. 0 means unlimited.
    pub(super) segment_rate: u64,
    pub(super) settings: JournalSettings,
    pub(super) sync_interval: Option<SimDuration>,
    pub(super) sync_timeouts: FetchTimeouts,
    pub(super) accept_timeouts: FetchTimeouts,
    pub(super) policy: CallPolicy,
    pub(super) jvm_start: SimDuration,
    pub(super) copies_version: bool,
    pub(super) call_work: SimDuration,
    pub(super) rare_call_work: SimDuration,
    pub(super) scan_work: SimDuration,
}

impl Options {
    pub(super) fn read(config: &Config, rules: JournalRules) -> Options {
        let release_3_3 = config.profile() == HADOOP_3_3;
        let is_patched = config.profile() == HADOOP_3_4_PATCHED;
        let rules = if is_patched { rules.patched() } else { rules };
        let bytes_key = keys::DFS_JOURNALNODE_EDIT_CACHE_SIZE_BYTES;
        let cache_bytes = if release_3_3 || config.written(bytes_key.name).is_some() {
            config.get(bytes_key)
        } else {
            let share = config.get(keys::DFS_JOURNALNODE_EDIT_CACHE_SIZE_FRACTION);
            config.get(HADR_JOURNALNODE_HEAP) / 1_000_000 * u64::from(share.0)
        };
        let transfer = config.get(keys::DFS_EDIT_LOG_TRANSFER_TIMEOUT);
        let handlers = keys::since_3_4(config, keys::DFS_JOURNALNODE_HANDLER_COUNT);
        let handlers = u32::try_from(handlers).unwrap_or(u32::MAX);
        Options {
            handlers,
            backlog: listen_backlog(config),
            limits: ServerLimits::read(config, JOURNAL_RPC_PORT, handlers),
            data_length_max: config.get(IPC_MAXIMUM_DATA_LENGTH),
            segment_rate: config.get(keys::DFS_IMAGE_TRANSFER_BANDWIDTH_PER_SEC),
            settings: JournalSettings {
                // HDFS-16659 was fixed in 3.4.
                rules: JournalRules { admits_lag: rules.admits_lag && !release_3_3, ..rules },
                cache_bytes: config.get(keys::DFS_HA_TAIL_EDITS_IN_PROGRESS).then_some(cache_bytes),
            },
            sync_interval: config
                .get(keys::DFS_JOURNALNODE_ENABLE_SYNC)
                .then(|| config.get(keys::DFS_JOURNALNODE_SYNC_INTERVAL)),
            sync_timeouts: FetchTimeouts { open: transfer, read: transfer },
            accept_timeouts: ACCEPT_TIMEOUTS,
            policy: CallPolicy::generic(config),
            jvm_start: config.get(HADR_JOURNALNODE_JVM_START),
            copies_version: config.get(HADR_JOURNALNODE_COPIES_VERSION),
            call_work: config.get(HADR_JOURNALNODE_CALL_WORK),
            rare_call_work: config.get(HADR_JOURNALNODE_RARE_CALL_WORK),
            scan_work: config.get(HADR_JOURNALNODE_SCAN_WORK),
        }
    }
}
