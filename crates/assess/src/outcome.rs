//! Reduces the runs of one failure to its RTO, RPO and split brain, as `hadr compare` does.

use std::collections::{BTreeMap, BTreeSet};

use hadr_campaign::assessment::{Samples, TargetVerdict, Targets};
use hadr_campaign::recovery::{FailureClass, Figure, LabelledPhase, RecoveryModel, Seconds};
use hadr_measure::quantile::Level;
use hadr_runner::internal::evidence;
use hadr_runner::record::Record;
use serde::Serialize;

use super::degradation::Degraded;

/// Grades of split brain.
pub const STALE_READS: u8 = 2;
const DIVERGENCE: u8 = 3;

/// The recovery times at one level.
#[derive(Clone, Serialize)]
pub struct RecoveryTimes {
    /// Of the slowest service, in the run at the tail.
    pub rto: Figure,
    pub rto_service: String,
    pub rto_phases: Vec<LabelledPhase>,
    pub rto_by_service: BTreeMap<String, Figure>,
    /// The worst RTO among the services that recover without an operator.
    pub unaided_rto: Option<Figure>,
    /// Whether the RTO includes an assumed repair time, or the usual repair does not work.
    pub(crate) needs_operator: bool,
}

#[derive(Clone, Serialize)]
pub struct Outcome {
    /// At the 95th percentile. In JSON, its fields stand beside the others.
    #[serde(skip)]
    pub full_recovery: RecoveryTimes,
    /// The longest interruption and the sum of all, at the percentile of the targets.
    pub(crate) service_rto: Figure,
    pub(crate) service_downtime: Figure,
    /// At the level and percentile of the targets.
    pub headline: RecoveryTimes,
    pub headline_median: Figure,
    /// The most interruptions of one service in one run.
    pub interruptions: usize,
    /// Whether only a part of the slowest service was down, in every run.
    pub partial_outage: bool,
    pub degradation: Option<Degraded>,
    /// The services that work again but stay slow, and the longest wait of a client of each.
    pub slow_until_repair_s: BTreeMap<String, Seconds>,
    pub waiting_for: BTreeSet<String>,
    /// Of the worst service in the worst run.
    pub rpo: Figure,
    /// The services that lose acknowledged writes.
    #[serde(skip)]
    pub lossy_services: BTreeSet<String>,
    pub split_brain_grade: u8,
    pub split_brain_measured: bool,
    pub stale_reads_measured: bool,
    pub violated: BTreeSet<String>,
    /// Why there are no figures.
    pub not_measured: Option<String>,
    pub class: FailureClass,
    #[serde(skip)]
    pub(crate) samples: Samples,
    /// The roles of the daemons that a fault hit in some run.
    #[serde(skip)]
    pub(crate) roles_hit: BTreeSet<String>,
}

fn is_assumed(phases: &[LabelledPhase]) -> bool {
    phases.iter().any(|phase| phase.computed)
}

fn is_loss(rpo: Figure) -> bool {
    rpo != Figure::UNKNOWN && !rpo.meets(Seconds::default())
}

impl RecoveryTimes {
    const UNKNOWN: RecoveryTimes = RecoveryTimes {
        rto: Figure::UNKNOWN,
        rto_service: String::new(),
        rto_phases: Vec::new(),
        rto_by_service: BTreeMap::new(),
        unaided_rto: None,
        needs_operator: false,
    };

