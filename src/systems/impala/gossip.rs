//! Gossip: a daemon's view of the others where no statestored keeps one.
//!
//! Here: when the protocol is woken, its draws, the way of its packets.
//! Never here: what members tell each other (`protocols::gossip`).
//! Modelled on: no release of Impala does this. hashicorp/memberlist's packets are UDP: here a
//! connection that has not brought an answer in time is dropped, and what it held is lost.

use std::sync::Arc;

use super::api::{GOSSIP_PORT, GossipMessage, GossipService};
use super::keys;
use super::system::{GOSSIPED, MISSES};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::dice::{self, Purpose};
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag, Timer};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::Fact;
use crate::protocols::gossip::Post;
use crate::protocols::gossip::phi::{self, Phi};
use crate::protocols::gossip::swim::{self, Swim};

const DRAWS: Purpose = Purpose::named("impalad/gossip");

const DUE: u32 = 0x60;

/// The first daemons: whoever knows nobody asks them. Cassandra's manual wants two or three.
const SEEDS: usize = 3;

/// Which protocol, and how it is told to behave.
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

/// All who live, and who does no more.
pub(super) type Change = (Arc<OrdSet<ProcessId>>, OrdSet<ProcessId>);

/// The way to another member.
#[derive(Clone, Debug)]
struct Link {
    conn: Conn,
    is_open: bool,
    held: Vec<GossipMessage>,
    /// Since when something is awaited over it.
    waits: Option<Monotonic>,
}

/// The view, and who has it.
#[derive(Clone, Debug)]
pub(super) struct Gossip {
    settings: Settings,
    others: Vec<ProcessId>,
    detector: Option<Detector>,
    links: OrdMap<ProcessId, Link>,
    inbound: OrdMap<Conn, ProcessId>,
    draws: u64,
    timer: Timer,
    live: OrdMap<ProcessId, u64>,
}

