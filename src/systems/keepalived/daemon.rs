//! Daemon: packets, timers and checks around an instance of VRRP.
//!
//! Here: what each effect of the protocol is to a process.
//! Never here: who has the address (`protocols::vrrp`).
//! Modelled on: keepalived 2.3 `vrrp_scheduler.c`, `vrrp_track.c`; a script that connects.

use super::api::{Advertisement, VRRP_PORT, Vrrp};
use super::keys;
use super::system::{BACKUP, MASTER, TAKEN};
use crate::engine::Claim;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Input, Interface, Port, Process, Tag, Timer};
use crate::engine::time::SimDuration;
use crate::history::Fact;
use crate::mutation;
use crate::protocols::vrrp::{self, Effect, Instance, State};

const ADVERT: u32 = 1;
const MASTER_DOWN: u32 = 2;
const CHECK: u32 = 3;
const CHECK_OVER: u32 = 4;
const PREEMPTION: u32 = 5;

/// What stands where.
#[derive(Clone, Debug)]
pub(super) struct Places {
    /// The virtual address.
    pub(super) address: ProcessId,
    /// Who has it if this host does.
    pub(super) server: ProcessId,
    /// Where a script connects to that server; none: there is no script.
    pub(super) tracked: Option<Port>,
    /// The daemons of the other hosts.
    pub(super) peers: Vec<ProcessId>,
}

/// A daemon beside a server that speaks `I`, or on a director.
#[derive(Clone)]
pub(super) struct Keepalived<I> {
    places: Places,
    instance: Instance,
    advert: SimDuration,
    interval: SimDuration,
    timer: Timer,
    preemption: Timer,
    check: Option<(Conn, Timer)>,
    /// What the last advertisement travels on.
    sent: Vec<Conn>,
    interface: std::marker::PhantomData<I>,
}

impl<I: Interface> Keepalived<I> {
    pub(super) fn new(config: &Config, places: Places) -> Keepalived<I> {
        let advert = config.get(keys::ADVERT_INT);
        let options = vrrp::Options {
            priority: u8::try_from(config.get(keys::PRIORITY)).unwrap_or(u8::MAX - 1).max(1),
            advert,
            preempts: !config.get(keys::NOPREEMPT),
            preempt_delay: config.get(keys::PREEMPT_DELAY),
            rise: if places.tracked.is_some() { config.get(keys::SCRIPT_RISE) } else { 1 },
            fall: config.get(keys::SCRIPT_FALL),
        };
        Keepalived {
            places,
            instance: Instance::new(options),
            advert,
            interval: config.get(keys::SCRIPT_INTERVAL),
            timer: Timer::NONE,
            preemption: Timer::NONE,
            check: None,
            sent: Vec::new(),
            interface: std::marker::PhantomData,
        }
    }

    fn steps(&mut self, input: vrrp::Input, ctx: &mut Ctx<'_>) {
        let before = self.instance.state();
        for effect in self.instance.step(input) {
            match effect {
                Effect::Advertise(priority) => self.advertise(priority, ctx),
                Effect::TakeAddress => self.claim(Claim::Announces, ctx),
                Effect::LeaveAddress => {
                    self.claim(Claim::Leaves, ctx);
                    ctx.cancel(self.timer);
                }
                Effect::WaitForMaster(span) => {
                    ctx.rearm(&mut self.timer, span, Tag::new(MASTER_DOWN));
                }
                Effect::DelayPreemption(span) => {
                    ctx.rearm(&mut self.preemption, span, Tag::new(PREEMPTION));
                }
            }
        }
        let after = self.instance.state();
        if before != after && [before, after].contains(&State::Master) {
            let is_master = after == State::Master;
            if is_master {
                ctx.mark(TAKEN.mark());
            }
            let name = if is_master { MASTER.note() } else { BACKUP.note() };
            ctx.note(Fact::Noted { name, fields: [0; 4] });
        }
    }

    fn claim(&self, claim: Claim, ctx: &mut Ctx<'_>) {
        ctx.claim_address(self.places.address, self.places.server, claim);
    }

    fn advertise(&mut self, priority: u8, ctx: &mut Ctx<'_>) {
        self.sent.drain(..).for_each(|conn| ctx.abort(conn));
        for peer in &self.places.peers {
            let conn = ctx.connect::<Vrrp>(*peer, VRRP_PORT);
            ctx.send::<Vrrp>(conn, Advertisement { from: ctx.me(), priority });
            self.sent.push(conn);
        }
        ctx.cancel(self.timer);
        if priority != vrrp::STOP {
            self.claim(Claim::Keeps, ctx);
            self.timer = ctx.arm(self.advert, Tag::new(ADVERT));
        }
    }

    fn checked(&mut self, good: bool, ctx: &mut Ctx<'_>) {
        if let Some((conn, limit)) = self.check.take() {
            ctx.cancel(limit);
            ctx.abort(conn);
        }
        ctx.arm(self.interval, Tag::new(CHECK));
        self.steps(
            vrrp::Input::Checked(mutation!("keepalived/ignore-failed-check", good, true)),
            ctx,
        );
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let is_check = self.check.is_some_and(|(check, _)| check == conn);
        match event {
            ConnEvent::Message(slot) if is_check => ctx.discard(slot),
            ConnEvent::Message(slot) => {
                let Advertisement { from, priority } = ctx.take::<Vrrp>(slot);
                self.steps(vrrp::Input::Advert(priority, ctx.me() < from), ctx);
            }
            ConnEvent::Connected if is_check => self.checked(true, ctx),
            ConnEvent::Accepted { .. } | ConnEvent::Drained | ConnEvent::Connected => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                if is_check {
                    self.checked(false, ctx);
                } else {
                    ctx.close(conn);
                }
            }
        }
    }
}

impl<I: Interface + Clone + Send> Process for Keepalived<I> {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                ctx.listen::<Vrrp>(VRRP_PORT);
                match self.places.tracked {
                    Some(_) => _ = ctx.arm(SimDuration::ZERO, Tag::new(CHECK)),
                    None => self.steps(vrrp::Input::Checked(true), ctx),
                }
            }
            Input::Connection(conn, event) => self.on_connection(conn, event, ctx),
            Input::Timer(Tag { kind, .. }) => match kind {
                ADVERT => self.steps(vrrp::Input::AdvertDue, ctx),
                MASTER_DOWN => self.steps(vrrp::Input::MasterDown, ctx),
                PREEMPTION => self.steps(vrrp::Input::PreemptionDue, ctx),
                CHECK => {
                    let Some(port) = self.places.tracked else { return };
                    let conn = ctx.connect::<I>(self.places.server, port);
                    self.check = Some((conn, ctx.arm(self.interval, Tag::new(CHECK_OVER))));
                }
                _ => self.checked(false, ctx),
            },
            Input::Admin(slot) => ctx.discard(slot),
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            ADVERT => "VRRP advertisement interval",
            MASTER_DOWN => "VRRP master down interval",
            PREEMPTION => "keepalived preempt_delay",
            CHECK => "keepalived script interval",
            CHECK_OVER => "keepalived script time-out",
            _ => "timer",
        }
    }
}
