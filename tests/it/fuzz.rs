//! Runs small fuzzing campaigns on `scenarios/fuzz` to test determinism, bug detection and saved
//! findings.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroUsize;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use hadr_campaign::pool::Pool;
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::model::Registry;
use hadr_faults::draw::{FaultSpace, InjectionPoint, PlanGenerator, Rare, final_supervision};
use hadr_faults::{End, Fault, Group, InjectionOutcome, Kind, When};
use hadr_fuzz::finding::CaseRunner;
use hadr_fuzz::{FailingRun, FuzzReport, Search};
use hadr_oracle::sometimes::HEALED;
use hadr_oracle::{Gap, Violation};
use hadr_runner::{Session, SharedPrefix, Watch};
use hadr_scenario::model::Finding;
use hadr_scenario::serialize::FindingFile;
use hadr_scenario::syntax::overlay::overlay;
use hadr_scenario::{Document, Override, Scenario, Vocabulary, load, serialize};

use crate::cases::Disk;
use crate::test_support::Case;

struct Design {
    file: String,
    vocabulary: Vocabulary,
    registry: Arc<Registry>,
}

impl Design {
    fn of(name: &str) -> Design {
        let registry = Arc::new(hadr_integrations::registry());
        let file = format!("{}/scenarios/fuzz/{name}.toml", env!("CARGO_MANIFEST_DIR"));
        Design { file, vocabulary: Vocabulary::of(&registry), registry }
    }

    fn with(&self, sets: &[String]) -> Arc<Scenario> {
        let loaded = load(&self.file, sets, &Disk, &self.vocabulary);
        let loaded = loaded.unwrap_or_else(|diagnostic| panic!("{diagnostic}"));
        let Document::Scenario(scenario) = loaded.document else { panic!("it has a topology") };
        Arc::new(*scenario)
    }

    fn search(&self, jobs: usize, runs: u64) -> FuzzReport {
        self.search_with_bug("", jobs, runs)
    }

    /// Fuzzes with an injected bug until the first finding.
    fn search_with_bug(&self, bug: &str, jobs: usize, runs: u64) -> FuzzReport {
        let pool = Pool::of(NonZeroUsize::new(jobs));
        self.search_in(&pool, bug, runs)
    }

    fn search_in(&self, pool: &Pool<'_>, bug: &str, runs: u64) -> FuzzReport {
        let scenario = self.with(&["run.jitter=0s".to_string()]);
        let original = scenario.clone();
        let correct = |seed| {
            let session = Session::warm(original.clone(), self.registry.clone(), seed);
            session.expect("a committed scenario")
        };
        let bugs = Some(bug.to_string()).filter(|bug| !bug.is_empty());
        let bugs = bugs.into_iter().collect();
        let scenario = Arc::new(Scenario { injected_bugs: bugs, ..(*scenario).clone() });
        let fault_space = scenario.fault_space(&self.vocabulary);
        let warm = |seed| {
            let session = Session::warm(scenario.clone(), self.registry.clone(), seed);
            session.expect("a committed scenario")
        };
        let search = Search {
            warm: &warm,
            honest: if bug.is_empty() { None } else { Some(&correct) },
            known: Vec::new(),
            palette: &fault_space,
            root: 3,
            runs,
            guided: true,
            first: !bug.is_empty(),
        };
        search.run(pool).expect("no run panics")
    }
}

/// Bugs that the fuzzer must keep finding within seconds with this base seed.
const FOUND_SOON: [(&str, &[&str]); 7] = [
    ("impala", &["IMPALA-12849", "IMPALA-13159"]),
    ("impala-pairs", &["IMPALA-12556"]),
    ("impala-patient", &["IMPALA-13134"]),
    ("hms-compactions", &["HIVE-29186"]),
    ("impala-warm", &["IMPALA-14227"]),
    ("hdfs-ha-busy", &["HDFS-2634", "HDFS-2693", "HDFS-3891", "HDFS-6089", "HADOOP-10251"]),
    (
        "zookeeper",
        &[
            "ZOOKEEPER-335",
            "ZOOKEEPER-962",
            "ZOOKEEPER-1154",
            "ZOOKEEPER-1277",
            "ZOOKEEPER-1319",
            "ZOOKEEPER-1489",
            "ZOOKEEPER-2164",
            "ZOOKEEPER-3144",
        ],
    ),
];

