//! API: the interfaces that the daemons of HDFS serve.
//!
//! Here: requests, responses and paths as they travel; what other systems may import.
//! Never here: a daemon's state.
//! Modelled on: Hadoop `hdfs/protocol`, `hdfs/server/protocol`, `ha/HAServiceProtocol.java`.

pub mod client_admin;
pub mod client_namenode;
pub mod copy_job;
pub mod data_transfer;
pub mod datanode_protocol;
pub mod ha_service;
pub mod journal_http;
pub mod led;
pub mod namenode_protocol;
pub mod nfs;
pub mod nn_http;
pub mod qjournal;
pub mod zkfc_protocol;

pub use super::clients::{default_file_system, file_system};
pub use super::streams::{AUDITORS, DfsClient, Ended, Found, LOOK_AGAIN_AFTER};

use crate::systems::InterfaceSpec;

/// What is spoken, for faults of single messages.
pub const INTERFACES: [InterfaceSpec; 12] = [
    InterfaceSpec {
        name: "CopyJob",
        kinds: &["run", "ended"],
        meaning: "an operator and whoever schedules DistCp",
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
        meaning: "a NameNode and a JournalNode",
    },
    InterfaceSpec {
        name: "JournalHttp",
        kinds: &["GET segment", "part", "end", "not found"],
        meaning: "whoever reads a segment and a JournalNode",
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
        meaning: "a failover controller or an operator and a NameNode",
    },
    InterfaceSpec {
        name: "ZKFCProtocol",
        kinds: &["cedeActive", "gracefulFailover", "ping", "response"],
        meaning: "an operator or a failover controller and another controller",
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
        meaning: "a standby or a Secondary NameNode and the active one",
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
        meaning: "whoever fetches or uploads an image and a NameNode",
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
            "ping",
            "response",
        ],
        meaning: "a client and a NameNode",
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
        meaning: "a DataNode and a NameNode",
    },
    InterfaceSpec {
        name: "DataTransferProtocol",
        kinds: &data_transfer::KINDS,
        meaning: "a client or a DataNode and a DataNode",
    },
    InterfaceSpec {
        name: "Nfs",
        kinds: &["OPEN", "WRITE+COMMIT", "RENAME", "REMOVE", "READDIR", "READ", "GETATTR", "reply"],
        meaning: "a NameNode and the filer with its shared edits",
    },
    InterfaceSpec {
        name: "ClientAdmin",
        kinds: &["stop-load", "audit", "delete-written", "set-replication"],
        meaning: "whoever runs a scenario and its HDFS clients",
    },
];
