//! Tells a harm that did not occur from one that the run could not have seen.

use hadr_scenario::model::{Measure, Objective};

use crate::record::{Record, ResourceRecord, ServiceMeasure, ServiceRecord};
use crate::service_facts::{ServiceFacts, WriteAudit};

/// The measures that need an audit of the writes.
const OF_LOST_WRITES: [Measure; 4] =
    [Measure::Rpo, Measure::LostAcked, Measure::LostBytes, Measure::PartialWrites];

/// See [`ServiceRecord::lacks_audit`].
pub(crate) fn lacks_audit(facts: ServiceFacts, measure: &ServiceMeasure) -> bool {
    facts.audit == WriteAudit::ByClientsOfSomeMixes && 0 < measure.acked && measure.loss.is_none()
}

impl ServiceRecord {
    /// Whether the service writes data that no audit reads back. Its RPO and its lost and partial
    /// writes are then not measured, whereas a service that only reads has none.
    pub fn has_unaudited_writes(&self) -> bool {
        self.measure.loss.is_none() && (self.lacks_audit || self.facts.audited_peers().is_some())
    }

    /// Whether the service reads data, but none of its reads could show how old that data is.
    pub const fn has_unmeasured_staleness(&self) -> bool {
        self.measure.staleness.is_none() && self.facts.reads_data
    }

    const fn is_audited(&self) -> bool {
        self.measure.loss.is_some()
    }
}

impl Record {
    /// Whether a holder of the resource answered any read. Otherwise a count of 0 stale reads is
    /// no evidence.
    pub fn measures_stale_reads_of(&self, resource: &ResourceRecord) -> bool {
        0 < resource.found.stale_reads || self.evidence.read_resources.contains(&resource.resource)
    }

    /// Whether the services read from a resource, and from every one that had two holders.
    pub fn measures_stale_reads(&self) -> bool {
        let used = || self.split_brain.iter().filter(|resource| !resource.services.is_empty());
        let is_read = |resource| self.measures_stale_reads_of(resource);
        used().any(is_read) && used().filter(|resource| 0 < resource.found.grade()).all(is_read)
    }

    /// Whether anything was written, without which two holders cannot diverge.
    pub fn measures_divergence(&self) -> bool {
        let has_writers = self
            .services
            .iter()
            .any(|service| service.is_audited() || service.has_unaudited_writes());
        self.split_brain.iter().any(|resource| has_writers || 0 < resource.found.conflicting_writes)
    }

    /// Whether another service's audit would show a loss in the store to which `service` writes.
    fn audits_store_of(&self, service: &ServiceRecord) -> bool {
        let peers = service.facts.audited_peers().unwrap_or_default();
        self.services.iter().any(|other| other.is_audited() && peers.contains(&other.name.as_str()))
    }

    /// Whether an objective on lost writes covers some that the run did not audit.
    fn covers_unaudited_writes(&self, objective: &Objective) -> bool {
        let mut unaudited = self.services.iter().filter(|service| service.has_unaudited_writes());
        match &objective.service {
            Some(name) => unaudited.any(|service| service.name == *name),
            // An objective on all services asks about each store, which one audit can answer.
            None => unaudited.any(|service| !self.audits_store_of(service)),
        }
    }

    /// Why this run could not have seen all of the harm that an objective limits.
    pub(crate) fn why_unmeasured(
        &self,
        objective: &Objective,
        default_service: &str,
    ) -> Option<&'static str> {
        let measure = objective.measure;
        let name = objective.service.as_deref().unwrap_or(default_service);
        let has_staleness =
            |service: &ServiceRecord| service.name == name && service.measure.staleness.is_some();
        let needs_leader = [Measure::SplitBrain, Measure::DualActive].contains(&measure);

        if OF_LOST_WRITES.contains(&measure) && self.covers_unaudited_writes(objective) {
            Some("not measured, because it covers a service whose writes are not read back")
        } else if measure == Measure::Staleness && !self.services.iter().any(has_staleness) {
            Some("not measured, because no client of the service read another's writes")
        } else if measure == Measure::StaleReads && !self.measures_stale_reads() {
            Some("not measured, because no leader recorded reads")
        } else if measure == Measure::ConflictingWrites && !self.measures_divergence() {
            Some("not measured, because no service writes")
        } else if needs_leader && self.split_brain.is_empty() {
            Some("not measured, because nothing in the scenario has a leader")
        } else {
            None
        }
    }

    /// The fields of `hadr.run/1` whose 0 or null for this service means "not measured".
    pub fn unmeasured_fields(&self, service: &ServiceRecord) -> Vec<&'static str> {
        let mut fields = Vec::new();
        if service.has_unaudited_writes() {
            fields.extend(["rpo_s", "service_rpo_s", "lost_acked", "lost_bytes", "half_there"]);
        }
        fields.extend(service.has_unmeasured_staleness().then_some("staleness_s"));
        fields
    }
}
