//! Historic Quorum Journal Manager bugs, as switchable rules.
//!
//! Most were found by randomised tests on Hadoop's HDFS-3077 branch in 2012. Later ones include
//! issues with in-progress tailing.

use std::cmp::Ordering;

use hadr_core::engine::time::SimDuration;
use hadr_core::protocol::{Bug, Difficulty};

use super::Prepared;
use super::journal::{JournalRules, in_order};
use super::recovery::{self, Assertion};
use super::select::ReaderRules;
use super::writer::{Timeouts, WriterRules};

/// The rules of a shared log's journals, writer and readers.
#[derive(Clone, Copy, Debug)]
pub struct Rules {
    pub journals: JournalRules,
    pub writer: WriterRules,
    pub reader: ReaderRules,
}

impl Rules {
    /// As upstream.
    pub const CORRECT: Rules = Rules {
        journals: JournalRules::CORRECT,
        writer: WriterRules::CORRECT,
        reader: ReaderRules::CORRECT,
    };
}

/// The bugs that can be injected. Each changes one rule, or two where either would mask the other.
pub const BUGS: [Bug<Rules>; 14] = [
    Bug {
        name: "HDFS-2824",
        entry: "H22",
        difficulty: Difficulty::F2,
        meaning: "an empty in-progress segment is treated as corrupt, which blocks every new \
                  writer",
        inject: |rules| rules.journals.empty_is_none = false,
    },
    Bug {
        name: "HDFS-3725",
        entry: "H06",
        difficulty: Difficulty::F2,
        meaning: "a reader uses only the first JournalNode that responds, although its log may \
                  have gaps",
        inject: |rules| rules.reader.manifests = 1,
    },
    Bug {
        name: "HDFS-3726",
        entry: "H04",
        difficulty: Difficulty::F2,
        meaning: "a JournalNode that missed a batch of edits receives and accepts later batches, \
                  leaving a gap",
        inject: |rules| {
            rules.writer.disables_lagging = false;
            rules.journals.follows = |_, _| Ok(());
        },
    },
    Bug {
        name: "HDFS-3797",
        entry: "H03",
        difficulty: Difficulty::F2,
        meaning: "batches carry no segment ID, so a JournalNode that missed a log roll appends to \
                  the old segment",
        inject: |rules| rules.journals.follows = in_order,
    },
    Bug {
        name: "HDFS-3799",
        entry: "H05",
        difficulty: Difficulty::F2,
        meaning: "recovery does not handle a segment that becomes unavailable with the only \
                  JournalNode that had it",
        inject: |rules| rules.writer.lets_segments_vanish = false,
    },
    Bug {
        name: "HDFS-3845",
        entry: "H01",
        difficulty: Difficulty::F3,
        meaning: "recovery prefers an accepted recovery decision to a newer writer's edits, and \
                  starting a segment does not clear that decision",
        inject: |rules| {
            rules.writer.rank = decisions_first;
            rules.journals.start_forgets_decision = false;
        },
    },
    Bug {
        name: "HDFS-3863",
        entry: "H07",
        difficulty: Difficulty::Amplifier,
        meaning: "JournalNodes do not track the committed txid, so they accept a recovery that \
                  discards committed edits",
        inject: |rules| rules.writer.tells_commits = false,
    },
    Bug {
        name: "HDFS-3884",
        entry: "H08",
        difficulty: Difficulty::F1,
        meaning: "a reformatted JournalNode keeps the old committed txid and rejects the new log",
        inject: |rules| rules.journals.format_forgets = false,
    },
    Bug {
        name: "HDFS-3906",
        entry: "H19",
        difficulty: Difficulty::F1,
        meaning: "recovery steps time out after 10 or 20 s, regardless of the segment's size",
        inject: |rules| rules.writer.limits = original_timeouts,
    },
    Bug {
        name: "HDFS-3914",
        entry: "H02",
        difficulty: Difficulty::F2,
        meaning: "a JournalNode that accepts a recovery keeps the replaced segment open and then \
                  fails to finalize it",
        inject: |rules| rules.journals.accept_closes_segment = false,
    },
    Bug {
        name: "HDFS-10659",
        entry: "H10",
        difficulty: Difficulty::F2,
        meaning: "a JournalNode reinstalled with a copied VERSION file has no directory for \
                  recovery decisions and fails every recovery",
        inject: |rules| rules.journals.makes_paxos_directory = false,
    },
    Bug {
        name: "HDFS-13145",
        entry: "H13",
        difficulty: Difficulty::F1,
        meaning: "a reader stops at the JournalNodes' last known committed txid, although \
                  recovery finalized the segment at a later one",
        inject: |rules| rules.reader.ends_at_commit = |_, _| true,
    },
    Bug {
        name: "HDFS-16659",
        entry: "H16",
        difficulty: Difficulty::F2,
        meaning: "a lagging JournalNode returns no edits instead of an error, which hides edits \
                  stored on a majority",
        inject: |rules| rules.journals.admits_lag = false,
    },
    Bug {
        name: "HDFS-16690",
        entry: "H09",
        difficulty: Difficulty::F2,
        meaning: "a JournalNode with a wiped disk formats itself and rejoins the quorum without \
                  its promised epoch",
        inject: |rules| rules.journals.empty_abstains = false,
    },
];

/// Ranks by the epoch of the accepted recovery decision, if any, then by length.
fn decisions_first(left: &Prepared, right: &Prepared) -> Result<Ordering, Assertion> {
    let (Some(a), Some(b)) = (left.segment, right.segment) else {
        return recovery::rank(left, right);
    };
    Ok(left.accepted_in.cmp(&right.accepted_in).then(a.end.cmp(&b.end)))
}

/// `NEWEPOCH_TIMEOUT_MS` and the defaults beside it before HDFS-3906.
fn original_timeouts(configured: Timeouts) -> Timeouts {
    Timeouts {
        get_journal_state: SimDuration::from_secs(10),
        new_epoch: SimDuration::from_secs(10),
        prepare_recovery: SimDuration::from_secs(20),
        accept_recovery: SimDuration::from_secs(60),
        finalize_segment: SimDuration::from_secs(20),
        ..configured
    }
}
