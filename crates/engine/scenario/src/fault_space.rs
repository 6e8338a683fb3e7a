//! Derives the targets, triggers and commands that the fuzzer may use in a scenario.
//!
//! As in FoundationDB's simulator, the topology determines what may be destroyed.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use hadr_core::engine::trigger::DISK_WRITE;
use hadr_core::history::{EventName, Role};
use hadr_faults::draw::{FaultSpace, Misconfigurations};
use hadr_faults::{Group, Trigger};

use super::model::{Scenario, Topology};
use super::vocabulary::Vocabulary;

/// The number of a role's processes in the group that has the fewest, or 0. The server of another
/// cluster cannot replace a lost one.
pub fn smallest_group(scenario: &Scenario, role: &str) -> usize {
    let mut sizes = BTreeMap::new();
    for process in scenario.topology.processes.iter().filter(|process| process.role == role) {
        *sizes.entry(&process.group).or_insert(0) += 1;
    }
    sizes.into_values().min().unwrap_or(0)
}

impl Scenario {
    /// The fault targets, triggers and operator commands available to the fuzzer.
    pub fn fault_space(&self, vocabulary: &Vocabulary) -> FaultSpace {
        let processes = &self.topology.processes;
        let has = |role: &str| processes.iter().any(|process| process.role == role);
        let is_daemon = |role: &str| vocabulary.role(role).is_some_and(|role| !role.is_client);
        let selectors = vocabulary.selectors.iter().filter(|selector| has(selector.role));
        let selectors = selectors.map(|selector| Group::Selector(selector.name.to_string()));
        let daemons = processes.iter().filter(|process| is_daemon(&process.role));
        let daemons = daemons.map(|process| Group::Process(process.name.clone()));
        let roles = vocabulary.roles.iter().filter(|role| !role.is_client && has(role.name));
        let roles = roles.map(|role| Group::Role(role.name.to_string()));
        let roles: Vec<Group> = roles.collect();
        let racks = self.topology.racks.iter().map(|rack| Group::Rack(rack.name.clone()));
        let sites = self.topology.sites.iter().map(|site| Group::Site(site.name.clone()));
        let (racks, sites): (Vec<_>, Vec<_>) = (racks.collect(), sites.collect());
        let places = [racks, sites].into_iter().filter(|places| 1 < places.len()).flatten();
        let mut targets: Vec<Group> = selectors.chain(daemons).collect();
        let mut others = vec![Group::Everything];
        others.extend(roles.iter().chain(&targets).cloned());
        targets.extend(places);
        targets.extend(self.servers_near_clients());
        targets
            .extend(self.topology.domains.iter().map(|domain| Group::Domain(domain.name.clone())));

        let tracepoints = vocabulary.marks.iter().filter(|mark| mark.name != DISK_WRITE);
        let crash_points: Vec<String> = tracepoints.map(|mark| mark.name.to_string()).collect();
        let steps = crash_points.iter();
        let steps = steps.map(|mark| Trigger::Tracepoint { mark: mark.clone(), nth: 1, by: None });
        let events = vocabulary.notes.iter().map(|note| EventName::named(note.name));
        let events = events.map(|note| Trigger::Noted { note, nth: 1, by: None });
        let claims = Role::ALL.map(|role| Trigger::RoleClaimed { role, nth: 1, by: None });
        let losses = Role::ALL.map(|role| Trigger::RoleLost { role, nth: 1, by: None });
        let steps = steps.chain(events).chain(claims).chain(losses).collect();
        let messages = vocabulary.messages.clone();
        let commands = vocabulary.commands.iter().flat_map(|command| {
            let (role, tried) = command.tried;
            let mut invocations: Vec<(String, Vec<String>)> = Vec::new();
            for process in processes.iter().filter(|process| process.role == role) {
                for arguments in tried {
                    let arguments = arguments.replace("{}", &process.name);
                    // Without a second placeholder, every other process gives the same line.
                    let others = if arguments.contains('{') { processes.len() } else { 1 };
                    for other in &processes[..others] {
                        let line = arguments.replace(&format!("{{{}}}", other.role), &other.name);
                        let words = line.split_whitespace().map(str::to_string).collect();
                        invocations
                            .extend((!line.contains('{')).then(|| (command.name.into(), words)));
                    }
                }
            }
            invocations.dedup();
            invocations
        });
        let commands = commands.collect();
        // Allow wiping one fixed disk in each quorum that can spare a member. Wiping more would
        // make data loss legitimate.
        let voters = vocabulary.selectors.iter().filter(|selector| selector.is_minority);
        let last_of_each = |role: &str, sizes: RangeInclusive<usize>| {
            let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
            for process in processes.iter().filter(|process| process.role == role) {
                groups.entry(&process.group).or_default().push(process);
            }
            let quorums = groups.into_values().filter(move |all| sizes.contains(&all.len()));
            quorums.filter_map(|all| all.last().copied())
        };
        let wiped = voters.clone().flat_map(|selector| last_of_each(selector.role, 3..=usize::MAX));
        let parts = |role: &str| {
            let parts =
                vocabulary.parts.iter().filter(|part| part.role == role).map(|part| part.files);
            [None].into_iter().chain(parts.map(|files| Some(files.to_string()))).collect::<Vec<_>>()
        };
        let wiped = wiped.flat_map(|process| {
            let target = Group::Process(process.name.clone());
            parts(&process.role).into_iter().map(move |files| (target.clone(), files))
        });
        let wiped = wiped.collect();
        let members = |role| smallest_group(self, role);
        let mut expendable: BTreeMap<&str, Vec<Group>> = BTreeMap::new();
        for selector in vocabulary.selectors.iter().filter(|selector| selector.is_expendable) {
            if (if selector.is_minority { 2 } else { 1 }) < members(selector.role) {
                let group = Group::Selector(selector.name.to_string());
                expendable.entry(selector.role).or_default().push(group);
            }
        }
        // A quorum of two looks redundant, but has no minority that a selector could choose.
        for process in voters.flat_map(|selector| last_of_each(selector.role, 2..=2)) {
            expendable.entry(&process.role).or_default().push(Group::Process(process.name.clone()));
        }
        let expendable =
            expendable.into_values().chain(self.expendable_sites(vocabulary)).collect();
        FaultSpace {
            targets,
            others,
            steps,
            crash_points,
            commands,
            messages,
            roles,
            wiped,
            expendable,
            also: Vec::new(),
            typos: self.misconfigurations(vocabulary),
        }
    }

