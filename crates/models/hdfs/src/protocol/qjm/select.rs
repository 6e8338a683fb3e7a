//! Asks a quorum of journals which edits a reader can read, over RPC or as redundant streams.
//!
//! Follows Hadoop 3.4.1 `QuorumJournalManager.selectInputStreams`,
//! `JournalSet.chainAndMakeRedundantStreams` and `RedundantEditLogInputStream`. Per-journal reader
//! threads are not modelled: one selection runs at a time, and unanswered calls only cost memory.
//! The NameNode checks for gaps between streams.

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;
use hadr_core::protocol::Outbox;

use super::channel::Failure;
use super::quorum_call::{QuorumCall, Thresholds, Verdict, majority};
use super::writer::QuorumFailure;
use super::{Answer, Call, LoggerId, Manifest, SegmentState, TxId};

/// The reader decisions that an injected bug can replace.
#[derive(Clone, Copy, Debug)]
pub struct ReaderRules {
    /// How many received manifests are merged. All are needed, because each may have gaps.
    pub manifests: usize,
    /// Whether a reader of durable edits limits a segment to that journal's committed txid.
    pub ends_at_commit: fn(&SelectRequest, &SegmentState) -> bool,
    /// Whether edits fetched over RPC must be identical on a majority to count as durable. Upstream
    /// only counts them, so it can accept a deposed writer's edit in place of the committed one.
    pub compares_edits: bool,
    /// Whether the durability check also covers the first edit of an in-progress segment.
    pub minds_first: bool,
    /// Whether to skip an in-progress segment that overlaps a later one. Its journal missed the
    /// recovery that truncated it.
    pub minds_later: bool,
}

impl ReaderRules {
    /// As upstream.
    pub const CORRECT: ReaderRules = ReaderRules {
        manifests: usize::MAX,
        ends_at_commit: |request, segment| request.in_progress_ok && segment.in_progress,
        compares_edits: false,
        minds_first: false,
        minds_later: false,
    };

    /// These rules with the known bugs of 3.4.1 fixed (docs/upstream-bugs/README.md).
    #[must_use]
    pub const fn patched(self) -> ReaderRules {
        ReaderRules { compares_edits: true, minds_first: true, minds_later: true, ..self }
    }
}

/// The configuration of a reader.
#[derive(Clone, Copy, Debug)]
pub struct SelectSettings {
    /// How many journals there are.
    pub loggers: usize,
    /// `dfs.qjournal.select-input-streams.timeout.ms`.
    pub timeout: SimDuration,
    /// `dfs.ha.tail-edits.qjm.rpc.max-txns`.
    pub rpc_max_txns: u64,
    pub rules: ReaderRules,
}

/// The arguments of `selectInputStreams`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SelectRequest {
    /// First edit.
    pub from: TxId,
    /// Whether to include in-progress segments.
    pub in_progress_ok: bool,
    /// Only edits that a quorum has.
    pub only_durable: bool,
    /// Whether to try getJournaledEdits first. Upstream does if `in_progress_ok` is set and
    /// in-progress tailing is enabled.
    pub over_rpc: bool,
}

/// A range of edits and the journals that can serve it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stream {
    /// First edit.
    pub start: TxId,
    /// Each journal with the last txid that it offers, highest first.
    pub sources: Vec<(LoggerId, TxId)>,
    /// Whether the segment may still grow.
    pub in_progress: bool,
}

impl Stream {
    /// The highest txid that any source offers.
    pub fn end(&self) -> TxId {
        self.sources.first().map(|source| source.1).unwrap_or_default()
    }
}

/// The result of a selection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Selection<E> {
    /// Segments to be fetched, in order of their starts.
    Streams(Vec<Stream>),
    /// The edits from the requested txid on, possibly none.
    Edits(Vec<E>),
}

/// An RPC or timer event for the reader.
#[derive(Clone, Debug)]
pub enum Input<E> {
    /// A call completed, possibly for an earlier selection.
    RpcEnded {
        /// The selection's number, as in the call's effect.
        number: u64,
        logger: LoggerId,
        result: Result<Answer<E>, Failure>,
    },
    /// The timer fired.
    Woke,
}

/// An action for the calling process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect<E> {
    /// Send a call to every journal, and report each result as `RpcEnded` with this number.
    CallAll {
        /// The selection's number.
        number: u64,
        call: Call<E>,
    },
    /// Cancel the selection's calls that are still in flight.
    CancelCalls {
        /// The selection's number.
        number: u64,
    },
    /// Set the timer, replacing any previous one.
    Arm(SimDuration),
    /// Cancel the timer.
    Disarm,
    /// The selection is over.
    Done(Result<Selection<E>, QuorumFailure>),
}

