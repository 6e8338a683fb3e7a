//! Disks with a capacity, which the volumes of a host share. Other disks count no space.

use super::space::Space;
use super::volume::FileName;
use crate::engine::cause::EventKind;
use crate::engine::core::Core;
use crate::engine::ctx::Ctx;
use crate::engine::id::{HostId, ProcessId};
use crate::engine::time::SimDuration;
use crate::engine::world::World;
use crate::history::{EventName, HistoryEvent};

/// The event of a write that did not fit. Fields: bytes used and capacity.
pub(crate) const NO_SPACE: &str = "disk/no-space";
/// The event of a disk that has passed one of `ALERT_PERCENTS`. Fields: percentage and capacity.
pub(crate) const NEARLY_FULL: &str = "disk/nearly-full";
const ALERT_PERCENTS: [u64; 2] = [90, 99];

#[derive(Clone, Debug)]
pub(crate) struct Capacity {
    bytes: u64,
    /// Taken by data that is not simulated.
    other_bytes: u64,
    processes: Vec<ProcessId>,
    /// How many of `ALERT_PERCENTS` the disk had passed at the last change.
    alerts: usize,
}

impl Core {
    fn capacity_of(&self, process: ProcessId) -> Option<&Capacity> {
        self.devices[self.processes[process.index()].device as usize].capacity.as_deref()
    }

    fn bytes_of(&self, process: ProcessId) -> u64 {
        self.processes[process.index()].volume.space.map_or(0, |space| space.used)
    }

    fn simulated_bytes(&self, capacity: &Capacity) -> u64 {
        capacity.processes.iter().fold(0, |sum, one| sum.saturating_add(self.bytes_of(*one)))
    }

    fn disk_usage(&self, process: ProcessId) -> Option<(u64, u64)> {
        let capacity = self.capacity_of(process)?;
        let used = self.simulated_bytes(capacity).saturating_add(capacity.other_bytes);
        let is_full = self.processes[process.index()].volume.full;
        Some((if is_full { capacity.bytes } else { used.min(capacity.bytes) }, capacity.bytes))
    }

    /// Tells a volume how much of the disk its neighbours have left.
    #[cold]
    pub(super) fn update_space_limit(&mut self, process: ProcessId) {
        let Some(capacity) = self.capacity_of(process) else { return };
        let neighbours = self.simulated_bytes(capacity) - self.bytes_of(process);
        let limit = capacity.bytes.saturating_sub(capacity.other_bytes).saturating_sub(neighbours);
        // A skipped free-space check would miss what another process writes.
        self.fast_forward_disabled |= neighbours != 0;
        if let Some(space) = &mut self.processes[process.index()].volume.space {
            space.limit = limit;
        }
    }

    /// Records that the last change of a volume nearly filled the disk, or did not fit.
    #[cold]
    pub(super) fn report_shortage(&mut self, process: ProcessId) {
        let Some((used, capacity)) = self.disk_usage(process) else { return };
        let percent = u128::from(used) * 100 / u128::from(capacity.max(1));
        let percent = u64::try_from(percent).unwrap_or(100);
        let alerts = ALERT_PERCENTS.iter().filter(|alert| **alert <= percent).count();
        let disk = &mut self.devices[self.processes[process.index()].device as usize].capacity;
        if disk.as_mut().is_some_and(|disk| std::mem::replace(&mut disk.alerts, alerts) < alerts) {
            let (name, fields) = (EventName::named(NEARLY_FULL), [percent, capacity, 0, 0]);
            self.record(process, HistoryEvent::Noted { name, fields }.into());
        }
        if self.processes[process.index()].volume.space.as_mut().is_some_and(Space::take_shortage) {
            let (name, fields) = (EventName::named(NO_SPACE), [used, capacity, 0, 0]);
            self.record(process, HistoryEvent::Noted { name, fields }.into());
        }
    }
}

impl World {
    /// Gives a host's disk a capacity, of which `other_bytes` hold data that is not simulated. Call
    /// it after the host's processes have been reserved and before they start.
    pub fn limit_disk(&mut self, host: HostId, bytes: u64, other_bytes: u64) {
        let device = self.core.hosts[host.index()].disk;
        let mut processes = self.processes_on(host);
        processes.retain(|process| self.core.processes[process.index()].device == device);
        for process in &processes {
            self.core.processes[process.index()].volume.space = Some(Space::default());
        }
        let capacity = Capacity { bytes, other_bytes, processes, alerts: 0 };
        self.core.devices[device as usize].capacity = Some(Box::new(capacity));
        self.core.longest_lease = SimDuration::MAX; // the disk can fill at any time
    }

    /// Changes the capacity of a process's disk. Returns `false` if it has none.
    pub fn resize_disk(&mut self, process: ProcessId, bytes: u64) -> bool {
        self.intervene(process, EventKind::Admin);
        let device = self.core.processes[process.index()].device as usize;
        let Some(capacity) = &mut self.core.devices[device].capacity else { return false };
        capacity.bytes = bytes;
        for process in &capacity.processes {
            let space = &mut self.core.processes[process.index()].volume.space;
            space.iter_mut().for_each(Space::end_shortage);
        }
        true
    }

    /// The used bytes and the capacity of a process's disk, or `None` if it has no capacity.
    pub fn disk_usage(&self, process: ProcessId) -> Option<(u64, u64)> {
        self.core.disk_usage(process)
    }
}

impl Ctx<'_> {
    /// The free bytes of this process's disk, or `None` if it has no capacity.
    pub fn free_space(&self) -> Option<u64> {
        self.core.disk_usage(self.me()).map(|(used, capacity)| capacity - used)
    }

    /// The size of this process's disk in bytes, or `None` if it has no capacity.
    pub fn disk_capacity(&self) -> Option<u64> {
        self.core.disk_usage(self.me()).map(|(_, capacity)| capacity)
    }

    /// Whether the disk has a capacity and fewer than `bytes` of it are free.
    pub fn lacks_space(&self, bytes: u64) -> bool {
        self.free_space().is_some_and(|free| free < bytes)
    }

    /// The space that a file takes. Always 0 on a disk without a capacity.
    pub fn space_of(&self, file: FileName) -> u64 {
        self.core.processes[self.me().index()].volume.space_of(file)
    }

    /// Frees part of a file's space and keeps its records. This is for a file that stands for many
    /// real ones, some of which have been deleted.
    pub fn release_space(&mut self, file: FileName, bytes: u64) {
        let me = self.me();
        self.core.processes[me.index()].volume.release_space(file, bytes);
    }
}
