//! Appends transactions to the log, syncs them in batches and rolls the log.
//!
//! Follows ZooKeeper 3.8.4 `SyncRequestProcessor`: transactions that arrive during one fsync form
//! the next batch, unless `flushDelay` collects more.

use std::collections::VecDeque;

use hadr_core::engine::time::{Monotonic, SimDuration};

use super::interface::Logged;
use super::types::{Settings, Zxid};

/// `SyncRequestProcessor`. Volatile.
#[derive(Clone, Debug)]
pub struct LogThread<T> {
    queue: VecDeque<Logged<T>>,
    /// An fsync is in flight.
    syncing: bool,
    /// An earlier thread that was not joined has an fsync in flight. `FileTxnLog` blocks appends
    /// until it completes.
    blocked_by_old_fsync: bool,
    /// Configuration writes in flight. Appends wait for them.
    pub(super) configs_awaited: u32,
    /// `toFlush` of the fsync in flight.
    flushing: Vec<Zxid>,
    /// Transactions left in the queue by an earlier role.
    orphans: Vec<Logged<T>>,
    /// The file was truncated without reopening this writer, so new records land after a hole.
    beyond_hole: bool,
    /// Not reset by elections, like upstream's per-process counter.
    appended_since_roll: u64,
    roll_after: u64,
    batch_max: usize,
    flush_delay: SimDuration,
    flushed_at: Monotonic,
    /// A write failed and the thread has exited. Further transactions are never written.
    dead: bool,
}

/// The transactions covered by one fsync.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Batch<T> {
    /// The transactions to append before the fsync.
    pub append: Vec<Logged<T>>,
    /// Begin a new file after them and take a snapshot.
    pub roll: bool,
}

impl<T: Clone> LogThread<T> {
    /// Rolls first after more than `snap_count` transactions.
    pub const fn new(settings: &Settings) -> LogThread<T> {
        LogThread {
            queue: VecDeque::new(),
            syncing: false,
            blocked_by_old_fsync: false,
            configs_awaited: 0,
            flushing: Vec::new(),
            orphans: Vec::new(),
            beyond_hole: false,
            appended_since_roll: 0,
            roll_after: settings.snap_count,
            batch_max: settings.batch_max,
            flush_delay: settings.flush_delay,
            flushed_at: Monotonic::from_nanos(0),
            dead: false,
        }
    }

    /// Sets the next roll threshold: `snapCount / 2` plus a random number below that.
    pub const fn set_roll_after(&mut self, transactions: u64) {
        self.roll_after = transactions;
    }

    /// Queues a transaction.
    pub fn submit(&mut self, logged: Logged<T>) {
        self.queue.push_back(logged);
    }

    /// How long to wait for more transactions before flushing: a third of `flushDelay` after each
    /// one, but no longer than `flushDelay` since the last flush.
    pub fn poll_timeout(&self, now: Monotonic) -> Option<SimDuration> {
        if self.syncing || self.queue.is_empty() || self.batch_max <= self.queue.len() {
            return None;
        }
        let remaining = self.flush_delay.saturating_sub(now.since(self.flushed_at));
        (!remaining.is_zero()).then(|| remaining.min(self.flush_delay.scaled(1, 3)))
    }

    /// Starts the next batch, unless the log is busy or the queue is empty.
    pub fn next_batch(&mut self) -> Option<Batch<T>> {
        if self.dead || self.syncing || self.blocked_by_old_fsync || self.queue.is_empty() {
            return None;
        }
        if 0 < self.configs_awaited {
            return None;
        }
        let size = self.queue.len().min(self.batch_max);
        self.flushing.extend(self.queue.iter().take(size).map(|logged| logged.zxid));
        self.syncing = true;
        let mut append = std::mem::take(&mut self.orphans);
        append.extend(self.queue.drain(..size));
        Some(Batch { roll: self.count(append.len()), append })
    }

    /// Records that another thread is appending and syncing. The next batch waits for it.
    pub const fn write_through(&mut self) {
        self.syncing = true;
    }

    /// Whether new records land after a hole, where a reader cannot reach them.
    pub const fn writes_beyond_hole(&self) -> bool {
        self.beyond_hole
    }

    /// Whether everything submitted is durable.
    pub fn idle(&self) -> bool {
        !self.syncing && self.queue.is_empty()
    }

