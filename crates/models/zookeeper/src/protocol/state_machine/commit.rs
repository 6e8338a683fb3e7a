//! Keeps each session's requests in order by queuing them behind its uncommitted writes.
//!
//! Follows ZooKeeper 3.8.4 `quorum/CommitProcessor.java`. Worker threads and batch sizes are not
//! modelled: one executor handles one commit at a time.

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::mutation;

use super::types::{Cxid, SessionId};

#[derive(Clone, Debug, PartialEq, Eq)]
struct PendingRequest<R> {
    /// The cxid of a write. `None` for a read or ping.
    write: Option<Cxid>,
    request: R,
}

/// One server's pending requests, by session. `R` holds what the server needs to respond.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommitProcessor<R> {
    waiting: OrdMap<SessionId, VecDeque<PendingRequest<R>>>,
}

/// The requests that a commit unblocks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Released<R> {
    /// The local request that the commit answers; none if its client is elsewhere.
    pub answered: Option<R>,
    /// Reads and pings that waited behind it, in order, to be answered after it.
    pub reads: Vec<R>,
}

impl<R> Default for CommitProcessor<R> {
    fn default() -> CommitProcessor<R> {
        CommitProcessor { waiting: OrdMap::new() }
    }
}

impl<R> CommitProcessor<R> {
    /// Submits a local client's request, and returns it if it can run immediately. `write` is its
    /// cxid if it needs a commit (`Request::needs_commit`).
    pub fn submit(&mut self, session: SessionId, write: Option<Cxid>, request: R) -> Option<R> {
        if write.is_none()
            && mutation!(
                "zookeeper/read-overtakes-write",
                !self.waiting.contains_key(&session),
                true
            )
        {
            return Some(request);
        }
        self.waiting.entry(session).or_default().push_back(PendingRequest { write, request });
        None
    }

    /// Releases the local request that a committed transaction answers, if any, and the session's
    /// reads up to its next write.
    pub fn committed(&mut self, session: SessionId, cxid: Cxid) -> Released<R> {
        let nothing = Released { answered: None, reads: Vec::new() };
        let Some(queue) = self.waiting.get_mut(&session) else { return nothing };
        if queue.front().and_then(|head| head.write) != Some(cxid) {
            return nothing;
        }
        let answered = queue.pop_front().map(|head| head.request);
        let mut reads = Vec::new();
        while let Some(head) = queue.pop_front_if(|head| head.write.is_none()) {
            reads.push(head.request);
        }
        if queue.is_empty() {
            self.waiting.remove(&session);
        }
        Released { answered, reads }
    }

    /// The number of pending requests.
    pub fn len(&self) -> usize {
        self.waiting.values().map(VecDeque::len).sum()
    }

    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Returns the pending requests, in order within each session.
    pub(crate) fn into_pending(self) -> impl Iterator<Item = R> {
        self.waiting.into_iter().flat_map(|(_, queue)| queue).map(|pending| pending.request)
    }

    /// Drops all pending requests when the server steps down.
    pub fn clear(&mut self) {
        self.waiting.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANN: SessionId = SessionId(1);
    const BOB: SessionId = SessionId(2);

    #[test]
    fn reads_wait_only_for_own_session_writes() {
        let mut processor = CommitProcessor::default();
        assert_eq!(processor.submit(ANN, None, "read"), Some("read"));
        assert_eq!(processor.submit(ANN, Some(Cxid(2)), "write 2"), None);
        assert_eq!(processor.submit(ANN, None, "ping"), None);
        assert_eq!(processor.submit(ANN, Some(Cxid(4)), "write 4"), None);
        assert_eq!(processor.submit(ANN, None, "read 5"), None);
        assert_eq!(processor.submit(BOB, None, "read"), Some("read"));

        let foreign = processor.committed(BOB, Cxid(1));
        assert_eq!(foreign, Released { answered: None, reads: vec![] });
        let first = processor.committed(ANN, Cxid(2));
        assert_eq!(first, Released { answered: Some("write 2"), reads: vec!["ping"] });
        let second = processor.committed(ANN, Cxid(4));
        assert_eq!(second, Released { answered: Some("write 4"), reads: vec!["read 5"] });
        assert!(processor.is_empty());
    }

    /// A session that moved here may see the commit of a request that it sent to another server.
    #[test]
    fn unrelated_commit_releases_nothing() {
        let mut processor = CommitProcessor::default();
        processor.submit(ANN, Some(Cxid(7)), "write 7");
        assert_eq!(processor.committed(ANN, Cxid(6)).answered, None);
        assert_eq!(processor.len(), 1);
        assert_eq!(processor.committed(ANN, Cxid(7)).answered, Some("write 7"));
    }
}
