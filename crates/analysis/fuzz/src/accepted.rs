//! Known failures that do not fail a campaign.

use hadr_runner::Mechanism;

use super::cause::{Cause, Causes};
use super::share::Share;

/// A known failure that does not fail a campaign.
#[derive(Clone, Debug)]
pub struct Accepted {
    pub cause: Cause,
    pub reason: String,
    pub file: String,
    pub line: usize,
    /// More runs with this cause show a regression.
    pub max_share: Option<Share>,
}

impl Accepted {
    /// Whether it states a limit of what designs promise, and so comes from no file.
    pub const fn is_promise(&self) -> bool {
        self.line == 0
    }
}

/// The failures that no design promises to avoid. They apply with or without a file, after it.
///
/// Replication tolerates the loss of a copy only while another is in sync. A failure that one fault
/// causes is never among these.
pub fn beyond_promises() -> Vec<Accepted> {
    let mut cause = Cause::default();
    (cause.property, cause.min_faults) = (Cause::ANY_PROPERTY.to_string(), 2);
    cause.mechanisms.insert(Mechanism::LAST_COPY_LOST.name().to_string());
    let reason = "Earlier faults left one in-sync copy, and that copy was then destroyed.".into();
    vec![Accepted { cause, reason, file: String::new(), line: 0, max_share: Some(Share::of(5)) }]
}

/// The indices of the entries that occurred significantly more often than they may in `runs` runs.
pub fn exceeded(accepted: &[Accepted], causes: &Causes, runs: u64) -> Vec<usize> {
    let is_exceeded = |&index: &usize| {
        let count = causes.accepted_runs(index);
        accepted[index].max_share.is_some_and(|share| share.is_exceeded_by(count, runs))
    };
    (0..accepted.len()).filter(is_exceeded).collect()
}
