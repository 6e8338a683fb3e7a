//! The HA state machine of one statestored in a pair.
//!
//! There is no quorum. The standby takes over when its peer times out and most of its reachable
//! subscribers have also lost that peer, so a clean partition leaves both active.
//!
//! Follows `MonitorStatestoredHaHeartbeat` and `ReceiveHaHandshakeRequest` in Impala's
//! `statestore.cc`. Priority by address is not modelled.

use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

/// `MAX_NUM_RECEIVED_HEARTBEAT_IN_ACTIVE`
const HEARTBEATS_IN_ACTIVE_MAX: u32 = 10;
/// `statestore_peer_cnxn_attempts`, one a second.
const HANDSHAKES_MAX: u32 = 10;
/// Missed heartbeats after which the peer counts as lost.
const MISSED_MAX: u32 = 10;

/// A statestored's HA state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HaState {
    /// The initial handshake has not completed.
    Starting,
    Active,
    Standby,
    /// Has given up its role and is repeating the handshake.
    Recovering,
}

/// A statestored's HA settings.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// `statestore_peer_timeout_seconds`
    pub silence_max: SimDuration,
    /// `statestore_force_active`
    pub is_forced: bool,
    pub rules: PairRules,
}

/// Pair behaviour that injected bugs can change.
#[derive(Clone, Copy, Debug)]
pub struct PairRules {
    /// If both are forced active, the IDs break the tie.
    pub forced_compare: bool,
}

impl PairRules {
    /// The rules without injected bugs.
    pub const CORRECT: PairRules = PairRules { forced_compare: true };
}

/// The sender's `statestore_id`, and whether it is forced active.
pub type HandshakeRequest = (u64, bool);

/// One statestored's side of the HA pair.
#[derive(Clone, Debug)]
pub struct Pair {
    /// `statestore_id`, random at each start: the lower one wins a tie.
    id: u64,
    settings: Settings,
    is_active: bool,
    /// `Some` during a start-up or recovery handshake. The response decides the role, even if the
    /// peer's own request has changed it meanwhile.
    handshake: Option<HaState>,
    found_peer: bool,
    handshakes: u32,
    /// The peer to which this statestored last reported that it is not active.
    yielded_to: Option<u64>,
    last_contact: Monotonic,
    heartbeats_in_active: u32,
    missed: u32,
}

impl Pair {
    pub const fn new(id: u64, settings: Settings, now: Monotonic) -> Pair {
        Pair {
            id,
            settings,
            is_active: false,
            handshake: Some(HaState::Starting),
            found_peer: false,
            handshakes: 0,
            yielded_to: None,
            last_contact: now,
            heartbeats_in_active: 0,
            missed: 0,
        }
    }

    pub const fn handshake_request(&self) -> HandshakeRequest {
        (self.id, self.settings.is_forced)
    }

    pub const fn state(&self) -> HaState {
        match self.handshake {
            _ if self.is_active => HaState::Active,
            Some(state) => state,
            None => HaState::Standby,
        }
    }

    /// Whether it sends heartbeats to its peer.
    pub const fn sends_heartbeats(&self) -> bool {
        self.is_active && self.found_peer && self.handshake.is_none()
    }

    /// Whether a handshake with the peer is still required.
    pub const fn needs_handshake(&self) -> bool {
        self.handshake.is_some()
    }

    const fn set_active(&mut self, is_active: bool, now: Monotonic) {
        (self.is_active, self.last_contact) = (is_active, now);
        (self.heartbeats_in_active, self.missed) = (0, 0);
    }

    const fn enter_recovery(&mut self, now: Monotonic) {
        self.set_active(false, now);
        self.handshake = Some(HaState::Recovering);
    }

    /// Handles the peer's handshake response. Returns `false` if each reported itself inactive,
    /// leaving both active.
    pub fn on_handshake_response(
        &mut self,
        (peer, is_active): (u64, bool),
        now: Monotonic,
    ) -> bool {
        (self.found_peer, self.handshake) = (true, None);
        self.set_active(!is_active, now);
        is_active || self.yielded_to != Some(peer)
    }

    /// Handles a failed handshake. A starting statestored eventually becomes active alone; a
    /// recovering one keeps retrying.
    pub fn on_handshake_failed(&mut self, now: Monotonic) {
        self.handshakes += 1;
        if self.handshake == Some(HaState::Starting) && HANDSHAKES_MAX <= self.handshakes {
            (self.found_peer, self.handshake) = (false, None);
            self.set_active(true, now);
        }
    }

    /// Handles the peer's handshake request. Returns whether this statestored is active.
    pub fn on_handshake_request(
        &mut self,
        (peer, peer_is_forced): HandshakeRequest,
        now: Monotonic,
    ) -> bool {
        self.found_peer = true;
        let Settings { is_forced, rules, .. } = self.settings;
        if peer_is_forced && !(is_forced && rules.forced_compare) {
            self.set_active(false, now);
        } else if !self.is_active {
            self.set_active(is_forced && !peer_is_forced || self.id < peer, now);
        }
        self.yielded_to = (!self.is_active).then_some(peer);
        self.is_active
    }

