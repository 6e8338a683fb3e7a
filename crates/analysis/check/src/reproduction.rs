//! Scenarios that reproduce a finding, and the evaluation of their results.
//!
//! A reproduction is a list of overrides on the checked design. It runs once as written and
//! once with the recommended fix, which must remove the symptom.

use hadr_core::engine::time::SimDuration;
use hadr_runner::Record;
use hadr_runner::record::{Rto, ServiceRecord};
use hadr_scenario::Override;
use toml_edit::{Array, InlineTable};

use crate::fault::Fault;
use crate::overrides::is_in;
use crate::workload::Workload;

/// A scenario that reproduces a finding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reproduction {
    /// A description of the injected faults.
    pub injury: String,
    /// Commands that bring the design into service. They precede the faults of every run.
    pub setup: Vec<Fault>,
    pub faults: Vec<Fault>,
    pub workload: Workload,
    /// Any other changes to the design.
    pub settings: Vec<Override>,
    /// The changes that apply the fix, or `None` if a scenario cannot express it.
    pub advice: Option<Vec<Override>>,
    /// Replace `faults` in the run with the fix, if a fault stands for the mistake.
    pub fixed_faults: Option<Vec<Fault>>,
    /// For `NoEffect`, the override that defines the control run.
    pub control: Option<Override>,
    /// The expected symptom.
    pub shows: Symptom,
}

/// A symptom that can be detected in a run's record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Symptom {
    /// The service does not recover.
    Outage,
    /// Some clients wait until the run ends, whether or not others are served.
    SomeWait,
    /// No request succeeds for at least this long.
    Silence(SimDuration),
    /// Calls fail or hang, possibly intermittently, for at least this long.
    Trouble(SimDuration),
    /// Calls fail although the service recovers.
    FailedCalls,
    /// A failover occurs although no process died.
    Failover,
    /// An expected failover does not occur.
    NoFailover,
    /// A daemon exits.
    Exit,
    /// The old active NameNode serves reads.
    StaleReads,
    /// A new client misses another client's acknowledged write.
    MissedWrites,
    /// Two NameNodes acknowledge writes.
    TwoWriters,
    /// Two database servers accept writes.
    TwoPrimaries,
    /// A durability property is violated.
    Forgotten,
    /// The measured service loses acknowledged writes.
    Lost,
    /// Two NameNodes are active at once.
    TwoActives,
    /// Servers of an ensemble hold different data after the same transaction.
    Diverged,
    /// Two servers of an ensemble commit transactions of their own.
    TwoLeaders,
    /// A process exits with this exception.
    Thrown(&'static str),
    /// A quantity of one system is at least this large.
    Reaches(&'static Gauge, u64),
    /// A setting has no effect: the run is identical to the control run.
    NoEffect,
}

/// Reads a quantity from the events of one system.
#[derive(Debug)]
pub struct Gauge {
    pub name: &'static str,
    /// Returns the quantity, if the run had any, and a description.
    pub read: fn(&Record) -> (Option<u64>, String),
}

impl Gauge {
    /// For a gauge that reads nanoseconds.
    pub const fn lasts(&'static self, threshold: SimDuration) -> Symptom {
        Symptom::Reaches(self, threshold.as_nanos())
    }
}

impl PartialEq for Gauge {
    fn eq(&self, other: &Gauge) -> bool {
        self.name == other.name
    }
}

impl Eq for Gauge {}

/// The results of running a reproduction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proof {
    /// The unchanged design.
    pub as_written: Observation,
    /// The design with this finding's fix.
    pub with_advice: Option<Observation>,
    /// The design with the fixes of all findings, if this one's fix is not enough.
    pub with_all: Option<Observation>,
}

/// Runs the design with additional overrides.
pub type Run<'a> = &'a (dyn Fn(&[Override]) -> Result<Record, String> + Sync);

/// The result of one reproduction run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation {
    /// Whether the symptom occurred.
    pub seen: bool,
    /// A description of what happened.
    pub what: String,
}

impl Proof {
    /// Whether the symptom occurred and the fix, if any, removed it.
    pub fn holds(&self) -> bool {
        let fixed = self.with_all.as_ref().or(self.with_advice.as_ref());
        self.as_written.seen && fixed.is_none_or(|observation| !observation.seen)
    }
}

