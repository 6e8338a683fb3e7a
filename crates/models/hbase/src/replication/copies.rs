//! Records each synced edit for the peers, so that their lag can be measured.

use hadr_core::engine::{Ctx, SimDuration};
use hadr_core::model::Population;
use hadr_status::delivery::{self, COPIED, COPY_DUE, CopySpec, log_of};

use super::peers;
use crate::cluster::Cluster;
use crate::keys::{self, s};
use crate::storage::{Edit, Mutation};

/// The pause of a reader that has found nothing for about eight minutes.
const USUAL_PAUSE: SimDuration = s(30);

pub fn copy_specs(population: &Population) -> Vec<CopySpec> {
    let specs = peers::flows(population).map(|(source, peer)| {
        let unit = source.config.get(keys::SLEEP_FOR_RETRIES);
        let pause_max = unit.times(source.config.get(keys::MAX_RETRIES_MULTIPLIER).max(1));
        let mut spec = CopySpec::periodic(peer.id, "edit", USUAL_PAUSE.min(pause_max));
        spec.retry_pause = pause_max;
        spec.starts_stopped = !peer.starts_enabled;
        spec
    });
    specs.collect()
}

pub(crate) fn record_synced(edit: Edit, cluster: &Cluster, ctx: &mut Ctx<'_>) {
    // Only the edits that replication ships have a timestamp.
    let Edit { mutation, stamp, .. } = edit;
    let Some(row) = mutation.row().filter(|_| stamp.timestamp_ms != 0) else { return };
    let value = if let Mutation::Put { value, .. } = mutation { value } else { 0 };
    let write = [log_of([row, stamp.timestamp_ms, value]), 0, 0];

    // A client's own write cannot be due from another cluster.
    for flow in cluster.incoming.iter().filter(|_| stamp.clusters != 0) {
        delivery::record(COPIED, *flow, write, ctx);
    }
    for peer in cluster.peers.iter().filter(|peer| stamp.clusters & peer.target_bit == 0) {
        delivery::record(COPY_DUE, peer.id, write, ctx);
    }
}
