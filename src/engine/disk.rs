//! Disk: devices, and when an operation on them ends.
//!
//! Here: one queue per device that the volumes on it share; sync, replace, bulk reads; stalls,
//! lies.
//! Never here: what a file holds (that is `volume`).
//! Modelled on: a single-spindle FIFO; `fsync` of ext4 on one device.

use super::core::Core;
use super::dice::{Address, Noise, Purpose};
use super::distributions::Latency;
use super::event::Event;
use super::event_list::Handle;
use super::host::Pace;
use super::id::{HostId, ProcessId};
use super::process::{DiskOutcome, Tag};
use super::time::{SimDuration, SimTime};
use super::trigger::Crash;
use super::volume::{AnyFile, Clock, Coverage, FileName, Volume};

/// How fast a device is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskOptions {
    /// Of one sync.
    pub sync: Latency,
    /// Sequential reads and writes; 0: no limit.
    pub bytes_s: u64,
}

impl Default for DiskOptions {
    /// A data-centre SSD: 0.3 ms and an excess of 0.2 ms for a sync, 400 MB/s. An assumption: no
    /// citable percentiles exist (docs/systems/README.md).
    fn default() -> DiskOptions {
        let us = SimDuration::from_micros;
        DiskOptions { sync: Latency::Excess { min: us(300), mean: us(200) }, bytes_s: 400_000_000 }
    }
}

#[derive(Clone)]
pub(super) struct Device {
    pub(super) host: HostId,
    options: DiskOptions,
    noise: Noise,
    /// Syncs that have been drawn.
    syncs: u64,
    /// How long the next one takes: drawn before anybody waits for it.
    sync_next: SimDuration,
    free_at: SimTime,
    /// Answers nothing since then.
    stalled: Option<SimTime>,
    /// Says that it synced and did not.
    pub(super) lies: bool,
    pub(super) pace: Pace,
    /// While it is stalled: what it was asked for and has not answered, in order.
    waiting: Vec<u32>,
}

/// It owns nothing, so that it is made in its place.
#[derive(Clone, Copy)]
pub(super) struct Operation {
    process: ProcessId,
    device: u32,
    tag: Tag,
    bytes: u64,
    syncs: bool,
    kind: OperationKind,
    /// When it ends, once the device has taken it.
    due: Option<(SimTime, Handle)>,
}

#[derive(Clone, Copy)]
enum OperationKind {
    Sync(Coverage),
    /// What it will hold lies among the replacements.
    Replace {
        file: FileName,
    },
    Read,
    /// `statfs`.
    Space,
}

const DEVICE: Purpose = Purpose::named("engine/device");

impl Device {
    pub(super) fn new(host: HostId, options: DiskOptions, address: Address) -> Device {
        let mut device = Device {
            host,
            options,
            noise: Noise::default(),
            syncs: 1,
            sync_next: SimDuration::ZERO,
            free_at: SimTime::START,
            stalled: None,
            lies: false,
            pace: Pace::default(),
            waiting: Vec::new(),
        };
        device.rekey(address);
        device
    }

    pub(super) fn rekey(&mut self, address: Address) {
        self.noise = Noise::of(address, DEVICE, 0);
        self.draw();
    }

    #[inline(always)]
    fn draw(&mut self) {
        self.sync_next = self.options.sync.of(self.noise.at(self.syncs).first());
    }
}

impl Core {
    pub(super) fn start_sync(&mut self, process: ProcessId, file: &FileName, tag: Tag) {
        let state = &mut self.processes[process.index()];
        let covered = state.volume.coverage(file);
        let kind = OperationKind::Sync(covered);
        let (device, bytes) = (state.device, covered.bytes);
        self.start(Operation { process, device, tag, bytes, syncs: true, kind, due: None });
    }

    pub(super) fn start_replace(
        &mut self,
        process: ProcessId,
        file: FileName,
        content: (Box<dyn AnyFile>, u64),
        tag: Tag,
    ) {
        let device = self.processes[process.index()].device;
        let (data, bytes) = content;
        let kind = OperationKind::Replace { file };
        let operation = Operation { process, device, tag, bytes, syncs: true, kind, due: None };
        let slot = self.start(operation);
        self.replacements.insert(slot, data);
    }

