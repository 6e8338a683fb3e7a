//! Blows: what each kind of fault does to the world, and how it is taken back.
//!
//! Here: strikes and their ends; of several faults that hold one target alike, the last lets go.
//! Never here: when, and who answers to a name.
//! Modelled on: kill(1), a hypervisor, netfilter, a rack's power switch.

use super::wires::far_side;
use super::{Action, Injuries};
use crate::engine::id::{HostId, ProcessId};
use crate::engine::intercept::Mishap;
use crate::engine::time::{SimDuration, SimTime};
use crate::engine::world::World;
use crate::faults::{Backup, Kind, Unstruck};
use crate::runner::targets::{Struck, Targets};
use crate::systems::{Placed, Population};

/// A host boots in so long (an assumption: firmware and kernel of a server).
const BOOT: SimDuration = SimDuration::from_secs(60);

/// In what state a fault keeps its target until it ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Hold {
    Dead,
    Stopped,
    Frozen,
    Dark,
    Silent,
    Misnamed,
    DiskStalled,
    DiskFull,
    DiskLying,
}

/// Cuts are no hold: each is a thing of its own, and a packet passes if none stops it. Of paces
/// there are many (`pace`).
const fn hold_of(kind: &Kind) -> Option<Hold> {
    Some(match kind {
        Kind::Kill | Kind::DiskWipe { .. } | Kind::DiskCorrupt { .. } => Hold::Dead,
        Kind::Stop => Hold::Stopped,
        Kind::Freeze => Hold::Frozen,
        Kind::PowerLoss => Hold::Dark,
        Kind::Silence => Hold::Silent,
        Kind::NewAddress => Hold::Misnamed,
        Kind::DiskStall => Hold::DiskStalled,
        Kind::DiskFull => Hold::DiskFull,
        Kind::DiskLie => Hold::DiskLying,
        Kind::Cut(_)
        | Kind::Flap { .. }
        | Kind::Swizzle { .. }
        | Kind::Partition(_)
        | Kind::Impair { .. }
        | Kind::Intercept { .. }
        | Kind::Slow { .. }
        | Kind::Surge { .. }
        | Kind::Restart { .. }
        | Kind::ClockJump { .. }
        | Kind::ClockDrift { .. }
        | Kind::Admin { .. }
        | Kind::Supervise
        | Kind::Typo { .. }
        | Kind::Restore(_) => return None,
    })
}

impl Kind {
    /// How long it goes on disturbing after its end: a host boots, a late message is on its way.
    pub(super) fn aftermath(&self) -> SimDuration {
        if let Kind::Intercept { mishap: Mishap::Late(by), .. } = self {
            return *by;
        }
        if *self == Kind::PowerLoss { BOOT } else { SimDuration::ZERO }
    }

    /// Whether it does nothing if it ends as it begins.
    pub(in crate::runner) fn needs_time(&self) -> bool {
        let kills = matches!(hold_of(self), Some(Hold::Dead | Hold::Dark | Hold::Misnamed));
        !(kills || self.is_act() || matches!(self, Kind::Typo { .. } | Kind::Intercept { .. }))
    }

    /// Whom a crash point struck: the process that passed it, or its host.
    pub(super) fn struck_by_crash(&self, process: ProcessId, world: &World) -> Struck {
        if self.strikes_hosts() {
            return Struck { processes: Vec::new(), hosts: vec![world.host_of(process)] };
        }
        Struck { processes: vec![process], hosts: Vec::new() }
    }
}

/// Whose files are restored: the first that all can start from, and that is another's to some.
fn source_among(
    offered: &[ProcessId],
    restored: &[ProcessId],
    targets: &Targets<'_>,
) -> Result<ProcessId, Unstruck> {
    let role =
        |process: &ProcessId| targets.population.of_process(*process).map_or("", |one| &*one.role);
    let fits = |source: &ProcessId| {
        let can_start = |one| targets.registry.starts_from(role(one), role(source));
        restored != [*source] && restored.iter().all(can_start)
    };
    offered.iter().copied().find(fits).ok_or(Unstruck::NoSource)
}

