//! Wires: faults that stand between hosts, or between processes that speak.
//!
//! Here: who loses whom, by names or by shape; what ails packets; lying in wait for a message.
//! Never here: what a cut or a late message does to a connection (`engine::tcp`).
//! Modelled on: Jepsen's partitions: a random node, random halves, `bridge`, `majorities-ring`.

use super::{Action, Happened, Injuries, State};
use crate::engine::id::{HostId, ProcessId};
use crate::engine::intercept::Interception;
use crate::engine::net::Between;
use crate::engine::world::World;
use crate::faults::{Direction, End, Fault, Group, Kind, Part, Shape, Unstruck};
use crate::runner::targets::{Struck, Targets};

/// Who loses whom.
type Parted = (Vec<HostId>, Vec<HostId>);

impl Injuries {
    /// Cuts these off, or impairs what they send and get. `false`: from nobody.
    pub(super) fn set_cut(&mut self, index: usize, hosts: &[HostId], world: &mut World) -> bool {
        let kind = &self.states[index].fault.kind;
        let Some(reach) = kind.reach() else { return false };
        let mut lost = self.states[index].others(hosts);
        if lost.is_empty() {
            return false;
        }
        lost.sort_unstable();
        lost.dedup();
        let (from, to, both) = sides(reach.direction, hosts, &lost);
        let cut = if let Kind::Impair { by, .. } = kind {
            let until = self.ends_by(&self.states[index].fault, world.now());
            world.impair(Between::new(from, to, both), *by, until)
        } else {
            world.cut(from, to, both)
        };
        self.states[index].cuts.push(cut);
        true
    }

    /// Parts hosts from each other, in an order that is drawn.
    pub(super) fn part(
        &mut self,
        index: usize,
        (shape, hosts): (Shape, &[HostId]),
        world: &mut World,
        targets: &Targets<'_>,
    ) -> Result<(), Unstruck> {
        let state = &mut self.states[index];
        let order = targets.shuffled(hosts.to_vec(), &state.fault.name);
        let parted = parted(shape, &order);
        if parted.iter().all(|(one, other)| one.is_empty() || other.is_empty()) {
            return Err(Unstruck::TooFew);
        }
        state.cuts.extend(parted.iter().map(|(one, other)| world.cut(one, other, true)));
        Ok(())
    }

    pub(super) fn heal_cuts(&mut self, index: usize, world: &mut World) {
        for cut in std::mem::take(&mut self.states[index].cuts) {
            world.heal(cut);
        }
    }

    /// Waits for a message from now on.
    pub(super) fn lie_in_wait(
        &mut self,
        index: usize,
        processes: &[ProcessId],
        world: &mut World,
        targets: &Targets<'_>,
    ) {
        let fault = &self.states[index].fault;
        let Kind::Intercept { message, part, reach, nth, more, mishap } = &fault.kind else {
            return;
        };
        let opposite = targets.opposite(fault, world);
        let processes_of = |groups: &[Group]| -> Vec<ProcessId> {
            groups.iter().flat_map(|group| opposite.processes_of(group, world)).collect()
        };
        let kept = processes_of(&reach.except);
        let mut others = processes_of(&reach.from);
        others.retain(|process| !kept.contains(process));
        let (from, to, both) = sides(reach.direction, processes, &others);
        let number = world.intercept(Interception {
            message: message.clone(),
            answer: *part == Part::Reply,
            between: Between::new(from, to, both),
            nth: *nth,
            more: *more,
            mishap: *mishap,
        });
        let found = Struck { processes: processes.to_vec(), hosts: Vec::new() };
        self.states[index].ambush = Some((number, found));
        match self.states[index].fault.until {
            End::After(span) => self.put(world.now() + span, Action::Heal(index)),
            End::On(_) => self.await_end(index, world, targets),
            End::Act => {
                let patience = self.states[index].fault.give_up;
                self.put(world.now() + patience, Action::Heal(index));
            }
            End::Never | End::Tolerated => {}
        }
    }

    /// The first message was caught: now it has struck.
    pub(super) fn has_caught(
        &mut self,
        (index, sender): (usize, ProcessId),
        world: &mut World,
        happened: &mut Happened,
    ) {
        let state = &mut self.states[index];
        let Some((_, mut found)) = state.ambush.clone() else { return };
        if state.fault.until == End::Act && found.processes.contains(&sender) {
            found.processes = vec![sender]; // nobody else suffers
        }
        if state.fault.until == End::Act {
            state.until = Some(world.now());
        }
        state.over = matches!(state.fault.until, End::Act | End::Never | End::Tolerated);
        let Fault { kind, give_up, .. } = &state.fault;
        let catches_more = matches!(kind, Kind::Intercept { more: 1.., .. });
        let last = if catches_more { world.now() + *give_up } else { world.now() };
        happened.healed.push(last + kind.aftermath());
        self.tell(index, found, world, happened);
    }
}

