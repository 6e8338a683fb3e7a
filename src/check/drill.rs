//! Drill: the scenario that shows a finding's consequence, and what it showed.
//!
//! A drill is what anybody could type: values to `--set` over the design that was checked. It is
//! run as the design is, and once more with the advice carried out.
//!
//! Here: faults and loads of drills, what must be seen in a record, and the words for it.
//! Never here: when a drill applies; how a run is made.
//! Modelled on: mutation testing turned round: the advice must make the consequence vanish.

use crate::engine::time::SimDuration;
use crate::runner::Record;
use crate::runner::record::{Rto, ServiceRecord};

/// What to run, and what must be seen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Drill {
    /// What is done, in words.
    pub injury: String,
    /// Values set over the design: `path=value`.
    pub sets: Vec<String>,
    /// What carries the advice out; `None`: no scenario can express it.
    pub advice: Option<Vec<String>>,
    /// What sets all faults but the last, where that one is to bring the consequence about.
    pub spared: Option<String>,
    /// What the design is said to amount to, for [`Shows::NoEffect`]: one value to set.
    pub control: Option<String>,
    /// The consequence.
    pub shows: Shows,
    /// The service that is looked at.
    pub service: &'static str,
    /// Of which nameservice, where there are several.
    pub of: Option<String>,
}

/// A consequence that a record can show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shows {
    /// The service ends and does not come back.
    Outage,
    /// Some clients wait until the run ends, whether or not others are served.
    SomeWait,
    /// Nobody is served for so long.
    Silence(SimDuration),
    /// Calls fail or hang, now and then at least, for so long.
    Trouble(SimDuration),
    /// Calls fail although the service comes back.
    FailedCalls,
    /// The active role moves although nothing died.
    Failover,
    /// It does not move although it was to.
    NoFailover,
    /// A controller takes so long to fence the old active.
    Fencing(SimDuration),
    /// A daemon ends itself.
    Exit,
    /// A deposed NameNode answers reads.
    StaleReads,
    /// A new client does not find what another one has heard acknowledged.
    MissedWrites,
    /// Two NameNodes acknowledge writes.
    TwoWriters,
    /// Two database servers accept them.
    TwoPrimaries,
    /// What was acknowledged is gone.
    Forgotten,
    /// Some of what was acknowledged is gone.
    Lost,
    /// The next active has so many edits to read before it serves.
    Behind(u64),
    /// A checkpoint takes so long to reach the active NameNode.
    ImageLate(SimDuration),
    /// Two NameNodes are active at once.
    TwoActives,
    /// Servers of an ensemble hold different data after the same transaction.
    Diverged,
    /// Two servers of an ensemble commit transactions of their own.
    TwoLeaders,
    /// A controller that loses its connection to ZooKeeper has none for so long.
    Adrift(SimDuration),
    /// A process ends with this exception.
    Thrown(&'static str),
    /// A director keeps a dead server in its table for so long.
    DeadKept(SimDuration),
    /// A line does nothing: the run is that of the control, event for event.
    NoEffect,
}

/// What a drill showed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proof {
    /// The design as it is.
    pub as_written: Told,
    /// The same with the advice carried out.
    pub with_advice: Option<Told>,
    /// The same with the advice of all findings, where one's own is not enough.
    pub with_all: Option<Told>,
}

/// Runs the design with more set over it.
pub type Run<'a> = &'a (dyn Fn(&[String]) -> Result<Record, String> + Sync);

/// What one run told.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Told {
    /// Whether the consequence was seen.
    pub seen: bool,
    /// What happened, in words.
    pub what: String,
    /// What was set over the design.
    pub sets: Vec<String>,
}

impl Proof {
    /// Whether the consequence was seen, and not any more with the advice carried out.
    pub fn holds(&self) -> bool {
        let mended = self.with_all.as_ref().or(self.with_advice.as_ref());
        self.as_written.seen && mended.is_none_or(|told| !told.seen)
    }
}

