//! Placement: which tablet servers get the replicas of a tablet.
//!
//! First a location for each, so that none has a majority if that can be; then a server there.
//!
//! Here: both choices.
//! Never here: who is alive.
//! Modelled on: Kudu `master/placement_policy.cc`: `SelectLocation`, `PlaceExtraTabletReplica`,
//! `PickTabletServer`.
//! Left out: several tables and ranges, whose replicas are spread each for itself.

use crate::collections::OrdMap;
use crate::mutation;
use crate::protocols::raft::Server;

/// A tablet server that may get a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// Which.
    pub server: Server,
    /// Where it stands.
    pub location: u32,
    /// Replicas that it has, and will soon have.
    pub replicas: u64,
}

/// One of so many, drawn.
pub type Draw<'a> = &'a mut dyn FnMut(u64) -> u64;

fn drawn<T: Copy>(among: &[T], draw: Draw<'_>) -> Option<T> {
    let at = if among.len() < 2 { 0 } else { draw(among.len() as u64) };
    among.get(usize::try_from(at).expect("few")).copied()
}

/// `SelectLocation`, for one of `count` replicas; some have their place.
fn location(
    candidates: &[Candidate],
    placed: &[Candidate],
    count: usize,
    draw: Draw<'_>,
) -> Option<u32> {
    let mut locations: OrdMap<u32, (u64, u64)> = OrdMap::new();
    for candidate in candidates {
        let (servers, load) = locations.entry(candidate.location).or_default();
        (*servers, *load) = (*servers + 1, *load + candidate.replicas);
    }
    let several = locations.len();
    let (mut fine, mut crowded) = (Vec::new(), Vec::new());
    for (at, (servers, load)) in locations {
        let here = placed.iter().filter(|one| one.location == at).count();
        if here as u64 == servers {
            continue;
        }
        let is_crowded = 0 < here
            && match several {
                1 => false,
                2 => count / 2 < here + 1,
                _ => count.div_ceil(2) <= here + 1,
            };
        let group = if mutation!("kudu/ignore-locations", is_crowded, false) {
            &mut crowded
        } else {
            &mut fine
        };
        group.push((at, load + here as u64, servers));
    }
    let group = if fine.is_empty() { crowded } else { fine };
    // Loads a server, compared without a fraction.
    let is_less =
        |one: &(u32, u64, u64), other: &(u32, u64, u64)| (one.1 * other.2).cmp(&(other.1 * one.2));
    let least = group.iter().copied().min_by(is_less)?;
    let equal = group.iter().filter(|one| is_less(one, &least).is_eq());
    drawn(&equal.map(|(at, ..)| *at).collect::<Vec<_>>(), draw)
}

/// `PickTabletServer`: whoever has fewest replicas.
fn server(
    candidates: &[Candidate],
    placed: &[Candidate],
    location: u32,
    draw: Draw<'_>,
) -> Option<Candidate> {
    let is_free = |one: &&Candidate| placed.iter().all(|other| other.server != one.server);
    let here = candidates.iter().filter(|one| one.location == location).filter(is_free);
    let least = here.clone().map(|one| one.replicas).min()?;
    drawn(&here.filter(|one| one.replicas == least).copied().collect::<Vec<_>>(), draw)
}

/// `PlaceTabletReplicas`. None: there are not enough servers.
pub fn place(candidates: &[Candidate], count: usize, draw: Draw<'_>) -> Option<Vec<Server>> {
    let mut placed: Vec<Candidate> = Vec::new();
    while placed.len() < count {
        let at = location(candidates, &placed, count, draw)?;
        placed.push(server(candidates, &placed, at, draw)?);
    }
    Some(placed.iter().map(|one| one.server).collect())
}

/// `PlaceExtraTabletReplica`: one more, beside those whose servers are alive.
pub fn place_extra(
    candidates: &[Candidate],
    existing: &[Server],
    draw: Draw<'_>,
) -> Option<Server> {
    let alive = candidates.iter().filter(|one| existing.contains(&one.server));
    let placed: Vec<Candidate> = alive.copied().collect();
    let at = location(candidates, &placed, existing.len(), draw)?;
    server(candidates, &placed, at, draw).map(|one| one.server)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Those at the first location have nothing yet, and would all be taken.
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
        let placed = place(&candidates, count, &mut |_| 0).expect("there are enough");
        let of = |location| {
            let is_there = |server: &&Server| candidates[server.0 as usize].location == location;
            placed.iter().filter(is_there).count()
        };
        let mut spread: Vec<usize> = (0..3).map(of).collect();
        spread.sort_unstable();
        spread
    }

    #[test]
    fn no_location_has_a_majority_if_there_are_three() {
        assert_eq!(spread(&[0, 0, 0, 1, 2], 3), [1, 1, 1]);
        assert_eq!(spread(&[0, 0, 0, 1, 1, 1, 2, 2], 5), [1, 2, 2]);
        assert_eq!(spread(&[0, 0, 0, 1, 1, 1], 3), [0, 1, 2]);
        assert_eq!(spread(&[0, 0, 0, 0], 3), [0, 0, 3]);
        assert!(place(&servers(&[0, 1]), 3, &mut |_| 0).is_none());
    }

    #[test]
    fn who_takes_the_place_of_a_dead_one_stands_where_that_stood() {
        let mut alive = servers(&[0, 0, 1, 1, 2, 2]);
        alive.remove(4);
        let extra = place_extra(&alive, &[Server(0), Server(2), Server(4)], &mut |_| 0);
        assert_eq!(extra, Some(Server(5)));
    }
}
