//! Replaces a run's measured loss where the simulated servers cannot show the real one.

use hadr_core::engine::time::SimDuration;
use hadr_measure::Loss;
use hadr_runner::record::{Gap, Record, ServiceMeasure, ServiceRecord, Violation};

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

    /// Gives a service the RPO of its [restore](Self::restored_estimate).
    pub(super) fn set_restored_loss(
        &self,
        run: &Record,
        measure: &mut ServiceMeasure,
        rpo: Figure,
    ) {
        let Some(loss) = &mut measure.loss else { return };
        self.set_rpo(loss, rpo);

        // The audit has found every write or none, so the run's rate gives the number.
        if let Some(rpo) = loss.rpo {
            let window = rpo.saturating_add(self.failure.detection_delay.unwrap_or_default());
            let lost_ms = window.min(disaster_at(run).since_start()).as_millis().max(1);
            let all_ms = run.ended_at.since_start().as_millis().max(1);
            loss.lost_ops = measure.acked.saturating_mul(lost_ms).div_ceil(all_ms);
        }
    }

    /// Keeps a run that has damaged the data of `service` from passing, although its simulated
    /// servers still have that data.
    pub(super) fn report_damage(
        &self,
        record: &mut Record,
        service: &ServiceRecord,
        restored: &Estimate,
    ) {
        let Some(at) = self.damaged_at(record).filter(|_| self.is_damaged(record, service)) else {
            return;
        };
        let name = &service.name;
        let claim = match restored.rpo {
            Figure::NO_WRITES => return,
            Figure::UNKNOWN => {
                let reasons = restored.undecided.iter().map(|undecided| &undecided.reason);
                let gaps = reasons.map(|reason| Gap::Unseen { what: reason.english.clone() });
                return record.gaps.extend(gaps);
            }
            Figure::PERMANENT => format!("no usable copy of the data of {name} is left (computed)"),
            _ => format!("{name} loses the writes since its last usable copy (computed)"),
        };
        let evidence = Vec::new();
        record.violations.push(Violation { property: WRITES_SURVIVE, at, claim, evidence });
    }
}