impl Reproduction {
    /// Injects `faults` under the given workload.
    pub fn new(
        description: &str,
        workload: Workload,
        faults: &[Fault],
        symptom: Symptom,
    ) -> Reproduction {
        Reproduction {
            injury: description.to_string(),
            setup: Vec::new(),
            faults: faults.to_vec(),
            workload,
            settings: Vec::new(),
            advice: None,
            fixed_faults: None,
            control: None,
            shows: symptom,
        }
    }

    /// Adds an override.
    pub fn set(mut self, set: Override) -> Reproduction {
        self.settings.push(set);
        self
    }

    /// Sets the overrides that apply the fix.
    pub fn with_fix(self, sets: Vec<Override>) -> Reproduction {
        Reproduction { advice: Some(sets), fixed_faults: None, ..self }
    }

    /// Makes other faults stand for the fix.
    pub fn with_fixed_faults(self, faults: &[Fault]) -> Reproduction {
        Reproduction { advice: Some(Vec::new()), fixed_faults: Some(faults.to_vec()), ..self }
    }

    /// The overrides that turn the design into this scenario.
    pub fn overrides(&self) -> Vec<Override> {
        let run = InlineTable::from_iter([("warm_up", "60s"), ("horizon", "5m"), ("jitter", "0s")]);
        let common = [
            self.injecting(&self.faults),
            self.workload.to_override(),
            Override::new(&["objectives"], Array::new()),
            Override::new(&["run"], run),
        ];
        [&common, &self.settings[..]].concat()
    }

    /// The further overrides of the run with the fix.
    pub fn fix_overrides(&self) -> Option<Vec<Override>> {
        let faults = self.fixed_faults.as_ref().map(|faults| self.injecting(faults));
        Some(faults.into_iter().chain(self.advice.clone()?).collect())
    }

    fn injecting(&self, faults: &[Fault]) -> Override {
        Override::new(&["fault"], Fault::list(self.setup.iter().chain(faults)))
    }

    /// Omits the last fault, to check that this fault causes the symptom. `None` if the symptom is
    /// that nothing happens, which needs no fault.
    fn without_last_fault(&self) -> Option<Override> {
        let (_, earlier) = self.faults.split_last()?;
        let needs_fault = !matches!(self.shows, Symptom::NoFailover | Symptom::NoEffect);
        needs_fault.then(|| self.injecting(earlier))
    }

    /// The fix overrides that other reproductions may reuse. Fixes for ignored settings are
    /// excluded, since enabling such a setting may make things worse.
    pub(crate) fn design_changes(&self) -> impl Iterator<Item = &Override> {
        let overrides = self.advice.iter().flatten().filter(|_| self.control.is_none());
        // The length of a run is not part of the design.
        overrides.filter(|set| !is_in(set, "run"))
    }

    /// Runs the design as written, then with the fix, and if needed with the `other` findings'
    /// fixes too.
    ///
    /// Returns `None` if the result is confounded: the symptom occurs without the last fault, the
    /// other fixes alone remove it, or it appears only after the other fixes.
    ///
    /// # Errors
    /// Returns any error from `run`.
    pub(crate) fn prove(&self, other: &[Override], run: Run<'_>) -> Result<Option<Proof>, String> {
        let own = &self.overrides()[..];
        let control = self.control.clone().map(|set| run(&[own, &[set]].concat()));
        let control = control.transpose()?.map(|record| record.digest);
        let run_with = |parts: &[&[Override]]| {
            let (seen, what) = self.observe(&run(&parts.concat())?, control);
            Ok::<Observation, String>(Observation { seen, what })
        };

        let as_written = run_with(&[own])?;
        if !as_written.seen && run_with(&[other, own])?.seen {
            return Ok(None);
        }
        let Some(fix) = self.fix_overrides() else {
            let spared = self.without_last_fault().map(|set| run_with(&[own, &[set]]));
            let is_masked = spared.transpose()?.is_some_and(|observation| observation.seen);
            let proof = Proof { as_written, with_advice: None, with_all: None };
            return Ok((!is_masked).then_some(proof));
        };

        let with_advice = run_with(&[own, &fix])?;
        // Skip this with a control run, from which any change would differ.
        let with_all = match with_advice.seen && !other.is_empty() && control.is_none() {
            true => Some(run_with(&[own, other, &fix])?),
            false => None,
        };
        if with_all.is_some() && !run_with(&[own, other])?.seen {
            return Ok(None);
        }
        Ok(Some(Proof { as_written, with_advice: Some(with_advice), with_all }))
    }

