//! Enumerates faults for systematic sweeps, like Hadoop's `TestQJMWithFaults`. The caller chooses
//! the injection times.

use std::collections::BTreeSet;

use hadr_core::engine::network::intercept::MessageFault;
use hadr_core::engine::time::SimDuration;

use super::FaultSpace;
use crate::{Device, Direction, End, Fault, Group, Kind, Part, Pick, Reach, Shape, Target, When};

/// Longer than the default ZooKeeper session timeout.
const DURATION: SimDuration = SimDuration::from_secs(15);

fn from_all(direction: Direction) -> Reach {
    Reach { from: vec![Group::Everything], except: Vec::new(), direction }
}

fn at_zero(name: String, kind: Kind, of: &Group, until: End) -> Fault {
    let (target, when) =
        (Target { of: of.clone(), pick: Pick::Newest }, When::at(SimDuration::ZERO));
    Fault { name, kind, target, when, until, give_up: SimDuration::ZERO }
}

/// Returns the faults that are swept in pairs: each such kind for each process, at time zero.
pub fn pairwise_faults(space: &FaultSpace) -> Vec<Fault> {
    let s = SimDuration::from_secs;
    let kinds = [
        (Kind::Kill, s(5)),
        (Kind::Kill, s(30)),
        (Kind::PowerLoss, s(5)),
        (Kind::Stop, DURATION),
        (Kind::Silence, DURATION),
        (Kind::Cut(from_all(Direction::Incoming)), DURATION),
        (Kind::DiskStall, DURATION),
        (Kind::DiskFull, DURATION),
    ];
    let targets = space.targets.iter().filter(|group| matches!(group, Group::Process(_)));
    let fault = |of: &Group, (kind, duration): &(Kind, SimDuration)| {
        let name = format!("{} {} {duration}", kind.id(), of.phrase());
        at_zero(name, kind.clone(), of, End::After(*duration))
    };
    targets.flat_map(|of| kinds.iter().map(|kind| fault(of, kind)).collect::<Vec<_>>()).collect()
}

/// Returns the faults that are swept only singly, at time zero. Some pairs of these exceed what a
/// design must tolerate, and all pairs would take days.
pub fn single_faults(space: &FaultSpace) -> Vec<Fault> {
    let mut all = Vec::new();
    let mut add = |kind: Kind, of: &Group, until: End| {
        let until = if kind.is_one_shot() { End::Act } else { until };
        let name = format!("{} {}", kind.id(), all.len() + 1);
        // Allow time for an intercepted message to be sent.
        all.push(Fault { give_up: DURATION, ..at_zero(name, kind, of, until) });
    };
    for of in &space.targets {
        kinds_for(of).into_iter().for_each(|kind| add(kind, of, End::After(DURATION)));
    }
    for of in space.expendable.iter().flatten() {
        for kind in [Kind::Kill, Kind::Stop, Kind::PowerLoss] {
            add(kind, of, End::Tolerated);
        }
    }
    for role in &space.roles {
        let shapes = [Shape::Halves, Shape::Bridge, Shape::Ring].map(Kind::Partition);
        for kind in shapes.into_iter().chain([Kind::Kill, Kind::PowerLoss]) {
            add(kind, role, End::After(DURATION));
        }
    }
    add(Kind::PowerLoss, &Group::Servers, End::After(DURATION));
    for (of, files) in &space.wiped {
        add(Kind::DiskWipe { files: files.clone() }, of, End::After(DURATION));
    }
    for (command, arguments) in space.commands.iter().cloned() {
        add(Kind::Admin { command, arguments }, &Group::Servers, End::Act);
    }
    for message in BTreeSet::from_iter(&space.messages) {
        for (part, mishap) in [Part::Request, Part::Reply]
            .into_iter()
            .flat_map(|part| [(part, MessageFault::Reset), (part, MessageFault::Late(DURATION))])
        {
            let (message, reach) = (message.clone(), from_all(Direction::Both));
            let kind = Kind::Intercept { message, part, reach, nth: Some(1), more: 0, mishap };
            add(kind, &Group::Everything, End::Act);
        }
    }
    all
}

/// Selectors are skipped, because the processes that they select are already targeted by name.
fn kinds_for(of: &Group) -> Vec<Kind> {
    let (outgoing, minute) = (Kind::Cut(from_all(Direction::Outgoing)), 60_000_000_000);
    if matches!(of, Group::Selector(_)) {
        return Vec::new();
    }
    if !matches!(of, Group::Process(_)) {
        return vec![Kind::PowerLoss, Kind::Cut(from_all(Direction::Both)), outgoing];
    }
    let slow = [Device::Cpu, Device::Disk].map(|device| Kind::Slow { device, times: 32 });
    let jumps = [minute, -minute].map(|by_ns| Kind::ClockJump { by_ns });
    [Kind::Freeze, Kind::NewAddress, outgoing].into_iter().chain(slow).chain(jumps).collect()
}