/// A statestored pair sometimes fails without any injected bug, and has no journal that this bug
/// could affect.
#[test]
#[ignore = "run by .ci/long fuzz"]
fn unrelated_failure_is_not_attributed_to_bug() {
    let design = Design::of("impala-pairs");
    assert!(!design.search(2, 128).found.is_empty());
    let buggy = design.search_with_bug("IMPALA-14227", 2, 128);
    assert!(buggy.found.is_empty() && 0 < buggy.excused, "{buggy:?}");
}

/// The design has one database, and its Metastores do not elect a housekeeping leader.
#[test]
fn most_kills_hit_and_background_faults_are_not_counted() {
    let searched = Design::of("hms").search(2, 64);
    let injected = |kind| -> u64 {
        searched.hits.iter().filter(|(hit, _)| hit.kind == kind).map(|(_, count)| count).sum()
    };
    assert!(searched.missed.get("kill") < Some(&injected("kill")), "{:?}", searched.missed);
    assert_eq!(injected("supervise"), 0);
}

#[test]
fn fault_free_run_has_no_goals_and_background_faults_apply() {
    let design = Design::of("zookeeper");
    let warm = Session::warm(design.with(&[]), design.registry.clone(), 0);
    let warm = warm.expect("a committed scenario");
    assert_eq!(warm.clone().finish_checked().reached.goals().find(|goal| *goal != HEALED), None);
    let fault_space = warm.scenario().fault_space(&design.vocabulary);
    let background_faults =
        generated_plans(&fault_space, 40).flatten().filter(Fault::is_background);
    let background_faults =
        BTreeMap::from_iter(background_faults.map(|fault| (fault.kind.name(), fault)));
    assert!(
        background_faults.keys().eq(&["delay", "disk-slow", "supervise"]),
        "{background_faults:?}"
    );
    for (kind, background) in background_faults {
        let mut run = warm.clone();
        run.add_faults(&[background]);
        assert!(
            matches!(run.finish_checked().injuries[0].fate, InjectionOutcome::Struck { .. }),
            "{kind}"
        );
    }
}

#[test]
fn fuzz_run_is_audited_after_hung_statement() {
    let design = Design::of("impala");
    let stop = "fault=[{kind='stop',target='active-catalogd',at='1s',until='tolerated'}]";
    let warm = Session::warm(design.with(&[]), design.registry.clone(), 0);
    let mut run = warm.expect("a committed scenario");
    run.add_faults(&design.with(&[stop.to_string()]).faults);
    assert_eq!(run.finish_checked().gaps, []);
}

#[test]
fn first_finding_is_thread_independent() {
    let design = Design::of("zookeeper");
    let [report, five] = [1, 5].map(|jobs| design.search_with_bug("ZOOKEEPER-1319", jobs, 512));
    assert!(!report.found.is_empty() && report.runs < 512);
    assert_eq!(report, five);
}

#[test]
#[ignore = "run by .ci/long fuzz"]
fn fuzzer_finds_injected_bugs() {
    let mut missed = Vec::new();
    for (name, bugs) in FOUND_SOON {
        let design = Design::of(name);
        for bug in bugs {
            let searched = design.search_with_bug(bug, 2, 512);
            match searched.found.first() {
                Some(found) => println!("{bug}: run {}, {}", found.run, found.violation.property),
                None => missed.push(*bug),
            }
        }
    }
    assert_eq!(missed, [""; 0], "not found in 512 runs");
}

#[test]
fn fuzzer_finds_stale_raft_candidate() {
    let searched = Design::of("raft-zookeeper").search_with_bug("RAFT-STALE-CANDIDATE", 1, 64);
    assert!(searched.found.iter().any(|it| it.violation.property == "log/committed-survives"));
}

#[test]
fn fuzz_ensemble_exercises_snap_sync() {
    let snaps = |more: &[&str]| {
        let sets =
            [&["fault=[{kind='kill',target='zk-follower',at='1s',for='8s'}]"], more].concat();
        let case = Case::load("../fuzz/zookeeper", &sets).expect("a committed scenario");
        let counts = case.open(0, Watch { census: true, ..Watch::default() }).finish().census;
        counts.iter().filter(|row| row.kind == "ZkQuorum.SNAP").map(|row| row.count).sum::<u64>()
    };
    assert!(snaps(&["sizes.zk-commit-log=0"]) < snaps(&[]));
}

