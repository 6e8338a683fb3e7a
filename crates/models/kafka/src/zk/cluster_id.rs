//! Ties a broker's disk to its cluster: `KafkaServer.getOrGenerateClusterId` and `meta.properties`.

use hadr_core::engine::{Ctx, FileName, Purpose, Record, Tag};
use hadr_zookeeper::api::ZkRequest;

use super::znodes::{self, Chroot, create, data, get};
use crate::tags;

const GENERATED: Purpose = Purpose::named("kafka/cluster-id");
const META_PROPERTIES: FileName = FileName("meta.properties", 0);

#[derive(Clone)]
struct MetaProperties {
    cluster_id: u64,
}

impl Record for MetaProperties {
    fn bytes(&self) -> u32 {
        128
    }
}

/// Gives the cluster an ID unless it has one. The last request reads it.
pub(super) fn get_or_generate(chroot: &Chroot, ctx: &Ctx<'_>) -> [ZkRequest; 3] {
    let generated = ctx.random(GENERATED, ctx.starts().into()).first();
    let path = chroot.path(znodes::CLUSTER_ID);
    [create(chroot.path(""), data(0)), create(path.clone(), data(generated)), get(path)]
}

/// Returns whether the disk belongs to this cluster. An empty one then does.
pub(super) fn claim_disk(cluster_id: u64, ctx: &mut Ctx<'_>) -> bool {
    let stored = ctx.records::<MetaProperties>(META_PROPERTIES).and_then(|file| file.last());
    if let Some(stored) = stored {
        return stored.cluster_id == cluster_id;
    }
    ctx.replace(META_PROPERTIES, MetaProperties { cluster_id }, Tag::new(tags::META_SYNC));
    true
}
