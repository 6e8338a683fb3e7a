//! Runs a gossip membership protocol in an impalad. This is a design alternative that no Impala
//! release has.
//!
//! hashicorp/memberlist uses UDP. To approximate it, a connection that yields no response in time
//! is dropped with its queued messages.

use std::sync::Arc;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag, Timer};
use hadr_core::engine::random::rng;
use hadr_core::engine::random::rng::Purpose;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::HistoryEvent;

use super::api::{GOSSIP_PORT, GossipMessage, GossipService};
use super::keys;
use super::system::{GOSSIPED, MISSES};
use crate::protocol::gossip::phi::Phi;
use crate::protocol::gossip::swim::Swim;
use crate::protocol::gossip::{Outgoing, phi, swim};

const RNG_PURPOSE: Purpose = Purpose::named("impalad/gossip");

const DUE: u32 = 0x60;

/// The number of seed daemons. Cassandra's manual recommends two or three.
const SEEDS: usize = 3;

#[derive(Clone, Copy, Debug)]
enum Settings {
    Swim(swim::Settings),
    Phi(phi::Settings),
}

#[derive(Clone, Debug)]
enum Detector {
    Swim(Box<Swim>),
    Phi(Phi),
}

/// The live members, and those that have departed.
pub(super) type Change = (Arc<OrdSet<ProcessId>>, OrdSet<ProcessId>);

#[derive(Clone, Debug)]
struct Link {
    conn: Conn,
    is_open: bool,
    queued: Vec<GossipMessage>,
    /// When the oldest unanswered request was sent.
    awaiting_since: Option<Monotonic>,
}

#[derive(Clone, Debug)]
pub(super) struct Gossip {
    settings: Settings,
    others: Vec<ProcessId>,
    detector: Option<Detector>,
    links: OrdMap<ProcessId, Link>,
    inbound: OrdMap<Conn, ProcessId>,
    rng_ordinal: u64,
    timer: Timer,
    live: OrdMap<ProcessId, u64>,
}

impl Gossip {
    /// Returns `None` if a statestored maintains the membership, and an error for an unknown
    /// protocol.
    pub(super) fn read(config: &Config, others: Vec<ProcessId>) -> Result<Option<Gossip>, String> {
        let settings = match config.get(keys::HADR_MEMBERSHIP).as_str() {
            "statestore" => return Ok(None),
            "swim" => Settings::Swim(swim::Settings {
                probe_interval: config.get(keys::HADR_SWIM_PROBE_INTERVAL),
                suspicion_mult: config.get(keys::HADR_SWIM_SUSPICION_MULT),
                ..swim::Settings::LAN
            }),
            "phi" => Settings::Phi(phi::Settings {
                threshold: config.get(keys::HADR_PHI_CONVICT_THRESHOLD),
                ..phi::Settings::DEFAULT
            }),
            other => {
                return Err(format!(
                    "hadr.membership must be statestore, swim or phi, not {other}"
                ));
            }
        };
        Ok(Some(Gossip {
            settings,
            others,
            detector: None,
            links: OrdMap::new(),
            inbound: OrdMap::new(),
            rng_ordinal: 0,
            timer: Timer::NONE,
            live: OrdMap::new(),
        }))
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        ctx.listen::<GossipService>(GOSSIP_PORT);
        let (me, now) = ((ctx.me(), u64::from(ctx.starts())), ctx.now().monotonic);
        let Gossip { settings, others, rng_ordinal, .. } = self;
        self.detector = Some(match settings {
            Settings::Swim(settings) => {
                let swim =
                    Swim::new(me, *settings, others, now, &mut random_source(rng_ordinal, ctx));
                Detector::Swim(Box::new(swim))
            }
            Settings::Phi(settings) => {
                let seeds = others.iter().copied().chain([me.0]).collect::<OrdSet<_>>();
                let seeds: Vec<ProcessId> = seeds.into_iter().take(SEEDS).collect();
                Detector::Phi(Phi::new(me, *settings, &seeds, now))
            }
        });
        self.wake(ctx);
    }

    fn wake(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let out = match &mut self.detector {
            Some(Detector::Swim(swim)) => {
                let mut out = Vec::new();
                swim.wake(now, &mut random_source(&mut self.rng_ordinal, ctx), &mut out);
                wrap(out, GossipMessage::Swim)
            }
            Some(Detector::Phi(phi)) => {
                let mut out = Vec::new();
                phi.wake(now, &mut random_source(&mut self.rng_ordinal, ctx), &mut out);
                wrap(out, GossipMessage::Phi)
            }
            None => return,
        };
        self.send_all(out, ctx);
    }

    fn on_message(&mut self, from: ProcessId, message: GossipMessage, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        if let Some(link) = self.links.get_mut(&from) {
            link.awaiting_since = None;
        }
        let out = match (&mut self.detector, message) {
            (Some(Detector::Swim(swim)), GossipMessage::Swim(packet)) => {
                let mut out = Vec::new();
                swim.hear((from, packet), now, &mut out);
                wrap(out, GossipMessage::Swim)
            }
            (Some(Detector::Phi(phi)), GossipMessage::Phi(message)) => {
                let mut out = Vec::new();
                phi.hear((from, message), now, &mut out);
                wrap(out, GossipMessage::Phi)
            }
            _ => return,
        };
        self.send_all(out, ctx);
    }

