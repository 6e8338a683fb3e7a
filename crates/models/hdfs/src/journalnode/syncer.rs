//! Fetches missing finalized segments from peer JournalNodes.
//!
//! Each round lists one peer's segments and downloads the missing ones, oldest first, until one
//! fails.
//!
//! Upstream: Hadoop `qjournal/server/JournalNodeSyncer.java` (3.4.1). Formatting an empty journal
//! from its peers (off by default) is not modelled.

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Tag;
use hadr_core::rpc::hadoop_ipc::CallId;

use super::SYNC_FETCH;
use crate::api::journal_http::WantedSegment;
use crate::api::qjournal::JournalId;
use crate::protocol::qjm::{Manifest, SegmentState};
use crate::segment_fetch::{FetchTimeouts, SegmentFetch};

#[derive(Clone, Debug)]
pub(super) enum SyncState {
    Idle,
    /// Waiting for the peer's manifest.
    Listing {
        call: CallId,
    },
    Fetching {
        segment: SegmentState,
        fetch: SegmentFetch,
    },
    /// Syncing the temporary file or waiting for the monitor.
    Moving {
        segment: SegmentState,
    },
}

/// The syncer of one journal.
#[derive(Clone, Debug)]
pub(super) struct Syncer {
    pub(super) state: SyncState,
    peers: Vec<ProcessId>,
    peer_next: usize,
    peer: ProcessId,
    missing: VecDeque<SegmentState>,
}

impl Syncer {
    pub(super) const fn new(peers: Vec<ProcessId>) -> Syncer {
        Syncer {
            state: SyncState::Idle,
            peers,
            peer_next: 0,
            peer: ProcessId(0),
            missing: VecDeque::new(),
        }
    }

    /// Selects the next peer, round-robin.
    pub(super) fn next_peer(&mut self) -> Option<ProcessId> {
        let peer = *self.peers.get(self.peer_next)?;
        self.peer_next = (self.peer_next + 1) % self.peers.len();
        self.peer = peer;
        Some(peer)
    }

    /// `getMissingLogList`. Compares only first txids, so a segment with a different end is not
    /// repaired.
    pub(super) fn find_missing(&mut self, own: &[SegmentState], peers: &Manifest) {
        // Merge the sorted lists, since a journal may have thousands of segments.
        let mut own = own.iter().map(|segment| segment.start).peekable();
        let missing = |other: &&SegmentState| {
            while own.next_if(|start| *start < other.start).is_some() {}
            own.peek() != Some(&other.start)
        };
        self.missing = peers.segments.iter().filter(missing).copied().collect();
    }

    /// Skips segments that have appeared locally since the listing.
    pub(super) fn skip(&mut self, is_present: impl Fn(&SegmentState) -> bool) {
        while self.missing.pop_front_if(|segment| is_present(segment)).is_some() {}
    }

    /// Fetches the next missing segment. Returns false if none remains.
    pub(super) fn fetch_next(
        &mut self,
        journal: JournalId,
        timeouts: FetchTimeouts,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let Some(segment) = self.missing.pop_front() else { return false };
        let tag = Tag::with(SYNC_FETCH, u64::from(journal.0));
        let wanted = WantedSegment { journal, start: segment.start, in_progress_ok: false };
        let fetch = SegmentFetch::start(self.peer, wanted, timeouts, tag, ctx);
        self.state = SyncState::Fetching { segment, fetch };
        true
    }
}