/// What writes and reads a nameservice.
const WRITES: &str = "hdfs-meta-write";
const READS: &str = "hdfs-meta-read";
const SHARED: &str = "hdfs-shared";
const ZK_WRITES: &str = "zk-write";
const TABLES: &str = "hms-ddl";
pub(super) const INSERTS: &str = "hive-insert";
const QUERIES: &str = "sql-query";
const DDL: &str = "sql-ddl";
const FILES: &str = "hdfs-write";

/// What sets the faults.
pub(super) const FAULTS: &str = "fault=";

/// Of several nameservices each has an active NameNode, and all are struck.
pub(super) const ACTIVE: &str = "target=\"active-namenode\",pick=\"all\"";

/// A fault that lasts for a span, or for `never`.
pub(super) fn fault(kind: &str, target: &str, at: &str, until: &str) -> String {
    let end = if until == "never" { "until" } else { "for" };
    let target = match target {
        "active-namenode" => ACTIVE.to_string(),
        other => format!("target=\"{other}\""),
    };
    format!("{{kind=\"{kind}\",{target},at=\"{at}\",{end}=\"{until}\"}}")
}

/// An operator's command.
pub(super) fn admin(command: &str, arguments: &[&str], at: &str) -> String {
    let arguments: Vec<String> = arguments.iter().copied().map(quoted).collect();
    let arguments = arguments.join(",");
    format!("{{kind=\"admin\",command=\"{command}\",arguments=[{arguments}],at=\"{at}\"}}")
}

/// A text as a value of `--set`.
pub(super) fn quoted(text: &str) -> String {
    let text = text.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
    format!("\"{text}\"")
}

/// `config.hdfs.KEY=value`.
pub(super) fn hadoop(key: &str, value: &str) -> String {
    format!("config.hdfs.{key}={}", quoted(value))
}

/// `config.zookeeper.KEY=value`.
pub(super) fn zookeeper(key: &str, value: &str) -> String {
    format!("config.zookeeper.{key}={}", quoted(value))
}

