//! The workloads that log in, or add principals and audit them.

use hadr_core::engine::{ConnEvent, Ctx, Input, Process, Tag};
use hadr_core::history::{HistoryEvent, OpId, Outcome, ServiceName};
use hadr_core::model::{Build, Operation, Operations, Placed};

use crate::events;
use crate::kdc_comm::{KdcComm, Krb5Conf, TIMEOUT_NAME, listed_kdcs, ticket_of};
use crate::system::ADMIN;
use crate::wire::{Command, KADMIN_PORT, KDC_PORT, Kerberos};

const TIMEOUT: u32 = 1;
/// The id of the audit's exchange. Other ids are thread numbers.
const AUDIT: u64 = u64::MAX;

#[derive(Clone)]
pub(crate) struct Client {
    service: ServiceName,
    is_admin: bool,
    is_fresh: bool,
    operations: Operations,
    threads: Vec<Option<Operation>>,
    kdcs: KdcComm,
    acknowledged: Vec<OpId>,
    auditing: Vec<OpId>,
}

impl Client {
    pub(crate) fn build(
        build: &mut Build<'_>,
        placed: &Placed,
    ) -> Result<Box<dyn Process>, String> {
        let load = placed.load.as_ref().ok_or("a kerberos-client requires a workload")?;
        listed_kdcs(&placed.config, build.population)?;
        let (service, is_admin) = (build.service(&load.service), load.service == ADMIN);
        let (operations, threads) = Operations::of(service, is_admin, load);
        let conf = Krb5Conf::read(&placed.config, placed, build.population);
        Ok(Box::new(Client {
            service,
            is_admin,
            is_fresh: load.fresh,
            operations: operations.once_settled(load),
            threads: vec![None; threads as usize],
            kdcs: KdcComm::new(conf, if is_admin { KADMIN_PORT } else { KDC_PORT }, TIMEOUT),
            acknowledged: Vec::new(),
            auditing: Vec::new(),
        }))
    }

    fn begin(&mut self, thread: usize, operation: Operation, ctx: &mut Ctx<'_>) {
        self.threads[thread] = Some(operation);
        if self.is_fresh {
            self.kdcs.forget_failures();
        }
        let request = match self.is_admin {
            true => Kerberos::AddPrincipal(operation.op.0),
            false => {
                Kerberos::AsRequest { sent: ctx.calendar_time(), lifetime: self.kdcs.conf.lifetime }
            }
        };
        self.kdcs.send(thread as u64, request, ctx);
    }

    fn on_response(&mut self, thread: usize, response: Option<&Kerberos>, ctx: &mut Ctx<'_>) {
        let operation = self.threads[thread].take().expect("the thread sent a request");
        let outcome = if let Some(Kerberos::Done) = response {
            self.acknowledged.push(operation.op);
            Outcome::Served
        } else if self.is_admin {
            ctx.log_error("kadmin: cannot reach the primary KDC");
            Outcome::Unknown
        } else if let Err(error) = ticket_of(response) {
            ctx.log_error(error.message());
            Outcome::Failed
        } else {
            Outcome::Served
        };
        if let Some(next) = self.operations.ended(thread, operation, outcome, ctx) {
            self.begin(thread, next, ctx);
        }
    }

    fn end_audit(&self, response: Option<&Kerberos>, ctx: &mut Ctx<'_>) {
        let total = self.auditing.len() as u64;
        let Some(Kerberos::Database(principals)) = response else {
            return events::record(events::AUDIT_ENDED, &[0, 0, total], ctx);
        };
        let mut missing = 0;
        for &op in &self.auditing {
            let present = principals.binary_search(&op.0).is_ok();
            missing += u64::from(!present);
            ctx.record(HistoryEvent::Audited { service: self.service, op, present });
        }
        events::record(events::AUDIT_ENDED, &[total, missing], ctx);
    }
}

impl Process for Client {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let thread_of = |id: u64| usize::try_from(id).expect("the id is a thread number");
        match input {
            _ if self.kdcs.on_input(input, ctx) => {}
            Input::Started => self.operations.start(ctx),
            Input::Timer(tag) => {
                if let Some((thread, operation)) = self.operations.next(thread_of(tag.arg), ctx) {
                    self.begin(thread, operation, ctx);
                }
            }
            Input::Admin(slot) => match ctx.take::<Command>(slot) {
                Command::StopLoad => self.operations.stop(),
                Command::Audit => {
                    // The runner lists the writes from before this client's last start.
                    self.acknowledged
                        .extend(ctx.files("earlier-write").iter().map(|file| OpId(file.1)));
                    if self.acknowledged.is_empty() {
                        self.end_audit(None, ctx);
                    } else {
                        self.auditing = std::mem::take(&mut self.acknowledged);
                        self.kdcs.send(AUDIT, Kerberos::ListPrincipals, ctx);
                    }
                }
                Command::SetPrimary(_) | Command::InstallCertificate(_) => {}
            },
            Input::Connection(_, ConnEvent::Message(slot)) => ctx.discard(slot),
            Input::Connection(..) | Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        while let Some((id, response)) = self.kdcs.poll() {
            match id {
                AUDIT => self.end_audit(response.as_ref(), ctx),
                _ => self.on_response(thread_of(id), response.as_ref(), ctx),
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == TIMEOUT { TIMEOUT_NAME } else { Operations::THINK_TIME }
    }
}
