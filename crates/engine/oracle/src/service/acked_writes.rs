//! Checks that the audit finds every acknowledged write, like Jepsen's set checker.
//!
//! A later audit that finds the write clears an earlier miss. Writes with an unknown outcome are
//! ignored. `hadr_measure::loss` quantifies the loss.

use hadr_core::collections::OrdMap;
use hadr_core::collections::packed::PackedLog;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::EventId;
use hadr_core::engine::time::SimTime;
use hadr_core::history::{HistoryEvent, OpId, Outcome, ServiceName, kind};

use crate::runbook::Loss;
use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "audit/acked-writes-survive",
    meaning: "every acknowledged write can be read back at the end of the run",
    source: "Jepsen's set checker; dfs write semantics",
};

/// Acknowledged writes, and those an audit missed.
#[derive(Clone, Debug, Default)]
pub(crate) struct AckedWrites {
    writing: OrdMap<OpId, ServiceName>,
    acknowledged: PackedLog<(OpId, EventId)>,
    missing: OrdMap<(ServiceName, OpId), (SimTime, EventId)>,
}

impl AckedWrites {
    /// Applies only if a runbook is fuzzed. Returns a remark on each service's remaining loss.
    fn remove_losses_within_rpo(
        &mut self,
        findings: &Findings,
    ) -> OrdMap<ServiceName, &'static str> {
        let mut remarks = OrdMap::new();
        let Some(runbook) = &findings.runbook else { return remarks };
        self.missing.retain(|(service, op), _| {
            let remark = match runbook.classify_loss(*service, *op) {
                Loss::WithinRpo => return false,
                Loss::BeyondRpo => " (beyond the RPO of a failover)",
                Loss::InFailback => " (missing after a failback)",
                Loss::InFailbackOrFailover => " (missing after a failback and another failover)",
            };
            remarks.entry(*service).or_insert(remark);
            true
        });
        remarks
    }
}

impl Checker for AckedWrites {
    const OBSERVED_KINDS: &[u16] = &[kind::INVOKED, kind::ENDED, kind::AUDITED];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, _findings: &mut Findings) {
        if let HistoryEvent::Invoked { service, op, write: true, .. } = *decoded {
            self.writing.insert(op, service);
        } else if let HistoryEvent::Ended { op, outcome, .. } = *decoded {
            let wrote = self.writing.remove(&op).is_some();
            if wrote && outcome == Outcome::Served {
                self.acknowledged.push((op, entry.event));
            }
        } else if let HistoryEvent::Audited { service, op, present } = *decoded {
            if present {
                self.missing.remove(&(service, op));
            } else {
                self.missing.insert((service, op), (entry.at, entry.event));
            }
        }
    }

    fn finish(&mut self, _end: SimTime, findings: &mut Findings) {
        let remarks = self.remove_losses_within_rpo(findings);
        if self.missing.is_empty() {
            return;
        }
        let acknowledged: OrdMap<_, _> = self.acknowledged.iter().collect();
        let mut lost: OrdMap<ServiceName, (SimTime, Vec<EventId>, u64)> = OrdMap::new();
        for ((service, op), (at, event)) in &self.missing {
            if let Some(acked) = acknowledged.get(op) {
                let first = || (*at, vec![*acked, *event], 0);
                lost.entry(*service).or_insert_with(first).2 += 1;
            }
        }
        for (service, (at, events, count)) in lost {
            let remark = remarks.get(&service).copied().unwrap_or_default();
            let service = findings.names.service(service);
            let writes = if count == 1 { "write" } else { "writes" };
            let claim = format!("{service} lost {count} acknowledged {writes}{remark}");
            findings.report(at, PROPERTY.name, Evidence { claim, events });
        }
    }
}

#[cfg(test)]
mod tests {
    use hadr_core::engine::id::ProcessId;
    use hadr_core::history::ContentHash;

    use super::*;
    use crate::run_checker;

    const SERVICE: ServiceName = ServiceName(0);

    fn wrote(op: u64, outcome: Outcome) -> [(ProcessId, HistoryEvent); 2] {
        let (op, content) = (OpId(op), ContentHash(op));
        let invoked =
            HistoryEvent::Invoked { service: SERVICE, op, write: true, bytes: 1, content };
        let ended = HistoryEvent::Ended { service: SERVICE, op, outcome };
        [(ProcessId(1), invoked), (ProcessId(1), ended)]
    }

    fn audited(op: u64, present: bool) -> (ProcessId, HistoryEvent) {
        (ProcessId(2), HistoryEvent::Audited { service: SERVICE, op: OpId(op), present })
    }

    #[test]
    fn catches_lost_write_and_ignores_unknown_or_recovered_write() {
        let mut events = [wrote(1, Outcome::Served), wrote(2, Outcome::Unknown)].concat();
        events.extend([audited(1, false), audited(2, false), audited(1, true)]);
        assert_eq!(run_checker(AckedWrites::default(), &events), (vec![], vec![]));
        events.truncate(6);
        let (found, _) = run_checker(AckedWrites::default(), &events);
        assert_eq!(found.len(), 1);
        assert_eq!(found[0].evidence, [EventId(2), EventId(5)]);
    }
}
