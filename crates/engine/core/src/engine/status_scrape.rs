//! A scrape for the status reports of a process, which availability probes read many times a run.

use crate::engine::id::ProcessId;
use crate::engine::metrics::{Sample, Scrape};
use crate::engine::world::World;

/// Like [`World::scrape`], but the process may leave out every sample that is not a status report.
pub fn scrape_status(world: &World, process: ProcessId) -> Option<Vec<Sample>> {
    world.collect_samples(process, true)
}

/// Whether the scrape comes from [`scrape_status`]. A process checks this before a costly metric.
pub const fn is_status_only(scrape: &Scrape) -> bool {
    scrape.is_status_only
}
