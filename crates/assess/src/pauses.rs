//! Counts the unnecessary failovers that GC pauses cause, before and after a change.

use std::sync::Arc;

use hadr_campaign::internal::Batch;
use hadr_runner::Record;
use hadr_scenario::Scenario;
use serde::Serialize;

use super::changes::Change;
use super::cluster::{Cluster, count};
use super::config_files::ZOO_CFG;
use super::failures::StandardFailure;
use super::simulator::Simulator;
use crate::Error;

const RUNS: u64 = 3;
/// The paused daemon, its selector, the role that fails over and the pauses in seconds.
const PAUSES: [(&str, &str, &str, [u64; 4]); 3] = [
    ("NameNode", "active-namenode", "namenode", [15, 30, 60, 120]),
    ("ZKFC", "active-zkfc", "namenode", [3, 7, 15, 45]),
    ("ZooKeeper leader", "zk-leader", "zookeeper", [3, 7, 15, 45]),
];

#[derive(Serialize)]
pub struct PauseCost {
    pub daemon: &'static str,
    pub pause_s: u64,
    pub runs: usize,
    /// The runs with a failover.
    pub before: usize,
    pub after: usize,
}

pub(crate) fn costs(
    cluster: &Cluster<'_>,
    changes: &[Change],
    changed: &Scenario,
    simulator: &Simulator<'_>,
) -> Result<Vec<PauseCost>, Error> {
    let designs = [cluster.scenario()?, changed.clone()];
    let runnable =
        designs.each_ref().map(|one| simulator.evaluator.rejection(one).is_none().then_some(one));
    let is_relevant = |role| match role {
        "namenode" => 0 < count(&designs[0], "zkfc"),
        _ => changes.iter().flat_map(|change| &change.edits).any(|edit| edit.file == ZOO_CFG),
    };
    let (mut cases, mut scenarios) = (Vec::new(), Vec::new());
    for (daemon, target, role, lengths) in PAUSES {
        for pause_s in lengths.into_iter().filter(|_| is_relevant(role)) {
            let fields = format!(r#"kind="stop",target="{target}",pick="first",for="{pause_s}s""#);
            let pause = StandardFailure::new(daemon, &fields, &cluster.vocabulary)?.disaster;
            cases.push((daemon, role, pause_s));
            scenarios.extend(runnable.map(|design| {
                design?.with_disaster(&pause, &cluster.vocabulary).ok().map(Arc::new)
            }));
        }
    }
    let batch = Batch::new("simulating GC pauses", &scenarios);
    let records = simulator.evaluator.run(batch, |_| simulator.first_seeds(RUNS))?;
    let costs = cases.into_iter().zip(records.chunks(2)).map(|((daemon, role, pause_s), pair)| {
        let fails_over = |record: &&Record| {
            let paused_at = record.faults.last().and_then(|fault| fault.at);
            let later =
                record.failovers.iter().filter(|it| paused_at.is_some_and(|at| at <= it.at));
            let mut daemons = designs[0].topology.processes.iter().filter(|one| one.role == role);
            daemons.any(|daemon| later.clone().any(|failover| failover.from == daemon.name))
        };
        let [before, after] = [0, 1].map(|side| pair[side].iter().filter(fails_over).count());
        PauseCost { daemon, pause_s, runs: pair[1].len(), before, after }
    });
    Ok(costs.collect())
}
