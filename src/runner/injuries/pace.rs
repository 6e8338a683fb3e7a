//! Pace: how fast a host's cores, disks, clocks and users are while faults last.
//!
//! Here: what several faults on one host make of it.
//! Never here: what takes how long (`engine::host`, `engine::disk`).
//! Modelled on: -

use super::Injuries;
use super::blows::on_disks;
use crate::engine::id::HostId;
use crate::engine::time::SimTime;
use crate::engine::world::{Pace, World};
use crate::faults::{Device, Kind};

impl Injuries {
    /// What lasts on a host, and what strikes it now, with its end where that is known.
    fn lasting(
        &self,
        host: HostId,
        new: Option<usize>,
        now: SimTime,
    ) -> impl Iterator<Item = (&Kind, SimTime)> {
        let lasts = self.states.iter().filter_map(move |state| {
            let (at, struck) = state.struck.as_ref().filter(|_| state.until.is_none())?;
            struck.hosts.contains(&host).then_some((&state.fault, *at))
        });
        let new = new.map(|index| (&self.states[index].fault, now));
        lasts
            .chain(new)
            .map(|(fault, at)| (&fault.kind, self.ends_by(fault, at).unwrap_or(SimTime::NEVER)))
    }

    /// A device is as slow as the worst of them makes it.
    pub(super) fn set_pace(
        &self,
        device: Device,
        hosts: &[HostId],
        new: Option<usize>,
        world: &mut World,
    ) {
        let now = world.now();
        for host in hosts {
            let slow = self.lasting(*host, new, now).filter_map(|(kind, until)| {
                let Kind::Slow { device: slow, times } = kind else { return None };
                (*slow == device).then_some(Pace { times: *times, until })
            });
            let pace = slow.max_by_key(|pace| pace.times).unwrap_or_default();
            match device {
                Device::Cpu => world.slow_cores(*host, pace),
                Device::Disk => on_disks(&[*host], world, |world, at| world.slow_disk(at, pace)),
            }
        }
    }

    /// Users call as often as the greatest of them makes them.
    pub(super) fn set_demand(&self, hosts: &[HostId], new: Option<usize>, world: &mut World) {
        let now = world.now();
        for host in hosts {
            let surge = |(kind, _): (&Kind, SimTime)| {
                if let Kind::Surge { times } = kind { Some(*times) } else { None }
            };
            let times = self.lasting(*host, new, now).filter_map(surge).max();
            world.hurry_users(*host, times.unwrap_or(1));
        }
    }

    /// Clocks drift by all of them together.
    pub(super) fn set_drift(&self, hosts: &[HostId], new: Option<usize>, world: &mut World) {
        let now = world.now();
        for host in hosts {
            let drift = |(kind, _): (&Kind, SimTime)| {
                if let Kind::ClockDrift { ppm } = kind { *ppm } else { 0 }
            };
            let ppm = self.lasting(*host, new, now).map(drift).sum();
            world.drift_clock(*host, ppm);
        }
    }
}
