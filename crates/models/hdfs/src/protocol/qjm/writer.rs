//! The active NameNode's quorum writer: establishes an epoch, recovers the last segment and writes
//! edits.
//!
//! Follows Hadoop 3.4.1 `QuorumJournalManager`, `QuorumOutputStream` and `AsyncLoggerSet`. Upgrade,
//! rollback and discardSegments are not modelled.

use std::sync::Arc;

use hadr_core::engine::description::{Description, listed};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;
use hadr_core::protocol::Sink;

use super::channel::{Channel, Event, Failure, Task};
use super::quorum_call::{QuorumCall, Thresholds, Verdict};
use super::recovery::{self, Assertion, Choice, Rank};
use super::{Answer, Call, Epoch, LoggerId, Prepared, SegmentState, TxId};
use crate::invariants;

/// The writer decisions that an injected bug can replace.
#[derive(Clone, Copy, Debug)]
pub struct WriterRules {
    /// Ranks prepareRecovery responses.
    pub rank: Rank,
    /// The thresholds for a write, given the number of journals.
    pub write_quorum: fn(usize) -> Thresholds,
    /// Whether a journal that missed a batch gets no more before the next segment.
    pub disables_lagging: bool,
    /// Whether recovery succeeds when no prepareRecovery response contains the segment.
    pub lets_segments_vanish: bool,
    /// Whether requests carry the committed txid, which lets journals and the next writer reject a
    /// recovery that would lose it.
    pub tells_commits: bool,
    /// Maps the configured timeouts to the effective ones.
    pub limits: fn(Timeouts) -> Timeouts,
}

impl WriterRules {
    /// As upstream.
    pub const CORRECT: WriterRules = WriterRules {
        rank: recovery::rank,
        write_quorum: Thresholds::write_quorum,
        disables_lagging: true,
        lets_segments_vanish: true,
        tells_commits: true,
        limits: |configured| configured,
    };
}

/// How long each kind of quorum call may take.
#[derive(Clone, Copy, Debug)]
pub struct Timeouts {
    /// `dfs.qjournal.get-journal-state.timeout.ms`.
    pub get_journal_state: SimDuration,
    /// `dfs.qjournal.new-epoch.timeout.ms`.
    pub new_epoch: SimDuration,
    /// `dfs.qjournal.prepare-recovery.timeout.ms`.
    pub prepare_recovery: SimDuration,
    /// `dfs.qjournal.accept-recovery.timeout.ms`.
    pub accept_recovery: SimDuration,
    /// `dfs.qjournal.finalize-segment.timeout.ms`.
    pub finalize_segment: SimDuration,
    /// `dfs.qjournal.start-segment.timeout.ms`.
    pub start_segment: SimDuration,
    /// `dfs.qjournal.write-txns.timeout.ms`.
    pub write_txns: SimDuration,
    /// `dfs.qjm.operations.timeout`.
    pub operations: SimDuration,
}

/// The configuration of a writer.
#[derive(Clone, Debug)]
pub struct WriterSettings {
    /// The journals, in the order of the shared edits URI.
    pub loggers: Arc<[ProcessId]>,
    pub namespace: u64,
    pub timeouts: Timeouts,
    /// `dfs.qjournal.queued-edits.limit.mb`, in bytes, per journal.
    pub queue_limit_bytes: u64,
    pub rules: WriterRules,
}

/// An operation, RPC result or timer event for the writer. One operation runs at a time, until
/// `Done`.
#[derive(Clone, Debug)]
pub enum Input<E> {
    /// `recoverUnfinalizedSegments`: once, before any other write.
    Recover,
    /// `startLogSegment`.
    StartLogSegment {
        /// First edit.
        txid: TxId,
    },
    /// `flushAndSync` with edits in the ready buffer.
    Flush {
        /// The open segment.
        segment: TxId,
        /// The txid of the first edit.
        first: TxId,
        /// The edits; at least one.
        edits: Arc<[E]>,
        bytes: u64,
    },
    /// `finalizeLogSegment`.
    Finalize {
        /// First edit.
        start: TxId,
        /// Last edit.
        end: TxId,
    },
    /// `format`, by an operator: every journal must agree.
    Format,
    /// `purgeLogsOlderThan`. It may overlap another operation, and its result is ignored.
    Purge {
        /// Edits from here on are kept.
        min: TxId,
    },
    /// The call in flight to a journal has completed.
    RpcEnded { logger: LoggerId, result: Result<Answer<E>, Failure> },
    /// The timer fired.
    Woke,
}

