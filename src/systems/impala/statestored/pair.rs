//! Pair: how a statestored talks to the other one.
//!
//! Here: handshakes, heartbeats, what is noted when the roles change.
//! Never here: which of two is active (`protocols::statestore::pair`).
//! Modelled on: Impala `MonitorStatestoredHaHeartbeat`.

use super::super::api::{HaMessage, StatestoreHaService};
use super::super::call::{Called, Caller};
use super::super::system::{TAKES_OVER, YIELDS};
use super::{MONITOR, Statestored};
use crate::engine::ctx::Ctx;
use crate::engine::process::{Conn, Tag};
use crate::engine::time::SimDuration;
use crate::history::{Fact, Role, Term};
use crate::protocols::statestore::pair::{Pair, Standing};

/// `statestore_ha_heartbeat_monitoring_frequency_ms`, and the pause between two handshakes.
const MONITOR_PERIOD: SimDuration = SimDuration::from_secs(1);
/// `statestore_ha_client_rpc_timeout_ms`
const PEER_MAX: SimDuration = SimDuration::from_secs(300);

/// The other statestored.
#[derive(Clone, Debug)]
pub(super) struct Peer {
    pub pair: Pair,
    pub caller: Caller<StatestoreHaService>,
}

impl Statestored {
    /// `MonitorStatestoredHaHeartbeat`
    pub(super) fn monitor(&mut self, ctx: &mut Ctx<'_>) {
        let Some(peer) = &mut self.peer else { return };
        if peer.caller.is_busy() {
            return; // goes on when the call has ended
        }
        if peer.pair.asks() {
            peer.caller.call(HaMessage::Handshake(peer.pair.asker()), PEER_MAX, ctx);
        } else if peer.pair.beats() {
            peer.caller.call(HaMessage::Heartbeat, PEER_MAX, ctx);
        } else {
            self.watch(ctx);
        }
    }

    pub(super) fn watch(&mut self, ctx: &mut Ctx<'_>) {
        let without = self.subscribers.values().filter(|one| one.misses_active).count();
        let now = ctx.now().monotonic;
        if let Some(Peer { pair, .. }) = &mut self.peer {
            let was = pair.standing();
            pair.watches(self.subscribers.len(), without, now);
            if (was, pair.standing()) == (Standing::Standby, Standing::Active) {
                let fields = [without as u64, self.subscribers.len() as u64, 0, 0];
                ctx.note(Fact::Noted { name: TAKES_OVER.note(), fields });
            }
        }
        self.take_standing(ctx);
        ctx.arm(MONITOR_PERIOD, Tag::new(MONITOR));
    }

    pub(super) fn take_standing(&mut self, ctx: &mut Ctx<'_>) {
        let Some(peer) = &self.peer else { return };
        let is_active = peer.pair.standing() == Standing::Active;
        match self.active_since {
            None if is_active => self.serve(ctx),
            Some(_) if !is_active => {
                self.stop(ctx);
                ctx.note(Fact::Noted { name: YIELDS.note(), fields: [0; 4] });
            }
            None if peer.pair.standing() == Standing::Standby => self.stand_by(ctx),
            _ => {}
        }
    }

    /// It is active no more.
    pub(super) fn stop(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(term) = self.active_since.take() {
            let resource = self.options.resource;
            ctx.note(Fact::RoleLost { resource, role: Role::Active, term });
        }
    }

    /// Another one is active.
    pub(super) fn stand_by(&mut self, ctx: &mut Ctx<'_>) {
        if self.stands_by.is_none() {
            let (resource, term) = (self.options.resource, Term(ctx.starts().into()));
            self.stands_by = Some(term);
            ctx.note(Fact::RoleClaimed { resource, role: Role::Standby, term });
        }
    }

    pub(super) fn on_peer_called(&mut self, called: Called<HaMessage>, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let Some(Peer { pair, .. }) = &mut self.peer else { return };
        match called {
            Called::Answer(HaMessage::Answer { id, is_active }) => {
                let fits = pair.answered((id, is_active), now);
                ctx.invariant("model/statestoreds-do-not-both-give-way", fits);
            }
            Called::Answer(_) => pair.beaten(true),
            Called::Failed { .. } if pair.asks() => pair.unanswered(now),
            // Who cannot even connect counts nothing: `SendHaHeartbeat` returns before.
            Called::Failed { was_sent: false } => {}
            Called::Failed { was_sent: true } => pair.beaten(false),
        }
        self.watch(ctx);
    }

    pub(super) fn on_peer_message(&mut self, conn: Conn, message: HaMessage, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let Some(Peer { pair, .. }) = &mut self.peer else { return };
        let answer = match message {
            HaMessage::Handshake(peer) => {
                HaMessage::Answer { id: self.id, is_active: pair.is_asked(peer, now) }
            }
            HaMessage::Heartbeat | HaMessage::Answer { .. } | HaMessage::Heard => {
                pair.hears_peer(now);
                HaMessage::Heard
            }
        };
        ctx.send::<StatestoreHaService>(conn, answer);
        self.take_standing(ctx);
    }
}