    pub(super) fn start_read(&mut self, process: ProcessId, bytes: u64, tag: Tag) {
        let device = self.processes[process.index()].device;
        let kind = OperationKind::Read;
        self.start(Operation { process, device, tag, bytes, syncs: false, kind, due: None });
    }

    /// Whether the volume has room: the file system knows without asking the device.
    pub(super) fn start_space(&mut self, process: ProcessId, tag: Tag) {
        let device = self.processes[process.index()].device;
        let kind = OperationKind::Space;
        self.start(Operation { process, device, tag, bytes: 0, syncs: false, kind, due: None });
    }

    /// Whether it is no more than a look at the file system.
    #[inline]
    pub(super) fn only_looks(&self, slot: u32) -> bool {
        let operation = self.operations[slot as usize].as_ref();
        operation.is_some_and(|operation| matches!(operation.kind, OperationKind::Space))
    }

    /// Whose operation it is; `None`: its process died.
    #[inline]
    pub(super) fn operator(&self, slot: u32) -> Option<ProcessId> {
        self.operations[slot as usize].as_ref().map(|operation| operation.process)
    }

    #[inline(always)] // the operation is made in its place
    fn start(&mut self, operation: Operation) -> u32 {
        let slot = self.operations_free.pop().unwrap_or_else(|| self.one_more_operation());
        let (device, looks) =
            (operation.device as usize, matches!(operation.kind, OperationKind::Space));
        self.operations[slot as usize] = Some(operation);
        if looks {
            self.schedule(self.now, Event::Disk { operation: slot });
        } else if self.devices[device].stalled.is_some() {
            self.devices[device].waiting.push(slot);
        } else {
            self.run_operation(slot);
        }
        slot
    }

    #[cold]
    fn one_more_operation(&mut self) -> u32 {
        self.operations.push(None);
        u32::try_from(self.operations.len() - 1).expect("operations are limited")
    }

    fn run_operation(&mut self, slot: u32) {
        let Some(operation) = &self.operations[slot as usize] else { return };
        let device = &mut self.devices[operation.device as usize];
        let bytes_s = device.options.bytes_s;
        let mut span = SimDuration::ZERO;
        if bytes_s != 0 {
            span = SimDuration::from_secs(1).scaled(operation.bytes, bytes_s);
        }
        if operation.syncs {
            span += device.sync_next;
            device.syncs += 1;
            device.draw();
        }
        let from = device.free_at.max(self.now);
        device.free_at = from + device.pace.stretch(from, span);
        let at = device.free_at;
        self.end_operation_at(at, slot);
    }

    #[inline(always)]
    fn end_operation_at(&mut self, at: SimTime, slot: u32) {
        let handle = self.schedule_in_place(at, || Event::Disk { operation: slot });
        if let Some(operation) = &mut self.operations[slot as usize] {
            operation.due = Some((at, handle));
        }
    }

    /// An operation ends. `None`: its process died meanwhile.
    #[inline]
    pub(super) fn on_disk(&mut self, slot: u32) -> Option<(ProcessId, Tag, DiskOutcome)> {
        self.operations_free.push(slot);
        let operation = self.operations[slot as usize].take()?;
        let lies = self.devices[operation.device as usize].lies;
        let done = match operation.kind {
            OperationKind::Sync(covered) => {
                self.processes[operation.process.index()].volume.end_sync(covered, lies)
            }
            OperationKind::Replace { file } => {
                let data = self.replacements.remove(&slot).expect("it was kept for this");
                self.volume(operation.process).end_replace(file, (data, operation.bytes), lies)
            }
            OperationKind::Space => !self.volume(operation.process).full,
            OperationKind::Read => true,
        };
        let outcome = if done { DiskOutcome::Done } else { DiskOutcome::Failed };
        Some((operation.process, operation.tag, outcome))
    }

