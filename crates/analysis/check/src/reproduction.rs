//! Scenarios that reproduce a finding, and the evaluation of their results.
//!
//! A reproduction is a list of `--set` overrides on the checked design. It runs once as written and
//! once with the recommended fix, which must remove the symptom.

use hadr_core::engine::time::SimDuration;
use hadr_runner::Record;
use hadr_runner::record::{Rto, ServiceRecord};

use crate::design::{Design, Origin};

/// A scenario that reproduces a finding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reproduction {
    /// A description of the injected faults.
    pub injury: String,
    /// `path=value` overrides applied to the design.
    pub sets: Vec<String>,
    /// Overrides that apply the fix, or `None` if a scenario cannot express it.
    pub advice: Option<Vec<String>>,
    /// An override that omits the last fault, to check that this fault causes the symptom.
    pub spared: Option<String>,
    /// For `NoEffect`, the override that defines the control run.
    pub control: Option<String>,
    /// The expected symptom.
    pub shows: Symptom,
    /// The service to measure.
    pub service: &'static str,
    /// The nameservice, if there are several.
    pub of: Option<String>,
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

/// Runs the design with additional `--set` overrides.
pub type Run<'a> = &'a (dyn Fn(&[String]) -> Result<Record, String> + Sync);

/// The result of one reproduction run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation {
    /// Whether the symptom occurred.
    pub seen: bool,
    /// A description of what happened.
    pub what: String,
    /// The overrides used.
    pub sets: Vec<String>,
}

impl Proof {
    /// Whether the symptom occurred and the fix, if any, removed it.
    pub fn holds(&self) -> bool {
        let fixed = self.with_all.as_ref().or(self.with_advice.as_ref());
        self.as_written.seen && fixed.is_none_or(|observation| !observation.seen)
    }
}

const WRITES: &str = "hdfs-meta-write";
const READS: &str = "hdfs-meta-read";
const SHARED: &str = "hdfs-shared";
const ZK_WRITES: &str = "zk-write";
const APPLICATIONS: &str = "yarn-submit";
const TABLES: &str = "hms-ddl";
pub const INSERTS: &str = "hive-insert";
const QUERIES: &str = "sql-query";
const DDL: &str = "sql-ddl";
const FILES: &str = "hdfs-write";
const STREAMS: &str = "hdfs-stream";

/// The prefix of the override that sets the fault list.
pub const FAULTS: &str = "fault=";

/// Targets the active NameNode of every nameservice.
pub const ACTIVE: &str = "target=\"active-namenode\",pick=\"all\"";

/// A fault as an inline table. `until` is a duration or `never`.
pub fn fault(kind: &str, target: &str, at: &str, until: &str) -> String {
    let end = if until == "never" { "until" } else { "for" };
    let target = match target {
        "active-namenode" => ACTIVE.to_string(),
        other => format!("target=\"{other}\""),
    };
    format!("{{kind=\"{kind}\",{target},at=\"{at}\",{end}=\"{until}\"}}")
}

/// An operator's command.
pub fn admin(command: &str, arguments: &[&str], at: &str) -> String {
    let arguments: Vec<String> = arguments.iter().copied().map(quoted).collect();
    let arguments = arguments.join(",");
    format!("{{kind=\"admin\",command=\"{command}\",arguments=[{arguments}],at=\"{at}\"}}")
}

/// Quotes a string for `--set`.
pub fn quoted(text: &str) -> String {
    let text = text.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
    format!("\"{text}\"")
}

/// `config.hdfs.KEY=value`.
pub fn hadoop(key: &str, value: &str) -> String {
    format!("config.hdfs.{key}={}", quoted(value))
}

/// `config.zookeeper.KEY=value`.
pub fn zookeeper(key: &str, value: &str) -> String {
    format!("config.zookeeper.{key}={}", quoted(value))
}