/// Who calls while the faults strike.
#[derive(Clone, Copy, Debug)]
pub(super) enum Load<'a> {
    /// Many write to a nameservice, and some read.
    Writers(Option<&'a str>),
    /// Some read and next to nobody writes: a deposed NameNode learns of it with a write.
    Readers(Option<&'a str>),
    /// Every write comes from a new client.
    NewClients(Option<&'a str>),
    /// Some make and remove files, and new clients look for them.
    Onlookers(Option<&'a str>),
    /// An ensemble is written.
    Ensemble,
    /// Tables are made at a Metastore.
    Tables,
    /// Sessions of Hive overwrite one table.
    Inserts,
    /// Impala is queried.
    Queries,
    /// Tables are made by way of Impala.
    Ddl,
    /// Files with data are written to a nameservice.
    Files(Option<&'a str>),
}

impl Load<'_> {
    /// Which nameservice is called.
    fn of(self) -> Option<String> {
        match self {
            Load::Writers(of)
            | Load::Readers(of)
            | Load::NewClients(of)
            | Load::Onlookers(of)
            | Load::Files(of) => of.map(str::to_string),
            Load::Ensemble | Load::Tables | Load::Inserts | Load::Queries | Load::Ddl => None,
        }
    }

    /// Its entries of `workload`, and the service that is looked at.
    fn entries(self) -> (Vec<String>, &'static str) {
        let load = |service: &str, rest: &str, group: Option<&str>| {
            let group = group.map_or(String::new(), |group| format!(",group=\"{group}\""));
            format!("service=\"{service}\",{rest}{group}")
        };
        let (some, many) = ("clients=2,rate=\"10/s\"", "clients=4,rate=\"20/s\"");
        let slowly = "clients=6,pace=\"1s\"";
        let (rare, fresh) = ("clients=1,rate=\"1/100s\"", "clients=4,rate=\"5/s\",fresh=true");
        match self {
            Load::Writers(of) => (vec![load(WRITES, many, of), load(READS, some, of)], WRITES),
            Load::Readers(of) => (vec![load(READS, some, of), load(WRITES, rare, of)], READS),
            Load::NewClients(of) => (vec![load(WRITES, fresh, of)], WRITES),
            Load::Onlookers(of) => {
                let look = format!("{fresh},mix={{getFileInfo=1}}");
                (vec![load(SHARED, "clients=1,pace=\"1s\"", of), load(SHARED, &look, of)], SHARED)
            }
            Load::Ensemble => (vec![load(ZK_WRITES, "clients=3,pace=\"20ms\"", None)], ZK_WRITES),
            Load::Tables => (vec![load(TABLES, slowly, None)], TABLES),
            Load::Inserts => (vec![load(INSERTS, "clients=2,pace=\"30s\"", None)], INSERTS),
            Load::Queries => (vec![load(QUERIES, slowly, None)], QUERIES),
            Load::Ddl => (vec![load(DDL, slowly, None)], DDL),
            Load::Files(of) => (vec![load(FILES, slowly, of)], FILES),
        }
    }
}

impl Drill {
    /// Faults that strike while somebody calls.
    pub(super) fn new(injury: &str, load: Load<'_>, faults: &[String], shows: Shows) -> Drill {
        Drill::from_rack(injury, (load, None), faults, shows)
    }

    /// The same with the callers in a rack: they are not to be lost themselves.
    pub(super) fn from_rack(
        injury: &str,
        (load, rack): (Load<'_>, Option<&str>),
        faults: &[String],
        shows: Shows,
    ) -> Drill {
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
        let before = faults.split_last().filter(|_| shows != Shows::NoFailover);
        Drill {
            injury: injury.to_string(),
            sets,
            advice: None,
            spared: before.map(|(_, before)| format!("{FAULTS}[{}]", before.join(","))),
            control: None,
            shows,
            service,
            of: load.of(),
        }
    }

    /// A lost host, in whose failover a line changes nothing: the run is that of `control`.
    pub(super) fn unheard(of: Option<&str>, control: String) -> Drill {
        let lost = [fault("power-loss", "active-namenode", "10s", "never")];
        let injury = "the active NameNode's host loses power";
        let drill = Drill::new(injury, Load::Writers(of), &lost, Shows::NoEffect);
        Drill { control: Some(control), spared: None, ..drill }
    }

    /// With a value more.
    pub(super) fn set(mut self, set: String) -> Drill {
        self.sets.push(set);
        self
    }

    /// With what carries the advice out.
    pub(super) fn advice(self, sets: Vec<String>) -> Drill {
        Drill { advice: Some(sets), ..self }
    }

    /// Puts a fault before those of each of its runs.
    pub(super) fn begin_with(&mut self, fault: &str) {
        let sets =
            self.sets.iter_mut().chain(self.advice.iter_mut().flatten()).chain(&mut self.spared);
        for set in sets.filter(|set| set.starts_with(FAULTS)) {
            *set = set.replacen('[', &format!("[{fault},"), 1);
        }
    }

    /// What of its advice other drills may add to theirs. A line that is merely heard may make
    /// things worse.
    pub(super) fn changes(&self) -> impl Iterator<Item = &String> {
        let advice = self.advice.iter().flatten().filter(|_| self.control.is_none());
        // What one drill does to its faults or its length is no change of the design.
        advice.filter(|set| !set.starts_with(FAULTS) && !set.starts_with("run."))
    }

    /// Runs it as the design is, then with the advice carried out; if that is not enough, with
    /// the advice of all `other` findings too. `None`: what it shows has another cause as well,
    /// and proves nothing of this one: it comes without the last fault, or the others' advice
    /// alone ends it. Or another finding hides it: it comes once their advice is carried out.
    ///
    /// # Errors
    /// What the runs refuse.
    pub(super) fn prove(&self, other: &[String], run: Run<'_>) -> Result<Option<Proof>, String> {
        let control = self.control.as_ref();
        let control = control.map(|set| run(&[&self.sets[..], std::slice::from_ref(set)].concat()));
        let control = control.transpose()?.map(|record| record.digest);
        let tell = |sets: Vec<String>| {
            let record = run(&sets)?;
            let (seen, what) = self.look(&record, control);
            Ok::<Told, String>(Told { seen, what, sets })
        };
        let as_written = tell(self.sets.clone())?;
        if !as_written.seen && tell([other, &self.sets].concat())?.seen {
            return Ok(None);
        }
        let Some(advice) = &self.advice else {
            let spared = self.spared.iter().map(std::slice::from_ref);
            let spared = spared.map(|spared| tell([&self.sets[..], spared].concat())).next();
            let is_masked = spared.transpose()?.is_some_and(|told| told.seen);
            let proof = Proof { as_written, with_advice: None, with_all: None };
            return Ok((!is_masked).then_some(proof));
        };
        let with_advice = tell([&self.sets[..], advice].concat())?;
        // Any change at all would differ from a control.
        let with_all = match with_advice.seen && !other.is_empty() && control.is_none() {
            true => Some(tell([&self.sets[..], other, advice].concat())?),
            false => None,
        };
        if with_all.is_some() && !tell([&self.sets[..], other].concat())?.seen {
            return Ok(None);
        }
        Ok(Some(Proof { as_written, with_advice: Some(with_advice), with_all }))
    }

    /// Whether a record shows the consequence, and what it shows; `control` is that run's digest.
    fn look(&self, record: &Record, control: Option<u64>) -> (bool, String) {
        let found = record.services.iter().find(|one| one.name == self.service);
        match self.shows {
            Shows::Outage => outage(found),
            Shows::SomeWait => {
                let waits = found.is_some_and(|one| matches!(one.measure.rto, Rto::LongerThan(_)));
                let what = match waits {
                    true => "some clients have not recovered by the end of the run",
                    false => "all clients recover",
                };
                (waits, what.to_string())
            }
            Shows::Silence(least) => {
                let gap = found.and_then(|one| one.measure.ack_gap).unwrap_or_default();
                (least <= gap, format!("no request succeeds for {} s", seconds(gap)))
            }
            Shows::Trouble(least) => {
                let (span, more) = match found.map(|one| one.measure.rto) {
                    Some(Rto::Lasted(span)) => (span, ""),
                    Some(Rto::LongerThan(span)) => (span, ", until the run ends"),
                    None => (SimDuration::ZERO, ""),
                };
                (least <= span, format!("calls fail or hang for {} s{more}", seconds(span)))
            }
            Shows::Fencing(least) => fencing(record, least),
            Shows::FailedCalls => {
                let failed = found.map_or(0, |one| one.measure.failed);
                (0 < failed, counted(failed, "call fails", "calls fail"))
            }
            Shows::Failover | Shows::NoFailover => {
                let ours = |resource: &str| self.of.as_ref().is_none_or(|of| of == resource);
                let moved = record.failovers.iter().find(|moved| ours(&moved.resource));
                let what = moved.map_or("no failover occurs".to_string(), |moved| {
                    format!("{} fails over to {}", moved.from, moved.to)
                });
                (moved.is_some() == (self.shows == Shows::Failover), what)
            }
            Shows::Exit => {
                let exit = record.exits.first();
                let what = exit.map_or("no process exits".to_string(), |exit| {
                    format!("{} exits", exit.process)
                });
                (exit.is_some(), what)
            }
            Shows::StaleReads => {
                let reads = record.split_brain.iter().map(|one| one.found.stale_reads).sum();
                let (one, many) = ("stale read is served", "stale reads are served");
                (0 < reads, counted(reads, one, many) + " by the old active NameNode")
            }
            Shows::MissedWrites => {
                let seen =
                    record.violations.iter().any(|one| one.property == "service/linearizable");
                let who = if seen { "a new client" } else { "no new client" };
                (seen, format!("{who} misses another client's acknowledged write"))
            }
            Shows::TwoWriters => {
                let writes = record.split_brain.iter().map(|one| one.found.conflicting_writes);
                let writes = writes.sum();
                let (one, many) = ("acknowledged write is lost", "acknowledged writes are lost");
                (0 < writes, counted(writes, one, many) + " to split brain")
            }
            Shows::TwoPrimaries => dual_belief(
                record,
                ("only one server accepts writes at a time", "two servers accept writes"),
            ),
            Shows::Forgotten => {
                let promises = ["log/committed-survives", "audit/acked-writes-survive"];
                let forgot = |property: &str| promises.contains(&property);
                let seen = record.violations.iter().any(|broken| forgot(broken.property));
                let what = if seen { "acknowledged writes are lost" } else { "no data loss" };
                (seen, what.to_string())
            }
            Shows::Lost => {
                let lost = found.and_then(|one| one.measure.loss.as_ref());
                let lost = lost.map_or(0, |loss| loss.lost_ops);
                (0 < lost, counted(lost, "file is lost", "files are lost"))
            }
            Shows::Behind(least) => {
                let edits = edits_lacked(record);
                (
                    least <= edits,
                    format!("the standby must replay {edits} edits before it becomes active"),
                )
            }
            Shows::TwoActives => dual_belief(
                record,
                ("only one NameNode is active at a time", "two NameNodes are active"),
            ),
            Shows::Diverged => {
                let seen = record.violations.iter().any(|one| one.property == "state/converges");
                let who = if seen { "a server" } else { "no server" };
                (seen, format!("{who} diverges from the rest of the ensemble"))
            }
            Shows::TwoLeaders => two_leaders(record),
            Shows::Adrift(least) => adrift(record, least),
            Shows::Thrown(exception) => thrown(record, exception),
            Shows::ImageLate(least) => image_late(record, least),
            Shows::DeadKept(least) => dead_kept(record, least),
            Shows::NoEffect => no_effect(control == Some(record.digest), found),
        }
    }
}

fn outage(service: Option<&ServiceRecord>) -> (bool, String) {
    let Some(ServiceRecord { measure, .. }) = service else {
        return (false, "nothing was measured".to_string());
    };
    match measure.rto {
        Rto::LongerThan(span) if measure.rto_first.is_none() => {
            (true, format!("not recovered after {} s, when the run ends", seconds(span)))
        }
        Rto::LongerThan(_) | Rto::Lasted(_) => {
            let gap = measure.ack_gap.unwrap_or_default();
            (false, format!("recovered after {} s", seconds(gap)))
        }
    }
}

/// Whether two at once held themselves entitled; the words for one, and for two.
fn dual_belief(record: &Record, (one, two): (&str, &str)) -> (bool, String) {
    let both = record.split_brain.iter().map(|one| one.found.dual_belief);
    match both.max().filter(|longest| !longest.is_zero()) {
        None => (false, one.to_string()),
        Some(longest) => (true, format!("{two} for {} s", seconds(longest))),
    }
}

/// A leader that is cut off believes in itself for some ticks even beside a majority.
fn two_leaders(record: &Record) -> (bool, String) {
    let is_split = record.violations.iter().any(|one| one.property.starts_with("log/"));
    match is_split {
        true => dual_belief(
            record,
            ("there is only one leader at a time", "two leaders commit transactions"),
        ),
        false => (false, "only one server commits at a time".to_string()),
    }
}

/// The longest time from a lost connection to that controller's next step.
fn adrift(record: &Record, least: SimDuration) -> (bool, String) {
    let lines = &record.timeline;
    let losses =
        lines.iter().enumerate().filter(|(_, line)| line.what.starts_with("entered neutral mode"));
    let spans = losses.filter_map(|(at, lost)| {
        let mut later =
            lines[at..].iter().filter(|line| lost.at < line.at && line.what != lost.what);
        Some(later.find(|line| line.who == lost.who)?.at.since(lost.at))
    });
    let longest = spans.max().unwrap_or_default();
    (
        least <= longest,
        format!("the failover controller is disconnected for up to {} s", seconds(longest)),
    )
}

fn thrown(record: &Record, exception: &str) -> (bool, String) {
    match record.exits.iter().find(|exit| exit.reason.starts_with(exception)) {
        Some(exit) => (true, format!("{} exits with {exception}", exit.process)),
        None => (false, format!("no process exits with {exception}")),
    }
}

/// The server dies when it is first taken back; the last director takes it out again.
fn dead_kept(record: &Record, least: SimDuration) -> (bool, String) {
    let at = |name: &'static str| record.moments.iter().filter(move |one| one.name == name);
    match (at("lvs/up").next(), at("lvs/down").next_back()) {
        (Some(up), Some(down)) if up.at <= down.at => {
            let span = down.at.since(up.at);
            (
                least <= span,
                format!("LVS keeps routing to the dead Metastore for {} s", seconds(span)),
            )
        }
        _ => (false, "nothing was measured".to_string()),
    }
}

/// From the beginning of the first fencing to the next promotion.
fn fencing(record: &Record, least: SimDuration) -> (bool, String) {
    let begun = record.timeline.iter().find(|line| line.what.starts_with("started fencing"));
    let Some(begun) = begun else { return (false, "no fencing occurs".to_string()) };
    let mut later = record.timeline.iter().filter(|line| begun.at <= line.at);
    let ended = later.find(|line| line.what.starts_with("started transition to active"));
    let (end, more) = ended.map_or((record.ended_at, ", until the run ends"), |line| (line.at, ""));
    let span = end.since(begun.at);
    (least <= span, format!("fencing takes {} s{more}", seconds(span)))
}

/// From the first image that anybody saves until the active NameNode has one.
fn image_late(record: &Record, least: SimDuration) -> (bool, String) {
    let mut saved = record.timeline.iter().filter(|line| line.what.starts_with("saved an fsimage"));
    let Some(first) = saved.next() else { return (false, "no checkpoint is created".to_string()) };
    let taken = saved.find(|line| record.active_at_end.contains(&line.who));
    let (end, more) = taken.map_or((record.ended_at, ", until the run ends"), |line| (line.at, ""));
    let span = end.since(first.at.min(end));
    (least <= span, format!("the active NameNode waits {} s for the fsimage{more}", seconds(span)))
}

fn no_effect(is_same: bool, service: Option<&ServiceRecord>) -> (bool, String) {
    let run = if is_same {
        "the setting has no effect on the run"
    } else {
        "the setting changes the run"
    };
    (is_same, format!("{run}; {}", outage(service).1))
}

/// As the timeline tells of the promotion that lacked most: other nameservices have theirs.
fn edits_lacked(record: &Record) -> u64 {
    let told = record.timeline.iter().filter_map(|line| {
        let edits = line.what.strip_prefix("caught up on ")?;
        edits.strip_suffix(" edits")?.parse().ok()
    });
    told.max().unwrap_or(0)
}

fn counted(count: u64, one: &str, many: &str) -> String {
    match count {
        0 => format!("no {one}"),
        1 => format!("1 {one}"),
        _ => format!("{count} {many}"),
    }
}

/// For people: tenths below ten seconds, whole seconds above.
pub(super) fn seconds(span: SimDuration) -> String {
    let tenths = span.as_nanos().saturating_add(50_000_000) / 100_000_000;
    match (tenths / 10, tenths % 10) {
        (0, 0) => SimDuration::from_millis(span.as_millis()).to_string(),
        (whole @ 0..10, part) if part != 0 => format!("{whole}.{part}"),
        (whole, part) => (whole + u64::from(5 <= part)).to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spans_for_people() {
        let said = [2_440, 9_960, 10_400, 120_500, 40_000].map(SimDuration::from_millis);
        assert_eq!(said.map(seconds), ["2.4", "10", "10", "121", "40"]);
        assert_eq!([0, 30].map(SimDuration::from_millis).map(seconds), ["0", "0.03"]);
    }

    #[test]
    fn a_text_survives_as_a_value() {
        assert_eq!(hadoop("a.b", "x \"y\"\nz"), r#"config.hdfs.a.b="x \"y\"\nz""#);
    }
}
