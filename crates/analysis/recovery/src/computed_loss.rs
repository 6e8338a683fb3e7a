//! Replaces a run's measured loss where the simulated servers cannot show the real one.

use hadr_core::engine::time::SimDuration;
use hadr_measure::Loss;
use hadr_runner::record::{Gap, Record, Rto, Violation};

use super::{Estimate, Figure, RecoveryModel, disaster_at};

const WRITES_SURVIVE: &str = "audit/acked-writes-survive";

impl RecoveryModel {
    /// A loss without a limit counts as at least the time that the stored data took to write.
    pub(super) fn set_rpo(&self, loss: &mut Loss, rpo: Figure) {
        let is_known = rpo != Figure::UNKNOWN;
        loss.rpo = is_known.then(|| rpo.s.map_or(self.volumes.history(), |rpo| rpo.0));
        loss.later = SimDuration::ZERO;
        loss.rpo_at_least = is_known && rpo.s.is_none();
    }

    /// Gives the service at `index` the RPO of its [restore](Self::restored_estimate).
    pub(super) fn set_computed_loss(&self, record: &mut Record, index: usize, found: &Estimate) {
        let is_damaged = self.is_damaged(record, &record.services[index]);
        let before_disaster = disaster_at(record).since_start();
        let length = record.ended_at.since_start();
        let measure = &mut record.services[index].measure;
        if let Some(loss) = &mut measure.loss {
            self.set_rpo(loss, found.rpo);

            // The audit has found every write or none, so the run's rate gives the number.
            if let Some(rpo) = loss.rpo {
                let window = rpo.saturating_add(self.failure.detection_delay.unwrap_or_default());
                let lost_ms = window.min(before_disaster).as_millis().max(1);
                let all_ms = length.as_millis().max(1);
                loss.lost_ops = measure.acked.saturating_mul(lost_ms).div_ceil(all_ms);
            }
        }
        if is_damaged {
            self.report_damage(record, found);
        }
    }

    /// Keeps a run from passing because its servers still have the data.
    fn report_damage(&self, record: &mut Record, found: &Estimate) {
        let name = &found.service;
        let at = self.damaged_at(record).unwrap_or(record.ended_at);
        let claim = match found.rpo {
            Figure::NO_WRITES => return,
            Figure::UNKNOWN => {
                let what = found.unknown_because.clone();
                return record.gaps.extend(what.map(|what| Gap::Unseen { what }));
            }
            Figure::PERMANENT => format!("no usable copy of the data of {name} is left (computed)"),
            _ => format!("{name} loses the writes since its last usable copy (computed)"),
        };
        let evidence = Vec::new();
        record.violations.push(Violation { property: WRITES_SURVIVE, at, claim, evidence });
    }
}

/// Marks the service at `index` as not recovered, although the simulated servers serve it.
pub(super) fn leave_unrecovered(record: &mut Record, index: usize) {
    let service = &mut record.services[index];
    service.measure.rto = Rto::LongerThan(service.measure.rto.span());
    service.measure.served_at_end = false;
    service.phases.clear();
    if let Some(outage) = service.measure.worst.map(|worst| &mut service.measure.outages[worst]) {
        outage.rto = Rto::LongerThan(outage.rto.span());
    }

    let name = service.name.clone();
    let end = record.ended_at;
    if let Some(level) = record.evidence.services.get_mut(&name) {
        let from = level.interruptions.last().map_or(end, |last| last.to);
        level.add_partial_outage(from, end.max(from), true);
        level.waiting_for.push("its data, which the running cluster lacks".to_owned());
    }
}
