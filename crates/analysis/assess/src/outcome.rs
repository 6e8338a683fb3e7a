//! The result of one failure, as `hadr assess` reports it.

use std::collections::{BTreeMap, BTreeSet};

use hadr_campaign::assessment::{Samples, TargetVerdict, Targets};
use hadr_campaign::compare::counted_runs;
use hadr_campaign::{Case, CellFigures, Grade, is_loss, slow_until_repair};
use hadr_faults::Kind;
use hadr_measure::undecided::{Affects, Excess, Undecided};
use hadr_notes::Notes;
use hadr_recovery::{FailureClass, Figure, Seconds};
use hadr_runner::record::Record;
use hadr_scenario::Scenario;
use hadr_text::{Phrase, phrase};

use super::degradation::Degraded;

/// The figures of one failure, and what else its runs show about the cluster.
#[derive(Clone)]
pub struct Outcome {
    pub figures: CellFigures,
    /// What leaves the verdict open, besides the entries that the samples of `figures` hold.
    pub(crate) undecided: Vec<Undecided>,
    pub class: FailureClass,
    pub observed: Observed,
    /// The roles of the daemons that a fault hit in some run.
    pub(crate) roles_hit: BTreeSet<String>,
    /// The hosts that lost power in some run, if the failure is the loss of one host.
    pub lost_hosts: BTreeSet<String>,
    pub(crate) notes: Notes,
}

/// How the services behaved, beyond their figures.
#[derive(Clone, Default)]
pub struct Observed {
    /// The most interruptions of one service in one run.
    pub interruptions: usize,
    /// Whether only a part of the slowest service was down, in every run.
    pub partial_outage: bool,
    pub degradation: Option<Degraded>,
    /// The longest wait of a client of each service that answers, but too slowly until the repair.
    pub slow_until_repair: BTreeMap<String, Seconds>,
    /// The services that are still down, and not only slow, at the end of some run.
    pub down_until_repair: BTreeSet<String>,
    /// The labels of what clients cannot do although no probe shows it, such as `new Kafka
    /// producers`. The module `sole_servers` adds these after the runs.
    pub stopped_uses: BTreeMap<String, Phrase>,
    /// What the services that stay down are waiting for.
    pub waiting_for: BTreeSet<String>,
    pub split_brain_measured: bool,
    pub stale_reads_measured: bool,
    /// The properties that some run violated.
    pub violated: BTreeSet<&'static str>,
}

impl Observed {
    /// Outages come only from the runs with an injected fault. Any run can violate a property.
    fn of(records: &[Record], slowest_service: &str) -> Observed {
        let service_levels = || counted_runs(records).flat_map(|record| &record.evidence.services);
        let of_slowest = service_levels().filter(|(name, _)| *name == slowest_service);
        let interruptions = Vec::from_iter(of_slowest.flat_map(|(_, level)| &level.interruptions));
        let partial_outage = !interruptions.is_empty()
            && interruptions.iter().all(|interruption| interruption.is_partial);

        let violations = records.iter().flat_map(|record| &record.violations);
        Observed {
            interruptions: service_levels()
                .map(|(_, level)| level.interruptions.len())
                .max()
                .unwrap_or(0),
            partial_outage,
            degradation: Degraded::of(records),
            slow_until_repair: slow_until_repair(records),
            down_until_repair: counted_runs(records).flat_map(down_until_repair).collect(),
            stopped_uses: BTreeMap::new(),
            waiting_for: service_levels()
                .flat_map(|(_, level)| level.waiting_for.clone())
                .collect(),
            split_brain_measured: records.iter().any(|record| !record.split_brain.is_empty()),
            stale_reads_measured: records.iter().any(Record::measures_stale_reads),
            violated: violations.map(|violation| violation.property).collect(),
        }
    }
}

/// Why the runs say nothing about the failure, if they do not.
fn why_not_measured(records: &[Record], figures: &CellFigures) -> Option<Phrase> {
    let mut services = records.iter().flat_map(|record| &record.services);
    let never_up =
        services.find(|service| service.measure.acked == 0 && service.measure.rto.censored());
    if let Some(name) = never_up.map(|service| &service.name) {
        return Some(phrase!(
            "{name} is down even without a failure",
            "{name} 即使没有故障也不可用"
        ));
    }

    let has_measured_service = !figures.services.is_empty();
    if has_measured_service {
        return None;
    }

    Some(match records.iter().find_map(|record| record.gaps.first()) {
        // A stored run describes its gaps only in English.
        Some(gap) => Phrase::new(gap.to_string(), "故障未能按计划注入或测量，详见 assessment.json"),
        None => Phrase::new("no workload", "没有负载"),
    })
}

