//! Checks data loss under periodic replication, statistically and write by write.
//!
//! By renewal theory, a copy that starts every `P` and takes `c` gives an RPO that is uniform
//! between `c` and `c + P`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hadr_campaign::pool::Pool;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::{EventName, HistoryEvent};
use hadr_core::model::Registry;
use hadr_runner::{Session, Watch, Watched};
use hadr_scenario::{Document, Loaded, Scenario, Vocabulary, load};

use crate::cases::Disk;
use crate::test_support::Case;

/// Loads a site-loss case with automatic site failover.
fn site_loss(case: &str, sets: &[&str]) -> (Arc<Scenario>, Arc<Registry>) {
    let registry = Arc::new(hadr_integrations::registry());
    let vocabulary = Vocabulary::of(&registry);
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios");
    let path = format!("{folder}/cases/{case}.toml");
    let automatic = ["config.sites.hadr.site-failover.manual=false"];
    let sets: Vec<String> = sets.iter().chain(&automatic).map(|set| (*set).to_string()).collect();
    match load(&path, &sets, &Disk, &vocabulary) {
        Ok(Loaded { document: Document::Scenario(scenario), .. }) => {
            (Arc::new(*scenario), registry)
        }
        Ok(_) => panic!("it has a topology"),
        Err(diagnostic) => panic!("{diagnostic}"),
    }
}

/// A copy that starts every 15 minutes and takes 4 loses 11.5 minutes on average and 19 at most.
#[test]
#[ignore = "run by .ci/long theory"]
fn periodic_copy_rpo_matches_theory() {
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
    // The standard deviation is 260 s and the standard error 34 s. Allow four standard errors
    // around 690 s.
    assert!((555..=825).contains(&mean), "{mean} s");
    let (least, most) = (ages.iter().min(), ages.iter().max());
    println!("{mean} s, {least:?} to {most:?}");
    assert!(least >= Some(&200) && most <= Some(&1_140), "{least:?} to {most:?} s");
}

