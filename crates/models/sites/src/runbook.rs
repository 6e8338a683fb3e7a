//! The runbook that a site failover process follows, from `[runbook]` and the
//! `hadr.site-failover.*` keys.

use hadr_core::engine::config::Config;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::runbook::{
    Action, CANCEL_ON_RECOVERY, FAILBACK, FAILOVER, KEEP_READ_ONLY, Step, decode,
};

use super::keys;

/// Bounds the memory of a runbook. At one second each, these steps take more than a day.
const PREPARATIONS_MAX: usize = 100_000;

/// A step without a timeout, whose failure aborts the runbook.
const fn step(action: Action, duration: Option<SimDuration>) -> Step {
    Step { action, duration, timeout: None, is_required: true }
}

/// The list of steps that the scenario has under `key`, if any.
fn written_steps(config: &Config, key: &str) -> Option<Vec<Step>> {
    decode(config.written(key)?)
}

#[derive(Clone, Debug)]
pub(super) struct Runbook {
    pub(super) failover: Vec<Step>,
    pub(super) failback: Vec<Step>,
    /// Whether the scenario has a `[runbook]` table.
    pub(super) is_explicit: bool,
    pub(super) cancel_on_recovery: bool,
    pub(super) keep_read_only: bool,
}

impl Runbook {
    pub(super) fn read(config: &Config) -> Runbook {
        let restart = step(Action::RestartClients, None);
        let mut failover = written_steps(config, FAILOVER).unwrap_or_else(|| {
            vec![step(Action::Promote, None), step(Action::Redirect, None), restart]
        });
        if config.explicit_setting(keys::PREPARATIONS).is_some() {
            let count = usize::try_from(config.get(keys::PREPARATIONS)).unwrap_or(usize::MAX);
            set_preparations(&mut failover, count.min(PREPARATIONS_MAX));
        }
        let failback = written_steps(config, FAILBACK).unwrap_or_else(|| {
            let at_once = |action| step(action, Some(SimDuration::ZERO));
            // The second pass copies the writes made during the first.
            let actions = [Action::Promote, Action::CatchUp, Action::CatchUp, Action::Redirect];
            actions.into_iter().map(at_once).chain([restart]).collect()
        });
        Runbook {
            failover,
            failback,
            is_explicit: config.written(KEEP_READ_ONLY).is_some(),
            cancel_on_recovery: config.written(CANCEL_ON_RECOVERY) == Some("true"),
            keep_read_only: config.written(KEEP_READ_ONLY) == Some("true"),
        }
    }

    /// Whether any step closes a site to applications.
    pub(super) fn uses_firewalls(&self) -> bool {
        let mut steps = self.failover.iter().chain(&self.failback);
        steps.any(|step| matches!(step.action, Action::Fence | Action::StopWriters))
    }
}

/// Keeps the first `count` preparations, and adds any that are missing at the start.
fn set_preparations(steps: &mut Vec<Step>, count: usize) {
    let mut found = 0;
    steps.retain(|step| {
        found += usize::from(step.action == Action::Prepare);
        step.action != Action::Prepare || found <= count
    });
    steps.splice(..0, vec![step(Action::Prepare, None); count.saturating_sub(found)]);
}
