//! The interfaces of the HDFS daemons, which other systems may import.
//!
//! Upstream: Hadoop `hdfs/protocol`, `hdfs/server/protocol`, `ha/HAServiceProtocol.java`.

pub mod client_admin;
pub mod client_namenode;
pub mod data_transfer;
pub mod datanode_protocol;
pub mod delegation_token;
pub mod ha_service;
pub mod jmx;
pub mod journal_http;
pub mod namenode_protocol;
pub mod nfs;
pub mod nn_http;
pub mod qjournal;
pub mod site_tracker;
pub(crate) mod stream_transfer;
pub mod zkfc_protocol;

use hadr_core::model::InterfaceSpec;

pub use self::stream_transfer::StreamRecord;
pub use super::clients::{default_file_system, file_system};
pub use super::streaming::{StreamClient, StreamEvent, StreamOutcome};
pub use super::streams::{AUDIT_RETRY_DELAY, AUDITORS, DfsClient, Ended, Found};

/// The interfaces and message kinds that message faults can target.
pub const INTERFACES: [InterfaceSpec; 12] = [
    InterfaceSpec {
        name: "CopyJob",
        kinds: &["run", "ended"],
        meaning: "between an operator and the DistCp scheduler",
    },
    InterfaceSpec {
        name: "QJournalProtocol",
        kinds: &[
            "getJournalState",
            "newEpoch",
            "startLogSegment",
            "journal",
            "heartbeat",
            "finalizeLogSegment",
            "prepareRecovery",
            "acceptRecovery",
            "purgeLogsOlderThan",
            "isFormatted",
            "format",
            "getEditLogManifest",
            "getEditLogManifestFromJournal",
            "getJournaledEdits",
            "ping",
            "response",
        ],
        meaning: "between a NameNode and a JournalNode",
    },
    InterfaceSpec {
        name: "JournalHttp",
        kinds: &["GET segment", "part", "end", "not found"],
        meaning: "between a reader of edit log segments and a JournalNode",
    },
    InterfaceSpec {
        name: "HAServiceProtocol",
        kinds: &[
            "getServiceStatus",
            "monitorHealth",
            "transitionToActive",
            "transitionToStandby",
            "ping",
            "response",
        ],
        meaning: "between a ZKFC or an operator and a NameNode",
    },
    InterfaceSpec {
        name: "ZKFCProtocol",
        kinds: &["cedeActive", "gracefulFailover", "ping", "response"],
        meaning: "between an operator or a ZKFC and another ZKFC",
    },
    InterfaceSpec {
        name: "NamenodeProtocol",
        kinds: &[
            "rollEditLog",
            "getTransactionID",
            "getMostRecentCheckpointTxId",
            "getEditLogManifest",
            "ping",
            "response",
        ],
        meaning: "between a standby or Secondary NameNode and the active NameNode",
    },
    InterfaceSpec {
        name: "NnHttp",
        kinds: &[
            "GET /stacks",
            "GET /isActive",
            "GET image",
            "GET edits",
            "PUT image",
            "answer",
            "stacks",
            "part",
            "image",
            "edits",
        ],
        meaning: "between an HTTP client and a NameNode",
    },
    InterfaceSpec {
        name: "ClientProtocol",
        kinds: &[
            "mkdirs",
            "create",
            "delete",
            "rename2",
            "getFileInfo",
            "getListing",
            "addBlock",
            "getAdditionalDatanode",
            "updateBlockForPipeline",
            "updatePipeline",
            "abandonBlock",
            "complete",
            "getBlockLocations",
            "setReplication",
            "createSnapshot",
            "deleteSnapshot",
            "getSnapshotDiffReport",
            "renewLease",
            "append",
            "fsync",
            "recoverLease",
            "getDelegationToken",
            "renewDelegationToken",
            "ping",
            "response",
        ],
        meaning: "between a client and a NameNode",
    },
    InterfaceSpec {
        name: "DatanodeProtocol",
        kinds: &[
            "registerDatanode",
            "sendHeartbeat",
            "blockReport",
            "blockReceivedAndDeleted",
            "commitBlockSynchronization",
            "ping",
            "response",
        ],
        meaning: "between a DataNode and a NameNode",
    },
    InterfaceSpec {
        name: "DataTransferProtocol",
        kinds: &data_transfer::KINDS,
        meaning: "between a client and a DataNode, or two DataNodes",
    },
    InterfaceSpec {
        name: "Nfs",
        kinds: &["OPEN", "WRITE+COMMIT", "RENAME", "REMOVE", "READDIR", "READ", "GETATTR", "reply"],
        meaning: "between a NameNode and the NFS server for shared edits",
    },
    InterfaceSpec {
        name: "ClientAdmin",
        kinds: &["stop-load", "audit", "delete-written", "set-replication"],
        meaning: "between the simulator and its HDFS clients",
    },
];
