//! An MIT KDC host: `krb5kdc`, with `kadmind` and a periodic `kprop` on the primary, or `kpropd`
//! on a replica. Every KDC issues tickets. Only an operator changes which one is the primary.

use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::{
    Conn, ConnEvent, Ctx, DiskOutcome, FileName, Gate, Input, Process, Record, SimDuration, Tag,
};
use hadr_core::history::{HistoryEvent, Position, ResourceName, Role, Term};
use hadr_core::model::{Build, Placed};
use hadr_core::mutation;

use crate::action_checks::{self, AdditionCheck};
use crate::kdc_comm::listed_kdcs;
use crate::system::KDC;
use crate::ticket::{Ticket, after, check_skew};
use crate::wire::{Command, KADMIN_PORT, KDC_PORT, KPROP_PORT, Kerberos, database_bytes};
use crate::{events, keys};

/// The last dump, followed by the principals added since.
pub(crate) const DATABASE: FileName = FileName("principal", 0);
const ROLE_FILE: FileName = FileName("kdc-role", 0);
const SERVING: Gate = Gate::named("kdc/serving");
const PROPAGATE: u32 = 1;
const ADDED: u32 = 2;
const LOADED: u32 = 3;
const SAVED: u32 = 4;

#[derive(Clone, Debug)]
struct Principals(Arc<[u64]>);

impl Record for Principals {
    fn bytes(&self) -> u32 {
        database_bytes(&self.0)
    }
}

/// The term of a primary, or `None` for a replica. Only the history uses its value.
#[derive(Clone, Debug)]
struct StoredRole(Option<Term>);

impl Record for StoredRole {
    fn bytes(&self) -> u32 {
        100
    }
}

#[derive(Clone)]
pub(crate) struct Kdc {
    resource: ResourceName,
    peers: Vec<ProcessId>,
    is_first: bool,
    max_life: SimDuration,
    skew: SimDuration,
    propagation_interval: SimDuration,
    term: Option<Term>,
    /// `None` after the disk was lost, until the next `kprop`.
    principals: Option<OrdSet<u64>>,
    /// The callers of `addprinc`, by the principal that is being synced.
    adding: OrdMap<u64, Conn>,
    transfers: Vec<Conn>,
    check: AdditionCheck,
}

impl Kdc {
    pub(crate) fn build(
        build: &mut Build<'_>,
        placed: &Placed,
    ) -> Result<Box<dyn Process>, String> {
        listed_kdcs(&placed.config, build.population)?;
        let all = Vec::from_iter(build.population.of_role(KDC).map(|kdc| kdc.process));
        Ok(Box::new(Kdc {
            resource: build.resource("kerberos-database"),
            is_first: all.first() == Some(&placed.process),
            peers: all.into_iter().filter(|kdc| *kdc != placed.process).collect(),
            max_life: placed.config.get(keys::MAX_LIFE),
            skew: placed.config.get(keys::CLOCKSKEW),
            propagation_interval: placed.config.get(keys::PROPAGATION_INTERVAL),
            term: None,
            principals: None,
            adding: OrdMap::new(),
            transfers: Vec::new(),
            check: AdditionCheck::default(),
        }))
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        if ctx.starts() == 1 {
            ctx.append(DATABASE, Principals(Arc::default()));
            ctx.sync(DATABASE, Tag::new(SAVED));
            ctx.append(ROLE_FILE, StoredRole(self.is_first.then_some(Term(1))));
            ctx.sync(ROLE_FILE, Tag::new(SAVED));
        }
        self.open_database(ctx);
        let term = ctx.records::<StoredRole>(ROLE_FILE).and_then(|file| file.last()?.0);
        self.take_role(term.filter(|_| self.principals.is_some()), ctx);
        ctx.arm(self.propagation_interval, Tag::new(PROPAGATE));
    }

    fn open_database(&mut self, ctx: &mut Ctx<'_>) {
        let file = ctx.records::<Principals>(DATABASE).filter(|_| !ctx.is_damaged(DATABASE));
        let Some(file) = file else { return ctx.log_error("cannot open the Kerberos database") };
        let principals = file.iter().flat_map(|record| record.0.iter().copied()).collect();
        if self.principals.replace(principals).is_none() {
            ctx.listen::<Kerberos>(KDC_PORT);
            ctx.open_gate(SERVING);
        }
    }

    fn role(&self) -> (Role, Term) {
        self.term.map_or((Role::Standby, Term(0)), |term| (Role::Active, term))
    }

    fn take_role(&mut self, term: Option<Term>, ctx: &mut Ctx<'_>) {
        self.term = term;
        let (role, claimed) = self.role();
        ctx.record(HistoryEvent::RoleClaimed { resource: self.resource, role, term: claimed });
        let [open, closed] =
            if term.is_some() { [KADMIN_PORT, KPROP_PORT] } else { [KPROP_PORT, KADMIN_PORT] };
        ctx.listen::<Kerberos>(open);
        ctx.unlisten(closed);
    }

