//! Fault kinds that are generated only on request, because few systems claim to tolerate them.
//!
//! See Ganesan et al., "Redundancy does not imply fault tolerance" (FAST'17), and ConfErr.

use hadr_core::engine::network::impair::Impairment;
use hadr_core::engine::time::SimDuration;

use super::{PlanGenerator, unique_name};
use crate::{Backup, Direction, End, Fault, Group, Kind, When};

/// An opt-in fault kind for fuzzing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rare {
    /// Clocks drift by 0.02 to 10 %.
    ClockDrift,
    /// The last records of a log are unreadable, at one member of a quorum.
    DiskCorrupt,
    /// One quorum member's disks acknowledge fsync without persisting, and then lose power.
    DiskLie,
    /// Packets are duplicated.
    Duplication,
    /// One quorum member's volume is restored to its state a few seconds earlier.
    Restore,
    /// The request rate rises by a factor of 2 to 17.
    Surge,
    /// Misconfiguration: one key of one daemon is set to an extreme of its range.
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

    /// Returns the name of the fault kind.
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

    pub(super) const fn damages_disk(self) -> bool {
        matches!(self, Rare::DiskCorrupt | Rare::DiskLie | Rare::Restore)
    }
}

/// Possible misconfigurations of daemons that read the same files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Misconfigurations {
    /// The daemons. Never empty.
    pub of: Vec<Group>,
    /// Key-value pairs. Never empty.
    pub lines: Vec<(String, String)>,
}

impl PlanGenerator<'_> {
    /// Samples the kind and target of a fault at or after `from`. Returns `None` if the design has
    /// no suitable target.
    pub(super) fn rare(&mut self, rare: Rare, from: SimDuration) -> Option<(Kind, Group)> {
        let (wiped, typos) = (&self.space.wiped, &self.space.typos);
        let of = match rare.damages_disk() {
            true => wiped.get(self.index(wiped.len().max(1)))?.0.clone(),
            false => self.target(),
        };
        let kind = match rare {
            Rare::ClockDrift => {
                let ppm = 195 * (1 + self.small_number(256)).cast_signed();
                Kind::ClockDrift { ppm: self.pick(&[ppm, -ppm]) }
            }
            Rare::DiskCorrupt => Kind::DiskCorrupt { records: 1 + self.small_number(8) },
            Rare::DiskLie => Kind::DiskLie,
            Rare::Duplication => {
                let by = Impairment::Duplication { ppm: self.pick(&[10_000, 100_000, 1_000_000]) };
                Kind::Impair { reach: self.reach(Direction::Both), by }
            }
            Rare::Restore => Kind::Restore(Backup::Taken(from)),
            Rare::Surge => {
                return Some((Kind::Surge { times: 2 + self.small_number(8) }, Group::Everything));
            }
            Rare::Typo => {
                let Misconfigurations { of, lines } = typos.get(self.index(typos.len().max(1)))?;
                let (key, value) = self.pick(lines);
                return Some((Kind::Typo { key, value }, self.pick(of)));
            }
        };
        Some((kind, of))
    }
}

/// Returns a power loss just before a `DiskLie` ends. Without one, the skipped syncs would have no
/// effect.
pub(super) fn exposing_power_loss(lie: &Fault, existing: &[Fault]) -> Option<Fault> {
    let (Kind::DiskLie, End::After(duration)) = (&lie.kind, &lie.until) else { return None };
    Some(Fault {
        name: unique_name("exposure", existing),
        kind: Kind::PowerLoss,
        when: When { after: lie.when.after + duration.scaled(9, 10), ..lie.when.clone() },
        until: End::After(SimDuration::from_secs(1)),
        ..lie.clone()
    })
}