/// Protocol steps reported for fault triggers and timeline phases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// getJournalState was sent.
    StateAsked,
    /// newEpoch was sent.
    NewEpochSent,
    /// A quorum promised this epoch.
    EpochEstablished(Epoch),
    /// prepareRecovery was sent.
    PrepareSent,
    /// acceptRecovery was sent.
    AcceptSent,
    /// finalizeLogSegment was sent for the recovered segment.
    RecoveryFinalizeSent,
    /// Recovery has finished.
    Recovered,
    /// startLogSegment was sent.
    StartSent,
    /// A batch of edits was sent.
    EditsSent,
    /// finalizeLogSegment was sent.
    FinalizeSent,
}

/// Why a quorum call failed. Upstream throws to the JournalSet, which terminates the NameNode
/// because the shared journal is required.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QuorumFailure {
    /// `IOException: Timed out waiting`.
    TimedOut,
    /// `QuorumException`: too few successes.
    TooManyFailures {
        /// The number of successes when the call ended.
        successes: usize,
    },
    /// Recovery found a contradiction.
    Assertion(Assertion),
}

/// How an operation ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Recovery has finished, and the writer may write.
    Recovered {
        /// The writer's epoch.
        epoch: Epoch,
        /// The segment that recovery finalised, if any.
        segment: Option<SegmentState>,
    },
    /// The segment is open.
    SegmentStarted,
    /// A quorum has the batch.
    Flushed {
        /// Its last edit.
        last: TxId,
    },
    /// The segment is closed.
    Finalized,
    /// Every journal is formatted.
    Formatted,
    Failed(QuorumFailure),
}

/// An action for the calling process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect<E> {
    /// Send a call to a journal, and report its result as `RpcEnded`.
    Call { logger: LoggerId, call: Call<E> },
    /// Set the timer, replacing any previous one.
    Arm(SimDuration),
    /// Cancel the timer.
    Disarm,
    /// A protocol step is taken.
    Step(Step),
    /// The operation is over.
    Done(Outcome),
}

/// The quorum call that the current operation is waiting for.
#[derive(Clone, Copy, Debug)]
enum Stage {
    JournalStates,
    NewEpoch { epoch: Epoch },
    Prepare { segment: TxId },
    Accept { choice: Choice },
    FinalizeRecovered { segment: SegmentState },
    Start,
    Flush { last: TxId },
    Finalize,
    HasSomeData,
    Format,
}

#[derive(Clone, Debug)]
struct PendingCall<E> {
    number: u64,
    stage: Stage,
    quorum: QuorumCall<Answer<E>, Failure>,
}

/// The quorum writer. Each promotion to active creates a new one.
#[derive(Clone, Debug)]
pub struct Writer<E> {
    settings: WriterSettings,
    channels: Vec<Channel<E>>,
    epoch: Epoch,
    is_active_writer: bool,
    pending: Option<PendingCall<E>>,
    number_last: u64,
}

impl<E: Clone> Writer<E> {
    /// A new instance, without an epoch.
    pub fn new(mut settings: WriterSettings) -> Writer<E> {
        settings.timeouts = (settings.rules.limits)(settings.timeouts);
        let disables_lagging = settings.rules.disables_lagging;
        let channel = || Channel::new(settings.queue_limit_bytes, disables_lagging);
        let channels = settings.loggers.iter().map(|_| channel()).collect();
        Writer {
            settings,
            channels,
            epoch: Epoch::NONE,
            is_active_writer: false,
            pending: None,
            number_last: 0,
        }
    }

    /// The writer's epoch, or `Epoch::NONE` until a quorum has promised one.
    pub const fn epoch(&self) -> Epoch {
        self.epoch
    }

    /// Adds its epoch, and the quorum call that it waits for.
    pub fn describe(&self, description: &mut Description) {
        if self.epoch != Epoch::NONE {
            description.fact("epoch", self.epoch.0);
        }
        let Some(PendingCall { stage, quorum, .. }) = &self.pending else { return };
        let call = match stage {
            Stage::JournalStates => "getJournalState",
            Stage::NewEpoch { .. } => "newEpoch",
            Stage::Prepare { .. } => "prepareRecovery",
            Stage::Accept { .. } => "acceptRecovery",
            Stage::FinalizeRecovered { .. } | Stage::Finalize => "finalizeLogSegment",
            Stage::Start => "startLogSegment",
            Stage::Flush { .. } => "journal",
            Stage::HasSomeData => "isFormatted",
            Stage::Format => "format",
        };
        let missing = quorum.missing();
        let nodes = if missing == 1 { "JournalNode" } else { "JournalNodes" };
        let silent = listed(quorum.silent().map(|logger| self.settings.loggers[logger.index()]));
        description
            .waits_for(format_args!("{missing} {nodes} in {call} (no answer from {silent})"));
    }