    /// Handles a peer heartbeat. Only an active peer sends them, so an active receiver steps down
    /// after too many.
    pub const fn on_peer_heartbeat(&mut self, now: Monotonic) {
        self.last_contact = now;
        if self.is_active {
            self.heartbeats_in_active += 1;
            if HEARTBEATS_IN_ACTIVE_MAX < self.heartbeats_in_active {
                self.enter_recovery(now);
            }
        }
    }

    /// Records whether the peer acknowledged a heartbeat.
    pub const fn on_heartbeat_result(&mut self, acked: bool) {
        self.missed = if acked { 0 } else { self.missed + 1 };
    }

    /// Checks for peer failure, once a second. `disconnected` of the `subscribers` have lost the
    /// active statestored.
    pub fn monitor_peer(&mut self, subscribers: usize, disconnected: usize, now: Monotonic) {
        let peer_timed_out = if self.is_active {
            MISSED_MAX <= self.missed
        } else {
            self.settings.silence_max <= now.since(self.last_contact)
        };
        if self.needs_handshake() || !peer_timed_out {
            return;
        }
        self.found_peer = false;
        if subscribers == 0 {
            self.enter_recovery(now);
        } else if !self.is_active
            && mutation!("impala/no-subscriber-quorum", subscribers / 2 < disconnected, true)
        {
            self.set_active(true, now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(secs: u64) -> Monotonic {
        Monotonic::from_nanos(secs * 1_000_000_000)
    }

    fn forced(id: u64, is_forced: bool, rules: PairRules) -> Pair {
        let settings = Settings { silence_max: SimDuration::from_secs(30), is_forced, rules };
        Pair::new(id, settings, at(0))
    }

    fn new(id: u64) -> Pair {
        forced(id, false, PairRules::CORRECT)
    }

    #[test]
    fn standby_takes_over_when_most_subscribers_lose_active() {
        let mut standby = new(9);
        standby.on_handshake_response((1, true), at(1));
        standby.monitor_peer(3, 3, at(30));
        assert_eq!(standby.state(), HaState::Standby); // last contact was 29 s ago
        standby.monitor_peer(3, 1, at(31));
        // most subscribers still reach it
        assert_eq!(standby.state(), HaState::Standby);
        standby.monitor_peer(3, 2, at(32));
        assert_eq!(standby.state(), HaState::Active);
        // With no subscribers, the standby itself is isolated.
        let mut alone = new(9);
        alone.on_handshake_response((1, true), at(1));
        alone.monitor_peer(0, 0, at(40));
        assert_eq!(alone.state(), HaState::Recovering);
    }

    #[test]
    fn original_active_wins_after_dual_active() {
        let (mut old, mut new) = (new(1), new(2));
        old.on_handshake_response((2, false), at(0));
        old.on_handshake_request((2, false), at(0));
        new.on_handshake_response((1, true), at(0));
        new.monitor_peer(1, 1, at(31)); // partitioned: both are active
        assert!(old.sends_heartbeats() && !new.sends_heartbeats());
        (0..11).for_each(|n| new.on_peer_heartbeat(at(60 + n)));
        assert_eq!([old.state(), new.state()], [HaState::Active, HaState::Recovering]);
        new.on_handshake_response((1, old.on_handshake_request((2, false), at(72))), at(72));
        assert_eq!(new.state(), HaState::Standby);
    }

    #[test]
    fn isolated_active_statestored_steps_down() {
        let mut active = new(1);
        active.on_handshake_response((2, false), at(0));
        (0..10).for_each(|_| active.on_heartbeat_result(false));
        active.monitor_peer(1, 0, at(20));
        assert_eq!(active.state(), HaState::Active);
        active.monitor_peer(0, 0, at(21));
        assert!(active.needs_handshake());
    }

    #[test]
    fn lone_statestored_activates_after_10s() {
        let mut pair = new(1);
        (0..9).for_each(|n| pair.on_handshake_failed(at(n)));
        assert!(pair.needs_handshake());
        pair.on_handshake_failed(at(9));
        assert_eq!(pair.state(), HaState::Active);
    }

    /// Crosses two handshakes. Returns the resulting states and whether each response was
    /// consistent.
    fn cross_handshakes(rules: PairRules) -> ([HaState; 2], [bool; 2]) {
        let (mut one, mut two) = (forced(1, true, rules), forced(2, true, rules));
        let answer_of_two = two.on_handshake_request(one.handshake_request(), at(1));
        let answer_of_one = one.on_handshake_request(two.handshake_request(), at(1));
        let consistent = [
            one.on_handshake_response((2, answer_of_two), at(2)),
            two.on_handshake_response((1, answer_of_one), at(2)),
        ];
        ([one.state(), two.state()], consistent)
    }

    #[test]
    fn two_forced_statestoreds_elect_one_active() {
        let one_alone = ([HaState::Active, HaState::Standby], [true; 2]);
        assert_eq!(cross_handshakes(PairRules::CORRECT), one_alone);
        let both_yield = PairRules { forced_compare: false }; // IMPALA-12556
        assert_eq!(cross_handshakes(both_yield), ([HaState::Active; 2], [false; 2]));
    }
}
