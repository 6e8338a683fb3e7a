//! Applies a process's effects, immediately or in batches deferred until its CPU work completes.

use std::collections::VecDeque;

use super::core::{Core, Listener};
use super::encoded_event::EncodedEvent;
use super::id::{EventId, FlowId, ProcessId, ResourceId};
use super::network::tcp::address::Claim;
use super::network::tcp::dns::Lifetime;
use super::process::{Conn, Gate, Port, Slot, Tag, Tracepoint};
use super::storage::volume::FileName;
use super::trigger::Crash;

#[derive(Clone, Copy)]
pub(super) enum Effect {
    Send {
        conn: Conn,
        message: Slot,
        bytes: u32,
        gate: Option<Gate>,
    },
    Close {
        conn: Conn,
        abort: bool,
    },
    Listen(Listener),
    Unlisten {
        port: Port,
    },
    Publish {
        name: ProcessId,
        to: ProcessId,
        ttl: Lifetime,
    },
    ClaimAddress {
        address: ProcessId,
        holder: ProcessId,
        claim: Claim,
    },
    Acquire {
        resource: ResourceId,
        tag: Tag,
        shared: bool,
    },
    Release {
        resource: ResourceId,
        shared: bool,
    },
    Sync {
        file: FileName,
        tag: Tag,
    },
    Read {
        bytes: u64,
        tag: Tag,
    },
    Space {
        tag: Tag,
    },
    StartFlow {
        flow: FlowId,
        to: ProcessId,
        bytes: u64,
        rate_cap: Option<u64>,
    },
    StopFlow(FlowId),
    Record(EncodedEvent),
    Invariant(&'static str),
    OpenGate(Gate),
    Tracepoint(Tracepoint),
    Exit(&'static str),
    /// Crashes the process, for a crash point hit earlier in the step.
    Crash(Crash),
    /// Runs the batch's next `Action`.
    Action,
}

/// An effect that owns data, such as records. Returns the crash that it triggers, if any.
pub(super) trait Action: FnOnce(&mut Core, ProcessId) -> Option<Crash> + Send {
    fn clone_box(&self) -> Box<dyn Action>;
}

impl<F: FnOnce(&mut Core, ProcessId) -> Option<Crash> + Clone + Send + 'static> Action for F {
    fn clone_box(&self) -> Box<dyn Action> {
        Box::new(self.clone())
    }
}

impl Clone for Box<dyn Action> {
    fn clone(&self) -> Box<dyn Action> {
        (**self).clone_box()
    }
}

#[derive(Clone, Default)]
struct Batch {
    /// `None` if the slot is free or the process has died.
    process: Option<ProcessId>,
    effects: Vec<Effect>,
    actions: VecDeque<Box<dyn Action>>,
}

/// Batches waiting for work to complete. Slots and their allocations are reused.
#[derive(Clone, Default)]
pub(super) struct DeferredEffects {
    batches: Vec<Batch>,
    free: Vec<u32>,
}

impl DeferredEffects {
    #[inline]
    pub(super) fn open(&mut self, process: ProcessId) -> u32 {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.batches.push(Batch::default());
            u32::try_from(self.batches.len() - 1).expect("batches are limited by events")
        });
        self.batches[slot as usize].process = Some(process);
        slot
    }

    #[inline(always)]
    pub(super) fn push(&mut self, batch: u32, effect: Effect) {
        self.batches[batch as usize].effects.push(effect);
    }

    pub(super) fn push_action(&mut self, batch: u32, action: Box<dyn Action>) {
        self.push(batch, Effect::Action);
        self.batches[batch as usize].actions.push_back(action);
    }

    /// Returns the batch's process, or `None` if it has died.
    #[inline]
    pub(super) fn owner(&self, batch: u32) -> Option<ProcessId> {
        self.batches[batch as usize].process
    }
}

impl Core {
    /// Applies a batch whose work has completed and frees its slot.
    #[inline(always)]
    pub(super) fn apply_deferred(&mut self, slot: u32) {
        let batch = &mut self.deferred.batches[slot as usize];
        // Fast path: most batches are a handler's single lock request.
        if let [Effect::Acquire { resource, tag, shared }] = batch.effects[..]
            && let Some(process) = batch.process.take()
        {
            batch.effects.clear();
            self.deferred.free.push(slot);
            return self.acquire(process, resource, (tag, shared));
        }
        self.apply_deferred_slow(slot);
    }

