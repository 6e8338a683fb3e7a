//! Estimates the recovery of a service whose data comes from a backup or an old snapshot.
//!
//! The simulated servers know of neither these copies nor the damage to all data. So the run gives
//! the transitions, and the restore point gives the RPO and the transfer.

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::mutation;
use hadr_measure::rto_level::RtoLevel;
use hadr_runner::measurement::Measurement;
use hadr_runner::record::{Record, ServiceRecord};
use hadr_scenario::DataDamage;
use hadr_text::{Phrase, StaticPhrase, phrase};

use super::basis::{PhaseKind, total};
use super::copies::{ALL_PPM, Survival, failover_target};
use super::doubts::is_staggered;
use super::estimate::Breakdown;
use super::failure::cuts_off;
use super::figure::summed;
use super::restore_points::RestorePoint;
use super::rto::{Phases, unknown_recreation};
use super::stores::{Cluster, Store};
use super::{
    Estimate, Figure, LabelledPhase, RecoveryModel, Seconds, disaster_at, elapsed, healed_at,
    switched_at, worst_outage,
};

const LOST_REALM: StaticPhrase = StaticPhrase::new(
    "no usable backup holds the KDC's principals, so no server can log in",
    "没有可用的备份保存 KDC 的主体，因此任何服务器都无法登录",
);

/// How a service gets back the data that no cluster has.
pub(super) struct Restore {
    /// One for each store that needs it. Never empty.
    points: Vec<RestorePoint>,
    /// Whether the data goes into a standby to which the clients have moved.
    is_into_standby: bool,
    /// What is left of the store that the service writes to, unless it is restored.
    written: Option<Survival>,
    /// Whether some other store resumes from a mirror.
    uses_mirror: bool,
}

impl Restore {
    fn fill(&self) -> LabelledPhase {
        let fills = self.points.iter().map(|point| &point.fill);
        fills.max_by_key(|fill| fill.s).expect("a restore has a point").clone()
    }
}

fn writes(service: &ServiceRecord) -> bool {
    service.measure.loss.is_some() || service.has_unaudited_writes()
}

impl RecoveryModel {
    /// When all data was destroyed, or its corruption was noticed.
    pub(super) fn damaged_at(&self, record: &Record) -> Option<SimTime> {
        let mut injected = self.injected(record);
        injected.find(|(fault, _)| DataDamage::of(fault).is_some())?.1.at
    }

    /// Whether the run has damaged data that `service` needs.
    pub(super) fn is_damaged(&self, record: &Record, service: &ServiceRecord) -> bool {
        self.damaged_at(record).is_some() && self.copies_of(service).has_data()
    }

