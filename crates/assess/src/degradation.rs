//! Summarises the degradation under one failure, for the real number of DataNodes.

use std::collections::BTreeSet;

use hadr_campaign::recovery::Seconds;
use hadr_hdfs::keys::HADR_DATANODE_STANDS_FOR;
use hadr_runner::Record;
use hadr_runner::internal::evidence;
use hadr_scenario::Scenario;
use hadr_scenario::model::ProcessSpec;
use serde::Serialize;

use super::failures::StandardFailure;

/// The most degraded service, in its median run among those with a degradation.
#[derive(Clone, Serialize)]
pub struct Degraded {
    pub service: String,
    pub share_ppm: u64,
    pub added_delay_s: Seconds,
    pub duration_s: Seconds,
    /// Whether it lasted to the end of the run.
    pub censored: bool,
}

/// The share of the real DataNodes that a failure hits, divided by the simulated share.
#[derive(Clone, Copy)]
pub(crate) struct Scale {
    numerator: u64,
    denominator: u64,
}

impl Scale {
    pub(crate) fn of(real: &Scenario, simulated: &Scenario, failure: &StandardFailure) -> Scale {
        // The hit and the total number. A failure that names no place hits one host.
        let count = |design: &Scenario, weight: &dyn Fn(&ProcessSpec) -> u64| {
            let targets = failure.disaster.faults.iter().map(|fault| &fault.target.of);
            let hosts = BTreeSet::from_iter(targets.flat_map(|place| design.hosts_in(place)));
            let all = design.topology.processes.iter().filter(|one| one.role == "datanode");
            let hit = all.clone().filter(|one| failure.is_of_place() && hosts.contains(&one.host));
            (hit.map(weight).sum::<u64>().max(1), all.map(weight).sum::<u64>().max(1))
        };
        let nodes =
            |one: &ProcessSpec| real.settings.config_of(one).get(HADR_DATANODE_STANDS_FOR).max(1);
        let (real_hit, real_total) = count(real, &nodes);
        let (hit, total) = count(simulated, &|_| 1);
        Scale { numerator: real_hit * total, denominator: real_total * hit }
    }
}

impl Degraded {
    pub(crate) fn of(records: &[Record], scale: Scale) -> Option<Degraded> {
        let levels = records.iter().flat_map(|record| &evidence(record).services);
        let mut all = Vec::from_iter(levels.filter_map(|(service, level)| {
            let found = level.degradation?;
            // Only the waits for a lost DataNode become rarer in a larger cluster.
            let scaled =
                found.bypass_share_ppm.saturating_mul(scale.numerator).div_ceil(scale.denominator);
            Some(Degraded {
                service: service.clone(),
                share_ppm: (found.share_ppm - found.bypass_share_ppm + scaled).min(1_000_000),
                added_delay_s: Seconds(found.added_delay),
                duration_s: Seconds(found.duration),
                censored: found.is_open,
            })
        }));
        all.sort_by_key(|one| (one.service.clone(), one.weight()));
        let by_service = all.chunk_by(|one, next| one.service == next.service);
        by_service.map(|runs| &runs[runs.len() / 2]).max_by_key(|one| one.weight()).cloned()
    }

    /// Proportional to the number of delayed requests.
    pub const fn weight(&self) -> u64 {
        self.share_ppm.saturating_mul(self.duration_s.0.as_millis())
    }
}
