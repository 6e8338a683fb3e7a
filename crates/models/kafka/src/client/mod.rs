//! The client processes. [`Client`] is a producer that writes to each partition in turn, or an
//! admin client that creates topics.

mod action_checks;
mod audit;
mod consumer;
mod redirection;
mod sender;
mod sleep;

use audit::Audit;
pub(crate) use consumer::Consumer;
use hadr_core::collections::OrdMap;
use hadr_core::engine::{Ctx, Input, Process, Tag};
use hadr_core::history::{Outcome, ServiceName};
use hadr_core::model::restart::RestartEvent;
use hadr_core::model::{Build, Load, Operation, Operations, Placed};
use redirection::Redirection;
use sender::{Call, Completed, Sender};

use crate::cluster::written_partitions;
use crate::commands::Command;
use crate::system::PRODUCE;
use crate::tags;

#[derive(Clone)]
pub(crate) struct Client {
    service: ServiceName,
    operations: Operations,
    /// The number of partitions. `None` for an admin client.
    partitions: Option<usize>,
    sender: Sender,
    redirection: Redirection,
    /// Operations and their threads, by ID.
    in_flight: OrdMap<u64, (usize, Operation)>,
    audit: Audit,
}

fn reject_fresh(load: &Load) -> Result<(), String> {
    if load.fresh {
        return Err("a kafka-client does not support `fresh = true`; remove it".to_string());
    }
    Ok(())
}

impl Client {
    pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Client, String> {
        let load = placed.load.as_ref().ok_or("a kafka-client requires a load")?;
        reject_fresh(load)?;
        let (redirection, bootstrap) = Redirection::build(build, placed)?;
        let (service, is_producer) = (build.service(&load.service), load.service == PRODUCE);
        let (operations, _threads) = Operations::of(service, true, load);
        let sender = Sender::new(bootstrap, is_producer, &placed.config);
        let bytes = if is_producer { sender.record_bytes.into() } else { 0 };
        Ok(Client {
            service,
            operations: operations.once_settled(load).with_bytes(bytes),
            partitions: is_producer.then_some(written_partitions(build)?),
            sender,
            redirection,
            in_flight: OrdMap::new(),
            audit: Audit::default(),
        })
    }

    /// Records go to the partitions in turn, and each client starts at a different one.
    fn call_of(&self, id: u64, ctx: &Ctx<'_>) -> Call {
        let since_start = (id & 0xff_ffff) as usize;
        let turn = ctx.me().index() + since_start + 1;
        self.partitions.map_or(Call::CreateTopic, |count| Call::Send { partition: turn % count })
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        self.sender.begin(operation.op.0, self.call_of(operation.op.0, ctx), ctx);
        self.in_flight.insert(operation.op.0, (thread, operation));
    }

    fn on_completed(&mut self, completed: Completed, ctx: &mut Ctx<'_>) {
        let Some((thread, operation)) = self.in_flight.remove(&completed.id) else {
            return self.audit.on_completed(completed, self.service, &mut self.sender, ctx);
        };
        if completed.outcome == Outcome::Served {
            self.audit.on_acknowledged(completed.id, completed.call);
            if let Some(broker) = completed.broker {
                self.redirection.record_served(broker, true, ctx);
            }
        }
        if let Some(next) = self.operations.ended(thread, operation, completed.outcome, ctx) {
            self.begin(thread, next, ctx);
        }
    }
}

impl Process for Client {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.operations.start(ctx);
                self.redirection.start(ctx);
            }
            Input::Connection(conn, event) => {
                match self.redirection.on_connection(conn, event, ctx) {
                    RestartEvent::Unrelated => self.sender.on_connection(conn, event, ctx),
                    RestartEvent::Restart => self.sender.restart(ctx),
                    RestartEvent::Handled => {}
                }
            }
            Input::Timer(tag) if tag.kind == Operations::NEXT => {
                if let Some((thread, operation)) = self.operations.next(tags::index(tag), ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Timer(tag) => self.sender.on_timer(tag, ctx),
            Input::Admin(slot) => match ctx.take::<Command>(slot) {
                Command::Stop => self.operations.stop(),
                Command::Audit => {
                    // What counts is the cluster to which the names point now.
                    if self.redirection.uses_names() {
                        self.sender.restart(ctx);
                    }
                    // The runner lists the writes from before this client's last start.
                    for file in ctx.files("earlier-write") {
                        self.audit.on_acknowledged(file.1, self.call_of(file.1, ctx));
                    }
                    self.audit.start(&mut self.sender, ctx);
                }
                Command::Elect(_)
                | Command::AlterConfigs(_)
                | Command::FailTask
                | Command::RestartTask => {}
            },
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        loop {
            while let Some(completed) = self.sender.completed.pop_front() {
                self.on_completed(completed, ctx);
            }
            self.sender.poll(ctx);
            if self.sender.completed.is_empty() {
                return;
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        tags::name(tag)
    }
}
