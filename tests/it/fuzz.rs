//! Fuzz: a search is the same on any number of threads, and what it stores can be read and judged
//! again.
//!
//! Here: small searches over the scenarios of `scenarios/fuzz`.
//! Never here: which plants are found how soon (docs/reference/injected-bugs.md).
//! Modelled on: TigerBeetle's canary, a fuzzer that must fail.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroUsize;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use hadr::campaign::finding::Workbench;
use hadr::campaign::fuzz::{Found, Search, Searched};
use hadr::campaign::pool::Pool;
use hadr::engine::time::{SimDuration, SimTime};
use hadr::faults::draw::{Drawer, Moment, Palette, Rare, looked_after};
use hadr::faults::{End, Fate, Fault, Group, Kind, When};
use hadr::oracle::sometimes::HEALED;
use hadr::oracle::{Gap, Violation};
use hadr::runner::{Session, Trunk, Watch};
use hadr::scenario::model::Finding;
use hadr::scenario::overlay::overlay;
use hadr::scenario::written::Page;
use hadr::scenario::{Document, Scenario, Vocabulary, load, written};
use hadr::systems::Registry;

use crate::cases::Disk;
use crate::runs::Case;

struct Design {
    file: String,
    words: Vocabulary,
    registry: Arc<Registry>,
}

impl Design {
    fn of(name: &str) -> Design {
        let registry = Arc::new(Registry::builtin());
        let file = format!("{}/scenarios/fuzz/{name}.toml", env!("CARGO_MANIFEST_DIR"));
        Design { file, words: Vocabulary::of(&registry), registry }
    }

    fn with(&self, sets: &[String]) -> Arc<Scenario> {
        let loaded = load(&self.file, sets, &Disk, &self.words);
        let loaded = loaded.unwrap_or_else(|complaint| panic!("{complaint}"));
        let Document::Scenario(scenario) = loaded.document else { panic!("it has a topology") };
        Arc::new(*scenario)
    }

    fn search(&self, jobs: usize, runs: u64) -> Searched {
        self.search_planted("", jobs, runs)
    }

    /// With a historic bug, until something is found.
    fn search_planted(&self, plant: &str, jobs: usize, runs: u64) -> Searched {
        let pool = Pool::of(NonZeroUsize::new(jobs));
        self.search_in(&pool, plant, runs)
    }

    fn search_in(&self, pool: &Pool<'_>, plant: &str, runs: u64) -> Searched {
        let scenario = self.with(&["run.jitter=0s".to_string()]);
        let unplanted = scenario.clone();
        let honest = |seed| {
            let session = Session::warm(unplanted.clone(), self.registry.clone(), seed);
            session.expect("a committed scenario")
        };
        let plants = Some(plant.to_string()).filter(|plant| !plant.is_empty());
        let plants = plants.into_iter().collect();
        let scenario = Arc::new(Scenario { plants, ..(*scenario).clone() });
        let palette = scenario.palette(&self.words);
        let warm = |seed| {
            let session = Session::warm(scenario.clone(), self.registry.clone(), seed);
            session.expect("a committed scenario")
        };
        let search = Search {
            warm: &warm,
            honest: if plant.is_empty() { None } else { Some(&honest) },
            known: Vec::new(),
            palette: &palette,
            root: 3,
            runs,
            guided: true,
            first: !plant.is_empty(),
        };
        search.run(pool).expect("no run panics")
    }
}

/// Bugs that a search under this root finds in seconds: it must go on doing so.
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

/// A pair of statestoreds fails by itself now and then, and has no journal for this bug to be in.
#[test]
fn what_breaks_a_design_without_its_plant_is_not_laid_to_the_plant() {
    let design = Design::of("impala-pairs");
    assert!(!design.search(2, 128).found.is_empty());
    let planted = design.search_planted("IMPALA-14227", 2, 128);
    assert!(planted.found.is_empty() && 0 < planted.excused, "{planted:?}");
}

