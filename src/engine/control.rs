//! Control: what those outside the world may do to it: faults, heals, commands, triggers.
//!
//! Here: operations on processes, hosts, links, disks and clocks, each an event of its own.
//! Never here: when they happen and why (that is `faults` and the runner).
//! Modelled on: kill(1), a hypervisor's pause, netfilter, a rack's power switch.

use super::cause::{Healed, What};
use super::core::{Delivery, Life, Parked};
use super::event::Event;
use super::host::Pace;
use super::id::{HostId, ProcessId};
use super::impair::Impairment;
use super::intercept::Interception;
use super::net::{Between, CutId};
use super::process::{Input, Interface};
use super::time::{SimDuration, SimTime};
use super::trigger::MarkTrigger;
use super::volume::{FileName, Record, Volume, single};
use super::world::World;

/// A copy of a process's files.
#[derive(Clone)]
pub struct DiskImage(Volume);

impl std::fmt::Debug for DiskImage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("DiskImage").finish_non_exhaustive()
    }
}

impl World {
    fn fault_at(&mut self, process: ProcessId) {
        self.intervene(process, What::Fault);
    }

    fn fault_on(&mut self, host: HostId) {
        let first = self.processes_on(host).first().copied().unwrap_or_default();
        self.intervene(first, What::Fault);
    }

    /// SIGKILL; its sockets end when its memory is freed. `false`: it was not alive.
    pub fn kill(&mut self, process: ProcessId) -> bool {
        let alive = self.is_alive(process);
        if alive {
            self.fault_at(process);
            self.core.kill_process(process);
        }
        alive
    }

    /// An operator takes it down: no supervisor starts it again. `false`: it was not alive.
    pub fn take_down(&mut self, process: ProcessId) -> bool {
        self.core.processes[process.index()].kept_down = self.is_alive(process);
        self.kill(process)
    }

    /// SIGSTOP: its kernel still accepts and buffers. `false`: it was not alive.
    pub fn stop(&mut self, process: ProcessId) -> bool {
        let alive = self.is_alive(process);
        if alive && !self.core.processes[process.index()].stopped {
            self.fault_at(process);
            self.core.processes[process.index()].stopped = true;
            self.core.refresh_waits(process);
            self.core.turn(process, Life::Stopped);
        }
        alive
    }

    /// SIGCONT: what waited goes on, in order; but a poll that the signal interrupts (on Linux even
    /// without a handler) finds its time over before it looks at its sockets: due timers go first.
    pub fn resume(&mut self, process: ProcessId) {
        self.fault_at(process);
        let state = &mut self.core.processes[process.index()];
        if std::mem::replace(&mut state.stopped, state.dying) && !state.dying {
            self.core.refresh_waits(process);
            let state = &mut self.core.processes[process.index()];
            let parked = std::mem::take(&mut state.parked);
            let is_timer =
                |waiting: &Parked| matches!(waiting.delivery, Delivery::Input(Input::Timer(_)));
            let (timers, others): (Vec<_>, Vec<_>) = parked.into_iter().partition(is_timer);
            state.parked = timers.into_iter().chain(others).collect();
            if self.core.is_running(process) {
                self.core.turn(process, Life::Resumed);
            }
            self.core.unpark(process);
        }
    }

    /// Starts a process that is not running, now.
    pub fn start(&mut self, process: ProcessId) {
        self.fault_at(process);
        self.core.schedule(self.core.now, Event::Start { process });
    }

    /// A paused virtual machine: nothing of it runs, packets wait for it; its clocks go on.
    pub fn freeze(&mut self, host: HostId) {
        if self.core.net.hosts[host.index()].frozen {
            return;
        }
        self.fault_on(host);
        self.core.net.disturb(host, |net| &mut net.frozen, true);
        self.turn_all(host, Life::Stopped);
        self.core.lose_acknowledgements();
        self.core.flows_path_changed();
    }

    /// The virtual machine goes on.
    pub fn thaw(&mut self, host: HostId) {
        self.fault_on(host);
        self.core.net.disturb(host, |net| &mut net.frozen, false);
        self.turn_all(host, Life::Resumed);
        for process in self.processes_on(host) {
            self.core.unpark(process);
        }
        self.core.causes.healed(self.core.event, Healed::Host(host));
        self.core.thawed(host);
        self.heal_paths();
    }

