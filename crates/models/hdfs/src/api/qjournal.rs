//! JournalNode RPCs, their sizes and ports. `protocol::qjm` implements the calls.
//!
//! Upstream: Hadoop `qjournal/protocol/QJournalProtocol.java`, `InterQJournalProtocol.java`.

use hadr_core::rpc::hadoop_ipc::RpcInterface;

use crate::protocol::namenode::edit::Edit;
use crate::protocol::qjm::{Answer, Call, Reply};

/// `dfs.journalnode.rpc-address`.
pub const JOURNAL_RPC_PORT: u16 = 8485;
/// `dfs.journalnode.http-address`.
pub const JOURNAL_HTTP_PORT: u16 = 8480;

/// A dense index for a journal, representing the path of its shared edits URI.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct JournalId(pub u16);

/// `QJournalProtocol`, version 1.
#[derive(Clone, Copy, Debug)]
pub struct QJournal;

/// The kind of caller, which determines the method name in message counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Caller {
    /// Over `QJournalProtocol`.
    NameNode,
    /// Over `InterQJournalProtocol`.
    JournalNode,
}

/// One call on one journal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JournalRequest {
    pub journal: JournalId,
    pub asker: Caller,
    pub call: Call<Edit>,
}

/// Assumed size of the headers, journal id and `RequestInfo`.
const REQUEST_BYTES: u32 = 180;
/// Assumed size of the headers and a few numbers or an exception message.
const RESPONSE_BYTES: u32 = 60;
/// One `RemoteEditLogProto`.
const SEGMENT_BYTES: u32 = 20;

fn saturated(bytes: u64) -> u32 {
    u32::try_from(bytes).unwrap_or(u32::MAX)
}

/// Size of a run of edits, serialized.
pub fn edits_bytes(edits: &[Edit]) -> u64 {
    edits.iter().map(|edit| u64::from(edit.bytes())).sum()
}

impl RpcInterface for QJournal {
    const PROTOCOL: &'static str = "QJournalProtocol";
    type Request = Box<JournalRequest>; // boxed because it moves between queues
    type Response = Reply<Edit>;
    type StateId = ();

    fn method(request: &Self::Request) -> &'static str {
        match (&request.call, request.asker) {
            (Call::JournalState, _) => "getJournalState",
            (Call::NewEpoch { .. }, _) => "newEpoch",
            (Call::StartLogSegment { .. }, _) => "startLogSegment",
            (Call::Journal { .. }, _) => "journal",
            (Call::Heartbeat { .. }, _) => "heartbeat",
            (Call::FinalizeLogSegment { .. }, _) => "finalizeLogSegment",
            (Call::PrepareRecovery { .. }, _) => "prepareRecovery",
            (Call::AcceptRecovery { .. }, _) => "acceptRecovery",
            (Call::PurgeLogsOlderThan { .. }, _) => "purgeLogsOlderThan",
            (Call::IsFormatted, _) => "isFormatted",
            (Call::Format { .. }, _) => "format",
            (Call::EditLogManifest { .. }, Caller::NameNode) => "getEditLogManifest",
            (Call::EditLogManifest { .. }, Caller::JournalNode) => "getEditLogManifestFromJournal",
            (Call::JournaledEdits { .. }, _) => "getJournaledEdits",
        }
    }

    fn request_bytes(request: &Self::Request) -> u32 {
        let edits = match &request.call {
            Call::Journal { bytes, .. } => saturated(*bytes),
            Call::JournalState
            | Call::NewEpoch { .. }
            | Call::StartLogSegment { .. }
            | Call::Heartbeat { .. }
            | Call::FinalizeLogSegment { .. }
            | Call::PrepareRecovery { .. }
            | Call::AcceptRecovery { .. }
            | Call::PurgeLogsOlderThan { .. }
            | Call::IsFormatted
            | Call::Format { .. }
            | Call::EditLogManifest { .. }
            | Call::JournaledEdits { .. } => 0,
        };
        REQUEST_BYTES.saturating_add(edits)
    }

    fn response_bytes(response: &Reply<Edit>) -> u32 {
        let payload = match response {
            Ok(Answer::Edits { edits }) => saturated(edits_bytes(edits)),
            Ok(Answer::Manifest(manifest)) => {
                saturated(manifest.segments.len() as u64).saturating_mul(SEGMENT_BYTES)
            }
            Ok(
                Answer::State { .. }
                | Answer::Epoch { .. }
                | Answer::Prepared(_)
                | Answer::Formatted(_)
                | Answer::Done,
            )
            | Err(_) => 0,
        };
        RESPONSE_BYTES.saturating_add(payload)
    }
}
