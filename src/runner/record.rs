//! Record: everything that a finished run leaves behind, as plain data.
//!
//! Here: what `hadr run` prints and what a campaign folds, with names instead of ids.
//! Never here: formatting; anything that needs the world to be alive.
//! Modelled on: DESIGN section 7, `hadr.run/1`.

use crate::engine::id::EventId;
use crate::engine::time::{SimDuration, SimTime};

pub use super::moments::NTH_MAX;
pub use crate::measure::{Loss, Moment, Outage, Rto, ServiceMeasure, SplitBrain};
use crate::oracle::sometimes::Reached;
pub use crate::oracle::{Gap, Verdict, Violation};

/// A finished run.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Record {
    /// The scenario's name.
    pub scenario: String,
    /// Root of every draw.
    pub seed: u64,
    /// Where the run was forked and which branch it took, oldest fork first; empty: never.
    pub lineage: Vec<String>,
    /// Over every kernel event; compared within one version only.
    pub digest: u64,
    /// Over the neutral history; what is cited.
    pub history_digest: u64,
    /// Events dispatched.
    pub events: u64,
    /// Where the run ended.
    pub ended_at: SimTime,
    /// The faults of the plan, in its order.
    pub faults: Vec<FaultRecord>,
    /// The services, in order of their names.
    pub services: Vec<ServiceRecord>,
    /// The resources, in order of their names.
    pub split_brain: Vec<ResourceRecord>,
    /// In order of time.
    pub failovers: Vec<FailoverRecord>,
    /// Who held an active role when the first fault struck.
    pub active_at_onset: Vec<String>,
    /// Who holds an active role where the run ended, the audit not included.
    pub active_at_end: Vec<String>,
    /// Daemons that ended themselves, in order of time.
    pub exits: Vec<ExitRecord>,
    /// When each named note was heard after the first fault, the first [`NTH_MAX`] times, in order.
    pub moments: Vec<MomentRecord>,
    /// Properties and objectives that do not hold.
    pub violations: Vec<Violation>,
    /// Reasons for not believing a pass.
    pub gaps: Vec<Gap>,
    /// The command that repeats the run.
    pub reproduce: String,
    /// What happened, for people, in order of time.
    pub timeline: Vec<TimelineLine>,
    /// How the first violation came about, without everyday business; empty unless the run was
    /// traced.
    pub led_to: Vec<TimelineLine>,
    /// Calls per kind and pair, most frequent first; empty unless asked for.
    pub census: Vec<CensusRow>,
    /// What it came to, of all that should happen sometimes. Not kept in files.
    #[serde(skip)]
    pub reached: Reached,
}

/// What is not seen of a run whose horizon follows a fault by less than `stability`.
pub(super) const CUT_SHORT: &str =
    "the run ended too soon after the last fault; increase run.horizon";
/// What is said of a service whose worst outage is its start, behind its name.
pub(super) const NOT_YET_UP: &str = "was not available before the fault; increase run.warm_up";
/// What is not seen of a plan of commands alone, which have failed unnoticed.
pub(super) const IN_VAIN: &str = "the operator command failed, so its impact was not measured";
/// Why a fault has not struck that was due behind the horizon.
pub(super) const TOO_LATE: &str = "it was scheduled after the end of the run";

/// The same four messages as version 0.1.0 wrote them. Stored runs and shards contain these.
mod v0_1 {
    pub(super) const CUT_SHORT: &str = "what the last fault does: the run ended too soon after it";
    pub(super) const NOT_YET_UP: &str = "was not up before the fault: lengthen run.warm_up";
    pub(super) const IN_VAIN: &str = "what the operator's command costs: it has failed";
    pub(super) const TOO_LATE: &str = "it came after the run's end";
}

impl Record {
    /// What is said of runs that [went unharmed](Self::went_unharmed).
    pub const UNHARMED: &str = "faults were skipped or mistimed, or operator commands failed";

    /// Whether it was to be injured and was not, or before it was up, or ended before a fault could
    /// show: it says nothing of its disaster. Commands and supervisors may have been there to bring
    /// it up.
    pub fn went_unharmed(&self) -> bool {
        let is_untimely = |gap: &Gap| match gap {
            Gap::Unseen { what } => {
                [CUT_SHORT, IN_VAIN, v0_1::CUT_SHORT, v0_1::IN_VAIN].contains(&&**what)
                    || what.ends_with(v0_1::NOT_YET_UP)
                    || what.ends_with(NOT_YET_UP)
            }
            Gap::FaultNeverStruck { why, .. } => why == TOO_LATE || why == v0_1::TOO_LATE,
            Gap::CheckerGaveUp { .. } | Gap::AuditIncomplete { .. } => false,
        };
        if self.gaps.iter().any(is_untimely) {
            return true;
        }
        let injuries: Vec<_> = self.faults.iter().filter(|fault| fault.injures()).collect();
        let planned = if injuries.is_empty() { self.faults.iter().collect() } else { injuries };
        !planned.is_empty() && planned.iter().all(|fault| fault.at.is_none())
    }

