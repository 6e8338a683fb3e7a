//! Sites: what a copy that is made now and then loses, against the law of periodic copies.
//!
//! Here: ages of losses over many runs; one loss predicted record by record.
//! Never here: how long people take (cases).
//! Modelled on: renewal theory: a run that begins each `P` and takes `c` loses what came in a span
//! that is uniform between `c` and `c + P`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hadr::campaign::pool::Pool;
use hadr::engine::id::ProcessId;
use hadr::engine::time::{SimDuration, SimTime};
use hadr::history::{Fact, NoteName};
use hadr::runner::{Session, Watch, Watched};
use hadr::scenario::{Document, Loaded, Scenario, Vocabulary, load};
use hadr::systems::Registry;

use crate::cases::Disk;
use crate::runs::Case;

/// A second site to which a rule moves the users, and the loss of the first.
fn site_loss(case: &str, sets: &[&str]) -> (Arc<Scenario>, Arc<Registry>) {
    let registry = Arc::new(Registry::builtin());
    let words = Vocabulary::of(&registry);
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios");
    let path = format!("{folder}/cases/{case}.toml");
    let rule = ["config.sites.hadr.site-failover.people=false"];
    let sets: Vec<String> = sets.iter().chain(&rule).map(|set| (*set).to_string()).collect();
    match load(&path, &sets, &Disk, &words) {
        Ok(Loaded { document: Document::Scenario(scenario), .. }) => {
            (Arc::new(*scenario), registry)
        }
        Ok(_) => panic!("it has a topology"),
        Err(complaint) => panic!("{complaint}"),
    }
}

/// Golden scenario G16: a copy each 15 minutes that takes 4 loses 11.5 on average, 19 at most.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_periodic_copy_loses_half_its_interval_and_its_duration() {
    const RUNS: u32 = 60;
    let (scenario, registry) = site_loss("sites/golden-g16-periodic-copy", &[]);
    let pool = Pool::of(None);
    let ages = pool.run(RUNS as usize, |seed| {
        let session =
            Session::open(scenario.clone(), registry.clone(), seed as u64, Watch::default());
        let record = session.expect("it can be built").finish();
        let files = record.services.iter().find(|service| service.name == "hdfs-write");
        let loss = files.and_then(|files| files.measure.loss.as_ref()).expect("it writes");
        assert_eq!(loss.unaudited, 0, "seed {seed}");
        loss.rpo.expect("it was audited").as_nanos() / 1_000_000_000
    });
    let ages = ages.expect("no panic");
    let mean = ages.iter().sum::<u64>() / u64::from(RUNS);
    // One spread is 260 s, that of the mean 34: four of them to both sides of 690 s.
    assert!((555..=825).contains(&mean), "{mean} s");
    let (least, most) = (ages.iter().min(), ages.iter().max());
    println!("{mean} s, {least:?} to {most:?}");
    assert!(least >= Some(&200) && most <= Some(&1_140), "{least:?} to {most:?} s");
}

/// A run takes the start of its job, 20 to 60 s, and what it has to copy by the line's width. Where
/// more is written than that, each finds more than the last one, by that ratio.
#[test]
fn a_copy_takes_its_bytes_by_the_width_of_the_line() {
    const FILE_MIB: u64 = 64;
    let takes = |mib_s: u64| {
        let line = format!("network.pair.0.bandwidth={mib_s}m");
        let (scenario, registry) = site_loss("sites/a-line-too-narrow", &[&line]);
        let watch = Watch { history: true, ..Watch::default() };
        let session = Session::open(scenario, registry, 0, watch).expect("it can be built");
        let history = session.finish_watched().history;
        let copied = history.iter().filter_map(|entry| match Fact::read(&entry.note) {
            Some(Fact::Noted { name, fields }) if name == NoteName::named("distcp/copied") => {
                let (paths, took_s) = (fields[0], fields[1] / 1_000_000_000);
                // One path may be the directory of tables.
                let [least, most] = [paths - 1, paths].map(|files| files * FILE_MIB / mib_s);
                assert!((least + 20..=most + 75).contains(&took_s), "{paths} in {took_s} s");
                Some(took_s)
            }
            Some(_) | None => None,
        });
        copied.collect::<Vec<_>>()
    };
    let (narrow, wide) = (takes(9), takes(20));
    assert!(3 <= narrow.len() && narrow.is_sorted() && narrow.last() > Some(&1_800), "{narrow:?}");
    assert!(7 <= wide.len() && wide.iter().all(|took_s| *took_s < 900), "{wide:?}");
}

