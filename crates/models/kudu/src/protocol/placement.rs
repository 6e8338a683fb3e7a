//! Chooses the tablet servers for a tablet's replicas.
//!
//! Each replica first gets a location, avoiding a majority in one location where possible, and then
//! a server there.
//!
//! Follows Kudu `master/placement_policy.cc` (`SelectLocation`, `PlaceExtraTabletReplica`,
//! `PickTabletServer`). Per-table and per-range balancing are not modelled.

use hadr_core::collections::OrdMap;
use hadr_core::mutation;
use hadr_raft::Server;

/// A tablet server that may get a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Candidate {
    pub server: Server,
    /// The server's failure domain.
    pub location: u32,
    /// The number of existing and pending replicas.
    pub replicas: u64,
}

/// Returns a uniformly random integer below its argument.
pub type RandomIndex<'a> = &'a mut dyn FnMut(u64) -> u64;

fn choose<T: Copy>(items: &[T], random: RandomIndex<'_>) -> Option<T> {
    let at = if items.len() < 2 { 0 } else { random(items.len() as u64) };
    items.get(usize::try_from(at).expect("few")).copied()
}

/// `SelectLocation` for the next of `count` replicas.
fn select_location(
    candidates: &[Candidate],
    placed: &[Candidate],
    count: usize,
    random: RandomIndex<'_>,
) -> Option<u32> {
    let mut locations: OrdMap<u32, (u64, u64)> = OrdMap::new();
    for candidate in candidates {
        let (servers, load) = locations.entry(candidate.location).or_default();
        (*servers, *load) = (*servers + 1, *load + candidate.replicas);
    }
    let location_count = locations.len();
    let (mut preferred, mut crowded) = (Vec::new(), Vec::new());
    for (at, (servers, load)) in locations {
        let here = placed.iter().filter(|candidate| candidate.location == at).count();
        if here as u64 == servers {
            continue;
        }
        let is_crowded = 0 < here
            && match location_count {
                1 => false,
                2 => count / 2 < here + 1,
                _ => count.div_ceil(2) <= here + 1,
            };
        let group = if mutation!("kudu/ignore-locations", is_crowded, false) {
            &mut crowded
        } else {
            &mut preferred
        };
        group.push((at, load + here as u64, servers));
    }
    let group = if preferred.is_empty() { crowded } else { preferred };
    // Compares load per server by cross-multiplying.
    let compare_load =
        |one: &(u32, u64, u64), other: &(u32, u64, u64)| (one.1 * other.2).cmp(&(other.1 * one.2));
    let least = group.iter().copied().min_by(compare_load)?;
    let equal = group.iter().filter(|one| compare_load(one, &least).is_eq());
    choose(&equal.map(|(at, ..)| *at).collect::<Vec<_>>(), random)
}

/// `PickTabletServer`: picks a server with the fewest replicas.
fn pick_server(
    candidates: &[Candidate],
    placed: &[Candidate],
    location: u32,
    random: RandomIndex<'_>,
) -> Option<Candidate> {
    let is_free =
        |candidate: &&Candidate| placed.iter().all(|other| other.server != candidate.server);
    let here = candidates.iter().filter(|candidate| candidate.location == location).filter(is_free);
    let least = here.clone().map(|candidate| candidate.replicas).min()?;
    choose(
        &here.filter(|candidate| candidate.replicas == least).copied().collect::<Vec<_>>(),
        random,
    )
}

/// `PlaceTabletReplicas`. Returns `None` if there are too few servers.
pub fn place(
    candidates: &[Candidate],
    count: usize,
    random: RandomIndex<'_>,
) -> Option<Vec<Server>> {
    let mut placed: Vec<Candidate> = Vec::new();
    while placed.len() < count {
        let at = select_location(candidates, &placed, count, random)?;
        placed.push(pick_server(candidates, &placed, at, random)?);
    }
    Some(placed.iter().map(|candidate| candidate.server).collect())
}

/// `PlaceExtraTabletReplica`: places one more replica, considering the existing ones on live
/// servers.
pub fn place_extra(
    candidates: &[Candidate],
    existing: &[Server],
    random: RandomIndex<'_>,
) -> Option<Server> {
    let alive = candidates.iter().filter(|candidate| existing.contains(&candidate.server));
    let placed: Vec<Candidate> = alive.copied().collect();
    let at = select_location(candidates, &placed, existing.len(), random)?;
    pick_server(candidates, &placed, at, random).map(|candidate| candidate.server)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Servers in the first location are empty, so load alone would always choose them.
    fn servers(locations: &[u32]) -> Vec<Candidate> {
        let candidate = |(at, location): (u32, &u32)| Candidate {
            server: Server(at),
            location: *location,
            replicas: if *location == 0 { 0 } else { 9 },
        };
        (0..).zip(locations).map(candidate).collect()
    }

    fn spread(locations: &[u32], count: usize) -> Vec<usize> {
        let candidates = servers(locations);
        let placed = place(&candidates, count, &mut |_| 0).expect("enough servers exist");
        let of = |location| {
            let is_there = |server: &&Server| candidates[server.0 as usize].location == location;
            placed.iter().filter(is_there).count()
        };
        let mut spread: Vec<usize> = (0..3).map(of).collect();
        spread.sort_unstable();
        spread
    }

    #[test]
    fn three_locations_prevent_local_majority() {
        assert_eq!(spread(&[0, 0, 0, 1, 2], 3), [1, 1, 1]);
        assert_eq!(spread(&[0, 0, 0, 1, 1, 1, 2, 2], 5), [1, 2, 2]);
        assert_eq!(spread(&[0, 0, 0, 1, 1, 1], 3), [0, 1, 2]);
        assert_eq!(spread(&[0, 0, 0, 0], 3), [0, 0, 3]);
        assert!(place(&servers(&[0, 1]), 3, &mut |_| 0).is_none());
    }

    #[test]
    fn replacement_uses_failed_replicas_location() {
        let mut alive = servers(&[0, 0, 1, 1, 2, 2]);
        alive.remove(4);
        let extra = place_extra(&alive, &[Server(0), Server(2), Server(4)], &mut |_| 0);
        assert_eq!(extra, Some(Server(5)));
    }
}
