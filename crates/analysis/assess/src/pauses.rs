//! Counts the unnecessary failovers that GC pauses cause, before and after a change.

use std::sync::Arc;

use hadr_campaign::Batch;
use hadr_integrations::failures::{Action, Victim};
use hadr_integrations::tuning::Pause;
use hadr_runner::Record;
use hadr_scenario::Scenario;
use hadr_text::StaticPhrase;
use serde::Serialize;

use super::changes::Change;
use super::cluster::Cluster;
use super::failures::StandardFailure;
use super::simulator::Simulator;
use crate::Error;

const RUNS: u64 = 3;

#[derive(Serialize)]
pub struct PauseCost {
    pub daemon: StaticPhrase,
    pub pause_s: u64,
    pub runs: usize,
    /// The runs in which the daemon lost its role or exited.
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
    let mut pauses = Vec::from_iter(changes.iter().flat_map(|change| change.pauses).copied());
    pauses.sort_by_key(|pause| pause.daemon);
    pauses.dedup();
    let (mut cases, mut scenarios) = (Vec::new(), Vec::new());
    for Pause { daemon, selector, role, seconds } in pauses {
        for pause_s in seconds {
            let fault = Action::Pause(pause_s).on(&Victim::Selected(selector));
            let pause = StandardFailure::new(daemon.into(), fault, &cluster.vocabulary)?.disaster;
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
            daemons.any(|daemon| {
                later.clone().any(|failover| failover.from == daemon.name)
                    || record.exits.iter().any(|exit| exit.process == daemon.name)
            })
        };
        let [before, after] = [0, 1].map(|side| pair[side].iter().filter(fails_over).count());
        PauseCost { daemon, pause_s, runs: pair[1].len(), before, after }
    });
    Ok(costs.collect())
}