/// The workload of a reproduction.
#[derive(Clone, Copy, Debug)]
pub enum Workload<'a> {
    /// Metadata writes and some reads.
    Writers(Option<&'a str>),
    /// Reads with very few writes, because a write would reveal the failover to the old active.
    Readers(Option<&'a str>),
    /// Every write comes from a new client.
    NewClients(Option<&'a str>),
    /// One client creates and deletes files, and new clients look them up.
    SharedFiles(Option<&'a str>),
    /// A named service, and the cluster's group.
    Service(&'static str, Option<&'a str>),
    /// ZooKeeper writes.
    Ensemble,
    /// YARN submissions.
    Applications,
    /// Metastore DDL.
    Tables,
    /// Hive sessions that overwrite one table.
    Inserts,
    /// Impala queries.
    Queries,
    /// Impala DDL.
    Ddl,
    /// HDFS file writes with data.
    Files(Option<&'a str>),
    /// Records flushed to open HDFS files.
    Streams(Option<&'a str>),
}

impl Workload<'_> {
    fn nameservice(self) -> Option<String> {
        match self {
            Workload::Writers(nameservice)
            | Workload::Readers(nameservice)
            | Workload::NewClients(nameservice)
            | Workload::SharedFiles(nameservice)
            | Workload::Streams(nameservice)
            | Workload::Files(nameservice) => nameservice.map(str::to_string),
            Workload::Ensemble
            | Workload::Applications
            | Workload::Service(..)
            | Workload::Tables
            | Workload::Inserts
            | Workload::Queries
            | Workload::Ddl => None,
        }
    }

    /// The `workload` entries and the service to measure.
    fn entries(self) -> (Vec<String>, &'static str) {
        let load = |service: &str, rest: &str, group: Option<&str>| {
            let group = group.map_or(String::new(), |group| format!(",group=\"{group}\""));
            format!("service=\"{service}\",{rest}{group}")
        };
        let (some, many) = ("clients=2,rate=\"10/s\"", "clients=4,rate=\"20/s\"");
        let slowly = "clients=6,pace=\"1s\"";
        let (rare, fresh) = ("clients=1,rate=\"1/100s\"", "clients=4,rate=\"5/s\",fresh=true");
        match self {
            Workload::Writers(nameservice) => {
                (vec![load(WRITES, many, nameservice), load(READS, some, nameservice)], WRITES)
            }
            Workload::Readers(nameservice) => {
                (vec![load(READS, some, nameservice), load(WRITES, rare, nameservice)], READS)
            }
            Workload::NewClients(nameservice) => (vec![load(WRITES, fresh, nameservice)], WRITES),
            Workload::SharedFiles(nameservice) => {
                let lookups = format!("{fresh},mix={{getFileInfo=1}}");
                (
                    vec![
                        load(SHARED, "clients=1,pace=\"1s\"", nameservice),
                        load(SHARED, &lookups, nameservice),
                    ],
                    SHARED,
                )
            }
            Workload::Service(service, group) => (vec![load(service, some, group)], service),
            Workload::Ensemble => {
                (vec![load(ZK_WRITES, "clients=3,pace=\"20ms\"", None)], ZK_WRITES)
            }
            Workload::Applications => (vec![load(APPLICATIONS, slowly, None)], APPLICATIONS),
            Workload::Tables => (vec![load(TABLES, slowly, None)], TABLES),
            Workload::Inserts => (vec![load(INSERTS, "clients=2,pace=\"30s\"", None)], INSERTS),
            Workload::Queries => (vec![load(QUERIES, slowly, None)], QUERIES),
            Workload::Ddl => (vec![load(DDL, slowly, None)], DDL),
            Workload::Files(nameservice) => (vec![load(FILES, slowly, nameservice)], FILES),
            Workload::Streams(nameservice) => (vec![load(STREAMS, slowly, nameservice)], STREAMS),
        }
    }
}

impl Reproduction {
    /// Injects `faults` under the given workload.
    pub fn new(
        description: &str,
        load: Workload<'_>,
        faults: &[String],
        symptom: Symptom,
    ) -> Reproduction {
        Reproduction::from_rack(description, (load, None), faults, symptom)
    }

    /// Like `new`, with the clients in a rack that the faults do not affect.
    pub fn from_rack(
        description: &str,
        (load, rack): (Workload<'_>, Option<&str>),
        faults: &[String],
        symptom: Symptom,
    ) -> Reproduction {
        let (entries, service) = load.entries();
        let on = rack.map_or(String::new(), |rack| format!(",on=\"rack:{rack}\""));
        let entries: Vec<String> =
            entries.into_iter().map(|entry| format!("{{{entry}{on}}}")).collect();
        let sets = vec![
            format!("{FAULTS}[{}]", faults.join(",")),
            format!("workload=[{}]", entries.join(",")),
            "objectives=[]".to_string(),
            "run={warm_up=\"60s\",horizon=\"5m\",jitter=\"0s\"}".to_string(),
        ];
        let before = faults.split_last().filter(|_| symptom != Symptom::NoFailover);
        Reproduction {
            injury: description.to_string(),
            sets,
            advice: None,
            spared: before.map(|(_, before)| format!("{FAULTS}[{}]", before.join(","))),
            control: None,
            shows: symptom,
            service,
            of: load.nameservice(),
        }
    }

    /// Shows that a setting is ignored: a failover after host loss is identical to that with
    /// `control`.
    pub fn ignored_setting(of: Option<&str>, control: String) -> Reproduction {
        let lost = [fault("power-loss", "active-namenode", "10s", "never")];
        let description = "the active NameNode's host loses power";
        let repro = Reproduction::new(description, Workload::Writers(of), &lost, Symptom::NoEffect);
        Reproduction { control: Some(control), spared: None, ..repro }
    }

    /// Replaces the workload with clients of one service. `load` holds their other fields.
    pub fn with_clients(mut self, service: &'static str, load: &str) -> Reproduction {
        self.sets.retain(|set| !set.starts_with("workload="));
        Reproduction { service, ..self }.set(format!("workload=[{{service=\"{service}\",{load}}}]"))
    }

    /// Adds an override.
    pub fn set(mut self, set: String) -> Reproduction {
        self.sets.push(set);
        self
    }

    /// Sets the overrides that apply the fix.
    pub fn with_fix(self, sets: Vec<String>) -> Reproduction {
        Reproduction { advice: Some(sets), ..self }
    }

    /// Prepends a fault to every fault list.
    pub fn prepend_fault(&mut self, fault: &str) {
        let sets =
            self.sets.iter_mut().chain(self.advice.iter_mut().flatten()).chain(&mut self.spared);
        for set in sets.filter(|set| set.starts_with(FAULTS)) {
            *set = set.replacen('[', &format!("[{fault},"), 1);
        }
    }

    /// The fix overrides that other reproductions may reuse. Fixes for ignored settings are
    /// excluded, since enabling such a setting may make things worse.
    pub fn design_changes(&self) -> impl Iterator<Item = &String> {
        let overrides = self.advice.iter().flatten().filter(|_| self.control.is_none());
        // Changes to the faults or the run length are not design changes.
        overrides.filter(|set| !set.starts_with(FAULTS) && !set.starts_with("run."))
    }

    /// Runs the design as written, then with the fix, and if needed with the `other` findings'
    /// fixes too.
    ///
    /// Returns `None` if the result is confounded: the symptom occurs without the last fault, the
    /// other fixes alone remove it, or it appears only after the other fixes.
    ///
    /// # Errors
    /// Returns any error from `run`.
    pub fn prove(&self, other: &[String], run: Run<'_>) -> Result<Option<Proof>, String> {
        let control = self.control.as_ref();
        let control = control.map(|set| run(&[&self.sets[..], std::slice::from_ref(set)].concat()));
        let control = control.transpose()?.map(|record| record.digest);
        let run_with = |sets: Vec<String>| {
            let record = run(&sets)?;
            let (seen, what) = self.observe(&record, control);
            Ok::<Observation, String>(Observation { seen, what, sets })
        };
        let as_written = run_with(self.sets.clone())?;
        if !as_written.seen && run_with([other, &self.sets].concat())?.seen {
            return Ok(None);
        }
        let Some(overrides) = &self.advice else {
            let spared = self.spared.iter().map(std::slice::from_ref);
            let spared = spared.map(|spared| run_with([&self.sets[..], spared].concat())).next();
            let is_masked = spared.transpose()?.is_some_and(|observation| observation.seen);
            let proof = Proof { as_written, with_advice: None, with_all: None };
            return Ok((!is_masked).then_some(proof));
        };
        let with_advice = run_with([&self.sets[..], overrides].concat())?;
        // Skip this with a control run, from which any change would differ.
        let with_all = match with_advice.seen && !other.is_empty() && control.is_none() {
            true => Some(run_with([&self.sets[..], other, overrides].concat())?),
            false => None,
        };
        if with_all.is_some() && !run_with([&self.sets[..], other].concat())?.seen {
            return Ok(None);
        }
        Ok(Some(Proof { as_written, with_advice: Some(with_advice), with_all }))
    }

    /// Returns whether the symptom occurred, and a description. `control` is the control run's
    /// digest.
    fn observe(&self, record: &Record, control: Option<u64>) -> (bool, String) {
        let found = record.services.iter().find(|service| service.name == self.service);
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
                let ours = |resource: &str| self.of.as_ref().is_none_or(|of| of == resource);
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
                if self.service == APPLICATIONS {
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
    let both = record.split_brain.iter().map(|resource| resource.found.dual_belief);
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

/// Overrides that add `count` processes on new hosts. `None` if the role is a list, which a count
/// would replace, or if its processes have groups, which the new ones would lack.
pub fn add_processes(design: &Design<'_>, role: &'static str, count: usize) -> Option<Vec<String>> {
    let counted = design.all_of(role).find_map(|setting| setting.value.parse::<usize>().ok());
    let is_list = design.all_of(role).any(|setting| setting.value.is_empty());
    let has_groups =
        counted.is_none() && design.of_role(role).any(|process| process.group.is_some());
    (!is_list && !has_groups)
        .then(|| vec![format!("topology.roles.{role}={}", counted.unwrap_or(0) + count)])
}

/// The override that adds a second process. Imported processes are on explicit hosts and are not
/// counted in `roles`.
pub fn add_second(design: &Design<'_>, role: &str) -> String {
    let count = if design.origin == Origin::Scenario { 2 } else { 1 };
    format!("topology.roles.{role}={count}")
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

    #[test]
    fn escapes_override_values() {
        assert_eq!(hadoop("a.b", "x \"y\"\nz"), r#"config.hdfs.a.b="x \"y\"\nz""#);
    }
}