    /// The cluster to which the clients of `store` have moved, if nothing copies its data there.
    fn empty_standby<'a>(&self, record: &Record, store: &'a Store) -> Option<&'a Cluster> {
        let has_moved = switched_at(record).is_some()
            && self.failure.damage.is_none()
            && store.home().holders().any(|holder| self.failure.hits(holder));
        let target = failover_target(store, &self.failure).filter(|_| has_moved)?;
        store.clusters.iter().all(|copy| copy.group != target.group).then_some(target)
    }

    /// `None` if the service needs no restore point, or lacks one.
    pub(super) fn restore(&self, record: &Record, service: &ServiceRecord) -> Option<Restore> {
        let is_damaged = self.is_damaged(record, service);
        if self.volumes.backups.is_empty() && !is_damaged {
            return None;
        }

        let survivals = self.store_survivals(record, service);
        let worst = survivals.iter().map(|(_, survival)| *survival).max()?;
        // Only the clients' audit shows that a deletion has left no copy.
        let is_deleted = !worst.is_destroyed()
            && self.rpo(record, service, RtoLevel::Service, worst).0 == Figure::PERMANENT;

        let mut points = Vec::new();
        let mut is_into_standby = false;
        let mut kept = Vec::new();
        for (index, (store, survival)) in survivals.into_iter().enumerate() {
            let standby = self.empty_standby(record, store);
            // The service writes to its first store, so only there can its audit show a deletion.
            let is_deleted = is_deleted && index == 0;
            let ppm = match survival {
                _ if !store.has_data => continue,
                _ if is_damaged || standby.is_some() => ALL_PPM,
                Survival::Destroyed { ppm } => ppm,
                _ if is_deleted && self.failure.deletion.is_some() => self.volumes.deleted_ppm(),
                _ if is_deleted => ALL_PPM,
                Survival::Home | Survival::Mirror => {
                    kept.push((index, survival));
                    continue;
                }
            };

            // A backup that the standby cannot reach may still fill the cluster that returns.
            let at_standby = standby.and_then(|cluster| self.restore_point(store, Some(cluster)));
            is_into_standby |= at_standby.is_some();
            let at_home = || {
                self.restore_point(store, None)
                    .filter(|_| standby.is_none() || survival.is_destroyed())
            };
            let mut point = at_standby.or_else(at_home)?;
            point.fill.s = Seconds(point.fill.s.0.scaled(ppm, ALL_PPM));
            points.push(point);
        }

        let written = kept.first().filter(|(index, _)| *index == 0).map(|(_, survival)| *survival);
        let uses_mirror = kept.iter().any(|(_, survival)| *survival == Survival::Mirror);
        (!points.is_empty()).then_some(Restore { points, is_into_standby, written, uses_mirror })
    }

    /// `None` unless the service is restored, or all its data is damaged.
    pub(super) fn restored_estimate(
        &self,
        record: &Record,
        measured: &Measurement<'_>,
    ) -> Option<Estimate> {
        let service = measured.service;
        let is_damaged = self.is_damaged(record, service);
        let (rto_phases, rpo) = match self.restore(record, service) {
            Some(restore) if let Some(reason) = self.too_small(&restore) => {
                (Err(reason.clone()), Err(reason))
            }
            Some(restore) => {
                let rto_phases = match is_damaged {
                    true if self.has_lost_realm() => Err(LOST_REALM.into()),
                    true => self.after_damage(record, measured, restore.fill()),
                    false => self.after_loss(record, measured, &restore),
                };
                (rto_phases, self.restored_rpo(record, measured, &restore))
            }
            None if is_damaged => self.without_restore_point(record, measured),
            None => return None,
        };

        let detection_delay_s = self.failure.detection_delay.map(Seconds);
        let estimate = Estimate::new(&service.name, rto_phases.map(summed), rpo);
        Some(Estimate { detection_delay_s, ..estimate })
    }

    /// Restored servers cannot log in with keys that the KDC no longer has.
    fn has_lost_realm(&self) -> bool {
        self.realm.as_ref().is_some_and(|realm| self.restore_point(realm, None).is_none())
    }

    /// A backup of every system that is smaller than the data leaves some of it out.
    fn too_small(&self, restore: &Restore) -> Option<Phrase> {
        let mut used = restore.points.iter().filter_map(|point| point.backup);
        let claims_all = used.any(|index| self.volumes.backups[index].policy.systems.is_empty());
        let held = self.volumes.backed_up_tb();
        let all = self.volumes.stored_tb;
        (claims_all && held < all).then(|| {
            phrase!(
                "the backups hold {held} of {all} TB; correct their stored_tb or that of [data]",
                "备份只保存了 {all} TB 中的 {held} TB；请更正备份或 [data] 的 stored_tb",
            )
        })
    }

    fn without_restore_point(
        &self,
        record: &Record,
        measured: &Measurement<'_>,
    ) -> (Result<Phases, Phrase>, Breakdown) {
        let service = measured.service;
        let name = service.mention();
        let copies = self.copies_of(service);
        if let Some(job) = self.undescribed_backup(service) {
            let reason = phrase!(
                "{job} may hold the data of {name}, but its retention is unknown; describe it in a \
                 [[backup]] table",
                "{job} 可能保存着{name}的数据，但其保留期未知；请用 [[backup]] 表描述它",
                name,
            );
            return (Err(reason.clone()), Err(reason));
        }

        let reload = PhaseKind::Reload.lasting(self.volumes.restore());
        let rto = match copies.is_bulk {
            true => self.after_damage(record, measured, reload),
            false => Err(unknown_recreation(service)),
        };
        (rto, Ok((Figure::PERMANENT, Vec::new())))
    }

    /// A simulated backup job that the damage spares, unless some store has no copy at all.
    fn undescribed_backup(&self, service: &ServiceRecord) -> Option<&str> {
        let stores = self.copies.get(&service.name)?.stores.iter();
        let lacking =
            stores.filter(|store| store.has_data && self.restore_point(store, None).is_none());
        let jobs = lacking.map(|store| {
            let is_described =
                self.volumes.backups.iter().any(|backup| backup.policy.covers(store.data));
            let is_spared = self.failure.damage != Some(DataDamage::Credentials);
            store.backup_job().filter(|_| is_spared && !is_described)
        });
        jobs.collect::<Option<Vec<_>>>()?.pop()
    }

    fn restored_rpo(
        &self,
        record: &Record,
        measured: &Measurement<'_>,
        restore: &Restore,
    ) -> Breakdown {
        let service = measured.service;
        if !writes(service) {
            return Ok((Figure::NO_WRITES, Vec::new()));
        }
        // The simulated failover could not have happened, so its loss says nothing.
        if self.fails_over_too_soon(record) && restore.is_into_standby {
            let doubt = self.doubt(record, service, Survival::Home);
            return doubt.map_or(Ok((Figure::UNKNOWN, Vec::new())), Err);
        }

        let is_hit = |index: usize| {
            let site = self.volumes.backups[index].policy.site;
            site.is_some_and(|site| self.failure.affected_sites.contains(&site))
                || self.faults.iter().any(cuts_off)
        };
        let mut backups = restore.points.iter().filter_map(|point| point.backup);
        if is_staggered(record) && backups.any(is_hit) {
            let name = service.mention();
            return Err(phrase!(
                "an earlier fault may have stopped the backups of {name}",
                "更早的故障可能已使{name}的备份停止",
                name,
            ));
        }

        let restored = restore.points.iter().map(|point| (point.rpo, point.rpo_phases.clone()));
        let written =
            restore.written.map(|survival| self.rpo(record, service, measured.level, survival));
        Ok(restored.chain(written).max_by_key(|(rpo, _)| *rpo).expect("a restore has a point"))
    }

    /// The cluster is gone, or the clients have left it for an empty one.
    fn after_loss(
        &self,
        record: &Record,
        measured: &Measurement<'_>,
        restore: &Restore,
    ) -> Result<Phases, Phrase> {
        let Measurement { service, measure, .. } = measured;
        let outage = worst_outage(measure);
        let onset = outage.map_or_else(|| disaster_at(record), |outage| outage.onset);
        let mut fill = restore.fill();
        if !restore.is_into_standby {
            let mut stores = self.copies_of(service).stores.iter();
            return match self.is_cut_short && stores.any(|store| !store.standbys.is_empty()) {
                // A longer run might have failed over.
                true => Err(self.not_repaired(record, measured)),
                false => Ok(self.rebuild(record, onset, fill)),
            };
        }

        let Some(mut phases) = self.until_served(record, measured, onset) else {
            return Err(self.not_repaired(record, measured));
        };
        // The stores are filled side by side, so the slowest one counts.
        if let Some(own) = self.standby_restore().filter(|_| restore.uses_mirror) {
            fill.s = fill.s.max(own.s);
        }
        phases.extend(self.cold_start(record, onset, total(&phases), Some(fill)));
        Ok(phases)
    }

    /// The hardware is intact: the servers are stopped, filled and started again.
    fn after_damage(
        &self,
        record: &Record,
        measured: &Measurement<'_>,
        fill: LabelledPhase,
    ) -> Result<Phases, Phrase> {
        let Measurement { service, measure, .. } = measured;
        if self.failure.broken.is_some() {
            let name = service.mention();
            return Err(phrase!(
                "the disaster both damages the data of {name} and breaks hardware",
                "该灾难既损坏{name}的数据，又损毁硬件",
                name,
            ));
        }
        let damaged_at = self.damaged_at(record).unwrap_or(record.ended_at);
        let outage = worst_outage(measure).filter(|outage| damaged_at <= outage.onset);
        let restarted_at = healed_at(record).unwrap_or(damaged_at);

        // Requests that succeed before the restart, or at another site, get damaged data.
        let has_moved =
            mutation!("recovery/failover-undoes-damage", switched_at(record).is_some(), false);
        // If requests fail at once, an outage ends with the last of them, possibly before the
        // restart. What matters is that none succeeded in between.
        let first_success = measure.rto_first.unwrap_or_default();
        let served_at = outage.map(|outage| outage.to.max(outage.onset + first_success));
        let is_stopped =
            measure.rto.censored() || damaged_at < restarted_at && Some(restarted_at) <= served_at;
        let (until, mut phases) = match outage.filter(|_| is_stopped && !has_moved) {
            Some(outage) => match self.until_served(record, measured, outage.onset) {
                Some(phases) => (outage.onset, phases),
                None => return Err(self.not_repaired(record, measured)),
            },
            None => (restarted_at, vec![self.manual_restart()]),
        };

        phases.insert(0, PhaseKind::Response.lasting(elapsed(damaged_at, until)));
        // Whoever has had the administrators' credentials could encrypt the restored data again.
        if self.failure.damage == Some(DataDamage::Credentials) {
            phases.push(PhaseKind::Investigation.lasting(self.times.investigate));
            phases.push(PhaseKind::CleanServers.lasting(self.times.clean_servers));
        }
        phases.push(fill);
        Ok(phases)
    }

    /// How long corruption goes unnoticed. The writes of that time must be redone.
    pub fn detection_delay(&self) -> Option<SimDuration> {
        self.failure.detection_delay
    }
}
