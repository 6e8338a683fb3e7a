//! Cuts: which hosts may not be lost together.
//!
//! A goal (to write edits, to choose a leader, to fail over) needs so many votes of some hosts,
//! several times over. Its minimal cut sets are the smallest sets of hosts whose loss breaks one of
//! these needs. Quorums are thresholds, not paths: there is no graph to search, and up to order
//! three all sets can be tried.
//!
//! Here: goals, minimal cut sets up to order three, racks, sites and domains that hold one.
//! Never here: whether that is bad (`places`).
//! Modelled on: fault trees, MOCUS.

use std::collections::BTreeSet;

use super::design::{Design, Nameservice, Origin};
use super::extents::{Place, places};
use super::need::Need;
use super::{fencing, voters};
use crate::scenario::model::{Placed, Topology};

/// Larger sets are rarely lost together.
const ORDER_MAX: usize = 3;

/// Something that must stay possible.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Goal {
    /// `writing`, say.
    pub name: &'static str,
    /// Of which nameservice, where there are several.
    pub of: Option<String>,
    /// Its minimal cut sets, gathered.
    pub cuts: Vec<Cut>,
}

/// Minimal cut sets of one size: any so many of these hosts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cut {
    /// How many must be lost.
    pub any: usize,
    /// Of these hosts.
    pub of: Vec<String>,
    /// Racks, of several, that hold enough of them; a rack stands for its switch too.
    pub racks: Vec<String>,
    /// Sites, of several, that hold enough of them.
    pub sites: Vec<String>,
    /// Switches that racks share, feeds and chillers that hold enough of them.
    pub domains: Vec<String>,
}

fn majority(of: &[&Placed]) -> Need {
    Need::majority(of.iter().map(|process| process.host))
}

fn one(of: &[&Placed]) -> Need {
    Need::one(of.iter().map(|process| process.host))
}

/// What it takes to write edits.
pub(super) fn to_write(service: &Nameservice<'_>) -> Vec<Need> {
    let log = service.filer.map_or_else(|| majority(&service.journals), |filer| one(&[filer]));
    vec![log, one(&service.namenodes)]
}

/// What it takes these servers to choose a leader.
pub(super) fn to_elect(design: &Design<'_>, servers: &[&Placed]) -> Vec<Need> {
    if servers.is_empty() || voters::stand_alone(design) {
        return Vec::new(); // nobody elects anybody
    }
    let alone = voters::go_on_alone(design, servers);
    if !alone.is_empty() {
        return vec![one(&alone)];
    }
    let host_of = |id: usize| {
        let name = format!("zk{id}"); // as an import names them
        servers.iter().find(|server| server.name == name).map(|server| server.host)
    };
    let groups = voters::groups(design).into_iter().map(|group| {
        group.into_iter().filter_map(|(id, votes)| Some((host_of(id)?, votes))).collect()
    });
    // Of another ensemble zoo.cfg says nothing.
    let groups = Vec::from_iter(groups.filter(|group: &Vec<(usize, u64)>| !group.is_empty()));
    vec![if groups.is_empty() { majority(servers) } else { Need::hierarchy(groups) }]
}

/// What it takes a controller to get the lock: a leader, and a server that it knows of.
pub(super) fn to_lock(design: &Design<'_>, service: &Nameservice<'_>) -> Vec<Need> {
    let mut needs = to_elect(design, &service.servers);
    needs.extend(design.short_list(service).map(|named| one(&named)));
    needs
}

/// Whether needs are met without some hosts.
pub(super) fn met(needs: &[Need], lost: &BTreeSet<usize>) -> bool {
    needs.iter().all(|need| need.met(lost))
}

/// Every minimal set of at most three hosts whose loss breaks a need.
fn minimal(needs: &[Need]) -> Vec<BTreeSet<usize>> {
    // The hosts of a large quorum would be tried three by three in vain.
    let needs = &Vec::from_iter(needs.iter().filter(|need| !need.bears(ORDER_MAX)).cloned());
    let hosts: BTreeSet<usize> = needs.iter().flat_map(Need::voters).collect();
    let mut found: Vec<BTreeSet<usize>> = Vec::new();
    let mut sets: Vec<BTreeSet<usize>> = vec![BTreeSet::new()];
    for _order in 1..=ORDER_MAX {
        let mut larger = Vec::new();
        for set in &sets {
            let behind = hosts.iter().filter(|host| set.last().is_none_or(|last| last < *host));
            for host in behind {
                let with: BTreeSet<usize> = set.iter().copied().chain([*host]).collect();
                if found.iter().any(|cut| cut.is_subset(&with)) {
                    continue;
                }
                match met(needs, &with) {
                    true => larger.push(with),
                    false => found.push(with),
                }
            }
        }
        sets = larger;
    }
    found
}

