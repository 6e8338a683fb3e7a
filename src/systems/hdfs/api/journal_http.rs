//! JournalHttp: what a JournalNode serves over HTTP.
//!
//! Here: one log segment, in parts, in the order of its edits.
//! Never here: which segments there are (`qjournal`).
//! Modelled on: Hadoop `qjournal/server/GetJournalEditServlet.java`, `TransferFsImage`.

use std::sync::Arc;

use super::qjournal::{JournalId, edits_bytes};
use crate::engine::process::Interface;
use crate::protocols::namenode::edit::Edit;
use crate::protocols::qjm::TxId;

/// HTTP of a JournalNode.
#[derive(Clone, Copy, Debug)]
pub struct JournalHttp;

/// `GetJournalEditServlet.buildPath`: a segment by its first edit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WantedSegment {
    /// Of which log.
    pub journal: JournalId,
    /// First edit.
    pub start: TxId,
    /// Whether a file in progress will do. If so, one beside a finalized file is an error.
    pub in_progress_ok: bool,
}

/// What travels.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JournalHttpMessage {
    /// `GET /getJournal?jid=…&segmentTxId=…&inProgressOk=…`.
    Get(WantedSegment),
    /// A part of the body.
    Part(Arc<[Edit]>),
    /// The body is complete.
    End,
    /// 404, or 500 of a look-up that failed.
    NotFound,
}

/// Request line or status line and headers.
const HEAD_BYTES: u32 = 400;

impl Interface for JournalHttp {
    const NAME: &'static str = "JournalHttp";
    type Message = JournalHttpMessage;

    fn kind(message: &JournalHttpMessage) -> &'static str {
        match message {
            JournalHttpMessage::Get(_) => "GET segment",
            JournalHttpMessage::Part(_) => "part",
            JournalHttpMessage::End => "end",
            JournalHttpMessage::NotFound => "not found",
        }
    }

    fn bytes(message: &JournalHttpMessage) -> u32 {
        match message {
            JournalHttpMessage::Part(edits) => {
                u32::try_from(edits_bytes(edits)).unwrap_or(u32::MAX)
            }
            JournalHttpMessage::Get(_) | JournalHttpMessage::End | JournalHttpMessage::NotFound => {
                HEAD_BYTES
            }
        }
    }
}