    /// Whether it may write.
    pub const fn is_active_writer(&self) -> bool {
        self.is_active_writer
    }

    /// Whether an operation is in progress.
    pub const fn is_busy(&self) -> bool {
        self.pending.is_some()
    }

    /// `close`: abandons the current operation. The channels take no new tasks, but finish those
    /// already queued.
    pub fn close(&mut self) {
        self.pending = None;
    }

    /// Whether every channel has finished.
    pub fn is_idle(&self) -> bool {
        self.channels.iter().all(Channel::is_idle)
    }

    /// The channels, in the order of the journals.
    pub fn channels(&self) -> &[Channel<E>] {
        &self.channels
    }

    /// Processes one input. `now` is the process's own clock.
    #[inline(always)]
    pub fn step(&mut self, input: Input<E>, now: Monotonic, out: &mut impl Sink<Effect<E>>) {
        match input {
            Input::Recover => {
                assert!(self.epoch == Epoch::NONE, "a writer acquires only one epoch");
                out.ask(Effect::Step(Step::StateAsked));
                self.begin(Stage::JournalStates, |_| Task::JournalState, now, out);
            }
            Input::StartLogSegment { txid } => {
                assert!(self.is_active_writer, "segments are recovered before one is started");
                out.ask(Effect::Step(Step::StartSent));
                self.begin(Stage::Start, |_| Task::StartLogSegment { txid }, now, out);
            }
            Input::Flush { segment, first, edits, bytes } => {
                assert!(self.is_active_writer, "only the active writer writes");
                let last = first.last_of(edits.len() as u64).expect("no empty batch is sent");
                out.ask(Effect::Step(Step::EditsSent));
                let task = |_| Task::SendEdits { segment, first, edits: Arc::clone(&edits), bytes };
                self.begin(Stage::Flush { last }, task, now, out);
            }
            Input::Finalize { start, end } => {
                assert!(self.is_active_writer, "only the active writer finalizes");
                out.ask(Effect::Step(Step::FinalizeSent));
                let task = |_| Task::FinalizeLogSegment { start, end };
                self.begin(Stage::Finalize, task, now, out);
            }
            Input::Format => {
                self.begin(Stage::HasSomeData, |_| Task::IsFormatted, now, out);
            }
            // Without an epoch, `createReqInfo` fails and the error is never observed.
            Input::Purge { .. } if self.epoch == Epoch::NONE => {}
            Input::Purge { min } => {
                self.number_last += 1;
                let number = self.number_last;
                self.submit_all(number, |_| Task::PurgeLogsOlderThan { min }, now, out);
            }
            Input::RpcEnded { logger, result } => {
                let mut answered = false;
                self.channels[logger.index()].ended(
                    result,
                    now,
                    #[inline(always)]
                    |event| {
                        answered |= Writer::on_channel_event(&mut self.pending, logger, event, out)
                    },
                );
                if answered {
                    self.poll(now, out);
                }
            }
            Input::Woke => self.poll(now, out),
        }
    }

    fn begin(
        &mut self,
        stage: Stage,
        task: impl Fn(LoggerId) -> Task<E>,
        now: Monotonic,
        out: &mut impl Sink<Effect<E>>,
    ) {
        assert!(self.pending.is_none(), "one operation at a time");
        self.number_last += 1;
        let number = self.number_last;
        let loggers = self.channels.len();
        let thresholds = match stage {
            Stage::HasSomeData | Stage::Format => Thresholds::all(loggers),
            Stage::JournalStates
            | Stage::NewEpoch { .. }
            | Stage::Prepare { .. }
            | Stage::Accept { .. }
            | Stage::FinalizeRecovered { .. }
            | Stage::Start
            | Stage::Flush { .. }
            | Stage::Finalize => {
                let voters = mutation!("actions/write-to-two-journals", loggers, 3);
                (self.settings.rules.write_quorum)(voters)
            }
        };
        let quorum = QuorumCall::new(loggers, thresholds, self.timeout_of(&stage), now);
        self.pending = Some(PendingCall { number, stage, quorum });
        self.submit_all(number, task, now, out);
        self.poll(now, out);
    }