/// The goals of a design whose servers are known.
pub(super) fn goals(design: &Design<'_>) -> Vec<Goal> {
    if design.origin == Origin::Client {
        return Vec::new();
    }
    let topology = &design.scenario.topology;
    let services = design.nameservices();
    let mut goals = Vec::new();
    let several = 1 < services.len();
    for service in &services {
        let of = service.name.filter(|_| several).map(str::to_string);
        let write = to_write(service);
        goals.push(goal("writing", of.clone(), &write, topology));
        if service.automatic {
            let mut all = [write, to_lock(design, service)].concat();
            if fencing::needs_the_old_host(design, service) {
                all.extend(service.namenodes.iter().map(|namenode| one(&[namenode])));
            }
            goals.push(goal("failover", of, &all, topology));
        }
    }
    let used = services.is_empty() || services.iter().any(|service| service.automatic);
    let ensembles = design.groups("zookeeper");
    let several = 1 < ensembles.len();
    for (name, servers) in ensembles {
        let elect = to_elect(design, &servers);
        if used && !elect.is_empty() {
            let of = name.filter(|_| several).map(str::to_string);
            goals.push(goal("election", of, &elect, topology));
        }
    }
    goals
}

fn goal(name: &'static str, of: Option<String>, needs: &[Need], topology: &Topology) -> Goal {
    let [_, racks, sites, _, domains] = places(topology);
    let cut = |any: usize, of: &BTreeSet<usize>| {
        let enough = |places: &[Place<'_>]| {
            let hold = places.iter().filter(|place| any <= place.hosts.intersection(of).count());
            hold.map(|place| place.name.to_string()).collect()
        };
        let of = of.iter().map(|host| topology.hosts[*host].name.clone()).collect();
        Cut { any, of, racks: enough(&racks), sites: enough(&sites), domains: enough(&domains) }
    };
    let cuts = minimal(needs);
    let mut gathered: BTreeSet<Cut> = BTreeSet::new();
    let single: BTreeSet<usize> =
        cuts.iter().filter(|cut| cut.len() == 1).flatten().copied().collect();
    if !single.is_empty() {
        gathered.insert(cut(1, &single));
    }
    for need in needs {
        let breaks = |cut: &&BTreeSet<usize>| !met(std::slice::from_ref(need), cut);
        for order in 2..=ORDER_MAX {
            let of_order = cuts.iter().filter(|cut| cut.len() == order).filter(breaks);
            let of_order: Vec<&BTreeSet<usize>> = of_order.collect();
            let union: BTreeSet<usize> = of_order.iter().copied().flatten().copied().collect();
            if of_order.len() == choose(union.len(), order) && !of_order.is_empty() {
                gathered.insert(cut(order, &union));
            } else {
                gathered.extend(of_order.into_iter().map(|set| cut(order, set)));
            }
        }
    }
    // Two needs may break with the same hosts: what a wider row says is not said again.
    let said_by = |wide: &Cut, cut: &Cut| {
        wide != cut && wide.any == cut.any && cut.of.iter().all(|host| wide.of.contains(host))
    };
    let said_once = |cut: &&Cut| !gathered.iter().any(|wide| said_by(wide, cut));
    Goal { name, of, cuts: gathered.iter().filter(said_once).cloned().collect() }
}

/// How many sets of `few` there are among `many`.
fn choose(many: usize, few: usize) -> usize {
    (0..few).fold(1, |product, taken| product * many.saturating_sub(taken) / (taken + 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Independent of the search: every subset of the hosts, the minimal ones picked afterwards.
    fn by_brute_force(needs: &[Need], hosts: usize) -> BTreeSet<BTreeSet<usize>> {
        let sets = (0_u32..1 << hosts)
            .map(|bits| (0..hosts).filter(|host| bits >> host & 1 == 1).collect::<BTreeSet<_>>());
        let broken: Vec<_> = sets.filter(|set| !met(needs, set)).collect();
        let minimal = broken.iter().filter(|set| {
            !broken.iter().any(|other| other.is_subset(set) && other.len() < set.len())
        });
        minimal.filter(|set| set.len() <= ORDER_MAX).cloned().collect()
    }

    #[test]
    fn minimal_cut_sets_are_those_of_all_subsets() {
        let majority = |of: &[usize]| Need::majority(of.iter().copied());
        let one = |of: &[usize]| Need::one(of.iter().copied());
        let heavy = Need::hierarchy([vec![(0, 10), (1, 1), (2, 1)]]);
        let cases = [
            vec![majority(&[0, 1, 2]), one(&[3, 4])],
            vec![majority(&[0, 1, 2]), one(&[0, 1]), majority(&[2, 3, 4])],
            vec![majority(&[0, 0, 1])],
            vec![majority(&[0, 1, 2, 3, 4]), one(&[0, 5])],
            vec![majority(&[0, 1, 2, 3]), one(&[4])],
            vec![heavy, one(&[1, 3])],
            vec![majority(&[0, 1, 2, 3, 4, 5, 6]), one(&[0, 1])],
            vec![majority(&[0, 0, 1, 2, 3, 4, 5]), one(&[0, 1, 2, 3])],
        ];
        for needs in cases {
            let found: BTreeSet<_> = minimal(&needs).into_iter().collect();
            assert_eq!(found, by_brute_force(&needs, 7), "{needs:?}");
        }
    }
}