/// A copy that is made now and then, and the scenario that loses its source.
struct Flow {
    case: &'static str,
    service: &'static str,
    /// What the job notes when a copy is whole; its second field is the copy's age.
    copied: &'static str,
    interval: u64,
}

const FLOWS: [Flow; 4] = [
    Flow {
        case: "sites/people-leave-a-site",
        service: "hdfs-write",
        copied: "distcp/copied",
        interval: 900,
    },
    Flow {
        case: "metastore/hive-replication",
        service: "hms-ddl",
        copied: "hive-repl/loaded",
        interval: 900,
    },
    Flow {
        case: "kudu/backup-to-another-site",
        service: "kudu-upsert",
        copied: "kudu-backup/restored",
        interval: 900,
    },
    Flow {
        case: "database/disks-lost-restored-from-backup",
        service: "hms-ddl",
        copied: "db-backup/archived",
        interval: 300,
    },
];

/// The site is lost at ten moments of each copy's cycle: what was acknowledged before the last
/// whole copy began is found, and nothing else unless the next copy was under way.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_loss_is_predicted_record_by_record() {
    for Flow { case, service, copied, interval } in FLOWS {
        for nth in 0..10 {
            let after = nth * interval / 10;
            let sets = [&format!("fault.0.at={after}s"), "run.jitter=0s", "run.horizon=3h"];
            let (scenario, registry) = site_loss(case, &sets);
            let watch = Watch { history: true, ..Watch::default() };
            let session = Session::open(scenario.clone(), registry, 3, watch);
            let watched = session.expect("it can be built").finish_watched();
            let lost_at = SimTime::START + scenario.run.warm_up + SimDuration::from_secs(after);

            let (mut acknowledged, mut found) = (BTreeMap::new(), BTreeMap::new());
            let mut copy = SimTime::START;
            let services = &watched.record.services;
            let own = services.iter().position(|one| one.name == service);
            for entry in &watched.history {
                match Fact::read(&entry.note) {
                    Some(Fact::Noted { name, fields })
                        if name == NoteName::named(copied) && entry.at < lost_at =>
                    {
                        let age = SimDuration::from_nanos(fields[1]);
                        copy = SimTime::START + entry.at.since_start().saturating_sub(age);
                    }
                    Some(Fact::Ended { op, outcome: hadr::history::Outcome::Served, .. }) => {
                        acknowledged.insert(op, entry.at);
                    }
                    Some(Fact::Audited { service, op, present })
                        if Some(service.0 as usize) == own =>
                    {
                        found.insert(op, present);
                    }
                    Some(_) | None => {}
                }
            }
            let edge = SimDuration::from_millis(500); // between a server's answer and its client
            assert!(SimTime::START < copy && !found.is_empty(), "{case} {after}");
            let copying = lost_at.since(copy) > SimDuration::from_secs(interval);
            for (op, present) in found {
                let at = acknowledged[&op];
                if at + edge < copy || lost_at < at {
                    assert!(present, "{case}: {op:?} of {at} is lost, the copy is of {copy}");
                } else if copy + edge < at && !copying {
                    assert!(!present, "{case}: {op:?} of {at} is there, the copy is of {copy}");
                }
            }
        }
    }
}