    /// Returns whether the symptom occurred, and a description. `control` is the control run's
    /// digest.
    fn observe(&self, record: &Record, control: Option<u64>) -> (bool, String) {
        let found = record.services.iter().find(|service| service.name == self.workload.service());
        match self.shows {
            Symptom::Outage => outage(found),
            Symptom::SomeWait => {
                let waits =
                    found.is_some_and(|service| matches!(service.measure.rto, Rto::LongerThan(_)));
                let what = match waits {
                    true => "some clients have not recovered by the end of the run",
                    false => "all clients recover",
                };
                (waits, what.to_string())
            }
            Symptom::Silence(threshold) => {
                let gap = found.and_then(|service| service.measure.ack_gap).unwrap_or_default();
                (threshold <= gap, format!("no request succeeds for {} s", seconds(gap)))
            }
            Symptom::Trouble(threshold) => {
                let (duration, suffix) = match found.map(|service| service.measure.rto) {
                    Some(Rto::Lasted(duration)) => (duration, ""),
                    Some(Rto::LongerThan(duration)) => (duration, ", until the run ends"),
                    None => (SimDuration::ZERO, ""),
                };
                (
                    threshold <= duration,
                    format!("calls fail or hang for {} s{suffix}", seconds(duration)),
                )
            }
            Symptom::FailedCalls => {
                let failed = found.map_or(0, |service| service.measure.failed);
                // A producer that gives up cannot know whether its record was written.
                let sends = found.filter(|service| service.name == "kafka-produce");
                let failed = failed + sends.map_or(0, |service| service.measure.unknown);
                (0 < failed, pluralize(failed, "call fails", "calls fail"))
            }
            Symptom::Failover | Symptom::NoFailover => {
                let ours = |resource: &str| {
                    self.workload.resource.as_ref().is_none_or(|of| of == resource)
                };
                let failover = record.failovers.iter().find(|failover| ours(&failover.resource));
                let what = failover.map_or("no failover occurs".to_string(), |failover| {
                    format!("{} fails over to {}", failover.from, failover.to)
                });
                (failover.is_some() == (self.shows == Symptom::Failover), what)
            }
            Symptom::Exit => {
                let exit = record.exits.first();
                let what = exit.map_or("no process exits".to_string(), |exit| {
                    format!("{} exits", exit.process)
                });
                (exit.is_some(), what)
            }
            Symptom::StaleReads => {
                let effective =
                    record.split_brain.iter().map(|resource| resource.found.stale_reads).sum();
                let (one, many) = ("stale read is served", "stale reads are served");
                (0 < effective, pluralize(effective, one, many) + " by the old active NameNode")
            }
            Symptom::MissedWrites => {
                let seen = record
                    .violations
                    .iter()
                    .any(|violation| violation.property == "service/linearizable");
                let subject = if seen { "a new client" } else { "no new client" };
                (seen, format!("{subject} misses another client's acknowledged write"))
            }
            Symptom::TwoWriters => {
                let writes =
                    record.split_brain.iter().map(|resource| resource.found.conflicting_writes);
                let writes = writes.sum();
                let (one, many) = ("acknowledged write is lost", "acknowledged writes are lost");
                (0 < writes, pluralize(writes, one, many) + " to split brain")
            }
            Symptom::TwoPrimaries => dual_active(
                record,
                ("only one server accepts writes at a time", "two servers accept writes"),
            ),
            Symptom::Forgotten => {
                let properties = ["log/committed-survives", "audit/acked-writes-survive"];
                let is_durability = |property: &str| properties.contains(&property);
                let seen =
                    record.violations.iter().any(|violation| is_durability(violation.property));
                let what = if seen { "acknowledged writes are lost" } else { "no data loss" };
                (seen, what.to_string())
            }
            Symptom::Lost => {
                let lost = found.and_then(|service| service.measure.loss.as_ref());
                let lost = lost.map_or(0, |loss| loss.lost_ops);
                if self.workload.service() == "yarn-submit" {
                    return (
                        0 < lost,
                        pluralize(lost, "application is lost", "applications are lost"),
                    );
                }
                (0 < lost, pluralize(lost, "file is lost", "files are lost"))
            }
            Symptom::TwoActives => dual_active(
                record,
                ("only one NameNode is active at a time", "two NameNodes are active"),
            ),
            Symptom::Diverged => {
                let seen = record
                    .violations
                    .iter()
                    .any(|violation| violation.property == "state/converges");
                let subject = if seen { "a server" } else { "no server" };
                (seen, format!("{subject} diverges from the rest of the ensemble"))
            }
            Symptom::TwoLeaders => two_leaders(record),
            Symptom::Thrown(exception) => thrown(record, exception),
            Symptom::Reaches(gauge, threshold) => {
                let (value, what) = (gauge.read)(record);
                (value.is_some_and(|value| threshold <= value), what)
            }
            Symptom::NoEffect => no_effect(control == Some(record.digest), found),
        }
    }
}

