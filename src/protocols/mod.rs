//! Protocols: pure state machines of the modelled systems.
//!
//! Here: functions from an input to effects, typed by their own messages.
//! Never here: dice, clocks, host names, sockets, faults, a client's retries.
//! Modelled on: etcd/raft's Ready; the upstream classes each file names.

mod bug;
pub mod elector;
pub mod gossip;
pub mod kudu;
pub mod namenode;
pub mod qjm;
pub mod raft;
pub mod rdbms;
pub mod statestore;
pub mod vrrp;
pub mod zab;
pub mod zookeeper;

pub use bug::{Bug, Difficulty};

/// Who hears what a protocol asks for: an [`Outbox`], or a process that does each thing at once.
/// That spares the copies of a protocol through which every write goes; it cannot answer.
pub trait Sink<E> {
    /// One more effect.
    fn ask(&mut self, effect: E);
    /// Records `name` as broken unless it holds.
    fn invariant(&mut self, name: &'static str, holds: bool);
}

impl<E> Sink<E> for Outbox<E> {
    fn ask(&mut self, effect: E) {
        Outbox::ask(self, effect);
    }

    fn invariant(&mut self, name: &'static str, holds: bool) {
        Outbox::invariant(self, name, holds);
    }
}

/// Effects in the order asked for, and invariants that did not hold.
#[derive(Clone, Debug)]
pub struct Outbox<E> {
    /// What the process around the protocol is asked to do.
    pub effects: Vec<E>,
    /// Names of invariants that a planted bug broke; recorded as `model/<name>`.
    pub broken: Vec<&'static str>,
}

impl<E> Default for Outbox<E> {
    fn default() -> Outbox<E> {
        Outbox { effects: Vec::new(), broken: Vec::new() }
    }
}

impl<E> Outbox<E> {
    /// Asks for one more effect.
    #[inline]
    pub fn ask(&mut self, effect: E) {
        self.effects.push(effect);
    }

    /// After a step: tells what broke, and turns the effects over, so that they are popped in the
    /// order asked for.
    #[inline]
    pub fn turn_over(&mut self, broke: impl FnMut(&'static str)) {
        if !self.broken.is_empty() {
            std::hint::cold_path();
            self.broken.drain(..).for_each(broke);
        }
        self.effects.reverse();
    }

    /// Records `name` as broken unless it holds.
    #[inline]
    pub fn invariant(&mut self, name: &'static str, holds: bool) {
        if !holds {
            self.broken.push(name);
        }
    }
}

/// The rules of a room with those of its historic bugs in them that are to be planted.
#[must_use]
pub fn with_planted<R>(mut honest: R, bugs: &[Bug<R>], planted: impl Fn(&str) -> bool) -> R {
    for bug in bugs.iter().filter(|bug| planted(bug.name)) {
        (bug.plant)(&mut honest);
    }
    honest
}
