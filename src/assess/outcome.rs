//! Reduces the runs of one failure to its RTO, RPO and split brain, as `hadr compare` does.

use std::collections::{BTreeMap, BTreeSet};

use hadr_campaign::assessment::Targets;
use hadr_campaign::recovery::{Figure, FigureKind, LabelledPhase, RecoveryModel, Seconds};
use hadr_core::engine::time::SimDuration;
use hadr_measure::quantile::Level;
use hadr_runner::record::{Record, Rto, ServiceRecord};
use serde::Serialize;

/// Grades of split brain.
pub(crate) const STALE_READS: u8 = 2;
const DIVERGENCE: u8 = 3;

#[derive(Clone, Serialize)]
pub(crate) struct Outcome {
    /// Of the slowest service, in the run at the 95th percentile.
    pub(crate) rto: Figure,
    pub(crate) rto_service: String,
    pub(crate) rto_phases: Vec<LabelledPhase>,
    pub(crate) rto_by_service: BTreeMap<String, Figure>,
    /// The worst RTO among the services that recover without an operator.
    pub(crate) unaided_rto: Option<Figure>,
    /// Of the worst service in the worst run.
    pub(crate) rpo: Figure,
    pub(crate) split_brain_grade: u8,
    pub(crate) violated: BTreeSet<String>,
    /// Why there are no figures.
    pub(crate) not_measured: Option<String>,
    /// The roles of the daemons that a fault hit in some run.
    #[serde(skip)]
    pub(super) roles_hit: BTreeSet<String>,
}

/// Forgets outages that ended before the failure, such as the wait for a first manual promotion.
pub(super) fn forget_start_up(record: &mut Record) {
    let Some(failed_at) = record.faults.last().and_then(|fault| fault.at) else { return };
    for ServiceRecord { name, measure, phases, .. } in &mut record.services {
        if measure.worst.is_none_or(|worst| failed_at <= measure.outages[worst].to) {
            continue;
        }
        measure.outages.retain(|outage| failed_at <= outage.to);
        let worst = measure.outages.iter().enumerate().max_by_key(|(_, outage)| outage.rto.span());
        measure.worst = worst.map(|(at, _)| at);
        measure.rto = worst.map_or(Rto::Lasted(SimDuration::ZERO), |(_, outage)| outage.rto);
        phases.clear();
        record.gaps.retain(|gap| !gap.to_string().contains(&format!("{name} was not available")));
    }
}

fn is_assumed(phases: &[LabelledPhase]) -> bool {
    phases.iter().any(|phase| phase.computed)
}

impl Outcome {
    pub(super) fn not_measured(reason: String) -> Outcome {
        Outcome {
            rto: Figure::UNKNOWN,
            rto_service: String::new(),
            rto_phases: Vec::new(),
            rto_by_service: BTreeMap::new(),
            unaided_rto: None,
            rpo: Figure::UNKNOWN,
            split_brain_grade: 0,
            violated: BTreeSet::new(),
            not_measured: Some(reason),
            roles_hit: BTreeSet::new(),
        }
    }

    pub(super) fn of(records: &[Record], model: &RecoveryModel) -> Outcome {
        let mut services = records.iter().flat_map(|record| &record.services);
        if let Some(idle) =
            services.find(|one| one.measure.acked == 0 && one.measure.rto.censored())
        {
            return Outcome::not_measured(format!("{} is down even without a failure", idle.name));
        }
        let counted = records.iter().filter(|record| !record.is_blank());
        let runs = Vec::from_iter(counted.map(|record| model.estimates(record)));
        let mut slowest =
            Vec::from_iter(runs.iter().filter_map(|run| run.iter().max_by_key(|one| one.rto)));
        if slowest.is_empty() || records.iter().all(Record::faults_were_ineffective) {
            let gap = records.iter().find_map(|record| record.gaps.first());
            return Outcome::not_measured(gap.map_or("no workload".into(), ToString::to_string));
        }
        slowest.sort_by_key(|estimate| estimate.rto);
        let slowest = slowest[Level::P95.rank(slowest.len())];
        let mut samples: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for estimate in runs.iter().flatten() {
            samples.entry(estimate.service.clone()).or_default().push(estimate.rto);
        }
        let by_service = samples.into_iter().map(|(service, mut sample)| {
            sample.sort_unstable();
            (service, sample[Level::P95.rank(sample.len())])
        });
        let unaided = runs.iter().flatten().filter(|one| !is_assumed(&one.rto_phases));
        let resources = records.iter().flat_map(|record| &record.split_brain);
        let violations = records.iter().flat_map(|record| &record.violations);
        Outcome {
            rto: slowest.rto,
            rto_service: slowest.service.clone(),
            rto_phases: slowest.rto_phases.clone(),
            rto_by_service: by_service.collect(),
            unaided_rto: unaided.map(|estimate| estimate.rto).max(),
            rpo: runs.iter().flatten().map(|one| one.rpo).fold(Figure::NO_WRITES, Ord::max),
            split_brain_grade: resources.map(|one| one.found.grade()).max().unwrap_or(0),
            violated: violations.map(|violation| violation.property.to_string()).collect(),
            not_measured: None,
            roles_hit: BTreeSet::new(),
        }
    }

    /// Whether the targets are met, or `None` if the runs cannot tell.
    pub(crate) fn meets(&self, targets: &Targets) -> Option<bool> {
        let meets = |figure: Figure, target: Option<Seconds>| {
            let is_met = target.is_none_or(|target| figure.meets(target));
            let is_exact = !matches!(figure.kind, FigureKind::Unknown | FigureKind::Below);
            (is_met || is_exact).then_some(is_met)
        };
        super::all_hold(&[meets(self.rto, targets.rto_s), meets(self.rpo, targets.rpo_s)])
            .filter(|_| self.not_measured.is_none())
    }

    /// Whether the RTO includes an assumed repair time.
    pub(crate) fn needs_operator(&self) -> bool {
        is_assumed(&self.rto_phases)
    }

    /// Whether acknowledged writes are lost or conflict.
    pub(crate) fn loses_data(&self) -> bool {
        self.split_brain_grade == DIVERGENCE
            || self.rpo != Figure::UNKNOWN && !self.rpo.meets(Seconds::default())
    }

    /// Whether a service is slower than in `other` by more than a fifth and two seconds. Smaller
    /// differences are common between seeds.
    pub(crate) fn is_slower_than(&self, other: &Outcome) -> bool {
        let ms = |figure: Figure| figure.s.map_or(u64::MAX / 2, |rto| rto.0.as_millis());
        let is_slower = |(own, other)| ms(other) + ms(other) / 5 + 2_000 < ms(own);
        // A service that waits for a repair either way must not hide the others.
        is_slower((self.rto, other.rto))
            || self.needs_operator()
                && other.needs_operator()
                && self.unaided_rto.zip(other.unaided_rto).is_some_and(is_slower)
    }
}