    /// The servers of each site, if the design is a stretched cluster: whichever site is lost, each
    /// quorum keeps a majority and each other role a server. A design with a cluster for each site
    /// needs a runbook instead.
    fn expendable_sites(&self, vocabulary: &Vocabulary) -> Option<Vec<Group>> {
        let Topology { processes, hosts, racks, sites, .. } = &self.topology;
        let mut clusters: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for server in processes.iter().filter(|process| process.load.is_none()) {
            let site = racks[hosts[server.host].rack].site;
            clusters.entry((&server.role, &server.group)).or_default().push(site);
        }
        let is_quorum = |role: &str| {
            let mut selectors = vocabulary.selectors.iter();
            selectors.any(|selector| selector.is_minority && selector.role == role)
        };
        let survives = |lost: &usize| {
            clusters.iter().all(|((role, _), members)| {
                let left = members.iter().filter(|site| *site != lost).count();
                if is_quorum(role) { members.len() < 2 * left } else { 0 < left }
            })
        };
        let servers_of = |site: &usize| Group::Beside {
            role: Group::SERVERS.to_string(),
            whom: Box::new(Group::Site(sites[*site].name.clone())),
        };
        let occupied = BTreeSet::from_iter(clusters.values().flatten().copied());
        let has_quorum = clusters.keys().any(|(role, _)| is_quorum(role));
        let is_stretched = has_quorum && occupied.iter().all(survives);
        is_stretched.then(|| occupied.iter().map(servers_of).collect())
    }

    /// Targets for just the servers of each rack or site that also has clients. The clients must
    /// survive to read back what was written.
    fn servers_near_clients(&self) -> Vec<Group> {
        let Topology { processes, hosts, racks, sites, .. } = &self.topology;
        let places = |for_clients: bool| {
            let occupied = processes.iter().filter(|process| process.load.is_some() == for_clients);
            let occupied = BTreeSet::from_iter(occupied.map(|process| hosts[process.host].rack));
            let groups_of = |rack: usize| {
                let (site, rack) = (&sites[racks[rack].site].name, &racks[rack].name);
                let rack = (1 < racks.len()).then(|| Group::Rack(rack.clone()));
                rack.into_iter().chain((1 < sites.len()).then(|| Group::Site(site.clone())))
            };
            Vec::from_iter(occupied.into_iter().flat_map(groups_of))
        };
        let (mut shared, with_servers) = (places(true), places(false));
        shared.retain(|place| with_servers.contains(place));
        let first =
            shared.iter().enumerate().filter(|(nth, place)| !shared[..*nth].contains(place));
        let role = Group::SERVERS.to_string();
        first
            .map(|(_, at)| Group::Beside { role: role.clone(), whom: Box::new(at.clone()) })
            .collect()
    }

    /// Sets each upstream key to either end of its sweep range.
    fn misconfigurations(&self, vocabulary: &Vocabulary) -> Vec<Misconfigurations> {
        let mut readers: BTreeMap<&str, Vec<Group>> = BTreeMap::new();
        for process in &self.topology.processes {
            if let Some(role) = vocabulary.role(&process.built_by).filter(|role| !role.is_client) {
                readers.entry(role.family).or_default().push(Group::Process(process.name.clone()));
            }
        }
        // These keys share HDFS's family.
        let optional = [("yarn.", "resourcemanager"), ("dfs.federation.router.", "router")];
        let has = |role| self.topology.processes.iter().any(|process| process.built_by == role);
        let has_reader =
            |key: &str| optional.iter().all(|(start, role)| !key.starts_with(start) || has(*role));
        let misconfigurations = readers.into_iter().map(|(family, of)| {
            let keys =
                vocabulary.keys_of(family).into_values().filter(|key| has_reader(key.name()));
            let lines = keys.filter(|key| !key.name().starts_with("hadr.")).flat_map(|key| {
                let ends = <[String; 2]>::from(key.sweep_text()).into_iter();
                // A digest would be redacted in the finding, which then would not replay.
                ends.filter(|end| !end.is_empty() && !end.starts_with("digest:"))
                    .map(|end| (key.name().to_string(), end))
            });
            Misconfigurations { of, lines: Vec::from_iter(BTreeSet::from_iter(lines)) }
        });
        misconfigurations.filter(|misconfigurations| !misconfigurations.lines.is_empty()).collect()
    }
}
