//! Counts the blocks that have no reachable replica, whether or not the NameNode has noticed.
//!
//! As in `blocks`, the simulated groups are a sample with three replicas. A loss that they cannot
//! show is the expected value under the placement policy.
#![expect(clippy::float_arithmetic, reason = "computes probabilities")]

use std::sync::Arc;

use hadr_core::engine::id::ProcessId;
use hadr_core::history::Role;
use hadr_status::{Probe, Report, Shortfall, View};

use super::blocks::{Pool, SIMULATED_REPLICATION};
use super::loss_probability::loss_probability;
use crate::api::data_transfer::{BlockId, PoolBlock};
use crate::datanode::has_streamed_records;
use crate::datanode_roles::{BLOCKS, NAMENODE};
use crate::protocol::namenode::blocks::placement::Site;

#[derive(Clone)]
struct BlockProbe {
    pool: Arc<Pool>,
    total: u64,
    namenodes: Vec<ProcessId>,
    /// By DataNode, at the last call.
    was_reachable: Vec<bool>,
    /// By DataNode: whether it was unreachable or erased at the last call.
    was_lost: Vec<bool>,
    /// For each loss of DataNodes, the share of every DataNode's replicas that was missing just
    /// after it. A block without a replica cannot be copied, so only a DataNode's return helps.
    losses: Vec<Vec<f64>>,
    /// The blocks of the simulated groups without a reachable replica.
    counted: u64,
}

/// Returns `None` if the nameservice has no DataNodes.
pub fn probe(view: &dyn View, group: Option<&str>) -> Option<Box<dyn Probe>> {
    let total = view.size(BLOCKS);
    let pool = Pool::of(view.population(), group, total)?;
    Some(Box::new(BlockProbe {
        total,
        namenodes: view.population().of_group(NAMENODE, group).map(|one| one.process).collect(),
        was_reachable: vec![true; pool.datanodes.len()],
        was_lost: vec![false; pool.datanodes.len()],
        losses: Vec::new(),
        counted: 0,
        pool: Arc::new(pool),
    }))
}

/// A DataNode with a stalled disk still sends heartbeats, but serves no replica.
fn can_read(view: &dyn View, user: ProcessId, datanode: ProcessId) -> bool {
    view.reaches(user, datanode) && !view.is_disk_stalled(datanode)
}

impl BlockProbe {
    fn on_change(&mut self, is_reachable: Vec<bool>, is_lost: Vec<bool>, view: &dyn View) {
        let pool = &self.pool;
        let holders = pool.holders_on(|node| view.world().image_of_disk(node));
        self.counted = pool.blocks_without(&holders, |node| is_reachable[node]);

        let nodes = 0..is_lost.len();
        for missing in &mut self.losses {
            nodes.clone().filter(|node| !is_lost[*node]).for_each(|node| missing[node] = 0.0);
        }
        if nodes.clone().any(|node| is_lost[node] && !self.was_lost[node]) {
            // The state just before this loss shows how far the earlier ones had been repaired.
            let mut holders = match self.was_lost.contains(&true) {
                true => pool.holders_on(|node| view.disk_before_faults(node)),
                false => Vec::new(),
            };
            holders.iter_mut().for_each(|all| all.retain(|node| self.was_reachable[*node]));
            let share = |node: usize| match (is_lost[node], self.was_lost[node]) {
                (false, _) => 0.0,
                (true, true) if 1 < pool.replication => pool.unrepaired_share(&[node], &holders),
                (true, _) => 1.0,
            };
            self.losses.push(nodes.map(share).collect());
        }
        self.losses.retain(|missing| missing.iter().any(|share| 0.0 < *share));
        (self.was_reachable, self.was_lost) = (is_reachable, is_lost);
    }

    /// A process that stands for many DataNodes counts as one lost host, unless its whole rack of
    /// several processes is lost. One host's failure would otherwise look like that of a hundred.
    fn expected_share(&self, missing: &[f64], view: &dyn View) -> f64 {
        let all = view.population().all();
        let rack = |node: usize| all[self.pool.datanodes[node].index()].rack;
        let intact = Vec::from_iter((0..missing.len()).filter(|node| missing[*node] <= 0.0));
        let is_alone = intact.len() + 1 == missing.len();

        let (mut sites, mut shares) = (self.pool.sites.clone(), missing.to_vec());
        for (node, site) in self.pool.sites.iter().enumerate().filter(|(_, site)| 1 < site.nodes) {
            if is_alone || intact.iter().any(|other| rack(*other) == rack(node)) {
                sites[node].nodes = 1;
                sites.push(Site { nodes: site.nodes - 1, ..*site });
                shares.push(0.0);
            }
        }
        loss_probability(&sites, &shares, self.pool.replication)
    }

