//! The shared edit log as a deterministic state machine, with QJM's epochs and segments.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::Log;
use hadr_core::engine::digest::Digest;
use hadr_core::engine::id::ProcessId;
use hadr_hdfs::api::qjournal::edits_bytes;
use hadr_hdfs::protocol::namenode::edit::Edit;

/// A NameNode thread. Each has at most one request in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Thread {
    Writer,
    Reader,
    Purger,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RequestId {
    pub(crate) client: (ProcessId, Thread),
    /// Increases with each request of the client, also across restarts.
    pub(crate) timestamp: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Op {
    GetEpoch,
    /// Fences older writers and finalizes their last segment.
    NewEpoch,
    StartSegment {
        txid: u64,
    },
    Append(Arc<[Edit]>),
    Finalize {
        last: u64,
    },
    Purge {
        min: u64,
    },
    Read {
        from: u64,
        in_progress_ok: bool,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    pub(crate) id: RequestId,
    pub(crate) epoch: u64,
    pub(crate) op: Op,
}

impl Request {
    /// Clients are correct, so the id determines the content.
    pub(crate) fn digest(&self) -> u64 {
        let (process, thread) = self.id.client;
        Digest(0).with_words([process.0.into(), thread as u64, self.id.timestamp]).0
    }

    pub(crate) fn bytes(&self) -> u64 {
        64 + if let Op::Append(edits) = &self.op { edits_bytes(edits) } else { 0 }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Reply {
    Done,
    Epoch(u64),
    Edits(Arc<[Edit]>),
    WrongEpoch,
    /// The request does not continue the log, which ends at this txid.
    OutOfSync(u64),
}

impl Reply {
    pub(crate) fn bytes(&self) -> u64 {
        if let Reply::Edits(edits) = self { edits_bytes(edits) } else { 8 }
    }
}

#[derive(Clone, Debug, Default)]
struct Segment {
    first: u64,
    edits: Log<Edit>,
    digest: Digest,
    bytes: u64,
}

impl Segment {
    const fn next(&self) -> u64 {
        self.first + self.edits.len() as u64
    }

    fn extend(&mut self, edits: impl Iterator<Item = Edit>) {
        for edit in edits {
            self.digest = self.digest.with_words([edit.content()]);
            self.bytes += u64::from(edit.bytes());
            self.edits.push(edit);
        }
    }
}

/// Clones share their segments, so snapshots are cheap.
#[derive(Clone, Debug, Default)]
pub(crate) struct EditLog {
    epoch: u64,
    segments: Vec<Arc<Segment>>,
    /// Whether the last segment is in progress.
    is_open: bool,
    /// Each client's last timestamp and reply, so that a retry is not executed again.
    replies: OrdMap<(ProcessId, Thread), (u64, Reply)>,
}

impl EditLog {
    pub(crate) fn has_executed(&self, id: RequestId) -> bool {
        self.replies.get(&id.client).is_some_and(|(timestamp, _)| id.timestamp <= *timestamp)
    }

    /// Executes a request at most once. Returns `None` if its client has moved on.
    pub(crate) fn execute(&mut self, request: &Request) -> Option<Reply> {
        if !self.has_executed(request.id) {
            let reply = self.apply(request);
            self.replies.insert(request.id.client, (request.id.timestamp, reply));
        }
        let (timestamp, reply) = &self.replies[&request.id.client];
        (*timestamp == request.id.timestamp).then(|| reply.clone())
    }

    /// The reply to an operation that changes nothing. `None` for a write.
    pub(crate) fn query(&self, op: &Op) -> Option<Reply> {
        let Op::Read { from, in_progress_ok } = *op else {
            return (*op == Op::GetEpoch).then_some(Reply::Epoch(self.epoch));
        };
        let readable = self.segments.len() - usize::from(self.is_open && !in_progress_ok);
        let segments = self.segments[..readable].iter().filter(|segment| from < segment.next());
        let edits = segments.flat_map(|segment| {
            let skipped = usize::try_from(from.saturating_sub(segment.first));
            segment.edits.iter_from(skipped.expect("the txid is in the segment"))
        });
        Some(Reply::Edits(edits.copied().collect()))
    }

    fn apply(&mut self, request: &Request) -> Reply {
        let end = self.last_txid();
        match &request.op {
            op @ (Op::GetEpoch | Op::Read { .. }) => return self.query(op).expect("it is a query"),
            Op::NewEpoch if self.epoch < request.epoch => {
                (self.epoch, self.is_open) = (request.epoch, false);
            }
            Op::NewEpoch => return Reply::WrongEpoch,
            _ if request.epoch != self.epoch => return Reply::WrongEpoch,
            // Like a JournalNode, the log accepts a segment that leaves a gap.
            Op::StartSegment { txid } if end < *txid => {
                self.segments.push(Arc::new(Segment { first: *txid, ..Segment::default() }));
                self.is_open = true;
            }
            Op::Append(edits) if self.is_open && edits[0].txid == end + 1 => {
                let open = self.segments.last_mut().expect("a segment is open");
                Arc::make_mut(open).extend(edits.iter().copied());
            }
            Op::Finalize { last } if *last == end => self.is_open = false,
            Op::Purge { min } => self.segments.retain(|segment| end.min(*min) < segment.next()),
            Op::StartSegment { .. } | Op::Append(_) | Op::Finalize { .. } => {
                return Reply::OutOfSync(end);
            }
        }
        Reply::Done
    }

    pub(crate) fn last_txid(&self) -> u64 {
        self.segments.last().map_or(0, |segment| segment.next() - 1)
    }

    /// The size of the segments that a copy ending at `txid` lacks, wholly or in part.
    pub(crate) fn bytes_after(&self, txid: u64) -> u64 {
        self.segments.iter().filter(|it| txid + 1 < it.next()).map(|it| it.bytes).sum()
    }

    pub(crate) fn digest(&self) -> u64 {
        let segments = self.segments.iter().flat_map(|segment| [segment.first, segment.digest.0]);
        let words = segments.chain(self.replies.values().map(|(timestamp, _)| *timestamp));
        let start = Digest(self.epoch).with_words([self.is_open.into()]);
        words.fold(start, |digest, word| digest.with_words([word])).0
    }

    /// A copy in which `change` has been applied to the edits of the last segment.
    pub(crate) fn altered(&self, change: impl Fn(&Edit) -> Edit) -> EditLog {
        let mut copy = self.clone();
        if let Some(last) = copy.segments.last_mut() {
            let mut segment = Segment { first: last.first, ..Segment::default() };
            segment.extend(last.edits.iter().map(change));
            *last = Arc::new(segment);
        }
        copy
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use hadr_hdfs::protocol::namenode::edit::EditOp;

    use super::*;

    pub(crate) fn request(timestamp: u64, epoch: u64, op: Op) -> Request {
        Request { id: RequestId { client: (ProcessId(99), Thread::Writer), timestamp }, epoch, op }
    }

    #[test]
    fn refuses_gaps_repeats_and_fenced_writers() {
        let edits = |txid| Arc::from([Edit::new(txid, EditOp::StartLogSegment, None)]);
        let read = Op::Read { from: 1, in_progress_ok: false };
        let mut log = EditLog::default();
        for (timestamp, epoch, op, reply) in [
            (1, 1, Op::NewEpoch, Reply::Done),
            (2, 1, Op::StartSegment { txid: 1 }, Reply::Done),
            (3, 1, Op::Append(edits(1)), Reply::Done),
            (3, 1, Op::Append(edits(1)), Reply::Done),
            (4, 1, Op::Append(edits(3)), Reply::OutOfSync(1)),
            (5, 0, read.clone(), Reply::Edits([].into())),
            (6, 1, Op::NewEpoch, Reply::WrongEpoch),
            (7, 2, Op::NewEpoch, Reply::Done),
            (8, 1, Op::Append(edits(2)), Reply::WrongEpoch),
            (9, 0, read, Reply::Edits(edits(1))),
        ] {
            assert_eq!(log.execute(&request(timestamp, epoch, op)), Some(reply), "{timestamp}");
        }
    }
}
