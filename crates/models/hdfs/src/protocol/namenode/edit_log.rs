//! Assigns transaction ids, queues edits and batches them for group commit.
//!
//! Follows Hadoop 3.4.1 `FSEditLogAsync`, `FSEditLog.beginTransaction`, `logSync` and
//! `EditsDoubleBuffer`. The 8-permit semaphore for callers without the monitor is not modelled: in
//! 3.4.1 every caller of `logEdit` holds the monitor and the namespace lock, so only one waits at a
//! time.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::mutation;

/// The queue is full: the caller waits, with its locks, until the running flush has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueueFull;

#[derive(Clone, Copy, Debug)]
enum Entry<E, W> {
    Edit {
        edit: E,
        bytes: u32,
        waiter: Option<W>,
    },
    /// `logSyncAll`: its caller resumes once all earlier edits are durable.
    Barrier {
        waiter: W,
    },
}

/// What one flush carries: the ready half of the double buffer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Batch<E> {
    /// Transaction id of the first edit; of the next one if there are none.
    pub first: u64,
    /// In order; empty when only a barrier asked for the flush.
    pub edits: Arc<[E]>,
    /// The total size of the edits.
    pub bytes: u64,
}

/// The edit log of an active NameNode. `E` is an edit, and `W` is a waiter to notify once it is
/// durable.
#[derive(Clone, Debug)]
pub struct EditLog<E, W> {
    queue_limit: usize,
    queue: VecDeque<Entry<E, W>>,
    /// `txid`: the last assigned transaction id.
    last: u64,
    /// `synctxid`: the last durable transaction id.
    synced: u64,
    /// The last txid and the waiters of the batch in flight. `None` while the sync thread is idle.
    flushing: Option<(u64, Vec<W>)>,
    /// First transaction of the open segment.
    segment_first: Option<u64>,
}

impl<E: Clone, W: Clone> EditLog<E, W> {
    /// A log whose next transaction is the one after `last`; `queue_limit` edits may be pending.
    pub fn open_after(last: u64, queue_limit: usize) -> EditLog<E, W> {
        assert!(0 < queue_limit);
        EditLog {
            queue_limit,
            queue: VecDeque::new(),
            last,
            synced: last,
            flushing: None,
            segment_first: None,
        }
    }

    /// The last assigned transaction id.
    pub const fn last(&self) -> u64 {
        self.last
    }

    /// The last transaction id that every required journal holds.
    pub const fn synced(&self) -> u64 {
        self.synced
    }

    /// Edits that wait for a flush (metric PendingEditsCount).
    pub fn pending(&self) -> usize {
        self.queue.len()
    }

    /// Whether a flush is in flight.
    pub const fn is_flushing(&self) -> bool {
        self.flushing.is_some()
    }

    /// The open segment's first transaction.
    pub const fn segment_first(&self) -> Option<u64> {
        self.segment_first
    }

    /// `getCurSegmentTxId` against `lastWritten`: how many transactions the open segment holds.
    pub fn segment_transactions(&self) -> u64 {
        self.segment_first.map_or(0, |first| self.last + 1 - first)
    }

    /// A segment begins with the next transaction.
    pub fn segment_started(&mut self) {
        assert!(self.segment_first.is_none(), "a segment is open");
        self.segment_first = Some(self.last + 1);
    }

    /// The open segment is finalized; gives its first and last transaction.
    pub fn segment_ended(&mut self) -> (u64, u64) {
        let first = self.segment_first.take().expect("a segment is open");
        (first, self.last)
    }

    /// `logEdit`: assigns the next transaction id and queues the edit, both under the log's
    /// monitor.
    ///
    /// # Errors
    /// The queue is full, so the caller must wait.
    #[inline(always)]
    pub fn enqueue(
        &mut self,
        bytes: u32,
        waiter: Option<W>,
        make: impl FnOnce(u64) -> E,
    ) -> Result<u64, QueueFull> {
        if mutation!("namenode/unlimited-edit-queue", !self.has_room(1), false) {
            return Err(QueueFull);
        }
        self.last += 1;
        let edit = make(self.last);
        self.queue.push_back(Entry::Edit { edit, bytes, waiter });
        Ok(self.last)
    }

