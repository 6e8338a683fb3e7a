//! Shared types for protocols: pure state machines in the style of etcd/raft's `Ready`.
//!
//! A protocol maps inputs to effects. It has no access to randomness, clocks, sockets or faults.

pub mod action_check;
mod bug;
mod invariant;

pub use bug::{Bug, Difficulty};
pub use invariant::{Invariant, InvariantKind};

/// Receives a protocol's effects. An [`Outbox`] buffers them; a process can instead execute each
/// one at once, which avoids copies on the write path. A sink cannot call back into the protocol.
pub trait Sink<E> {
    /// Emits an effect.
    fn ask(&mut self, effect: E);
    /// Records a violation of invariant `name` unless `holds`.
    fn invariant(&mut self, name: &'static str, holds: bool);
}

impl<E> Sink<E> for Outbox<E> {
    fn ask(&mut self, effect: E) {
        Outbox::emit(self, effect);
    }

    fn invariant(&mut self, name: &'static str, holds: bool) {
        Outbox::invariant(self, name, holds);
    }
}

/// Buffered effects, in emission order, and violated invariants.
#[derive(Clone, Debug)]
pub struct Outbox<E> {
    /// Actions for the hosting process to perform.
    pub effects: Vec<E>,
    /// Invariants violated because of an injected bug. Recorded as `model/<name>`.
    pub broken: Vec<&'static str>,
}

impl<E> Default for Outbox<E> {
    fn default() -> Outbox<E> {
        Outbox { effects: Vec::new(), broken: Vec::new() }
    }
}

impl<E> Outbox<E> {
    /// Appends an effect.
    #[inline]
    pub fn emit(&mut self, effect: E) {
        self.effects.push(effect);
    }

    /// Reports violations and reverses the effects, so that popping yields them in emission order.
    #[inline]
    pub fn finish_step(&mut self, on_violation: impl FnMut(&'static str)) {
        if !self.broken.is_empty() {
            std::hint::cold_path();
            self.broken.drain(..).for_each(on_violation);
        }
        self.effects.reverse();
    }

    /// Records a violation of invariant `name` unless `holds`.
    #[inline]
    pub fn invariant(&mut self, name: &'static str, holds: bool) {
        if !holds {
            self.broken.push(name);
        }
    }
}

/// Returns `rules` with every bug injected for which `is_enabled` returns `true`.
#[must_use]
pub fn with_injected_bugs<R>(
    mut rules: R,
    bugs: &[Bug<R>],
    is_enabled: impl Fn(&str) -> bool,
) -> R {
    for bug in bugs.iter().filter(|bug| is_enabled(bug.name)) {
        (bug.inject)(&mut rules);
    }
    rules
}