    const fn timeout_of(&self, stage: &Stage) -> SimDuration {
        let timeouts = &self.settings.timeouts;
        match stage {
            Stage::JournalStates => timeouts.get_journal_state,
            Stage::NewEpoch { .. } => timeouts.new_epoch,
            Stage::Prepare { .. } => timeouts.prepare_recovery,
            Stage::Accept { .. } => timeouts.accept_recovery,
            Stage::FinalizeRecovered { .. } | Stage::Finalize => timeouts.finalize_segment,
            Stage::Start => timeouts.start_segment,
            Stage::Flush { .. } => timeouts.write_txns,
            Stage::HasSomeData | Stage::Format => timeouts.operations,
        }
    }

    fn submit_all(
        &mut self,
        number: u64,
        task: impl Fn(LoggerId) -> Task<E>,
        now: Monotonic,
        out: &mut impl Sink<Effect<E>>,
    ) {
        for logger in self.loggers() {
            self.submit(logger, (number, task(logger)), now, out);
        }
    }

    #[inline(always)]
    fn submit(
        &mut self,
        logger: LoggerId,
        (number, task): (u64, Task<E>),
        now: Monotonic,
        out: &mut impl Sink<Effect<E>>,
    ) {
        self.channels[logger.index()].submit(
            number,
            task,
            now,
            #[inline(always)]
            |event| _ = Writer::on_channel_event(&mut self.pending, logger, event, out),
        );
    }

    fn loggers(&self) -> impl Iterator<Item = LoggerId> + use<E> {
        (0..).map(LoggerId).take(self.channels.len())
    }

    /// Handles a channel event. Returns whether it was a response to the current operation; late
    /// responses are ignored.
    #[inline(always)]
    fn on_channel_event(
        pending: &mut Option<PendingCall<E>>,
        logger: LoggerId,
        event: Event<E>,
        out: &mut impl Sink<Effect<E>>,
    ) -> bool {
        match event {
            Event::Send(call) => out.ask(Effect::Call { logger, call }),
            Event::Ended { number, result } => {
                if let Some(pending) = pending.as_mut().filter(|pending| pending.number == number) {
                    pending.quorum.answer(logger, result);
                    return true;
                }
            }
        }
        false
    }

    #[inline(always)]
    fn poll(&mut self, now: Monotonic, out: &mut impl Sink<Effect<E>>) {
        let Some(pending) = &mut self.pending else { return };
        let verdict = pending.quorum.poll(now);
        if let Verdict::Wait(delay) = verdict {
            return out.ask(Effect::Arm(delay));
        }
        let PendingCall { stage, quorum, .. } = self.pending.take().expect("a call is pending");
        out.ask(Effect::Disarm);
        match verdict {
            Verdict::Reached => self.on_quorum(stage, &quorum, now, out),
            Verdict::TooManyFailures => {
                let successes = quorum.successes().count();
                fail(QuorumFailure::TooManyFailures { successes }, out);
            }
            Verdict::TimedOut => fail(QuorumFailure::TimedOut, out),
            Verdict::Wait(_) => unreachable!("handled above"),
        }
    }

    /// Starts the next stage, or finishes the operation, once a quorum has succeeded.
    fn on_quorum(
        &mut self,
        stage: Stage,
        quorum: &QuorumCall<Answer<E>, Failure>,
        now: Monotonic,
        out: &mut impl Sink<Effect<E>>,
    ) {
        match stage {
            Stage::JournalStates => self.propose_epoch(quorum, now, out),
            Stage::NewEpoch { epoch } => self.on_epoch_established(epoch, quorum, now, out),
            Stage::Prepare { segment } => self.choose_recovery(segment, quorum, now, out),
            Stage::Accept { choice: Choice { segment, .. } } => {
                out.ask(Effect::Step(Step::RecoveryFinalizeSent));
                let SegmentState { start, end, .. } = segment;
                let task = |_| Task::FinalizeLogSegment { start, end };
                self.begin(Stage::FinalizeRecovered { segment }, task, now, out);
            }
            Stage::FinalizeRecovered { segment } => self.finish_recovery(Some(segment), out),
            Stage::Start => out.ask(Effect::Done(Outcome::SegmentStarted)),
            Stage::Flush { last } => {
                for channel in
                    self.channels.iter_mut().filter(|_| self.settings.rules.tells_commits)
                {
                    channel.set_committed(last);
                }
                out.ask(Effect::Done(Outcome::Flushed { last }));
            }
            Stage::Finalize => out.ask(Effect::Done(Outcome::Finalized)),
            Stage::HasSomeData => {
                // The operator is assumed to confirm the re-format prompt.
                let namespace = self.settings.namespace;
                self.begin(Stage::Format, |_| Task::Format { namespace }, now, out);
            }
            Stage::Format => out.ask(Effect::Done(Outcome::Formatted)),
        }
    }

