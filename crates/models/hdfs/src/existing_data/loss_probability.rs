//! The probability that a block has lost all its replicas under `BlockPlacementPolicyDefault`.
//!
//! The first replica is on any DataNode, the second in another rack, and the third in the rack of
//! the second. Further replicas, and those for which no such DataNode exists, are anywhere.
#![expect(clippy::float_arithmetic, reason = "computes probabilities")]

use std::collections::BTreeMap;

use crate::protocol::namenode::blocks::placement::Site;

/// Sums over some DataNodes.
#[derive(Clone, Copy, Default)]
struct Nodes {
    count: f64,
    /// The number that miss any replica.
    affected: f64,
    /// The sum of their missing shares.
    missing: f64,
}

impl Nodes {
    /// The probability that a replica on one of these DataNodes is missing, given that `taken` of
    /// the affected ones hold the block's other replicas.
    fn next(self, taken: u64) -> f64 {
        let taken = taken as f64;
        if self.affected <= taken {
            return 0.0;
        }
        self.missing / self.affected * (self.affected - taken) / (self.count - taken)
    }
}

/// `missing` is the share of each DataNode's replicas that was erased and not yet replaced. The
/// result is exact if all shares that are not zero are equal.
pub(super) fn loss_probability(sites: &[Site], missing: &[f64], replication: u64) -> f64 {
    let (mut all, mut racks) = (Nodes::default(), BTreeMap::<u32, Nodes>::new());
    for (site, missing) in sites.iter().zip(missing) {
        let count = f64::from(site.nodes);
        for nodes in [&mut all, racks.entry(site.place.rack).or_default()] {
            nodes.count += count;
            nodes.affected += if 0.0 < *missing { count } else { 0.0 };
            nodes.missing += count * missing;
        }
    }
    let replicas = replication.min(sites.iter().map(|site| u64::from(site.nodes)).sum()).max(1);
    let anywhere = |placed: u64| (placed..replicas).map(|taken| all.next(taken)).product::<f64>();
    if racks.len() == 1 || replicas == 1 {
        return anywhere(0);
    }
    let mut probability = 0.0;
    for (rack, first) in &racks {
        for (_, second) in racks.iter().filter(|(other, _)| *other != rack) {
            let both = first.missing / all.count * second.missing / (all.count - first.count);
            let shares_rack = 3 <= replicas && 1.0 < second.count;
            probability +=
                both * if shares_rack { second.next(1) * anywhere(3) } else { anywhere(2) };
        }
    }
    probability
}
