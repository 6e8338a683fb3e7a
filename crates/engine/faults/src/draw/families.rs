//! Chooses the kinds and parameters of generated faults. See Groce et al., "Swarm testing"
//! (ISSTA'12).

use hadr_core::engine::network::impair::Impairment;
use hadr_core::engine::network::intercept::MessageFault;
use hadr_core::engine::time::SimDuration;

use super::{PlanGenerator, Rare};
use crate::{Device, Direction, Group, Kind, Part, Reach, Shape};

/// A family of faults. Each plan uses a random subset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Family {
    Kill,
    Stop,
    Freeze,
    PowerLoss,
    Silence,
    NewAddress,
    Cut,
    OneWay,
    Flap,
    DiskStall,
    DiskFull,
    DiskWipe,
    Restart,
    ClockJump,
    Swizzle,
    Partition,
    Loss,
    Delay,
    MessageLost,
    MessageLate,
    Slow,
    Admin,
    Rare(Rare),
}

impl Family {
    pub(super) fn damages_disk(self) -> bool {
        self == Family::DiskWipe || matches!(self, Family::Rare(rare) if rare.damages_disk())
    }
}

/// Kinds that the user requested get a high weight.
const RARE_WEIGHT: u64 = 6;

/// Families and their weights. `Kill` must be first, because `swarm` enables it by index.
const FAMILIES: [(Family, u64); 22] = [
    (Family::Kill, 6),
    (Family::Stop, 3),
    (Family::Freeze, 2),
    (Family::PowerLoss, 2),
    (Family::Silence, 2),
    (Family::NewAddress, 1),
    (Family::Cut, 4),
    (Family::OneWay, 2),
    (Family::Flap, 1),
    (Family::DiskStall, 2),
    (Family::DiskFull, 2),
    (Family::DiskWipe, 3),
    (Family::Restart, 1),
    (Family::ClockJump, 1),
    (Family::Swizzle, 1),
    (Family::Partition, 2),
    (Family::Loss, 1),
    (Family::Delay, 1),
    (Family::MessageLost, 5),
    (Family::MessageLate, 4),
    (Family::Slow, 1),
    (Family::Admin, 4),
];

