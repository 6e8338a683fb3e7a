//! The NameNode's metrics of DataNodes and blocks.

use std::collections::BTreeMap;

use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_status::Report;

use super::Blocks;
use crate::namenode::metrics::FS;
use crate::protocol::namenode::blocks::stored::{LAST_RESERVED_STAMP, StoredBlocks};

impl Blocks {
    pub(in crate::namenode) fn scrape(&self, stored: &StoredBlocks, scrape: &mut Scrape) {
        let (nodes, now) = (&self.manager.datanodes, scrape.now().monotonic);
        let (mut dead, mut late, mut unreported) = (0, 0, 0);
        for (id, site) in nodes.all().zip(nodes.sites.iter()) {
            let count = |holds: bool| u64::from(holds) * u64::from(site.nodes);
            // A DataNode that never registered is unknown, not dead.
            dead += count(!nodes.is_alive(id) && 0 < nodes.last_heartbeat(id).as_nanos());
            late += count(nodes.is_alive(id) && nodes.is_late(id, now));
            unreported += count(nodes.is_alive(id) && nodes.is_stale(id));
        }
        let (low, missing) = self.manager.low_redundancy_counts(stored);
        let [copying, postponed, deleting] = self.manager.pending_counts(stored);
        let samples = [
            (Metric::gauge(FS, "NumLiveDataNodes", "Registered DataNodes").plotted(), nodes.live()),
            (Metric::gauge(FS, "NumDeadDataNodes", "DataNodes whose heartbeat expired"), dead),
            (
                Metric::gauge(FS, "StaleDataNodes", "DataNodes with a late heartbeat").plotted(),
                late,
            ),
            (
                Metric::gauge(FS, "NumStaleStorages", "Storages unreported since a failover"),
                unreported,
            ),
            (Metric::gauge(FS, "BlocksTotal", "Allocated blocks"), stored.total()),
            (
                Metric::gauge(FS, "MissingBlocks", "Blocks without a live replica").plotted(),
                missing,
            ),
            (
                Metric::gauge(FS, "UnderReplicatedBlocks", "Blocks that lack a replica").plotted(),
                low,
            ),
            (Metric::gauge(FS, "LowRedundancyBlocks", "The same as UnderReplicatedBlocks"), low),
            (Metric::gauge(FS, "PendingReplicationBlocks", "Blocks being copied"), copying),
            (
                Metric::gauge(FS, "PostponedMisreplicatedBlocks", "Blocks on stale storages"),
                postponed,
            ),
            (Metric::gauge(FS, "PendingDeletionBlocks", "Replicas to be deleted"), deleting),
            (
                Metric::gauge(FS, "PendingDataNodeMessageCount", "Reports ahead of the edit log"),
                self.manager.postponed() as u64,
            ),
        ];
        scrape.add_all(None, &samples);
    }

    /// The process IDs of the DataNodes that have sent no block report.
    pub(in crate::namenode) fn unreported_datanodes(&self) -> impl Iterator<Item = u32> {
        let nodes = &self.manager.datanodes;
        nodes
            .all()
            .filter(|id| !nodes.has_reported(*id))
            .map(|id| self.setup.datanodes[id.index()].0.0)
    }

    /// Reports where the blocks written during the run are.
    pub(in crate::namenode) fn export_locations(&self, stored: &StoredBlocks, scrape: &mut Scrape) {
        let mut counts = BTreeMap::<Vec<u32>, u64>::new();
        // A long run writes thousands of blocks to a few pipelines, so the buffers are reused.
        let (mut nodes, mut holders) = (Vec::new(), Vec::new());
        for (id, block) in stored.all().filter(|(_, it)| LAST_RESERVED_STAMP < it.generation) {
            self.manager.list_expected_locations(id, &mut nodes);
            holders.clear();
            holders.extend(nodes.iter().map(|node| self.setup.datanodes[node.index()].0.0));
            if !block.complete {
                let holders = holders.clone();
                Report::OpenBlock { id: id.0, generation: block.generation, holders }
                    .export(scrape);
            } else if let Some(count) = counts.get_mut(&holders) {
                *count += u64::from(block.blocks);
            } else {
                counts.insert(holders.clone(), u64::from(block.blocks));
            }
        }
        for (holders, count) in counts {
            Report::Blocks { count, holders }.export(scrape);
        }
    }
}
