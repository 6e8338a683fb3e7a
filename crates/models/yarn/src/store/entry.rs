//! Stored records, and their encoding as a key and one word of data.

use hadr_core::engine::id::ProcessId;

use crate::records::{AppId, AttemptId, FinalState, Submission};

/// Keys below this are an application ID and an attempt number, which is 0 for the application.
pub(super) const FIRST_TOKEN: u64 = 1 << 60;
pub(super) const EPOCH: u64 = 1 << 61;
pub(super) const VERSION: u64 = EPOCH + 1;

const ENDS: [Option<FinalState>; 4] =
    [None, Some(FinalState::Finished), Some(FinalState::Failed), Some(FinalState::Killed)];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Entry {
    Application {
        id: AppId,
        submission: Submission,
        end: Option<FinalState>,
    },
    /// `master` is the number of the ApplicationMaster's container, or 0 if it has none.
    Attempt {
        id: AttemptId,
        master: u64,
        end: Option<FinalState>,
    },
    Token(u64),
}

/// The keys of an application's attempts, then its own.
pub(super) fn keys_of(last: AttemptId) -> impl Iterator<Item = u64> {
    (0..=last.number).rev().map(move |number| AttemptId { number, ..last }.word())
}

impl Entry {
    pub(super) const fn key(self) -> u64 {
        match self {
            Entry::Application { id, .. } => id.0 << 8,
            Entry::Attempt { id, .. } => id.word(),
            Entry::Token(token) => FIRST_TOKEN | token,
        }
    }

    /// Whether it replaces an earlier record with the same key.
    pub(super) const fn is_update(self) -> bool {
        match self {
            Entry::Application { end, .. } | Entry::Attempt { end, .. } => end.is_some(),
            Entry::Token(_) => false,
        }
    }

    pub(super) fn word(self) -> u64 {
        let (data, end) = match self {
            Entry::Application { submission, end, .. } => {
                let client = submission.job_of.map_or(0, |client| u64::from(client.0) + 1);
                let sizes =
                    u64::from(submission.application_kib) << 16 | u64::from(submission.attempt_kib);
                (client << 32 | sizes, end)
            }
            Entry::Attempt { master, end, .. } => (master, end),
            Entry::Token(_) => (0, None),
        };
        data << 2 | end.map_or(0, |end| end as u64 + 1)
    }

    #[expect(clippy::cast_possible_truncation, reason = "extracts bit fields")]
    pub(super) fn decode(key: u64, word: u64) -> Option<Entry> {
        if FIRST_TOKEN <= key {
            return (key < EPOCH).then_some(Entry::Token(key - FIRST_TOKEN));
        }
        let (app, number) = (AppId(key >> 8), key as u8);
        let (data, end) = (word >> 2, ENDS[(word & 3) as usize]);
        if number != 0 {
            return Some(Entry::Attempt { id: AttemptId { app, number }, master: data, end });
        }
        let submission = Submission {
            job_of: ((data >> 32) as u32).checked_sub(1).map(ProcessId),
            application_kib: (data >> 16) as u16,
            attempt_kib: data as u16,
        };
        Some(Entry::Application { id: app, submission, end })
    }
}
