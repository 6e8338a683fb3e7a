//! Asks the arbiters to give a lease to a new owner.
//!
//! A transfer cannot be withdrawn, because some arbiters may have accepted it. It is therefore
//! stored before it is sent, and continues after a restart.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, DiskOutcome, Input, Tag, Timer};
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::{ARBITER_PORT, Assignment, LeaseId, Message, SiteLease};
use crate::action_checks::Settlements;

/// Outside the range of any server's own tags.
const RETRY: u32 = 0x00ff_f010;
const SAVED: u32 = 0x00ff_f011;
const RETRY_INTERVAL: SimDuration = SimDuration::from_secs(10);

const REQUEST_FILE: FileName = FileName("lease-transfer", 0);

#[derive(Clone, Copy, Debug)]
struct Request {
    assignment: Assignment,
    is_complete: bool,
}

impl Record for Request {
    fn bytes(&self) -> u32 {
        32
    }
}

#[derive(Clone, Copy, Debug)]
struct Delivery {
    arbiter: ProcessId,
    conn: Option<Conn>,
    is_confirmed: bool,
}

/// What an input meant for a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Progress {
    Unrelated,
    Handled,
    /// A majority has confirmed that no other owner can still serve.
    Completed,
}

#[derive(Clone, Debug)]
pub(crate) struct Transfer {
    lease: LeaseId,
    request: Option<Request>,
    deliveries: Vec<Delivery>,
    retry: Timer,
    /// Whether `request` is durable.
    is_stored: bool,
    /// When this incarnation of the process last asked for the transfer.
    requested: Option<Monotonic>,
    yields: bool,
    settlements: Settlements,
}

impl Transfer {
    pub(super) fn new(lease: LeaseId, arbiters: &[ProcessId]) -> Transfer {
        let delivery = |&arbiter| Delivery { arbiter, conn: None, is_confirmed: false };
        let deliveries = arbiters.iter().map(delivery).collect();
        Transfer {
            lease,
            request: None,
            deliveries,
            retry: Timer::NONE,
            is_stored: true,
            requested: None,
            yields: false,
            settlements: Settlements::default(),
        }
    }

    /// Makes an old request give way to another requester's. A promotion that a crash or partition
    /// has delayed would otherwise depose the server that was promoted in its place.
    pub(super) fn yielding(self) -> Transfer {
        Transfer { yields: mutation!("sites/late-promotion-takes-lease", true, false), ..self }
    }

    /// Continues the last transfer when the process starts.
    pub(crate) fn resume(&mut self, ctx: &mut Ctx<'_>) {
        self.request = ctx.records::<Request>(REQUEST_FILE).and_then(|file| file.last()).copied();
        if self.request.is_some() {
            self.deliver(ctx);
        }
    }

    /// Makes a resumed transfer complete again, unless it was to `owner`. The process may have
    /// crashed after the transfer, but before it stored what it did next.
    pub(crate) fn repeat_unless_to(&mut self, owner: ProcessId) {
        if let Some(request) = self.request.as_mut().filter(|it| it.assignment.owner != owner) {
            request.is_complete = false;
        }
    }

    /// The new owner, while a transfer waits for a majority.
    pub(crate) fn pending_owner(&self) -> Option<ProcessId> {
        self.request.filter(|request| !request.is_complete).map(|request| request.assignment.owner)
    }

    pub(crate) fn begin(&mut self, owner: ProcessId, ctx: &mut Ctx<'_>) {
        self.requested = Some(ctx.now().monotonic);
        if self.pending_owner() != Some(owner) {
            let last_epoch = self.request.map_or(0, |request| request.assignment.epoch);
            self.propose(owner, last_epoch, ctx);
        }
    }

    fn propose(&mut self, owner: ProcessId, after_epoch: u64, ctx: &mut Ctx<'_>) {
        let epoch = ctx.now().wall.as_nanos().max(after_epoch.saturating_add(1));
        for delivery in &mut self.deliveries {
            delivery.is_confirmed = false;
            delivery.conn.take().into_iter().for_each(|conn| ctx.abort(conn));
        }
        // A transfer that a crash had erased would leave the lease with an owner that nothing uses.
        self.is_stored = mutation!("sites/transfer-before-storing", false, true);
        self.save(Request { assignment: Assignment { epoch, owner }, is_complete: false }, ctx);
        self.deliver(ctx);
    }

