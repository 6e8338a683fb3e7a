//! Lists the flows of MirrorMaker as asynchronous copies.

use hadr_core::model::{Placed, Population};
use hadr_status::delivery::CopySpec;

const WORKER: &str = "mirrormaker";

/// A flow is named after its first worker. Any worker with the same source and target can run it.
pub(crate) fn copy_specs(population: &Population) -> Vec<CopySpec> {
    fn source(worker: &Placed) -> Option<&str> {
        worker.config.written("hadr.mirrormaker.source")
    }
    let spec = |first: &Placed| {
        let workers = population.of_group(WORKER, first.group.as_deref());
        let workers = workers.filter(|worker| source(worker) == source(first));
        let mut spec = CopySpec::continuous(first.process, "record");
        spec.workers = workers.map(|worker| worker.process).collect();
        spec
    };
    population.of_role(WORKER).map(spec).collect()
}
