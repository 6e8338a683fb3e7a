//! Families: what a drawn fault does.
//!
//! Here: which kinds a plan is made of, how often each is taken, what each needs to know.
//! Never here: when a fault strikes.
//! Modelled on: Groce et al., "Swarm testing" (ISSTA'12).

use super::{Drawer, Rare};
use crate::engine::impair::Impairment;
use crate::engine::intercept::Mishap;
use crate::engine::time::SimDuration;
use crate::faults::{Device, Direction, Group, Kind, Part, Reach, Shape};

/// What a plan may contain, drawn once for it.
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
    pub(super) fn spoils_a_disk(self) -> bool {
        self == Family::DiskWipe || matches!(self, Family::Rare(rare) if rare.spoils_a_disk())
    }
}

/// Who asks for a kind wants to see it.
const TICKETS_OF_RARE: u64 = 6;

/// With how many tickets each takes part; the first is the one that others need.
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

impl Drawer<'_> {
    /// A few families, a half or an eighth and one at least; in every other plan, a few targets.
    pub(super) fn swarm(&mut self) -> Vec<(Family, u64)> {
        let few = if self.below(2) == 0 { 2 + self.below(2) } else { 0 };
        self.focus = (0..few).map(|_| self.pick(&self.palette.targets)).collect();
        let mut chosen = self.weather.word();
        if self.below(2) == 0 {
            // Whatever else goes wrong shows best when somebody has to start again.
            chosen = chosen & self.weather.word() & self.weather.word() | 1;
        }
        let also = &self.palette.also;
        let rare = also.iter().map(|rare| (Family::Rare(*rare), TICKETS_OF_RARE));
        let one = self.index(FAMILIES.len() + also.len());
        let in_it = |nth: usize| nth == one || chosen >> nth & 1 == 1;
        let all = FAMILIES.into_iter().chain(rare).enumerate();
        all.filter(|(nth, _)| in_it(*nth)).map(|(_, family)| family).collect()
    }

    /// What a fault that strikes `from` a moment on does, and to whom.
    pub(super) fn kind(&mut self, family: Family, from: SimDuration) -> (Kind, Group) {
        let takes_many = matches!(family, Family::Kill | Family::PowerLoss | Family::DiskFull);
        let of = match self.below(6) {
            // One switch, one power line, one full volume: what a quorum does not help against.
            0 if takes_many => self.role(),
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
                down: self.span(ms(100), ms(10_000)),
                up: self.span(ms(100), ms(10_000)),
            },
            Family::DiskStall => Kind::DiskStall,
            Family::DiskFull => Kind::DiskFull,
            Family::DiskWipe => match self.palette.wiped.is_empty() {
                true => Kind::Kill,
                false => {
                    let (of, files) = self.pick(&self.palette.wiped);
                    return (Kind::DiskWipe { files }, of);
                }
            },
            Family::Restart => Kind::Restart {
                down: self.span(ms(100), ms(10_000)),
                pause: self.span(ms(100), ms(10_000)),
            },
            Family::Swizzle => {
                let pause = self.span(ms(100), ms(5_000));
                return (Kind::Swizzle { reach: self.reach(Direction::Both), pause }, self.role());
            }
            Family::Partition => {
                let shapes = [Shape::One, Shape::Halves, Shape::Bridge, Shape::Ring];
                return (Kind::Partition(self.pick(&shapes)), self.role());
            }
            Family::Loss => {
                let ppm = 20_000 + u32::try_from(self.below(500_000)).expect("a share");
                Kind::Impair { reach: self.reach(Direction::Both), by: Impairment::Loss { ppm } }
            }
            Family::Delay => {
                let (by, jitter) = (self.span(ms(10), ms(5_000)), self.span(ms(1), ms(1_000)));
                let by = Impairment::Delay { by, jitter };
                Kind::Impair { reach: self.reach(Direction::Both), by }
            }
            Family::MessageLost => return self.mishap(Mishap::Reset),
            Family::MessageLate => {
                let by = self.span(ms(10), ms(30_000));
                return self.mishap(Mishap::Late(by));
            }
            Family::Admin => match self.palette.commands.is_empty() {
                true => Kind::Kill,
                false => {
                    let (command, arguments) = self.pick(&self.palette.commands);
                    Kind::Admin { command, arguments }
                }
            },
            Family::Rare(rare) => return self.rare(rare, from).unwrap_or((Kind::Kill, of)),
            Family::Slow => {
                let device = self.pick(&[Device::Cpu, Device::Disk]);
                // Work that has begun keeps its pace: what is much slower would outlast the fault.
                Kind::Slow { device, times: 2 + self.short(32) }
            }
            Family::ClockJump => {
                let by = self.span(ms(100), ms(600_000)).as_nanos();
                let by = i64::try_from(by).expect("ten minutes");
                Kind::ClockJump { by_ns: if self.below(2) == 0 { by } else { -by } }
            }
        };
        (kind, of)
    }

    /// One message, whoever says it to whom: the next or one of the next; without words for any, a
    /// cut. Two processes drawn for it would seldom be those that say such things.
    fn mishap(&mut self, mishap: Mishap) -> (Kind, Group) {
        if self.palette.messages.is_empty() {
            return (Kind::Cut(self.reach(Direction::Both)), self.pick(&self.palette.targets));
        }
        let (direction, except) = (Direction::Both, Vec::new());
        let reach = Reach { from: vec![Group::Everything], except, direction };
        let message = self.pick(&self.palette.messages);
        let part = self.pick(&[Part::Request, Part::Reply]);
        let nth = Some(self.nth(16));
        let more = self.more(mishap);
        (Kind::Intercept { message, part, reach, nth, more, mishap }, Group::Everything)
    }

    /// Who misses one step of a protocol catches up with the next; not so who misses both.
    pub(super) fn more(&mut self, mishap: Mishap) -> u32 {
        if mishap == Mishap::Reset { self.pick(&[0, 0, 1, 1, 2]) } else { 0 }
    }
}