/// From whom to whom, and whether back as well, seen from these.
fn sides<'a, T>(direction: Direction, these: &'a [T], others: &'a [T]) -> (&'a [T], &'a [T], bool) {
    match direction {
        Direction::Both => (these, others, true),
        Direction::Outgoing => (these, others, false),
        Direction::Incoming => (others, these, false),
    }
}

/// The cuts that make a shape of hosts in this order.
fn parted(shape: Shape, order: &[HostId]) -> Vec<Parted> {
    let count = order.len();
    let sides = |one: &[HostId], other: &[HostId]| vec![(one.to_vec(), other.to_vec())];
    match shape {
        Shape::One => sides(&order[..count.min(1)], &order[count.min(1)..]),
        Shape::Halves => sides(&order[..count / 2], &order[count / 2..]),
        Shape::Bridge => sides(&order[..count / 2], &order[(count / 2 + 1).min(count)..]),
        Shape::Ring => {
            // A majority but for itself, on both sides of it.
            let near = (count / 2).div_ceil(2);
            let apart = |one: usize, other: usize| (other - one).min(count + one - other);
            let far = |one| (one + 1..count).filter(move |other| near < apart(one, *other));
            (0..count)
                .map(|one| (vec![order[one]], far(one).map(|other| order[other]).collect()))
                .collect()
        }
    }
}

/// The other side of a fault on the wires, as roles are now.
pub(super) fn far_side(fault: &Fault, world: &World, targets: &Targets<'_>) -> Vec<HostId> {
    let Some(reach) = fault.kind.reach() else { return Vec::new() };
    let targets = targets.opposite(fault, world);
    let hosts_of = |groups: &[Group]| -> Vec<HostId> {
        groups.iter().flat_map(|group| targets.hosts_of(group, world)).collect()
    };
    let kept = hosts_of(&reach.except);
    let mut far = hosts_of(&reach.from);
    far.retain(|host| !kept.contains(host));
    far
}

impl State {
    /// The hosts that it parts these from.
    pub(super) fn others(&self, hosts: &[HostId]) -> Vec<HostId> {
        let mut lost = self.far.clone();
        // Where nobody else is named, what they send each other suffers: a slow network.
        let is_among_them = lost.iter().all(|host| hosts.contains(host)) && 1 < hosts.len();
        if !(is_among_them && matches!(self.fault.kind, Kind::Impair { .. })) {
            lost.retain(|host| !hosts.contains(host));
        }
        lost
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whom each of so many still sees, itself included.
    fn seen(shape: Shape, count: u32) -> Vec<Vec<u32>> {
        let order: Vec<HostId> = (0..count).map(HostId).collect();
        let cuts = parted(shape, &order);
        let lost = |one: HostId, other: HostId| {
            let cut = |(a, b): &Parted| a.contains(&one) && b.contains(&other);
            cuts.iter().any(|sides| cut(sides) || cut(&(sides.1.clone(), sides.0.clone())))
        };
        let of = |one: &HostId| {
            order.iter().filter(|other| !lost(*one, **other)).map(|other| other.0).collect()
        };
        order.iter().map(of).collect()
    }

    #[test]
    fn each_shape_leaves_whom_its_name_says() {
        assert_eq!(seen(Shape::One, 3), [vec![0], vec![1, 2], vec![1, 2]]);
        assert_eq!(seen(Shape::Halves, 3), [vec![0], vec![1, 2], vec![1, 2]]);
        let (all, left, right) = (vec![0, 1, 2, 3, 4], vec![0, 1, 2], vec![2, 3, 4]);
        let bridge = [left.clone(), left, all, right.clone(), right];
        assert_eq!(seen(Shape::Bridge, 5), bridge);
    }

    #[test]
    fn in_a_ring_each_sees_a_majority_and_no_two_the_same() {
        for count in 4..12 {
            let mut seen = seen(Shape::Ring, count);
            assert!(seen.iter().all(|seen| count as usize / 2 < seen.len()), "{count}: {seen:?}");
            assert!(seen.iter().all(|seen| seen.len() < count as usize), "{count}: {seen:?}");
            seen.sort_unstable();
            seen.dedup();
            assert_eq!(seen.len(), count as usize);
        }
        assert!(seen(Shape::Ring, 3).iter().all(|seen| seen.len() == 3), "three cannot");
    }
}
