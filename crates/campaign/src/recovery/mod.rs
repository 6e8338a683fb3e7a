//! Adds to a run what takes too long to simulate: provisioning, bulk transfer and repairs.
//!
//! No computed phase depends on when the run ended. docs/reference/recovery-arithmetic.md has the
//! formulas.

mod apply;
mod copies;
mod failure;
mod figure;
mod horizon;

use std::collections::{BTreeMap, BTreeSet};

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::model::Registry;
use hadr_faults::Fault;
use hadr_runner::record::{Outage, Record, ServiceMeasure, ServiceRecord};
use hadr_scenario::Scenario;
use hadr_scenario::assumptions::price_list::PriceList;
use hadr_scenario::recovery::Recovery;
use serde::Serialize;

use self::copies::Copies;
use self::failure::Failure;
pub use self::failure::FailureClass;
pub use self::figure::{Figure, FigureKind, LabelledPhase, Seconds};
use self::figure::{summed, total};
use crate::volumes::{Volumes, times};

const SIMULATED: &str = "simulated";
const REPLICATION_LAG: &str = "replication-lag";
/// The simulated phases in which operators work.
pub(crate) const OPERATOR_PHASES: [&str; 3] = ["on call", "decision", "runbook"];

/// The recovery arithmetic of one design under one disaster.
#[derive(Clone, Debug)]
pub struct RecoveryModel {
    pub(crate) failure: Failure,
    pub(crate) volumes: Volumes,
    pub(crate) times: Recovery,
    /// By service.
    pub(crate) copies: BTreeMap<String, Copies>,
    /// Factors on the operators' simulated time and on copy intervals, for sensitivity analysis.
    pub(crate) operator_factor: f64,
    pub(crate) interval_factor: f64,
    /// Whether the runs are too short to tell if a service recovers unaided.
    pub(crate) is_cut_short: bool,
    /// The names of the NameNode and its host, if it depends on a Secondary NameNode.
    sole_namenode: Vec<String>,
    /// Whether one host holds the namespace and all its checkpoints.
    is_namespace_on_one_host: bool,
    warm_up: SimDuration,
}

/// The RTO and RPO of one service in one run, including the computed phases.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Estimate {
    pub service: String,
    pub rto: Figure,
    pub rto_phases: Vec<LabelledPhase>,
    /// For a disaster at the worst moment of the copy cycle.
    pub rpo: Figure,
    pub rpo_phases: Vec<LabelledPhase>,
    /// Why the RTO or the RPO is unknown.
    pub unknown_because: Option<String>,
}

/// The length below which an outage can go unnoticed: the gap between requests plus the latency
/// threshold, rounded up to whole seconds.
pub fn resolution(measure: &ServiceMeasure) -> SimDuration {
    let hidden = measure.noticeable + measure.resolution.unwrap_or_default();
    SimDuration::from_secs(hidden.as_millis().div_ceil(1_000).max(1))
}

/// When users were first switched to another site.
pub(crate) fn switched_at(record: &Record) -> Option<SimTime> {
    let first = |name| record.moments.iter().find(|event| event.name == name).map(|event| event.at);
    // A design without a [runbook] records only its decision, which may still be cancelled.
    let has_moved = record.services.iter().any(|service| {
        service.phases.iter().any(|phase| phase.name == "runbook")
            || service.measure.loss.is_some_and(|loss| 0 < loss.lost_ops)
    });
    first("sites/switched").or_else(|| first("sites/leads").filter(|_| has_moved))
}

/// When the last fault that ends did so.
fn healed_at(record: &Record) -> Option<SimTime> {
    let failures = record.faults.iter().filter(|fault| !["admin", "surge"].contains(&&*fault.kind));
    failures.filter_map(|fault| fault.until).max()
}

fn elapsed(from: SimTime, to: SimTime) -> SimDuration {
    to.max(from).since(from)
}

fn worst_outage(measure: &ServiceMeasure) -> Option<&Outage> {
    measure.outages.get(measure.worst?)
}

impl RecoveryModel {
    /// Volumes that `design` does not set come from `prices`.
    pub fn new(
        design: &Scenario,
        faults: &[Fault],
        prices: &PriceList,
        registry: &Registry,
    ) -> RecoveryModel {
        let (failure, topology) = (Failure::of(design, faults), &design.topology);
        let copies = design.loads.iter().map(|load| {
            (load.service.clone(), Copies::of(&load.service, design, &failure, registry))
        });
        let with_role = |role| topology.processes.iter().filter(move |one| one.role == role);
        let sole_namenode = with_role("namenode")
            .filter(|one| with_role("secondary-namenode").any(|other| other.group == one.group))
            .flat_map(|one| [one.name.clone(), topology.hosts[one.host].name.clone()]);
        let holders = copies::namespace_holders(design).iter().copied().flat_map(with_role);
        let hosts = BTreeSet::from_iter(holders.map(|holder| holder.host));
        RecoveryModel {
            is_namespace_on_one_host: hosts.len() == 1,
            copies: copies.collect(),
            failure,
            volumes: Volumes::of(design, prices),
            times: design.recovery(),
            operator_factor: 1.0,
            interval_factor: 1.0,
            is_cut_short: false,
            sole_namenode: sole_namenode.collect(),
            warm_up: design.run.warm_up,
        }
    }