    /// Queues a segment start or end marker. The caller holds the namespace lock, so the limit is
    /// exceeded by at most one.
    pub fn force(&mut self, edit: E, bytes: u32) -> u64 {
        self.last += 1;
        self.queue.push_back(Entry::Edit { edit, bytes, waiter: None });
        self.last
    }

    /// Whether `edits` more may be queued now.
    pub fn has_room(&self, edits: usize) -> bool {
        self.queue.len() + edits <= self.queue_limit
    }

    /// `logSyncAll`: notifies `waiter` once all earlier edits are durable. The caller holds the
    /// namespace lock, so the limit is exceeded by at most one.
    pub fn barrier(&mut self, waiter: W) {
        self.queue.push_back(Entry::Barrier { waiter });
    }

    /// Takes edits until the queue is empty, the batch reaches `capacity` bytes (`shouldForceSync`)
    /// or a barrier is next. Returns `None` if a flush is in flight or nothing is queued.
    #[inline(always)]
    pub fn take_batch(&mut self, capacity: u64) -> Option<Batch<E>> {
        if self.flushing.is_some() || self.queue.is_empty() {
            return None;
        }
        let (mut count, mut sum) = (0, 0);
        while mutation!("namenode/unlimited-batch", sum < capacity, true)
            && let Some(Entry::Edit { bytes, .. }) = self.queue.get(count)
        {
            (count, sum) = (count + 1, sum + u64::from(*bytes));
        }
        let mut waiters = Vec::with_capacity(1);
        let edits = (0..count).map(|_| {
            let Some(Entry::Edit { edit, waiter, .. }) = self.queue.pop_front() else {
                unreachable!("the queue holds the counted edits")
            };
            waiters.extend(waiter);
            edit
        });
        let batch = Batch { first: self.synced + 1, edits: edits.collect(), bytes: sum };
        if let Some(Entry::Barrier { waiter }) = self.queue.pop_front_if(|_| sum < capacity) {
            waiters.push(waiter);
        }
        let last = self.synced + batch.edits.len() as u64;
        assert!(last <= self.last, "a batch holds only what was given a transaction id");
        self.flushing = Some((last, waiters));
        Some(batch)
    }

