//! Checks each step of a QJM writer against the responses that its JournalNodes have sent.

use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::protocol::qjm::writer::{Effect, Input, Outcome};
use crate::protocol::qjm::{Answer, Call, Epoch, Prepared, SegmentState, TxId};

/// What a successful response to a call would confirm.
#[derive(Clone, Copy)]
enum Request {
    Promise(Epoch),
    Accept(TxId),
    Start(TxId),
    Write(TxId),
    Finalize(TxId),
}

/// What one JournalNode has confirmed to this writer.
#[derive(Clone, Default)]
struct Confirmed {
    in_flight: Option<Request>,
    /// The promised epoch, and the start of the JournalNode's last segment.
    promised: Option<(Epoch, Option<TxId>)>,
    prepared: Option<Prepared>,
    accepted_end: Option<TxId>,
    started: TxId,
    written: TxId,
    finalized: TxId,
}

#[derive(Clone, Default)]
pub(super) struct ActionChecks {
    journals: Vec<Confirmed>,
    is_recovered: bool,
    /// The txid of the start, flush or finalize operation in progress.
    awaited: TxId,
}

/// The order of prepareRecovery responses in the HDFS-3077 design: finalized segments first, then
/// the latest epoch, then the length.
fn recency(response: &Prepared) -> Option<(bool, Epoch, TxId)> {
    let SegmentState { end, in_progress, .. } = response.segment?;
    let epoch = response.last_writer.max(response.accepted_in.unwrap_or_default());
    Some((!in_progress, if in_progress { epoch } else { Epoch::NONE }, end))
}

#[expect(clippy::wildcard_enum_match_arm, reason = "only calls that need a quorum are checked")]
impl ActionChecks {
    pub(super) fn new(journals: usize) -> ActionChecks {
        ActionChecks { journals: vec![Confirmed::default(); journals], ..ActionChecks::default() }
    }

    #[inline(always)]
    pub(super) fn on_input<E>(&mut self, input: &Input<E>) {
        match input {
            Input::StartLogSegment { txid } | Input::Finalize { end: txid, .. } => {
                self.awaited = *txid;
            }
            Input::Flush { first, edits, .. } => {
                self.awaited = first.last_of(edits.len() as u64).unwrap_or_default();
            }
            Input::RpcEnded { logger, result: Ok(response) } => {
                let journal = &mut self.journals[logger.index()];
                match (journal.in_flight.take(), response) {
                    (Some(Request::Write(last)), _) => journal.written = last,
                    (Some(Request::Start(txid)), _) => journal.started = txid,
                    (Some(Request::Finalize(end)), _) => journal.finalized = end,
                    (Some(Request::Accept(end)), _) => journal.accepted_end = Some(end),
                    (Some(Request::Promise(epoch)), Answer::Epoch { last_segment }) => {
                        journal.promised = Some((epoch, *last_segment));
                    }
                    (_, Answer::Prepared(prepared)) => journal.prepared = Some(**prepared),
                    _ => {}
                }
            }
            _ => {}
        }
    }

    #[inline(always)]
    pub(super) fn on_effect<E>(&mut self, effect: &Effect<E>) -> Checked {
        match effect {
            Effect::Call { logger, call } => {
                self.journals[logger.index()].in_flight = match call {
                    Call::Journal { first, edits, .. } => {
                        first.last_of(edits.len() as u64).map(Request::Write)
                    }
                    Call::NewEpoch { epoch, .. } => Some(Request::Promise(*epoch)),
                    Call::AcceptRecovery { segment, .. } => Some(Request::Accept(segment.end)),
                    Call::StartLogSegment { txid, .. } => Some(Request::Start(*txid)),
                    Call::FinalizeLogSegment { end, .. } => Some(Request::Finalize(*end)),
                    _ => None,
                };
                if self.is_recovered { Ok(()) } else { self.check_recovery_call(call) }
            }
            Effect::Done(Outcome::Flushed { .. }) => self
                .majority(invariants::QJM_STEP_HAS_QUORUM, |journal| {
                    journal.written == self.awaited
                }),
            Effect::Done(Outcome::SegmentStarted) => self
                .majority(invariants::QJM_STEP_HAS_QUORUM, |journal| {
                    journal.started == self.awaited
                }),
            Effect::Done(Outcome::Finalized) => self
                .majority(invariants::QJM_STEP_HAS_QUORUM, |journal| {
                    journal.finalized == self.awaited
                }),
            Effect::Done(Outcome::Recovered { epoch, segment }) => {
                self.on_recovered(*epoch, *segment)
            }
            _ => Ok(()),
        }
    }