impl Injuries {
    /// Does it, or says why that could not be.
    pub(super) fn apply(
        &mut self,
        index: usize,
        found: &Struck,
        world: &mut World,
        targets: &Targets<'_>,
    ) -> Result<(), Unstruck> {
        let kind = self.states[index].fault.kind.clone();
        self.states[index].far = far_side(&self.states[index].fault, world, targets);
        let Struck { processes, hosts } = found;
        let any = |found: &mut dyn Iterator<Item = bool>| {
            let any = found.fold(false, |any, one| any | one);
            if any { Ok(()) } else { Err(Unstruck::NoEffect) }
        };
        match kind {
            Kind::Kill => return any(&mut processes.iter().map(|process| world.kill(*process))),
            Kind::Stop => return any(&mut processes.iter().map(|process| world.stop(*process))),
            Kind::DiskWipe { files } => {
                let keeps = |process: &ProcessId| {
                    let role = &targets.population.all()[process.index()].role;
                    let mut parts = targets.registry.parts().filter(|part| part.role == role);
                    files.as_ref().is_none_or(|files| parts.any(|part| part.files == files))
                };
                if !processes.iter().any(keeps) {
                    return Err(Unstruck::NoFiles);
                }
                for process in processes {
                    world.kill(*process);
                    world.leave_out_of_boot(*process);
                    world.wipe_disk(*process, files.as_deref());
                }
            }
            Kind::DiskCorrupt { records } => {
                return any(&mut processes.iter().map(|process| {
                    let corrupted = world.corrupt_disk(*process, records);
                    if corrupted {
                        world.kill(*process);
                        world.leave_out_of_boot(*process);
                    }
                    corrupted
                }))
                .or(Err(Unstruck::NoFiles));
            }
            Kind::Freeze => hosts.iter().for_each(|host| world.freeze(*host)),
            Kind::PowerLoss => hosts.iter().for_each(|host| world.power_off(*host)),
            Kind::Silence => hosts.iter().for_each(|host| world.silence(*host, true)),
            Kind::NewAddress => hosts.iter().for_each(|host| {
                world.move_address(*host);
                for process in world.processes_on(*host) {
                    if world.kill(process) {
                        world.start(process);
                    }
                }
            }),
            Kind::Cut(_) | Kind::Impair { .. } | Kind::Flap { .. } => {
                if !self.set_cut(index, hosts, world) {
                    return Err(Unstruck::NoOther);
                }
                if let Kind::Flap { down, .. } = kind {
                    self.put(world.now() + down, Action::Turn(index, 1));
                }
            }
            Kind::Partition(shape) => return self.part(index, (shape, hosts), world, targets),
            Kind::Intercept { .. } => self.lie_in_wait(index, processes, world, targets),
            Kind::Slow { device, .. } => self.set_pace(device, hosts, Some(index), world),
            Kind::Surge { .. } => {
                let mut users = targets.population.all().iter().filter(|one| one.load.is_some());
                if !users.any(|user| hosts.contains(&world.host_of(user.process))) {
                    return Err(Unstruck::NoUsers);
                }
                self.set_demand(hosts, Some(index), world);
            }
            Kind::ClockDrift { .. } => self.set_drift(hosts, Some(index), world),
            Kind::DiskStall => on_disks(hosts, world, |world, at| world.stall_disk(at, true)),
            Kind::DiskFull => on_disks(hosts, world, |world, at| world.fill_disk(at, true)),
            Kind::DiskLie => on_disks(hosts, world, |world, at| world.lying_disk(at, true)),
            Kind::Swizzle { .. }
                if hosts.iter().all(|host| self.states[index].others(&[*host]).is_empty()) =>
            {
                return Err(Unstruck::NoOther);
            }
            Kind::Restart { .. } | Kind::Swizzle { .. } | Kind::Supervise => {
                self.put(world.now(), Action::Turn(index, 0));
            }
            Kind::ClockJump { by_ns } => {
                hosts.iter().for_each(|host| world.jump_clock(*host, by_ns));
            }
            Kind::Admin { command, arguments } => {
                let spec = targets.registry.commands().find(|spec| spec.name == command);
                let given = spec.map(|spec| {
                    if !spec.aimed {
                        return (spec.give)(world, targets.population, &arguments);
                    }
                    let hears = |one: &&Placed| processes.contains(&one.process);
                    let hearers = targets.population.all().iter().filter(hears).cloned();
                    (spec.give)(world, &Population::new(hearers.collect()), &arguments)
                });
                self.await_errands(world);
                return match given {
                    Some(Ok(true)) => Ok(()),
                    Some(Ok(false)) => Err(Unstruck::NoServant),
                    Some(Err(_)) | None => Err(Unstruck::Refused),
                };
            }
            Kind::Typo { key, value } => {
                return self.restart_with(Some((&key, &value)), processes, (world, targets));
            }
            Kind::Restore(backup) => {
                let other = match backup {
                    Backup::Of(group) => {
                        let source =
                            source_among(&targets.processes_of(&group, world), processes, targets)?;
                        Some(world.image_of_disk(source))
                    }
                    Backup::Taken(_) => None,
                };
                for process in processes {
                    let own = || self.states[index].pictures.get(process.index());
                    let image = other.as_ref().or_else(own).ok_or(Unstruck::NoCopy)?;
                    world.kill(*process);
                    world.restore_disk(*process, image);
                    world.start(*process);
                }
            }
        }
        Ok(())
    }

