//! An arbiter, which grants each lease to the servers of one owner at a time.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, DiskOutcome, Input, Process, Tag};
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::placement::Leases;
use super::{ARBITER_PORT, Assignment, LeaseId, Message, SiteLease};

const EXPIRY: u32 = 1;
const RESTART_WAIT: u32 = 2;
const SAVED: u32 = 3;

const ASSIGNMENTS_FILE: FileName = FileName("lease-owners", 0);

#[derive(Clone, Debug)]
struct Assignments(Vec<Assignment>);

impl Record for Assignments {
    fn bytes(&self) -> u32 {
        200
    }
}

#[derive(Clone, Copy, Debug)]
struct Grant {
    conn: Conn,
    until: Monotonic,
}

#[derive(Clone)]
pub(crate) struct Arbiter {
    leases: Arc<Leases>,
    assignments: Assignments,
    /// Writes of `assignments` that are not yet durable.
    unsaved: u32,
    grants: OrdMap<(LeaseId, ProcessId), Grant>,
    /// Each server's last renewal, which is answered again when the server gains a lease.
    renewals: OrdMap<ProcessId, (Conn, Monotonic)>,
    /// Transfers that wait for earlier grants to end.
    transfers: Vec<(Conn, LeaseId)>,
}

impl Arbiter {
    pub(crate) fn new(leases: Leases) -> Arbiter {
        let first = leases.all.iter().map(|it| Assignment { epoch: 0, owner: it.first_owner });
        Arbiter {
            assignments: Assignments(first.collect()),
            leases: Arc::new(leases),
            unsaved: 0,
            grants: OrdMap::new(),
            renewals: OrdMap::new(),
            transfers: Vec::new(),
        }
    }

    /// A tenth longer than the lease, in case the server's clock runs slower than this one.
    fn grant_lifetime(&self) -> SimDuration {
        self.leases.duration.saturating_add(self.leases.duration.scaled(1, 10))
    }

    fn is_owner(&self, lease: LeaseId, server: ProcessId) -> bool {
        self.leases.all[lease].servers.get(&server) == Some(&self.assignments.0[lease].owner)
    }

    /// The unexpired grants of a lease's former owners.
    fn former_grants(&self, lease: LeaseId, now: Monotonic) -> impl Iterator<Item = Grant> {
        let former = self.grants.iter().filter(move |((granted, server), grant)| {
            *granted == lease && now < grant.until && !self.is_owner(lease, *server)
        });
        former.map(|(_, grant)| *grant)
    }

    fn is_exclusive(&self, lease: LeaseId, now: Monotonic) -> bool {
        mutation!("sites/no-lease-wait", self.former_grants(lease, now).next().is_none(), true)
    }

    fn grant(&mut self, server: ProcessId, ctx: &mut Ctx<'_>) {
        let Some(&(conn, sent)) = self.renewals.get(&server) else { return };
        let now = ctx.now().monotonic;
        let is_due = |it: &LeaseId| self.is_owner(*it, server) && self.is_exclusive(*it, now);
        let leases = Vec::from_iter(self.leases.needed_by(server).filter(is_due));

        let grant = Grant { conn, until: now.after(self.grant_lifetime()) };
        for lease in &leases {
            self.grants.insert((*lease, server), grant);
        }
        ctx.send::<SiteLease>(conn, Message::Grant { sent, leases });
    }

    fn assign(&mut self, lease: LeaseId, assignment: Assignment, ctx: &mut Ctx<'_>) {
        if assignment <= self.assignments.0[lease] {
            return;
        }
        self.assignments.0[lease] = assignment;
        self.unsaved += 1;
        ctx.replace(ASSIGNMENTS_FILE, self.assignments.clone(), Tag::new(SAVED));

        let now = ctx.now().monotonic;
        for grant in self.former_grants(lease, now) {
            ctx.send::<SiteLease>(grant.conn, Message::Recall(lease));
            ctx.arm(grant.until.since(now), Tag::new(EXPIRY));
        }
    }

    /// Confirms the transfers whose former owners have stopped.
    fn settle(&mut self, ctx: &mut Ctx<'_>) {
        // After a restart, an unsaved transfer would give the lease back to its former owner.
        if self.unsaved != 0 {
            return;
        }
        for (conn, lease) in std::mem::take(&mut self.transfers) {
            if !self.is_exclusive(lease, ctx.now().monotonic) {
                self.transfers.push((conn, lease));
                continue;
            }
            for server in Arc::clone(&self.leases).all[lease].servers.keys() {
                if self.is_owner(lease, *server) {
                    self.grant(*server, ctx);
                }
            }
            ctx.send::<SiteLease>(conn, Message::Settled(self.assignments.0[lease]));
        }
    }

    fn on_message(&mut self, conn: Conn, message: &Message, ctx: &mut Ctx<'_>) {
        match *message {
            Message::Renew { sent } => {
                self.renewals.insert(ctx.peer(conn), (conn, sent));
                self.grant(ctx.peer(conn), ctx);
            }
            // A release on an old connection does not cover a grant on a newer one.
            Message::Release(lease) => {
                self.grants.retain(|(granted, _), grant| (*granted, grant.conn) != (lease, conn));
            }
            Message::Transfer(lease, assignment) => {
                self.assign(lease, assignment, ctx);
                self.transfers.push((conn, lease));
            }
            Message::Grant { .. } | Message::Recall(_) | Message::Settled(_) => {}
        }
    }

    fn on_disconnected(&mut self, conn: Conn, event: ConnEvent) {
        self.transfers.retain(|(waiting, _)| *waiting != conn);
        self.renewals.retain(|_, (renewed_on, _)| *renewed_on != conn);

        // A server never closes this connection gracefully, so its process has ended. A reset or a
        // timeout proves nothing.
        if event == ConnEvent::Closed {
            self.grants.retain(|_, grant| grant.conn != conn);
        }
    }
}

impl Process for Arbiter {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started if 1 < ctx.starts() => {
                let stored = ctx.records::<Assignments>(ASSIGNMENTS_FILE).and_then(|it| it.last());
                if let Some(stored) = stored {
                    self.assignments = stored.clone();
                }
                // Grants are not stored, so stay silent until any earlier one has expired.
                ctx.arm(self.grant_lifetime(), Tag::new(RESTART_WAIT));
            }
            Input::Started | Input::Timer(Tag { kind: RESTART_WAIT, .. }) => {
                ctx.listen::<SiteLease>(ARBITER_PORT);
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => {
                let message = ctx.take::<SiteLease>(slot);
                self.on_message(conn, &message, ctx);
            }
            Input::Connection(
                conn,
                event @ (ConnEvent::Closed | ConnEvent::Reset | ConnEvent::TimedOut),
            ) => self.on_disconnected(conn, event),
            Input::Disk(_, DiskOutcome::Done) => self.unsaved -= 1,
            Input::Disk(_, DiskOutcome::Failed) => return ctx.exit("cannot store a lease's owner"),
            Input::Admin(slot) => ctx.discard(slot),
            Input::Connection(..) | Input::Timer(_) | Input::Granted(_) | Input::Flow(..) => {}
        }
        self.settle(ctx);
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == SAVED { "lease record" } else { "lease expiry" }
    }
}
