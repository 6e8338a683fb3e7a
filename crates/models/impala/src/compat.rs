//! Methods and constants of release 0.1.0 that have since been renamed.

use hadr_core::engine::time::Monotonic;

use crate::api::GossipMessage;
use crate::protocol::gossip::phi::Settings;
use crate::protocol::statestore::bugs::Rules;
use crate::protocol::statestore::pair::{HaState, HandshakeRequest, Pair, PairRules};

#[doc(hidden)]
impl GossipMessage {
    #[deprecated(note = "use `expects_response`")]
    pub const fn asks(&self) -> bool {
        self.expects_response()
    }
}

#[doc(hidden)]
impl Pair {
    #[deprecated(note = "use `handshake_request`")]
    pub const fn asker(&self) -> HandshakeRequest {
        self.handshake_request()
    }

    #[deprecated(note = "use `monitor_peer`")]
    pub fn watches(&mut self, subscribers: usize, without: usize, now: Monotonic) {
        self.monitor_peer(subscribers, without, now)
    }

    #[deprecated(note = "use `needs_handshake`")]
    pub const fn asks(&self) -> bool {
        self.needs_handshake()
    }

    #[deprecated(note = "use `on_handshake_failed`")]
    pub fn unanswered(&mut self, now: Monotonic) {
        self.on_handshake_failed(now)
    }

    #[deprecated(note = "use `on_handshake_request`")]
    pub fn is_asked(&mut self, arg1: HandshakeRequest, now: Monotonic) -> bool {
        self.on_handshake_request(arg1, now)
    }

    #[deprecated(note = "use `on_handshake_response`")]
    pub fn answered(&mut self, arg1: (u64, bool), now: Monotonic) -> bool {
        self.on_handshake_response(arg1, now)
    }

    #[deprecated(note = "use `on_heartbeat_result`")]
    pub const fn beaten(&mut self, heard: bool) {
        self.on_heartbeat_result(heard)
    }

    #[deprecated(note = "use `on_peer_heartbeat`")]
    pub const fn hears_peer(&mut self, now: Monotonic) {
        self.on_peer_heartbeat(now)
    }

    #[deprecated(note = "use `sends_heartbeats`")]
    pub const fn beats(&self) -> bool {
        self.sends_heartbeats()
    }

    #[deprecated(note = "use `state`")]
    pub const fn standing(&self) -> HaState {
        self.state()
    }
}

#[doc(hidden)]
impl PairRules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: PairRules = Self::CORRECT;
}

#[doc(hidden)]
impl Rules {
    #[deprecated(note = "use `CORRECT`")]
    pub const HONEST: Rules = Self::CORRECT;
}

#[doc(hidden)]
impl Settings {
    #[deprecated(note = "use `DEFAULT`")]
    pub const STOCK: Settings = Self::DEFAULT;
}
