//! Counts the pre-existing blocks that have no replica left.
//!
//! The simulation moves these blocks in groups with three replicas, which are a sample of all
//! placements. If a wipe affects too few groups to measure its loss, or the replication factor
//! differs, the loss is the expected value under the placement policy. The groups then show only
//! how far re-replication had progressed before each wipe.
#![expect(clippy::float_arithmetic, reason = "computes probabilities")]

use hadr_core::engine::control::DiskImage;
use hadr_core::engine::id::ProcessId;
use hadr_core::model::Population;
use hadr_core::model::existing_data::{DataAudit, Disks, Tally};

use super::loss_probability::loss_probability;
use crate::datanode::replicas::finalized_on;
use crate::datanode_roles::{BLOCKS, DATANODE, NAMENODE, pool_of, sites};
use crate::keys::DFS_REPLICATION;
use crate::protocol::namenode::blocks::initial_placement::Spread;
use crate::protocol::namenode::blocks::placement::Site;
use crate::protocol::namenode::blocks::stored::{BlockId, base_groups};

/// The replication factor of the simulated groups.
pub(super) const SIMULATED_REPLICATION: u64 = 3;
/// With fewer groups at risk, their count has a sampling error above 20 %.
const SAMPLE_MIN: usize = 25;

struct Group {
    id: BlockId,
    blocks: u32,
    /// Indices of the DataNodes that held it at the start.
    placed_on: Vec<usize>,
}

/// The block pool of a nameservice.
pub(super) struct Pool {
    pub(super) id: u32,
    pub(super) datanodes: Vec<ProcessId>,
    pub(super) sites: Vec<Site>,
    groups: Vec<Group>,
    pub(super) replication: u64,
}

/// Returns `None` if the nameservice has no DataNodes.
pub(super) fn tally(audit: &DataAudit<'_>, group: Option<&str>) -> Option<Tally> {
    let total = *audit.sizes.get(BLOCKS)?;
    let pool = Pool::of(audit.population, group, total)?;
    let counted = pool.blocks_without(&pool.holders(&audit.end.images), |_| true);
    let (share, is_sampled) = pool.expected_share(audit.changes);
    #[expect(clippy::cast_possible_truncation, reason = "rounds to whole blocks")]
    let expected = (share.clamp(0.0, 1.0) * total as f64 + 0.5) as u64;
    let is_simulated = pool.replication == SIMULATED_REPLICATION;
    let lost = match () {
        () if is_simulated && pool.has_single_blocks() => counted,
        () if is_sampled || is_simulated && expected == 0 => counted.max(expected),
        () => expected,
    };
    let mut tally = Tally::new("blocks", &[DATANODE, super::REGION_SERVER], lost, total);
    tally.is_estimate = lost != counted;
    Some(tally)
}

impl Pool {
    /// Returns `None` if the nameservice has no DataNodes.
    pub(super) fn of(population: &Population, group: Option<&str>, total: u64) -> Option<Pool> {
        let config = &population.of_group(NAMENODE, group).next()?.config;
        let (datanodes, sites): (Vec<_>, Vec<_>) =
            sites(population, group, config).into_iter().unzip();
        let spread = Spread::over(&sites);
        let groups =
            base_groups(total).map(|(id, blocks)| Group { id, blocks, placed_on: spread.of(id.0) });
        (!datanodes.is_empty()).then(|| Pool {
            id: pool_of(population, group),
            datanodes,
            sites,
            groups: groups.collect(),
            replication: config.get(DFS_REPLICATION),
        })
    }

    /// Whether the groups are all the blocks rather than a sample.
    pub(super) fn has_single_blocks(&self) -> bool {
        self.groups.iter().all(|group| group.blocks == 1)
    }

    /// Counts the blocks of the groups that have no usable holder.
    pub(super) fn blocks_without(
        &self,
        holders: &[Vec<usize>],
        is_usable: impl Fn(usize) -> bool,
    ) -> u64 {
        let groups = self.groups.iter().zip(holders);
        let lost = groups.filter(|(_, holders)| !holders.iter().any(|node| is_usable(*node)));
        lost.map(|(group, _)| u64::from(group.blocks)).sum()
    }

    fn holders(&self, images: &[DiskImage]) -> Vec<Vec<usize>> {
        self.holders_on(|process| images[process.index()].clone())
    }

    /// Returns, for each group, the indices of the DataNodes that store it.
    pub(super) fn holders_on(&self, disk_of: impl Fn(ProcessId) -> DiskImage) -> Vec<Vec<usize>> {
        let mut holders = vec![Vec::new(); self.groups.len()];
        for (node, process) in self.datanodes.iter().enumerate() {
            let stored = finalized_on(&disk_of(*process));
            for block in stored.iter().filter(|block| block.pool == self.id) {
                if let Ok(at) = self.groups.binary_search_by_key(&block.block, |group| group.id) {
                    holders[at].push(node);
                }
            }
        }
        holders
    }

    /// Returns the expected share of blocks lost in wipes that the groups cannot measure, and
    /// whether there was also a wipe that they can.
    fn expected_share(&self, changes: &[Disks]) -> (f64, bool) {
        let probability =
            |missing: &[f64]| loss_probability(&self.sites, missing, self.replication);
        let (mut share, mut is_sampled) = (0.0, false);
        // The DataNodes of each earlier wipe, in ascending order.
        let mut wipes: Vec<Vec<usize>> = Vec::new();
        for disks in changes {
            let nodes = 0..self.datanodes.len();
            let is_wiped = |node: &usize| disks.just_wiped.contains(&self.datanodes[*node]);
            let is_restored = |node: &usize| disks.just_restored.contains(&self.datanodes[*node]);
            let holders = self.holders(&disks.images_before);
            let mut missing = vec![0.0; nodes.len()];
            for wipe in &mut wipes {
                wipe.retain(|node| !is_restored(node));
                let unrepaired = self.unrepaired_share(wipe, &holders);
                wipe.iter().for_each(|node| missing[*node] = unrepaired);
            }
            let before = probability(&missing);
            if nodes.clone().any(|node| is_restored(&node)) {
                share = before.min(share);
            }
            let wipe = Vec::from_iter(nodes.filter(is_wiped));
            wipe.iter().for_each(|node| missing[*node] = 1.0);
            wipes.push(wipe);
            let is_at_risk = |group: &&Group| group.placed_on.iter().all(|at| 0.0 < missing[*at]);
            let at_risk = self.groups.iter().filter(is_at_risk).count();
            if SAMPLE_MIN <= at_risk && self.replication == SIMULATED_REPLICATION {
                is_sampled = true;
            } else {
                share += probability(&missing) - before;
            }
        }
        (share, is_sampled)
    }

    /// Returns the share of the groups on some wiped DataNodes that still lack a replica.
    pub(super) fn unrepaired_share(&self, wipe: &[usize], holders: &[Vec<usize>]) -> f64 {
        let (mut affected, mut unrepaired) = (0_u32, 0_u32);
        for (group, holders) in self.groups.iter().zip(holders) {
            if group.placed_on.iter().any(|node| wipe.binary_search(node).is_ok()) {
                affected += 1;
                unrepaired += u32::from(holders.len() < group.placed_on.len());
            }
        }
        if affected == 0 { 1.0 } else { f64::from(unrepaired) / f64::from(affected) }
    }
}