    fn turn_all(&mut self, host: HostId, life: Life) {
        for process in self.processes_on(host) {
            self.core.refresh_waits(process);
            // Who is stopped by a signal stays so, whatever its host does.
            if self.is_alive(process) && !self.core.processes[process.index()].stopped {
                self.core.turn(process, life);
            }
        }
    }

    /// Power loss: processes end without a word, disks keep what was synced. A host that was about
    /// to boot does not.
    pub fn power_off(&mut self, host: HostId) {
        self.fault_on(host);
        self.core.lose_power(host);
    }

    /// Power is back: after `boot` the kernel runs and starts what had run (if `start`).
    pub fn power_on(&mut self, host: HostId, boot: SimDuration, start: bool) {
        self.fault_on(host);
        if !start {
            self.core.hosts[host.index()].was_running.clear();
        }
        self.core.schedule(self.core.now + boot, Event::Boot { host });
    }

    /// If its host is down, it does not come up with it, unless somebody starts it before.
    pub fn leave_out_of_boot(&mut self, process: ProcessId) {
        let host = self.host_of(process);
        self.core.hosts[host.index()].was_running.retain(|other| *other != process);
    }

    /// All packets from and to the host are dropped, or no longer.
    pub fn silence(&mut self, host: HostId, silent: bool) {
        self.fault_on(host);
        self.core.net.disturb(host, |net| &mut net.silent, silent);
        if silent {
            self.core.lose_acknowledgements();
        } else {
            self.core.causes.healed(self.core.event, Healed::Host(host));
        }
        self.heal_paths();
    }

    /// The host gets another address: what is connected with it hears nothing more, and whoever
    /// connects to it asks the old one.
    pub fn move_address(&mut self, host: HostId) {
        self.fault_on(host);
        let net = &mut self.core.net.hosts[host.index()];
        (net.misnamed, net.moves) = (true, net.moves + 1);
        self.core.net.count_disturbances();
        self.core.leave_behind(host);
        self.core.lose_acknowledgements();
    }

    /// Everybody has heard of the host's new address.
    pub fn know_address(&mut self, host: HostId) {
        self.fault_on(host);
        self.core.net.hosts[host.index()].misnamed = false;
    }

    /// Drops packets from one set of hosts to another, or between them.
    pub fn cut(&mut self, from: &[HostId], to: &[HostId], both: bool) -> CutId {
        self.fault_on(from.first().copied().unwrap_or_default());
        let cut = self.core.net.cut(Between::new(from, to, both));
        self.core.lose_acknowledgements();
        self.core.flows_path_changed();
        cut
    }

    /// Packets between some hosts suffer from now on; until when, if that is known.
    pub fn impair(
        &mut self,
        between: Between<HostId>,
        by: Impairment,
        until: Option<SimTime>,
    ) -> CutId {
        self.fault_on(HostId(0));
        let cut = self.core.net.impair(between, by, until.unwrap_or(SimTime::NEVER));
        self.core.flows_path_changed();
        cut
    }

    /// Heals a cut or an impairment.
    pub fn heal(&mut self, cut: CutId) {
        self.fault_on(HostId(0));
        if let Some(parted) = self.core.net.parted_by(cut) {
            self.core.causes.healed(self.core.event, Healed::Cut(parted.clone()));
        }
        if self.core.net.heal(cut) {
            self.heal_paths();
        }
    }

    fn heal_paths(&mut self) {
        self.core.path_changed();
        self.core.flows_path_changed();
    }

    /// The process's device stalls or goes on.
    pub fn stall_disk(&mut self, process: ProcessId, stalled: bool) {
        self.fault_at(process);
        let device = self.core.processes[process.index()].device;
        self.core.set_stalled(device, stalled);
    }

    /// The process's device says that it synced and does not, or is honest again.
    pub fn lying_disk(&mut self, process: ProcessId, lies: bool) {
        self.fault_at(process);
        let device = self.core.processes[process.index()].device;
        self.core.devices[device as usize].lies = lies;
    }

    /// What the process's device is asked for from now on goes at this pace.
    pub fn slow_disk(&mut self, process: ProcessId, pace: Pace) {
        self.fault_at(process);
        let device = self.core.processes[process.index()].device;
        self.core.devices[device as usize].pace = pace;
    }

    /// Work that begins on a host from now on goes at this pace.
    pub fn slow_cores(&mut self, host: HostId, pace: Pace) {
        self.fault_on(host);
        self.core.hosts[host.index()].cores.pace = pace;
    }

