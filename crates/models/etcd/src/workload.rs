//! A client that writes new keys and audits them, or reads one key, through any [`Service`].

use hadr_core::engine::{Ctx, Input, Interface, Process, SimDuration, Tag};
use hadr_core::history::{HistoryEvent, OpId, Outcome, ServiceName};
use hadr_core::model::{Build, ClientSpec, Operation, Operations, Placed};

use crate::api::{Error, Key, KeyValue, Reply, Request, Response, Service};
use crate::client_lib::Client;
use crate::system::{AUDIT_ENDED, record};

/// The `base_kind` for a workload's client.
pub const CLIENT_TIMERS: u32 = 0x10;
const AUDIT_RETRY: u32 = 1;
const AUDIT_INTERVAL: SimDuration = SimDuration::from_secs(5);
const AUDIT_TIMEOUT: SimDuration = SimDuration::from_secs(20);
const AUDIT_ATTEMPTS_MAX: u32 = 10;

/// A command from the runner, and the interface that carries it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    StopLoad,
    Audit,
}

impl Interface for Command {
    const NAME: &'static str = "EtcdClientAdmin";
    type Message = Command;

    fn kind(command: &Command) -> &'static str {
        match command {
            Command::StopLoad => "stop-load",
            Command::Audit => "audit",
        }
    }

    fn bytes(_command: &Command) -> u32 {
        0
    }
}

/// Registers a client role that takes [`Command`]s.
pub const CLIENT_SPEC: ClientSpec = ClientSpec {
    stop_load: |world, client| world.command::<Command>(client, Command::StopLoad),
    audit: |world, client| world.command::<Command>(client, Command::Audit),
    audit_ended: AUDIT_ENDED.event_name(),
};

/// Returns the service and the operations of a client process.
///
/// # Errors
/// Fails if the process has no workload, or one with a new client for each call.
pub fn operations_of(
    build: &mut Build<'_>,
    placed: &Placed,
    writes: bool,
) -> Result<(ServiceName, Operations), String> {
    let load = placed.load.as_ref().ok_or("it requires a [[workload]]")?;
    if load.fresh {
        return Err(format!("{} does not support `fresh = true`; remove it", load.service));
    }
    let service = build.service(&load.service);
    Ok((service, Operations::of(service, writes, load).0.once_settled(load)))
}

/// A thread and its operation, or `None` for the audit.
pub(crate) type Token = Option<(usize, Operation)>;

#[derive(Clone)]
struct Workload<S> {
    client: Client<S, Token>,
    prefix: u32,
    timeout: SimDuration,
    writes: bool,
    service: ServiceName,
    operations: Operations,
    acknowledged: Vec<OpId>,
    audit_attempts: u32,
}

/// Builds a client of keys with `prefix`. It writes if its service's name ends in `-write`, and
/// contends with other clients if it ends in `-shared`.
///
/// # Errors
/// Fails like [`operations_of`].
pub fn build<S: Service>(
    client: Client<S, Token>,
    prefix: u32,
    timeout: SimDuration,
    build: &mut Build<'_>,
    placed: &Placed,
) -> Result<Box<dyn Process>, String> {
    if placed.load.as_ref().is_some_and(|load| load.service.ends_with("-shared")) {
        return crate::shared::build(client, prefix, timeout, build, placed);
    }
    let writes = placed.load.as_ref().is_some_and(|load| load.service.ends_with("-write"));
    let (service, operations) = operations_of(build, placed, writes)?;
    Ok(Box::new(Workload {
        client,
        prefix,
        timeout,
        writes,
        service,
        operations,
        acknowledged: Vec::new(),
        audit_attempts: 0,
    }))
}

impl<S: Service> Workload<S> {
    const fn key(&self, op: OpId) -> Key {
        Key { prefix: self.prefix, id: op.0 }
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        let request = match self.writes {
            true => Request::put(
                self.key(operation.op),
                [Operations::content_of(operation.op).0].into(),
            ),
            false => Request::get(self.key(OpId(0))),
        };
        self.client.call(Some((thread, operation)), request, Some(self.timeout), ctx);
    }

    fn on_reply(&mut self, thread: usize, operation: Operation, reply: &Reply, ctx: &mut Ctx<'_>) {
        let outcome = match reply {
            Ok(_) => Outcome::Served,
            Err(error) if self.writes && *error != Error::NotSent => Outcome::Unknown,
            Err(_) => Outcome::Failed,
        };
        // The audit's read may precede a write that is acknowledged later.
        if self.writes && reply.is_ok() && self.audit_attempts == 0 {
            self.acknowledged.push(operation.op);
        }
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.begin(thread, next, ctx);
        }
    }

    fn audit(&mut self, ctx: &mut Ctx<'_>) {
        self.audit_attempts += 1;
        let ends = self.acknowledged.iter().min().zip(self.acknowledged.iter().max());
        match ends.filter(|_| self.audit_attempts <= AUDIT_ATTEMPTS_MAX) {
            Some((first, last)) => {
                let request = Request::Range(self.key(*first)..=self.key(*last));
                self.client.call(None, request, Some(AUDIT_TIMEOUT), ctx);
            }
            None => record(AUDIT_ENDED, [0, 0, self.acknowledged.len() as u64], ctx),
        }
    }

    fn compare(&self, items: &[KeyValue], ctx: &mut Ctx<'_>) {
        let mut missing = 0;
        for &op in &self.acknowledged {
            let found = items.binary_search_by_key(&op.0, |item| item.key.id);
            let expected = [Operations::content_of(op).0];
            let present = found.is_ok_and(|at| items[at].value.as_deref() == Some(&expected));
            missing += u64::from(!present);
            ctx.record(HistoryEvent::Audited { service: self.service, op, present });
        }
        record(AUDIT_ENDED, [self.acknowledged.len() as u64, missing], ctx);
    }
}

impl<S: Service> Process for Workload<S> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            _ if self.client.on_input(input, ctx) => {}
            Input::Started => self.operations.start(ctx),
            Input::Timer(Tag { kind: Operations::NEXT, arg }) => {
                let thread = usize::try_from(arg).expect("the tag holds a thread index");
                if let Some((thread, operation)) = self.operations.next(thread, ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Timer(_) => self.audit(ctx),
            Input::Admin(slot) => match ctx.take::<Command>(slot) {
                Command::StopLoad => self.operations.stop(),
                Command::Audit => {
                    // The runner lists the writes from before this client's last start.
                    self.acknowledged
                        .extend(ctx.files("earlier-write").iter().map(|file| OpId(file.1)));
                    self.audit(ctx);
                }
            },
            Input::Connection(..) | Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some(done) = self.client.poll() {
            match done {
                (Some((thread, operation)), reply) => self.on_reply(thread, operation, &reply, ctx),
                (None, Ok(Response::Range { items, .. })) => self.compare(&items, ctx),
                (None, _) => {
                    ctx.arm(AUDIT_INTERVAL, Tag::new(AUDIT_RETRY));
                }
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            Operations::NEXT => Operations::THINK_TIME,
            _ => self.client.tag_name(tag).unwrap_or("audit retry"),
        }
    }
}
