//! An agent in front of a server, which renews its leases and rejects applications without them.
//!
//! In front of a database, it also delays a promotion until the lease has been transferred, and
//! makes a primary read-only once its lease belongs to another server.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Process, Tag, Timer};
use hadr_core::engine::time::{Monotonic, SimDuration, Wall};
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;
use hadr_rdbms::api::{DatabaseCommand, DatabaseConsole, MySql, Packet, Reply, Statement};
use hadr_rdbms::{DELAYED_PROMOTION, DEMOTION};

use super::placement::Leases;
use super::transfer::{Progress, Transfer};
use super::{ARBITER_PORT, LeaseId, Message, SiteLease};
use crate::action_checks::Grants;
use crate::system::{LEASE_ACQUIRED, LEASE_LOST};
use crate::wrapper::forward_to_server;

/// Outside the range of any server's own tags.
const RENEW: u32 = 0x00ff_f020;
const EXPIRY: u32 = 0x00ff_f021;
/// One renewal can be lost without consequence.
const RENEWALS_PER_LEASE: u64 = 3;

/// The connection to one arbiter.
#[derive(Clone, Copy, Debug, Default)]
struct Link {
    conn: Option<Conn>,
    has_answered: bool,
    /// When the last renewal was sent, if the arbiter granted nothing for it.
    denied: Option<Monotonic>,
}

/// One arbiter's grant of one lease.
#[derive(Clone, Copy, Debug, Default)]
struct Vote {
    until: Monotonic,
    released: Option<Monotonic>,
}

#[derive(Clone, Debug)]
struct LeaseState {
    /// By arbiter.
    votes: Vec<Vote>,
    /// `None` while the lease is not held.
    until: Option<Monotonic>,
    expiry: Timer,
}

#[derive(Clone)]
pub(super) struct Holder {
    server: Box<dyn Process>,
    leases: Arc<Leases>,
    links: Vec<Link>,
    states: OrdMap<LeaseId, LeaseState>,
    /// Connections from applications, with the lease that each needs.
    sessions: OrdMap<Conn, LeaseId>,
    /// `None` unless the server is a database.
    promotion: Option<Transfer>,
    /// When the last promotion obtained the lease.
    promoted: Option<Monotonic>,
    grants: Grants,
}

impl Holder {
    pub(super) fn new(server: Box<dyn Process>, process: ProcessId, leases: Leases) -> Holder {
        let votes = vec![Vote::default(); leases.arbiters.len()];
        let state = LeaseState { votes, until: None, expiry: Timer::NONE };
        Holder {
            server,
            links: vec![Link::default(); leases.arbiters.len()],
            states: leases.needed_by(process).map(|lease| (lease, state.clone())).collect(),
            sessions: OrdMap::new(),
            promotion: leases.transfer_by(process).map(Transfer::yielding),
            promoted: None,
            leases: Arc::new(leases),
            grants: Grants::default(),
        }
    }

    fn renew(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(self.leases.duration.scaled(1, RENEWALS_PER_LEASE), Tag::new(RENEW));
        self.sessions.retain(|conn, _| ctx.is_open(*conn));

        for (link, arbiter) in self.links.iter_mut().zip(&self.leases.arbiters) {
            let has_answered = std::mem::take(&mut link.has_answered);
            match link.conn.filter(|conn| ctx.is_open(*conn)) {
                Some(conn) if has_answered => {
                    ctx.send::<SiteLease>(conn, Message::Renew { sent: ctx.now().monotonic });
                }
                // A new connection avoids TCP's back-off after a partition. The old one is reset,
                // because the arbiter takes a graceful close as proof that this process has ended.
                silent => {
                    silent.into_iter().for_each(|conn| ctx.abort(conn));
                    link.conn = Some(ctx.connect_by_name::<SiteLease>(*arbiter, ARBITER_PORT));
                }
            }
        }
    }

    fn on_arbiter(&mut self, arbiter: usize, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        if event == ConnEvent::Connected {
            ctx.send::<SiteLease>(conn, Message::Renew { sent: now });
        }
        let ConnEvent::Message(slot) = event else { return };

        let message = ctx.take::<SiteLease>(slot);
        if let Message::Grant { sent, leases } = message {
            self.links[arbiter].has_answered = true;
            self.links[arbiter].denied = leases.is_empty().then_some(sent);
            // Otherwise a former primary would pass the health checks while it rejects every
            // application, and no replacement would be promoted if its successor failed.
            if mutation!("sites/replaced-primary-stays-writable", self.is_replaced(), false) {
                self.server.step(Input::Timer(DEMOTION), ctx);
            }
            let until = sent.after(self.leases.duration);
            for lease in leases {
                self.grants.on_granted(lease, arbiter, sent);
                // A grant that crossed a release is no longer on the arbiter's record.
                let vote = &mut self.state(lease).votes[arbiter];
                if vote.released < Some(sent) {
                    vote.until = until;
                }
                self.count_votes(lease, ctx);
            }
        } else if let Message::Recall(lease) = message {
            self.grants.on_recalled(lease, arbiter);
            self.state(lease).votes[arbiter] = Vote { until: now, released: Some(now) };
            self.count_votes(lease, ctx);
            ctx.send::<SiteLease>(conn, Message::Release(lease));
        }
    }

    /// Whether this is a database whose lease a majority has refused since its last promotion.
    fn is_replaced(&self) -> bool {
        let denials = self.links.iter().filter(|link| self.promoted < link.denied).count();
        self.promotion.as_ref().is_some_and(|transfer| transfer.pending_owner().is_none())
            && self.links.len() / 2 < denials
    }

    fn state(&mut self, lease: LeaseId) -> &mut LeaseState {
        self.states.get_mut(&lease).expect("arbiters name only the server's own leases")
    }