    /// Whether it [went unharmed](Self::went_unharmed), and nothing was noticed of what did strike.
    pub fn is_blank(&self) -> bool {
        self.went_unharmed() && self.went_unnoticed()
    }

    pub(super) fn went_unnoticed(&self) -> bool {
        let is_well = |ServiceRecord { measure, .. }: &ServiceRecord| {
            measure.unavailable.is_zero()
                && measure.rto == Rto::Lasted(SimDuration::ZERO)
                && measure.loss.is_none_or(|loss| loss.lost_ops == 0)
        };
        self.services.iter().all(is_well)
            && self.split_brain.iter().all(|one| one.found.grade() == 0)
    }

    /// When the first fault struck, if the run was told; what brought the design up is none.
    pub fn struck(&self) -> Option<SimTime> {
        let first = self.timeline.iter().find(|line| line.weight == Weight::Fault);
        first.map(|line| line.at)
    }
}

/// What became of a fault.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct FaultRecord {
    /// When it struck; `None`: never.
    pub at: Option<SimTime>,
    /// What it does, `power-loss` say.
    pub kind: String,
    /// Whom it struck, or at whom it was aimed.
    pub target: String,
    /// When it was healed; `None`: not in this run.
    pub until: Option<SimTime>,
}

impl FaultRecord {
    pub(super) fn injures(&self) -> bool {
        !["admin", "supervise"].contains(&self.kind.as_str())
    }
}

/// One service.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ServiceRecord {
    /// `hdfs-meta-write` say.
    pub name: String,
    /// What its clients went through.
    pub measure: ServiceMeasure,
    /// Where the RTO went, along the critical path; sums to it. Empty if nothing was noticed, or
    /// if the outage did not end.
    pub phases: Vec<Phase>,
}

/// A stretch of the critical path.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Phase {
    /// `detection` say.
    pub name: String,
    /// How long.
    pub span: SimDuration,
    /// What it was spent on, largest first: a timer's name, a lock's, a link's.
    pub parts: Vec<(String, SimDuration)>,
}

/// One resource that may have one holder.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ResourceRecord {
    /// `hdfs:ns1` say.
    pub resource: String,
    /// Whose users two holders can reach.
    pub services: Vec<String>,
    /// What was found.
    pub found: SplitBrain,
}

/// A role changed hands.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct FailoverRecord {
    /// Of what.
    pub resource: String,
    /// Who held it last.
    pub from: String,
    /// Who holds it now.
    pub to: String,
    /// When.
    pub at: SimTime,
}

/// A daemon ended itself.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ExitRecord {
    /// Which.
    pub process: String,
    /// When.
    pub at: SimTime,
    /// Upstream's own reason.
    pub reason: String,
}

/// A step of the story, for whoever compares runs.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct MomentRecord {
    /// Of the note: `zkfc/fenced` say.
    pub name: String,
    /// When.
    pub at: SimTime,
}

/// One line for people.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct TimelineLine {
    /// When.
    pub at: SimTime,
    /// In which event, for `--trace` and evidence.
    pub event: EventId,
    /// Who did it or whom it hit.
    pub who: String,
    /// What happened.
    pub what: String,
    /// How it is drawn.
    pub weight: Weight,
}

/// How much a line matters.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize,
)]
pub enum Weight {
    /// Said in passing.
    Detail,
    /// A step of the story.
    Step,
    /// A fault struck or healed.
    Fault,
    /// A service was lost or came back, a property broke.
    Alarm,
}

/// Calls of one kind between one pair.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct CensusRow {
    /// `QJournal.journal` say.
    pub kind: String,
    /// Who sent.
    pub from: String,
    /// To whom.
    pub to: String,
    /// How often.
    pub count: u64,
    /// How much, in bytes.
    pub bytes: u64,
}

impl Record {
    /// What the run says.
    pub fn verdict(&self) -> Verdict {
        Verdict::of(self.violations.clone(), self.gaps.clone())
    }

    /// What a campaign keeps of it: all but the lines for people and the census.
    pub fn without_story(self) -> Record {
        let (timeline, led_to, census) = (Vec::new(), Vec::new(), Vec::new());
        Record { timeline, led_to, census, ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runner::sample;

    #[test]
    fn recognizes_mistimed_faults_in_records_of_version_0_1() {
        let with = |gaps| Record { gaps, ..sample::record() }.went_unharmed();
        assert!(!with(vec![]));
        for what in [v0_1::CUT_SHORT, v0_1::IN_VAIN, &format!("hdfs {}", v0_1::NOT_YET_UP)] {
            assert!(with(vec![Gap::Unseen { what: what.to_owned() }]), "{what}");
        }
        assert!(with(vec![Gap::FaultNeverStruck { index: 0, why: v0_1::TOO_LATE.to_owned() }]));
    }
}
