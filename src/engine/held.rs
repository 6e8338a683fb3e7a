//! Held: the effects behind a step's work, which happen when it is done.
//!
//! Here: batches of effects and their release.
//! Never here: when work is done (that is `ctx`, from the host's cores).
//! Modelled on: -

use std::collections::VecDeque;

use super::core::{Core, Listener};
use super::id::{EventId, FlowId, ProcessId, ResourceId};
use super::note::Note;
use super::process::{Conn, Gate, Mark, Port, Slot, Tag};
use super::tcp::address::Claim;
use super::tcp::name::Lifetime;
use super::trigger::Crash;
use super::volume::FileName;

/// An effect as data.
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
        life: Lifetime,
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
    Note(Note),
    Invariant(&'static str),
    OpenGate(Gate),
    Mark(Mark),
    Exit(&'static str),
    /// A crash point that the step passed before: it dies here.
    Crash(Crash),
    /// The next of its batch's deeds.
    Deed,
}

/// An effect that owns what it carries, such as records; it returns what kills its process.
pub(super) trait Deed: FnOnce(&mut Core, ProcessId) -> Option<Crash> + Send {
    fn clone_box(&self) -> Box<dyn Deed>;
}

impl<F: FnOnce(&mut Core, ProcessId) -> Option<Crash> + Clone + Send + 'static> Deed for F {
    fn clone_box(&self) -> Box<dyn Deed> {
        Box::new(self.clone())
    }
}

impl Clone for Box<dyn Deed> {
    fn clone(&self) -> Box<dyn Deed> {
        (**self).clone_box()
    }
}

#[derive(Clone, Default)]
struct Batch {
    /// `None`: it is free, or its process died.
    process: Option<ProcessId>,
    effects: Vec<Effect>,
    deeds: VecDeque<Box<dyn Deed>>,
}

/// The batches that wait for their work; slots are used again, with their room.
#[derive(Clone, Default)]
pub(super) struct Held {
    batches: Vec<Batch>,
    free: Vec<u32>,
}

impl Held {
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

    pub(super) fn push_deed(&mut self, batch: u32, deed: Box<dyn Deed>) {
        self.push(batch, Effect::Deed);
        self.batches[batch as usize].deeds.push_back(deed);
    }

    /// Whose batch it is; `None`: its process died.
    #[inline]
    pub(super) fn owner(&self, batch: u32) -> Option<ProcessId> {
        self.batches[batch as usize].process
    }
}

impl Core {
    /// The work is done: what was asked for behind it happens. The owner's effects begin an event.
    #[inline(always)]
    pub(super) fn release_held(&mut self, slot: u32) {
        let batch = &mut self.held.batches[slot as usize];
        // Most work is a handler's, before it asks for a lock.
        if let [Effect::Acquire { resource, tag, shared }] = batch.effects[..]
            && let Some(process) = batch.process.take()
        {
            batch.effects.clear();
            self.held.free.push(slot);
            return self.acquire(process, resource, (tag, shared));
        }
        self.release_all_held(slot);
    }

    #[inline(never)]
    fn release_all_held(&mut self, slot: u32) {
        let at = slot as usize;
        let Some(process) = self.held.batches[at].process.take() else {
            assert!(self.held.batches[at].effects.is_empty(), "the dead ask for nothing");
            return self.held.free.push(slot);
        };
        let (mut done, mut crash) = (0, None::<Crash>);
        while let batch = &mut self.held.batches[at]
            && let Some(effect) = batch.effects.get(done)
        {
            if crash.is_some_and(|crash| crash.effects == 0)
                || !self.processes[process.index()].alive
            {
                self.drop_held(at, done);
                break;
            }
            let lit = if let Effect::Deed = effect {
                batch.deeds.pop_front().expect("one for each")(self, process)
            } else {
                let effect = *effect;
                self.apply(process, effect)
            };
            crash = crash.map(|crash| Crash { effects: crash.effects - 1, ..crash }).or(lit);
            done += 1;
        }
        self.held.batches[at].effects.clear();
        self.held.free.push(slot);
        if let Some(crash) = crash {
            self.crash(process, crash);
        }
    }

    pub(super) fn forget_held(&mut self, process: ProcessId) {
        for slot in 0..self.held.batches.len() {
            if self.held.batches[slot].process == Some(process) {
                self.drop_held(slot, 0);
            }
        }
    }

    /// No more than the first effects of a batch have happened, or will.
    #[cold]
    fn drop_held(&mut self, slot: usize, done: usize) {
        for effect in &std::mem::take(&mut self.held.batches[slot]).effects[done..] {
            if let Effect::Send { message, .. } = *effect {
                self.discard(message);
            }
        }
    }

    /// Carries one effect of a process out; returns what kills it in this step.
    #[inline(always)]
    pub(super) fn apply(&mut self, process: ProcessId, effect: Effect) -> Option<Crash> {
        match effect {
            Effect::Send { conn, message, bytes, gate } => {
                let gate = gate.map_or(EventId(0), |gate| self.opened((process, gate), conn));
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
            }
            Effect::Publish { name, to, life } => self.publish(name, to, life),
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
            Effect::Note(note) => self.note(process, note),
            Effect::Invariant(name) => {
                self.broken.push(super::core::Broken { at: self.now, process, name });
            }
            Effect::OpenGate(gate) => {
                self.gates.insert((process, gate), self.event);
            }
            Effect::Mark(mark) => return self.pass_mark(process, mark),
            Effect::Crash(crash) => self.crash(process, crash),
            Effect::Exit(reason) => {
                self.end_process(process, super::core::Life::Exited(reason), false);
            }
            Effect::Deed => unreachable!("its batch has it"),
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
