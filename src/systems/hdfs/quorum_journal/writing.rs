//! Writing: what the writer of the present promotion asks for, done at once.
//!
//! Here: its calls, its timer, and the marks and facts of its steps.
//! Never here: what it decides (`protocols::qjm::writer`).
//! Modelled on: Hadoop `qjournal/client/QuorumJournalManager.java` (3.4.1).

use std::collections::VecDeque;

use super::loggers::{Asked, Loggers};
use super::{QuorumEvent, marks};
use crate::engine::ctx::Ctx;
use crate::engine::process::{Tag, Timer};
use crate::history::{Fact, ResourceName, Term};
use crate::protocols::Sink;
use crate::protocols::namenode::edit::Edit;
use crate::protocols::qjm::recovery::Assertion;
use crate::protocols::qjm::writer::{Ask, Outcome, QuorumFailure, Step};

/// What one step of a writer may touch.
pub(super) struct Writing<'a, 'c> {
    /// Its number.
    pub(super) writer: u64,
    pub(super) resource: ResourceName,
    pub(super) loggers: &'a mut Loggers,
    pub(super) timer: (&'a mut Timer, Tag),
    pub(super) events: &'a mut VecDeque<QuorumEvent>,
    pub(super) ctx: &'a mut Ctx<'c>,
}

impl Sink<Ask<Edit>> for Writing<'_, '_> {
    #[inline(always)]
    fn ask(&mut self, ask: Ask<Edit>) {
        let Writing { writer, resource, ref mut ctx, .. } = *self;
        match ask {
            Ask::Call { logger, call } => {
                self.loggers.call(Asked::Writer { writer, logger }, call, ctx);
            }
            Ask::Arm(span) => ctx.rearm(self.timer.0, span, self.timer.1),
            Ask::Disarm => _ = ctx.cancel(*self.timer.0),
            Ask::Step(step) => {
                ctx.mark(marks::of(step));
                if let Step::EpochEstablished(epoch) = step {
                    ctx.note(Fact::TermBegun { resource, term: Term(epoch.0) });
                }
            }
            Ask::Done(outcome) => {
                note_outcome(&outcome, ctx);
                self.events.push_back(QuorumEvent::Written(outcome));
            }
        }
    }

    fn invariant(&mut self, name: &'static str, holds: bool) {
        self.ctx.invariant(name, holds);
    }
}

#[inline]
fn note_outcome(outcome: &Outcome, ctx: &mut Ctx<'_>) {
    let (note, fields) = match outcome {
        Outcome::Recovered { epoch, segment } => {
            let (start, end) = segment.map_or((0, 0), |found| (found.start.0, found.end.0));
            (marks::RECOVERED_NOTE, [epoch.0, start, end, 0])
        }
        Outcome::Failed(failure) => {
            let why = match failure {
                QuorumFailure::TimedOut => 0,
                QuorumFailure::TooManyFailures { .. } => 1,
                QuorumFailure::Assertion(assertion) => {
                    // That one is a guard against disks that have forgotten, and meant to go off.
                    let is_meant = matches!(assertion, Assertion::WouldDropCommitted { .. });
                    ctx.invariant("model/qjm-recovery-meets-no-assertion", is_meant);
                    2
                }
            };
            (marks::QUORUM_LOST, [why, 0, 0, 0])
        }
        Outcome::SegmentStarted
        | Outcome::Flushed { .. }
        | Outcome::Finalized
        | Outcome::Formatted => return,
    };
    ctx.note(Fact::Noted { name: note.note(), fields });
}
