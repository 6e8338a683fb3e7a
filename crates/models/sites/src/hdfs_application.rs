//! A long-running HDFS application that reaches its NameNodes through DNS names.
//!
//! It leaves a NameNode only if a connection fails or the runbook restarts it.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{ConnEvent, Input, Process, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::model::restart::{RestartEvent, RestartListener};
use hadr_core::model::{Placed, Population, Registry};
use hadr_core::mutation;

use crate::services::{HDFS, is_long_running};
use crate::wrapper::forward_to_server;

#[derive(Clone)]
struct HdfsApplication {
    server: Box<dyn Process>,
    restarts: RestartListener,
}

impl HdfsApplication {
    fn restart(&mut self, ctx: &mut Ctx<'_>) {
        for conn in ctx.keep_addresses() {
            // The client may close other connections when it learns of one reset.
            if ctx.is_open(conn) {
                ctx.abort(conn);
                self.server.step(Input::Connection(conn, ConnEvent::Reset), ctx);
            }
        }
    }
}

impl Process for HdfsApplication {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if let Input::Started = input {
            RestartListener::listen(ctx);
            ctx.keep_addresses();
        } else if let Input::Connection(conn, event) = input {
            match self.restarts.on_connection(conn, event, ctx) {
                RestartEvent::Restart => return self.restart(ctx),
                RestartEvent::Handled => return,
                RestartEvent::Unrelated => {}
            }
            if matches!(event, ConnEvent::Message(_)) && !mutation!("sites/always-resolve") {
                ctx.confirm_address(conn);
            }
        }
        self.server.step(input, ctx);
    }

    forward_to_server!();

    fn lease(&self) -> SimDuration {
        self.server.lease()
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        self.server.tag_name(tag)
    }
}

/// Makes an HDFS client keep its NameNodes' addresses, if it uses DNS names.
pub fn add_address_cache(
    client: Box<dyn Process>,
    placed: &Placed,
    population: &Population,
    _registry: &Registry,
) -> Box<dyn Process> {
    if !HDFS.clients.contains(&&*placed.role)
        || !is_long_running(placed)
        || population.of_group(HDFS.name, placed.group.as_deref()).next().is_none()
    {
        return client;
    }
    Box::new(HdfsApplication { server: client, restarts: RestartListener::default() })
}
