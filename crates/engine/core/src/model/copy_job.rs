//! Triggers an unscheduled run of a copy job (DistCp or Kudu backup) during a site switchover, like
//! starting an Oozie coordinator's job manually.

use crate::engine::process::{Interface, Port};

/// Where a job's scheduler listens (`OOZIE_HTTP_PORT`).
pub const JOB_PORT: Port = Port(11000);

/// The interface between an operator and a job scheduler.
#[derive(Clone, Copy, Debug)]
pub struct CopyJob;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JobMessage {
    /// Compare everything, and copy what differs.
    Run,
    /// Checks that the scheduler is still alive. It sends no response.
    Poll,
    /// The run finished. True if everything was copied.
    Ended(bool),
}

impl Interface for CopyJob {
    const NAME: &'static str = "CopyJob";
    type Message = JobMessage;

    fn kind(message: &JobMessage) -> &'static str {
        match message {
            JobMessage::Run => "run",
            JobMessage::Poll => "poll",
            JobMessage::Ended(_) => "ended",
        }
    }

    fn bytes(_message: &JobMessage) -> u32 {
        500
    }
}
