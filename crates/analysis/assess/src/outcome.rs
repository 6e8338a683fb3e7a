//! The result of one failure, as `hadr assess` reports it.

use std::collections::{BTreeMap, BTreeSet};

use hadr_campaign::assessment::{Samples, TargetVerdict, Targets};
use hadr_campaign::compare::counted_runs;
use hadr_campaign::{Case, CellFigures, Grade, RecoveryTimes, is_loss, slow_until_repair};
use hadr_notes::Notes;
use hadr_recovery::{FailureClass, Figure, Seconds};
use hadr_runner::record::Record;
use hadr_scenario::Scenario;
use hadr_text::{Phrase, phrase};
use serde::Serialize;

use super::degradation::Degraded;

/// The figures are those of [`CellFigures`].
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
    pub runs: usize,
    /// The most interruptions of one service in one run.
    pub interruptions: usize,
    /// Whether only a part of the slowest service was down, in every run.
    pub partial_outage: bool,
    pub degradation: Option<Degraded>,
    /// The longest wait of a client of each service that answers, but too slowly until the repair.
    pub slow_until_repair_s: BTreeMap<String, Seconds>,
    /// The services that are still down, and not only slow, at the end of some run.
    #[serde(skip)]
    pub down_until_repair: BTreeSet<String>,
    /// Those of them that are no probe, but a use such as `new Kafka producers`.
    #[serde(skip)]
    pub stopped_uses: BTreeSet<String>,
    /// Why the figures show no pass, if the runs lack a critical risk of the files.
    #[serde(skip)]
    pub(crate) unsimulated_risk: Option<String>,
    pub waiting_for: BTreeSet<String>,
    /// Of the worst service in the worst run.
    pub rpo: Figure,
    /// The services that lose acknowledged writes.
    #[serde(skip)]
    pub lossy_services: BTreeSet<String>,
    pub split_brain_grade: Grade,
    pub split_brain_measured: bool,
    pub stale_reads_measured: bool,
    pub violated: BTreeSet<String>,
    /// Why there are no figures.
    pub not_measured: Option<String>,
    /// Some of the reasons that [`Outcome::unknown_because`] can give, in both languages.
    #[serde(skip)]
    pub possible_reasons: Vec<Phrase>,
    pub class: FailureClass,
    #[serde(skip)]
    pub(crate) samples: Samples,
    /// The roles of the daemons that a fault hit in some run.
    #[serde(skip)]
    pub(crate) roles_hit: BTreeSet<String>,
    /// The hosts that lost power in some run, if the failure is the loss of one host.
    pub lost_hosts: BTreeSet<String>,
    #[serde(skip)]
    pub(crate) notes: Notes,
}

/// Says so if a service has never worked.
fn idle_service(records: &[Record]) -> Option<Phrase> {
    let mut services = records.iter().flat_map(|record| &record.services);
    let name = &services.find(|it| it.measure.acked == 0 && it.measure.rto.censored())?.name;
    Some(phrase!("{name} is down even without a failure", "{name} 即使没有故障也不可用"))
}

fn why_not_measured(records: &[Record], figures: &CellFigures) -> Option<String> {
    if let Some(reason) = idle_service(records) {
        return Some(reason.english);
    }
    let gap = records.iter().find_map(|record| record.gaps.first());
    figures.services.is_empty().then(|| gap.map_or("no workload".into(), ToString::to_string))
}

fn down_until_repair(record: &Record) -> impl Iterator<Item = String> {
    let slow = slow_until_repair(std::slice::from_ref(record));
    let down = record.evidence.services.iter().filter(move |(name, level)| {
        level.interruptions.iter().any(|it| it.is_open) && !slow.contains_key(*name)
    });
    down.map(|(name, _)| name.clone())
}

fn lost_hosts(case: &Case) -> BTreeSet<String> {
    let scenario = case.scenario.as_deref().filter(|_| case.model.class() == FailureClass::Host);
    let Some(Scenario { topology, faults, .. }) = scenario else { return BTreeSet::new() };
    let runs = case.runs.records().iter().flat_map(|record| faults.iter().zip(&record.faults));
    let losses = runs.filter(|(fault, _)| fault.kind == hadr_faults::Kind::PowerLoss);
    let names = BTreeSet::from_iter(losses.flat_map(|(_, run)| run.target.split(' ')));
    let hosts = topology.processes.iter().map(|it| (&it.name, &topology.hosts[it.host].name));
    let lost =
        hosts.filter(|(process, host)| names.contains(&***process) || names.contains(&***host));
    lost.map(|(_, host)| host.clone()).collect()
}

