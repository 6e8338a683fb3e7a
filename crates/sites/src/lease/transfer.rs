//! Asks the arbiters to give a lease to a new owner.
//!
//! A transfer cannot be withdrawn, because some arbiters may have accepted it. It is therefore
//! stored, and continues after a restart.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Input, Tag, Timer};
use hadr_core::engine::storage::volume::{FileName, Record};
use hadr_core::engine::time::SimDuration;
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
    settlements: Settlements,
}

impl Transfer {
    pub(super) fn new(lease: LeaseId, arbiters: &[ProcessId]) -> Transfer {
        let delivery = |&arbiter| Delivery { arbiter, conn: None, is_confirmed: false };
        let deliveries = arbiters.iter().map(delivery).collect();
        let settlements = Settlements::default();
        Transfer { lease, request: None, deliveries, retry: Timer::NONE, settlements }
    }

    /// Continues the last transfer when the process starts.
    pub(crate) fn resume(&mut self, ctx: &mut Ctx<'_>) {
        self.request = ctx.records::<Request>(REQUEST_FILE).and_then(|file| file.last()).copied();
        if self.request.is_some() {
            self.deliver(ctx);
        }
    }

    /// The new owner, while a transfer waits for a majority.
    pub(crate) fn pending_owner(&self) -> Option<ProcessId> {
        self.request.filter(|request| !request.is_complete).map(|request| request.assignment.owner)
    }

    pub(crate) fn begin(&mut self, owner: ProcessId, ctx: &mut Ctx<'_>) {
        if self.pending_owner() != Some(owner) {
            let last_epoch = self.request.map_or(0, |request| request.assignment.epoch);
            self.propose(owner, last_epoch, ctx);
        }
    }

    fn propose(&mut self, owner: ProcessId, after_epoch: u64, ctx: &mut Ctx<'_>) {
        let epoch = ctx.now().wall.as_nanos().max(after_epoch.saturating_add(1));
        self.save(Request { assignment: Assignment { epoch, owner }, is_complete: false }, ctx);
        self.deliveries.iter_mut().for_each(|delivery| delivery.is_confirmed = false);
        self.deliver(ctx);
    }

    fn save(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        self.request = Some(request);
        ctx.replace(REQUEST_FILE, request, Tag::new(SAVED));
    }

    /// Continues beyond a majority, so that the new owner can later afford to lose an arbiter.
    fn deliver(&mut self, ctx: &mut Ctx<'_>) {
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
            self.propose(request.assignment.owner, current.epoch, ctx);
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
                self.deliver(ctx);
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
