//! Combines overlapping faults that change a host's CPU speed, disk speed, clock rate or request
//! rate.

use hadr_core::engine::id::HostId;
use hadr_core::engine::time::SimTime;
use hadr_core::engine::world::{Slowdown, World};
use hadr_faults::{Device, Kind};

use super::FaultInjector;
use super::actions::on_disks;

impl FaultInjector {
    /// Returns the faults active on `host`, including `new`, with their end times (`NEVER` if
    /// unknown).
    fn active_faults(
        &self,
        host: HostId,
        new: Option<usize>,
        now: SimTime,
    ) -> impl Iterator<Item = (&Kind, SimTime)> {
        let active = self.states.iter().filter_map(move |state| {
            let (at, victims) = state.injected.as_ref().filter(|_| state.until.is_none())?;
            victims.hosts.contains(&host).then_some((&state.fault, *at))
        });
        let new = new.map(|index| (&self.states[index].fault, now));
        active
            .chain(new)
            .map(|(fault, at)| (&fault.kind, self.ends_by(fault, at).unwrap_or(SimTime::NEVER)))
    }

    /// Applies the largest slowdown factor.
    pub(super) fn set_slowdown(
        &self,
        device: Device,
        hosts: &[HostId],
        new: Option<usize>,
        world: &mut World,
    ) {
        let now = world.now();
        for host in hosts {
            let slow = self.active_faults(*host, new, now).filter_map(|(kind, until)| {
                let Kind::Slow { device: slow, times } = kind else { return None };
                (*slow == device).then_some(Slowdown { times: *times, until })
            });
            let pace = slow.max_by_key(|pace| pace.times).unwrap_or_default();
            match device {
                Device::Cpu => world.slow_cores(*host, pace),
                Device::Disk => {
                    on_disks(&[*host], world, |world, process| world.slow_disk(process, pace))
                }
            }
        }
    }

    /// Applies the largest surge factor.
    pub(super) fn set_request_rate(&self, hosts: &[HostId], new: Option<usize>, world: &mut World) {
        let now = world.now();
        for host in hosts {
            let surge = |(kind, _): (&Kind, SimTime)| {
                if let Kind::Surge { times } = kind { Some(*times) } else { None }
            };
            let times = self.active_faults(*host, new, now).filter_map(surge).max();
            world.set_load_multiplier(*host, times.unwrap_or(1));
        }
    }

    /// Applies the sum of all drifts.
    pub(super) fn set_drift(&self, hosts: &[HostId], new: Option<usize>, world: &mut World) {
        let now = world.now();
        for host in hosts {
            let drift = |(kind, _): (&Kind, SimTime)| {
                if let Kind::ClockDrift { ppm } = kind { *ppm } else { 0 }
            };
            let ppm = self.active_faults(*host, new, now).map(drift).sum();
            world.drift_clock(*host, ppm);
        }
    }
}