fn generated_plans(fault_space: &FaultSpace, count: u64) -> impl Iterator<Item = Vec<Fault>> {
    (0..count).map(move |nth| PlanGenerator::new(fault_space, 11, nth).plan(&[], SimDuration::ZERO))
}

/// Otherwise runs would reach the event limit before a failure to recover is detected.
#[test]
fn ci_designs_fit_event_limit() {
    for design in ["zookeeper", "hdfs-ha-busy"].map(Design::of) {
        let warm = Session::warm(design.with(&[]), design.registry.clone(), 0);
        let warm = warm.expect("a committed scenario");
        assert!(
            !warm.clone().has_idle_service()
                && warm.stays_within_event_limit(SimDuration::from_secs(1_500))
        );
    }
}

#[test]
fn rack_fault_can_spare_clients_for_audit() {
    let design = Design::of("hdfs-ha");
    let warm = Session::warm(design.with(&[]), design.registry.clone(), 0);
    let warm = warm.expect("a committed scenario");
    let offered = warm.scenario().fault_space(&design.vocabulary).targets;
    let is_audited = ["rack:a", "servers@rack:a"].map(|target| {
        let set = format!("fault=[{{kind='power-loss',target='{target}',at='1s',for='1s'}}]");
        let (mut run, plan) = (warm.clone(), &design.with(&[set]).faults);
        assert!(offered.contains(&plan[0].target.of), "{offered:?}");
        run.add_faults(plan);
        let result = run.finish_checked();
        assert!(warm.affected_roles(&result.injuries[0]).contains(&"journalnode"));
        !result.gaps.iter().any(|gap| matches!(gap, Gap::AuditIncomplete { .. }))
    });
    assert_eq!(is_audited, [false, true]);
}

/// If the reference design has the bug too, no shrinking step is accepted.
#[test]
#[ignore = "run by .ci/long fuzz"]
fn shrinking_keeps_bug_free_design_passing() {
    let design = Design::of("hdfs-ha-busy");
    let FailingRun { seed, plan, violation, .. } =
        design.search_with_bug("HDFS-3891", 2, 512).found.remove(0);
    let warm = |bugs: &str, sets: &[Override]| {
        let scenario = design.with(&["run.jitter=0s".to_string(), format!("plants=[{bugs}]")]);
        sets.is_empty().then(|| Session::warm(scenario, design.registry.clone(), seed).ok())?
    };
    let buggy = |sets: &[Override]| warm("'HDFS-3891'", sets);
    let bench = CaseRunner::new(&buggy);
    let pool = Pool::of(None);
    let shrunk = |correct| bench.shrink(plan.clone(), violation.property, correct, &pool);
    let correct = |sets: &[Override]| warm("", sets);
    let (correct, also_buggy) = (CaseRunner::new(&correct), CaseRunner::new(&buggy));
    assert_ne!(shrunk(Some(&correct)).expect("no trial panics").case.plan, plan);
    assert_eq!(shrunk(Some(&also_buggy)).expect("no trial panics").case.plan, plan);
}

#[test]
fn topology_shrinking_preserves_placement() {
    let design = Design::of("zookeeper");
    let placed = [
        "topology.site=[{name='dc',racks=['a','b']}]",
        "topology.roles.zookeeper={count=5,on=['rack:a','rack:b']}",
    ]
    .map(str::to_string);
    let whole = design.with(&placed);
    let mut sets = whole.shrink_candidates(&["zookeeper"].into());
    sets.retain(|set| set.is_within(&["topology"]));
    sets.retain(|set| {
        design.with(&[&placed[..], &[set.to_string()]].concat()).is_placed_as(&whole)
    });
    assert_eq!(
        sets,
        [3, 4].map(|count| Override::new(&["topology", "roles", "zookeeper", "count"], count))
    );
}

#[test]
fn fuzzing_is_thread_independent() {
    let design = Design::of("zookeeper");
    assert_eq!(design.search(1, 64), design.search(3, 64));
}

#[test]
fn interrupt_stops_fuzzing_mid_round() {
    let design = Design::of("zookeeper");
    let stop = AtomicBool::new(false);
    let progress = |_| stop.store(true, Ordering::Relaxed);
    let pool = Pool { jobs: NonZeroUsize::new(1), progress: &progress, stop: &stop };
    assert_eq!(design.search_in(&pool, "", 512), design.search(1, 16));
}