/// One database, and Metastores that elect no housekeeper.
#[test]
fn most_blows_find_somebody_and_no_climate_counts_as_one() {
    let searched = Design::of("hms").search(2, 64);
    let struck = |kind| -> u64 {
        searched.hits.iter().filter(|(hit, _)| hit.kind == kind).map(|(_, count)| count).sum()
    };
    assert!(searched.missed.get("kill") < Some(&struck("kill")), "{:?}", searched.missed);
    assert_eq!(struck("supervise"), 0);
}

#[test]
fn a_calm_run_comes_to_no_goal_and_every_drawn_climate_strikes() {
    let design = Design::of("zookeeper");
    let warm = Session::warm(design.with(&[]), design.registry.clone(), 0);
    let warm = warm.expect("a committed scenario");
    assert_eq!(warm.clone().judge().reached.goals().find(|goal| *goal != HEALED), None);
    let palette = warm.scenario().palette(&design.words);
    let climates = drawn(&palette, 40).flatten().filter(Fault::is_climate);
    let climates = BTreeMap::from_iter(climates.map(|fault| (fault.kind.name(), fault)));
    assert!(climates.keys().eq(&["delay", "disk-slow", "supervise"]), "{climates:?}");
    for (kind, climate) in climates {
        let mut run = warm.clone();
        run.add_faults(&[climate]);
        assert!(matches!(run.judge().injuries[0].fate, Fate::Struck { .. }), "{kind}");
    }
}

#[test]
fn a_run_of_a_search_outlasts_a_statement_that_hangs_and_is_audited() {
    let design = Design::of("impala");
    let stop = "fault=[{kind='stop',target='active-catalogd',at='1s',until='tolerated'}]";
    let warm = Session::warm(design.with(&[]), design.registry.clone(), 0);
    let mut run = warm.expect("a committed scenario");
    run.add_faults(&design.with(&[stop.to_string()]).faults);
    assert_eq!(run.judge().gaps, []);
}

#[test]
fn a_search_ends_at_the_same_finding_on_any_number_of_threads() {
    let design = Design::of("zookeeper");
    let [one, five] = [1, 5].map(|jobs| design.search_planted("ZOOKEEPER-1319", jobs, 512));
    assert!(!one.found.is_empty() && one.runs < 512);
    assert_eq!(one, five);
}

#[test]
fn planted_bugs_are_found_again() {
    let mut missed = Vec::new();
    for (name, plants) in FOUND_SOON {
        let design = Design::of(name);
        for plant in plants {
            let searched = design.search_planted(plant, 2, 512);
            match searched.found.first() {
                Some(found) => println!("{plant}: run {}, {}", found.run, found.violation.property),
                None => missed.push(*plant),
            }
        }
    }
    assert_eq!(missed, [""; 0], "not found in 512 runs");
}

#[test]
fn the_ensemble_for_searches_sends_a_whole_state_to_who_was_away_for_seconds() {
    let snaps = |more: &[&str]| {
        let sets =
            [&["fault=[{kind='kill',target='zk-follower',at='1s',for='8s'}]"], more].concat();
        let case = Case::load("../fuzz/zookeeper", &sets).expect("a committed scenario");
        let census = case.open(0, Watch { census: true, ..Watch::default() }).finish().census;
        census.iter().filter(|row| row.kind == "ZkQuorum.SNAP").map(|row| row.count).sum::<u64>()
    };
    assert!(snaps(&["sizes.zk-commit-log=0"]) < snaps(&[]));
}

fn drawn(palette: &Palette, count: u64) -> impl Iterator<Item = Vec<Fault>> {
    (0..count).map(move |nth| Drawer::new(palette, 11, nth).plan(&[], SimDuration::ZERO))
}

/// Or what stays away in them is given up before it is overdue.
#[test]
fn the_designs_that_ci_searches_can_be_watched_to_their_horizon() {
    for design in ["zookeeper", "hdfs-ha-busy"].map(Design::of) {
        let warm = Session::warm(design.with(&[]), design.registry.clone(), 0);
        let warm = warm.expect("a committed scenario");
        assert!(!warm.clone().goes_unasked() && warm.lasts(SimDuration::from_secs(1_500)));
    }
}

