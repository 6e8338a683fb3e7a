//! Places the blocks that exist before a run. The result does not depend on the seed.
//!
//! Approximates Hadoop's `BlockPlacementPolicyDefault` with writers across the whole cluster.

use hadr_core::mutation;

use super::super::edit::Mixer;
use super::placement::Site;

/// The DataNodes sorted by rack, each repeated once per real node that it represents.
#[derive(Clone, Debug)]
pub struct Spread {
    nodes: Vec<usize>,
    /// First node and number of nodes of each rack.
    racks: Vec<(usize, usize)>,
}

const REPLICATION: usize = 3;

impl Spread {
    pub fn over(sites: &[Site]) -> Spread {
        let mut order: Vec<usize> = (0..sites.len()).collect();
        order.sort_by_key(|at| sites[*at].place.rack);
        let (mut nodes, mut racks): (Vec<usize>, Vec<(usize, usize)>) = (Vec::new(), Vec::new());
        let mut rack = None;
        for at in order {
            if rack.replace(sites[at].place.rack) != Some(sites[at].place.rack) {
                racks.push((nodes.len(), 0));
            }
            let count = sites[at].nodes as usize;
            nodes.extend(std::iter::repeat_n(at, count));
            racks.last_mut().expect("just pushed").1 += count;
        }
        Spread { nodes, racks }
    }

    /// The DataNodes that hold a block group: one anywhere, and two in one other rack.
    pub fn of(&self, group: u64) -> Vec<usize> {
        if self.nodes.len() <= REPLICATION {
            return self.nodes.clone();
        }
        let mut mixer = Mixer(group);
        let mut draw = |bound: usize| {
            mixer.add(1);
            let drawn = u128::from(mixer.0) * bound as u128;
            usize::try_from(drawn >> 64).expect("the index is in range")
        };
        let first = draw(self.nodes.len());
        let (start, in_rack) = self.rack_of(first);
        let others = self.nodes.len() - in_rack;
        let chosen = if others == 0 {
            let second = (first + 1 + draw(in_rack - 2)) % in_rack;
            [first, second, (second + 1) % in_rack]
        } else {
            let second = mutation!(
                "datanodes/second-replica-same-rack",
                (start + in_rack + draw(others)) % self.nodes.len(),
                (first + 1) % self.nodes.len()
            );
            let (start, in_rack) = self.rack_of(second);
            let third = match in_rack {
                1 => (first + 1) % self.nodes.len(),
                _ => start + (second - start + 1 + draw(in_rack - 1)) % in_rack,
            };
            [first, second, third]
        };
        // A process holds at most one replica however many nodes it represents, so a duplicate
        // moves to the next process.
        let mut processes: Vec<usize> = Vec::new();
        for node in chosen {
            let mut from_there = self.nodes[node..].iter().chain(&self.nodes[..node]);
            processes.extend(from_there.find(|process| !processes.contains(process)));
        }
        processes.sort_unstable();
        processes
    }

    fn rack_of(&self, node: usize) -> (usize, usize) {
        let next_rack = self.racks.partition_point(|(start, _)| *start <= node);
        self.racks[next_rack - 1]
    }
}

#[cfg(test)]
mod tests {
    use super::super::placement::Place;
    use super::*;

    fn sites(racks: &[u32], nodes: u32) -> Vec<Site> {
        let site = |(host, rack): (u32, &u32)| Site { place: Place { host, rack: *rack }, nodes };
        (0..).zip(racks).map(site).collect()
    }

    #[test]
    fn initial_replicas_are_balanced_and_span_racks() {
        let sites = sites(&[0, 1, 2, 0, 1, 2, 0, 1, 2], 1);
        let spread = Spread::over(&sites);
        let mut shares = [0_u32; 9];
        for group in 0..3_000 {
            let chosen = spread.of(group);
            assert_eq!(chosen.len(), 3, "{chosen:?}");
            let racks = chosen.iter().map(|at| sites[*at].place.rack);
            assert_eq!(racks.collect::<hadr_core::collections::OrdSet<_>>().len(), 2);
            chosen.into_iter().for_each(|at| shares[at] += 1);
        }
        assert!(shares.iter().all(|share| (900..1_100).contains(share)), "{shares:?}");
    }

    #[test]
    fn initial_placement_handles_small_clusters() {
        let one_rack = Spread::over(&sites(&[0; 5], 1));
        assert!((0..500).all(|group| one_rack.of(group).len() == 3));
        assert_eq!(Spread::over(&sites(&[0, 1], 1)).of(7), [0, 1]);
        let aggregates = Spread::over(&sites(&[0, 1], 50));
        assert_eq!(aggregates.of(7), [0, 1], "a DataNode group holds one replica");
        let many = Spread::over(&sites(&[0, 0, 1, 1], 50));
        assert!((0..500).all(|group| many.of(group).len() == 3));
    }
}