    /// Completes the fsync and returns the zxids that are now durable.
    pub fn flushed(&mut self, now: Monotonic) -> Vec<Zxid> {
        self.flushed_at = now;
        self.syncing = false;
        std::mem::take(&mut self.flushing)
    }

    /// Whether a write has failed.
    pub const fn is_dead(&self) -> bool {
        self.dead
    }

    /// Handles a failed write. The `ZooKeeperCriticalThread` exits and is not restarted during this
    /// role.
    pub fn fail(&mut self) {
        self.forget_batch();
        self.dead = true;
    }

    /// Drops the queue at the end of a role. The thread is already dead, or dies when it
    /// acknowledges its current batch on the closed socket.
    pub fn die(&mut self) {
        self.blocked_by_old_fsync |= self.syncing;
        self.forget_batch();
        self.queue.clear();
        self.dead = false;
    }

    /// Ends a role without stopping the thread, so its queue is still appended later.
    pub fn detach(&mut self) {
        self.orphans.extend(self.queue.drain(..));
        self.die();
    }

    /// Unblocks appends once the fsync of an unjoined thread has completed.
    pub const fn on_old_fsync_done(&mut self) {
        self.blocked_by_old_fsync = false;
    }

    /// Records that appends continue in a new file.
    pub const fn rolled(&mut self) {
        self.appended_since_roll = 0;
        self.beyond_hole = false;
    }

    /// Handles truncation. Appends continue in a new file if `reopens` is set, otherwise at the old
    /// offset.
    pub const fn on_truncated(&mut self, reopens: bool) {
        self.rolled();
        self.beyond_hole = !reopens;
    }

    fn forget_batch(&mut self) {
        self.syncing = false;
        self.flushing.clear();
    }

    fn count(&mut self, appended: usize) -> bool {
        self.appended_since_roll += appended as u64;
        let roll = self.roll_after < self.appended_since_roll;
        if roll {
            self.appended_since_roll = 0;
        }
        roll
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Monotonic = Monotonic::from_nanos(0);

    fn logged(n: u64) -> Logged<()> {
        Logged { zxid: Zxid(n), txn: () }
    }

    fn thread(change: impl Fn(&mut Settings)) -> LogThread<()> {
        let mut settings = Settings::sample(1, 3);
        change(&mut settings);
        LogThread::new(&settings)
    }

    #[test]
    fn batches_txns_that_arrive_during_fsync() {
        let mut thread = thread(|_| ());
        thread.submit(logged(1));
        assert_eq!(thread.next_batch().map(|batch| batch.append.len()), Some(1));
        for n in 2..=4 {
            thread.submit(logged(n));
            assert_eq!(thread.next_batch(), None);
        }
        assert_eq!(thread.flushed(NOW), [Zxid(1)]);
        assert_eq!(thread.next_batch().map(|batch| batch.append.len()), Some(3));
        assert_eq!(thread.flushed(NOW), [Zxid(2), Zxid(3), Zxid(4)]);
        assert!(thread.idle());
    }

    #[test]
    fn flush_delay_counts_from_last_flush() {
        let ms = SimDuration::from_millis;
        let mut thread = thread(|settings| {
            settings.flush_delay = ms(30);
            settings.batch_max = 3;
        });
        let poll_timeout =
            |thread: &LogThread<()>, after: u64| thread.poll_timeout(NOW + ms(after));
        thread.submit(logged(1));
        assert_eq!(poll_timeout(&thread, 5), Some(ms(10)));
        assert_eq!(poll_timeout(&thread, 25), Some(ms(5)));
        assert_eq!(poll_timeout(&thread, 30), None); // `flushDelay` has elapsed
        thread.submit(logged(2));
        thread.submit(logged(3));
        assert_eq!(poll_timeout(&thread, 5), None); // a full batch
    }

    #[test]
    fn rolls_log_after_snap_count() {
        let mut thread = thread(|settings| settings.snap_count = 2);
        let rolls: Vec<bool> = (1..=4)
            .map(|n| {
                thread.submit(logged(n));
                let batch = thread.next_batch().expect("idle");
                thread.flushed(NOW);
                batch.roll
            })
            .collect();
        assert_eq!(rolls, [false, false, true, false]);
    }
}
