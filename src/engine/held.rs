//! Held: the effects behind a step's work, which happen when it is done.
//!
//! Here: batches of effects and their release.
//! Never here: when work is done (that is `ctx`, from the host's cores).
//! Modelled on: -

use super::core::{Core, Listener};
use super::id::{EventId, FlowId, ProcessId, ResourceId};
use super::note::Note;
use super::process::{Conn, Gate, Mark, Port, Slot, Tag};
use super::tcp::address::Claim;
use super::tcp::ipvs::VirtualServer;
use super::tcp::name::Lifetime;
use super::trigger::Crash;
use super::volume::{AnyFile, FileName};

/// An effect as data.
pub(super) enum Effect {
    Send {
        conn: Conn,
        message: Slot,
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
    Balance(VirtualServer),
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
    Replace {
        file: FileName,
        data: Box<dyn AnyFile>,
        bytes: u64,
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
    Volume(Box<dyn VolumeChange>),
}

/// A change of the volume that is no disk operation of its own: append, overwrite, truncate,
/// rename.
pub(super) trait VolumeChange: Send {
    fn clone_box(&self) -> Box<dyn VolumeChange>;
    fn apply(self: Box<Self>, volume: &mut super::volume::Volume);
}

impl<F: Fn(&mut super::volume::Volume) + Clone + Send + 'static> VolumeChange for F {
    fn clone_box(&self) -> Box<dyn VolumeChange> {
        Box::new(self.clone())
    }
    fn apply(self: Box<Self>, volume: &mut super::volume::Volume) {
        self(volume);
    }
}

impl Clone for Effect {
    fn clone(&self) -> Effect {
        match self {
            Effect::Send { conn, message, gate } => {
                Effect::Send { conn: *conn, message: *message, gate: *gate }
            }
            Effect::Close { conn, abort } => Effect::Close { conn: *conn, abort: *abort },
            Effect::Listen(listener) => Effect::Listen(*listener),
            Effect::Unlisten { port } => Effect::Unlisten { port: *port },
            Effect::Publish { name, to, life } => {
                Effect::Publish { name: *name, to: *to, life: *life }
            }
            Effect::ClaimAddress { address, holder, claim } => {
                Effect::ClaimAddress { address: *address, holder: *holder, claim: *claim }
            }
            Effect::Balance(new) => Effect::Balance(new.clone()),
            Effect::Acquire { resource, tag, shared } => {
                Effect::Acquire { resource: *resource, tag: *tag, shared: *shared }
            }
            Effect::Release { resource, shared } => {
                Effect::Release { resource: *resource, shared: *shared }
            }
            Effect::Sync { file, tag } => Effect::Sync { file: *file, tag: *tag },
            Effect::Replace { file, data, bytes, tag } => {
                Effect::Replace { file: *file, data: data.clone_box(), bytes: *bytes, tag: *tag }
            }
            Effect::Read { bytes, tag } => Effect::Read { bytes: *bytes, tag: *tag },
            Effect::Space { tag } => Effect::Space { tag: *tag },
            Effect::StartFlow { flow, to, bytes, rate_cap } => {
                Effect::StartFlow { flow: *flow, to: *to, bytes: *bytes, rate_cap: *rate_cap }
            }
            Effect::StopFlow(flow) => Effect::StopFlow(*flow),
            Effect::Note(note) => Effect::Note(*note),
            Effect::Invariant(name) => Effect::Invariant(name),
            Effect::OpenGate(gate) => Effect::OpenGate(*gate),
            Effect::Mark(mark) => Effect::Mark(*mark),
            Effect::Exit(reason) => Effect::Exit(reason),
            Effect::Crash(crash) => Effect::Crash(*crash),
            Effect::Volume(change) => Effect::Volume(change.clone_box()),
        }
    }
}

#[derive(Clone, Default)]
struct Batch {
    /// `None`: it is free, or its process died.
    process: Option<ProcessId>,
    effects: Vec<Effect>,
}

/// The batches that wait for their work; slots are used again, with their room.
#[derive(Clone, Default)]
pub(super) struct Held {
    batches: Vec<Batch>,
    free: Vec<u32>,
}

impl Held {
    pub(super) fn open(&mut self, process: ProcessId) -> u32 {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.batches.push(Batch::default());
            u32::try_from(self.batches.len() - 1).expect("batches are limited by events")
        });
        self.batches[slot as usize].process = Some(process);
        slot
    }

    #[inline]
    pub(super) fn push(&mut self, batch: u32, effect: Effect) {
        self.batches[batch as usize].effects.push(effect);
    }

    /// Whose batch it is; `None`: its process died.
    pub(super) fn owner(&self, batch: u32) -> Option<ProcessId> {
        self.batches[batch as usize].process
    }
}

impl Core {
    /// The work is done: what was asked for behind it happens. The owner's effects begin an event.
    pub(super) fn release_held(&mut self, slot: u32) {
        let Batch { process, mut effects } = std::mem::take(&mut self.held.batches[slot as usize]);
        let mut crash: Option<Crash> = None;
        for effect in effects.drain(..) {
            let burnt = crash.is_some_and(|crash| crash.effects == 0);
            let Some(process) = process.filter(|one| !burnt && self.processes[one.index()].alive)
            else {
                if let Effect::Send { message, .. } = effect {
                    self.discard(message);
                }
                continue;
            };
            let lit = self.apply(process, effect);
            crash = crash.map(|crash| Crash { effects: crash.effects - 1, ..crash }).or(lit);
        }
        self.held.batches[slot as usize].effects = effects;
        self.held.free.push(slot);
        if let Some((process, crash)) = process.zip(crash) {
            self.crash(process, crash);
        }
    }

    pub(super) fn forget_held(&mut self, process: ProcessId) {
        for slot in 0..self.held.batches.len() {
            let batch = &mut self.held.batches[slot];
            if batch.process.take_if(|owner| *owner == process).is_none() {
                continue;
            }
            for effect in std::mem::take(&mut batch.effects) {
                if let Effect::Send { message, .. } = effect {
                    self.discard(message);
                }
            }
        }
    }

    /// Carries one effect of a process out; returns what kills it in this step.
    #[inline(always)]
    pub(super) fn apply(&mut self, process: ProcessId, effect: Effect) -> Option<Crash> {
        match effect {
            Effect::Send { conn, message, gate } => {
                let gate = gate.map_or(EventId(0), |gate| self.opened((process, gate), conn));
                self.send(conn, message, gate);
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
            Effect::Balance(new) => self.balance(process, new),
            Effect::Acquire { resource, tag, shared } => {
                self.acquire(process, resource, (tag, shared));
            }
            Effect::Release { resource, shared } => self.release(process, resource, shared),
            Effect::Sync { file, tag } => self.start_sync(process, file, tag),
            Effect::Replace { file, data, bytes, tag } => {
                self.start_replace(process, file, (data, bytes), tag);
                return self.pass_disk_write(process);
            }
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
            Effect::Volume(change) => {
                change.apply(self.volume(process));
                return self.pass_disk_write(process);
            }
        }
        None
    }

    pub(super) fn acquire(&mut self, process: ProcessId, resource: ResourceId, how: (Tag, bool)) {
        let (tag, shared) = how;
        let state = &mut self.processes[process.index()].resources[resource.index()];
        if super::limits::WAITERS_MAX <= state.waiting() {
            self.limit_hit.get_or_insert("WAITERS_MAX");
            return;
        }
        if state.acquire(tag, shared, self.now).is_some() {
            self.granted.push_back((process, resource, tag));
        }
    }
}