impl Gossip {
    /// `None`: a statestored keeps the list. `Err`: there is no such way.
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
                ..phi::Settings::STOCK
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
            draws: 0,
            timer: Timer::NONE,
            live: OrdMap::new(),
        }))
    }

    pub(super) fn start(&mut self, ctx: &mut Ctx<'_>) {
        ctx.listen::<GossipService>(GOSSIP_PORT);
        let (me, now) = ((ctx.me(), u64::from(ctx.starts())), ctx.now().monotonic);
        let Gossip { settings, others, draws, .. } = self;
        self.detector = Some(match settings {
            Settings::Swim(settings) => {
                let swim = Swim::new(me, *settings, others, now, &mut draw(draws, ctx));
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
        let post = match &mut self.detector {
            Some(Detector::Swim(swim)) => {
                let mut post = Vec::new();
                swim.wake(now, &mut draw(&mut self.draws, ctx), &mut post);
                wrap(post, GossipMessage::Swim)
            }
            Some(Detector::Phi(phi)) => {
                let mut post = Vec::new();
                phi.wake(now, &mut draw(&mut self.draws, ctx), &mut post);
                wrap(post, GossipMessage::Phi)
            }
            None => return,
        };
        self.send_all(post, ctx);
    }

    fn hear(&mut self, from: ProcessId, message: GossipMessage, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        if let Some(link) = self.links.get_mut(&from) {
            link.waits = None;
        }
        let post = match (&mut self.detector, message) {
            (Some(Detector::Swim(swim)), GossipMessage::Swim(packet)) => {
                let mut post = Vec::new();
                swim.hear((from, packet), now, &mut post);
                wrap(post, GossipMessage::Swim)
            }
            (Some(Detector::Phi(phi)), GossipMessage::Phi(message)) => {
                let mut post = Vec::new();
                phi.hear((from, message), now, &mut post);
                wrap(post, GossipMessage::Phi)
            }
            _ => return,
        };
        self.send_all(post, ctx);
    }

    fn send_all(&mut self, post: Post<GossipMessage>, ctx: &mut Ctx<'_>) {
        for (to, message) in post {
            self.send(to, message, ctx);
        }
        let due = match &self.detector {
            Some(Detector::Swim(swim)) => swim.due(),
            Some(Detector::Phi(phi)) => phi.due(),
            None => return,
        };
        ctx.cancel(self.timer);
        let now = ctx.now().monotonic;
        let span = if now < due { due.since(now) } else { SimDuration::ZERO };
        self.timer = ctx.arm(span, Tag::new(DUE));
    }

    /// How long an answer is waited for: memberlist's packet is lost then, and Cassandra gives a
    /// connection up (`internode_tcp_connect_timeout_in_ms`).
    const fn patience(&self) -> SimDuration {
        match &self.settings {
            Settings::Swim(settings) => settings.probe_timeout,
            Settings::Phi(_) => SimDuration::from_secs(2),
        }
    }

    fn send(&mut self, to: ProcessId, message: GossipMessage, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let patience = self.patience();
        let is_late = |link: &Link| link.waits.is_some_and(|since| patience <= now.since(since));
        if self.links.get(&to).is_some_and(is_late)
            && let Some(link) = self.links.remove(&to)
        {
            ctx.abort(link.conn);
        }
        let asks = message.asks();
        let link = self.links.entry(to).or_insert_with(|| Link {
            conn: ctx.connect::<GossipService>(to, GOSSIP_PORT),
            is_open: false,
            held: Vec::new(),
            waits: Some(now),
        });
        if asks {
            link.waits.get_or_insert(now);
        }
        if link.is_open {
            ctx.send::<GossipService>(link.conn, message);
        } else {
            link.held.push(message);
        }
    }

    /// `false`: the connection is not one of these.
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
                    for message in std::mem::take(&mut link.held) {
                        ctx.send::<GossipService>(conn, message);
                    }
                }
            }
            ConnEvent::Message(slot) => {
                let message = ctx.take::<GossipService>(slot);
                if let Some(from) = self.inbound.get(&conn).copied() {
                    self.hear(from, message, ctx);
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

    /// `false`: the timer is not one of these.
    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        if tag.kind == DUE {
            self.wake(ctx);
        }
        tag.kind == DUE
    }

    /// The lists that are new since the last call, and who is gone: whoever has begun another life
    /// was gone in between.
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
        let was = std::mem::replace(&mut self.live, live);
        let stayed = |(member, life): &(&ProcessId, &u64)| self.live.get(member) == Some(life);
        let stayed: OrdSet<ProcessId> = was.iter().filter(stayed).map(|(one, _)| *one).collect();
        let gone: OrdSet<ProcessId> = was.into_keys().filter(|one| !stayed.contains(one)).collect();
        for gone in &gone {
            ctx.mark(GOSSIPED.mark());
            let fields = [u64::from(gone.0), 0, 0, 0];
            ctx.note(Fact::Noted { name: MISSES.note(), fields });
        }
        let live = self.live.keys().copied().collect();
        vec![(Arc::new(stayed), gone), (Arc::new(live), OrdSet::new())]
    }

    pub(super) const fn tag_name(tag: Tag) -> Option<&'static str> {
        match tag.kind {
            DUE => Some("gossip period"),
            _ => None,
        }
    }
}

fn wrap<M>(post: Post<M>, message: fn(M) -> GossipMessage) -> Post<GossipMessage> {
    post.into_iter().map(|(to, packet)| (to, message(packet))).collect()
}

/// Draws are numbered over a daemon's life.
fn draw<'a>(draws: &'a mut u64, ctx: &'a Ctx<'_>) -> impl FnMut(usize) -> usize + 'a {
    let life = u64::from(ctx.starts()) << 40;
    move |bound| {
        *draws += 1;
        let word = ctx.dice(DRAWS, life + *draws).first();
        usize::try_from(dice::below(word, bound as u64)).expect("below a usize")
    }
}