#[test]
fn the_rack_of_the_clients_is_also_lost_without_them_and_then_audited() {
    let design = Design::of("hdfs-ha");
    let warm = Session::warm(design.with(&[]), design.registry.clone(), 0);
    let warm = warm.expect("a committed scenario");
    let offered = warm.scenario().palette(&design.words).targets;
    let is_audited = ["rack:a", "servers@rack:a"].map(|target| {
        let set = format!("fault=[{{kind='power-loss',target='{target}',at='1s',for='1s'}}]");
        let (mut run, plan) = (warm.clone(), &design.with(&[set]).faults);
        assert!(offered.contains(&plan[0].target.of), "{offered:?}");
        run.add_faults(plan);
        let judged = run.judge();
        assert!(warm.roles_struck(&judged.injuries[0]).contains(&"journalnode"));
        !judged.gaps.iter().any(|gap| matches!(gap, Gap::AuditIncomplete { .. }))
    });
    assert_eq!(is_audited, [false, true]);
}

/// Beside a design that is said to be honest and has the bug, no step can be taken.
#[test]
fn shrinking_under_a_plant_keeps_the_honest_design_whole() {
    let design = Design::of("hdfs-ha-busy");
    let Found { seed, plan, violation, .. } =
        design.search_planted("HDFS-3891", 2, 512).found.remove(0);
    let warm = |plants: &str, sets: &[String]| {
        let scenario = design.with(&["run.jitter=0s".to_string(), format!("plants=[{plants}]")]);
        sets.is_empty().then(|| Session::warm(scenario, design.registry.clone(), seed).ok())?
    };
    let planted = |sets: &[String]| warm("'HDFS-3891'", sets);
    let bench = Workbench::new(&planted);
    let pool = Pool::of(None);
    let shrunk = |honest| bench.shrink(plan.clone(), violation.property, honest, &pool);
    let honest = |sets: &[String]| warm("", sets);
    let (honest, as_bad) = (Workbench::new(&honest), Workbench::new(&planted));
    assert_ne!(shrunk(Some(&honest)).expect("no trial panics").case.plan, plan);
    assert_eq!(shrunk(Some(&as_bad)).expect("no trial panics").case.plan, plan);
}

#[test]
fn a_smaller_design_leaves_its_daemons_where_they_are() {
    let design = Design::of("zookeeper");
    let placed = [
        "topology.site=[{name='dc',racks=['a','b']}]",
        "topology.roles.zookeeper={count=5,on=['rack:a','rack:b']}",
    ]
    .map(str::to_string);
    let whole = design.with(&placed);
    let mut sets = whole.smaller(&["zookeeper"].into());
    sets.retain(|set| set.starts_with("topology"));
    sets.retain(|set| {
        design.with(&[&placed, std::slice::from_ref(set)].concat()).is_placed_as(&whole)
    });
    assert_eq!(sets, [3, 4].map(|count| format!("topology.roles.zookeeper.count={count}")));
}

#[test]
fn a_search_does_not_depend_on_threads() {
    let design = Design::of("zookeeper");
    assert_eq!(design.search(1, 64), design.search(3, 64));
}

#[test]
fn who_stops_a_search_does_not_wait_for_a_whole_round() {
    let design = Design::of("zookeeper");
    let stop = AtomicBool::new(false);
    let progress = |_| stop.store(true, Ordering::Relaxed);
    let pool = Pool { jobs: NonZeroUsize::new(1), progress: &progress, stop: &stop };
    assert_eq!(design.search_in(&pool, "", 512), design.search(1, 16));
}

