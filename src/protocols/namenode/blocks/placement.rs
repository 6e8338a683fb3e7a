//! Placement: which DataNodes get the copies of a block.
//!
//! Here: the order of choices, and what takes the place of one that cannot be met.
//! Never here: who is alive, draws of its own.
//! Modelled on: Hadoop `BlockPlacementPolicyDefault` (3.4.1).
//! Left out: load and free space of a DataNode (`considerLoad`), storage types.

use crate::mutation;
/// Where a machine stands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Place {
    /// Which machine.
    pub host: u32,
    /// Which rack, as far as the NameNode has been told.
    pub rack: u32,
}

/// A DataNode's place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Site {
    /// Where it stands.
    pub place: Place,
    /// How many DataNodes of the rack it stands for.
    pub nodes: u32,
}

/// In how many racks they stand.
pub fn racks_of<'a>(sites: impl Iterator<Item = &'a Site>) -> usize {
    sites.map(|site| site.place.rack).collect::<crate::collections::OrdSet<_>>().len()
}

/// Gives a number below a bound.
pub type Draw<'a> = &'a mut dyn FnMut(u64) -> u64;

/// The DataNodes, and who of them may get a copy now.
pub struct Choice<'a> {
    /// All of them.
    pub sites: &'a [Site],
    /// `getNumOfNonEmptyRacks`: in how many racks one lives.
    pub racks: usize,
    /// Whether the one at this place may.
    pub fits: &'a dyn Fn(usize) -> bool,
}

impl Choice<'_> {
    /// `chooseTarget`: up to `count` DataNodes beside those in `chosen`, for data that come from
    /// `writer`.
    pub fn more(
        &self,
        mut chosen: Vec<usize>,
        count: usize,
        writer: Place,
        draw: Draw<'_>,
    ) -> Vec<usize> {
        let (had, is_new) = (chosen.len(), chosen.is_empty());
        let in_rack_max = self.in_rack_max(had + count);
        while chosen.len() < had + count {
            let room = |at: &usize| self.has_room(*at, &chosen, in_rack_max);
            let rack_of = |nth: usize| self.sites[chosen[nth]].place.rack;
            let any = |_: Site| true;
            let next = match chosen.len() {
                0 => self
                    .pick(&room, &|site| site.place.host == writer.host, draw)
                    .or_else(|| self.pick(&room, &|site| site.place.rack == writer.rack, draw)),
                1 => self.pick(&room, &|site| site.place.rack != rack_of(0), draw),
                2 if rack_of(0) == rack_of(1) => {
                    self.pick(&room, &|site| site.place.rack != rack_of(0), draw)
                }
                2 if is_new => self.pick(
                    &room,
                    &|site| {
                        mutation!(
                            "datanodes/third-replica-anywhere",
                            site.place.rack == rack_of(1),
                            true
                        )
                    },
                    draw,
                ),
                2 => self.pick(&room, &|site| site.place.rack == writer.rack, draw),
                _ => None,
            };
            match next.or_else(|| self.pick(&room, &any, draw)) {
                Some(next) => chosen.push(next),
                None => break,
            }
        }
        chosen.split_off(had)
    }

    /// `getMaxNodesPerRack`.
    fn in_rack_max(&self, copies: usize) -> usize {
        if self.racks <= 1 || copies <= 1 {
            return copies;
        }
        let most = (copies - 1) / self.racks + 2;
        if most == copies { most - 1 } else { most }
    }

    fn has_room(&self, at: usize, chosen: &[usize], in_rack_max: usize) -> bool {
        let rack = self.sites[at].place.rack;
        let in_rack = chosen.iter().filter(|other| self.sites[**other].place.rack == rack).count();
        mutation!("datanodes/duplicate-target", !chosen.contains(&at), true)
            && in_rack < in_rack_max
            && (self.fits)(at)
    }

    /// One of those who have room, each DataNode as likely as any other.
    fn pick(
        &self,
        room: &dyn Fn(&usize) -> bool,
        wanted: &dyn Fn(Site) -> bool,
        draw: Draw<'_>,
    ) -> Option<usize> {
        let of = |at: &usize| wanted(self.sites[*at]) && room(at);
        let fit: Vec<usize> = (0..self.sites.len()).filter(of).collect();
        let nodes: u64 = fit.iter().map(|at| u64::from(self.sites[*at].nodes)).sum();
        let mut left = if nodes == 0 { return None } else { draw(nodes) };
        for at in fit {
            let nodes = u64::from(self.sites[at].nodes);
            if left < nodes {
                return Some(at);
            }
            left -= nodes;
        }
        unreachable!("below the sum")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn sites(racks: &[u32]) -> Vec<Site> {
        let site =
            |(host, rack): (u32, &u32)| Site { place: Place { host, rack: *rack }, nodes: 1 };
        (0..).zip(racks).map(site).collect()
    }

    proptest! {
        /// First where the writer is, then two in one other rack; never two on one machine.
        #[test]
        fn three_copies_lie_in_two_racks(words in prop::collection::vec(any::<u64>(), 8)) {
            let sites = sites(&[0, 0, 0, 1, 1, 1, 2, 2, 2]);
            let choice = Choice { sites: &sites, racks: racks_of(sites.iter()), fits: &|_| true };
            let mut words = words.into_iter();
            let draw = &mut |bound| words.next().unwrap() % bound;
            let writer = Place { host: 4, rack: 1 };
            let chosen = choice.more(Vec::new(), 3, writer, draw);
            prop_assert_eq!(chosen[0], 4);
            let rack = |nth: usize| sites[chosen[nth]].place.rack;
            prop_assert!(rack(1) != 1 && rack(1) == rack(2) && chosen[1] != chosen[2]);
        }

        /// Whoever is down or has a copy gets none, and as many are found as there can be.
        #[test]
        fn nobody_unfit_is_chosen(down in prop::collection::btree_set(0_usize..6, 0..6),
                                  word in any::<u64>()) {
            let sites = sites(&[0, 0, 0, 1, 1, 1]);
            let racks = racks_of(sites.iter());
            let choice = Choice { sites: &sites, racks, fits: &|at| !down.contains(&at) };
            let chosen = choice.more(Vec::new(), 3, Place::default(), &mut |bound| word % bound);
            let up = [0_usize..3, 3..6].map(|rack| rack.filter(|at| !down.contains(at)).count());
            prop_assert!(chosen.iter().all(|at| !down.contains(at)));
            prop_assert_eq!(chosen.len(), 3.min(up[0].min(2) + up[1].min(2)));
        }
    }

    #[test]
    fn a_lost_copy_is_made_where_the_others_are_not_alone() {
        let sites = sites(&[0, 0, 0, 1, 1, 1]);
        let choice = Choice { sites: &sites, racks: racks_of(sites.iter()), fits: &|_| true };
        let writer = sites[3].place;
        let chosen = choice.more(vec![3, 4], 1, writer, &mut |_| 0);
        assert_eq!(sites[chosen[0]].place.rack, 0);
    }

    #[test]
    fn a_site_of_many_takes_one_copy() {
        let mut sites = sites(&[0, 1]);
        sites[1].nodes = 50;
        let choice = Choice { sites: &sites, racks: racks_of(sites.iter()), fits: &|_| true };
        assert_eq!(choice.more(Vec::new(), 3, Place::default(), &mut |_| 0), [0, 1]);
    }
}