#[derive(Clone, Debug)]
struct PendingSelection<E> {
    number: u64,
    request: SelectRequest,
    over_rpc: bool,
    quorum: QuorumCall<Answer<E>, Failure>,
}

/// A reader of the shared log.
#[derive(Clone, Debug)]
pub struct Selector<E> {
    settings: SelectSettings,
    pending: Option<PendingSelection<E>>,
    number_last: u64,
}

impl<E: Clone + PartialEq> Selector<E> {
    /// Creates an idle reader.
    pub const fn new(settings: SelectSettings) -> Selector<E> {
        Selector { settings, pending: None, number_last: 0 }
    }

    /// Whether a selection is in progress.
    pub const fn is_busy(&self) -> bool {
        self.pending.is_some()
    }

    /// `selectInputStreams`. Cancels any selection in progress, as if its thread were interrupted.
    pub fn select(&mut self, request: SelectRequest, now: Monotonic, out: &mut Outbox<Effect<E>>) {
        self.begin(request, request.over_rpc && request.in_progress_ok, now, out);
    }

    /// Cancels the selection in progress.
    pub fn stop(&mut self, out: &mut Outbox<Effect<E>>) {
        if let Some(pending) = self.pending.take() {
            out.emit(Effect::CancelCalls { number: pending.number });
            out.emit(Effect::Disarm);
        }
    }

    /// Advances the selection in progress.
    pub fn step(&mut self, input: Input<E>, now: Monotonic, out: &mut Outbox<Effect<E>>) {
        let Some(pending) = &mut self.pending else { return };
        match input {
            Input::RpcEnded { number, logger, result } => {
                if number != pending.number {
                    return; // of an earlier selection
                }
                pending.quorum.answer(logger, result);
            }
            Input::Woke => {}
        }
        self.poll(now, out);
    }

    fn begin(
        &mut self,
        request: SelectRequest,
        over_rpc: bool,
        now: Monotonic,
        out: &mut Outbox<Effect<E>>,
    ) {
        self.stop(out);
        let SelectSettings { loggers, timeout, rpc_max_txns, .. } = self.settings;
        let call = if over_rpc {
            Call::JournaledEdits { since: request.from, max: rpc_max_txns }
        } else {
            let in_progress_ok = request.in_progress_ok;
            Call::EditLogManifest { since: request.from, in_progress_ok }
        };
        self.number_last += 1;
        let number = self.number_last;
        let quorum = QuorumCall::new(loggers, Thresholds::write_quorum(loggers), timeout, now);
        self.pending = Some(PendingSelection { number, request, over_rpc, quorum });
        out.emit(Effect::CallAll { number, call });
        self.poll(now, out);
    }

    fn poll(&mut self, now: Monotonic, out: &mut Outbox<Effect<E>>) {
        let Some(pending) = &mut self.pending else { return };
        let verdict = pending.quorum.poll(now);
        if let Verdict::Wait(delay) = verdict {
            return out.emit(Effect::Arm(delay));
        }
        let pending = self.pending.take().expect("a selection is pending");
        out.emit(Effect::Disarm);
        if pending.over_rpc {
            out.emit(Effect::CancelCalls { number: pending.number });
        }
        let failure = match verdict {
            // A cache keeps an edit that a recovery has replaced, and goes on after it. The same
            // journals would disagree at every poll, whereas their files have the recovered edit.
            Verdict::Reached
                if self.settings.rules.compares_edits && first_edits_differ(&pending.quorum) =>
            {
                return self.begin(pending.request, false, now, out);
            }
            Verdict::Reached => {
                let majority = majority(self.settings.loggers);
                let selection = if pending.over_rpc {
                    let compares = self.settings.rules.compares_edits;
                    let criteria = (majority, compares);
                    Selection::Edits(durable_edits(&pending.quorum, &pending.request, criteria))
                } else {
                    let rules = &self.settings.rules;
                    Selection::Streams(merge(manifests(&pending.quorum), &pending.request, rules))
                };
                return out.emit(Effect::Done(Ok(selection)));
            }
            Verdict::TooManyFailures => {
                let successes = pending.quorum.successes().count();
                QuorumFailure::TooManyFailures { successes }
            }
            Verdict::TimedOut => QuorumFailure::TimedOut,
            Verdict::Wait(_) => unreachable!("handled above"),
        };
        if pending.over_rpc {
            self.begin(pending.request, false, now, out); // fall back to streaming
        } else {
            out.emit(Effect::Done(Err(failure)));
        }
    }
}