    #[inline(never)]
    fn apply_deferred_slow(&mut self, slot: u32) {
        let at = slot as usize;
        let Some(process) = self.deferred.batches[at].process.take() else {
            assert!(self.deferred.batches[at].effects.is_empty(), "a dead process has no effects");
            return self.deferred.free.push(slot);
        };
        let (mut done, mut crash) = (0, None::<Crash>);
        while let batch = &mut self.deferred.batches[at]
            && let Some(effect) = batch.effects.get(done)
        {
            if crash.is_some_and(|crash| crash.effects == 0)
                || !self.processes[process.index()].alive
            {
                self.drop_deferred(at, done);
                break;
            }
            let triggered = if let Effect::Action = effect {
                batch.actions.pop_front().expect("each action effect has an action")(self, process)
            } else {
                let effect = *effect;
                self.apply(process, effect)
            };
            crash = crash.map(|crash| Crash { effects: crash.effects - 1, ..crash }).or(triggered);
            done += 1;
        }
        self.deferred.batches[at].effects.clear();
        self.deferred.free.push(slot);
        if let Some(crash) = crash {
            self.crash(process, crash);
        }
    }

    pub(super) fn drop_deferred_of(&mut self, process: ProcessId) {
        for slot in 0..self.deferred.batches.len() {
            if self.deferred.batches[slot].process == Some(process) {
                self.drop_deferred(slot, 0);
            }
        }
    }

    /// Discards a batch's effects from index `done` on.
    #[cold]
    fn drop_deferred(&mut self, slot: usize, done: usize) {
        for effect in &std::mem::take(&mut self.deferred.batches[slot]).effects[done..] {
            if let Effect::Send { message, .. } = *effect {
                self.discard(message);
            }
        }
    }

    /// Applies one effect. Returns the crash that it triggers, if any.
    #[inline(always)]
    pub(super) fn apply(&mut self, process: ProcessId, effect: Effect) -> Option<Crash> {
        match effect {
            Effect::Send { conn, message, bytes, gate } => {
                let gate =
                    gate.map_or(EventId(0), |gate| self.gate_opened_by((process, gate), conn));
                self.send(conn, message, bytes, gate);
            }
            Effect::Close { conn, abort } => {
                self.forget_unread(process, conn);
                self.close(conn, abort);
            }
            Effect::Listen(listener) => {
                let listening = &mut self.processes[process.index()].listening;
                listening.retain(|open| open.port != listener.port);
                listening.push(listener);
            }
            Effect::Unlisten { port } => {
                self.processes[process.index()].listening.retain(|open| open.port != port);
                self.end_steady_period();
            }
            Effect::Publish { name, to, ttl } => self.publish(name, to, ttl),
            Effect::ClaimAddress { address, holder, claim } => {
                self.claim(address, (process, holder), claim)
            }
            Effect::Acquire { resource, tag, shared } => {
                self.acquire(process, resource, (tag, shared));
            }
            Effect::Release { resource, shared } => self.release(process, resource, shared),
            Effect::Sync { file, tag } => self.start_sync(process, &file, tag),
            Effect::Read { bytes, tag } => self.start_read(process, bytes, tag),
            Effect::Space { tag } => self.start_space(process, tag),
            Effect::StartFlow { flow, to, bytes, rate_cap } => {
                self.start_flow(flow, (process, to), bytes, rate_cap);
            }
            Effect::StopFlow(flow) => self.stop_flow(flow),
            Effect::Record(event) => self.record(process, event),
            Effect::Invariant(name) => {
                self.violations.push(super::core::InvariantViolation {
                    at: self.now,
                    process,
                    name,
                });
            }
            Effect::OpenGate(gate) => {
                self.gates.insert((process, gate), self.event);
            }
            Effect::Tracepoint(tracepoint) => return self.hit_tracepoint(process, tracepoint),
            Effect::Crash(crash) => self.crash(process, crash),
            Effect::Exit(reason) => {
                self.end_process(process, super::core::Lifecycle::Exited(reason), false);
            }
            Effect::Action => unreachable!("actions are handled by the batch"),
        }
        None
    }

    #[inline(always)]
    fn acquire(&mut self, process: ProcessId, resource: ResourceId, (tag, shared): (Tag, bool)) {
        let state = &mut self.processes[process.index()].resources[resource.index()];
        if super::limits::WAITERS_MAX <= state.waiting() {
            self.hit_limit("WAITERS_MAX");
        } else if state.acquire(tag, shared, self.now).is_some() {
            self.granted.push((process, resource, tag));
        }
    }
}