    fn save(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        self.request = Some(request);
        ctx.replace(REQUEST_FILE, request, Tag::with(SAVED, request.assignment.epoch));
    }

    fn on_saved(&mut self, epoch: u64, ctx: &mut Ctx<'_>) {
        if !self.is_stored && self.request.is_some_and(|it| it.assignment.epoch == epoch) {
            self.is_stored = true;
            self.deliver(ctx);
        }
    }

    fn on_retry(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(request) = self.request.filter(|_| !self.is_stored) {
            self.save(request, ctx);
        }
        self.deliver(ctx);
    }

    /// Continues beyond a majority, so that the new owner can later afford to lose an arbiter.
    fn deliver(&mut self, ctx: &mut Ctx<'_>) {
        if !self.is_stored {
            return ctx.rearm(&mut self.retry, RETRY_INTERVAL, Tag::new(RETRY));
        }
        for delivery in self.deliveries.iter_mut().filter(|delivery| !delivery.is_confirmed) {
            if let Some(conn) = delivery.conn {
                ctx.abort(conn);
            }
            delivery.conn = Some(ctx.connect_by_name::<SiteLease>(delivery.arbiter, ARBITER_PORT));
            ctx.rearm(&mut self.retry, RETRY_INTERVAL, Tag::new(RETRY));
        }
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> Progress {
        let delivery = self.deliveries.iter_mut().find(|delivery| delivery.conn == Some(conn));
        let Some((delivery, request)) = delivery.zip(self.request) else {
            return Progress::Unrelated;
        };
        if event == ConnEvent::Connected {
            ctx.send::<SiteLease>(conn, Message::Transfer(self.lease, request.assignment));
        }
        let ConnEvent::Message(slot) = event else { return Progress::Handled };
        let Message::Settled(current) = ctx.take::<SiteLease>(slot) else {
            return Progress::Handled;
        };
        ctx.close(conn);
        self.settlements.on_settled(delivery.arbiter, current.owner);
        (delivery.conn, delivery.is_confirmed) = (None, true);
        if request.is_complete {
            return Progress::Handled;
        }

        // Another requester used a higher epoch, perhaps only because its clock is ahead.
        if current.owner != request.assignment.owner {
            let now = ctx.now().monotonic;
            if self.yields && self.requested.is_none_or(|at| at.after(RETRY_INTERVAL) < now) {
                self.save(Request { assignment: current, is_complete: true }, ctx);
            } else {
                self.propose(request.assignment.owner, current.epoch, ctx);
            }
            return Progress::Handled;
        }

        let confirmed = self.deliveries.iter().filter(|delivery| delivery.is_confirmed).count();
        // The old owner needs a majority too, so one of these arbiters has ended its lease.
        let has_majority = self.deliveries.len() / 2 < confirmed;
        if !mutation!("sites/transfer-without-majority", has_majority, true) {
            return Progress::Handled;
        }
        ctx.check(self.settlements.may_take_over(current.owner, self.deliveries.len()));
        self.save(Request { is_complete: true, ..request }, ctx);
        Progress::Completed
    }

    pub(crate) fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) -> Progress {
        match input {
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(Tag { kind: RETRY, .. }) => {
                self.on_retry(ctx);
                Progress::Handled
            }
            Input::Disk(Tag { kind: SAVED, arg: epoch }, DiskOutcome::Done) => {
                self.on_saved(epoch, ctx);
                Progress::Handled
            }
            Input::Disk(Tag { kind: SAVED, .. }, _) => Progress::Handled,
            Input::Started
            | Input::Timer(_)
            | Input::Disk(..)
            | Input::Granted(_)
            | Input::Flow(..)
            | Input::Admin(_) => Progress::Unrelated,
        }
    }

    pub(crate) const fn tag_name(tag: Tag) -> Option<&'static str> {
        if matches!(tag.kind, RETRY | SAVED) { Some("lease transfer") } else { None }
    }
}