    /// The model for a single run with the built-in prices.
    pub fn of_run(scenario: &Scenario, record: &Record, registry: &Registry) -> RecoveryModel {
        let model = RecoveryModel::new(scenario, &scenario.faults, &PriceList::default(), registry);
        // A single run is not repeated, so it gets by with half the time for automatic recovery.
        let enough = scenario.run.horizon + horizon::AUTOMATIC.scaled(1, 2);
        RecoveryModel {
            is_cut_short: Some(enough) < model.longer_horizon(scenario, record),
            ..model
        }
    }

    /// Whether the disaster destroys a site.
    pub(crate) fn loses_site(&self) -> bool {
        self.failure.class.is_site_level() && !self.failure.destroyed.is_empty()
    }

    /// The terabytes stored, and changed per day.
    pub const fn volumes_tb(&self) -> (f64, f64) {
        (self.volumes.stored_tb, self.volumes.changed_tb_per_day)
    }

    /// One estimate for each service of a run as it was simulated.
    pub fn estimates(&self, record: &Record) -> Vec<Estimate> {
        let estimate = |service: &ServiceRecord| {
            let mut copies = self.copies.get(&service.name).copied().unwrap_or_default();
            copies.are_destroyed |= self.is_namespace_on_one_host
                && service.name.starts_with("hdfs-")
                && service.measure.rto.censored()
                && self.needs_checkpoint(record);
            let (rto, rto_phases) = self.rto(record, service, copies);
            let (rpo, rpo_phases) = self.rpo(record, &service.measure, copies);
            let unknown_because = record.missing_evidence(service);
            let service = service.name.clone();
            Estimate { service, rto, rto_phases, rpo, rpo_phases, unknown_because }
        };
        record.services.iter().map(estimate).collect()
    }

    /// The time to bring the failed site up to date after a site failover. Users are served
    /// meanwhile.
    pub fn resynchronisation(&self, record: &Record) -> Option<Seconds> {
        let switched = switched_at(record)?;
        let healed = healed_at(record).filter(|_| self.failure.destroyed.is_empty());
        self.volumes.resynchronisation(healed.map(|at| elapsed(switched, at))).map(Seconds)
    }

    fn rto(
        &self,
        record: &Record,
        ServiceRecord { measure, phases: path, .. }: &ServiceRecord,
        copies: Copies,
    ) -> (Figure, Vec<LabelledPhase>) {
        let Some(outage) = worst_outage(measure).filter(|_| !measure.rto.span().is_zero()) else {
            let s = Some(Seconds(resolution(measure)));
            return (Figure { kind: FigureKind::Below, s }, Vec::new());
        };
        let mut phases: Vec<LabelledPhase> = Vec::new();
        if !measure.rto.censored() {
            for phase in path {
                match phases.iter_mut().find(|known| known.name == phase.name) {
                    Some(known) => known.s.0 += phase.span,
                    None => phases.push(LabelledPhase::simulated(&phase.name, phase.span)),
                }
            }
            if total(&phases) != measure.rto.span() {
                phases = vec![LabelledPhase::simulated(SIMULATED, measure.rto.span())];
            }
            for phase in phases.iter_mut().filter(|one| OPERATOR_PHASES.contains(&&*one.name)) {
                phase.s.0 = times(phase.s.0, self.operator_factor);
            }
        } else if self.is_cut_short && !copies.are_destroyed {
            return (Figure::UNKNOWN, phases);
        } else {
            phases = self.repair(record, measure, outage.onset, copies);
        }
        if switched_at(record).is_some() && !copies.are_destroyed {
            phases.extend(self.cold_start(record, outage.onset + total(&phases)));
        }
        summed(phases)
    }

    /// What a cold standby needs beyond the simulated steps, which end at `from`.
    fn cold_start(&self, record: &Record, from: SimTime) -> Vec<LabelledPhase> {
        let Some(standby) = self.times.cold_standby else { return Vec::new() };
        let mut phases = vec![LabelledPhase::computed("provisioning", self.times.provision)];
        if standby.object_storage {
            phases.push(LabelledPhase::computed("restore", self.volumes.restore()));
        }
        let returns = healed_at(record).filter(|_| self.failure.destroyed.is_empty());
        match returns.map(|at| elapsed(from, at)).filter(|wait| *wait < total(&phases)) {
            Some(wait) => vec![LabelledPhase::computed("fault-duration", wait)],
            None => phases,
        }
    }