    fn send_all(&mut self, out: Outgoing<GossipMessage>, ctx: &mut Ctx<'_>) {
        for (to, message) in out {
            self.send(to, message, ctx);
        }
        let due = match &self.detector {
            Some(Detector::Swim(swim)) => swim.due(),
            Some(Detector::Phi(phi)) => phi.due(),
            None => return,
        };
        ctx.cancel(self.timer);
        let now = ctx.now().monotonic;
        let delay = if now < due { due.since(now) } else { SimDuration::ZERO };
        self.timer = ctx.arm(delay, Tag::new(DUE));
    }

    /// The time after which memberlist considers a packet lost, or Cassandra abandons a connection
    /// (`internode_tcp_connect_timeout_in_ms`).
    const fn response_timeout(&self) -> SimDuration {
        match &self.settings {
            Settings::Swim(settings) => settings.probe_timeout,
            Settings::Phi(_) => SimDuration::from_secs(2),
        }
    }

    fn send(&mut self, to: ProcessId, message: GossipMessage, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let response_timeout = self.response_timeout();
        let is_late = |link: &Link| {
            link.awaiting_since.is_some_and(|since| response_timeout <= now.since(since))
        };
        if self.links.get(&to).is_some_and(is_late)
            && let Some(link) = self.links.remove(&to)
        {
            ctx.abort(link.conn);
        }
        let expects_response = message.expects_response();
        let link = self.links.entry(to).or_insert_with(|| Link {
            conn: ctx.connect::<GossipService>(to, GOSSIP_PORT),
            is_open: false,
            queued: Vec::new(),
            awaiting_since: Some(now),
        });
        if expects_response {
            link.awaiting_since.get_or_insert(now);
        }
        if link.is_open {
            ctx.send::<GossipService>(link.conn, message);
        } else {
            link.queued.push(message);
        }
    }

    /// Returns `false` for an unrelated connection.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let to = self.links.iter().find(|(_, link)| link.conn == conn).map(|(to, _)| *to);
        match event {
            ConnEvent::Accepted { port: GOSSIP_PORT, from } => {
                self.inbound.insert(conn, from);
            }
            _ if to.is_none() && !self.inbound.contains_key(&conn) => return false,
            ConnEvent::Connected => {
                if let Some(link) = to.and_then(|to| self.links.get_mut(&to)) {
                    link.is_open = true;
                    for message in std::mem::take(&mut link.queued) {
                        ctx.send::<GossipService>(conn, message);
                    }
                }
            }
            ConnEvent::Message(slot) => {
                let message = ctx.take::<GossipService>(slot);
                if let Some(from) = self.inbound.get(&conn).copied() {
                    self.on_message(from, message, ctx);
                }
            }
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                self.inbound.remove(&conn);
                to.and_then(|to| self.links.remove(&to));
            }
        }
        true
    }

    /// Returns `false` for an unrelated timer.
    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        if tag.kind == DUE {
            self.wake(ctx);
        }
        tag.kind == DUE
    }

    /// The membership changes since the last call. A restarted member departs and then rejoins.
    pub(super) fn changes(&mut self, ctx: &mut Ctx<'_>) -> Vec<Change> {
        let live: OrdMap<ProcessId, u64> = match &self.detector {
            Some(Detector::Swim(swim)) => swim.live(),
            Some(Detector::Phi(phi)) => phi.live(),
            None => return Vec::new(),
        }
        .into_iter()
        .collect();
        if live == self.live {
            return Vec::new();
        }
        let previous = std::mem::replace(&mut self.live, live);
        let stayed =
            |(member, generation): &(&ProcessId, &u64)| self.live.get(member) == Some(generation);
        let stayed: OrdSet<ProcessId> =
            previous.iter().filter(stayed).map(|(process, _)| *process).collect();
        let departed: OrdSet<ProcessId> =
            previous.into_keys().filter(|process| !stayed.contains(process)).collect();
        for departed in &departed {
            ctx.tracepoint(GOSSIPED.tracepoint());
            let fields = [u64::from(departed.0), 0, 0, 0];
            ctx.record(HistoryEvent::Noted { name: MISSES.event_name(), fields });
        }
        let live = self.live.keys().copied().collect();
        vec![(Arc::new(stayed), departed), (Arc::new(live), OrdSet::new())]
    }

    pub(super) const fn tag_name(tag: Tag) -> Option<&'static str> {
        match tag.kind {
            DUE => Some("gossip period"),
            _ => None,
        }
    }
}

fn wrap<M>(out: Outgoing<M>, message: fn(M) -> GossipMessage) -> Outgoing<GossipMessage> {
    out.into_iter().map(|(to, packet)| (to, message(packet))).collect()
}

/// A random source whose samples are numbered within the daemon's incarnation.
fn random_source<'a>(
    rng_ordinal: &'a mut u64,
    ctx: &'a Ctx<'_>,
) -> impl FnMut(usize) -> usize + 'a {
    let generation = u64::from(ctx.starts()) << 40;
    move |bound| {
        *rng_ordinal += 1;
        let random = ctx.random(RNG_PURPOSE, generation + *rng_ordinal).first();
        usize::try_from(rng::below(random, bound as u64)).expect("the index fits in usize")
    }
}
