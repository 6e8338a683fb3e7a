//! Executes the effects of `protocol::qjm::writer`: RPCs, timers, tracepoints and history events.
//!
//! Upstream: Hadoop `qjournal/client/QuorumJournalManager.java` (3.4.1).

use std::collections::VecDeque;

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Tag, Timer};
use hadr_core::history::{HistoryEvent, ResourceName, Term};
use hadr_core::protocol::Sink;

use super::action_checks::ActionChecks;
use super::loggers::{CallOrigin, Loggers};
use super::{QuorumEvent, tracepoints};
use crate::invariants;
use crate::protocol::namenode::edit::Edit;
use crate::protocol::qjm::recovery::Assertion;
use crate::protocol::qjm::writer::{Effect, Outcome, QuorumFailure, Step};

/// The effect sink for one step of the writer.
pub(super) struct WriterSink<'a, 'c> {
    pub(super) checks: &'a mut ActionChecks,
    pub(super) writer: u64,
    pub(super) resource: ResourceName,
    pub(super) loggers: &'a mut Loggers,
    pub(super) timer: (&'a mut Timer, Tag),
    pub(super) events: &'a mut VecDeque<QuorumEvent>,
    pub(super) ctx: &'a mut Ctx<'c>,
}

impl Sink<Effect<Edit>> for WriterSink<'_, '_> {
    #[inline(always)]
    fn ask(&mut self, ask: Effect<Edit>) {
        let WriterSink { writer, resource, ref mut ctx, .. } = *self;
        ctx.check(self.checks.on_effect(&ask));
        match ask {
            Effect::Call { logger, call } => {
                ctx.meter(|meters| super::metrics::on_call(meters, logger, &call));
                self.loggers.call(CallOrigin::Writer { writer, logger }, call, ctx);
            }
            Effect::Arm(duration) => ctx.rearm(self.timer.0, duration, self.timer.1),
            Effect::Disarm => _ = ctx.cancel(*self.timer.0),
            Effect::Step(step) => {
                ctx.tracepoint(tracepoints::for_step(step));
                if let Step::EpochEstablished(epoch) = step {
                    ctx.record(HistoryEvent::TermBegun { resource, term: Term(epoch.0) });
                }
            }
            Effect::Done(outcome) => {
                record_outcome(&outcome, ctx);
                self.events.push_back(QuorumEvent::Written(outcome));
            }
        }
    }

    fn invariant(&mut self, name: &'static str, holds: bool) {
        self.ctx.invariant(name, holds);
    }
}

#[inline]
fn record_outcome(outcome: &Outcome, ctx: &mut Ctx<'_>) {
    let (event, fields) = match outcome {
        Outcome::Recovered { epoch, segment } => {
            let (start, end) = segment.map_or((0, 0), |found| (found.start.0, found.end.0));
            (tracepoints::RECOVERED_EVENT, [epoch.0, start, end, 0])
        }
        Outcome::Failed(failure) => {
            let reason = match failure {
                QuorumFailure::TimedOut => 0,
                QuorumFailure::TooManyFailures { .. } => 1,
                QuorumFailure::Assertion(assertion) => {
                    // This assertion guards against disks that lost data, so faults may
                    // legitimately trigger it.
                    let is_expected = matches!(assertion, Assertion::WouldDropCommitted { .. });
                    ctx.invariant(invariants::QJM_RECOVERY_MEETS_NO_ASSERTION, is_expected);
                    2
                }
            };
            (tracepoints::QUORUM_LOST, [reason, 0, 0, 0])
        }
        Outcome::SegmentStarted
        | Outcome::Flushed { .. }
        | Outcome::Finalized
        | Outcome::Formatted => return,
    };
    ctx.record(HistoryEvent::Noted { name: event.event_name(), fields });
}
