//! Works out, without a run, whether planned faults coincide.

use hadr_core::engine::time::SimDuration;
use hadr_faults::{End, Fault, Kind, Trigger};
use hadr_scenario::model::ProcessSpec;

use super::plan::{Plan, ends, is_failure};

/// The earliest start and the latest end of a fault. `None` if events decide them.
fn period(fault: &Fault) -> Option<(SimDuration, SimDuration)> {
    let length = match (&fault.kind, &fault.until) {
        (Kind::Restart { down: length, .. }, _) | (_, End::After(length)) => *length,
        (_, End::Never | End::Tolerated) => SimDuration::MAX,
        (_, End::Act | End::On(_)) => return None,
    };
    let start = fault.when.window.since + fault.when.after;
    let end = (start + fault.when.within).saturating_add(length);
    (fault.when.trigger == Trigger::Clock).then_some((start, end))
}

/// Whether `outage` can still be in effect when `other` ends.
fn may_cover_end_of(outage: &Fault, other: &Fault) -> bool {
    let both = period(outage).zip(period(other));
    // A supervisor restarts its process soon after a kill that has no end.
    both.is_none_or(|((from, to), (start, end))| {
        let restart = if end == SimDuration::MAX { start } else { end };
        from <= restart && restart < to
    })
}

/// Whether `earlier` can begin before `later` does.
pub(crate) fn may_precede(earlier: &Fault, later: &Fault) -> bool {
    let both = period(earlier).zip(period(later));
    earlier != later && both.is_none_or(|((first, _), (second, _))| first < second)
}

impl Plan<'_> {
    /// Whether the process can start again while other faults, which `matches` accepts, keep
    /// `enough(size)` servers of a role down. Those faults must end, or the service would stay
    /// down in the model too.
    pub(crate) fn restarts_during_outage(
        &self,
        process: &ProcessSpec,
        (role, enough): (&'static str, fn(usize) -> usize),
        matches: impl Fn(&Fault) -> bool,
    ) -> bool {
        let mut restarts = self.scenario.faults.iter().filter(|it| self.restarts(it, process));
        restarts.any(|restart| {
            self.hits_many(role, enough, |outage| {
                is_failure(outage)
                    && ends(outage)
                    && may_cover_end_of(outage, restart)
                    && outage != restart
                    && matches(outage)
            })
        })
    }
}