/// A copy takes 20 to 60 s to start, plus its size divided by the bandwidth. If writes exceed the
/// bandwidth, each copy is larger than the last by that ratio.
#[test]
fn copy_duration_follows_bandwidth() {
    const FILE_MIB: u64 = 64;
    let takes = |mib_s: u64| {
        let line = format!("network.pair.0.bandwidth={mib_s}m");
        let (scenario, registry) = site_loss("sites/a-line-too-narrow", &[&line]);
        let watch = Watch { history: true, ..Watch::default() };
        let session = Session::open(scenario, registry, 0, watch).expect("it can be built");
        let history = session.finish_watched().history;
        let copied = history.iter().filter_map(|entry| match HistoryEvent::read(&entry.note) {
            Some(HistoryEvent::Noted { name, fields })
                if name == EventName::named("distcp/copied") =>
            {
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

/// A periodic replication job and the case that destroys its source.
struct Flow {
    case: &'static str,
    service: &'static str,
    /// The event recorded when a copy completes. Its second field is the copy's age.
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

/// Loses the site at ten points of each replication cycle. Writes acknowledged before the last
/// complete copy began must survive. Later ones must be lost, unless the next copy was in progress.
#[test]
#[ignore = "run by .ci/long theory"]
fn periodic_copy_loses_exactly_uncopied_writes() {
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
                match HistoryEvent::read(&entry.note) {
                    Some(HistoryEvent::Noted { name, fields })
                        if name == EventName::named(copied) && entry.at < lost_at =>
                    {
                        let age = SimDuration::from_nanos(fields[1]);
                        copy = SimTime::START + entry.at.since_start().saturating_sub(age);
                    }
                    Some(HistoryEvent::Ended {
                        op,
                        outcome: hadr_core::history::Outcome::Served,
                        ..
                    }) => {
                        acknowledged.insert(op, entry.at);
                    }
                    Some(HistoryEvent::Audited { service, op, present })
                        if Some(service.0 as usize) == own =>
                    {
                        found.insert(op, present);
                    }
                    Some(_) | None => {}
                }
            }
            // Allows for the response's travel time.
            let edge = SimDuration::from_millis(500);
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

/// The same check for an off-site fsimage backup, with and without edits.
#[test]
fn image_restore_loses_exactly_later_writes() {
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
            let (mut logged, mut acked_at) = (BTreeMap::new(), BTreeMap::new());
            let (mut shipped, mut restored, mut lost) = (BTreeSet::new(), None, 0);
            for entry in history.finish_watched().history {
                match HistoryEvent::read(&entry.note) {
                    Some(HistoryEvent::Acknowledged { position, .. }) if restored.is_none() => {
                        logged.insert(position, entry.at);
                    }
                    Some(HistoryEvent::CopyShipped { position, .. }) => {
                        shipped.insert(position);
                    }
                    Some(HistoryEvent::CopyPromoted { position, .. }) => {
                        assert_eq!(shipped.last().map(|last| position <= *last), Some(true));
                        let (_, copy) = logged.range(..=position).next_back().expect("an edit");
                        restored = Some((*copy, entry.at));
                    }
                    Some(HistoryEvent::Ended {
                        op,
                        outcome: hadr_core::history::Outcome::Served,
                        ..
                    }) => {
                        acked_at.insert(op, entry.at);
                    }
                    Some(HistoryEvent::Audited { op, present, .. }) => {
                        let ((copy, back), at) =
                            (restored.expect("it was restored"), acked_at[&op]);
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

/// A write's acknowledgement time, its client, and whether the audit found it.
type Write = (SimTime, ProcessId, bool);

/// All acknowledged writes of a run, in time order.
fn audited(case: &str, sets: &[String]) -> (Vec<Write>, Watched) {
    let sets = Vec::from_iter(sets.iter().map(String::as_str).chain(["run.jitter=0s"]));
    let case = Case::load(case, &sets).expect("a committed scenario");
    let watched = case.open(3, Watch { history: true, ..Watch::default() }).finish_watched();
    let (mut acked_at, mut writes) = (BTreeMap::new(), Vec::new());
    for entry in &watched.history {
        match HistoryEvent::read(&entry.note) {
            Some(HistoryEvent::Ended {
                op, outcome: hadr_core::history::Outcome::Served, ..
            }) => {
                acked_at.insert(op, entry.at);
            }
            Some(HistoryEvent::Audited { op, present, .. }) => {
                writes.push((acked_at[&op], entry.by, present))
            }
            Some(_) | None => {}
        }
    }
    assert_eq!(writes.len(), acked_at.len(), "all are read back");
    writes.sort();
    (writes, watched)
}

fn at_ms(ms: u64) -> SimTime {
    SimTime::START + SimDuration::from_millis(ms)
}

/// Isolates the replica at ten different times before the primary fails, 30 s into the run.
#[test]
fn async_binlog_loses_exactly_unreplicated_writes() {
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

/// Partitions the sites at ten points of the write cycle. Both then assign the same file numbers,
/// and the earlier file of each pair is lost.
#[test]
fn dual_ingest_conflict_loses_earlier_file() {
    for nth in 0..10 {
        let (writes, _) = audited("dual-ingest/last-writer-wins", &[format!("fault.0.at={nth}s")]);
        let (cut, heal) = (at_ms(60_000 + 1_000 * nth), at_ms(660_000 + 1_000 * nth));
        // Files written long enough before the partition have reached both sites.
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

/// Wipes an HA pair at ten points of its log roll cycle. Exactly the writes up to the last
/// backed-up roll survive.
#[test]
fn edits_backup_loses_unfetched_segments() {
    for nth in 0..10 {
        let after = 840 + 12 * nth;
        let sets = [0, 1].map(|fault| format!("fault.{fault}.at={after}s"));
        // With in-progress tailing, images can end in the middle of a segment.
        let tails = format!("config.hdfs.dfs.ha.tail-edits.in-progress={}", nth % 2 == 1);
        let sets = [&sets[..], &[format!("fault.2.at={}s", after + 300), tails]].concat();
        let (writes, watched) = audited("ha-pair-restored-from-offsite", &sets);
        let wiped = at_ms(1_000 * (60 + after));
        let (mut logged, mut shipped) = (BTreeMap::new(), None);
        let case = Case::load("ha-pair-restored-from-offsite", &[]).expect("a committed scenario");
        let backup = case.open(3, Watch::default()).world().process_named("backup1");
        for entry in watched.history.iter().filter(|entry| entry.at < wiped) {
            match HistoryEvent::read(&entry.note) {
                Some(HistoryEvent::Acknowledged { position, .. }) => {
                    logged.insert(position, entry.at);
                }
                Some(HistoryEvent::CopyShipped { position, .. }) if Some(entry.by) == backup => {
                    shipped = shipped.max(Some(position));
                }
                Some(_) | None => {}
            }
        }
        let copy = logged.range(..=shipped.expect("a copy")).next_back().map(|(_, at)| *at);
        let copy = copy.expect("an edit");
        // The log rolls about every two minutes, and the backup polls every 30 s.
        assert!(wiped.since(copy) < SimDuration::from_secs(155), "{copy} and {wiped}");
        for (at, _, present) in writes {
            let is_edge = copy < at && at < copy + SimDuration::from_millis(50);
            assert!(is_edge || present != (copy..wiped).contains(&at), "{at}, copy of {copy}");
        }
    }
}

/// There is one DistCp job per direction.
#[test]
fn role_command_reaches_only_its_target() {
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

/// A balancer in front of several clusters takes their nameservice as its group. Any other name is
/// an error.
#[test]
fn rejects_balancer_with_unknown_group() {
    let sets = ["topology.roles.impala-proxy.1.group=remoet"];
    let (scenario, registry) = site_loss("sites/queries-follow-to-another-site", &sets);
    let refusal = Session::open(scenario, registry, 0, Watch::default()).err();
    assert!(refusal.is_some_and(|error| error.contains("add at least one impalad")));
}
