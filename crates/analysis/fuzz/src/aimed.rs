//! Runs given schedules before any random one.
//!
//! A seed of the corpus is only varied, and may never be picked. A schedule that aims at a single
//! message must run as it is.

use hadr_core::engine::time::SimDuration;
use hadr_faults::Fault;
use hadr_faults::draw::{FaultSpace, PlanGenerator};

use super::cause::Causes;
use super::triage::Triage;
use super::{AbortedRun, Branch, FORKS, FuzzReport, Search};
use hadr_campaign::pool::Pool;

/// Like [`Search::run_triaged`], but the first runs have the schedules `aimed`. Each list in it
/// begins a new branch, so that a later list does not change the runs of an earlier one.
///
/// # Errors
/// Returns the first run that panicked.
pub fn run_aimed(
    search: &Search<'_>,
    aimed: &[Vec<Vec<Fault>>],
    triage: &Triage<'_>,
    pool: &Pool<'_>,
) -> Result<(FuzzReport, Causes), AbortedRun> {
    search.run_from(aimed, Some(triage), pool)
}

impl Search<'_> {
    /// The branch with this ordinal, if it consists of aimed schedules. Variations fill the last
    /// branch of each list.
    pub(super) fn aimed_branch(
        &self,
        aimed: &[Vec<Vec<Fault>>],
        fault_space: &FaultSpace,
        ordinal: u64,
    ) -> Option<Branch> {
        let size = usize::try_from(FORKS).ok()?;
        let mut branches =
            aimed.iter().flat_map(|list| list.chunks(size).map(move |plans| (list, plans)));
        let (list, plans) = branches.nth(usize::try_from(ordinal).ok()?)?;
        let mut generator = PlanGenerator::new(fault_space, self.root, ordinal);
        let variations = list.iter().cycle().map(|it| generator.mutated(it, SimDuration::ZERO));
        let forks = plans.iter().cloned().chain(variations).take(size).collect();
        Some(Branch { seed: self.root.wrapping_add(ordinal), plan: Vec::new(), forks })
    }
}
