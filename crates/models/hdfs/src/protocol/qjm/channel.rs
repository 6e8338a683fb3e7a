//! A writer's bounded request queue for one journal.
//!
//! Requests run one at a time, in order. After a failed batch the journal is out of sync until the
//! next segment starts.
//!
//! Follows Hadoop 3.4.1 `qjournal/client/IPCLoggerChannel.java`. Lag metrics and security are not
//! modelled, and a process id stands for the HTTP address.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::{Answer, Call, Epoch, Refusal, RequestInfo, SegmentState, TxId};

/// `HEARTBEAT_INTERVAL_MILLIS`: the minimum time from the end of one heartbeat to an out-of-sync
/// journal to the start of the next.
const HEARTBEAT_INTERVAL: SimDuration = SimDuration::from_millis(1_000);

/// How a call failed below the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IpcFailure {
    /// No connection was made, so the journal did not receive the request.
    NotSent,
    /// The connection broke after the request: it may or may not have been done.
    SentAndLost,
    /// No response arrived in time.
    TimedOut,
}

/// Why a journal counts as failed in a quorum call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The journal rejected the request.
    Refused(Refusal),
    /// The journal threw an exception outside the QJM protocol.
    Remote,
    /// The RPC failed.
    Ipc(IpcFailure),
    /// `LoggerTooFarBehindException`: the queue is full.
    TooFarBehind,
    /// `JournalOutOfSyncException`: disabled until the next roll.
    Disabled,
}

/// An operation queued on a channel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Task<E> {
    /// `getJournalState`.
    JournalState,
    /// `newEpoch`.
    NewEpoch {
        /// The writer's namespace id.
        namespace: u64,
        /// The proposed epoch.
        epoch: Epoch,
    },
    /// `startLogSegment`.
    StartLogSegment {
        /// First edit.
        txid: TxId,
    },
    /// `sendEdits`.
    SendEdits {
        /// The first txid of the segment.
        segment: TxId,
        /// The txid of the first edit.
        first: TxId,
        edits: Arc<[E]>,
        bytes: u64,
    },
    /// `finalizeLogSegment`.
    FinalizeLogSegment {
        /// First edit.
        start: TxId,
        /// Last edit.
        end: TxId,
    },
    /// `prepareRecovery`.
    PrepareRecovery {
        /// First edit.
        segment: TxId,
    },
    /// `acceptRecovery`.
    AcceptRecovery {
        /// The segment state that recovery chose.
        segment: SegmentState,
        /// The journal to download it from.
        from: ProcessId,
    },
    /// `purgeLogsOlderThan`.
    PurgeLogsOlderThan {
        /// Edits from here on are kept.
        min: TxId,
    },
    /// `isFormatted`.
    IsFormatted,
    /// `format`.
    Format { namespace: u64 },
}

impl<E> Task<E> {
    const fn bytes(&self) -> u64 {
        match self {
            Task::SendEdits { bytes, .. } => *bytes,
            Task::JournalState
            | Task::NewEpoch { .. }
            | Task::StartLogSegment { .. }
            | Task::FinalizeLogSegment { .. }
            | Task::PrepareRecovery { .. }
            | Task::AcceptRecovery { .. }
            | Task::PurgeLogsOlderThan { .. }
            | Task::IsFormatted
            | Task::Format { .. } => 0,
        }
    }

    /// Whether an out-of-sync channel fails it.
    const fn needs_sync(&self) -> bool {
        match self {
            Task::SendEdits { .. } | Task::FinalizeLogSegment { .. } => true,
            Task::JournalState
            | Task::NewEpoch { .. }
            | Task::StartLogSegment { .. }
            | Task::PrepareRecovery { .. }
            | Task::AcceptRecovery { .. }
            | Task::PurgeLogsOlderThan { .. }
            | Task::IsFormatted
            | Task::Format { .. } => false,
        }
    }
}

/// An output of a channel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event<E> {
    /// Send this call now.
    Send(Call<E>),
    /// A task has completed.
    Ended {
        /// The quorum call that it belongs to.
        number: u64,
        result: Result<Answer<E>, Failure>,
    },
}