impl Outcome {
    pub(crate) fn not_measured(reason: String) -> Outcome {
        Outcome {
            full_recovery: RecoveryTimes::UNKNOWN,
            service_rto: Figure::UNKNOWN,
            service_downtime: Figure::UNKNOWN,
            headline: RecoveryTimes::UNKNOWN,
            headline_median: Figure::UNKNOWN,
            runs: 0,
            interruptions: 0,
            partial_outage: false,
            degradation: None,
            slow_until_repair_s: BTreeMap::new(),
            down_until_repair: BTreeSet::new(),
            stopped_uses: BTreeSet::new(),
            unsimulated_risk: None,
            waiting_for: BTreeSet::new(),
            rpo: Figure::UNKNOWN,
            lossy_services: BTreeSet::new(),
            split_brain_grade: Grade::None,
            split_brain_measured: false,
            stale_reads_measured: false,
            violated: BTreeSet::new(),
            not_measured: Some(reason),
            possible_reasons: Vec::new(),
            class: FailureClass::Host,
            samples: Samples::default(),
            roles_hit: BTreeSet::new(),
            lost_hosts: BTreeSet::new(),
            notes: Notes::default(),
        }
    }

    pub(crate) fn of(case: &Case, targets: &Targets, notes: Notes) -> Outcome {
        let records = case.runs.records();
        let class = case.model.class();
        let roles_hit = case.roles_hit();
        let figures = CellFigures::of(case, targets);
        if let Some(reason) = why_not_measured(records, &figures) {
            let unknown = Outcome::not_measured(reason);
            let possible_reasons = Vec::from_iter(idle_service(records));
            return Outcome { class, roles_hit, notes, possible_reasons, ..unknown };
        }

        let levels = || counted_runs(records).flat_map(|record| &record.evidence.services);
        let slowest = levels().filter(|(name, _)| **name == figures.headline.rto_service);
        let mut interruptions = slowest.flat_map(|(_, level)| &level.interruptions).peekable();
        let partial_outage =
            interruptions.peek().is_some() && interruptions.all(|it| it.is_partial);
        let violations = records.iter().flat_map(|record| &record.violations);
        Outcome {
            full_recovery: figures.full_recovery,
            service_rto: figures.service_rto.tail(targets.confidence),
            service_downtime: figures.service_downtime.tail(targets.confidence),
            headline: figures.headline,
            headline_median: figures.samples.rto.median(),
            runs: figures.runs,
            interruptions: levels().map(|(_, level)| level.interruptions.len()).max().unwrap_or(0),
            partial_outage,
            degradation: Degraded::of(records),
            slow_until_repair_s: slow_until_repair(records),
            down_until_repair: counted_runs(records).flat_map(down_until_repair).collect(),
            stopped_uses: BTreeSet::new(),
            unsimulated_risk: None,
            waiting_for: levels().flat_map(|(_, level)| level.waiting_for.clone()).collect(),
            rpo: figures.rpo,
            lossy_services: figures.lossy_services,
            split_brain_grade: figures.split_brain,
            split_brain_measured: records.iter().any(|record| !record.split_brain.is_empty()),
            stale_reads_measured: records.iter().any(Record::measures_stale_reads),
            violated: violations.map(|violation| violation.property.to_string()).collect(),
            not_measured: None,
            possible_reasons: case.model.limit_reasons().cloned().collect(),
            class,
            samples: figures.samples,
            roles_hit,
            lost_hosts: lost_hosts(case),
            notes,
        }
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
        let Samples { rto, rpo, .. } = &self.samples;
        let of_rto = match targets.rto(self.class) {
            Some(target) => rto.undecided_because(target, targets.confidence),
            None => {
                // Without targets, the answer is whether the services recover by themselves.
                let endless = rto.limit().filter(|it| it.excess.is_none() && !targets.are_set());
                rto.unknown_because().or(endless.map(|limit| limit.reason.as_str()))
            }
        };
        let of_rpo = || rpo.undecided_because(targets.rpo(self.class)?, targets.confidence);
        self.not_measured.as_deref().or(of_rto).or_else(of_rpo).or(self.unsimulated_risk.as_deref())
    }

    /// The RTO that more than half of the runs stay within.
    pub fn typical_rto(&self) -> Figure {
        self.samples.rto.of_most_runs().max(self.headline_median)
    }

    pub const fn needs_operator(&self) -> bool {
        self.headline.needs_operator
    }

    /// The longest wait of a client, if every service that waits for the operator still answers.
    pub fn only_slow(&self) -> Option<Seconds> {
        let is_answering = self.needs_operator() && self.down_until_repair.is_empty();
        self.slow_until_repair_s.values().max().copied().filter(|_| is_answering)
    }

    /// Whether acknowledged writes are lost or conflict.
    pub fn loses_data(&self) -> bool {
        self.split_brain_grade == Grade::Divergence || is_loss(self.rpo)
    }

    /// Whether a service is down, or degraded, for clearly longer than in `other`.
    pub(crate) fn is_slower_than(&self, other: &Outcome) -> bool {
        self.headline.is_slower_than(&other.headline)
            || self.full_recovery.is_slower_than(&other.full_recovery)
    }
}