/// Three of all eight may be most of the city's five: a search took that for a loss to be borne.
#[test]
fn a_minority_is_one_of_each_quorum() {
    for (selector, of_each) in [("jn-minority", [2, 1]), ("jn-majority", [3, 2])] {
        let fault = format!(r#"fault=[{{kind="kill",target="{selector}",at="0s",until="never"}}]"#);
        let sets = [&fault, "run.warm_up=1s", "run.jitter=0s", "run.horizon=1s", "workload=[]"];
        let case = Case::load("../architectures/sites/metro-active-active-remote-warm", &sets);
        let case = case.expect("a scenario");
        for seed in 0..8 {
            let struck = case.run(seed).faults[0].target.clone();
            let (city, remote): (Vec<_>, Vec<_>) = struck.split(' ').partition(|jn| *jn <= "jn5");
            assert_eq!([city.len(), remote.len()], of_each, "{struck}");
        }
    }
}

/// The second cluster's NameNode is active too, and under some seeds became so later.
#[test]
fn of_two_clusters_the_first_is_struck() {
    let kill = |target| format!(r#"fault=[{{kind="kill",target="{target}",at="0s",for="1s"}}]"#);
    for (target, among) in
        [("active-namenode", ["nn1", "nn2"]), ("active-namenode@site:remote", ["nn3", "nn4"])]
    {
        let fault = kill(target);
        let sets = [&fault, "run.warm_up=10s", "run.jitter=0s", "run.horizon=1s", "workload=[]"];
        let case = Case::load("../architectures/sites/warm-standby", &sets).expect("a scenario");
        for seed in 0..8 {
            let struck = case.run(seed).faults[0].target.clone();
            assert!(among.contains(&&*struck), "{target} under seed {seed}: {struck}");
        }
    }
}

/// Its heartbeats alone are more events than a small design is given.
#[test]
fn a_design_of_data_centres_can_be_watched_to_its_horizon() {
    let design = Design::of("../architectures/sites/warm-standby");
    let calm = design.with(&["run.warm_up=1m".to_string(), "workload=[]".to_string()]);
    let warm = Session::warm(calm, design.registry.clone(), 0).expect("a committed scenario");
    assert!(warm.lasts(SimDuration::from_secs(1_500)));
}

#[test]
fn what_is_drawn_can_be_written_and_read() {
    let design = Design::of("hdfs-ha");
    let palette = Palette { also: Rare::ALL.to_vec(), ..design.with(&[]).palette(&design.words) };
    let stack = Design::of("impala").with(&[]).palette(&design.words);
    let lines = palette.typos.iter().chain(&stack.typos).flat_map(|typos| typos.lines.clone());
    let typos = lines.map(|(key, value)| {
        let (name, kind) = (format!("{key} {value}"), Kind::Typo { key, value });
        (name.clone(), Fault { name, kind, ..looked_after() })
    });
    for mut plan in drawn(&palette, 300).chain([BTreeMap::from_iter(typos).into_values().collect()])
    {
        plan.insert(0, looked_after());
        let set = format!("fault={}", written::list(&plan, &design.words));
        assert_eq!(design.with(&[set]).faults, plan);
    }
}

/// A plan that the loader refuses is a finding that is lost.
#[test]
fn so_can_whatever_a_search_makes_of_it() {
    let design = Design::of("hdfs-ha");
    let palette = Palette { also: Rare::ALL.to_vec(), ..design.with(&[]).palette(&design.words) };
    for (ordinal, first) in (0..).zip(drawn(&palette, 300)) {
        let mut draws = Drawer::new(&palette, 11, ordinal);
        let (mut plan, mut all) = (first.clone(), Vec::new());
        for _ in 0..24 {
            let at = draws.about(SimDuration::from_secs(3));
            let moment = Moment { at, by: Group::Process("nn1".to_string()) };
            let next = match draws.below(8) {
                0 => [plan.clone(), draws.plan_at(&plan, &moment)].concat(),
                1 => [plan.clone(), draws.plan_against(&plan, &moment)].concat(),
                2 => draws.spliced(&plan, &first),
                3 => draws.moved(&plan, SimDuration::ZERO),
                _ => draws.changed(&plan, SimDuration::ZERO),
            };
            all.extend(next.iter().filter(|fault| !plan.contains(fault)).cloned());
            plan = next;
        }
        all.extend(draws.pick(&plan).weaker());
        all.iter_mut().enumerate().for_each(|(nth, fault)| fault.name = nth.to_string());
        let read = design.with(&[format!("fault={}", written::list(&all, &design.words))]);
        read.faults.iter().zip(&all).for_each(|(read, made)| assert_eq!(read, made));
    }
}

#[test]
fn a_stored_finding_repeats_what_was_set_over_its_scenario() {
    let design = Design::of("hdfs-ha");
    let sets = ["run.horizon=7m", "config.hdfs.dfs.ha.log-roll.period=5s", "workload.1.clients=3"];
    let sets = sets.map(str::to_string);
    let finding = Finding { property: "role/calm".to_string(), ..Finding::default() };
    let head = overlay((&design.file, &design.file), &sets, &Disk).expect("it can be read");
    let page = Page { about: "", head: &head, is_planted: false, faults: &[], finding: &finding };
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("finding.toml").display().to_string();
    std::fs::write(&file, written::page(&page, &design.words)).expect("there is room");
    let stored = Design { file, ..Design::of("hdfs-ha") }.with(&[]);
    let set = design.with(&sets);
    assert_eq!((stored.run, &stored.settings), (set.run, &set.settings));
    assert_eq!(format!("{:?}", stored.loads), format!("{:?}", set.loads));
}

/// A branch of a warm run and the whole run from its file are one and the same, as far as the
/// branch goes: it does not wait for a design that only limps.
#[test]
fn faults_added_to_a_warm_run_do_what_they_do_in_a_file() {
    added_faults_do_what_they_do_in_a_file("zookeeper", 20);
}

/// Else the end of that command is taken for the last heal, and no service can stay away after it.
#[test]
fn so_they_do_where_an_operator_has_brought_the_design_up() {
    added_faults_do_what_they_do_in_a_file("hdfs-ha-by-hand", 3);
}

fn added_faults_do_what_they_do_in_a_file(design: &str, plans: u64) {
    let design = Design::of(design);
    let mut calm = design.with(&["run.jitter=0s".to_string()]);
    Arc::make_mut(&mut calm).faults.retain(Fault::brings_up);
    let palette = Palette { also: Rare::ALL.to_vec(), ..calm.palette(&design.words) };
    let warm = Session::warm(calm.clone(), design.registry.clone(), 5).expect("it can be built");
    let (zero, watch) = (warm.now(), Watch::default());
    for plan in drawn(&palette, plans) {
        let mut branch = warm.clone();
        branch.add_faults(&[looked_after()]);
        branch.add_faults(&plan);
        let judged = branch.judge();
        let all = [&calm.faults[..], &[looked_after()], &plan].concat();
        let faults = format!("fault={}", written::list(&all, &design.words));
        let run = |more: &[String]| {
            let sets = [&["run.jitter=0s".to_string(), faults.clone()], more].concat();
            let whole = Session::open(design.with(&sets), design.registry.clone(), 5, watch);
            whole.expect("it can be built").finish()
        };
        let mut record = run(&[]);
        if judged.ended_at < record.ended_at {
            let span = judged.ended_at.since(zero).as_nanos();
            record = run(&[format!("run.horizon={span}ns")]);
        }
        let first = |found: &[Violation]| found.first().map(|violation| violation.property);
        assert_eq!(first(&judged.violations), first(&record.violations), "{all:#?}");
        if judged.violations.is_empty() {
            assert_eq!(judged.history_digest, record.history_digest, "{all:#?}");
            assert_eq!(judged.ended_at, record.ended_at);
        }
    }
}

/// Else a search would find what no replay shows. Some futures add to the trunk's plan at the very
/// moments of its strikes and heals; others change it.
#[test]
fn a_future_that_parts_from_a_trunk_is_the_run_that_its_plan_makes_alone() {
    let design = Design::of("hdfs-ha");
    let calm = design.with(&["run.jitter=0s".to_string()]);
    let palette = calm.palette(&design.words);
    let mut warm = Session::warm(calm, design.registry.clone(), 5).expect("it can be built");
    warm.add_faults(&[looked_after()]);
    let alone = |plan: &[Fault]| {
        let mut run = warm.clone();
        run.add_faults(plan);
        run.judge()
    };
    let (mut shared, mut all) = (0, 0);
    for (nth, plan) in (0..).zip(drawn(&palette, 12)) {
        let mut draws = Drawer::new(&palette, 6, nth);
        let turns = alone(&plan).injuries.into_iter().filter_map(|injury| match injury.fate {
            Fate::Struck { at, until, .. } => Some([Some(at), until]),
            Fate::NeverStruck(_) => None,
        });
        let turns = turns.flatten().flatten().filter(|at| warm.now() < *at);
        let again = |(at, fault): (SimTime, &Fault)| {
            let when = When::at(at.since(warm.now()));
            [&plan[..], &[Fault { name: "again".into(), when, ..fault.clone() }]].concat()
        };
        let mut futures = Vec::from_iter(turns.zip(plan.iter().cycle()).map(again));
        futures.extend((0..4).map(|_| draws.changed(&plan, SimDuration::ZERO)));
        futures.extend([Vec::new(), plan.clone(), plan[..plan.len() - 1].to_vec()]);
        let mut trunk = Trunk::new(warm.clone(), &plan);
        futures.sort_by_cached_key(|future| trunk.parts_at(future));
        for future in &futures {
            let fork = trunk.fork(future);
            shared += fork.events() - warm.events();
            let [forked, alone] = [fork.judge(), alone(future)]
                .map(|run| (run.history_digest, run.events, run.ended_at, run.injuries));
            assert_eq!(forked, alone, "{future:#?}");
            all += alone.1 - warm.events();
        }
    }
    assert!(all < 20 * shared, "only {shared} of {all} events were shared");
}

/// What is searched for news goes without the known faults; what is run as released does not.
#[test]
fn the_known_faults_of_a_release_can_be_left_out() {
    let mended = |design: &Design, sets: &[String]| design.words.mended(&design.with(sets));
    let zookeeper = Design::of("zookeeper");
    assert_eq!(mended(&zookeeper, &[]), [""; 0]);
    let released = ["config.zookeeper.profile=zookeeper-3.8".to_string()];
    let without = mended(&zookeeper, &released);
    assert_eq!(without, ["config.zookeeper.profile=\"zookeeper-3.9\""], "and nothing of HDFS");
    let sets: Vec<String> = released.into_iter().chain(without).collect();
    assert_eq!(mended(&zookeeper, &sets), [""; 0]);
    let upgrading = ["override.zk2.profile=zookeeper-3.8".to_string()];
    assert_eq!(mended(&zookeeper, &upgrading), ["override.zk2.profile=\"zookeeper-3.9\""]);

    let file = format!("{}/scenarios/cases/at-rest.toml", env!("CARGO_MANIFEST_DIR"));
    let released = Design { file, ..Design::of("hdfs-ha") };
    let without = mended(&released, &[]);
    assert_eq!(without.len(), 3, "core-site.xml, hdfs-site.xml and zoo.cfg: {without:?}");
    assert_eq!(mended(&released, &without), [""; 0]);
}

/// The properties that break under a plan that was written from a bug's report, with one of so
/// many seeds. Without the plant none does.
fn broken_by(plan: &[String], (design, plant): (&str, &str), seeds: u64) -> Vec<&'static str> {
    let design = Design::of(design);
    let honest = design.with(&["run.jitter=0s".to_string(), format!("fault=[{}]", plan.join(","))]);
    let planted = Arc::new(Scenario { plants: vec![plant.to_string()], ..(*honest).clone() });
    let broken = |scenario: &Arc<Scenario>| -> Vec<&'static str> {
        let run = |seed| {
            let session =
                Session::open(scenario.clone(), design.registry.clone(), seed, Watch::default());
            session.expect("it can be built").finish().violations
        };
        (0..seeds).flat_map(run).map(|violation| violation.property).collect()
    };
    assert_eq!(broken(&honest), [""; 0], "without {plant}");
    broken(&planted)
}

