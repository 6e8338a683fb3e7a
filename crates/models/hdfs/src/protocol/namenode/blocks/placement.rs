//! Chooses the DataNodes for a block's replicas.
//!
//! Follows Hadoop 3.4.1 `BlockPlacementPolicyDefault`. DataNode load (`considerLoad`), free space
//! and storage types are not modelled.

use hadr_core::mutation;
/// A host's position in the network topology.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Place {
    pub host: u32,
    /// The rack, according to the NameNode's topology mapping.
    pub rack: u32,
}

/// The location of a simulated DataNode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Site {
    pub place: Place,
    /// How many real DataNodes in the rack it represents.
    pub nodes: u32,
}

/// The number of distinct racks among `sites`.
pub fn racks_of<'a>(sites: impl Iterator<Item = &'a Site>) -> usize {
    sites.map(|site| site.place.rack).collect::<hadr_core::collections::OrdSet<_>>().len()
}

/// Returns a random number below the given bound.
pub type Draw<'a> = &'a mut dyn FnMut(u64) -> u64;

/// The inputs of a placement decision.
pub struct Choice<'a> {
    /// The locations of all DataNodes.
    pub sites: &'a [Site],
    /// `getNumOfNonEmptyRacks`: the number of racks with a live DataNode.
    pub racks: usize,
    /// Whether the DataNode with this index is eligible.
    pub fits: &'a dyn Fn(usize) -> bool,
}

impl Choice<'_> {
    /// `chooseTarget`: picks up to `count` DataNodes in addition to `chosen`, for data sent from
    /// `writer`.
    pub fn choose_targets(
        &self,
        mut chosen: Vec<usize>,
        count: usize,
        writer: Place,
        draw: Draw<'_>,
    ) -> Vec<usize> {
        let (existing, is_new) = (chosen.len(), chosen.is_empty());
        let max_per_rack = self.max_per_rack(existing + count);
        while chosen.len() < existing + count {
            let eligible = |at: &usize| self.is_eligible(*at, &chosen, max_per_rack);
            let rack_of = |nth: usize| self.sites[chosen[nth]].place.rack;
            let any = |_: Site| true;
            let next = match chosen.len() {
                0 => self
                    .pick(&eligible, &|site| site.place.host == writer.host, draw)
                    .or_else(|| self.pick(&eligible, &|site| site.place.rack == writer.rack, draw)),
                1 => self.pick(&eligible, &|site| site.place.rack != rack_of(0), draw),
                2 if rack_of(0) == rack_of(1) => {
                    self.pick(&eligible, &|site| site.place.rack != rack_of(0), draw)
                }
                2 if is_new => self.pick(
                    &eligible,
                    &|site| {
                        mutation!(
                            "datanodes/third-replica-anywhere",
                            site.place.rack == rack_of(1),
                            true
                        )
                    },
                    draw,
                ),
                2 => self.pick(&eligible, &|site| site.place.rack == writer.rack, draw),
                _ => None,
            };
            match next.or_else(|| self.pick(&eligible, &any, draw)) {
                Some(next) => chosen.push(next),
                None => break,
            }
        }
        chosen.split_off(existing)
    }

    /// `getMaxNodesPerRack`.
    fn max_per_rack(&self, copies: usize) -> usize {
        if self.racks <= 1 || copies <= 1 {
            return copies;
        }
        let limit = (copies - 1) / self.racks + 2;
        if limit == copies { limit - 1 } else { limit }
    }

    fn is_eligible(&self, at: usize, chosen: &[usize], max_per_rack: usize) -> bool {
        let rack = self.sites[at].place.rack;
        let in_rack = chosen.iter().filter(|other| self.sites[**other].place.rack == rack).count();
        mutation!("datanodes/duplicate-target", !chosen.contains(&at), true)
            && in_rack < max_per_rack
            && (self.fits)(at)
    }

    /// Picks an eligible DataNode at random, weighted by the real nodes that it represents.
    fn pick(
        &self,
        eligible: &dyn Fn(&usize) -> bool,
        wanted: &dyn Fn(Site) -> bool,
        draw: Draw<'_>,
    ) -> Option<usize> {
        let is_candidate = |at: &usize| wanted(self.sites[*at]) && eligible(at);
        let candidates: Vec<usize> = (0..self.sites.len()).filter(is_candidate).collect();
        let nodes: u64 = candidates.iter().map(|at| u64::from(self.sites[*at].nodes)).sum();
        let mut left = if nodes == 0 { return None } else { draw(nodes) };
        for at in candidates {
            let nodes = u64::from(self.sites[at].nodes);
            if left < nodes {
                return Some(at);
            }
            left -= nodes;
        }
        unreachable!("the sample is below the total weight")
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn sites(racks: &[u32]) -> Vec<Site> {
        let site =
            |(host, rack): (u32, &u32)| Site { place: Place { host, rack: *rack }, nodes: 1 };
        (0..).zip(racks).map(site).collect()
    }

    proptest! {
        /// One replica is local to the writer, and two are on different hosts of one other rack.
        #[test]
        fn three_replicas_span_two_racks(words in prop::collection::vec(any::<u64>(), 8)) {
            let sites = sites(&[0, 0, 0, 1, 1, 1, 2, 2, 2]);
            let choice = Choice { sites: &sites, racks: racks_of(sites.iter()), fits: &|_| true };
            let mut words = words.into_iter();
            let draw = &mut |bound| words.next().unwrap() % bound;
            let writer = Place { host: 4, rack: 1 };
            let chosen = choice.choose_targets(Vec::new(), 3, writer, draw);
            prop_assert_eq!(chosen[0], 4);
            let rack = |nth: usize| sites[chosen[nth]].place.rack;
            prop_assert!(rack(1) != 1 && rack(1) == rack(2) && chosen[1] != chosen[2]);
        }

        /// Dead DataNodes are never chosen, and as many targets as possible are found.
        #[test]
        fn never_chooses_dead_datanode(down in prop::collection::btree_set(0_usize..6, 0..6),
                                  word in any::<u64>()) {
            let sites = sites(&[0, 0, 0, 1, 1, 1]);
            let racks = racks_of(sites.iter());
            let choice = Choice { sites: &sites, racks, fits: &|at| !down.contains(&at) };
            let chosen =
                choice.choose_targets(Vec::new(), 3, Place::default(), &mut |bound| word % bound);
            let up = [0_usize..3, 3..6].map(|rack| rack.filter(|at| !down.contains(at)).count());
            prop_assert!(chosen.iter().all(|at| !down.contains(at)));
            prop_assert_eq!(chosen.len(), 3.min(up[0].min(2) + up[1].min(2)));
        }
    }

    #[test]
    fn replacement_replica_goes_to_another_rack() {
        let sites = sites(&[0, 0, 0, 1, 1, 1]);
        let choice = Choice { sites: &sites, racks: racks_of(sites.iter()), fits: &|_| true };
        let writer = sites[3].place;
        let chosen = choice.choose_targets(vec![3, 4], 1, writer, &mut |_| 0);
        assert_eq!(sites[chosen[0]].place.rack, 0);
    }

    #[test]
    fn aggregate_datanode_takes_one_replica() {
        let mut sites = sites(&[0, 1]);
        sites[1].nodes = 50;
        let choice = Choice { sites: &sites, racks: racks_of(sites.iter()), fits: &|_| true };
        assert_eq!(choice.choose_targets(Vec::new(), 3, Place::default(), &mut |_| 0), [0, 1]);
    }
}
