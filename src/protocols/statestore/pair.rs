//! Pair: which of two statestoreds is active.
//!
//! There is no quorum: the standby takes over when it hears nothing of the active one and most of
//! the subscribers that it can reach say the same. In a clean split both are active.
//!
//! Here: the transitions of one statestored.
//! Never here: how subscribers hear of it.
//! Modelled on: Impala `statestore.cc`, `MonitorStatestoredHaHeartbeat`,
//! `ReceiveHaHandshakeRequest` (reference/impala-hms.md 1.8, whose rows the comments number).
//! Left out: priority by address.

use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// `MAX_NUM_RECEIVED_HEARTBEAT_IN_ACTIVE`
const HEARD_IN_ACTIVE_MAX: u32 = 10;
/// `statestore_peer_cnxn_attempts`, one a second.
const HANDSHAKES_MAX: u32 = 10;
/// Missed heartbeats after which the peer is forgotten.
const MISSED_MAX: u32 = 10;

/// What a statestored holds itself for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// It has not found out yet.
    Starting,
    /// It serves.
    Active,
    /// It watches.
    Standby,
    /// It has given up, and asks its peer.
    Recovering,
}

/// What a statestored is told at its start.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// `statestore_peer_timeout_seconds`
    pub silence_max: SimDuration,
    /// `statestore_force_active`
    pub is_forced: bool,
    /// How it decides.
    pub rules: PairRules,
}

/// What its decisions rest on.
#[derive(Clone, Copy, Debug)]
pub struct PairRules {
    /// Two that are both forced compare their ids, as two that are not.
    pub forced_compare: bool,
}

impl PairRules {
    /// As upstream.
    pub const HONEST: PairRules = PairRules { forced_compare: true };
}

/// Who asks: its `statestore_id`, and whether it is forced.
pub type Asker = (u64, bool);

/// One of the two.
#[derive(Clone, Debug)]
pub struct Pair {
    /// `statestore_id`, random at each start: the lower one wins a tie.
    id: u64,
    settings: Settings,
    is_active: bool,
    /// It asks its peer, since it has started or given up. The answer decides, whatever it has
    /// become meanwhile because its peer asked.
    asks: Option<Standing>,
    found_peer: bool,
    handshakes: u32,
    /// To which peer it has said that it is not active.
    gave_way: Option<u64>,
    heard: Monotonic,
    heard_in_active: u32,
    missed: u32,
}

impl Pair {
    /// A statestored that has just started.
    pub const fn new(id: u64, settings: Settings, now: Monotonic) -> Pair {
        Pair {
            id,
            settings,
            is_active: false,
            asks: Some(Standing::Starting),
            found_peer: false,
            handshakes: 0,
            gave_way: None,
            heard: now,
            heard_in_active: 0,
            missed: 0,
        }
    }

    /// What it says when it asks.
    pub const fn asker(&self) -> Asker {
        (self.id, self.settings.is_forced)
    }

    /// What it holds itself for.
    pub const fn standing(&self) -> Standing {
        match self.asks {
            _ if self.is_active => Standing::Active,
            Some(standing) => standing,
            None => Standing::Standby,
        }
    }

    /// Whether it sends heartbeats to its peer.
    pub const fn beats(&self) -> bool {
        self.is_active && self.found_peer && self.asks.is_none()
    }

    /// Whether it asks its peer who is active.
    pub const fn asks(&self) -> bool {
        self.asks.is_some()
    }

    const fn becomes(&mut self, is_active: bool, now: Monotonic) {
        (self.is_active, self.heard) = (is_active, now);
        (self.heard_in_active, self.missed) = (0, 0);
    }

    const fn gives_up(&mut self, now: Monotonic) {
        self.becomes(false, now);
        self.asks = Some(Standing::Recovering);
    }

    /// Rows 2, 3 and 15: the peer has answered. `false`: each has told the other that it is not
    /// active, and now both are.
    pub fn answered(&mut self, (peer, is_active): (u64, bool), now: Monotonic) -> bool {
        (self.found_peer, self.asks) = (true, None);
        self.becomes(!is_active, now);
        is_active || self.gave_way != Some(peer)
    }

    /// Row 1: it has not. Who starts alone serves after a while; who recovers goes on asking.
    pub fn unanswered(&mut self, now: Monotonic) {
        self.handshakes += 1;
        if self.asks == Some(Standing::Starting) && HANDSHAKES_MAX <= self.handshakes {
            (self.found_peer, self.asks) = (false, None);
            self.becomes(true, now);
        }
    }

