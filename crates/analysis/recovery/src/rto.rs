//! Computes an RTO: the simulated phases, and the repairs and transfers whose preconditions hold.

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_measure::evidence::TracedPhase;
use hadr_measure::repair::Trial;
use hadr_runner::measurement::Measurement;
use hadr_runner::record::{Record, ServiceRecord};
use hadr_text::{Phrase, phrase};

use super::basis::{Basis, PhaseKind, total, with_fault_waits};
use super::copies::{ALL_PPM, FILE_READ, Survival};
use super::figure::summed;
use super::{
    FailureClass, Figure, FigureKind, LabelledPhase, RecoveryModel, Seconds, disaster_at, elapsed,
    healed_at, is_unrecovered, resolution, switched_at, worst_outage,
};
use crate::estimate::Breakdown;
use crate::volumes::times;

/// The part of an assumed repair time that is allowed for the service to start.
const START_UP: SimDuration = SimDuration::from_secs(5 * 60);

pub(super) type Phases = Vec<LabelledPhase>;

pub(super) fn unknown_recreation(service: &ServiceRecord) -> Phrase {
    let service = service.mention();
    phrase!(
        "{service} has lost data that takes an unknown time to recreate",
        "{service}丢失了数据，重建所需时间未知",
        service,
    )
}

impl RecoveryModel {
    /// Fails with the reason why the RTO is unknown.
    pub(super) fn rto(
        &self,
        record: &Record,
        measured: &Measurement<'_>,
        survival: Survival,
        rpo: Figure,
    ) -> Breakdown {
        let Measurement { service, measure, .. } = measured;
        let switched = switched_at(record);
        let outage = worst_outage(measure).filter(|_| !measure.rto.span().is_zero());
        let onset = outage.map_or_else(|| disaster_at(record), |outage| outage.onset);

        if let Some(reason) = self.unknown_reload(service, survival, rpo) {
            return Err(reason);
        }

        // An empty cluster may serve every request, but the service is not back without its data.
        if let Survival::Destroyed { ppm } = survival {
            let reload = self.volumes.restore().scaled(ppm, ALL_PPM);
            return Ok(summed(self.rebuild(record, onset, PhaseKind::Reload.lasting(reload))));
        }
        if let Some(standby) = switched.and(self.copies_of(service).empty_standby.as_ref()) {
            let name = service.mention();
            return Err(phrase!(
                "{name} fails over to {standby}, but nothing copies its data there",
                "{name}切换到了 {standby}，但没有任何机制把它的数据复制到那里",
                name,
            ));
        }

        let restore = || {
            let restore = PhaseKind::Restore.lasting(self.volumes.restore_from_mirror());
            self.rebuild(record, onset, restore)
        };

        let mut phases = match self.until_served(record, measured, onset) {
            Some(phases) => phases,
            // No failover leads to the mirror, so its data must be copied back. A run that was cut
            // short might still have failed over.
            None if survival == Survival::Mirror && !self.is_cut_short => {
                return Ok(summed(restore()));
            }
            None => return Err(self.not_repaired(record, measured)),
        };
        // The servers are back, but with erased disks.
        if survival == Survival::Mirror && switched.is_none() && self.failure.erases {
            return Ok(summed(restore()));
        }

        // The simulated standby is already running, whereas a cold one must first be set up.
        if switched.is_some() && outage.is_some() {
            let fill = self.standby_restore().filter(|_| self.copies_of(service).has_data());
            phases.extend(self.cold_start(record, onset, total(&phases), fill));
        }
        phases.extend(self.undeletion(service, rpo));
        // An outage can fall between two requests, so none is proven to be zero.
        if outage.is_none() && total(&phases).is_zero() {
            let s = Some(Seconds(resolution(measure)));
            return Ok((Figure { kind: FigureKind::Below, s }, Vec::new()));
        }
        Ok(summed(phases))
    }

    /// The phases until the simulated servers serve again. `None` if no repair is known to work.
    pub(super) fn until_served(
        &self,
        record: &Record,
        measured: &Measurement<'_>,
        onset: SimTime,
    ) -> Option<Phases> {
        let Measurement { service, measure, .. } = measured;
        if is_unrecovered(record, &service.name, measure) {
            let trial = self.trial(record, measured).filter(|_| !self.is_cut_short)?;
            let start_up = trial.recovered_after?.saturating_sub(START_UP);

            let mut phases = self.repair(record, service, onset, trial.replaces_hardware);
            phases.push(match trial.is_forced {
                true => PhaseKind::ForcedStart.lasting(start_up),
                false => PhaseKind::StartUp.lasting(start_up),
            });
            self.restate_phases(record, measure, &mut phases);
            phases.push(PhaseKind::OtherInterruptions.lasting(measured.other_interruptions));
            return Some(phases);
        }

        // Full recovery also waits for data that no request needed.
        let level = record.evidence.services.get(&service.name);
        let unnoticed = level.and_then(|level| level.unnoticed_outage());
        let longer = unnoticed.map(|outage| outage.span().saturating_sub(measure.rto.span()));
        let mut phases = self.simulated_phases(record, measured);
        phases.extend(longer.map(|span| PhaseKind::Simulated.lasting(span)));
        Some(phases)
    }