/// Three of all eight JournalNodes can be a majority of the city's five, which is not a tolerable
/// loss.
#[test]
fn minority_selector_applies_per_quorum() {
    for (selector, of_each) in [("jn-minority", [2, 1]), ("jn-majority", [3, 2])] {
        let fault = format!(r#"fault=[{{kind="kill",target="{selector}",at="0s",until="never"}}]"#);
        let sets = [&fault, "run.warm_up=1s", "run.jitter=0s", "run.horizon=1s", "workload=[]"];
        let case = Case::load("../architectures/sites/metro-active-active-remote-warm", &sets);
        let case = case.expect("a scenario");
        for seed in 0..8 {
            let injected = case.run(seed).faults[0].target.clone();
            let (city, remote): (Vec<_>, Vec<_>) = injected.split(' ').partition(|jn| *jn <= "jn5");
            assert_eq!([city.len(), remote.len()], of_each, "{injected}");
        }
    }
}

/// The second cluster also has an active NameNode, which some seeds elect later.
#[test]
fn selector_defaults_to_first_cluster() {
    let kill = |target| format!(r#"fault=[{{kind="kill",target="{target}",at="0s",for="1s"}}]"#);
    for (target, among) in
        [("active-namenode", ["nn1", "nn2"]), ("active-namenode@site:remote", ["nn3", "nn4"])]
    {
        let fault = kill(target);
        let sets = [&fault, "run.warm_up=10s", "run.jitter=0s", "run.horizon=1s", "workload=[]"];
        let case = Case::load("../architectures/sites/warm-standby", &sets).expect("a scenario");
        for seed in 0..8 {
            let injected = case.run(seed).faults[0].target.clone();
            assert!(among.contains(&&*injected), "{target} under seed {seed}: {injected}");
        }
    }
}

/// Its heartbeats alone exceed the event limit of a small design.
#[test]
fn multi_site_design_fits_event_limit() {
    let design = Design::of("../architectures/sites/warm-standby");
    let fault_free = design.with(&["run.warm_up=1m".to_string(), "workload=[]".to_string()]);
    let warm = Session::warm(fault_free, design.registry.clone(), 0).expect("a committed scenario");
    assert!(warm.stays_within_event_limit(SimDuration::from_secs(1_500)));
}

#[test]
fn generated_schedules_round_trip() {
    let design = Design::of("hdfs-ha");
    let fault_space =
        FaultSpace { also: Rare::ALL.to_vec(), ..design.with(&[]).fault_space(&design.vocabulary) };
    let stack = Design::of("impala").with(&[]).fault_space(&design.vocabulary);
    let lines = fault_space.typos.iter().chain(&stack.typos).flat_map(|typos| typos.lines.clone());
    let typos = lines.map(|(key, value)| {
        let (name, kind) = (format!("{key} {value}"), Kind::Typo { key, value });
        (name.clone(), Fault { name, kind, ..final_supervision() })
    });
    for mut plan in generated_plans(&fault_space, 300)
        .chain([BTreeMap::from_iter(typos).into_values().collect()])
    {
        plan.insert(0, final_supervision());
        let set = serialize::as_override(&plan, &design.vocabulary).to_string();
        assert_eq!(design.with(&[set]).faults, plan);
    }
}

/// A finding is lost if the loader rejects its schedule.
#[test]
#[ignore = "run by .ci/long fuzz"]
fn mutated_schedules_round_trip() {
    let design = Design::of("hdfs-ha");
    let fault_space =
        FaultSpace { also: Rare::ALL.to_vec(), ..design.with(&[]).fault_space(&design.vocabulary) };
    for (ordinal, first) in (0..).zip(generated_plans(&fault_space, 300)) {
        let mut generator = PlanGenerator::new(&fault_space, 11, ordinal);
        let (mut plan, mut all) = (first.clone(), Vec::new());
        for _ in 0..24 {
            let at = generator.at_or_before(SimDuration::from_secs(3));
            let moment = InjectionPoint { at, by: Group::Process("nn1".to_string()) };
            let next = match generator.below(8) {
                0 => [plan.clone(), generator.plan_at(&plan, &moment)].concat(),
                1 => [plan.clone(), generator.plan_against(&plan, &moment)].concat(),
                2 => generator.spliced(&plan, &first),
                3 => generator.retimed(&plan, SimDuration::ZERO),
                _ => generator.mutated(&plan, SimDuration::ZERO),
            };
            all.extend(next.iter().filter(|fault| !plan.contains(fault)).cloned());
            plan = next;
        }
        all.extend(generator.pick(&plan).weaker());
        all.iter_mut().enumerate().for_each(|(nth, fault)| fault.name = nth.to_string());
        let read = design.with(&[serialize::as_override(&all, &design.vocabulary).to_string()]);
        read.faults.iter().zip(&all).for_each(|(read, made)| assert_eq!(read, made));
    }
}

#[test]
fn saved_finding_preserves_overrides() {
    let design = Design::of("hdfs-ha");
    let sets = ["run.horizon=7m", "config.hdfs.dfs.ha.log-roll.period=5s", "workload.1.clients=3"];
    let sets = sets.map(str::to_string);
    let finding = Finding { property: "role/calm".to_string(), ..Finding::default() };
    let head = overlay(
        (&design.file, &design.file),
        &Override::all_written(&sets),
        &Disk,
        &design.vocabulary,
    )
    .expect("it can be read");
    let page = FindingFile {
        about: "",
        head: &head,
        has_injected_bugs: false,
        faults: &[],
        finding: &finding,
    };
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("finding.toml").display().to_string();
    std::fs::write(&file, serialize::finding_file(&page, &design.vocabulary))
        .expect("there is room");
    let stored = Design { file, ..Design::of("hdfs-ha") }.with(&[]);
    let set = design.with(&sets);
    assert_eq!((stored.run, &stored.settings), (set.run, &set.settings));
    assert_eq!(format!("{:?}", stored.loads), format!("{:?}", set.loads));
}

/// A fork of a warm run must match the run from a file for as long as the fork lasts. The fork ends
/// earlier if the design is merely degraded.
#[test]
fn warm_run_faults_match_file_faults() {
    assert_added_faults_match_file("zookeeper", 20);
}

/// The end of the set-up command must not count as the last heal, which would hide later failures
/// to recover.
#[test]
fn warm_run_faults_match_after_manual_start_up() {
    assert_added_faults_match_file("hdfs-ha-by-hand", 3);
}

fn assert_added_faults_match_file(design: &str, plans: u64) {
    let design = Design::of(design);
    let mut fault_free = design.with(&["run.jitter=0s".to_string()]);
    Arc::make_mut(&mut fault_free).faults.retain(Fault::is_setup);
    let fault_space =
        FaultSpace { also: Rare::ALL.to_vec(), ..fault_free.fault_space(&design.vocabulary) };
    let warm =
        Session::warm(fault_free.clone(), design.registry.clone(), 5).expect("it can be built");
    let (zero, watch) = (warm.now(), Watch::default());
    for plan in generated_plans(&fault_space, plans) {
        let mut branch = warm.clone();
        branch.add_faults(&[final_supervision()]);
        branch.add_faults(&plan);
        let result = branch.finish_checked();
        let all = [&fault_free.faults[..], &[final_supervision()], &plan].concat();
        let faults = serialize::as_override(&all, &design.vocabulary).to_string();
        let run = |more: &[String]| {
            let sets = [&["run.jitter=0s".to_string(), faults.clone()], more].concat();
            let whole = Session::open(design.with(&sets), design.registry.clone(), 5, watch);
            whole.expect("it can be built").finish()
        };
        let mut record = run(&[]);
        if result.ended_at < record.ended_at {
            let span = result.ended_at.since(zero).as_nanos();
            record = run(&[format!("run.horizon={span}ns")]);
        }
        let first = |found: &[Violation]| found.first().map(|violation| violation.property);
        assert_eq!(first(&result.violations), first(&record.violations), "{all:#?}");
        if result.violations.is_empty() {
            assert_eq!(result.history_digest, record.history_digest, "{all:#?}");
            assert_eq!(result.ended_at, record.ended_at);
        }
    }
}

/// Otherwise findings would not replay. Some forks add faults exactly when the shared schedule
/// injects or heals one, and others mutate the schedule.
#[test]
fn fork_from_shared_prefix_matches_standalone_run() {
    let design = Design::of("hdfs-ha");
    let fault_free = design.with(&["run.jitter=0s".to_string()]);
    let fault_space = fault_free.fault_space(&design.vocabulary);
    let mut warm = Session::warm(fault_free, design.registry.clone(), 5).expect("it can be built");
    warm.add_faults(&[final_supervision()]);
    let alone = |plan: &[Fault]| {
        let mut run = warm.clone();
        run.add_faults(plan);
        run.finish_checked()
    };
    let (mut shared, mut all) = (0, 0);
    for (nth, plan) in (0..).zip(generated_plans(&fault_space, 12)) {
        let mut generator = PlanGenerator::new(&fault_space, 6, nth);
        let transitions =
            alone(&plan).injuries.into_iter().filter_map(|injection| match injection.fate {
                InjectionOutcome::Struck { at, until, .. } => Some([Some(at), until]),
                InjectionOutcome::NeverStruck(_) => None,
            });
        let transitions = transitions.flatten().flatten().filter(|at| warm.now() < *at);
        let again = |(at, fault): (SimTime, &Fault)| {
            let when = When::at(at.since(warm.now()));
            [&plan[..], &[Fault { name: "again".into(), when, ..fault.clone() }]].concat()
        };
        let mut variants = Vec::from_iter(transitions.zip(plan.iter().cycle()).map(again));
        variants.extend((0..4).map(|_| generator.mutated(&plan, SimDuration::ZERO)));
        variants.extend([Vec::new(), plan.clone(), plan[..plan.len() - 1].to_vec()]);
        let mut prefix = SharedPrefix::new(warm.clone(), &plan);
        variants.sort_by_cached_key(|variant| prefix.diverges_at(variant));
        for variant in &variants {
            let fork = prefix.fork(variant);
            shared += fork.events() - warm.events();
            let [forked, alone] = [fork.finish_checked(), alone(variant)]
                .map(|run| (run.history_digest, run.events, run.ended_at, run.injuries));
            assert_eq!(forked, alone, "{variant:#?}");
            all += alone.1 - warm.events();
        }
    }
    assert!(all < 20 * shared, "only {shared} of {all} events were shared");
}

/// Fuzzing scenarios use patched profiles, while other scenarios keep the released behaviour.
#[test]
fn known_upstream_bugs_can_be_patched() {
    let patches = |design: &Design, sets: &[String]| {
        Vec::from_iter(
            design.vocabulary.patched(&design.with(sets)).iter().map(Override::to_string),
        )
    };
    let zookeeper = Design::of("zookeeper");
    assert_eq!(patches(&zookeeper, &[]), [""; 0]);
    let released = ["config.zookeeper.profile=zookeeper-3.8".to_string()];
    let without = patches(&zookeeper, &released);
    assert_eq!(without, ["config.zookeeper.profile=zookeeper-3.9"], "and nothing of HDFS");
    let sets: Vec<String> = released.into_iter().chain(without).collect();
    assert_eq!(patches(&zookeeper, &sets), [""; 0]);
    let upgrading = ["override.zk2.profile=zookeeper-3.8".to_string()];
    assert_eq!(patches(&zookeeper, &upgrading), ["override.zk2.profile=zookeeper-3.9"]);

    let file = format!("{}/scenarios/cases/at-rest.toml", env!("CARGO_MANIFEST_DIR"));
    let released = Design { file, ..Design::of("hdfs-ha") };
    let without = patches(&released, &[]);
    assert_eq!(without.len(), 6, "five Hadoop sections and zoo.cfg: {without:?}");
    assert_eq!(patches(&released, &without), [""; 0]);
}

/// The properties violated with the injected bug, over `seeds` seeds, by a schedule taken from its
/// report. Asserts that none is violated without it.
fn violations_with_bug(
    plan: &[String],
    (design, bug): (&str, &str),
    seeds: u64,
) -> Vec<&'static str> {
    let design = Design::of(design);
    let correct =
        design.with(&["run.jitter=0s".to_string(), format!("fault=[{}]", plan.join(","))]);
    let buggy = Arc::new(Scenario { injected_bugs: vec![bug.to_string()], ..(*correct).clone() });
    let broken = |scenario: &Arc<Scenario>| -> Vec<&'static str> {
        let run = |seed| {
            let session =
                Session::open(scenario.clone(), design.registry.clone(), seed, Watch::default());
            session.expect("it can be built").finish().violations
        };
        (0..seeds).flat_map(run).map(|violation| violation.property).collect()
    };
    assert_eq!(broken(&correct), [""; 0], "without {bug}");
    broken(&buggy)
}