    /// Rows 4 to 7: the peer asks. Gives whether this one is active.
    pub fn is_asked(&mut self, (peer, peer_is_forced): Asker, now: Monotonic) -> bool {
        self.found_peer = true;
        let Settings { is_forced, rules, .. } = self.settings;
        if peer_is_forced && !(is_forced && rules.forced_compare) {
            self.becomes(false, now);
        } else if !self.is_active {
            self.becomes(is_forced && !peer_is_forced || self.id < peer, now);
        }
        self.gave_way = (!self.is_active).then_some(peer);
        self.is_active
    }

    /// Row 14: a heartbeat of the peer, which only an active one sends.
    pub const fn hears_peer(&mut self, now: Monotonic) {
        self.heard = now;
        if self.is_active {
            self.heard_in_active += 1;
            if HEARD_IN_ACTIVE_MAX < self.heard_in_active {
                self.gives_up(now);
            }
        }
    }

    /// The peer answered a heartbeat, or did not.
    pub const fn beaten(&mut self, heard: bool) {
        self.missed = if heard { 0 } else { self.missed + 1 };
    }

    /// Rows 8 to 13, once a second: of so many subscribers, so many do not hear the active one.
    pub fn watches(&mut self, subscribers: usize, without: usize, now: Monotonic) {
        let is_missed = if self.is_active {
            MISSED_MAX <= self.missed
        } else {
            self.settings.silence_max <= now.since(self.heard)
        };
        if self.asks() || !is_missed {
            return;
        }
        self.found_peer = false;
        if subscribers == 0 {
            self.gives_up(now);
        } else if !self.is_active
            && mutation!("impala/no-subscriber-quorum", subscribers / 2 < without, true)
        {
            self.becomes(true, now);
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
        forced(id, false, PairRules::HONEST)
    }

    #[test]
    fn a_standby_takes_over_when_most_subscribers_miss_the_active_one_too() {
        let mut standby = new(9);
        standby.answered((1, true), at(1));
        standby.watches(3, 3, at(30));
        assert_eq!(standby.standing(), Standing::Standby); // it was heard 29 s ago
        standby.watches(3, 1, at(31));
        assert_eq!(standby.standing(), Standing::Standby); // they hear it
        standby.watches(3, 2, at(32));
        assert_eq!(standby.standing(), Standing::Active);
        // Nobody at all: it is cut off itself.
        let mut alone = new(9);
        alone.answered((1, true), at(1));
        alone.watches(0, 0, at(40));
        assert_eq!(alone.standing(), Standing::Recovering);
    }

    #[test]
    fn of_two_that_are_active_the_one_that_was_not_missed_stays_so() {
        let (mut old, mut new) = (new(1), new(2));
        old.answered((2, false), at(0));
        old.is_asked((2, false), at(0));
        new.answered((1, true), at(0));
        new.watches(1, 1, at(31)); // a split: both serve
        assert!(old.beats() && !new.beats());
        (0..11).for_each(|n| new.hears_peer(at(60 + n)));
        assert_eq!([old.standing(), new.standing()], [Standing::Active, Standing::Recovering]);
        new.answered((1, old.is_asked((2, false), at(72))), at(72));
        assert_eq!(new.standing(), Standing::Standby);
    }

    #[test]
    fn an_active_one_that_reaches_nobody_steps_down() {
        let mut active = new(1);
        active.answered((2, false), at(0));
        (0..10).for_each(|_| active.beaten(false));
        active.watches(1, 0, at(20));
        assert_eq!(active.standing(), Standing::Active);
        active.watches(0, 0, at(21));
        assert!(active.asks());
    }

    #[test]
    fn who_starts_alone_waits_for_ten_seconds() {
        let mut one = new(1);
        (0..9).for_each(|n| one.unanswered(at(n)));
        assert!(one.asks());
        one.unanswered(at(9));
        assert_eq!(one.standing(), Standing::Active);
    }

    /// What both have become when each has asked the other before it was answered, and whether the
    /// answers fit.
    fn ask_each_other(rules: PairRules) -> ([Standing; 2], [bool; 2]) {
        let (mut one, mut two) = (forced(1, true, rules), forced(2, true, rules));
        let answer_of_two = two.is_asked(one.asker(), at(1));
        let answer_of_one = one.is_asked(two.asker(), at(1));
        let fit =
            [one.answered((2, answer_of_two), at(2)), two.answered((1, answer_of_one), at(2))];
        ([one.standing(), two.standing()], fit)
    }

    #[test]
    fn of_two_that_are_forced_one_is_active() {
        let one_alone = ([Standing::Active, Standing::Standby], [true; 2]);
        assert_eq!(ask_each_other(PairRules::HONEST), one_alone);
        let each_gives_way = PairRules { forced_compare: false }; // IMPALA-12556
        assert_eq!(ask_each_other(each_gives_way), ([Standing::Active; 2], [false; 2]));
    }
}
