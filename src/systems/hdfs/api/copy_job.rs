//! CopyJob: what whoever moves users between sites asks of a copying job.
//!
//! Here: a run out of turn, and how it ended.
//! Never here: what is copied (`distcp`, Kudu's `backup`).
//! Modelled on: an Oozie coordinator whose job is started by hand.

use crate::engine::process::{Interface, Port};

/// Where a job's scheduler listens (`OOZIE_HTTP_PORT`).
pub const JOB_PORT: Port = Port(11000);

/// An operator and a scheduler.
#[derive(Clone, Copy, Debug)]
pub struct CopyJob;

/// What they say.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JobMessage {
    /// Compare everything, and copy what differs.
    Run,
    /// Who waits for that looks whether the job is there still; one that is says nothing.
    Poll,
    /// That is over; whether all of it was copied.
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