    /// Users on a host call so many times as often, from their next call on: [`Ctx::think_time`].
    ///
    /// [`Ctx::think_time`]: super::Ctx::think_time
    pub fn hurry_users(&mut self, host: HostId, times: u32) {
        assert!(0 < times, "the load multiplier must be at least 1");
        self.fault_on(host);
        self.core.hosts[host.index()].demand = times;
    }

    /// The process's volume is full, or has room again.
    pub fn fill_disk(&mut self, process: ProcessId, full: bool) {
        self.fault_at(process);
        self.core.processes[process.index()].volume.full = full;
    }

    /// Files of the process are gone: those of a kind, or all.
    pub fn wipe_disk(&mut self, process: ProcessId, kind: Option<&str>) {
        self.fault_at(process);
        self.core.processes[process.index()].volume.wipe(kind);
    }

    /// The last records of the log that a process wrote last can no longer be read. `false`: it has
    /// written none.
    pub fn corrupt_disk(&mut self, process: ProcessId, records: u32) -> bool {
        self.fault_at(process);
        self.core.processes[process.index()].volume.corrupt(records as usize)
    }

    /// An operator puts a file on a process's disk, be it running or not.
    pub fn write_file<R: Record>(&mut self, process: ProcessId, file: FileName, record: R) {
        self.intervene(process, What::Admin);
        self.core.processes[process.index()].volume.install(file, single(record));
    }

    /// An operator lists a process's files of a kind.
    pub fn files(&self, process: ProcessId, kind: &'static str) -> Vec<FileName> {
        self.core.processes[process.index()].volume.names(kind)
    }

    /// A copy of a process's files as they are now.
    pub fn image_of_disk(&self, process: ProcessId) -> DiskImage {
        DiskImage(self.core.processes[process.index()].volume.clone())
    }

    /// Gives a process the files of a copy instead of its own. Its disk stays as full as it is.
    pub fn restore_disk(&mut self, process: ProcessId, image: &DiskImage) {
        self.fault_at(process);
        let volume = &mut self.core.processes[process.index()].volume;
        volume.full = std::mem::replace(volume, image.0.clone()).full;
    }

    /// The wall clock of a host jumps.
    pub fn jump_clock(&mut self, host: HostId, by_ns: i64) {
        self.fault_on(host);
        let clock = &mut self.core.hosts[host.index()].clock;
        clock.wall_offset_ns = clock.wall_offset_ns.saturating_add(by_ns);
    }

    /// A host's clocks run faster or slower from now on, by so many parts per million. Timers that
    /// were armed before go off when they would have.
    pub fn drift_clock(&mut self, host: HostId, ppm: i32) {
        self.fault_on(host);
        self.core.has_drift |= ppm != 0;
        let now = self.core.now;
        self.core.hosts[host.index()].clock.drift(now, ppm);
    }

    /// An operator's command to a process. `false`: it is not alive.
    pub fn command<I: Interface>(&mut self, process: ProcessId, message: I::Message) -> bool {
        if !self.is_alive(process) {
            return false;
        }
        self.intervene(process, What::Admin);
        let command = self.core.slabs.put_anywhere::<I>(message);
        self.core.tell(process, Input::Admin(command));
        true
    }

    /// Arms a trigger; its hits come with `take_hits` under the number returned.
    pub fn arm_mark(&mut self, trigger: MarkTrigger) -> u32 {
        self.rouse();
        self.core.triggers.arm(trigger)
    }

    /// Gives an armed trigger up.
    pub fn disarm_mark(&mut self, trigger: u32) {
        self.core.triggers.disarm(trigger);
    }

    /// Lies in wait for messages; the first that is caught comes with `take_hits` under the number
    /// returned, with its sender.
    pub fn intercept(&mut self, what: Interception) -> u32 {
        self.rouse();
        let number = self.core.triggers.number();
        self.core.interceptions.arm(number, what);
        self.core.refresh_watches_messages();
        number
    }

    /// Waits no longer.
    pub fn end_interception(&mut self, number: u32) {
        self.core.interceptions.end(number);
        self.core.refresh_watches_messages();
    }

    /// From now on the passages of these count for an armed trigger, and nobody else's.
    pub fn aim_mark(&mut self, trigger: u32, at: &[ProcessId]) {
        self.core.triggers.aim(trigger, at);
    }
}
