//! Lets a runbook restart a JDBC application that connects through a DNS name.
//!
//! The driver resolves the name for each new session. A restart is needed for the sessions that are
//! open: they stay on a server that still answers, and wait for a silent one without a time limit.

use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag};
use hadr_core::model::restart::{RestartEvent, RestartListener};

use crate::jdbc::HiveConnection;

#[derive(Clone)]
pub(crate) struct Restartable {
    client: Box<dyn Process>,
    threads: u32,
    listener: RestartListener,
}

impl Restartable {
    pub(crate) fn new(client: Box<dyn Process>, threads: u32) -> Restartable {
        Restartable { client, threads, listener: RestartListener::default() }
    }
}

impl Process for Restartable {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if matches!(input, Input::Started) {
            RestartListener::listen(ctx);
        }
        let Input::Connection(conn, event) = input else { return self.client.step(input, ctx) };
        match self.listener.on_connection(conn, event, ctx) {
            RestartEvent::Unrelated => self.client.step(input, ctx),
            RestartEvent::Handled => {}
            RestartEvent::Restart => {
                for thread in 0..self.threads {
                    ctx.arm(SimDuration::ZERO, HiveConnection::interrupt_tag(thread));
                }
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        self.client.tag_name(tag)
    }
}