fn manifests<E>(
    quorum: &QuorumCall<Answer<E>, Failure>,
) -> impl Iterator<Item = (LoggerId, &Manifest)> {
    quorum.successes().filter_map(|(logger, response)| match response {
        Answer::Manifest(manifest) => Some((logger, &**manifest)),
        Answer::State { .. }
        | Answer::Epoch { .. }
        | Answer::Prepared(_)
        | Answer::Formatted(_)
        | Answer::Edits { .. }
        | Answer::Done => None,
    })
}

/// Whether two journals have returned different edits for the requested transaction.
fn first_edits_differ<E: PartialEq>(quorum: &QuorumCall<Answer<E>, Failure>) -> bool {
    let mut first_edits = quorum.successes().filter_map(|(_, response)| {
        if let Answer::Edits { edits } = response { edits.first() } else { None }
    });
    first_edits.next().is_some_and(|one| first_edits.any(|other| other != one))
}

/// `selectRpcInputStreams`: the edits returned by a majority of *all* journals, not just of those
/// that responded. Without `only_durable`, the longest response.
fn durable_edits<E: Clone + PartialEq>(
    quorum: &QuorumCall<Answer<E>, Failure>,
    request: &SelectRequest,
    (majority, compares): (usize, bool),
) -> Vec<E> {
    let responses = quorum.successes().filter_map(|(_, response)| match response {
        Answer::Edits { edits } => Some(edits),
        Answer::State { .. }
        | Answer::Epoch { .. }
        | Answer::Prepared(_)
        | Answer::Formatted(_)
        | Answer::Manifest(_)
        | Answer::Done => None,
    });
    let mut responses: Vec<&Vec<E>> = responses.collect();
    if request.only_durable && compares {
        return majority_prefix(&responses, majority);
    }
    responses.sort_by_key(|edits| edits.len());
    let Some(longest) = responses.last() else { return Vec::new() };
    let allowed = match request.only_durable {
        true => responses[responses.len() - majority].len(),
        false => longest.len(),
    };
    longest[..allowed].to_vec()
}

/// The longest prefix that is identical on a majority.
fn majority_prefix<E: Clone + PartialEq>(responses: &[&Vec<E>], majority: usize) -> Vec<E> {
    let runs = responses.iter().map(|edits| {
        let common = |other: &&Vec<E>| edits.iter().zip(*other).take_while(|(a, b)| a == b).count();
        let mut common: Vec<usize> = responses.iter().map(common).collect();
        common.sort_unstable();
        &edits[..common[common.len() - majority]]
    });
    runs.max_by_key(|run| run.len()).unwrap_or_default().to_vec()
}

/// `selectStreamingInputStreams`: builds one stream per start txid. Finalised segments beat
/// in-progress ones, then longer ones come first.
fn merge<'a>(
    manifests: impl Iterator<Item = (LoggerId, &'a Manifest)>,
    request: &SelectRequest,
    rules: &ReaderRules,
) -> Vec<Stream> {
    let mut all: Vec<(SegmentState, LoggerId)> = Vec::new();
    // Includes segments not yet known to be durable, since starting one ends its predecessor.
    let mut starts: Vec<TxId> = Vec::new();
    for (logger, manifest) in manifests.take(rules.manifests) {
        starts.extend(manifest.segments.iter().map(|segment| segment.start));
        for segment in &manifest.segments {
            let mut segment = *segment;
            if request.only_durable && (rules.ends_at_commit)(request, &segment) {
                let durable = manifest.committed.unwrap_or_default();
                if durable < segment.start && rules.minds_first {
                    continue;
                }
                segment.end = segment.end.min(durable).max(segment.start);
            }
            all.push((segment, logger));
        }
    }
    if request.only_durable && request.in_progress_ok && rules.minds_later {
        let overlaps = |segment: &SegmentState| {
            starts.iter().any(|at| segment.start < *at && *at <= segment.end)
        };
        all.retain(|(segment, _)| !(segment.in_progress && overlaps(segment)));
    }
    all.sort_by_key(|(segment, logger)| {
        (segment.start, segment.in_progress, std::cmp::Reverse(segment.end), *logger)
    });

    let mut streams: Vec<Stream> = Vec::new();
    for (segment, logger) in all {
        match streams.last_mut().filter(|stream| {
            mutation!("qjm/duplicate-streams", stream.start == segment.start, false)
        }) {
            Some(stream) if stream.in_progress == segment.in_progress => {
                stream.sources.push((logger, segment.end));
            }
            Some(_finalized_beats_it) => {}
            None => streams.push(Stream {
                start: segment.start,
                sources: vec![(logger, segment.end)],
                in_progress: segment.in_progress,
            }),
        }
    }
    streams
}

