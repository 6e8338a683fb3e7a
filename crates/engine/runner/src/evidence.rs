//! Reads a service's level, and what a run left untested, from a record's evidence.

use hadr_measure::service_level::ServiceLevel;
use hadr_text::{Phrase, phrase};

use crate::record::{Record, ServiceRecord};

impl Record {
    /// When the service was down or degraded. If the run did not measure that, every slow request
    /// counts as down.
    pub fn service_level(&self, service: &ServiceRecord) -> ServiceLevel {
        let measured = self.evidence.services.get(&service.name).cloned();
        measured.unwrap_or_else(|| ServiceLevel::of_outages(&service.measure))
    }

    /// Why the service may have been down for longer than this run shows, if it may.
    pub fn missing_evidence(&self, service: &ServiceRecord) -> Option<Phrase> {
        let level = self.evidence.services.get(&service.name);

        let unobserved = level.map(|level| level.unobserved).unwrap_or_default();
        if !unobserved.is_zero() {
            let name = service.mention();
            let seconds = unobserved.as_millis().div_ceil(1_000);
            return Some(phrase!(
                "{name} had no running client for {seconds} s; put its clients outside the fault, \
                 or target `servers`",
                "{name}有 {seconds} 秒没有客户端在运行；请把客户端放在故障范围之外，或把故障目标设为 servers",
                name,
            ));
        }
        if level.is_some_and(|level| level.recurs) {
            let name = service.mention();
            return Some(phrase!(
                "{name} keeps being interrupted, so a longer run would add downtime",
                "{name}反复中断，仿真时间越长，中断时间就越多",
                name,
            ));
        }
        // A stored run names its pending consequences only in English.
        let pending = self.evidence.pending.first()?;
        Some(Phrase::new(pending, "仿真在故障的延迟后果出现之前就已结束；请加大 run.horizon"))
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
