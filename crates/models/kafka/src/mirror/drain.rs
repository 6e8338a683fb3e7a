//! An operator's wait, during a failback, until the target has all that the source has now.
//!
//! The operator then has the groups' offsets translated and committed, whatever
//! `sync.group.offsets.enabled` says.

use hadr_core::engine::{Conn, ConnEvent, Ctx, SimDuration, Tag, Timer};
use hadr_core::model::copy_job::{CopyJob, JobMessage};

use super::Tasks;
use super::clusters::{Clusters, SourceStep, Step};
use crate::keys::s;
use crate::tags;
use crate::wire::{Error, Response, Seek};

/// How long the operator waits for a mirror that copies nothing that was asked for.
const STALLED_AFTER: SimDuration = s(120);
const RETRY_INTERVAL: SimDuration = s(5);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Requested,
    Copying,
    Committing,
    Translating,
    Syncing,
    /// A group is active at the target. After an outage, its coordinator keeps the former members
    /// for one more session.
    Refused,
}

#[derive(Clone)]
pub(super) struct Drain {
    sessions: Vec<Conn>,
    /// The sessions that wait for a result.
    waiting: Vec<Conn>,
    stage: Stage,
    /// The source partitions that have yet to be copied, each with its end at the request.
    ends: Vec<(usize, usize)>,
    stalled: Timer,
}

impl Drain {
    pub(super) const fn new() -> Drain {
        Drain {
            sessions: Vec::new(),
            waiting: Vec::new(),
            stage: Stage::Requested,
            ends: Vec::new(),
            stalled: Timer::NONE,
        }
    }

    pub(super) const fn is_requested(&self) -> bool {
        !self.waiting.is_empty()
    }

    pub(super) fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if let ConnEvent::Accepted { .. } = event {
            self.sessions.push(conn);
        } else if let ConnEvent::Message(slot) = event {
            if !self.sessions.contains(&conn) {
                ctx.discard(slot);
            } else if ctx.take::<CopyJob>(slot) == JobMessage::Run {
                self.waiting.push(conn);
                self.start_over();
                self.await_progress(ctx);
            }
        } else if !matches!(event, ConnEvent::Drained) {
            self.sessions.retain(|session| *session != conn);
            self.waiting.retain(|session| *session != conn);
        }
    }

    pub(super) const fn start_over(&mut self) {
        self.stage = Stage::Requested;
    }

    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        if tag.kind == tags::JOB_STALLED {
            self.end(false, ctx);
        } else if tag.kind == tags::JOB_RETRY && self.stage == Stage::Refused {
            self.stage = Stage::Translating;
        }
    }

    fn await_progress(&mut self, ctx: &mut Ctx<'_>) {
        ctx.rearm(&mut self.stalled, STALLED_AFTER, Tag::new(tags::JOB_STALLED));
    }

    pub(super) fn end(&mut self, has_succeeded: bool, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.stalled);
        for conn in self.waiting.drain(..) {
            ctx.send::<CopyJob>(conn, JobMessage::Ended(has_succeeded));
        }
    }

    pub(super) fn on_completed(&mut self, step: Step, response: &Response, ctx: &mut Ctx<'_>) {
        if !self.is_requested() || self.stage == Stage::Requested {
            return;
        }
        if response.error() == Some(Error::TimedOut) {
            self.end(false, ctx);
        } else if self.stage == Stage::Syncing && response.error() == Some(Error::UnknownMember) {
            self.stage = Stage::Refused;
            ctx.arm(RETRY_INTERVAL, Tag::new(tags::JOB_RETRY));
        } else if let (Step::ListEnd, Response::Read(results)) = (step, response) {
            let found = results.iter().filter_map(|(asked, result)| {
                Some((asked.partition, result.as_ref().ok()?.high_watermark))
            });
            self.ends.extend(found);
        } else if let Step::Source(SourceStep::Copy(partition)) = step
            && self.ends.iter().any(|(awaited, _)| *awaited == partition)
        {
            self.await_progress(ctx);
        }
    }

    /// Begins the next stage once the calls of the current one have ended.
    pub(super) fn poll(&mut self, tasks: &mut Tasks, clusters: &mut Clusters, ctx: &mut Ctx<'_>) {
        let is_internal = |step: &Step| !matches!(step, Step::Source(SourceStep::Copy(_)));
        while self.is_requested() {
            self.ends.retain(|(partition, end)| !tasks.source.has_copied(*partition, *end));
            self.stage = match (self.stage, &tasks.checkpoint) {
                _ if tasks.source.has_failed => return self.end(false, ctx),
                (Stage::Requested, _) => {
                    self.ends.clear();
                    clusters.cancel_calls(|step| *step == Step::ListEnd, ctx);
                    for partition in 0..clusters.source.topics.width {
                        clusters.source.read(Step::ListEnd, partition, Seek::Latest, ctx);
                    }
                    Stage::Copying
                }
                _ if !self.ends.is_empty() || clusters.has_call(is_internal) => return,
                (Stage::Refused, _) => return,
                (Stage::Copying, _) => {
                    tasks.source.commit(clusters, ctx);
                    tasks.source.poll(clusters, ctx);
                    Stage::Committing
                }
                (Stage::Committing, Some(task)) => {
                    task.emit_checkpoints(clusters, ctx);
                    Stage::Translating
                }
                (Stage::Translating, Some(task)) => {
                    task.sync_group_offsets(clusters, ctx);
                    Stage::Syncing
                }
                (Stage::Syncing, _) | (_, None) => return self.end(true, ctx),
            };
        }
    }
}
