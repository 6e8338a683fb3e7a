//! The loss of pre-existing data in a [`Record`].
//!
//! Each loss is a violation, and its counts are in the record's evidence.

use hadr_measure::evidence::DestroyedData;

use super::record::{Record, ServiceRecord};

impl Record {
    /// Returns the data that existed before the run and was destroyed during it.
    pub fn destroyed_data(&self) -> Vec<DestroyedData> {
        let own = self.violations.iter().filter(|found| found.property == DestroyedData::PROPERTY);
        // A caller may have removed the violations, to accept the loss.
        own.zip(&self.evidence.destroyed).map(|(_, data)| data.clone()).collect()
    }

    /// Whether a service of this run lost acknowledged writes or data that existed before the run.
    pub fn lost_data(&self, service: &ServiceRecord) -> bool {
        service.measure.loss.is_some_and(|loss| 0 < loss.lost_ops) || self.lost_old_data(service)
    }

    /// Destroyed data belongs to the services that write to its store. If there is none, it counts
    /// for all services, so that no per-service result hides it.
    pub(super) fn lost_old_data(&self, service: &ServiceRecord) -> bool {
        let reaches_back =
            |service: &ServiceRecord| service.measure.loss.is_some_and(|loss| loss.rpo_at_least);
        self.violations.iter().any(|found| found.property == DestroyedData::PROPERTY)
            && (reaches_back(service) || !self.services.iter().any(reaches_back))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::Violation;
    use crate::sample;

    #[test]
    fn counts_do_not_depend_on_the_message() {
        let (store, unit) = ("hdfs/ns1".to_owned(), "blocks".to_owned());
        let data = DestroyedData { store, unit, lost: 2, total: 90, is_estimate: true };
        let mut record = sample::record();
        record.violations = vec![Violation {
            property: DestroyedData::PROPERTY,
            at: record.ended_at,
            claim: "any wording".to_owned(),
            evidence: Vec::new(),
        }];
        record.evidence.destroyed.push(data.clone());
        assert_eq!(record.destroyed_data(), [data]);

        record.violations.clear();
        assert_eq!(record.destroyed_data(), []);
    }
}