/// The kind of request in flight.
#[derive(Clone, Debug)]
enum InFlight {
    Edits {
        number: u64,
        bytes: u64,
    },
    Start {
        number: u64,
    },
    Other {
        number: u64,
    },
    /// A heartbeat sent in place of a task of size `bytes`. The task fails afterwards.
    Heartbeat {
        number: u64,
        bytes: u64,
    },
}

/// The writer's channel to one journal.
#[derive(Clone, Debug)]
pub struct Channel<E> {
    queue: VecDeque<(u64, Task<E>)>,
    queue_limit_bytes: u64,
    queued_bytes: u64,
    in_flight: Option<InFlight>,
    epoch: Epoch,
    serial_next: u64,
    committed: Option<TxId>,
    disables_lagging: bool,
    out_of_sync: bool,
    heartbeat_ended: Option<Monotonic>,
}

impl<E> Channel<E> {
    /// Creates an idle channel. With `disables_lagging`, a failed batch marks it out of sync.
    pub const fn new(queue_limit_bytes: u64, disables_lagging: bool) -> Channel<E> {
        Channel {
            queue: VecDeque::new(),
            queue_limit_bytes,
            queued_bytes: 0,
            in_flight: None,
            epoch: Epoch::NONE,
            serial_next: 0,
            committed: None,
            disables_lagging,
            out_of_sync: false,
            heartbeat_ended: None,
        }
    }

    /// `setEpoch`.
    pub const fn set_epoch(&mut self, epoch: Epoch) {
        self.epoch = epoch;
    }

    /// `setCommittedTxId`. The value is sent with the next request.
    pub fn set_committed(&mut self, txid: TxId) {
        assert!(self.committed.is_none_or(|before| before <= txid), "commits only advance");
        self.committed = Some(txid);
    }

    /// Whether batches are failed until the next segment starts.
    pub const fn is_out_of_sync(&self) -> bool {
        self.out_of_sync
    }

    /// Whether no request is queued or in flight.
    pub fn is_idle(&self) -> bool {
        self.in_flight.is_none() && self.queue.is_empty()
    }

    /// The bytes of edits queued or in flight.
    pub const fn queued_bytes(&self) -> u64 {
        self.queued_bytes
    }

    /// Queues a task, or fails it immediately if the queue is full.
    #[inline(always)]
    pub fn submit(
        &mut self,
        number: u64,
        task: Task<E>,
        now: Monotonic,
        mut emit: impl FnMut(Event<E>),
    ) {
        let bytes = task.bytes();
        if 0 < self.queued_bytes && self.queue_limit_bytes < self.queued_bytes + bytes {
            return emit(Event::Ended { number, result: Err(Failure::TooFarBehind) });
        }
        self.queued_bytes += bytes;
        if self.is_idle() && !self.out_of_sync {
            return self.run(number, task, &mut emit);
        }
        self.queue.push_back((number, task));
        self.run_next(now, &mut emit);
    }

    /// Completes the request in flight and starts the next.
    #[inline(always)]
    pub fn ended(
        &mut self,
        result: Result<Answer<E>, Failure>,
        now: Monotonic,
        mut emit: impl FnMut(Event<E>),
    ) {
        let in_flight = self.in_flight.take().expect("a request is in flight");
        let (number, result) = match in_flight {
            InFlight::Edits { number, bytes } => {
                self.queued_bytes -= bytes;
                self.out_of_sync |= result.is_err() && self.disables_lagging;
                (number, result)
            }
            InFlight::Start { number } => {
                self.out_of_sync &= result.is_err();
                (number, result)
            }
            InFlight::Other { number } => (number, result),
            InFlight::Heartbeat { number, bytes } => {
                self.queued_bytes -= bytes;
                self.heartbeat_ended = Some(now);
                (number, Err(result.err().unwrap_or(Failure::Disabled)))
            }
        };
        emit(Event::Ended { number, result });
        if !self.queue.is_empty() {
            self.run_next(now, &mut emit);
        }
    }

    #[inline(never)]
    fn run_next(&mut self, now: Monotonic, emit: &mut impl FnMut(Event<E>)) {
        while self.in_flight.is_none() {
            let Some((number, task)) = self.queue.pop_front() else { return };
            if !(mutation!("qjm/ignore-out-of-sync", self.out_of_sync, false) && task.needs_sync())
            {
                self.run(number, task, emit);
            } else if self.heartbeat_is_due(now) {
                self.in_flight = Some(InFlight::Heartbeat { number, bytes: task.bytes() });
                let info = self.request_info();
                emit(Event::Send(Call::Heartbeat { info }));
            } else {
                self.queued_bytes -= task.bytes();
                emit(Event::Ended { number, result: Err(Failure::Disabled) });
            }
        }
    }

