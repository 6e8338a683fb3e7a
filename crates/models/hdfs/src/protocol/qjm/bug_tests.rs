//! Tests of injected QJM bugs that need no crash, each run with and without the bug.
//!
//! Based on the issue reports. `exhaustive::ablations` covers the bugs that need crashes.

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::protocol::{Outbox, with_injected_bugs};

use super::bugs::{BUGS, Rules};
use super::channel::Failure;
use super::journal::{
    Effect as JournalAsk, Input as JournalInput, Journal, JournalSettings, Stored,
};
use super::select::{self, SelectRequest, SelectSettings, Selection, Selector};
use super::writer::{self, Outcome, QuorumFailure, Timeouts, Writer, WriterSettings};
use super::{Answer, Call, Epoch, LoggerId, Manifest, Reply, RequestInfo, SegmentState, TxId};

const START: Monotonic = Monotonic::from_nanos(0);

fn correct_and_buggy(name: &str) -> [Rules; 2] {
    assert!(BUGS.iter().any(|bug| bug.name == name), "unknown bug {name}");
    [Rules::CORRECT, with_injected_bugs(Rules::CORRECT, &BUGS, |bug| bug == name)]
}

/// The selection that a reader of three journals makes from these responses, or `None` if it needs
/// more.
fn selected(
    rules: Rules,
    wanted: SelectRequest,
    responses: &[Reply<u64>],
) -> Option<Selection<u64>> {
    let (loggers, timeout) = (3, SimDuration::from_secs(20));
    let settings = SelectSettings { loggers, timeout, rpc_max_txns: 5_000, rules: rules.reader };
    let (mut selector, mut out) = (Selector::new(settings), Outbox::default());
    selector.select(wanted, START, &mut out);
    for (logger, response) in (0..).map(LoggerId).zip(responses) {
        let result = response.clone().map_err(Failure::Refused);
        selector.step(select::Input::RpcEnded { number: 1, logger, result }, START, &mut out);
    }
    out.effects.into_iter().find_map(|effect| match effect {
        select::Effect::Done(result) => result.ok(),
        select::Effect::CallAll { .. }
        | select::Effect::CancelCalls { .. }
        | select::Effect::Arm(_)
        | select::Effect::Disarm => None,
    })
}

fn manifest(segments: &[(u64, u64)], committed: u64) -> Reply<u64> {
    let finalized = |(start, end): &(u64, u64)| SegmentState {
        start: TxId(*start),
        end: TxId(*end),
        in_progress: false,
    };
    let segments = segments.iter().map(finalized).collect();
    Ok(Answer::Manifest(Box::new(Manifest { segments, committed: Some(TxId(committed)) })))
}

/// First and last edit of each stream that a catch-up is offered.
fn ranges(rules: Rules, responses: &[Reply<u64>]) -> Vec<(u64, u64)> {
    let from = TxId(1);
    let wanted = SelectRequest { from, in_progress_ok: false, only_durable: true, over_rpc: true };
    match selected(rules, wanted, responses) {
        Some(Selection::Streams(streams)) => {
            streams.iter().map(|stream| (stream.start.0, stream.end().0)).collect()
        }
        other => panic!("{other:?}"),
    }
}

/// HDFS-3725: a journal that was down for a segment answers first.
#[test]
fn reader_fills_gap_from_other_journals() {
    let responses = [manifest(&[(1, 3), (7, 9)], 9), manifest(&[(1, 3), (4, 6), (7, 9)], 9)];
    let [correct, buggy] = correct_and_buggy("HDFS-3725");
    assert_eq!(ranges(correct, &responses), [(1, 3), (4, 6), (7, 9)]);
    assert_eq!(ranges(buggy, &responses), [(1, 3), (7, 9)]);
}

/// HDFS-13145: the old writer died before reporting edits 6 to 8 as committed, and recovery
/// finalised the segment at 8.
#[test]
fn reads_recovered_segment_to_end() {
    let responses = [manifest(&[(1, 8)], 5), manifest(&[(1, 8)], 5)];
    let [correct, buggy] = correct_and_buggy("HDFS-13145");
    assert_eq!(ranges(correct, &responses), [(1, 8)]);
    assert_eq!(ranges(buggy, &responses), [(1, 5)]);
}