    /// The second half of `createNewUniqueEpoch`: proposes an epoch above every reported promise.
    #[cold]
    fn propose_epoch(
        &mut self,
        quorum: &QuorumCall<Answer<E>, Failure>,
        now: Monotonic,
        out: &mut impl Sink<Effect<E>>,
    ) {
        let promised = quorum.successes().filter_map(|(_, response)| match response {
            Answer::State { promised } => Some(*promised),
            Answer::Epoch { .. }
            | Answer::Prepared(_)
            | Answer::Formatted(_)
            | Answer::Manifest(_)
            | Answer::Edits { .. }
            | Answer::Done => None,
        });
        let epoch = promised.max().unwrap_or(Epoch::NONE).next();
        let namespace = self.settings.namespace;
        out.ask(Effect::Step(Step::NewEpochSent));
        let task = |_| Task::NewEpoch { namespace, epoch };
        self.begin(Stage::NewEpoch { epoch }, task, now, out);
    }

    #[cold]
    fn on_epoch_established(
        &mut self,
        epoch: Epoch,
        quorum: &QuorumCall<Answer<E>, Failure>,
        now: Monotonic,
        out: &mut impl Sink<Effect<E>>,
    ) {
        self.epoch = epoch;
        for channel in &mut self.channels {
            channel.set_epoch(epoch);
        }
        out.ask(Effect::Step(Step::EpochEstablished(epoch)));
        let latest = quorum.successes().filter_map(|(_, response)| match response {
            Answer::Epoch { last_segment } => *last_segment,
            Answer::State { .. }
            | Answer::Prepared(_)
            | Answer::Formatted(_)
            | Answer::Manifest(_)
            | Answer::Edits { .. }
            | Answer::Done => None,
        });
        let Some(segment) = latest.max() else { return self.finish_recovery(None, out) };
        out.ask(Effect::Step(Step::PrepareSent));
        let task = |_| Task::PrepareRecovery { segment };
        self.begin(Stage::Prepare { segment }, task, now, out);
    }

    /// `recoverUnclosedSegment`, between prepare and accept.
    #[cold]
    fn choose_recovery(
        &mut self,
        requested: TxId,
        quorum: &QuorumCall<Answer<E>, Failure>,
        now: Monotonic,
        out: &mut impl Sink<Effect<E>>,
    ) {
        let prepared = quorum.successes().filter_map(|(logger, response)| match response {
            Answer::Prepared(prepared) => Some((logger, **prepared)),
            Answer::State { .. }
            | Answer::Epoch { .. }
            | Answer::Formatted(_)
            | Answer::Manifest(_)
            | Answer::Edits { .. }
            | Answer::Done => None,
        });
        let responses: Vec<(LoggerId, Prepared)> = prepared.collect();
        let choice = match recovery::choose(&responses, self.settings.rules.rank) {
            Err(assertion) => return fail(QuorumFailure::Assertion(assertion), out),
            Ok(None) if self.settings.rules.lets_segments_vanish => {
                return self.finish_recovery(None, out);
            }
            Ok(None) => return fail(QuorumFailure::Assertion(Assertion::NobodyHasIt), out),
            Ok(Some(choice)) => choice,
        };
        out.invariant(
            invariants::QJM_RECOVERS_WHAT_IT_ASKED_FOR,
            choice.segment.start == requested,
        );
        let from = self.settings.loggers[choice.from.index()];
        out.ask(Effect::Step(Step::AcceptSent));
        let task = |_| Task::AcceptRecovery { segment: choice.segment, from };
        self.begin(Stage::Accept { choice }, task, now, out);
    }

    fn finish_recovery(&mut self, segment: Option<SegmentState>, out: &mut impl Sink<Effect<E>>) {
        self.is_active_writer = true;
        out.ask(Effect::Step(Step::Recovered));
        out.ask(Effect::Done(Outcome::Recovered { epoch: self.epoch, segment }));
    }
}

fn fail<E>(failure: QuorumFailure, out: &mut impl Sink<Effect<E>>) {
    out.ask(Effect::Done(Outcome::Failed(failure)));
}
