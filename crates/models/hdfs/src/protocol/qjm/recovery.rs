//! Chooses which journal's version of the last segment to recover.
//!
//! Follows Hadoop 3.4.1 and 3.3.6 `qjournal/client/SegmentRecoveryComparator.java` and
//! `QuorumJournalManager.recoverUnclosedSegment`.

use std::cmp::Ordering;

use super::{Epoch, LoggerId, Prepared, SegmentState, TxId};

/// `AssertionError` or `IllegalArgumentException` in the writer: the NameNode terminates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Assertion {
    /// No response contains the segment that newEpoch reported.
    NobodyHasIt,
    /// Two responses give different starts for the segment.
    StartsDiffer,
    /// Two finalised replicas have different ends.
    FinalizedEndsDiffer,
    /// A journal's committed txid is beyond the end of the chosen segment.
    WouldDropCommitted {
        committed: TxId,
        /// The journal that reported it.
        known_to: LoggerId,
    },
}

/// Compares two prepareRecovery responses. The greater wins.
pub type Rank = fn(&Prepared, &Prepared) -> Result<Ordering, Assertion>;

/// `SegmentRecoveryComparator.compare`.
///
/// # Errors
/// The answers contradict each other.
pub fn rank(left: &Prepared, right: &Prepared) -> Result<Ordering, Assertion> {
    let (Some(a), Some(b)) = (left.segment, right.segment) else {
        return Ok(left.segment.is_some().cmp(&right.segment.is_some()));
    };
    if a.start != b.start {
        return Err(Assertion::StartsDiffer);
    }
    match (a.in_progress, b.in_progress) {
        (false, true) => Ok(Ordering::Greater),
        (true, false) => Ok(Ordering::Less),
        (false, false) if a.end == b.end => Ok(Ordering::Equal),
        (false, false) => Err(Assertion::FinalizedEndsDiffer),
        (true, true) => {
            let seen = |response: &Prepared| {
                response.accepted_in.unwrap_or(Epoch::NONE).max(response.last_writer)
            };
            Ok(seen(left).cmp(&seen(right)).then(a.end.cmp(&b.end)))
        }
    }
}

/// The outcome of a recovery decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Choice {
    /// The segment state that every journal must adopt.
    pub segment: SegmentState,
    /// The journal to download it from.
    pub from: LoggerId,
}

/// Chooses the best response. Returns `None` if no response has a segment.
///
/// # Errors
/// The responses contradict each other, or the best would drop a committed edit.
pub fn choose(responses: &[(LoggerId, Prepared)], rank: Rank) -> Result<Option<Choice>, Assertion> {
    let mut best: Option<&(LoggerId, Prepared)> = None;
    for response in responses {
        let better = match best {
            Some(best) => rank(&response.1, &best.1)? == Ordering::Greater,
            None => true,
        };
        if better {
            best = Some(response);
        }
    }
    let Some((from, Prepared { segment: Some(segment), .. })) = best else { return Ok(None) };
    let known =
        responses.iter().filter_map(|(logger, response)| Some((*logger, response.committed?)));
    for (known_to, committed) in known {
        if segment.end < committed {
            return Err(Assertion::WouldDropCommitted { committed, known_to });
        }
    }
    Ok(Some(Choice { segment: *segment, from: *from }))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn in_progress(end: u64, accepted_in: u64, last_writer: u64) -> Prepared {
        Prepared {
            segment: Some(SegmentState { start: TxId(101), end: TxId(end), in_progress: true }),
            accepted_in: (accepted_in != 0).then_some(Epoch(accepted_in)),
            last_writer: Epoch(last_writer),
            committed: None,
        }
    }

    fn finalized(end: u64) -> Prepared {
        let segment = Some(SegmentState { start: TxId(101), end: TxId(end), in_progress: false });
        Prepared { segment, accepted_in: None, last_writer: Epoch(1), committed: None }
    }

    const NOTHING: Prepared =
        Prepared { segment: None, accepted_in: None, last_writer: Epoch(9), committed: None };

    #[test]
    fn ranks_recovery_responses_like_upstream() {
        let rows = [
            (NOTHING, in_progress(101, 0, 1), Ordering::Less), // any segment beats none
            (NOTHING, NOTHING, Ordering::Equal),
            (in_progress(900, 7, 7), finalized(101), Ordering::Less), // finalised wins
            (finalized(150), finalized(150), Ordering::Equal),
            // newer writer wins
            (in_progress(900, 0, 1), in_progress(101, 0, 2), Ordering::Less),
            // so does a newer decision
            (in_progress(900, 0, 1), in_progress(101, 2, 1), Ordering::Less),
            (in_progress(101, 2, 1), in_progress(150, 0, 3), Ordering::Less), // HDFS-3845
            // then the longer segment
            (in_progress(101, 2, 0), in_progress(102, 0, 2), Ordering::Less),
            (in_progress(102, 2, 1), in_progress(102, 0, 2), Ordering::Equal),
        ];
        for (left, right, expected) in rows {
            assert_eq!(rank(&left, &right), Ok(expected), "{left:?} against {right:?}");
            assert_eq!(rank(&right, &left), Ok(expected.reverse()));
        }
        assert_eq!(rank(&finalized(150), &finalized(151)), Err(Assertion::FinalizedEndsDiffer));
        let mut elsewhere = finalized(150);
        elsewhere.segment = elsewhere.segment.map(|s| SegmentState { start: TxId(1), ..s });
        assert_eq!(rank(&elsewhere, &finalized(150)), Err(Assertion::StartsDiffer));
    }

    #[test]
    fn recovery_choice_keeps_committed_edits() {
        let [a, b, c] = [0, 1, 2].map(LoggerId);
        let short = in_progress(103, 0, 1);
        let long = in_progress(105, 0, 1);
        let won = choose(&[(a, short), (b, long), (c, long)], rank).unwrap().unwrap();
        assert_eq!((won.segment.end, won.from), (TxId(105), b)); // the first wins a tie
        assert_eq!(choose(&[(a, NOTHING), (b, NOTHING)], rank), Ok(None));
        let knows = Prepared { committed: Some(TxId(104)), ..short };
        assert!(choose(&[(a, knows), (b, long)], rank).is_ok());
        assert_eq!(
            choose(&[(a, knows), (b, short)], rank),
            Err(Assertion::WouldDropCommitted { committed: TxId(104), known_to: a })
        );
    }
}