    /// Completes a flush that has reached every required journal. Returns its waiters in order.
    #[inline]
    pub fn flushed(&mut self) -> Vec<W> {
        let (last, waiters) = self.flushing.take().expect("a flush is in progress");
        assert!(self.synced <= last);
        self.synced = last;
        waiters
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const CAPACITY: u64 = 512 * 1024;

    #[test]
    fn releases_waiters_in_txid_order_after_flush() {
        let mut log = EditLog::open_after(100, 4_096);
        assert_eq!(log.enqueue(200, Some('a'), |txid| txid), Ok(101));
        let batch = log.take_batch(CAPACITY).unwrap();
        assert_eq!((batch.first, batch.edits), (101, [101].into()));
        log.enqueue(200, Some('b'), |txid| txid).unwrap();
        log.enqueue(200, None, |txid| txid).unwrap();
        log.enqueue(200, Some('c'), |txid| txid).unwrap();
        assert_eq!(log.take_batch(CAPACITY), None, "one flush at a time");
        assert_eq!((log.flushed(), log.synced()), (vec!['a'], 101));
        let batch = log.take_batch(CAPACITY).unwrap();
        assert_eq!((batch.first, batch.edits, batch.bytes), (102, [102, 103, 104].into(), 600));
        assert_eq!((log.flushed(), log.synced()), (vec!['b', 'c'], 104));
        assert_eq!(log.take_batch(CAPACITY), None);
    }

    #[test]
    fn full_edit_queue_rejects_until_drained() {
        let mut log: EditLog<u64, ()> = EditLog::open_after(0, 3);
        for _ in 0..3 {
            log.enqueue(1, None, |txid| txid).unwrap();
        }
        assert_eq!(log.enqueue(1, None, |txid| txid), Err(QueueFull));
        assert_eq!(log.last(), 3, "a refused edit consumes no transaction id");
        log.take_batch(CAPACITY).unwrap();
        assert_eq!(log.enqueue(1, None, |txid| txid), Ok(4));
    }

    #[test]
    fn a_full_buffer_is_synced_although_edits_wait() {
        let mut log: EditLog<u64, ()> = EditLog::open_after(0, 4_096);
        for _ in 0..10 {
            log.enqueue(200 * 1024, None, |txid| txid).unwrap();
        }
        let mut sizes = Vec::new();
        while let Some(batch) = log.take_batch(CAPACITY) {
            sizes.push(batch.edits.len());
            log.flushed();
        }
        assert_eq!(sizes, [3, 3, 3, 1]); // 3 x 200 KB is the first sum of at least 512 KB
    }

    #[test]
    fn a_barrier_ends_its_batch_and_an_empty_one_carries_no_edit() {
        let mut log = EditLog::open_after(0, 10);
        log.enqueue(1, Some(1), |txid| txid).unwrap();
        log.barrier(2);
        log.enqueue(1, Some(3), |txid| txid).unwrap();
        assert_eq!(*log.take_batch(CAPACITY).unwrap().edits, [1]);
        assert_eq!(log.flushed(), [1, 2]);
        assert_eq!(*log.take_batch(CAPACITY).unwrap().edits, [2]);
        log.flushed();
        log.barrier(4);
        assert!(log.take_batch(CAPACITY).unwrap().edits.is_empty());
        assert_eq!((log.flushed(), log.synced()), (vec![4], 2));
    }

    #[test]
    fn a_segment_counts_its_transactions() {
        let mut log: EditLog<u64, ()> = EditLog::open_after(40, 10);
        log.segment_started();
        assert_eq!(log.segment_transactions(), 0);
        log.enqueue(1, None, |txid| txid).unwrap();
        log.enqueue(1, None, |txid| txid).unwrap();
        assert_eq!((log.segment_transactions(), log.segment_ended()), (2, (41, 42)));
    }

    /// The closed form: flush k starts once flush k-1 has ended and an edit is queued. It takes
    /// exactly the edits that arrived between the two starts.
    fn expected_batches(arrivals: &[u64], flush: u64) -> Vec<(u64, usize)> {
        let (mut batches, mut taken, mut free) = (Vec::new(), 0, 0);
        while taken < arrivals.len() {
            let start = free.max(arrivals[taken]);
            let upto = arrivals.partition_point(|at| *at <= start);
            batches.push((start, upto - taken));
            (taken, free) = (upto, start + flush);
        }
        batches
    }

    proptest! {
        #[test]
        fn group_commit_matches_closed_form(
            mut arrivals in prop::collection::vec(0..2_000_u64, 0..200),
            flush in 1..60_u64,
        ) {
            arrivals.sort_unstable();
            let mut log: EditLog<u64, u64> = EditLog::open_after(0, 4_096);
            let (mut batches, mut ends, mut next) = (Vec::new(), None, 0);
            for now in 0..4_000 + 60 * 200 {
                if ends == Some(now) {
                    log.flushed();
                    ends = None;
                }
                while next < arrivals.len() && arrivals[next] == now {
                    log.enqueue(200, Some(now), |txid| txid).unwrap();
                    next += 1;
                }
                if let Some(batch) = log.take_batch(CAPACITY) {
                    batches.push((now, batch.edits.len()));
                    ends = Some(now + flush);
                }
            }
            prop_assert_eq!(batches, expected_batches(&arrivals, flush));
        }
    }
}
