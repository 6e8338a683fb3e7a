//! Reads a service's level, and what a run left untested, from a record's evidence.

use hadr_measure::service_level::ServiceLevel;

use crate::record::{Record, ServiceRecord};

impl Record {
    /// When the service was down or degraded. If the run did not measure that, every slow request
    /// counts as down.
    pub fn service_level(&self, service: &ServiceRecord) -> ServiceLevel {
        let measured = self.evidence.services.get(&service.name).cloned();
        measured.unwrap_or_else(|| ServiceLevel::of_outages(&service.measure))
    }

    /// Why the service may have been down for longer than this run shows, if it may.
    pub fn missing_evidence(&self, service: &ServiceRecord) -> Option<String> {
        let level = self.evidence.services.get(&service.name);
        let unobserved = level.map(|level| level.unobserved).filter(|time| !time.is_zero());
        let unobserved = unobserved.map(|time| {
            format!(
                "{} had no running client for {} s; put its clients outside the fault, or target \
                 `servers`",
                service.name,
                time.as_millis().div_ceil(1_000)
            )
        });
        let recurring = level.filter(|level| level.recurs).map(|_| {
            format!("{} keeps being interrupted, so a longer run would add downtime", service.name)
        });
        unobserved.or(recurring).or_else(|| self.evidence.pending.first().cloned())
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::time::{SimDuration, SimTime};
    use hadr_measure::evidence::{DestroyedData, NamedEvent};

    use super::*;
    use crate::sample;

    fn with_evidence() -> Record {
        let mut record = sample::record();
        let service = &record.services[0];
        let level = (service.name.clone(), record.service_level(service));
        let evidence = &mut record.evidence;
        evidence.services.extend([level]);
        evidence.read_resources = ["hdfs/ns1".to_owned()].into();
        evidence.pending.push("a ticket expires".to_owned());
        evidence.horizon_needed = Some(SimDuration::from_secs(9));
        evidence.faults_misfired = true;
        evidence.destroyed.push(DestroyedData {
            store: "kudu".to_owned(),
            unit: "tablets".to_owned(),
            lost: 1,
            total: 3,
            is_estimate: false,
        });
        evidence.named_events.0.push(NamedEvent {
            at: SimTime::START,
            process: "nn1".to_owned(),
            name: "nn/caught-up".to_owned(),
            fields: [u64::MAX, 0, 0, 0],
            message: "caught up".to_owned(),
        });
        record
    }

    #[test]
    fn evidence_survives_storage() {
        let record = with_evidence();
        let text = serde_json::to_string(&record.clone().without_coverage()).unwrap();
        let mut stored: Record = serde_json::from_str(&text).unwrap();
        stored.restore_facts(&sample::facts());
        assert_eq!(stored, record);
        assert_eq!(stored.evidence.named_events.0, record.evidence.named_events.0);
    }

    #[test]
    fn named_events_are_dropped_with_the_timeline() {
        assert_eq!(with_evidence().without_timeline().evidence.named_events.0, []);
    }
}