    fn set_primary(&mut self, is_primary: bool, ctx: &mut Ctx<'_>) {
        if self.principals.is_some() && is_primary != self.term.is_some() {
            let (role, term) = self.role();
            ctx.record(HistoryEvent::RoleLost { resource: self.resource, role, term });
            let term = is_primary.then(|| Term(2 + ctx.now().wall.as_nanos() / 1_000_000));
            ctx.replace(ROLE_FILE, StoredRole(term), Tag::new(SAVED));
            events::record(events::ROLE_CHANGED, &[is_primary.into()], ctx);
            self.take_role(term, ctx);
        }
    }

    fn dump(&self) -> Kerberos {
        Kerberos::Database(self.principals.iter().flat_map(OrdSet::iter).copied().collect())
    }

    fn count(&self) -> u64 {
        self.principals.as_ref().map_or(0, OrdSet::len) as u64
    }

    fn propagate(&mut self, ctx: &mut Ctx<'_>) {
        self.transfers.drain(..).for_each(|conn| ctx.abort(conn));
        for peer in self.peers.iter().filter(|_| self.term.is_some()) {
            let conn = ctx.connect_by_name::<Kerberos>(*peer, KPROP_PORT);
            ctx.send::<Kerberos>(conn, self.dump());
            self.transfers.push(conn);
        }
        ctx.arm(self.propagation_interval, Tag::new(PROPAGATE));
    }

    fn on_message(&mut self, conn: Conn, message: Kerberos, ctx: &mut Ctx<'_>) {
        let now = ctx.calendar_time();
        let response = match message {
            Kerberos::AsRequest { sent, lifetime } => {
                // The client asks for an end time by its own clock (`KrbAsReq`), so a KDC that is
                // behind does not issue tickets that have already expired.
                let end = after(sent, lifetime).min(after(now, self.max_life));
                let tgt = Ticket { start: now, end };
                Kerberos::Reply(check_skew(sent, now, self.skew).map(|()| tgt))
            }
            Kerberos::TgsRequest { sent, tgt } => {
                let ticket = Ticket { start: now, end: tgt.end };
                let result = tgt.verify(sent, now, self.skew);
                if result.is_ok() {
                    ctx.check(action_checks::may_accept(tgt, sent, now, self.skew));
                }
                Kerberos::Reply(result.map(|()| ticket))
            }
            Kerberos::ListPrincipals => self.dump(),
            Kerberos::AddPrincipal(principal) if self.term.is_some() => {
                self.adding.insert(principal, conn);
                ctx.append(DATABASE, Principals([principal].into()));
                // The reply waits for the sync, or a power loss could undo a confirmed addition.
                if mutation!("kerberos/confirm-before-sync") {
                    self.on_added(principal, DiskOutcome::Done, ctx);
                }
                return ctx.sync(DATABASE, Tag::with(ADDED, principal));
            }
            Kerberos::Database(principals) if self.term.is_none() && ctx.is_open(conn) => {
                let tag = Tag::with(LOADED, ctx.peer(conn).0.into());
                ctx.replace(DATABASE, Principals(principals), tag);
                return ctx.close(conn);
            }
            Kerberos::AddPrincipal(_)
            | Kerberos::Database(_)
            | Kerberos::Reply(_)
            | Kerberos::Done => return ctx.close(conn),
        };
        ctx.send_gated::<Kerberos>(conn, response, SERVING);
    }

    fn on_added(&mut self, principal: u64, outcome: DiskOutcome, ctx: &mut Ctx<'_>) {
        let Some(conn) = self.adding.remove(&principal) else { return };
        let (Some(term), DiskOutcome::Done) = (self.term, outcome) else { return ctx.close(conn) };
        if self.principals.get_or_insert_default().insert(principal) {
            let (resource, position) = (self.resource, Position(self.count()));
            ctx.record(HistoryEvent::RoleWrote { resource, term, position });
        }
        ctx.check(self.check.may_confirm(principal, self.term.is_some()));
        ctx.send::<Kerberos>(conn, Kerberos::Done);
    }
}

impl Process for Kdc {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.start(ctx),
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                let message = ctx.take::<Kerberos>(slot);
                self.on_message(conn, message, ctx);
            }
            Input::Timer(_) => self.propagate(ctx),
            Input::Disk(Tag { kind: ADDED, arg }, outcome) => {
                if outcome == DiskOutcome::Done {
                    self.check.on_synced(arg);
                }
                self.on_added(arg, outcome, ctx);
            }
            Input::Disk(Tag { kind: LOADED, arg: from }, DiskOutcome::Done) => {
                self.open_database(ctx);
                events::record(events::DATABASE_LOADED, &[from, self.count()], ctx);
            }
            Input::Admin(slot) => {
                if let Command::SetPrimary(is_primary) = ctx.take::<Command>(slot) {
                    self.set_primary(is_primary, ctx);
                }
            }
            Input::Connection(..) | Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == PROPAGATE { "kprop interval" } else { "kerberos database sync" }
    }
}
