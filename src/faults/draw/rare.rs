//! Rare: kinds that are drawn only on request, since few systems promise to bear them.
//!
//! Here: these kinds, how much of each, and the power cut that shows a disk to have lied.
//! Never here: whose disks may be spoilt, which lines mistyped (a scenario's palette).
//! Modelled on: Ganesan et al., "Redundancy does not imply fault tolerance" (FAST'17); ConfErr.

use super::{Drawer, free_name};
use crate::engine::impair::Impairment;
use crate::engine::time::SimDuration;
use crate::faults::{Backup, Direction, End, Fault, Group, Kind, When};

/// A kind that a search can be asked to draw as well.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rare {
    /// Clocks are off by 0.02 to 10 %.
    ClockDrift,
    /// The last records of a log are unreadable, at one member of a quorum.
    DiskCorrupt,
    /// The disks of one member of a quorum do not sync, and then lose power.
    DiskLie,
    /// Packets come twice.
    Duplication,
    /// One member of a quorum gets its volume back as it was some seconds before.
    Restore,
    /// Users call 2 to 17 times as often.
    Surge,
    /// One daemon has one key at an end of its range.
    Typo,
}

impl Rare {
    /// In order of name.
    pub const ALL: [Rare; 7] = [
        Rare::ClockDrift,
        Rare::DiskCorrupt,
        Rare::DiskLie,
        Rare::Duplication,
        Rare::Restore,
        Rare::Surge,
        Rare::Typo,
    ];

    /// That of its kind of fault.
    pub const fn name(self) -> &'static str {
        match self {
            Rare::ClockDrift => "clock-drift",
            Rare::DiskCorrupt => "disk-corrupt",
            Rare::DiskLie => "disk-lie",
            Rare::Duplication => "duplication",
            Rare::Restore => "restore",
            Rare::Surge => "surge",
            Rare::Typo => "typo",
        }
    }

    pub(super) const fn spoils_a_disk(self) -> bool {
        matches!(self, Rare::DiskCorrupt | Rare::DiskLie | Rare::Restore)
    }
}

/// Daemons that read the same files, and lines that these may come to have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Typos {
    /// One at least.
    pub of: Vec<Group>,
    /// Keys and values, one at least.
    pub lines: Vec<(String, String)>,
}

impl Drawer<'_> {
    /// What it does to whom, from a moment on; none: the design has nobody for it.
    pub(super) fn rare(&mut self, rare: Rare, from: SimDuration) -> Option<(Kind, Group)> {
        let (wiped, typos) = (&self.palette.wiped, &self.palette.typos);
        let of = match rare.spoils_a_disk() {
            true => wiped.get(self.index(wiped.len().max(1)))?.0.clone(),
            false => self.target(),
        };
        let kind = match rare {
            Rare::ClockDrift => {
                let ppm = 195 * (1 + self.short(256)).cast_signed();
                Kind::ClockDrift { ppm: self.pick(&[ppm, -ppm]) }
            }
            Rare::DiskCorrupt => Kind::DiskCorrupt { records: 1 + self.short(8) },
            Rare::DiskLie => Kind::DiskLie,
            Rare::Duplication => {
                let by = Impairment::Duplication { ppm: self.pick(&[10_000, 100_000, 1_000_000]) };
                Kind::Impair { reach: self.reach(Direction::Both), by }
            }
            Rare::Restore => Kind::Restore(Backup::Taken(from)),
            Rare::Surge => {
                return Some((Kind::Surge { times: 2 + self.short(8) }, Group::Everything));
            }
            Rare::Typo => {
                let Typos { of, lines } = typos.get(self.index(typos.len().max(1)))?;
                let (key, value) = self.pick(lines);
                return Some((Kind::Typo { key, value }, self.pick(of)));
            }
        };
        Some((kind, of))
    }
}

/// Nobody notices what a disk has not synced until its power fails: just before it is good again.
pub(super) fn exposure(lie: &Fault, beside: &[Fault]) -> Option<Fault> {
    let (Kind::DiskLie, End::After(span)) = (&lie.kind, &lie.until) else { return None };
    Some(Fault {
        name: free_name("exposure", beside),
        kind: Kind::PowerLoss,
        when: When { after: lie.when.after + span.scaled(9, 10), ..lie.when.clone() },
        until: End::After(SimDuration::from_secs(1)),
        ..lie.clone()
    })
}
