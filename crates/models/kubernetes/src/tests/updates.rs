//! Optimistic concurrency on `resourceVersion`.

use hadr_etcd::api::Key;
use hadr_testkit::{Probe, TestCluster};

use super::{informer, topology};
use crate::informer::Informer;
use crate::objects::STATEFUL_SETS;

const KEY: Key = Key { prefix: STATEFUL_SETS, id: 99 };

fn write(cluster: &mut TestCluster, client: &Probe<Informer>, value: Option<u64>) {
    cluster.call(client, move |api, ctx| {
        assert!(api.write(KEY, value.map(|value| [value].into()), None, ctx));
    });
    cluster.run_secs(1);
}

fn cached(client: &Probe<Informer>) -> Option<u64> {
    client.with(|api| api.value(KEY).map(|fields| fields[0]))
}

#[test]
fn stale_resource_version_changes_nothing() {
    // What a client writes, and what another then writes without having seen that.
    for (newer, stale) in [(Some(2), Some(3)), (Some(2), None), (None, Some(3))] {
        let mut cluster = topology().client("current").client("behind").build();
        let [current, behind] = ["current", "behind"].map(|name| informer(&mut cluster, name));
        cluster.run_secs(40);
        write(&mut cluster, &current, Some(1));

        let partition = cluster.partition(behind.id, &[cluster.id("apiserver1")]);
        write(&mut cluster, &current, newer);
        assert_eq!(cached(&behind), Some(1));
        write(&mut cluster, &behind, stale);

        cluster.world.heal(partition);
        cluster.run_secs(10);
        assert_eq!([cached(&current), cached(&behind)], [newer; 2]);

        write(&mut cluster, &behind, Some(4));
        assert_eq!(cached(&current), Some(4));
    }
}