    /// Why the time to bring back missing data cannot be computed, if it cannot.
    fn unknown_reload(
        &self,
        service: &ServiceRecord,
        survival: Survival,
        rpo: Figure,
    ) -> Option<Phrase> {
        if rpo != Figure::PERMANENT {
            return self.missing_restore(service);
        }

        // The stored volume says nothing about the time to recreate a Metastore's tables.
        let has_volume = match survival.is_destroyed() {
            true => self.copies_of(service).is_bulk || !self.failure.lost_with_site.is_empty(),
            false => self.undeletion(service, rpo).is_some(),
        };
        (!has_volume).then(|| unknown_recreation(service))
    }

    /// Whether the clients of an HDFS service have found files missing.
    pub(super) fn has_missed_files(&self, service: &ServiceRecord) -> bool {
        let ServiceRecord { name, measure, .. } = service;
        let has_noticed = measure.damaged
            || measure.loss.is_some_and(|loss| 0 < loss.lost_ops)
            || name == FILE_READ && 0 < measure.failed;
        self.failure.deletion.is_some() && name.starts_with("hdfs-") && has_noticed
    }

    /// The phases of the critical path, added up by name.
    fn simulated_phases(&self, record: &Record, measured: &Measurement<'_>) -> Phases {
        let measure = &measured.measure;
        let rto = measure.rto.span();
        let mut path =
            Vec::from_iter(measured.phases.iter().map(|phase| {
                LabelledPhase::traced(&phase.name, record.phase_kind(phase), phase.span)
            }));
        // The outage was too long to trace, or only part of it was recorded.
        if total(&path) != rto {
            path = vec![PhaseKind::Simulated.lasting(rto)];
        }
        // After a site failover, the clients did not wait for the fault to end.
        if let Some(outage) = worst_outage(measure)
            && switched_at(record).is_none()
        {
            path = with_fault_waits(path, outage.onset, record);
        }

        let mut phases = Phases::new();
        for phase in path {
            match phases.iter_mut().find(|known| known.name == phase.name) {
                Some(known) => known.s.0 += phase.s.0,
                None => phases.push(phase),
            }
        }

        self.restate_phases(record, measure, &mut phases);

        // Operators take over if the automation fails, and then the path has their response.
        let is_automatic = self.has_automatic_failover
            && phases.iter().all(|phase| phase.kind != PhaseKind::Traced(TracedPhase::OnCall));
        for phase in phases.iter_mut().filter(|phase| phase.kind.is_operator_work()) {
            phase.s.0 = times(phase.s.0, self.operator_factor);
            if is_automatic {
                phase.basis = Basis::Simulated;
            }
        }
        phases
    }

    /// Whether the run fails over to a cold standby, although the main site would return first.
    pub fn fails_over_too_soon(&self, record: &Record) -> bool {
        let start = |at| self.cold_start(record, at, SimDuration::ZERO, self.standby_restore());
        let phases = switched_at(record).map(start);
        phases
            .is_some_and(|phases| phases.iter().any(|phase| phase.kind == PhaseKind::FaultDuration))
    }

    /// The restore of a cold standby whose copy jobs write to object storage.
    pub(super) fn standby_restore(&self) -> Option<LabelledPhase> {
        let standby = self.times.cold_standby.filter(|standby| standby.object_storage);
        standby.map(|_| PhaseKind::Restore.lasting(self.volumes.restore()))
    }

    /// What a standby needs beyond the steps that have taken `so_far`: servers if it is cold, and
    /// the data that `fill` brings.
    pub(super) fn cold_start(
        &self,
        record: &Record,
        onset: SimTime,
        so_far: SimDuration,
        fill: Option<LabelledPhase>,
    ) -> Phases {
        if self.times.cold_standby.is_none() {
            return Vec::from_iter(fill);
        }
        let mut phases = vec![PhaseKind::Provisioning.lasting(self.times.provision)];
        phases.extend(fill);

        // The clients return to the main site if it is back before the standby is ready.
        let returns = healed_at(record).filter(|_| self.failure.destroyed.is_empty());
        let wait = returns.map(|at| elapsed(onset, at).saturating_sub(so_far));
        match wait.filter(|wait| *wait < total(&phases)) {
            Some(wait) => vec![PhaseKind::FaultDuration.lasting(wait)],
            None => phases,
        }
    }

