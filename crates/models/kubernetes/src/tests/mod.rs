//! Tests the safety rules of real components, on an API server and etcd.

mod election;
mod pods;
mod updates;

use hadr_core::engine::{Ctx, Input};
use hadr_etcd::api::Key;
use hadr_testkit::{Component, Probe, TestCluster, Topology};

use crate::informer::Informer;
use crate::objects::{NODES, STATEFUL_SETS};
use crate::system::{APISERVER, SYSTEM};

fn topology() -> Topology {
    Topology::new(&[SYSTEM, hadr_etcd::system::SYSTEM]).role("etcd", 1).role(APISERVER, 1)
}

impl Component for Informer {
    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if input == Input::Started {
            self.start(ctx);
        } else {
            Informer::on_input(self, input, ctx);
        }
    }
}

/// A client that watches nodes, pods, volumes and StatefulSets.
fn informer(cluster: &mut TestCluster, name: &str) -> Probe<Informer> {
    cluster.probe(name, |build, placed| {
        Informer::new(Key::prefixes(NODES, STATEFUL_SETS), placed, build.population).unwrap()
    })
}