    /// The process is gone; the kernel finishes nothing that matters to it.
    pub(super) fn forget_operations(&mut self, process: ProcessId) {
        self.processes[process.index()].volume.forget_failures();
        for operation in &mut self.operations {
            if operation.as_ref().is_some_and(|operation| operation.process == process) {
                *operation = None;
            }
        }
        self.replacements.retain(|slot, _| self.operations[*slot as usize].is_some());
    }

    /// What is no disk operation of its own: append, overwrite, truncate, rename. Returns what
    /// kills the process for it.
    #[inline]
    pub(super) fn change_volume(
        &mut self,
        process: ProcessId,
        change: impl FnOnce(&mut Volume),
    ) -> Option<Crash> {
        change(self.volume(process));
        self.pass_disk_write(process)
    }

    /// The volume of a process, before it changes.
    #[inline]
    pub(super) fn volume(&mut self, process: ProcessId) -> &mut Volume {
        let state = &mut self.processes[process.index()];
        let stalled = self.devices[state.device as usize].stalled;
        state.volume.clock = Clock { now: self.now, reached: stalled.unwrap_or(self.now) };
        &mut state.volume
    }

    /// A stalled device ends nothing, not even what it had begun; it goes on where it was.
    pub(super) fn set_stalled(&mut self, device: u32, stalled: bool) {
        if stalled == self.devices[device as usize].stalled.is_some() {
            return;
        }
        if stalled {
            self.devices[device as usize].stalled = Some(self.now);
            let mut begun: Vec<(SimTime, Handle, u32)> = Vec::new();
            for (slot, operation) in self.operations.iter().enumerate() {
                if let Some(Operation { device: at, due: Some((due, handle)), .. }) = operation
                    && *at == device
                {
                    begun.push((*due, *handle, u32::try_from(slot).expect("slots are u32")));
                }
            }
            begun.sort_unstable_by_key(|(due, _, slot)| (*due, *slot));
            for (_, handle, slot) in begun {
                self.list.cancel(handle);
                self.devices[device as usize].waiting.push(slot);
            }
            return;
        }
        let state = &mut self.devices[device as usize];
        let Some(since) = state.stalled.take() else { return };
        let lost = self.now.since(since);
        state.free_at = state.free_at.max(since) + lost;
        for slot in std::mem::take(&mut state.waiting) {
            match &self.operations[slot as usize] {
                Some(Operation { due: Some((due, _)), .. }) => {
                    let due = *due + lost;
                    self.end_operation_at(due, slot);
                }
                Some(_) => self.run_operation(slot),
                // A slot whose process died is freed here: no event names it.
                None => self.operations_free.push(slot),
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Ctx;
    use crate::engine::net::LinkClasses;
    use crate::engine::note::Note;
    use crate::engine::process::{Input, Process};
    use crate::engine::world::{HostOptions, ProcessOptions, World};

    /// Reads 400 MB twice: a second each.
    #[derive(Clone)]
    struct Reader;

    impl Process for Reader {
        fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
            if input == Input::Started {
                ctx.read(400_000_000, Tag::new(1));
                ctx.read(400_000_000, Tag::new(2));
            } else if let Input::Disk(tag, DiskOutcome::Done) = input {
                ctx.note(Note { kind: 99, fields: [tag.kind.into(), 0, 0, 0, 0] });
            }
        }
    }

    #[test]
    fn a_stall_holds_what_the_device_had_begun_and_it_goes_on_where_it_was() {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let host = world.add_host("h1", rack, HostOptions::default());
        let reader = world.add_process("reader", host, ProcessOptions::default(), Box::new(Reader));
        let at = |ms| SimTime::START + SimDuration::from_millis(ms);
        world.advance(at(400));
        world.stall_disk(reader, true);
        world.advance(at(10_400));
        world.stall_disk(reader, false);
        world.advance(at(60_000));
        let ended: Vec<_> =
            world.drain_notes().map(|note| (note.at, note.note.fields[0])).collect();
        assert_eq!(ended, [(at(11_000), 1), (at(12_000), 2)]);
    }
}