/// A fault that drops `QJournalProtocol` calls of one kind.
fn lost(message: &str, when: &str, (nth, more): (u32, u32)) -> String {
    let which = format!("message=\"QJournalProtocol.{message}\",nth={nth},more={more}");
    format!("{{kind=\"message-lost\",target=\"everything\",give_up=\"30s\",{which},{when}}}")
}

#[test]
fn journalnode_rejects_edits_after_missed_roll() {
    let broken = |more| {
        let plan = [lost("finalizeLogSegment", "at=\"1s\"", (1, more))];
        violations_with_bug(&plan, ("hdfs-ha-busy", "HDFS-3797"), 1)
    };
    assert!(broken(1).contains(&"model/qjm-batch-in-its-segment"));
    assert!(broken(0).is_empty(), "it hears of the next segment");
}

#[test]
fn late_journalnode_closes_segment_before_recovery() {
    let plan = [
        lost("journal", "at=\"6s\"", (1, 0)),
        "{kind=\"kill\",target=\"active-namenode\",at=\"12s\",for=\"20s\"}".to_string(),
        lost("newEpoch", "at=\"12s\"", (1, 1)),
    ];
    let broken = violations_with_bug(&plan, ("hdfs-ha-busy", "HDFS-3914"), 4);
    assert!(broken.contains(&"model/qjm-replaces-no-open-file"), "{broken:?}");
}

