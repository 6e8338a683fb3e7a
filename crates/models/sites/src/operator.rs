//! Log-normal durations of manual runbook tasks. Medians and the error rate are configurable.

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::random::distributions::log_normal;
use hadr_core::engine::random::rng::{Purpose, below};
use hadr_core::engine::time::SimDuration;

use super::keys;

const DURATION: Purpose = Purpose::named("people/span");
const ERROR: Purpose = Purpose::named("people/error");

/// With this spread, 80 % of tasks take between half and twice the median.
const SPREAD_PPM: u64 = 540_000;
/// A step always succeeds after this many failed attempts.
const ERRORS_MAX: u64 = 5;

/// A manual task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Task {
    /// Respond to the page.
    Respond,
    /// Decide to fail over.
    Decide,
    /// One step of the runbook.
    Step,
}

/// The timing of the on-call operator.
#[derive(Clone, Debug)]
pub(super) struct OperatorModel {
    response: SimDuration,
    decision: SimDuration,
    step: SimDuration,
    step_error_percent: u64,
    tasks: u64,
}

impl OperatorModel {
    /// Returns `None` if failover is automatic.
    pub(super) fn read(config: &Config) -> Option<OperatorModel> {
        config.get(keys::PEOPLE).then(|| OperatorModel {
            response: config.get(keys::ANSWER),
            decision: config.get(keys::DECISION),
            step: config.get(keys::STEP),
            step_error_percent: config.get(keys::WRONG_STEPS).min(100),
            tasks: 0,
        })
    }

    /// Samples the duration of a task, including failed attempts.
    pub(super) fn sample_duration(&mut self, task: Task, ctx: &Ctx<'_>) -> SimDuration {
        let median = match task {
            Task::Respond => self.response,
            Task::Decide => self.decision,
            Task::Step => self.step,
        };
        self.sample(task, median, ctx)
    }

    /// Samples the duration of a step that may have its own median.
    pub(super) fn sample_step(
        &mut self,
        median: Option<SimDuration>,
        ctx: &Ctx<'_>,
    ) -> SimDuration {
        self.sample(Task::Step, median.unwrap_or(self.step), ctx)
    }

    fn sample(&mut self, task: Task, median: SimDuration, ctx: &Ctx<'_>) -> SimDuration {
        self.tasks += 1;
        let ordinal = u64::from(ctx.starts()) << 32 | self.tasks << 8;
        let fails = |nth: &u64| {
            let random = ctx.random(ERROR, ordinal | nth).first();
            task == Task::Step && below(random, 100) < self.step_error_percent
        };
        let errors = (0..ERRORS_MAX).take_while(fails).count() as u64;
        let duration = |nth| log_normal(median, SPREAD_PPM, ctx.random(DURATION, ordinal | nth));
        (0..=errors).map(duration).fold(SimDuration::ZERO, SimDuration::saturating_add)
    }
}
