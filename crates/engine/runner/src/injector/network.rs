//! Network faults: partitions, impairments and message intercepts.
//!
//! The partition shapes are Jepsen's: a random node, random halves, `bridge` and `majorities-ring`.

use hadr_core::engine::id::{HostId, ProcessId};
use hadr_core::engine::network::impair::Impairment;
use hadr_core::engine::network::intercept::Interception;
use hadr_core::engine::network::net::Between;
use hadr_core::engine::world::World;
use hadr_faults::{Direction, End, Fault, Group, Kind, Part, Shape, SkipReason};

use super::effects::Cut;
use super::{Action, FaultInjector, FaultState, InjectorReport};
use crate::targets::{TargetResolver, Victims};

/// The two sides of a partition.
pub(super) type Sides = (Vec<HostId>, Vec<HostId>);

impl FaultInjector {
    /// Partitions `hosts` from their peers or impairs their traffic. Returns `false` if there are
    /// no peers.
    pub(super) fn apply_link_fault(
        &mut self,
        index: usize,
        hosts: &[HostId],
        world: &mut World,
    ) -> bool {
        let kind = &self.states[index].fault.kind;
        let Some(reach) = kind.reach() else { return false };
        let mut peers = self.states[index].peers_of(hosts);
        if peers.is_empty() {
            return false;
        }
        peers.sort_unstable();
        peers.dedup();
        let (from, to, both) = sides(reach.direction, hosts, &peers);
        let cut = if let Kind::Impair { by, .. } = kind {
            let until = self.ends_by(&self.states[index].fault, world.now());
            let id = world.impair(Between::new(from, to, both), *by, until);
            let drops_all = matches!(by, Impairment::Loss { ppm: 1_000_000.. });
            if drops_all { Cut::new(id, from, to) } else { Cut::new(id, &[], &[]) }
        } else {
            Cut::new(world.partition(from, to, both), from, to)
        };
        self.states[index].cuts.push(cut);
        true
    }

    /// Partitions the hosts into `shape`, in a random arrangement.
    pub(super) fn partition(
        &mut self,
        index: usize,
        (shape, hosts): (Shape, &[HostId]),
        world: &mut World,
        targets: &TargetResolver<'_>,
    ) -> Result<(), SkipReason> {
        let state = &mut self.states[index];
        let order = targets.shuffled(hosts.to_vec(), &state.fault.name);
        let partitions = partitions(shape, &order);
        if partitions.iter().all(|(one, other)| one.is_empty() || other.is_empty()) {
            return Err(SkipReason::TooFew);
        }
        for (one, other) in &partitions {
            state.cuts.push(Cut::new(world.partition(one, other, true), one, other));
        }
        state.sides = partitions;
        Ok(())
    }

    pub(super) fn heal_cuts(&mut self, index: usize, world: &mut World) {
        for cut in std::mem::take(&mut self.states[index].cuts) {
            world.heal(cut.id);
        }
    }

    pub(super) fn arm_intercept(
        &mut self,
        index: usize,
        processes: &[ProcessId],
        world: &mut World,
        targets: &TargetResolver<'_>,
    ) {
        let fault = &self.states[index].fault;
        let Kind::Intercept { message, part, reach, nth, more, mishap } = &fault.kind else {
            return;
        };
        let opposite = targets.opposite(fault, world);
        let processes_of = |groups: &[Group]| -> Vec<ProcessId> {
            groups.iter().flat_map(|group| opposite.processes_of(group, world)).collect()
        };
        let excluded = processes_of(&reach.except);
        let mut others = processes_of(&reach.from);
        others.retain(|process| !excluded.contains(process));
        let (from, to, both) = sides(reach.direction, processes, &others);
        let id = world.intercept(Interception {
            message: message.clone(),
            answer: *part == Part::Reply,
            between: Between::new(from, to, both),
            nth: *nth,
            more: *more,
            mishap: *mishap,
        });
        let victims = Victims { processes: processes.to_vec(), hosts: Vec::new() };
        self.states[index].intercept = Some((id, victims));
        match self.states[index].fault.until {
            End::After(duration) => self.enqueue(world.now() + duration, Action::Heal(index)),
            End::On(_) => self.await_end(index, world, targets),
            End::Act => {
                let timeout = self.states[index].fault.give_up;
                self.enqueue(world.now() + timeout, Action::Heal(index));
            }
            End::Never | End::Tolerated => {}
        }
    }

    /// Records the fault as injected when its first message is intercepted.
    pub(super) fn on_intercepted(
        &mut self,
        (index, sender): (usize, ProcessId),
        world: &mut World,
        report: &mut InjectorReport,
    ) {
        let state = &mut self.states[index];
        let Some((_, mut victims)) = state.intercept.clone() else { return };
        if state.fault.until == End::Act && victims.processes.contains(&sender) {
            victims.processes = vec![sender]; // Only the sender is affected.
        }
        if state.fault.until == End::Act {
            state.until = Some(world.now());
        }
        state.over = matches!(state.fault.until, End::Act | End::Never | End::Tolerated);
        let Fault { kind, give_up, .. } = &state.fault;
        let catches_more = matches!(kind, Kind::Intercept { more: 1.., .. });
        let last = if catches_more { world.now() + *give_up } else { world.now() };
        report.healed.push(last + super::actions::lingering_effect(kind));
        self.record_injection(index, victims, world, report);
    }
}