    /// Returns the unreachable blocks from before the run, and whether that is an estimate.
    fn old_blocks(&self, view: &dyn View) -> (u64, bool) {
        let is_exact = self.pool.has_single_blocks() || 0 < self.counted;
        if self.pool.replication == SIMULATED_REPLICATION && is_exact {
            return (self.counted, false);
        }
        let shares = self.losses.iter().map(|missing| self.expected_share(missing, view));
        #[expect(clippy::cast_possible_truncation, reason = "rounds to whole blocks")]
        let expected = (shares.fold(0.0, f64::max).min(1.0) * self.total as f64 + 0.5) as u64;
        (expected, 0 < expected && expected < self.total)
    }

    /// Returns how many of the blocks written during the run are unreachable, and their total.
    fn new_blocks(&self, view: &dyn View, user: ProcessId) -> (u64, u64) {
        let is_readable = |node: &u32| can_read(view, user, ProcessId(*node));
        let add = |(lost, total), report| {
            if let Report::Blocks { count, holders } = report {
                let is_lost = !holders.iter().any(is_readable);
                return (lost + count * u64::from(is_lost), total + count);
            }
            let Report::OpenBlock { id, generation, holders } = report else {
                return (lost, total);
            };
            let is_lost = !holders.iter().any(is_readable)
                && self.has_stranded_records(view, BlockId(id), generation);
            (lost + u64::from(is_lost), total + 1)
        };

        let is_active =
            |one: &&ProcessId| view.holds(**one, Role::Active) && view.reaches(user, **one);
        let active = self.namenodes.iter().filter(is_active);
        active.map(|one| view.reports(*one).into_iter().fold((0, 0), add)).min().unwrap_or_default()
    }

    /// Whether an open block has flushed records, and only on unreachable DataNodes. A block that
    /// was merely allocated to such DataNodes holds nothing to read.
    fn has_stranded_records(&self, view: &dyn View, block: BlockId, generation: u64) -> bool {
        let block = PoolBlock { pool: self.pool.id, block };
        let holders = self.pool.datanodes.iter().zip(&self.was_reachable).filter(|(node, _)| {
            has_streamed_records(&view.world().image_of_disk(**node), block, generation)
        });
        let mut holders = holders.peekable();
        holders.peek().is_some() && holders.all(|(_, is_reachable)| !is_reachable)
    }
}

impl Probe for BlockProbe {
    fn servers(&self) -> &[ProcessId] {
        &self.pool.datanodes
    }

    fn shortfall(&mut self, view: &dyn View, user: ProcessId) -> Option<Shortfall> {
        let nodes = || self.pool.datanodes.iter().copied();
        let is_reachable = Vec::from_iter(nodes().map(|node| can_read(view, user, node)));
        let is_lost =
            Vec::from_iter(nodes().map(|node| !can_read(view, user, node) || view.is_erased(node)));
        // Groups that only this user cannot reach may yet be copied to a DataNode that it can.
        let may_have_moved = 0 < self.counted && is_reachable.contains(&true);
        if is_reachable != self.was_reachable || is_lost != self.was_lost || may_have_moved {
            self.on_change(is_reachable, is_lost, view);
        }
        if !self.was_lost.contains(&true) {
            return None;
        }

        let (old, is_estimate) = self.old_blocks(view);
        // The few blocks of the run matter only if no others are affected.
        let (new, written) = if old == 0 { self.new_blocks(view, user) } else { (0, 0) };
        let mut shortfall = Shortfall::default();
        (shortfall.unavailable, shortfall.stranded) = (old + new, old + new);
        (shortfall.total, shortfall.is_estimate) = (self.total + written, is_estimate);
        (0 < old + new).then_some(shortfall)
    }

    fn clone_box(&self) -> Box<dyn Probe> {
        Box::new(self.clone())
    }
}