fn down_until_repair(record: &Record) -> impl Iterator<Item = String> {
    let slow = slow_until_repair(std::slice::from_ref(record));
    let levels = record.evidence.services.iter();
    let down = levels.filter(move |(name, level)| level.is_down() && !slow.contains_key(*name));
    down.map(|(name, _)| name.clone())
}

fn lost_hosts(case: &Case) -> BTreeSet<String> {
    let scenario = case.scenario.as_deref().filter(|_| case.model.class() == FailureClass::Host);
    let Some(Scenario { topology, faults, .. }) = scenario else { return BTreeSet::new() };

    let injected = case.runs.records().iter().flat_map(|record| faults.iter().zip(&record.faults));
    let power_losses = injected.filter(|(planned, _)| planned.kind == Kind::PowerLoss);
    let processes = power_losses.flat_map(|(_, fault)| fault.processes_hit(topology));
    processes.map(|process| topology.hosts[process.host].name.clone()).collect()
}

impl Outcome {
    /// A failure without figures.
    pub(crate) fn unmeasured(reason: impl Into<Phrase>) -> Outcome {
        Outcome {
            figures: CellFigures::default(),
            undecided: vec![Undecided::unmeasured(Affects::AllFigures, reason)],
            class: FailureClass::Host,
            observed: Observed::default(),
            roles_hit: BTreeSet::new(),
            lost_hosts: BTreeSet::new(),
            notes: Notes::default(),
        }
    }

    pub(crate) fn of(case: &Case, targets: &Targets, notes: Notes) -> Outcome {
        let records = case.runs.records();
        let (class, roles_hit) = (case.model.class(), case.roles_hit());
        let figures = CellFigures::of(case, targets);
        if let Some(reason) = why_not_measured(records, &figures) {
            return Outcome { class, roles_hit, notes, ..Outcome::unmeasured(reason) };
        }

        Outcome {
            observed: Observed::of(records, &figures.headline.rto_service),
            figures,
            undecided: Vec::new(),
            class,
            roles_hit,
            lost_hosts: lost_hosts(case),
            notes,
        }
    }

    pub(crate) const fn samples(&self) -> &Samples {
        &self.figures.judged.samples
    }

    /// Why there are no figures, if there are none.
    pub fn not_measured(&self) -> Option<&Undecided> {
        self.undecided.iter().find(|undecided| undecided.is_unmeasured())
    }

    /// Even without a target, a failure whose recovery is unknown does not pass.
    pub fn verdict(&self, targets: &Targets) -> TargetVerdict {
        let of_samples = self.samples().verdict(self.class, targets);
        of_samples.given(self.unknown_because(targets))
    }

    /// Whether the targets are met, at least provisionally, or `None` if the runs cannot tell.
    pub fn meets(&self, targets: &Targets) -> Option<bool> {
        self.verdict(targets).is_met()
    }

    /// The first thing that rules out a pass, other than a miss.
    pub fn unknown_because(&self, targets: &Targets) -> Option<&Undecided> {
        let Samples { rto, rpo, .. } = self.samples();
        let of_rto = || match targets.rto(self.class) {
            Some(target) => rto.undecided_for(target, targets.confidence),
            None if targets.are_set() => rto.unmeasured(),
            // Without targets, the answer is whether the services recover by themselves.
            None => {
                let endless = rto.limit().filter(|limit| limit.excess == Excess::Unbounded);
                rto.unmeasured().or(endless)
            }
        };
        let of_rpo = || rpo.undecided_for(targets.rpo(self.class)?, targets.confidence);
        self.not_measured().or_else(of_rto).or_else(of_rpo).or(self.undecided.first())
    }

    pub fn median_rto(&self) -> Figure {
        self.samples().rto.median()
    }

    /// The RTO that more than half of the runs stay within.
    pub fn typical_rto(&self) -> Figure {
        self.samples().rto.of_most_runs()
    }

    pub const fn needs_operator(&self) -> bool {
        self.figures.headline.needs_operator
    }

    /// The longest wait of a client, if every service that waits for the operator still answers.
    pub fn only_slow(&self) -> Option<Seconds> {
        let Observed { down_until_repair, slow_until_repair, .. } = &self.observed;
        let is_answering = self.needs_operator() && down_until_repair.is_empty();
        slow_until_repair.values().max().copied().filter(|_| is_answering)
    }

    /// Whether acknowledged writes are lost or conflict.
    pub fn loses_data(&self) -> bool {
        self.figures.split_brain == Grade::Divergence || is_loss(self.figures.rpo)
    }

    /// Whether a service is down, or degraded, for clearly longer than in `other`.
    pub(crate) fn is_slower_than(&self, other: &Outcome) -> bool {
        let (own, other) = (&self.figures, &other.figures);
        own.headline.is_slower_than(&other.headline)
            || own.full_recovery.is_slower_than(&other.full_recovery)
    }
}