#[cfg(test)]
mod tests {
    use super::*;

    const SETTINGS: SelectSettings = SelectSettings {
        loggers: 3,
        timeout: SimDuration::from_secs(20),
        rpc_max_txns: 5_000,
        rules: ReaderRules::CORRECT,
    };
    const NOW: Monotonic = Monotonic::from_nanos(0);
    const FROM_1: SelectRequest =
        SelectRequest { from: TxId(1), in_progress_ok: true, only_durable: true, over_rpc: true };

    fn answers(request: SelectRequest, answers: &[(u32, Answer<u64>)]) -> Vec<Effect<u64>> {
        let (mut selector, mut out) = (Selector::new(SETTINGS), Outbox::default());
        selector.select(request, NOW, &mut out);
        out.effects.clear();
        for (logger, response) in answers {
            let (logger, result) = (LoggerId(*logger), Ok(response.clone()));
            selector.step(Input::RpcEnded { number: 1, logger, result }, NOW, &mut out);
        }
        out.effects
    }

    fn edits(count: u64) -> Answer<u64> {
        Answer::Edits { edits: (1..=count).collect() }
    }

    fn done(effects: &[Effect<u64>]) -> Option<&Selection<u64>> {
        effects.iter().find_map(|effect| match effect {
            Effect::Done(Ok(selection)) => Some(selection),
            Effect::Done(Err(_))
            | Effect::CallAll { .. }
            | Effect::CancelCalls { .. }
            | Effect::Arm(_)
            | Effect::Disarm => None,
        })
    }

    #[test]
    fn reads_non_durable_first_edit_unless_patched() {
        let open = SegmentState { start: TxId(5), end: TxId(5), in_progress: true };
        let manifest = Manifest { segments: vec![open], committed: Some(TxId(4)) };
        let found = |rules: ReaderRules| {
            merge([(LoggerId(0), &manifest)].into_iter(), &FROM_1, &rules).len()
        };
        assert_eq!([ReaderRules::CORRECT, ReaderRules::CORRECT.patched()].map(found), [1, 0]);
    }

    /// docs/upstream-bugs/README.md: journal 0 has missed the recovery that ended the first segment
    /// at 3.
    #[test]
    fn reads_dropped_segment_tail_unless_patched() {
        let open = |start, end, committed| Manifest {
            segments: vec![SegmentState { start: TxId(start), end: TxId(end), in_progress: true }],
            committed: Some(TxId(committed)),
        };
        let first = |stale: Manifest, fresh: Manifest| {
            [ReaderRules::CORRECT, ReaderRules::CORRECT.patched()].map(|rules| {
                let manifests = [(LoggerId(0), &stale), (LoggerId(1), &fresh)].into_iter();
                let streams = merge(manifests, &SelectRequest { from: TxId(4), ..FROM_1 }, &rules);
                streams.first().map(|stream| stream.start.0)
            })
        };
        assert_eq!(first(open(1, 4, 6), open(4, 6, 6)), [Some(1), Some(4)]);
        // The stale journal's calls were sent last, so only it knows the new segment's first
        // commit.
        assert_eq!(first(open(1, 4, 4), open(4, 4, 3)), [Some(1), None]);
    }

    /// The first two journals differ in their third edit (docs/upstream-bugs/README.md).
    #[test]
    fn majority_prefix_compares_edit_contents() {
        let held = [vec![1, 2, 3], vec![1, 2, 9]];
        let held: Vec<&Vec<u64>> = held.iter().collect();
        assert_eq!(majority_prefix(&held, 2), [1, 2]);
        let third = vec![1, 2, 9, 4];
        assert_eq!(majority_prefix(&[held[0], held[1], &third], 2), [1, 2, 9]);
    }