    /// The time to bring back the real volume of deleted files. A run restores only a few.
    fn undeletion(&self, service: &ServiceRecord, rpo: Figure) -> Option<LabelledPhase> {
        let measure = &service.measure;
        let copies = self.copies_of(service);
        let has_lost = measure.loss.is_some_and(|loss| 0 < loss.lost_ops);
        let deletion = self.failure.deletion.filter(|_| self.has_missed_files(service))?;

        // DistCp keeps a snapshot in the source cluster, to find the next changes.
        let has_snapshot =
            copies.snapshot.is_some() || copies.remote.is_some() && self.failure.restores_files;
        let (kind, all) = match has_snapshot {
            // Moving files out of the trash is a rename.
            _ if deletion.uses_trash(copies.has_trash) && !has_lost => return None,
            _ if rpo == Figure::PERMANENT => (PhaseKind::Reload, self.volumes.restore()),
            true => (PhaseKind::CopyBack, self.volumes.copy_in_cluster()),
            false => (PhaseKind::Restore, self.volumes.restore_from_mirror()),
        };
        Some(kind.lasting(times(all, self.volumes.deleted_share)))
    }

    /// Gets an empty cluster running, and fills it.
    pub(super) fn rebuild(&self, record: &Record, onset: SimTime, fill: LabelledPhase) -> Phases {
        match self.failure.lost {
            Some(_) => vec![self.replacement(), fill],
            None => [self.restart(record, onset), vec![fill]].concat(),
        }
    }

    /// The phases of a repair that has worked in the simulation.
    fn repair(
        &self,
        record: &Record,
        service: &ServiceRecord,
        onset: SimTime,
        replaces_hardware: bool,
    ) -> Phases {
        let mut phases =
            if replaces_hardware { vec![self.replacement()] } else { self.restart(record, onset) };
        if replaces_hardware && !self.failure.lost_with_site.is_empty() {
            let restore = PhaseKind::Restore.lasting(self.volumes.restore());
            phases.extend(self.copies_of(service).has_data().then_some(restore));
        } else if self.lost_namenode(record).is_some() && switched_at(record).is_none() {
            phases.push(PhaseKind::CheckpointRestore.lasting(self.times.restore_namenode));
        }
        phases
    }

    fn restart(&self, record: &Record, onset: SimTime) -> Phases {
        let switched = switched_at(record).unwrap_or(onset).max(onset);
        let wait = elapsed(switched, healed_at(record).unwrap_or(onset));
        vec![
            PhaseKind::Simulated.lasting(elapsed(onset, switched)),
            PhaseKind::FaultDuration.lasting(wait),
            self.manual_restart(),
        ]
    }

    /// The assumed time in which an operator restarts a daemon.
    pub fn manual_restart(&self) -> LabelledPhase {
        PhaseKind::ManualRestart.lasting(self.times.restart_process)
    }

    fn replacement(&self) -> LabelledPhase {
        let times = &self.times;
        match self.failure.broken {
            None | Some(FailureClass::Host) => {
                PhaseKind::HostReplacement.lasting(times.replace_host)
            }
            Some(FailureClass::Rack) => PhaseKind::RackReplacement.lasting(times.replace_rack),
            Some(_) => PhaseKind::SiteRebuild.lasting(times.rebuild_site),
        }
    }

    fn trial<'a>(&'a self, record: &'a Record, measured: &Measurement<'_>) -> Option<&'a Trial> {
        self.repairs(record).trials[measured.level].get(&measured.service.name)
    }

    pub(super) fn not_repaired(&self, record: &Record, measured: &Measurement<'_>) -> Phrase {
        let trial = self.trial(record, measured).filter(|trial| trial.recovered_after.is_none());
        let state = match trial {
            None => Phrase::new(
                "had not recovered when the run ended, and no repair was simulated",
                "在仿真结束时尚未恢复，也没有仿真任何修复",
            ),
            Some(_) if self.failure.has_endless_partition => Phrase::new(
                "does not recover while the network fault lasts, and the disaster gives it no end",
                "在网络故障期间无法恢复，而该灾难中的网络故障没有终点",
            ),
            Some(trial) if trial.replaces_hardware => Phrase::new(
                "does not recover, even with the hardware replaced and all daemons restarted",
                "即使更换硬件并重启所有守护进程也无法恢复",
            ),
            Some(_) => Phrase::new(
                "does not recover, even with all daemons restarted",
                "即使重启所有守护进程也无法恢复",
            ),
        };

        let after_repair = trial.map(|trial| trial.waiting_for.clone());
        let causes = after_repair
            .filter(|causes| !causes.is_empty())
            .unwrap_or_else(|| record.service_level(measured.service).waiting_for);
        // A stored run names what a service waits for only in English.
        let waits = match &causes[..] {
            [] => Phrase::default(),
            causes => Phrase::new(
                format!("; it waits for {}", causes.join(" and ")),
                "，它仍在等待所依赖的组件",
            ),
        };
        let name = measured.service.mention();
        phrase!("{name} {state}{waits}", "{name}{state}{waits}", name, state, waits)
    }
}
