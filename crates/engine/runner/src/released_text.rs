//! Reads the records of earlier releases, which have some results only as messages.
//!
//! The wording here is that of the stored files, so it must not follow the current messages.

use hadr_measure::evidence::TracedPhase;

use crate::record::{DestroyedData, Gap};

/// The kind of a phase that a release up to 0.3.0 has named.
pub(crate) fn phase_kind(name: &str) -> TracedPhase {
    match name {
        "client retry" | "client reconnect" => TracedPhase::ClientWait,
        "still failing" | "latent" => TracedPhase::Idle,
        "repair" => TracedPhase::FaultWait,
        "on call" => TracedPhase::OnCall,
        "decision" => TracedPhase::Decision,
        "runbook" => TracedPhase::Runbook,
        "client restart" => TracedPhase::ClientRestart,
        _ => TracedPhase::Protocol,
    }
}

/// The loss in the message of a [`DestroyedData::PROPERTY`] violation.
pub(crate) fn destroyed_data(message: &str) -> Option<DestroyedData> {
    let (loss, _) = message.rsplit_once(" that existed before the run")?;
    let (store, amount) = loss.rsplit_once(" lost ")?;
    let estimate = amount.strip_prefix("about ");
    let (lost, rest) = estimate.unwrap_or(amount).split_once(" of ")?;
    let (total, unit) = rest.split_once(' ')?;
    Some(DestroyedData {
        store: store.to_string(),
        unit: unit.to_string(),
        lost: lost.parse().ok()?,
        total: total.parse().ok()?,
        is_estimate: estimate.is_some(),
    })
}

// Each message as 0.1.0 and 0.2.0 wrote it.
const CUT_SHORT: [&str; 2] = [
    "what the last fault does: the run ended too soon after it",
    "the run ended too soon after the last fault; increase run.horizon",
];
const COMMAND_FAILED: [&str; 2] = [
    "what the operator's command costs: it has failed",
    "the operator command failed, so its impact was not measured",
];
const TOO_LATE: [&str; 2] =
    ["it came after the run's end", "it was scheduled after the end of the run"];
/// Follows the name of a service.
const NOT_YET_UP: [&str; 2] = [
    "was not up before the fault: lengthen run.warm_up",
    "was not available before the fault; increase run.warm_up",
];

/// Whether the gap says that a fault came too early or too late, or that a command failed.
pub(crate) fn is_misfire(gap: &Gap) -> bool {
    match gap {
        Gap::Unseen { what } => {
            CUT_SHORT.contains(&what.as_str())
                || COMMAND_FAILED.contains(&what.as_str())
                || NOT_YET_UP.iter().any(|end| what.ends_with(end))
        }
        Gap::FaultNeverStruck { why, .. } => TOO_LATE.contains(&why.as_str()),
        Gap::CheckerGaveUp { .. } | Gap::AuditIncomplete { .. } => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{Record, Violation};
    use crate::sample;

    #[test]
    fn recognizes_mistimed_faults() {
        let with = |gaps| Record { gaps, ..sample::record() }.faults_were_ineffective();
        assert!(!with(vec![]));
        for release in 0..2 {
            let not_up = format!("hdfs {}", NOT_YET_UP[release]);
            for what in [CUT_SHORT[release], COMMAND_FAILED[release], &not_up] {
                assert!(with(vec![Gap::Unseen { what: what.to_owned() }]), "{what}");
            }
            let why = TOO_LATE[release].to_owned();
            assert!(with(vec![Gap::FaultNeverStruck { index: 0, why }]));
        }
    }

    #[test]
    fn evidence_overrides_the_wording() {
        let gaps = vec![Gap::Unseen { what: CUT_SHORT[1].to_owned() }];
        for (gaps, misfired) in [(gaps, false), (Vec::new(), true)] {
            let mut record = Record { gaps, ..sample::record() };
            record.evidence.faults_misfired = Some(misfired);
            assert_eq!(record.faults_were_ineffective(), misfired);
        }
    }

    #[test]
    fn reads_destroyed_data() {
        let claim = "hdfs/ns1 lost about 2 of 90 blocks that existed before the run (2.22 %)";
        let mut record = sample::record();
        record.violations = vec![Violation {
            property: DestroyedData::PROPERTY,
            at: record.ended_at,
            claim: claim.to_owned(),
            evidence: Vec::new(),
        }];
        let (store, unit) = ("hdfs/ns1".to_owned(), "blocks".to_owned());
        let data = DestroyedData { store, unit, lost: 2, total: 90, is_estimate: true };
        assert_eq!(record.destroyed_data(), [data]);
    }
}
