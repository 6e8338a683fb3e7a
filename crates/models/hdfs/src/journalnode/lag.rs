//! Detects a reader that is stalled by this JournalNode's lag, so that a run shows the cause.
//!
//! Asked for the edit after its highest, `Journal#getJournaledEdits` reports that there is none,
//! even if it knows that the edit is committed. See docs/upstream-bugs/hdfs-observers.md.

use hadr_core::engine::time::{Monotonic, SimDuration};

use crate::protocol::qjm::TxId;

/// A reader normally gets the edit from the other JournalNodes within a few polls.
const STALL: SimDuration = SimDuration::from_secs(30);

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LagWatch {
    /// The committed edit that this journal lacks, and when a reader first asked for it.
    missing: Option<(TxId, Monotonic)>,
    is_reported: bool,
}

impl LagWatch {
    /// Handles a request for a committed edit that is reported as absent. Returns true once for
    /// each edit that is still requested after `STALL`.
    pub(super) fn on_hidden_edit(&mut self, edit: TxId, now: Monotonic) -> bool {
        match self.missing {
            Some((missing, first_asked)) if missing == edit => {
                STALL <= now.since(first_asked) && !std::mem::replace(&mut self.is_reported, true)
            }
            Some(_) | None => {
                *self = LagWatch { missing: Some((edit, now)), is_reported: false };
                false
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_each_stall_once() {
        let mut watch = LagWatch::default();
        let requests = [(5, 0), (5, 29), (5, 30), (5, 90), (9, 91), (9, 121)];
        let reports = requests.map(|(edit, secs)| {
            watch.on_hidden_edit(TxId(edit), Monotonic::default() + SimDuration::from_secs(secs))
        });
        assert_eq!(reports, [false, false, true, false, false, true]);
    }
}
