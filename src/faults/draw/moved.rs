//! Moved: a plan whose faults do the same to the same, at other moments and for other spans.
//!
//! Here: how far a moment is moved.
//! Never here: another kind or target (`Drawer::changed`).
//! Modelled on: -

use super::Drawer;
use crate::engine::time::SimDuration;
use crate::faults::{End, Fault, Trigger, When, Window};

/// A step that is so much later than it was expected holds back no last act.
const AWAITED: SimDuration = SimDuration::from_secs(120);

/// A plan is put off by so much at most: beyond the period of most beats and rolls.
const PUT_OFF_MAX: SimDuration = SimDuration::from_secs(120);

impl Drawer<'_> {
    /// The plan at another pace, as under other time-outs; or with some of its faults moved. Half
    /// of the time all of it comes later: a small plan strikes at once, which no pace changes.
    /// Unmoved, it has met the last of its steps `met_by` this time of the scenario's clock.
    pub fn moved(&mut self, plan: &[Fault], met_by: SimDuration) -> Vec<Fault> {
        let pace = if self.below(2) == 0 { self.eighths() } else { 8 };
        let mut plan = plan.to_vec();
        for fault in &mut plan {
            let mut scaled = |span: SimDuration| {
                let own = if self.below(3) == 0 { self.eighths() } else { 8 };
                SimDuration::from_micros(span.scaled(pace * own, 64).as_nanos().div_ceil(1_000))
            };
            shift(&mut fault.when, &mut scaled);
            match &mut fault.until {
                End::After(span) => *span = scaled(*span),
                End::On(when) => shift(when, &mut scaled),
                End::Never | End::Tolerated | End::Act => {}
            }
            if 1 < fault.when.trigger.count() && self.below(3) == 0 {
                let nth = self.nth(fault.when.trigger.count().into());
                fault.when.trigger = fault.when.trigger.clone().nth(nth);
            }
        }
        let delay = match self.below(2) {
            0 => self.span(SimDuration::from_millis(125), PUT_OFF_MAX),
            _ => SimDuration::ZERO,
        };
        put_off(&mut plan, delay);
        // A step may follow a timer of the design or a fault, one that has missed its moment too.
        let due = plan.iter().map(|fault| fault.when.window.since + fault.when.after);
        let met_by = due.fold(met_by.max(met_by.scaled(pace, 8)) + delay, Ord::max);
        for fault in &mut plan {
            fault.when.window.before = overdue(&fault.when, met_by);
            if let End::On(when) = &mut fault.until {
                // Where its step does not come, this is how long the fault lasts.
                when.window.before = when.window.before.or(overdue(when, met_by));
            }
        }
        plan
    }

    /// From a quarter to four times.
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

/// The faults keep their distances.
fn put_off(plan: &mut [Fault], delay: SimDuration) {
    let has_others = plan.iter().any(|fault| fault.when.trigger != Trigger::OthersOver);
    for Fault { when, until, .. } in plan {
        match when.trigger {
            Trigger::OthersOver if has_others => {}
            Trigger::OthersOver | Trigger::Clock => when.after += delay,
            Trigger::Mark { .. }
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

/// When nobody waits for a step any longer; `None`: it is no step.
fn overdue(when: &When, met_by: SimDuration) -> Option<SimDuration> {
    let awaits = !matches!(when.trigger, Trigger::Clock | Trigger::OthersOver);
    awaits.then_some(when.window.since.max(met_by) + AWAITED)
}
