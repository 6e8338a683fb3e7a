//! Varies the times and durations of a plan's faults, keeping their kinds and targets.

use hadr_core::engine::time::SimDuration;

use super::PlanGenerator;
use crate::{End, Fault, Trigger, When, Window};

/// How long to wait for a trigger after its expected time, so that it cannot block the final fault.
const TRIGGER_GRACE: SimDuration = SimDuration::from_secs(120);

/// Maximum delay of a plan. Exceeds the period of most heartbeats and log rolls.
const DELAY_MAX: SimDuration = SimDuration::from_secs(120);

impl PlanGenerator<'_> {
    /// Rescales the timing of the whole plan, as if timeouts differed, or of individual faults.
    ///
    /// Half of the time the plan is also delayed, because a minimised plan starts at once and
    /// scaling alone would not move it. `met_by` is the scenario time by which all triggers of the
    /// original plan had fired.
    pub fn retimed(&mut self, plan: &[Fault], met_by: SimDuration) -> Vec<Fault> {
        let scale = if self.below(2) == 0 { self.eighths() } else { 8 };
        let mut plan = plan.to_vec();
        for fault in &mut plan {
            let mut scaled = |duration: SimDuration| {
                let own = if self.below(3) == 0 { self.eighths() } else { 8 };
                SimDuration::from_micros(
                    duration.scaled(scale * own, 64).as_nanos().div_ceil(1_000),
                )
            };
            shift(&mut fault.when, &mut scaled);
            match &mut fault.until {
                End::After(duration) => *duration = scaled(*duration),
                End::On(when) => shift(when, &mut scaled),
                End::Never | End::Tolerated | End::Act => {}
            }
            if 1 < fault.when.trigger.count() && self.below(3) == 0 {
                let nth = self.nth(fault.when.trigger.count().into());
                fault.when.trigger = fault.when.trigger.clone().nth(nth);
            }
        }
        let delay = match self.below(2) {
            0 => self.duration(SimDuration::from_millis(125), DELAY_MAX),
            _ => SimDuration::ZERO,
        };
        postpone(&mut plan, delay);
        // A trigger may depend on one of the system's timers or on another fault, even a late one.
        let due = plan.iter().map(|fault| fault.when.window.since + fault.when.after);
        let met_by = due.fold(met_by.max(met_by.scaled(scale, 8)) + delay, Ord::max);
        for fault in &mut plan {
            fault.when.window.before = trigger_deadline(&fault.when, met_by);
            if let End::On(when) = &mut fault.until {
                // This limits the fault's duration if its end trigger never fires.
                when.window.before = when.window.before.or(trigger_deadline(when, met_by));
            }
        }
        plan
    }

    /// Samples a scale factor between 1/4 and 4, in eighths.
    fn eighths(&mut self) -> u64 {
        let low = 2 << self.below(4);
        low + self.below(low)
    }
}

fn shift(when: &mut When, scaled: &mut impl FnMut(SimDuration) -> SimDuration) {
    let Window { since, before } = when.window;
    (when.window.since, when.after) = (scaled(since), scaled(when.after));
    when.window.before = before.map(|end| when.window.since + scaled(end.saturating_sub(since)));
}

/// Delays all faults, preserving their relative timing.
fn postpone(plan: &mut [Fault], delay: SimDuration) {
    let has_others = plan.iter().any(|fault| fault.when.trigger != Trigger::OthersOver);
    for Fault { when, until, .. } in plan {
        match when.trigger {
            Trigger::OthersOver if has_others => {}
            Trigger::OthersOver | Trigger::Clock => when.after += delay,
            Trigger::Tracepoint { .. }
            | Trigger::Step { .. }
            | Trigger::RoleClaimed { .. }
            | Trigger::RoleLost { .. }
            | Trigger::Noted { .. } => when.window.since += delay,
        }
        if let End::On(When { window: Window { before: Some(end), .. }, .. }) = until {
            *end += delay;
        }
    }
}

/// Returns when to stop waiting for a protocol-step trigger, or `None` for other triggers.
fn trigger_deadline(when: &When, met_by: SimDuration) -> Option<SimDuration> {
    let awaits = !matches!(when.trigger, Trigger::Clock | Trigger::OthersOver);
    awaits.then_some(when.window.since.max(met_by) + TRIGGER_GRACE)
}