    /// Holds the lease for as long as a majority of its grants last.
    fn count_votes(&mut self, lease: LeaseId, ctx: &mut Ctx<'_>) {
        let (now, state) = (ctx.now().monotonic, self.state(lease));
        let mut ends = Vec::from_iter(state.votes.iter().map(|vote| vote.until));
        ends.sort_unstable();
        let until = Some(ends[(ends.len() - 1) / 2]).filter(|until| now < *until);

        let before = std::mem::replace(&mut state.until, until);
        if let Some(until) = until.filter(|_| until != before) {
            ctx.rearm(&mut state.expiry, until.since(now), Tag::new(EXPIRY));
        }
        if before.is_some() == until.is_some() {
            return;
        }

        let event = if until.is_some() { LEASE_ACQUIRED } else { LEASE_LOST };
        ctx.record(HistoryEvent::Noted { name: event.event_name(), fields: [0; 4] });
        ctx.end_steady_period();
        if !self.may_serve(lease) {
            // Requests in progress must not be acknowledged either.
            for (conn, _) in self.sessions.extract(|_, needed| *needed == lease) {
                self.reset(conn, ctx);
            }
        }
    }

    fn may_serve(&self, lease: LeaseId) -> bool {
        let is_held = self.states.get(&lease).is_some_and(|state| state.until.is_some());
        mutation!("sites/serve-without-lease", is_held, true)
    }

    fn expired_lease(&self, now: Monotonic) -> Option<LeaseId> {
        let has_expired = |state: &LeaseState| state.until.is_some_and(|until| until <= now);
        self.states.iter().find(|(_, state)| has_expired(state)).map(|(lease, _)| *lease)
    }

    fn reset(&mut self, conn: Conn, ctx: &mut Ctx<'_>) {
        if ctx.is_open(conn) {
            ctx.abort(conn);
            self.server.step(Input::Connection(conn, ConnEvent::Reset), ctx);
        }
    }

    fn lease_for(&self, application: ProcessId) -> Option<LeaseId> {
        let mut leases = self.states.keys().copied();
        leases.find(|lease| self.leases.all[*lease].applications.contains(&application))
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        if let Some(arbiter) = self.links.iter().position(|link| link.conn == Some(conn)) {
            return self.on_arbiter(arbiter, conn, event, ctx);
        }
        if let ConnEvent::Message(slot) = event {
            if ctx.is::<SiteLease>(slot) {
                return ctx.discard(slot); // Arrived on an abandoned connection.
            }
            if let Some(lease) = self.lease_for(ctx.peer(conn)) {
                if !self.may_serve(lease) {
                    ctx.discard(slot);
                    return self.reset(conn, ctx);
                }
                let (needed, now) = ((lease, self.leases.duration), ctx.now().monotonic);
                ctx.check(self.grants.may_serve(needed, self.links.len(), now));
                self.sessions.insert(conn, lease);
            }
        }
        self.server.step(Input::Connection(conn, event), ctx);
    }

    /// Returns whether the input belonged to a promotion.
    fn delay_promotion(&mut self, input: Input, ctx: &mut Ctx<'_>) -> bool {
        let Some(transfer) = &mut self.promotion else { return false };
        if let Input::Connection(conn, ConnEvent::Message(slot)) = input
            && ctx.is::<MySql>(slot)
            && matches!(ctx.peek::<MySql>(slot), Packet::Query(Statement::Promote, _))
        {
            ctx.discard(slot);
            // The manager gave up while this process was paused, and may have promoted another.
            if !mutation!("sites/obey-abandoned-promotion", ctx.is_open(conn), true) {
                return true;
            }
            // The manager polls until the server is writable.
            ctx.send::<MySql>(conn, Packet::Reply(Reply::Done));
            transfer.begin(ctx.me(), ctx);
            return true;
        }
        if let Input::Admin(slot) = input
            && ctx.is::<DatabaseConsole>(slot)
            && *ctx.peek::<DatabaseConsole>(slot) == DatabaseCommand::Promote
        {
            ctx.discard(slot);
            transfer.begin(ctx.me(), ctx);
            return true;
        }

        let progress = transfer.step(input, ctx);
        if progress == Progress::Completed {
            self.promoted = Some(ctx.now().monotonic);
            self.server.step(Input::Timer(DELAYED_PROMOTION), ctx);
        }
        progress != Progress::Unrelated
    }
}

impl Process for Holder {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        // Checked before every input, because a paused process may get to its timer last.
        while let Some(lease) = self.expired_lease(ctx.now().monotonic) {
            self.count_votes(lease, ctx);
        }
        if self.delay_promotion(input, ctx) {
            return;
        }

        match input {
            Input::Started => {
                self.renew(ctx);
                self.promotion.iter_mut().for_each(|transfer| transfer.resume(ctx));
                self.server.step(input, ctx);
            }
            Input::Timer(Tag { kind: RENEW, .. }) => self.renew(ctx),
            Input::Timer(Tag { kind: EXPIRY, .. }) => {}
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(_)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => self.server.step(input, ctx),
        }
    }

    forward_to_server!();

    fn lease(&self) -> SimDuration {
        self.server.lease().max(self.leases.duration)
    }

    fn setup_peers(&self) -> &[ProcessId] {
        self.server.setup_peers()
    }

    fn verify_token(&self, token: u32, now: Wall) -> Option<Result<(), &'static str>> {
        self.server.verify_token(token, now)
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            RENEW => "lease renewal",
            EXPIRY => "lease expiry",
            _ => Transfer::tag_name(tag).unwrap_or_else(|| self.server.tag_name(tag)),
        }
    }
}