    /// Every record must have a service.
    fn of(records: &[Record], model: &RecoveryModel, level: Level) -> RecoveryTimes {
        // No percentile hides a run whose result is unknown.
        let tail = |mut sample: Vec<Figure>| {
            sample.sort_unstable();
            *sample
                .last()
                .filter(|worst| worst.s.is_none())
                .unwrap_or(&sample[level.rank(sample.len())])
        };
        let runs = Vec::from_iter(records.iter().map(|record| model.estimates(record)));
        let mut slowest = runs.iter().filter_map(|run| run.iter().max_by_key(|one| one.rto));
        let rto = tail(slowest.clone().map(|estimate| estimate.rto).collect());
        let slowest = slowest.find(|estimate| estimate.rto == rto).expect("a run has this RTO");

        let mut samples: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for estimate in runs.iter().flatten() {
            samples.entry(estimate.service.clone()).or_default().push(estimate.rto);
        }
        let unaided = runs.iter().flatten().filter(|one| !is_assumed(&one.rto_phases));
        let is_beyond_repair = || records.iter().any(|record| model.has_failed_repair(record));
        RecoveryTimes {
            rto,
            rto_service: slowest.service.clone(),
            rto_phases: slowest.rto_phases.clone(),
            rto_by_service: samples.into_iter().map(|(name, all)| (name, tail(all))).collect(),
            unaided_rto: unaided.map(|one| one.rto).filter(|rto| rto.s.is_some()).max(),
            needs_operator: is_assumed(&slowest.rto_phases)
                || rto == Figure::UNKNOWN && is_beyond_repair(),
        }
    }

    fn longest_interruption(&self) -> Figure {
        let others = self.rto_phases.iter().find(|one| one.name == Record::OTHER_INTERRUPTIONS);
        let mut rto = self.rto;
        if let (Some(total), Some(others)) = (&mut rto.s, others) {
            total.0 = total.0.saturating_sub(others.s.0);
        }
        rto
    }

    /// Whether a service is slower than in `other` by more than a fifth and two seconds. Smaller
    /// differences are common between seeds.
    pub fn is_slower_than(&self, other: &RecoveryTimes) -> bool {
        let ms = |figure: Figure| figure.s.map_or(u64::MAX / 2, |rto| rto.0.as_millis());
        let is_slower = |(own, other)| ms(other) + ms(other) / 5 + 2_000 < ms(own);
        // A service that waits for a repair either way must not hide the others.
        is_slower((self.rto, other.rto))
            || self.needs_operator
                && other.needs_operator
                && self.unaided_rto.zip(other.unaided_rto).is_some_and(is_slower)
    }
}

impl Outcome {
    pub(crate) fn not_measured(reason: String) -> Outcome {
        Outcome {
            full_recovery: RecoveryTimes::UNKNOWN,
            service_rto: Figure::UNKNOWN,
            service_downtime: Figure::UNKNOWN,
            headline: RecoveryTimes::UNKNOWN,
            headline_median: Figure::UNKNOWN,
            interruptions: 0,
            partial_outage: false,
            degradation: None,
            slow_until_repair_s: BTreeMap::new(),
            waiting_for: BTreeSet::new(),
            rpo: Figure::UNKNOWN,
            lossy_services: BTreeSet::new(),
            split_brain_grade: 0,
            split_brain_measured: false,
            stale_reads_measured: false,
            violated: BTreeSet::new(),
            not_measured: Some(reason),
            class: FailureClass::Host,
            samples: Samples::default(),
            roles_hit: BTreeSet::new(),
        }
    }

