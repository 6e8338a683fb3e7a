//! The keeper. It grants the lease and stores the log.

use std::collections::BTreeMap;

use hadr::engine::id::ProcessId;
use hadr::engine::{
    Conn, ConnEvent, Ctx, DiskOutcome, FileName, Input, Monotonic, Process, Record, SimDuration,
    Tag,
};
use hadr::history::{HistoryEvent, OpId, Position, ResourceName, Term};
use hadr::systems::{Build, Placed};

use super::messages::{FREE, LeaseRpc, Message, PORT, content};
use super::{LEASE_DURATION, NO_FENCING};

const TOKEN: FileName = FileName("token", 0);
const LOG: FileName = FileName("log", 0);
const GRANT: u32 = 0;
const SYNCED: u32 = 1;
const LEASE_ENDS: u32 = 2;

#[derive(Clone, Copy)]
struct Stored(u64);

impl Record for Stored {
    fn bytes(&self) -> u32 {
        64
    }
}

/// Decides whether to accept a write with `token`, given the `newest` token granted. With the
/// injected bug, every write is accepted.
type Admits = fn(token: u64, newest: u64) -> bool;

#[derive(Clone)]
struct Keeper {
    log: ResourceName,
    lease_duration: SimDuration,
    admits: Admits,
    token: u64,
    /// The lease holder and the lease's expiry time.
    holder: Option<(ProcessId, Monotonic)>,
    peers: BTreeMap<Conn, ProcessId>,
    /// The grant that is being persisted: its connection and request timestamp.
    granting: Option<(Conn, u64)>,
    /// Writes that are being synced: connection, fencing token and log position.
    syncing: BTreeMap<OpId, (Conn, u64, u64)>,
    /// The log position of each write, used to deduplicate retries.
    positions: BTreeMap<OpId, u64>,
}

impl Keeper {
    fn on_start(&mut self, ctx: &mut Ctx<'_>) {
        ctx.listen::<LeaseRpc>(PORT);
        self.token = ctx.records::<Stored>(TOKEN).and_then(|log| log.last()).map_or(0, |t| t.0);
        if let Some(log) = ctx.records::<Stored>(LOG) {
            self.positions = log.iter().map(|entry| OpId(entry.0)).zip(0..).collect();
        }
        if self.token == 0 {
            return ctx.open_gate(FREE);
        }
        // A lease granted before the restart may still be valid, so wait until it expires.
        self.holder = Some((ctx.me(), ctx.now().monotonic + self.lease_duration));
        ctx.arm(self.lease_duration, Tag::new(LEASE_ENDS));
    }

    fn grant_message(&self, asked: u64) -> Message {
        Message::Granted { asked, token: self.token, entries: self.positions.len() as u64 }
    }

    fn is_free(&self, ctx: &Ctx<'_>) -> bool {
        self.holder.is_none_or(|(_, until)| until <= ctx.now().monotonic)
    }

    fn on_lease_request(&mut self, conn: Conn, asked: u64, ctx: &mut Ctx<'_>) {
        let Some(requester) = self.peers.get(&conn).copied() else { return }; // disconnected
        let now = ctx.now().monotonic;
        let renews = match self.holder {
            Some((holder, until)) if now < until => {
                if holder != requester {
                    return ctx.send_gated::<LeaseRpc>(conn, Message::Held, FREE);
                }
                true
            }
            Some((holder, _)) => holder == requester,
            None => false,
        };
        if self.granting.is_some() {
            return ctx.send_gated::<LeaseRpc>(conn, Message::Held, FREE);
        }
        self.holder = Some((requester, now + self.lease_duration));
        ctx.arm(self.lease_duration, Tag::new(LEASE_ENDS));
        if renews {
            return ctx.send_gated::<LeaseRpc>(conn, self.grant_message(asked), FREE);
        }
        self.granting = Some((conn, asked));
        self.token += 1;
        ctx.replace(TOKEN, Stored(self.token), Tag::new(GRANT));
    }

    fn on_store(&mut self, conn: Conn, (token, op): (u64, OpId), ctx: &mut Ctx<'_>) {
        if !(self.admits)(token, self.token) {
            return ctx.send::<LeaseRpc>(conn, Message::Fenced { op });
        }
        let next = self.positions.len() as u64;
        let at = *self.positions.entry(op).or_insert(next);
        if at == next {
            ctx.append(LOG, Stored(op.0));
        }
        self.syncing.insert(op, (conn, token, at));
        ctx.sync(LOG, Tag::with(SYNCED, op.0));
    }

    fn on_synced(&mut self, op: OpId, ctx: &mut Ctx<'_>) {
        let Some((conn, token, at)) = self.syncing.remove(&op) else { return };
        let (resource, term, position) = (self.log, Term(token), Position(at));
        ctx.record(HistoryEvent::Durable { resource, term, position, content: content(op) });
        ctx.send::<LeaseRpc>(conn, Message::Stored { op, at });
    }
}

impl Process for Keeper {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.on_start(ctx),
            Input::Connection(conn, ConnEvent::Accepted { from, .. }) => {
                self.peers.insert(conn, from);
            }
            Input::Connection(conn, ConnEvent::Message(slot)) => match ctx.take::<LeaseRpc>(slot) {
                Message::Lease { asked } => self.on_lease_request(conn, asked, ctx),
                Message::Store { token, op } => self.on_store(conn, (token, op), ctx),
                Message::Read { op } => {
                    ctx.send::<LeaseRpc>(
                        conn,
                        Message::Done { op, found: self.positions.contains_key(&op) },
                    );
                }
                _ => {}
            },
            Input::Disk(Tag { kind: GRANT, .. }, DiskOutcome::Done) => {
                if let Some((conn, asked)) = self.granting.take() {
                    ctx.send_gated::<LeaseRpc>(conn, self.grant_message(asked), FREE);
                }
            }
            Input::Disk(Tag { kind: SYNCED, arg }, DiskOutcome::Done) => {
                self.on_synced(OpId(arg), ctx)
            }
            Input::Timer(_) if self.is_free(ctx) => ctx.open_gate(FREE),
            _ => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        if tag.kind == LEASE_ENDS { "lease" } else { "keeper's disk" }
    }
}

/// Builds the keeper from its configuration in the scenario.
pub(crate) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    Ok(Box::new(Keeper {
        log: build.resource("lease"),
        lease_duration: placed.config.get(LEASE_DURATION),
        admits: if build.is_injected(NO_FENCING) {
            |_, _| true
        } else {
            |token, newest| newest <= token
        },
        token: 0,
        holder: None,
        peers: BTreeMap::new(),
        granting: None,
        syncing: BTreeMap::new(),
        positions: BTreeMap::new(),
    }))
}
