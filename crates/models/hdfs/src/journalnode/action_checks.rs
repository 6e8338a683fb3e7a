//! Checks a journal's responses and file changes against the call and the writes that completed.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::protocol::action_check::{Checked, require};

use crate::invariants;
use crate::protocol::qjm::journal::{Accepted, Effect, Input, Stored};
use crate::protocol::qjm::{Answer, Call, Epoch, TxId};

/// The call in progress, with the first txid of its segment or the first txid to keep.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Request {
    NewEpoch {
        is_newer: bool,
    },
    Prepare(TxId),
    Accept(TxId),
    Start(TxId),
    Finalize(TxId),
    Purge(TxId),
    #[default]
    Other,
}

#[derive(Clone, Copy)]
enum Write {
    Promise(Epoch),
    Writer(Epoch),
    Download(TxId, Epoch),
    Decision(Accepted),
    Format,
}

#[derive(Clone, Default)]
pub(super) struct ActionChecks {
    request: Request,
    caller: Option<Epoch>,
    writing: Option<Write>,
    // What is durable.
    promised: Epoch,
    writer: Epoch,
    decisions: OrdMap<TxId, Epoch>,
    downloads: OrdSet<(TxId, Epoch)>,
}

#[expect(clippy::wildcard_enum_match_arm, reason = "reads and scans are not checked")]
impl ActionChecks {
    pub(super) fn new(stored: &Stored) -> ActionChecks {
        ActionChecks {
            promised: stored.promised,
            writer: stored.writer,
            decisions: stored.accepted.iter().map(|(start, made)| (*start, made.epoch)).collect(),
            downloads: stored.downloads.iter().map(|(start, epoch, _)| (*start, *epoch)).collect(),
            ..ActionChecks::default()
        }
    }

    #[inline(always)]
    pub(super) fn on_input<E>(&mut self, input: &Input<E>) {
        match (input, self.writing.take()) {
            (Input::Called(call), _) => self.on_call(call),
            (Input::Stored { ok: true } | Input::Downloaded { edits: Some(_) }, Some(write)) => {
                self.on_written(write);
            }
            _ => {}
        }
    }

    fn on_call<E>(&mut self, call: &Call<E>) {
        self.caller = call.info().map(|info| info.epoch);
        self.request = match *call {
            Call::NewEpoch { epoch, .. } => {
                self.caller = Some(epoch);
                Request::NewEpoch { is_newer: self.promised < epoch }
            }
            Call::PrepareRecovery { segment, .. } => Request::Prepare(segment),
            Call::AcceptRecovery { segment, .. } => Request::Accept(segment.start),
            Call::StartLogSegment { txid, .. } => Request::Start(txid),
            Call::FinalizeLogSegment { start, .. } => Request::Finalize(start),
            Call::PurgeLogsOlderThan { min, .. } => Request::Purge(min),
            _ => Request::Other,
        };
    }

    #[cold]
    fn on_written(&mut self, write: Write) {
        match write {
            Write::Promise(epoch) => self.promised = epoch,
            Write::Writer(epoch) => self.writer = epoch,
            Write::Download(start, epoch) => _ = self.downloads.insert((start, epoch)),
            Write::Decision(made) => _ = self.decisions.insert(made.segment.start, made.epoch),
            Write::Format => *self = ActionChecks::default(),
        }
    }

    #[inline(always)]
    pub(super) fn on_effect<E>(&mut self, effect: &Effect<E>) -> Checked {
        match *effect {
            Effect::Promise(epoch) => self.writing = Some(Write::Promise(epoch)),
            Effect::Writer(epoch) => self.writing = Some(Write::Writer(epoch)),
            Effect::Accept(decision) => self.writing = Some(Write::Decision(decision)),
            Effect::Format { .. } => self.writing = Some(Write::Format),
            Effect::Download { segment, epoch, .. } => {
                self.writing = Some(Write::Download(segment.start, epoch));
            }
            Effect::Append { .. } | Effect::Create(_) => {
                require(invariants::QJM_OBEYS_PROMISED_EPOCH, self.caller == Some(self.writer))?;
            }
            Effect::TakeDownload { start, epoch } => {
                self.downloads.remove(&(start, epoch));
                require(
                    invariants::QJM_KEEPS_RECOVERY_DECISION,
                    self.decisions.get(&start) == Some(&epoch),
                )?;
            }
            Effect::ForgetAccepted(start) => {
                self.decisions.remove(&start);
                let superseding = [Request::Start(start), Request::Finalize(start)];
                require(
                    invariants::QJM_KEEPS_RECOVERY_DECISION,
                    superseding.contains(&self.request) || self.purges(start),
                )?;
            }
            Effect::Purge(ref file) => {
                // Upstream does not read a file in progress to find its end.
                let last = file.last().filter(|_| !file.in_progress).unwrap_or(file.start);
                require(
                    invariants::QJM_PURGES_ONLY_OLD_EDITS,
                    file.edits == 0 || self.purges(last),
                )?;
            }
            Effect::Answer(Ok(ref response)) => self.check_success(response)?,
            _ => {}
        }
        Ok(())
    }

