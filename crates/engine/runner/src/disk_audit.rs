//! Audits the data that existed before the run, from the disks around each destructive fault.
//!
//! Each system counts the loss within its clusters. This module subtracts what survives in other
//! clusters. It dispatches no event, so it does not change the run.

use std::collections::BTreeSet;

use hadr_core::engine::control::DiskImage;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimTime;
use hadr_core::model::existing_data::{Cluster, DataAudit, DataAuditor, Disks, Tally};
use hadr_faults::{Backup, InjectionOutcome, Kind};
use hadr_scenario::reader::metastore_store::RowStore;

use super::record::{DestroyedData, Record, Violation};
use super::session::Session;

/// The disks around each wipe or restore.
#[derive(Clone, Debug, Default)]
pub(super) struct DiskChanges {
    changes: Vec<Disks>,
    /// Indices of the faults that `changes` covers.
    seen: BTreeSet<usize>,
    last_change_at: SimTime,
}

impl DiskChanges {
    pub(super) fn is_erased(&self, process: ProcessId) -> bool {
        self.changes.last().is_some_and(|last| !last.is_original(process))
    }

    /// Returns `None` unless the last change was at `at`.
    pub(super) fn before_change_at(&self, at: SimTime, process: ProcessId) -> Option<&DiskImage> {
        self.changes
            .last()
            .filter(|_| self.last_change_at == at)?
            .images_before
            .get(process.index())
    }

    /// Returns the state that follows the last change, without images.
    fn next(&self) -> Disks {
        let mut disks = Disks::default();
        disks.erased.extend(self.changes.last().into_iter().flat_map(|last| &last.erased));
        disks
    }
}

const fn replaces_files(kind: &Kind) -> bool {
    matches!(kind, Kind::DiskWipe { .. } | Kind::Restore(_))
}

impl Session {
    fn disk_images(&self) -> Vec<DiskImage> {
        let all = self.population.all().iter();
        all.map(|placed| self.world.image_of_disk(placed.process)).collect()
    }

    /// Returns the disks if a wipe or restore is still to come. Fuzzing runs have no disk audit.
    pub(super) fn disks_before_faults(&self) -> Option<Vec<DiskImage>> {
        let planned = self.injector.faults().filter(|fault| replaces_files(&fault.kind));
        let is_pending = !self.ends_when_violated && self.disks.seen.len() < planned.count();
        is_pending.then(|| self.disk_images())
    }

    /// Keeps the disks if a fault has wiped or restored any since `before`.
    pub(super) fn record_disk_changes(&mut self, before: Vec<DiskImage>) {
        let (mut disks, seen) = (self.disks.next(), self.disks.seen.len());
        for (injection, fault) in self.injector.outcomes().into_iter().zip(self.injector.faults()) {
            let InjectionOutcome::Struck { processes, .. } = injection.fate else { continue };
            if !replaces_files(&fault.kind) || !self.disks.seen.insert(injection.fault) {
                continue;
            }
            if let Kind::Restore(Backup::Taken(_)) = fault.kind {
                disks.erased.retain(|process| !processes.contains(process));
            } else {
                disks.erased.extend(&processes);
            }
            if let Kind::Restore(_) = fault.kind {
                disks.just_restored.extend(processes);
            } else if let Kind::DiskWipe { files: None } = fault.kind {
                disks.just_wiped.extend(processes);
            }
        }
        if seen < self.disks.seen.len() {
            (disks.images_before, disks.images) = (before, self.disk_images());
            self.disks.changes.push(disks);
            self.disks.last_change_at = self.now();
        }
    }

    /// Returns the destroyed data, each with the roles whose services it affects.
    pub(super) fn audit_disks(&self) -> Vec<(DestroyedData, &'static [&'static str])> {
        let can_destroy = |kind: &Kind| kind.damages_disk() || matches!(kind, Kind::Admin { .. });
        if !self.injector.faults().any(|fault| !fault.is_setup() && can_destroy(&fault.kind)) {
            return Vec::new();
        }
        let mut end = self.disks.next();
        end.images = self.disk_images();
        let mut audit =
            DataAudit::new(&self.population, &self.scenario.sizes, &self.disks.changes, &end);
        for auditor in self.registry.facts().rows::<DataAuditor>() {
            auditor(&mut audit);
        }

        let destroyed = audit.tallies.iter().filter_map(|(cluster, tally)| {
            let lost = lost_everywhere(&audit, cluster, tally);
            let group = cluster.group.as_ref().map_or(String::new(), |group| format!("/{group}"));
            let data = DestroyedData {
                store: format!("{}{group}", cluster.system),
                unit: tally.unit.to_string(),
                lost,
                total: tally.total,
                is_estimate: tally.is_estimate || lost != tally.lost,
            };
            (0 < lost).then_some((data, tally.roles))
        });
        destroyed.collect()
    }

    /// Adds a violation, and extends the RPO of the affected services to before the run.
    pub(super) fn report_destroyed(&self, data: &DestroyedData, roles: &[&str], run: &mut Record) {
        run.evidence.destroyed.push(data.clone());
        run.violations.push(Violation {
            property: DestroyedData::PROPERTY,
            at: run.ended_at,
            claim: data.to_string(),
            evidence: Vec::new(),
        });
        let zero = SimTime::START + self.scenario.run.warm_up;
        let onset = run.faults.iter().filter_map(|fault| fault.at).filter(|at| zero <= *at).min();
        let needed = |needs| RowStore::needed_role(self.scenario.metastore_store(), needs);
        for spec in self.registry.services().filter(|spec| roles.contains(&needed(spec.needs))) {
            let service = run.services.iter_mut().find(|service| service.name == spec.name);
            if let Some(loss) = service.and_then(|service| service.measure.loss.as_mut()) {
                loss.rpo = loss.rpo.map(|rpo| rpo.max(onset.unwrap_or(zero).since_start()));
                loss.rpo_at_least = true;
            }
        }
    }
}

/// Returns the part of a cluster's loss that all its mirrors have lost too. Clusters place their
/// data independently, so their lost shares multiply.
fn lost_everywhere(audit: &DataAudit<'_>, cluster: &Cluster, tally: &Tally) -> u64 {
    let mut linked = BTreeSet::from([cluster]);
    while let Some(pair) =
        audit.mirrors.iter().find(|[one, other]| linked.contains(one) != linked.contains(other))
    {
        linked.extend(pair);
    }
    linked.remove(cluster);
    linked.into_iter().fold(tally.lost, |lost, mirror| {
        let tallies = audit.tallies.iter().filter(|(owner, _)| owner == mirror);
        let shared = tallies.map(|(_, other)| {
            u128::from(lost) * u128::from(other.lost) / u128::from(other.total.max(1))
        });
        shared.max().and_then(|shared| u64::try_from(shared).ok()).unwrap_or(lost)
    })
}