/// The same for a namespace that another city has fetched: its image alone, or with the edits.
#[test]
fn what_follows_the_last_image_elsewhere_is_lost_and_nothing_else() {
    for (case, faults, period) in
        [("fsimage-backup-restore", 2, 600), ("edits-offsite-restore", 1, 120)]
    {
        for nth in 0..10 {
            let after = 840 + nth * period / 10;
            let mut sets = Vec::from_iter((0..faults).map(|at| format!("fault.{at}.at={after}s")));
            sets.extend(["workload.0.rate=1/s", "fault.0.for=1m"].map(str::to_string));
            let sets: Vec<&str> = sets.iter().map(String::as_str).collect();
            let case = Case::load(case, &sets).expect("a committed scenario");
            let history = case.open(3, Watch { history: true, ..Watch::default() });
            let (mut logged, mut heard) = (BTreeMap::new(), BTreeMap::new());
            let (mut shipped, mut restored, mut lost) = (BTreeSet::new(), None, 0);
            for entry in history.finish_watched().history {
                match Fact::read(&entry.note) {
                    Some(Fact::Acknowledged { position, .. }) if restored.is_none() => {
                        logged.insert(position, entry.at);
                    }
                    Some(Fact::CopyShipped { position, .. }) => {
                        shipped.insert(position);
                    }
                    Some(Fact::CopyPromoted { position, .. }) => {
                        assert_eq!(shipped.last().map(|last| position <= *last), Some(true));
                        let (_, copy) = logged.range(..=position).next_back().expect("an edit");
                        restored = Some((*copy, entry.at));
                    }
                    Some(Fact::Ended { op, outcome: hadr::history::Outcome::Served, .. }) => {
                        heard.insert(op, entry.at);
                    }
                    Some(Fact::Audited { op, present, .. }) => {
                        let ((copy, back), at) = (restored.expect("it was restored"), heard[&op]);
                        let is_between = copy < at && at < back;
                        let is_edge = is_between && at < copy + SimDuration::from_millis(50);
                        assert!(is_edge || present != is_between, "{op:?} of {at}, copy of {copy}");
                        lost += u32::from(!present);
                    }
                    Some(_) | None => {}
                }
            }
            assert!(0 < lost, "after {after} s");
        }
    }
}

/// When its client heard of it, who that is, and whether the audit has found it.
type Write = (SimTime, ProcessId, bool);

/// All that were acknowledged in a run, in their order.
fn audited(case: &str, sets: &[String]) -> (Vec<Write>, Watched) {
    let sets = Vec::from_iter(sets.iter().map(String::as_str).chain(["run.jitter=0s"]));
    let case = Case::load(case, &sets).expect("a committed scenario");
    let watched = case.open(3, Watch { history: true, ..Watch::default() }).finish_watched();
    let (mut heard, mut writes) = (BTreeMap::new(), Vec::new());
    for entry in &watched.history {
        match Fact::read(&entry.note) {
            Some(Fact::Ended { op, outcome: hadr::history::Outcome::Served, .. }) => {
                heard.insert(op, entry.at);
            }
            Some(Fact::Audited { op, present, .. }) => writes.push((heard[&op], entry.by, present)),
            Some(_) | None => {}
        }
    }
    assert_eq!(writes.len(), heard.len(), "all are read back");
    writes.sort();
    (writes, watched)
}

fn at_ms(ms: u64) -> SimTime {
    SimTime::START + SimDuration::from_millis(ms)
}

/// A replica falls silent at ten moments before its primary's end, which comes 30 s into the run.
#[test]
fn a_binlog_that_streams_loses_what_was_written_since_its_replica_last_heard() {
    for nth in 0..10 {
        let sets = [
            format!("fault.0.at={}ms", 930 * nth),
            format!("fault.0.for={}ms", 10_000 - 930 * nth),
            "fault.1.kind=power-loss".to_string(),
        ];
        let (writes, _) = audited("metastore/asynchronous-failover", &sets);
        let (silent, end, edge) =
            (at_ms(20_000 + 930 * nth), at_ms(30_000), SimDuration::from_millis(50));
        let is_edge =
            |at: SimTime| [silent, end].iter().any(|from| *from <= at && at < *from + edge);
        for (at, _, present) in writes.iter().filter(|(at, ..)| !is_edge(*at)) {
            assert_eq!(*present, !(silent..end).contains(at), "{at}, silent from {silent}");
        }
        assert!(writes.iter().any(|(.., present)| !present), "silent from {silent}");
    }
}