    fn heartbeat_is_due(&self, now: Monotonic) -> bool {
        self.heartbeat_ended.is_none_or(|ended| HEARTBEAT_INTERVAL < now.since(ended))
    }

    #[inline(always)]
    fn run(&mut self, number: u64, task: Task<E>, emit: &mut impl FnMut(Event<E>)) {
        self.in_flight = Some(match &task {
            Task::SendEdits { bytes, .. } => InFlight::Edits { number, bytes: *bytes },
            Task::StartLogSegment { .. } => InFlight::Start { number },
            Task::JournalState
            | Task::NewEpoch { .. }
            | Task::FinalizeLogSegment { .. }
            | Task::PrepareRecovery { .. }
            | Task::AcceptRecovery { .. }
            | Task::PurgeLogsOlderThan { .. }
            | Task::IsFormatted
            | Task::Format { .. } => InFlight::Other { number },
        });
        let call = match task {
            Task::JournalState => Call::JournalState,
            Task::NewEpoch { namespace, epoch } => Call::NewEpoch { namespace, epoch },
            Task::StartLogSegment { txid } => {
                Call::StartLogSegment { info: self.request_info(), txid }
            }
            Task::SendEdits { segment, first, edits, bytes } => {
                Call::Journal { info: self.request_info(), segment, first, edits, bytes }
            }
            Task::FinalizeLogSegment { start, end } => {
                Call::FinalizeLogSegment { info: self.request_info(), start, end }
            }
            Task::PrepareRecovery { segment } => {
                Call::PrepareRecovery { info: self.request_info(), segment }
            }
            Task::AcceptRecovery { segment, from } => {
                Call::AcceptRecovery { info: self.request_info(), segment, from }
            }
            Task::PurgeLogsOlderThan { min } => {
                Call::PurgeLogsOlderThan { info: self.request_info(), min }
            }
            Task::IsFormatted => Call::IsFormatted,
            Task::Format { namespace } => Call::Format { namespace },
        };
        emit(Event::Send(call));
    }