    /// Whom its end frees: not those that another fault holds in the same state, or that run again.
    pub(super) fn freed(&self, index: usize, found: &Struck, world: &World) -> Struck {
        let mut freed = found.clone();
        if let Some(hold) = hold_of(&self.states[index].fault.kind) {
            let is_back = |process| hold == Hold::Dead && world.is_alive(process);
            freed.processes.retain(|one| !is_back(*one) && !self.holds_process(hold, *one, world));
            freed.hosts.retain(|host| !self.holds(hold, |_, struck| struck.hosts.contains(host)));
        }
        freed
    }

    /// Lets go of these.
    pub(super) fn let_go(&mut self, index: usize, found: &Struck, world: &mut World) {
        self.heal_cuts(index, world);
        let kind = &self.states[index].fault.kind;
        if let Kind::Slow { device, .. } = kind {
            return self.set_pace(*device, &found.hosts, None, world);
        }
        if let Kind::Surge { .. } = kind {
            return self.set_demand(&found.hosts, None, world);
        }
        if let Kind::ClockDrift { .. } = kind {
            return self.set_drift(&found.hosts, None, world);
        }
        let Some(hold) = hold_of(kind) else { return };
        for process in &found.processes {
            if hold == Hold::Stopped {
                world.resume(*process);
            } else {
                world.start(*process);
            }
        }
        for host in found.hosts.iter().copied() {
            let disks = [host];
            match hold {
                Hold::Frozen => world.thaw(host),
                Hold::Dark => world.power_on(host, BOOT, true),
                Hold::Silent => world.silence(host, false),
                Hold::Misnamed => world.know_address(host),
                Hold::DiskStalled => {
                    on_disks(&disks, world, |world, at| world.stall_disk(at, false));
                }
                Hold::DiskFull => on_disks(&disks, world, |world, at| world.fill_disk(at, false)),
                Hold::DiskLying => on_disks(&disks, world, |world, at| world.lying_disk(at, false)),
                Hold::Dead | Hold::Stopped => {}
            }
        }
    }

    /// Starts whoever is down and not held there.
    pub(super) fn look_after(&self, processes: &[ProcessId], world: &mut World) {
        for process in processes {
            if !self.holds_process(Hold::Dead, *process, world) && !world.is_alive(*process) {
                world.start(*process);
            }
        }
    }

    /// What struck an earlier life of a process holds it no more.
    fn holds_process(&self, hold: Hold, process: ProcessId, world: &World) -> bool {
        let since = world.started_at(process);
        self.holds(hold, |at, struck| since <= at && struck.processes.contains(&process))
            || hold == Hold::Dead && self.states.iter().any(|one| one.taken_down == Some(process))
    }

    /// Whether a fault that has not ended keeps someone in that state.
    fn holds(&self, hold: Hold, whom: impl Fn(SimTime, &Struck) -> bool) -> bool {
        self.states.iter().any(|state| {
            state.until.is_none()
                && hold_of(&state.fault.kind) == Some(hold)
                && state.struck.as_ref().is_some_and(|(at, struck)| whom(*at, struck))
        })
    }
}

pub(super) fn on_disks(hosts: &[HostId], world: &mut World, act: impl Fn(&mut World, ProcessId)) {
    for process in hosts.iter().flat_map(|host| world.processes_on(*host)).collect::<Vec<_>>() {
        act(world, process);
    }
}