    #[cold]
    fn check_recovery_call<E>(&self, call: &Call<E>) -> Checked {
        call.info().map_or(Ok(()), |info| self.check_promised(info.epoch))?;
        match *call {
            Call::PrepareRecovery { segment, .. } => self
                .majority(invariants::QJM_RECOVERS_NEWEST_SEGMENT, |journal| {
                    journal.promised.is_some_and(|(_, last)| last <= Some(segment))
                }),
            Call::AcceptRecovery { segment, .. } => {
                self.majority(invariants::QJM_STEP_HAS_QUORUM, |journal| {
                    journal.prepared.is_some()
                })?;
                let responses = self.journals.iter().filter_map(|peer| peer.prepared.as_ref());
                let sources = responses.filter(|response| response.segment == Some(segment));
                let chosen = sources.filter_map(recency).max();
                self.majority(invariants::QJM_RECOVERS_NEWEST_SEGMENT, |journal| {
                    journal.prepared.is_some_and(|response| recency(&response) <= chosen)
                })
            }
            Call::FinalizeLogSegment { end, .. } => self
                .majority(invariants::QJM_STEP_HAS_QUORUM, |journal| {
                    journal.accepted_end == Some(end)
                }),
            _ => Ok(()),
        }
    }

    #[cold]
    fn on_recovered(&mut self, epoch: Epoch, segment: Option<SegmentState>) -> Checked {
        self.is_recovered = true;
        self.check_promised(epoch)?;
        match segment {
            Some(segment) => self.majority(invariants::QJM_STEP_HAS_QUORUM, |journal| {
                journal.finalized == segment.end
            }),
            None => self.majority(invariants::QJM_RECOVERS_NEWEST_SEGMENT, |journal| {
                journal.promised == Some((epoch, None))
                    || journal.prepared.is_some_and(|response| response.segment.is_none())
            }),
        }
    }

    fn check_promised(&self, epoch: Epoch) -> Checked {
        self.majority(invariants::QJM_STEP_HAS_QUORUM, |journal| {
            journal.promised.is_some_and(|(own, _)| own == epoch)
        })
    }

    fn majority(&self, invariant: &'static str, agrees: impl Fn(&Confirmed) -> bool) -> Checked {
        let agreeing = self.journals.iter().filter(|journal| agrees(journal)).count();
        require(invariant, self.journals.len() < 2 * agreeing)
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;

    use super::*;
    use crate::protocol::qjm::{LoggerId, RequestInfo};

    const INFO: RequestInfo = RequestInfo { epoch: Epoch(3), serial: 0, committed: None };

    fn call(checks: &mut ActionChecks, to: u32, call: Call<()>, response: Answer<()>) -> Checked {
        let logger = LoggerId(to);
        let checked = checks.on_effect(&Effect::Call { logger, call });
        checks.on_input(&Input::RpcEnded { logger, result: Ok(response) });
        checked
    }

    #[test]
    fn flush_needs_three_of_five_for_that_batch() {
        let mut checks = ActionChecks { is_recovered: true, ..ActionChecks::new(5) };
        let (segment, bytes) = (TxId(1), 1);
        checks.on_input(&Input::Flush { segment, first: TxId(2), edits: [()].into(), bytes });
        let results = [(0, 2), (1, 2), (2, 1), (2, 2)].map(|(to, first)| {
            let (first, edits) = (TxId(first), [()].into());
            let batch = Call::Journal { info: INFO, segment, first, edits, bytes };
            call(&mut checks, to, batch, Answer::Done)?;
            checks.on_effect::<()>(&Effect::Done(Outcome::Flushed { last: TxId(2) }))
        });
        assert_eq!(
            results,
            [
                Err(invariants::QJM_STEP_HAS_QUORUM),
                Err(invariants::QJM_STEP_HAS_QUORUM),
                Err(invariants::QJM_STEP_HAS_QUORUM),
                Ok(())
            ]
        );
    }

    #[test]
    fn recovery_prefers_later_writer_and_needs_accept_quorum() {
        let mut checks = ActionChecks::new(3);
        let up_to = |end| SegmentState { start: TxId(1), end: TxId(end), in_progress: true };
        for (journal, (end, writer)) in checks.journals.iter_mut().zip([(9, 1), (4, 2)]) {
            let (segment, last_writer) = (Some(up_to(end)), Epoch(writer));
            journal.promised = Some((INFO.epoch, Some(TxId(1))));
            journal.prepared =
                Some(Prepared { segment, accepted_in: None, last_writer, committed: None });
        }
        let accept =
            |end| Call::AcceptRecovery { info: INFO, segment: up_to(end), from: ProcessId(0) };
        let finalize = Call::FinalizeLogSegment { info: INFO, start: TxId(1), end: TxId(4) };
        let results =
            [accept(9), accept(4), finalize].map(|step| call(&mut checks, 0, step, Answer::Done));
        assert_eq!(
            results,
            [
                Err(invariants::QJM_RECOVERS_NEWEST_SEGMENT),
                Ok(()),
                Err(invariants::QJM_STEP_HAS_QUORUM)
            ]
        );
    }
}