fn outage(service: Option<&ServiceRecord>) -> (bool, String) {
    let Some(ServiceRecord { measure, .. }) = service else {
        return (false, "nothing was measured".to_string());
    };
    match measure.rto {
        Rto::LongerThan(duration) if measure.rto_first.is_none() => {
            (true, format!("not recovered after {} s, when the run ends", seconds(duration)))
        }
        Rto::LongerThan(_) | Rto::Lasted(_) => {
            let gap = measure.ack_gap.unwrap_or_default();
            (false, format!("recovered after {} s", seconds(gap)))
        }
    }
}

/// Detects two simultaneously active processes. `one` and `two` describe the two outcomes.
fn dual_active(record: &Record, (one, two): (&str, &str)) -> (bool, String) {
    let both = record.split_brain.iter().map(|resource| resource.found.dual_active);
    match both.max().filter(|longest| !longest.is_zero()) {
        None => (false, one.to_string()),
        Some(longest) => (true, format!("{two} for {} s", seconds(longest))),
    }
}

/// Requires a log violation, because even in a correct ensemble a partitioned leader keeps its role
/// for a few ticks.
fn two_leaders(record: &Record) -> (bool, String) {
    let is_split = record.violations.iter().any(|violation| violation.property.starts_with("log/"));
    match is_split {
        true => dual_active(
            record,
            ("there is only one leader at a time", "two leaders commit transactions"),
        ),
        false => (false, "only one server commits at a time".to_string()),
    }
}

/// A model states the Java class at the start of its exit reason, as the JVM prints it.
fn thrown(record: &Record, exception: &str) -> (bool, String) {
    match record.exits.iter().find(|exit| exit.reason.starts_with(exception)) {
        Some(exit) => (true, format!("{} exits with {exception}", exit.process)),
        None => (false, format!("no process exits with {exception}")),
    }
}

fn no_effect(is_same: bool, service: Option<&ServiceRecord>) -> (bool, String) {
    let run = if is_same {
        "the setting has no effect on the run"
    } else {
        "the setting changes the run"
    };
    (is_same, format!("{run}; {}", outage(service).1))
}

fn pluralize(count: u64, one: &str, many: &str) -> String {
    match count {
        0 => format!("no {one}"),
        1 => format!("1 {one}"),
        _ => format!("{count} {many}"),
    }
}

/// Formats seconds for display: tenths below 10 s, whole seconds above.
pub fn seconds(duration: SimDuration) -> String {
    let tenths = duration.as_nanos().saturating_add(50_000_000) / 100_000_000;
    match (tenths / 10, tenths % 10) {
        (0, 0) => SimDuration::from_millis(duration.as_millis()).to_string(),
        (whole @ 0..10, part) if part != 0 => format!("{whole}.{part}"),
        (whole, part) => (whole + u64::from(5 <= part)).to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_rounded_seconds() {
        let durations = [2_440, 9_960, 10_400, 120_500, 40_000].map(SimDuration::from_millis);
        assert_eq!(durations.map(seconds), ["2.4", "10", "10", "121", "40"]);
        assert_eq!([0, 30].map(SimDuration::from_millis).map(seconds), ["0", "0.03"]);
    }
}