    fn purges(&self, txid: TxId) -> bool {
        matches!(self.request, Request::Purge(min) if txid < min)
    }

    fn check_success<E>(&self, response: &Answer<E>) -> Checked {
        require(
            invariants::QJM_OBEYS_PROMISED_EPOCH,
            self.caller.is_none_or(|epoch| epoch == self.promised),
        )?;
        let (start, reported) = match (self.request, response) {
            (Request::NewEpoch { is_newer }, _) => {
                return require(invariants::QJM_OBEYS_PROMISED_EPOCH, is_newer);
            }
            (Request::Accept(start), _) => (start, self.caller),
            (Request::Prepare(start), Answer::Prepared(prepared))
                if prepared.segment.is_none_or(|segment| segment.in_progress) =>
            {
                (start, prepared.accepted_in)
            }
            _ => return Ok(()),
        };
        let is_installed = reported.is_none_or(|epoch| !self.downloads.contains(&(start, epoch)));
        require(
            invariants::QJM_KEEPS_RECOVERY_DECISION,
            reported == self.decisions.get(&start).copied() && is_installed,
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::qjm::segments::LogFile;
    use crate::protocol::qjm::{Prepared, RequestInfo, SegmentState};

    const INFO: RequestInfo = RequestInfo { epoch: Epoch(3), serial: 0, committed: None };
    const SEGMENT: SegmentState = SegmentState { start: TxId(1), end: TxId(5), in_progress: true };

    /// A journal that crashed in epoch 2 before it installed an accepted download.
    fn serving(call: Call<()>) -> ActionChecks {
        let mut checks = ActionChecks::new(&Stored {
            promised: INFO.epoch,
            accepted: vec![(SEGMENT.start, Accepted { epoch: Epoch(2), segment: SEGMENT })],
            downloads: vec![(SEGMENT.start, Epoch(2), 5)],
            ..Stored::default()
        });
        checks.on_input(&Input::Called(call));
        checks
    }

    #[test]
    fn success_needs_exactly_the_durable_promise() {
        let results = [2, 3, 4].map(|epoch| {
            let info = RequestInfo { epoch: Epoch(epoch), ..INFO };
            serving(Call::Heartbeat { info }).on_effect::<()>(&Effect::Answer(Ok(Answer::Done)))
        });
        assert_eq!(
            results,
            [
                Err(invariants::QJM_OBEYS_PROMISED_EPOCH),
                Ok(()),
                Err(invariants::QJM_OBEYS_PROMISED_EPOCH)
            ]
        );
    }

    #[test]
    fn prepare_completes_and_reports_earlier_decision() {
        let mut checks = serving(Call::PrepareRecovery { info: INFO, segment: SEGMENT.start });
        let respond = |accepted_in| {
            let (segment, last_writer) = (Some(SEGMENT), Epoch(1));
            let prepared = Prepared { segment, accepted_in, last_writer, committed: None };
            Effect::<()>::Answer(Ok(Answer::Prepared(Box::new(prepared))))
        };
        let install = Effect::TakeDownload { start: SEGMENT.start, epoch: Epoch(2) };
        let effects = [respond(Some(Epoch(2))), install, respond(None), respond(Some(Epoch(2)))];
        let results = effects.map(|effect| checks.on_effect(&effect));
        assert_eq!(
            results,
            [
                Err(invariants::QJM_KEEPS_RECOVERY_DECISION),
                Ok(()),
                Err(invariants::QJM_KEEPS_RECOVERY_DECISION),
                Ok(())
            ]
        );
    }

    #[test]
    fn purge_keeps_segment_with_first_needed_edit() {
        let mut checks = serving(Call::PurgeLogsOlderThan { info: INFO, min: TxId(5) });
        let file = |edits| LogFile { start: TxId(1), edits, in_progress: false };
        let results = [4, 5].map(|edits| checks.on_effect::<()>(&Effect::Purge(file(edits))));
        assert_eq!(results, [Ok(()), Err(invariants::QJM_PURGES_ONLY_OLD_EDITS)]);
    }
}
