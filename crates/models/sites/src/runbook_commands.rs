//! Commands sent to load balancers and copy jobs during a site switch, each on its own connection.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent};
use hadr_core::engine::time::SimDuration;
use hadr_core::model::copy_job::{CopyJob, JOB_PORT, JobMessage};
use hadr_core::mutation;
use hadr_hdfs::distcp::FINAL_RUN_PORT;
use hadr_routing::proxy::api::{HaproxyStats, STATS_PORT, StatsCommand};

/// `TCP_USER_TIMEOUT` of the connection to a copy job. Without it, TCP retransmits to a lost host
/// for 15 minutes, during which the writers of a failback are stopped.
const JOB_TIMEOUT: SimDuration = SimDuration::from_secs(60);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PendingCommand {
    Balancer(StatsCommand),
    Copy,
    /// The job has been asked to run.
    Copying,
}

/// Commands that have not completed.
#[derive(Clone, Debug, Default)]
pub(super) struct PendingCommands(Vec<(Conn, PendingCommand)>);

impl PendingCommands {
    /// Sends `command` to each load balancer.
    pub(super) fn send_to_balancers(
        &mut self,
        balancers: &[ProcessId],
        command: StatsCommand,
        ctx: &mut Ctx<'_>,
    ) {
        let pending = PendingCommand::Balancer(command);
        let connect =
            |balancer: &ProcessId| (ctx.connect::<HaproxyStats>(*balancer, STATS_PORT), pending);
        self.0.extend(balancers.iter().map(connect));
    }

    /// Requests a run of each copy job. For those in `final_jobs`, the writers have been stopped.
    pub(super) fn copy(&mut self, jobs: &[ProcessId], final_jobs: &[ProcessId], ctx: &mut Ctx<'_>) {
        let connect = |job: &ProcessId| {
            let port = if final_jobs.contains(job) { FINAL_RUN_PORT } else { JOB_PORT };
            (ctx.connect::<CopyJob>(*job, port), PendingCommand::Copy)
        };
        self.0.extend(jobs.iter().map(connect));
    }

    /// Whether all copy jobs have finished.
    pub(super) fn copies_finished(&self) -> bool {
        self.0.iter().all(|(_, pending)| matches!(pending, PendingCommand::Balancer(_)))
    }

    /// Stops waiting for copy jobs. They keep running.
    pub(super) fn abandon_copies(&mut self, ctx: &mut Ctx<'_>) {
        let copies = self.0.extract_if(.., |(_, it)| !matches!(it, PendingCommand::Balancer(_)));
        copies.for_each(|(conn, _)| ctx.abort(conn));
    }

    /// Polls running jobs, because a job whose host lost power reports nothing. Returns whether it
    /// gave up on one.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let count = self.0.len();
        self.0.retain(|(conn, pending)| {
            if *pending != PendingCommand::Copying {
                return true;
            }
            let is_lost = ctx.unacknowledged_for(*conn).is_some_and(|time| JOB_TIMEOUT <= time);
            if mutation!("sites/wait-for-lost-copy-job", is_lost, false) {
                ctx.abort(*conn);
                return false;
            }
            ctx.send::<CopyJob>(*conn, JobMessage::Poll);
            true
        });
        self.0.len() < count
    }

    /// Returns `None` for an unrelated connection, and `Some(Some(succeeded))` when a copy job
    /// ends.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> Option<Option<bool>> {
        let index = self.0.iter().position(|(known, _)| *known == conn)?;
        let is_copy = !matches!(self.0[index].1, PendingCommand::Balancer(_));
        match (event, self.0[index].1) {
            (ConnEvent::Connected, PendingCommand::Balancer(command)) => {
                ctx.send::<HaproxyStats>(conn, command);
                self.0.remove(index);
                return Some(None);
            }
            (ConnEvent::Connected, PendingCommand::Copy | PendingCommand::Copying) => {
                self.0[index].1 = PendingCommand::Copying;
                ctx.send::<CopyJob>(conn, JobMessage::Run);
                return Some(None);
            }
            (ConnEvent::Message(slot), _) => {
                let succeeded = ctx.take::<CopyJob>(slot) == JobMessage::Ended(true);
                ctx.close(conn);
                self.0.remove(index);
                return Some(Some(succeeded));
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
        self.0.remove(index);
        Some(is_copy.then_some(false))
    }
}