    /// How operators bring back a service that does not recover unaided.
    fn repair(
        &self,
        record: &Record,
        measure: &ServiceMeasure,
        onset: SimTime,
        copies: Copies,
    ) -> Vec<LabelledPhase> {
        let (phase, times) = (LabelledPhase::computed, &self.times);
        let restart = phase("manual-restart", times.restart_process);
        if let Some(at) = switched_at(record).filter(|_| !copies.are_destroyed) {
            return vec![LabelledPhase::simulated(SIMULATED, elapsed(onset, at)), restart];
        }
        // A service that still serves some requests does not wait for new hardware.
        let lost = self.failure.lost.filter(|_| copies.are_destroyed || !measure.served_at_end);
        let mut phases = match lost {
            Some(FailureClass::Host) => vec![phase("host-replacement", times.replace_host)],
            Some(FailureClass::Rack) => vec![phase("rack-replacement", times.replace_rack)],
            Some(_) => vec![phase("site-rebuild", times.rebuild_site)],
            None => {
                let wait = elapsed(onset, healed_at(record).unwrap_or(onset));
                vec![phase("fault-duration", wait), restart]
            }
        };
        if copies.are_destroyed {
            phases.push(phase("reload", self.volumes.restore()));
        } else if lost.is_some_and(FailureClass::is_site_level) {
            phases.push(phase("restore", self.volumes.restore()));
        } else if self.needs_checkpoint(record) {
            phases.push(phase("checkpoint-restore", times.restore_namenode));
        }
        phases
    }

    /// Whether a NameNode without a standby lost its host or disk.
    fn needs_checkpoint(&self, record: &Record) -> bool {
        let losses = record.faults.iter().filter(|fault| {
            fault.kind == "disk-wipe"
                || fault.kind == "power-loss"
                    && self.failure.lost.is_some()
                    && fault.until.is_none()
        });
        let mut targets = losses.flat_map(|fault| fault.target.split(' '));
        targets.any(|target| self.sole_namenode.iter().any(|name| name == target))
    }

    fn rpo(
        &self,
        record: &Record,
        measure: &ServiceMeasure,
        copies: Copies,
    ) -> (Figure, Vec<LabelledPhase>) {
        let loss = match measure.loss {
            _ if copies.are_destroyed => return (Figure::PERMANENT, Vec::new()),
            None => return (Figure::NO_WRITES, Vec::new()),
            Some(loss) if loss.rpo == Some(SimDuration::ZERO) && loss.lost_ops == 0 => {
                return summed(Vec::new());
            }
            Some(loss) => loss,
        };
        let is_logical = self.failure.class == FailureClass::Logical;
        let is_remote = switched_at(record).is_some()
            || self.loses_site()
            || is_logical && copies.snapshot.is_none();
        let interval = match (is_remote, is_logical) {
            (true, _) => copies.remote,
            (false, true) => copies.snapshot,
            (false, false) => copies.checkpoint.filter(|_| self.needs_checkpoint(record)),
        };
        // A copy that is rarer than the warm-up is missing from the run, but exists in practice.
        let was_copy_due = interval.is_none_or(|interval| interval < self.warm_up);
        let is_erased = self.failure.erases
            || record.violations.iter().any(|one| one.property == "audit/existing-data-survives");
        if loss.rpo_at_least && is_erased && was_copy_due {
            return (Figure::PERMANENT, Vec::new());
        }
        // A write that is lost has an age, however recently it was acknowledged.
        let simulated = loss.span().max(SimDuration::from_millis(loss.lost_ops.min(1)));
        let Some(interval) = interval else {
            return match loss.rpo.is_none() || loss.rpo_at_least {
                true => (Figure::UNKNOWN, Vec::new()),
                false => summed(vec![LabelledPhase::simulated(SIMULATED, simulated)]),
            };
        };
        let [simulated, interval] =
            [simulated, interval].map(|duration| times(duration, self.interval_factor));
        let mut phases = vec![
            LabelledPhase::simulated(SIMULATED, simulated),
            LabelledPhase::computed("copy-interval", interval.saturating_sub(simulated)),
        ];
        if is_remote && copies.is_bulk {
            let Some(lag) = self.volumes.lag(interval) else {
                return (Figure::UNBOUNDED, Vec::new());
            };
            phases.push(LabelledPhase::computed(REPLICATION_LAG, lag));
        }
        summed(phases)
    }
}