/// Of the quorum journal's calls of a kind, from a moment on.
fn lost(message: &str, when: &str, (nth, more): (u32, u32)) -> String {
    let which = format!("message=\"QJournalProtocol.{message}\",nth={nth},more={more}");
    format!("{{kind=\"message-lost\",target=\"everything\",give_up=\"30s\",{which},{when}}}")
}

#[test]
fn a_journal_that_misses_a_whole_roll_takes_nothing_into_the_old_segment() {
    let broken = |more| {
        let plan = [lost("finalizeLogSegment", "at=\"1s\"", (1, more))];
        broken_by(&plan, ("hdfs-ha-busy", "HDFS-3797"), 1)
    };
    assert!(broken(1).contains(&"model/qjm-batch-in-its-segment"));
    assert!(broken(0).is_empty(), "it hears of the next segment");
}

#[test]
fn a_journal_that_is_late_for_a_recovery_closes_its_file_first() {
    let plan = [
        lost("journal", "at=\"6s\"", (1, 0)),
        "{kind=\"kill\",target=\"active-namenode\",at=\"12s\",for=\"20s\"}".to_string(),
        lost("newEpoch", "at=\"12s\"", (1, 1)),
    ];
    let broken = broken_by(&plan, ("hdfs-ha-busy", "HDFS-3914"), 4);
    assert!(broken.contains(&"model/qjm-replaces-no-open-file"), "{broken:?}");
}