    pub(crate) fn of(records: &[Record], model: &RecoveryModel, targets: &Targets) -> Outcome {
        let not_measured =
            |reason| Outcome { class: model.class(), ..Outcome::not_measured(reason) };
        let mut services = records.iter().flat_map(|record| &record.services);
        if let Some(idle) =
            services.find(|one| one.measure.acked == 0 && one.measure.rto.censored())
        {
            return not_measured(format!("{} is down even without a failure", idle.name));
        }
        let counted = records.iter().filter(|one| !one.is_blank() && !one.services.is_empty());
        let counted = Vec::from_iter(counted.cloned());
        if counted.is_empty() || records.iter().all(Record::faults_were_ineffective) {
            let gap = records.iter().find_map(|record| record.gaps.first());
            return not_measured(gap.map_or("no workload".into(), ToString::to_string));
        }

        let tail = Level::thousandths(900);
        let restated = Vec::from_iter(counted.iter().map(Record::at_service_level));
        let service = RecoveryTimes::of(&restated, model, tail);
        let headline = match targets.full_recovery {
            true => RecoveryTimes::of(&counted, model, tail),
            false => service.clone(),
        };

        let levels = || counted.iter().flat_map(|record| &evidence(record).services);
        let slowest = levels().filter(|(name, _)| **name == headline.rto_service);
        let mut slowest = slowest.flat_map(|(_, level)| &level.interruptions).peekable();
        let estimates = counted.iter().flat_map(|record| model.estimates(record));
        let lossy = estimates.clone().filter(|one| is_loss(one.rpo));
        let resources = records.iter().flat_map(|record| &record.split_brain);
        let violations = records.iter().flat_map(|record| &record.violations);
        let samples = Samples::of(records, model, targets);
        Outcome {
            full_recovery: RecoveryTimes::of(&counted, model, Level::P95),
            service_rto: service.longest_interruption(),
            service_downtime: service.rto,
            partial_outage: slowest.peek().is_some() && slowest.all(|one| one.is_partial),
            headline: headline.clone(),
            headline_median: samples.rto.median(),
            interruptions: levels().map(|(_, level)| level.interruptions.len()).max().unwrap_or(0),
            degradation: None,
            slow_until_repair_s: BTreeMap::new(),
            waiting_for: levels().flat_map(|(_, level)| level.waiting_for.clone()).collect(),
            lossy_services: lossy.map(|one| one.service).collect(),
            rpo: estimates.map(|one| one.rpo).fold(Figure::NO_WRITES, Ord::max),
            split_brain_grade: resources.map(|one| one.found.grade()).max().unwrap_or(0),
            split_brain_measured: records.iter().any(|record| !record.split_brain.is_empty()),
            stale_reads_measured: records.iter().any(Record::measures_stale_reads),
            violated: violations.map(|violation| violation.property.to_string()).collect(),
            not_measured: None,
            class: model.class(),
            samples,
            roles_hit: BTreeSet::new(),
        }
    }

    /// Like [`Outcome::of`], but jobs that saw no outage do not limit the RTO.
    ///
    /// A job takes so long that it could hide an outage of 40 s. Submissions need the same
    /// ResourceManager and are probed far more often, so they decide unless a NodeManager failed.
    pub(crate) fn without_job_bounds(
        records: &[Record],
        model: &RecoveryModel,
        targets: &Targets,
    ) -> Outcome {
        let mut finer = records.to_vec();
        for record in &mut finer {
            let find = |name| record.services.iter().position(|service| service.name == name);
            let Some((job, submit)) = find("yarn-job").zip(find("yarn-submit")) else { continue };
            let submit = &record.services[submit].measure;
            let precision = (submit.noticeable, submit.resolution);
            let job = &mut record.services[job].measure;
            (job.noticeable, job.resolution) = precision;
        }
        let mut outcome = Outcome::of(&finer, model, targets);
        let Outcome { headline, full_recovery, .. } = Outcome::of(records, model, targets);
        outcome.headline.rto_by_service = headline.rto_by_service;
        outcome.full_recovery.rto_by_service = full_recovery.rto_by_service;
        outcome
    }

    /// Even without a target, a failure whose recovery is unknown does not pass.
    pub fn verdict(&self, targets: &Targets) -> TargetVerdict {
        let verdict = self.samples.verdict(self.class, targets);
        self.unknown_because(targets).map_or(verdict, |_| verdict.max(TargetVerdict::Unknown))
    }

    /// Whether the targets are met, at least provisionally, or `None` if the runs cannot tell.
    pub fn meets(&self, targets: &Targets) -> Option<bool> {
        self.verdict(targets).is_met()
    }

    pub fn unknown_because(&self, targets: &Targets) -> Option<&str> {
        let rpo = || targets.rpo(self.class).and(self.samples.rpo.unknown_because());
        self.not_measured.as_deref().or(self.samples.rto.unknown_because()).or_else(rpo)
    }

    pub const fn needs_operator(&self) -> bool {
        self.headline.needs_operator
    }

    /// Whether acknowledged writes are lost or conflict.
    pub fn loses_data(&self) -> bool {
        self.split_brain_grade == DIVERGENCE || is_loss(self.rpo)
    }

    /// Whether a service is down, or degraded, for clearly longer than in `other`.
    pub(crate) fn is_slower_than(&self, other: &Outcome) -> bool {
        self.headline.is_slower_than(&other.headline)
            || self.full_recovery.is_slower_than(&other.full_recovery)
    }
}