impl PlanGenerator<'_> {
    /// Selects about a half or an eighth of the families, and at least one. Half of all plans also
    /// focus on a few targets.
    pub(super) fn swarm(&mut self) -> Vec<(Family, u64)> {
        let focus_count = if self.below(2) == 0 { 2 + self.below(2) } else { 0 };
        self.focus = (0..focus_count).map(|_| self.pick(&self.space.targets)).collect();
        let mut chosen = self.rng.word();
        if self.below(2) == 0 {
            // Always include `Kill`: a restart best exposes the effects of other faults.
            chosen = chosen & self.rng.word() & self.rng.word() | 1;
        }
        let also = &self.space.also;
        let rare = also.iter().map(|rare| (Family::Rare(*rare), RARE_WEIGHT));
        let forced = self.index(FAMILIES.len() + also.len());
        let is_selected = |nth: usize| nth == forced || chosen >> nth & 1 == 1;
        let all = FAMILIES.into_iter().chain(rare).enumerate();
        all.filter(|(nth, _)| is_selected(*nth)).map(|(_, family)| family).collect()
    }

    /// Samples the kind and target of a fault injected at or after `from`.
    pub(super) fn kind(&mut self, family: Family, from: SimDuration) -> (Kind, Group) {
        let can_be_correlated =
            matches!(family, Family::Kill | Family::PowerLoss | Family::DiskFull);
        let of = match self.below(6) {
            // Correlated failures (a shared switch, power supply or volume), which a quorum cannot
            // mask.
            0 if can_be_correlated => self.role(),
            1 if family == Family::PowerLoss => Group::Servers,
            _ => self.target(),
        };
        let ms = SimDuration::from_millis;
        let kind = match family {
            Family::Kill => Kind::Kill,
            Family::Stop => Kind::Stop,
            Family::Freeze => Kind::Freeze,
            Family::PowerLoss => Kind::PowerLoss,
            Family::Silence => Kind::Silence,
            Family::NewAddress => Kind::NewAddress,
            Family::Cut => Kind::Cut(self.reach(Direction::Both)),
            Family::OneWay => {
                let direction = self.pick(&[Direction::Outgoing, Direction::Incoming]);
                Kind::Cut(self.reach(direction))
            }
            Family::Flap => Kind::Flap {
                reach: self.reach(Direction::Both),
                down: self.duration(ms(100), ms(10_000)),
                up: self.duration(ms(100), ms(10_000)),
            },
            Family::DiskStall => Kind::DiskStall,
            Family::DiskFull => Kind::DiskFull,
            Family::DiskWipe => match self.space.wiped.is_empty() {
                true => Kind::Kill,
                false => {
                    let (of, files) = self.pick(&self.space.wiped);
                    return (Kind::DiskWipe { files }, of);
                }
            },
            Family::Restart => Kind::Restart {
                down: self.duration(ms(100), ms(10_000)),
                pause: self.duration(ms(100), ms(10_000)),
            },
            Family::Swizzle => {
                let pause = self.duration(ms(100), ms(5_000));
                return (Kind::Swizzle { reach: self.reach(Direction::Both), pause }, self.role());
            }
            Family::Partition => {
                let shapes = [Shape::One, Shape::Halves, Shape::Bridge, Shape::Ring];
                return (Kind::Partition(self.pick(&shapes)), self.role());
            }
            Family::Loss => {
                let ppm =
                    20_000 + u32::try_from(self.below(500_000)).expect("the value fits in u32");
                Kind::Impair { reach: self.reach(Direction::Both), by: Impairment::Loss { ppm } }
            }
            Family::Delay => {
                let (by, jitter) =
                    (self.duration(ms(10), ms(5_000)), self.duration(ms(1), ms(1_000)));
                let by = Impairment::Delay { by, jitter };
                Kind::Impair { reach: self.reach(Direction::Both), by }
            }
            Family::MessageLost => return self.message_fault(MessageFault::Reset),
            Family::MessageLate => {
                let by = self.duration(ms(10), ms(30_000));
                return self.message_fault(MessageFault::Late(by));
            }
            Family::Admin => match self.space.commands.is_empty() {
                true => Kind::Kill,
                false => {
                    let (command, arguments) = self.pick(&self.space.commands);
                    Kind::Admin { command, arguments }
                }
            },
            Family::Rare(rare) => return self.rare(rare, from).unwrap_or((Kind::Kill, of)),
            Family::Slow => {
                let device = self.pick(&[Device::Cpu, Device::Disk]);
                // Work in progress keeps its speed, so a larger factor would outlast the fault.
                Kind::Slow { device, times: 2 + self.small_number(32) }
            }
            Family::ClockJump => {
                let by = self.duration(ms(100), ms(600_000)).as_nanos();
                let by = i64::try_from(by).expect("the offset fits in i64");
                Kind::ClockJump { by_ns: if self.below(2) == 0 { by } else { -by } }
            }
        };
        self.between_sites(kind, of)
    }

    /// Intercepts one of the next messages of a random kind, between any processes, since a random
    /// pair would rarely exchange that kind. Falls back to a partition if no kinds are known.
    fn message_fault(&mut self, fault: MessageFault) -> (Kind, Group) {
        if self.space.messages.is_empty() {
            return (Kind::Cut(self.reach(Direction::Both)), self.pick(&self.space.targets));
        }
        let (direction, except) = (Direction::Both, Vec::new());
        let reach = Reach { from: vec![Group::Everything], except, direction };
        let message = self.pick(&self.space.messages);
        let part = self.pick(&[Part::Request, Part::Reply]);
        let nth = Some(self.nth(16));
        let more = self.extra_losses(fault);
        (Kind::Intercept { message, part, reach, nth, more, mishap: fault }, Group::Everything)
    }

    /// Samples how many following messages are also lost. A peer can often recover from one missed
    /// protocol step but not from two.
    pub(super) fn extra_losses(&mut self, fault: MessageFault) -> u32 {
        if fault == MessageFault::Reset { self.pick(&[0, 0, 1, 1, 2]) } else { 0 }
    }
}
