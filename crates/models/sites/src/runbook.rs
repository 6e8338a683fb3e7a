//! The runbook that a site failover process follows, from `[runbook]` and the
//! `hadr.site-failover.*` keys.

use hadr_core::engine::config::Config;
use hadr_core::engine::time::SimDuration;
use hadr_core::model::restart::step_key;
use hadr_core::model::runbook::{self, CANCEL_ON_RECOVERY, FAILBACK, FAILOVER, KEEP_READ_ONLY};

use super::keys;

/// Bounds the memory of a runbook. At one second each, these steps take more than a day.
const PREPARATIONS_MAX: usize = 100_000;

/// The released [`runbook::Action`], and the action that it cannot gain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    Prepare,
    Fence,
    StopWriters,
    Promote,
    CatchUp,
    Verify,
    Redirect,
    /// Restarts the applications that do not follow a changed name.
    RestartClients,
}

/// A [`runbook::Step`] with any [`Action`].
#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub(super) action: Action,
    pub(super) duration: Option<SimDuration>,
    pub(super) timeout: Option<SimDuration>,
    pub(super) is_required: bool,
}

impl Step {
    const fn new(action: Action, duration: Option<SimDuration>) -> Step {
        Step { action, duration, timeout: None, is_required: true }
    }
}

impl From<runbook::Step> for Step {
    fn from(runbook::Step { action, duration, timeout, is_required }: runbook::Step) -> Step {
        let action = match action {
            runbook::Action::Prepare => Action::Prepare,
            runbook::Action::Fence => Action::Fence,
            runbook::Action::StopWriters => Action::StopWriters,
            runbook::Action::Promote => Action::Promote,
            runbook::Action::CatchUp => Action::CatchUp,
            runbook::Action::Verify => Action::Verify,
            runbook::Action::Redirect => Action::Redirect,
        };
        Step { action, duration, timeout, is_required }
    }
}

/// The list of steps that the scenario has under `key`, if any.
fn written_steps(config: &Config, key: &str) -> Option<Vec<Step>> {
    let released = runbook::decode(config.written(key)?)?;
    let mut steps = Vec::from_iter(released.into_iter().map(Step::from));
    if let Some((index, nanos)) = config.written(&step_key(key)).and_then(|it| it.split_once(':')) {
        let duration = nanos.parse().ok().map(SimDuration::from_nanos);
        steps.insert(index.parse().ok()?, Step::new(Action::RestartClients, duration));
    }
    Some(steps)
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
        let restart = Step::new(Action::RestartClients, None);
        let mut failover = written_steps(config, FAILOVER).unwrap_or_else(|| {
            vec![Step::new(Action::Promote, None), Step::new(Action::Redirect, None), restart]
        });
        if config.explicit_setting(keys::PREPARATIONS).is_some() {
            let count = usize::try_from(config.get(keys::PREPARATIONS)).unwrap_or(usize::MAX);
            set_preparations(&mut failover, count.min(PREPARATIONS_MAX));
        }
        let failback = written_steps(config, FAILBACK).unwrap_or_else(|| {
            let at_once = |action| Step::new(action, Some(SimDuration::ZERO));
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
    steps.splice(..0, vec![Step::new(Action::Prepare, None); count.saturating_sub(found)]);
}