#[test]
fn recovery_may_discard_minority_segment() {
    let rolled = "on={mark=\"qjm/start-segment:sent\"}";
    let plan = [
        lost("journal", rolled, (2, 0)),
        lost("journal", rolled, (3, 0)),
        lost("prepareRecovery", "at=\"1s\"", (1, 0)),
        "{kind=\"supervise\",target=\"everything\",at=\"1s\",until=\"never\"}".to_string(),
    ];
    let broken = violations_with_bug(&plan, ("hdfs-ha-busy", "HDFS-3799"), 4);
    assert!(broken.contains(&"model/qjm-recovery-meets-no-assertion"), "{broken:?}");
}

#[test]
fn blackout_straggler_returns_last() {
    let design = Design::of("zookeeper");
    let fault_space = design.with(&[]).fault_space(&design.vocabulary);
    let step =
        InjectionPoint { at: SimDuration::from_secs(5), by: Group::Process("zk1".to_string()) };
    let plans =
        (0..400).map(|nth| PlanGenerator::new(&fault_space, 7, nth).plan_against(&[], &step));
    let plans: Vec<Vec<Fault>> = plans.filter(|plan| plan[0].name == "straggler 1").collect();
    assert!((70..130).contains(&plans.len()), "{} of 400", plans.len());
    for plan in plans {
        // A straggler that was only killed would return before the others have booted.
        assert_eq!([&plan[0].kind, &plan[1].kind], [&Kind::PowerLoss; 2]);
        assert_ne!(plan[1].target.of, Group::Everything, "clients are needed for the audit");
        let ends = (&plan[0].until, &plan[1].until);
        assert!(matches!(ends, (End::After(late), End::After(soon)) if soon < late), "{plan:?}");
    }
}

/// Minimised faults may have no delay for retiming to scale.
#[test]
fn immediate_faults_can_be_retimed() {
    let design = Design::of("hdfs-ha");
    for when in ["at = '0s'", "on = { over = 'others' }", "on = { mark = 'nn/flushed' }"] {
        let set = format!("fault=[{{ kind = 'kill', target = 'nn1', {when}, until = 'never' }}]");
        let scenario = design.with(&[set]);
        let fault_space = scenario.fault_space(&design.vocabulary);
        let mut generator = PlanGenerator::new(&fault_space, 0, 0);
        let moved = (0..64).flat_map(|_| generator.retimed(&scenario.faults, SimDuration::ZERO));
        let moments =
            BTreeSet::from_iter(moved.map(|fault| fault.when.window.since + fault.when.after));
        assert!(16 < moments.len(), "{when}");
    }
}