/// The response of a journal holding edits 1 to `last` to a request for edits from 21 on.
fn edits_from_21(rules: Rules, last: u64) -> Reply<u64> {
    let settings = JournalSettings { rules: rules.journals, cache_bytes: Some(1_000) };
    let stored = Stored { namespace: Some(1), ..Stored::default() };
    let mut journal = Journal::recovered(settings, stored, &mut Outbox::default());
    let info = |serial| RequestInfo { epoch: Epoch(1), serial, committed: None };
    let (segment, first) = (TxId(1), TxId(1));
    let edits: Arc<[u64]> = (1..=last).collect();
    let calls = [
        Call::NewEpoch { namespace: 1, epoch: Epoch(1) },
        Call::StartLogSegment { info: info(0), txid: segment },
        Call::Journal { info: info(1), segment, first, edits, bytes: last },
        Call::JournaledEdits { since: TxId(21), max: 5_000 },
    ];
    let replies = calls.map(|call| {
        let mut input = JournalInput::Called(call);
        loop {
            let mut out = Outbox::default();
            journal.step(input, &mut out);
            if let Some(JournalAsk::Answer(reply)) = out.effects.pop() {
                return reply;
            }
            input = JournalInput::Stored { ok: true };
        }
    });
    let [.., reply] = replies;
    reply
}

/// HDFS-16659: one journal lags, one is slow to answer, and the third has edits 21 to 30.
#[test]
fn lagging_journal_does_not_hide_edits() {
    let from = TxId(21);
    let wanted = SelectRequest { from, in_progress_ok: true, only_durable: true, over_rpc: true };
    let [correct, buggy] = correct_and_buggy("HDFS-16659");
    let responses = |rules| [10, 30, 30].map(|last| edits_from_21(rules, last));
    let all = Selection::Edits((21..=30).collect());
    assert_eq!(
        selected(correct, wanted, &responses(correct)[..2]),
        None,
        "waits for the third journal"
    );
    assert_eq!(selected(correct, wanted, &responses(correct)), Some(all));
    let nothing = Selection::Edits(Vec::new());
    assert_eq!(selected(buggy, wanted, &responses(buggy)[..2]), Some(nothing));
}

/// The outcome of a recovery in which `newEpoch` takes `response_ms`.
fn recovery(rules: Rules, response_ms: u64) -> Outcome {
    let limit = SimDuration::from_secs(120);
    let timeouts = Timeouts {
        get_journal_state: limit,
        new_epoch: limit,
        prepare_recovery: limit,
        accept_recovery: limit,
        finalize_segment: limit,
        start_segment: limit,
        write_txns: limit,
        operations: limit,
    };
    let settings = WriterSettings {
        loggers: [0, 1, 2].map(ProcessId).into(),
        namespace: 1,
        timeouts,
        queue_limit_bytes: 1_000,
        rules: rules.writer,
    };
    let mut writer = Writer::<u64>::new(settings);
    let mut inputs = vec![writer::Input::Recover];
    let mut now_ms = 0;
    loop {
        let mut out = Outbox::default();
        for input in std::mem::take(&mut inputs) {
            writer.step(input, Monotonic::from_nanos(now_ms * 1_000_000), &mut out);
        }
        for effect in out.effects {
            match effect {
                writer::Effect::Done(outcome) => return outcome,
                writer::Effect::Call { logger, call: Call::JournalState } => {
                    let result = Ok(Answer::State { promised: Epoch::NONE });
                    inputs.push(writer::Input::RpcEnded { logger, result });
                }
                writer::Effect::Call { .. }
                | writer::Effect::Arm(_)
                | writer::Effect::Disarm
                | writer::Effect::Step(_) => {}
            }
        }
        if inputs.is_empty() {
            now_ms += 1;
            inputs.push(writer::Input::Woke);
        }
        if now_ms == response_ms {
            inputs = (0..3)
                .map(|logger| writer::Input::RpcEnded {
                    logger: LoggerId(logger),
                    result: Ok(Answer::Epoch { last_segment: None }),
                })
                .collect();
        }
    }
}

/// HDFS-3906: journals that scan a large segment before they answer.
#[test]
fn slow_recovery_uses_configured_timeouts() {
    let [correct, buggy] = correct_and_buggy("HDFS-3906");
    let done = Outcome::Recovered { epoch: Epoch(1), segment: None };
    assert_eq!(recovery(correct, 15_000), done);
    assert_eq!(recovery(buggy, 5_000), done);
    assert_eq!(recovery(buggy, 15_000), Outcome::Failed(QuorumFailure::TimedOut));
}
