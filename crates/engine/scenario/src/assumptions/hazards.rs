//! Failure rates and repair times of hosts, racks and sites.
//!
//! The defaults are in `hazards.toml`, which explains each and cites its source.

use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;
use hadr_faults::{Direction, Group, Kind, Reach};
use serde::de::Error;
use serde::{Deserialize, Deserializer};

use crate::model::{ProcessSpec, Scenario};
use crate::syntax::diagnostic::SpannedError;
use crate::syntax::duration;
use crate::syntax::spelling::read_assumptions;

/// The default hazards, as TOML.
pub const HAZARDS: &str = include_str!("hazards.toml");

/// The site that holds the clients and their traffic routing. Hazards never affect it.
const USERS_SITE: &str = "users";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    hazard: Vec<Hazard>,
}

/// A failure mode that applies to every host, rack, site or domain.
// Shard files store a hash of the `Debug` output, which `tests/it/stored_hashes` pins.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hazard {
    /// The label in report tables.
    pub name: String,
    #[serde(rename = "scope")]
    of: HazardScope,
    kind: HazardKind,
    /// Mean time from the repair of a failure domain to its next failure.
    #[serde(deserialize_with = "span::<_, 36_500>")]
    pub every: SimDuration,
    /// Mean time to repair. The whole period is simulated.
    #[serde(deserialize_with = "span::<_, 7>")]
    pub repair: SimDuration,
    /// Percentage of failures that also take down another failure domain.
    #[serde(default, deserialize_with = "percent")]
    pub burst_percent: u64,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum HazardScope {
    Host,
    Rack,
    Site,
    Domain,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum HazardKind {
    PowerLoss,
    #[serde(rename = "network-partition")]
    Cut,
}

fn span<'de, D: Deserializer<'de>, const DAYS_MAX: u64>(from: D) -> Result<SimDuration, D::Error> {
    let span = duration::parse(&String::deserialize(from)?).map_err(Error::custom)?;
    let allowed = SimDuration::from_secs(1)..=SimDuration::from_secs(DAYS_MAX * 86_400);
    let out_of_range = || Error::custom(format!("expected 1s to {DAYS_MAX}d"));
    allowed.contains(&span).then_some(span).ok_or_else(out_of_range)
}

fn percent<'de, D: Deserializer<'de>>(from: D) -> Result<u64, D::Error> {
    let percent = u64::deserialize(from)?;
    (percent <= 100).then_some(percent).ok_or_else(|| Error::custom("expected 0 to 100"))
}

/// A host, rack, site or domain that can fail.
#[derive(Clone, Debug)]
pub struct Place {
    /// The fault target.
    pub group: Group,
    /// The roles that run there. Redundant processes share an index.
    pub roles: BTreeSet<usize>,
}

impl Hazard {
    /// Parses a hazards file.
    ///
    /// # Errors
    /// Fails, with a position in source 0, if the file is invalid.
    pub fn read(text: &str) -> Result<Vec<Hazard>, SpannedError> {
        read_assumptions("hazards", text).map(|file: File| file.hazard)
    }

    /// The kind of fault to inject.
    pub fn kind(&self) -> Kind {
        let (from, except) = (vec![Group::Everything], Vec::new());
        match self.kind {
            HazardKind::PowerLoss => Kind::PowerLoss,
            HazardKind::Cut => Kind::Cut(Reach { from, except, direction: Direction::Both }),
        }
    }

    /// The failure domains in this hazard's scope that run daemons, and no clients other than
    /// those whose service and group also have a client at the users' site.
    pub fn places(&self, design: &Scenario) -> Vec<Place> {
        let topology = &design.topology;
        let groups: Vec<Group> = match self.of {
            HazardScope::Host => {
                topology.hosts.iter().map(|host| Group::Host(host.name.clone())).collect()
            }
            HazardScope::Rack => {
                topology.racks.iter().map(|rack| Group::Rack(rack.name.clone())).collect()
            }
            HazardScope::Site => {
                topology.sites.iter().map(|site| Group::Site(site.name.clone())).collect()
            }
            HazardScope::Domain => {
                topology.domains.iter().map(|domain| Group::Domain(domain.name.clone())).collect()
            }
        };
        let users = design.hosts_in(&Group::Site(USERS_SITE.to_string()));
        let role_index = |process: &ProcessSpec| {
            topology
                .processes
                .iter()
                .position(|other| other.role == process.role && other.group == process.group)
        };
        let service = |client: &ProcessSpec| client.load.map(|load| &design.loads[load].service);
        let is_only_observer = |client: &ProcessSpec| {
            let mut remote = topology.processes.iter().filter(|other| users.contains(&other.host));
            client.load.is_some()
                && !remote
                    .any(|other| service(other) == service(client) && other.group == client.group)
        };
        let place = |group: Group| {
            let hosts = design.hosts_in(&group);
            let processes =
                || topology.processes.iter().filter(|process| hosts.contains(&process.host));
            let has_clients = processes()
                .any(|process| is_only_observer(process) || users.contains(&process.host));
            let daemons = processes().filter(|process| process.load.is_none());
            let roles: BTreeSet<usize> = daemons.filter_map(role_index).collect();
            (!has_clients && !roles.is_empty()).then_some(Place { group, roles })
        };
        groups.into_iter().filter_map(place).collect()
    }
}