    #[test]
    fn patched_reader_streams_when_caches_disagree() {
        let falls_back = |stale: Vec<u64>| {
            let settings = SelectSettings { rules: ReaderRules::CORRECT.patched(), ..SETTINGS };
            let (mut selector, mut out) = (Selector::new(settings), Outbox::default());
            selector.select(FROM_1, NOW, &mut out);
            for (logger, response) in [(0, edits(3)), (1, Answer::Edits { edits: stale })] {
                let (logger, result) = (LoggerId(logger), Ok(response));
                selector.step(Input::RpcEnded { number: 1, logger, result }, NOW, &mut out);
            }
            let call = Call::EditLogManifest { since: TxId(1), in_progress_ok: true };
            out.effects.contains(&Effect::CallAll { number: 2, call })
        };
        assert_eq!([vec![9, 2, 3], vec![1, 9], vec![]].map(falls_back), [true, false, false]);
    }

    #[test]
    fn durable_edits_need_majority_of_all_journals() {
        let effects = answers(FROM_1, &[(0, edits(5)), (2, edits(3))]);
        assert_eq!(done(&effects), Some(&Selection::Edits(vec![1, 2, 3])));
        let any = SelectRequest { only_durable: false, ..FROM_1 };
        let effects = answers(any, &[(0, edits(5)), (2, edits(3))]);
        assert_eq!(done(&effects), Some(&Selection::Edits(vec![1, 2, 3, 4, 5])));
        let effects = answers(FROM_1, &[(0, edits(5)), (2, edits(0))]); // as in HDFS-16659
        assert_eq!(done(&effects), Some(&Selection::Edits(vec![])));
    }

    /// A journal started the next segment and received nothing more. If it also missed `newEpoch`,
    /// a later promotion's `openForWrite` finds that segment.
    #[test]
    fn selects_empty_open_segment() {
        let from = TxId(5);
        let open = SegmentState { start: from, end: TxId(4), in_progress: true };
        let manifest =
            |segments| Answer::Manifest(Box::new(Manifest { segments, committed: Some(TxId(4)) }));
        let request =
            SelectRequest { from, in_progress_ok: true, only_durable: false, over_rpc: false };
        let effects = answers(request, &[(0, manifest(vec![])), (2, manifest(vec![open]))]);
        let Some(Selection::Streams(streams)) = done(&effects) else { panic!("{effects:?}") };
        assert_eq!(streams.len(), 1);
    }

    #[test]
    fn a_cache_miss_of_the_majority_falls_back_to_streaming() {
        let (mut selector, mut out) = (Selector::<u64>::new(SETTINGS), Outbox::default());
        selector.select(FROM_1, NOW, &mut out);
        for logger in [0, 1, 2].map(LoggerId) {
            let result = Err(Failure::Refused(super::super::Refusal::CacheMiss));
            selector.step(Input::RpcEnded { number: 1, logger, result }, NOW, &mut out);
        }
        let manifest = Call::EditLogManifest { since: TxId(1), in_progress_ok: true };
        assert!(out.effects.contains(&Effect::CallAll { number: 2, call: manifest }));
    }

    #[test]
    fn streams_are_merged_over_journals_with_holes() {
        let manifest = |rows: &[(u64, u64, bool)], committed| {
            let state = |(start, end, in_progress): &(u64, u64, bool)| SegmentState {
                start: TxId(*start),
                end: TxId(*end),
                in_progress: *in_progress,
            };
            let committed = Some(TxId(committed));
            Answer::Manifest(Box::new(Manifest {
                segments: rows.iter().map(state).collect(),
                committed,
            }))
        };
        // HDFS-3725: journal 0 lacks 4-6, and journal 1 missed the finalisation of segment 4.
        let zero = manifest(&[(1, 3, false), (7, 9, true)], 8);
        let answer = manifest(&[(1, 3, false), (4, 6, true)], 6);
        let two = manifest(&[(1, 3, false), (4, 6, false), (7, 8, true)], 7);
        let request = SelectRequest { over_rpc: false, ..FROM_1 };
        let effects = answers(request, &[(1, answer.clone()), (2, two.clone())]);
        let Some(Selection::Streams(streams)) = done(&effects) else { panic!("{effects:?}") };
        let shape = |stream: &Stream| (stream.start.0, stream.end().0, stream.sources.len());
        assert_eq!(
            streams.iter().map(shape).collect::<Vec<_>>(),
            [(1, 3, 2), (4, 6, 1), (7, 7, 1)]
        );
        let effects = answers(request, &[(0, zero), (1, answer)]);
        let Some(Selection::Streams(streams)) = done(&effects) else { panic!("{effects:?}") };
        assert_eq!(
            streams.iter().map(shape).collect::<Vec<_>>(),
            [(1, 3, 2), (4, 6, 1), (7, 8, 1)]
        );
    }
}