#[test]
fn a_segment_that_one_journal_has_may_vanish_in_a_recovery() {
    let rolled = "on={mark=\"qjm/start-segment:sent\"}";
    let plan = [
        lost("journal", rolled, (2, 0)),
        lost("journal", rolled, (3, 0)),
        lost("prepareRecovery", "at=\"1s\"", (1, 0)),
        "{kind=\"supervise\",target=\"everything\",at=\"1s\",until=\"never\"}".to_string(),
    ];
    let broken = broken_by(&plan, ("hdfs-ha-busy", "HDFS-3799"), 4);
    assert!(broken.contains(&"model/qjm-recovery-meets-no-assertion"), "{broken:?}");
}

#[test]
fn a_blackout_at_a_step_has_a_straggler_who_comes_back_last() {
    let design = Design::of("zookeeper");
    let palette = design.with(&[]).palette(&design.words);
    let step = Moment { at: SimDuration::from_secs(5), by: Group::Process("zk1".to_string()) };
    let plans = (0..400).map(|nth| Drawer::new(&palette, 7, nth).plan_against(&[], &step));
    let plans: Vec<Vec<Fault>> = plans.filter(|plan| plan[0].name == "straggler 1").collect();
    assert!((70..130).contains(&plans.len()), "{} of 400", plans.len());
    for plan in plans {
        // One that is only killed would be back before the others have booted.
        assert_eq!([&plan[0].kind, &plan[1].kind], [&Kind::PowerLoss; 2]);
        assert_ne!(plan[1].target.of, Group::Everything, "clients are needed for the audit");
        let ends = (&plan[0].until, &plan[1].until);
        assert!(matches!(ends, (End::After(late), End::After(soon)) if soon < late), "{plan:?}");
    }
}

/// As shrinking leaves it: with no span that a pace could stretch.
#[test]
fn a_fault_that_strikes_at_once_has_other_moments_too() {
    let design = Design::of("hdfs-ha");
    for when in ["at = '0s'", "on = { over = 'others' }", "on = { mark = 'nn/flushed' }"] {
        let set = format!("fault=[{{ kind = 'kill', target = 'nn1', {when}, until = 'never' }}]");
        let scenario = design.with(&[set]);
        let palette = scenario.palette(&design.words);
        let mut draws = Drawer::new(&palette, 0, 0);
        let moved = (0..64).flat_map(|_| draws.moved(&scenario.faults, SimDuration::ZERO));
        let moments = BTreeSet::from_iter(moved.map(|one| one.when.window.since + one.when.after));
        assert!(16 < moments.len(), "{when}");
    }
}