/// Returns the sources, the destinations and whether the fault is bidirectional.
fn sides<'a, T>(
    direction: Direction,
    targets: &'a [T],
    others: &'a [T],
) -> (&'a [T], &'a [T], bool) {
    match direction {
        Direction::Both => (targets, others, true),
        Direction::Outgoing => (targets, others, false),
        Direction::Incoming => (others, targets, false),
    }
}

/// Returns the partitions that arrange the hosts, in this order, into `shape`.
fn partitions(shape: Shape, order: &[HostId]) -> Vec<Sides> {
    let count = order.len();
    let sides = |one: &[HostId], other: &[HostId]| vec![(one.to_vec(), other.to_vec())];
    match shape {
        Shape::One => sides(&order[..count.min(1)], &order[count.min(1)..]),
        Shape::Halves => sides(&order[..count / 2], &order[count / 2..]),
        Shape::Bridge => sides(&order[..count / 2], &order[(count / 2 + 1).min(count)..]),
        Shape::Ring => {
            // Neighbours needed on each side to form a majority with the host itself.
            let near = (count / 2).div_ceil(2);
            let apart = |one: usize, other: usize| (other - one).min(count + one - other);
            let far = |one| (one + 1..count).filter(move |other| near < apart(one, *other));
            (0..count)
                .map(|one| (vec![order[one]], far(one).map(|other| order[other]).collect()))
                .collect()
        }
    }
}

/// Resolves the other side of a network fault, using current roles.
pub(super) fn resolve_peer_hosts(
    fault: &Fault,
    world: &World,
    targets: &TargetResolver<'_>,
) -> Vec<HostId> {
    let Some(reach) = fault.kind.reach() else { return Vec::new() };
    let targets = targets.opposite(fault, world);
    let hosts_of = |groups: &[Group]| -> Vec<HostId> {
        groups.iter().flat_map(|group| targets.hosts_of(group, world)).collect()
    };
    let excluded = hosts_of(&reach.except);
    let mut far = hosts_of(&reach.from);
    far.retain(|host| !excluded.contains(host));
    far
}

impl FaultState {
    /// Returns the hosts that the fault separates from `hosts`.
    pub(super) fn peers_of(&self, hosts: &[HostId]) -> Vec<HostId> {
        let mut peers = self.peer_hosts.clone();
        // An impairment with no other peers applies to traffic among the targets.
        let is_among_them = peers.iter().all(|host| hosts.contains(host)) && 1 < hosts.len();
        if !(is_among_them && matches!(self.fault.kind, Kind::Impair { .. })) {
            peers.retain(|host| !hosts.contains(host));
        }
        peers
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the hosts that each of `count` hosts can reach, including itself.
    fn reachable(shape: Shape, count: u32) -> Vec<Vec<u32>> {
        let order: Vec<HostId> = (0..count).map(HostId).collect();
        let cuts = partitions(shape, &order);
        let is_blocked = |one: HostId, other: HostId| {
            let cut = |(a, b): &Sides| a.contains(&one) && b.contains(&other);
            cuts.iter().any(|sides| cut(sides) || cut(&(sides.1.clone(), sides.0.clone())))
        };
        let of = |host: &HostId| {
            order.iter().filter(|other| !is_blocked(*host, **other)).map(|other| other.0).collect()
        };
        order.iter().map(of).collect()
    }

    #[test]
    fn partition_shapes_have_expected_reachability() {
        assert_eq!(reachable(Shape::One, 3), [vec![0], vec![1, 2], vec![1, 2]]);
        assert_eq!(reachable(Shape::Halves, 3), [vec![0], vec![1, 2], vec![1, 2]]);
        let (all, left, right) = (vec![0, 1, 2, 3, 4], vec![0, 1, 2], vec![2, 3, 4]);
        let bridge = [left.clone(), left, all, right.clone(), right];
        assert_eq!(reachable(Shape::Bridge, 5), bridge);
    }

    #[test]
    fn ring_gives_distinct_majorities() {
        for count in 4..12 {
            let mut reachable = reachable(Shape::Ring, count);
            assert!(
                reachable.iter().all(|reachable| count as usize / 2 < reachable.len()),
                "{count}: {reachable:?}"
            );
            assert!(
                reachable.iter().all(|reachable| reachable.len() < count as usize),
                "{count}: {reachable:?}"
            );
            reachable.sort_unstable();
            reachable.dedup();
            assert_eq!(reachable.len(), count as usize);
        }
        assert!(
            reachable(Shape::Ring, 3).iter().all(|reachable| reachable.len() == 3),
            "impossible with three hosts"
        );
    }
}