/// The line is cut at ten moments of the writers' cycle. From then on both give the same numbers:
/// of the n-th files of the two the earlier one is lost.
#[test]
fn dual_ingest_loses_the_earlier_of_two_files_with_one_name() {
    for nth in 0..10 {
        let (writes, _) = audited("dual-ingest/last-writer-wins", &[format!("fault.0.at={nth}s")]);
        let (cut, heal) = (at_ms(60_000 + 1_000 * nth), at_ms(660_000 + 1_000 * nth));
        // A file takes a moment to reach the other site; those from before are at both.
        let crossing = SimDuration::from_millis(300);
        let (before, apart): (Vec<&Write>, Vec<&Write>) =
            writes.iter().filter(|(at, ..)| *at < heal).partition(|(at, ..)| *at + crossing < cut);
        assert!(before.iter().all(|(.., present)| *present), "cut at {cut}: {before:?}");
        let (one, other): (Vec<&Write>, Vec<&Write>) =
            apart.iter().copied().partition(|write| write.1 == apart[0].1);
        assert!(59 <= one.len().min(other.len()), "cut at {cut}");
        for (one, other) in one.into_iter().zip(other) {
            assert_eq!((one.2, other.2), (other.0 < one.0, one.0 < other.0), "{one:?} {other:?}");
        }
    }
}

/// An HA pair loses everything at ten moments of its log's cycle. What was acknowledged before the
/// last roll that a round of the backup had followed is found, and nothing after it.
#[test]
fn a_backup_of_edits_loses_the_segments_that_it_has_not_fetched() {
    for nth in 0..10 {
        let after = 840 + 12 * nth;
        let sets = [0, 1].map(|fault| format!("fault.{fault}.at={after}s"));
        // Who tails the open segment makes images that end within one.
        let tails = format!("config.hdfs.dfs.ha.tail-edits.in-progress={}", nth % 2 == 1);
        let sets = [&sets[..], &[format!("fault.2.at={}s", after + 300), tails]].concat();
        let (writes, watched) = audited("ha-pair-restored-from-offsite", &sets);
        let wiped = at_ms(1_000 * (60 + after));
        let (mut logged, mut shipped) = (BTreeMap::new(), None);
        let case = Case::load("ha-pair-restored-from-offsite", &[]).expect("a committed scenario");
        let backup = case.open(3, Watch::default()).world().process_named("backup1");
        for entry in watched.history.iter().filter(|entry| entry.at < wiped) {
            match Fact::read(&entry.note) {
                Some(Fact::Acknowledged { position, .. }) => {
                    logged.insert(position, entry.at);
                }
                Some(Fact::CopyShipped { position, .. }) if Some(entry.by) == backup => {
                    shipped = shipped.max(Some(position));
                }
                Some(_) | None => {}
            }
        }
        let copy = logged.range(..=shipped.expect("a copy")).next_back().map(|(_, at)| *at);
        let copy = copy.expect("an edit");
        // A roll each two minutes and a little, a round each half a minute.
        assert!(wiped.since(copy) < SimDuration::from_secs(155), "{copy} and {wiped}");
        for (at, _, present) in writes {
            let is_edge = copy < at && at < copy + SimDuration::from_millis(50);
            assert!(is_edge || present != (copy..wiped).contains(&at), "{at}, copy of {copy}");
        }
    }
}

/// A job for each direction: the command is aimed at one of them.
#[test]
fn a_command_for_all_of_a_role_reaches_only_its_target() {
    let copies = |target: &str| {
        let fault =
            format!("fault=[{{kind='admin',command='distcp-run',target='{target}',at='1s'}}]");
        let sets = [&*fault, "config.hdfs.hadr.distcp.interval=0", "run.warm_up=1m"];
        let sets = [&sets[..], &["run.stability=3m", "run.horizon=4m"]].concat();
        let case = Case::load("sites/active-active/base", &sets).expect("a committed scenario");
        let lines = case.open(0, Watch { story: true, ..Watch::default() }).finish().timeline;
        let copied =
            lines.into_iter().filter(|line| line.what.contains("changed paths; the target is"));
        copied.map(|line| line.who).collect::<BTreeSet<_>>().into_iter().collect::<Vec<_>>()
    };
    assert_eq!(copies("distcp"), ["distcp1", "distcp2"]);
    assert_eq!(copies("distcp2"), ["distcp2"]);
}

/// One before several clusters has the group of their nameservice; any other name is a mistake.
#[test]
fn a_balancer_of_a_misspelt_group_is_refused() {
    let sets = ["topology.roles.impala-proxy.1.group=remoet"];
    let (scenario, registry) = site_loss("sites/queries-follow-to-another-site", &sets);
    let refusal = Session::open(scenario, registry, 0, Watch::default()).err();
    assert!(refusal.is_some_and(|why| why.contains("add at least one impalad")));
}
