//! Errands: what has to be said to somebody else when users are led to another site.
//!
//! Here: one connection for each, and which copies are still under way.
//! Never here: when users are led (`failover`).
//! Modelled on: steps of a runbook that are one command each.

use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent};
use crate::systems::hdfs::api::copy_job::{CopyJob, JOB_PORT, JobMessage};
use crate::systems::proxy::api::{HaproxyStats, STATS_PORT, StatsCommand};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Errand {
    Balancer(StatsCommand),
    Copy,
    /// The job has been told.
    Copying,
}

/// Those that are not done.
#[derive(Clone, Debug, Default)]
pub(super) struct Errands(Vec<(Conn, Errand)>);

impl Errands {
    /// To balancers.
    pub(super) fn tell(&mut self, doors: &[ProcessId], command: StatsCommand, ctx: &mut Ctx<'_>) {
        let errand = Errand::Balancer(command);
        let connect = |door: &ProcessId| (ctx.connect::<HaproxyStats>(*door, STATS_PORT), errand);
        self.0.extend(doors.iter().map(connect));
    }

    /// Has everything copied that these jobs copy.
    pub(super) fn copy(&mut self, jobs: &[ProcessId], ctx: &mut Ctx<'_>) {
        let connect = |job: &ProcessId| (ctx.connect::<CopyJob>(*job, JOB_PORT), Errand::Copy);
        self.0.extend(jobs.iter().map(connect));
    }

    /// Whether no copy is under way.
    pub(super) fn are_copied(&self) -> bool {
        self.0.iter().all(|(_, errand)| matches!(errand, Errand::Balancer(_)))
    }

    /// A job whose host has lost power says nothing by itself.
    pub(super) fn poll(&self, ctx: &mut Ctx<'_>) {
        for (conn, _) in self.0.iter().filter(|(_, errand)| *errand == Errand::Copying) {
            ctx.send::<CopyJob>(*conn, JobMessage::Poll);
        }
    }

    /// `None`: the connection is not one of these. Whether a copy has ended well, or else badly.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<Option<bool>> {
        let at = self.0.iter().position(|(known, _)| *known == conn)?;
        let is_copy = !matches!(self.0[at].1, Errand::Balancer(_));
        match (event, self.0[at].1) {
            (ConnEvent::Connected, Errand::Balancer(command)) => {
                ctx.send::<HaproxyStats>(conn, command);
                self.0.remove(at);
                return Some(None);
            }
            (ConnEvent::Connected, Errand::Copy | Errand::Copying) => {
                self.0[at].1 = Errand::Copying;
                ctx.send::<CopyJob>(conn, JobMessage::Run);
                return Some(None);
            }
            (ConnEvent::Message(slot), _) => {
                let is_whole = ctx.take::<CopyJob>(slot) == JobMessage::Ended(true);
                ctx.close(conn);
                self.0.remove(at);
                return Some(Some(is_whole));
            }
            (ConnEvent::Accepted { .. } | ConnEvent::Drained, _) => return Some(None),
            (
                ConnEvent::Refused
                | ConnEvent::Unreachable
                | ConnEvent::TimedOut
                | ConnEvent::Reset
                | ConnEvent::Closed,
                _,
            ) => {}
        }
        self.0.remove(at);
        Some(is_copy.then_some(false))
    }
}
