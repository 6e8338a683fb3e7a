//! Hazards: how often hosts, racks and sites fail, and for how long.
//!
//! Here: the file's fields; the one that holds where the user gives none; which places of a design
//! each hazard strikes.
//! Never here: a draw.
//! Modelled on: `hazards.toml`, which explains each and names its source.

use std::collections::BTreeSet;

use serde::de::Error;
use serde::{Deserialize, Deserializer};

use super::model::{Placed, Scenario};
use super::spelling::serde_error;
use crate::engine::config::parse_span;
use crate::engine::time::SimDuration;
use crate::faults::{Direction, Group, Kind, Reach};

/// The hazards that hold where the user gives none.
pub const HAZARDS: &str = include_str!("hazards.toml");

/// The site of those who use a design, and of what leads them to it.
const USERS: &str = "users";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    hazard: Vec<Hazard>,
}

/// One way in which each place of a kind fails.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hazard {
    /// For tables.
    pub name: String,
    #[serde(rename = "scope", alias = "of")]
    of: Extent,
    kind: Harm,
    /// Mean time from a repair of one place to its next failure.
    #[serde(deserialize_with = "span::<_, 36_500>")]
    pub every: SimDuration,
    /// Mean time to repair. Each second of it is simulated.
    #[serde(deserialize_with = "span::<_, 7>")]
    pub repair: SimDuration,
    /// So many failures of a hundred bring another place along.
    #[serde(default, deserialize_with = "percent")]
    pub burst_percent: u64,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Extent {
    Host,
    Rack,
    Site,
    Domain,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Harm {
    PowerLoss,
    #[serde(rename = "network-partition", alias = "cut")]
    Cut,
}

fn span<'de, D: Deserializer<'de>, const DAYS_MAX: u64>(from: D) -> Result<SimDuration, D::Error> {
    let span = parse_span(&String::deserialize(from)?, None).map_err(Error::custom)?;
    let allowed = SimDuration::from_secs(1)..=SimDuration::from_secs(DAYS_MAX * 86_400);
    let wrong = || Error::custom(format!("expected 1s to {DAYS_MAX}d"));
    allowed.contains(&span).then_some(span).ok_or_else(wrong)
}

fn percent<'de, D: Deserializer<'de>>(from: D) -> Result<u64, D::Error> {
    let percent = u64::deserialize(from)?;
    (percent <= 100).then_some(percent).ok_or_else(|| Error::custom("expected 0 to 100"))
}

/// A host, rack, site or domain that can fail.
#[derive(Clone, Debug)]
pub struct Place {
    /// As a fault names it.
    pub group: Group,
    /// What runs there: processes that stand in for each other have the same number.
    pub roles: BTreeSet<usize>,
}

impl Hazard {
    /// Reads a file of them.
    ///
    /// # Errors
    /// What is wrong, with its line.
    pub fn read(text: &str) -> Result<Vec<Hazard>, String> {
        let file = toml::from_str::<File>(text);
        Ok(file.map_err(|error| serde_error("hazards", &error))?.hazard)
    }

    /// What it does to a place.
    pub fn kind(&self) -> Kind {
        let (from, except) = (vec![Group::Everything], Vec::new());
        match self.kind {
            Harm::PowerLoss => Kind::PowerLoss,
            Harm::Cut => Kind::Cut(Reach { from, except, direction: Direction::Both }),
        }
    }

    /// Those that it strikes in a design: all of its kind with daemons and without users.
    pub fn places(&self, design: &Scenario) -> Vec<Place> {
        let all = &design.topology;
        let groups: Vec<Group> = match self.of {
            Extent::Host => all.hosts.iter().map(|one| Group::Host(one.name.clone())).collect(),
            Extent::Rack => all.racks.iter().map(|one| Group::Rack(one.name.clone())).collect(),
            Extent::Site => all.sites.iter().map(|one| Group::Site(one.name.clone())).collect(),
            Extent::Domain => {
                all.domains.iter().map(|one| Group::Domain(one.name.clone())).collect()
            }
        };
        let users = design.hosts_in(&Group::Site(USERS.to_string()));
        let first_alike = |one: &Placed| {
            all.processes
                .iter()
                .position(|other| other.role == one.role && other.group == one.group)
        };
        let place = |group: Group| {
            let hosts = design.hosts_in(&group);
            let there = || all.processes.iter().filter(|one| hosts.contains(&one.host));
            let is_spared = there().any(|one| one.load.is_some() || users.contains(&one.host));
            let roles: BTreeSet<usize> = there().filter_map(first_alike).collect();
            (!is_spared && !roles.is_empty()).then_some(Place { group, roles })
        };
        groups.into_iter().filter_map(place).collect()
    }
}
