//! Bug tests: what planted rules do without a crash: to readers, and to a recovery that takes time.
//!
//! Here: one test a bug, honest and planted.
//! Never here: bugs that schedules of crashes show (`exhaustive::ablations`).
//! Modelled on: the reports of the issues that the tests name.

use std::sync::Arc;

use super::bugs::{BUGS, Rules};
use super::channel::Failure;
use super::journal::{Ask as JournalAsk, Input as JournalInput, Journal, JournalSettings, Stored};
use super::select::{self, SelectSettings, Selection, Selector, Wanted};
use super::writer::{self, Outcome, QuorumFailure, Timeouts, Writer, WriterSettings};
use super::{Answer, Call, Epoch, LoggerId, Manifest, Reply, RequestInfo, SegmentState, TxId};
use crate::engine::id::ProcessId;
use crate::engine::time::{Monotonic, SimDuration};
use crate::protocols::{Outbox, with_planted};

const START: Monotonic = Monotonic::from_nanos(0);

fn honest_and(name: &str) -> [Rules; 2] {
    assert!(BUGS.iter().any(|bug| bug.name == name), "{name} is no bug of this room");
    [Rules::HONEST, with_planted(Rules::HONEST, &BUGS, |bug| bug == name)]
}

/// What a reader of three journals makes of these answers; none: it waits for more.
fn selected(rules: Rules, wanted: Wanted, answers: &[Reply<u64>]) -> Option<Selection<u64>> {
    let (loggers, timeout) = (3, SimDuration::from_secs(20));
    let settings = SelectSettings { loggers, timeout, rpc_max_txns: 5_000, rules: rules.reader };
    let (mut selector, mut out) = (Selector::new(settings), Outbox::default());
    selector.select(wanted, START, &mut out);
    for (logger, answer) in (0..).map(LoggerId).zip(answers) {
        let result = answer.clone().map_err(Failure::Refused);
        selector.step(select::Input::RpcEnded { number: 1, logger, result }, START, &mut out);
    }
    out.effects.into_iter().find_map(|ask| match ask {
        select::Ask::Done(result) => result.ok(),
        select::Ask::CallAll { .. }
        | select::Ask::CancelCalls { .. }
        | select::Ask::Arm(_)
        | select::Ask::Disarm => None,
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
fn ranges(rules: Rules, answers: &[Reply<u64>]) -> Vec<(u64, u64)> {
    let from = TxId(1);
    let wanted = Wanted { from, in_progress_ok: false, only_durable: true, over_rpc: true };
    match selected(rules, wanted, answers) {
        Some(Selection::Streams(streams)) => {
            streams.iter().map(|stream| (stream.start.0, stream.end().0)).collect()
        }
        other => panic!("{other:?}"),
    }
}

/// HDFS-3725: a journal that was down for a segment answers first.
#[test]
fn a_hole_of_one_journal_is_filled_by_the_others() {
    let answers = [manifest(&[(1, 3), (7, 9)], 9), manifest(&[(1, 3), (4, 6), (7, 9)], 9)];
    let [honest, planted] = honest_and("HDFS-3725");
    assert_eq!(ranges(honest, &answers), [(1, 3), (4, 6), (7, 9)]);
    assert_eq!(ranges(planted, &answers), [(1, 3), (7, 9)]);
}

/// HDFS-13145: the old writer died before it could say that 6 to 8 are safe, and recovery closed
/// the segment behind them.
#[test]
fn what_recovery_has_closed_is_read_to_its_end() {
    let answers = [manifest(&[(1, 8)], 5), manifest(&[(1, 8)], 5)];
    let [honest, planted] = honest_and("HDFS-13145");
    assert_eq!(ranges(honest, &answers), [(1, 8)]);
    assert_eq!(ranges(planted, &answers), [(1, 5)]);
}

/// A journal that was written edits 1 to `last`, asked for those from 21 on.
fn asked_from_21(rules: Rules, last: u64) -> Reply<u64> {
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
fn a_lagging_journal_does_not_hold_back_what_the_others_have() {
    let from = TxId(21);
    let wanted = Wanted { from, in_progress_ok: true, only_durable: true, over_rpc: true };
    let [honest, planted] = honest_and("HDFS-16659");
    let answers = |rules| [10, 30, 30].map(|last| asked_from_21(rules, last));
    let all = Selection::Edits((21..=30).collect());
    assert_eq!(selected(honest, wanted, &answers(honest)[..2]), None, "it waits for the third");
    assert_eq!(selected(honest, wanted, &answers(honest)), Some(all));
    let nothing = Selection::Edits(Vec::new());
    assert_eq!(selected(planted, wanted, &answers(planted)[..2]), Some(nothing));
}

/// How a recovery ends whose journals take that long to answer `newEpoch`.
fn recovery(rules: Rules, answer_ms: u64) -> Outcome {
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
        for ask in out.effects {
            match ask {
                writer::Ask::Done(outcome) => return outcome,
                writer::Ask::Call { logger, call: Call::JournalState } => {
                    let result = Ok(Answer::State { promised: Epoch::NONE });
                    inputs.push(writer::Input::RpcEnded { logger, result });
                }
                writer::Ask::Call { .. }
                | writer::Ask::Arm(_)
                | writer::Ask::Disarm
                | writer::Ask::Step(_) => {}
            }
        }
        if inputs.is_empty() {
            now_ms += 1;
            inputs.push(writer::Input::Woke);
        }
        if now_ms == answer_ms {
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
fn a_recovery_may_take_as_long_as_a_large_segment_needs() {
    let [honest, planted] = honest_and("HDFS-3906");
    let done = Outcome::Recovered { epoch: Epoch(1), segment: None };
    assert_eq!(recovery(honest, 15_000), done);
    assert_eq!(recovery(planted, 5_000), done);
    assert_eq!(recovery(planted, 15_000), Outcome::Failed(QuorumFailure::TimedOut));
}