    /// `createReqInfo`. Built at send time, so that it carries the latest committed txid.
    fn request_info(&mut self) -> RequestInfo {
        assert!(self.epoch != Epoch::NONE, "a write requires an epoch");
        let serial = self.serial_next;
        self.serial_next += 1;
        RequestInfo { epoch: self.epoch, serial, committed: self.committed }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Harness {
        channel: Channel<u8>,
        now_ms: u64,
    }

    const REFUSED: Result<Answer<u8>, Failure> = Err(Failure::Refused(Refusal::NoSegmentOpen));
    const ACCEPTED: Result<Answer<u8>, Failure> = Ok(Answer::Done);

    impl Harness {
        fn new() -> Harness {
            let mut channel = Channel::new(100, true);
            channel.set_epoch(Epoch(1));
            Harness { channel, now_ms: 0 }
        }

        fn describe(&mut self, events: Vec<Event<u8>>) -> Vec<String> {
            let name = |event| match event {
                Event::Send(Call::Journal { first, .. }) => format!("journal {}", first.0),
                Event::Send(Call::Heartbeat { .. }) => "heartbeat".to_string(),
                Event::Send(call) => format!("{call:?}").split(' ').next().unwrap().to_string(),
                Event::Ended { number, result: Ok(_) } => format!("{number} ok"),
                Event::Ended { number, result: Err(Failure::Disabled) } => {
                    format!("{number} disabled")
                }
                Event::Ended { number, result: Err(Failure::TooFarBehind) } => {
                    format!("{number} too far behind")
                }
                Event::Ended { number, result: Err(_) } => format!("{number} failed"),
            };
            events.into_iter().map(name).collect()
        }

        fn edits(&mut self, number: u64, bytes: u64) -> Vec<String> {
            let (edits, first) = (Arc::from([1_u8]), TxId(number));
            let task = Task::SendEdits { segment: TxId(1), first, edits, bytes };
            self.submit(number, task)
        }

        fn submit(&mut self, number: u64, task: Task<u8>) -> Vec<String> {
            let mut events = Vec::new();
            let now = Monotonic::from_nanos(self.now_ms * 1_000_000);
            self.channel.submit(number, task, now, &mut |event| events.push(event));
            self.describe(events)
        }

        fn ended(&mut self, result: Result<Answer<u8>, Failure>) -> Vec<String> {
            let mut events = Vec::new();
            let now = Monotonic::from_nanos(self.now_ms * 1_000_000);
            self.channel.ended(result, now, &mut |event| events.push(event));
            self.describe(events)
        }
    }

    #[test]
    fn one_request_at_a_time_in_order() {
        let mut harness = Harness::new();
        assert_eq!(harness.edits(1, 10), ["journal 1"]);
        assert_eq!(harness.edits(2, 10), [""; 0]);
        assert_eq!(harness.edits(3, 10), [""; 0]);
        assert_eq!(harness.ended(ACCEPTED), ["1 ok", "journal 2"]);
        assert_eq!(harness.channel.queued_bytes(), 20);
    }

    /// The first failed batch disables the journal. Queued batches fail after one heartbeat, and
    /// heartbeats are more than a second apart.
    #[test]
    fn failed_batch_disables_journal_until_roll() {
        let mut harness = Harness::new();
        harness.edits(1, 10);
        harness.edits(2, 10);
        harness.edits(3, 10);
        assert_eq!(harness.ended(REFUSED), ["1 failed", "heartbeat"]);
        harness.now_ms = 10_000; // ten refused connects
        assert_eq!(harness.ended(REFUSED), ["2 failed", "3 disabled"]);
        harness.now_ms = 11_000;
        assert_eq!(harness.edits(4, 10), ["4 disabled"]); // not *more* than a second
        harness.now_ms = 11_001;
        assert_eq!(harness.edits(5, 10), ["heartbeat"]);
        assert_eq!(harness.ended(ACCEPTED), ["5 disabled"]);
        let finalize = Task::FinalizeLogSegment { start: TxId(1), end: TxId(5) };
        assert_eq!(harness.submit(6, finalize), ["6 disabled"]);
        let start = Task::StartLogSegment { txid: TxId(6) };
        assert_eq!(harness.submit(7, start.clone()), ["StartLogSegment"]);
        harness.ended(REFUSED);
        assert!(harness.channel.is_out_of_sync()); // a failed start changes nothing
        harness.submit(8, start);
        harness.ended(ACCEPTED);
        assert_eq!(harness.edits(9, 10), ["journal 9"]);
        assert_eq!(harness.channel.queued_bytes(), 10);
    }

    #[test]
    fn a_full_queue_fails_the_batch_without_marking_the_journal() {
        let mut harness = Harness::new();
        assert_eq!(harness.edits(1, 500), ["journal 1"]); // an empty queue takes any size
        assert_eq!(harness.edits(2, 1), ["2 too far behind"]);
        assert_eq!(harness.ended(ACCEPTED), ["1 ok"]);
        assert!(!harness.channel.is_out_of_sync());
        assert_eq!(harness.edits(3, 1), ["journal 3"]); // with a gap: the journal will refuse it
    }

    #[test]
    fn requests_carry_latest_commit_and_serial() {
        let mut harness = Harness::new();
        let mut events = Vec::new();
        let edits = |first| Task::SendEdits {
            segment: TxId(1),
            first: TxId(first),
            edits: Arc::from([1]),
            bytes: 1,
        };
        let now = Monotonic::from_nanos(0);
        harness.channel.submit(1, edits(1), now, &mut |event| events.push(event));
        harness.channel.submit(2, edits(2), now, &mut |event| events.push(event));
        harness.channel.set_committed(TxId(1)); // while the second waits
        harness.channel.ended(ACCEPTED, now, &mut |event| events.push(event));
        let infos: Vec<RequestInfo> = events
            .iter()
            .filter_map(|event| match event {
                Event::Send(call) => call.info().copied(),
                Event::Ended { .. } => None,
            })
            .collect();
        let info = |serial, committed| RequestInfo { epoch: Epoch(1), serial, committed };
        assert_eq!(infos, [info(0, None), info(1, Some(TxId(1)))]);
    }
}
