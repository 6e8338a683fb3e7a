//! Tests the programs in `examples/`.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use hadr_campaign::pool::Panicked;
use hadr_core::engine::time::Monotonic;
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag};
use hadr_core::model::{RoleSpec, System};
use hadr_measure::Rto;
use hadr_oracle::Verdict;
use hadr_runner::{Record, Session, Watch};
use hadr_scenario::{Document, Scenario, Vocabulary, load};

use crate::cases::Disk;
use crate::test_support::Case;

#[expect(dead_code, reason = "its main prints")]
#[path = "../../examples/flow_resumes.rs"]
mod flow_resumes;
#[expect(dead_code, reason = "its main prints")]
#[path = "../../examples/fork_at_a_mark.rs"]
mod fork_at_a_mark;
#[expect(dead_code, reason = "its main prints")]
#[path = "../../examples/gate_found_open.rs"]
mod gate_found_open;
#[expect(dead_code, reason = "its main prints")]
#[path = "../../examples/lock_on_the_path.rs"]
mod lock_on_the_path;
#[expect(dead_code, reason = "its main is the command line")]
#[path = "../../examples/my_controller/main.rs"]
pub(crate) mod my_controller;
#[expect(dead_code, reason = "its main is the command line")]
#[path = "../../examples/my_zkfc.rs"]
mod my_zkfc;
#[expect(dead_code, reason = "its main prints")]
#[path = "../../examples/power_cut.rs"]
mod power_cut;

fn ms(ns: SimDuration) -> u64 {
    ns.as_millis()
}

#[test]
fn critical_path_names_lock_and_holder() {
    let path = lock_on_the_path::run();
    let total: u64 = path.iter().map(|(_, span)| span.as_nanos()).sum();
    assert_eq!(total / 1_000_000_000, 2, "the reader waited for the scan: {path:?}");
    let waited = path.iter().find(|(label, _)| label.contains("for the store lock"));
    assert!(waited.is_some_and(|(label, _)| label.starts_with("waited 1.9 s")), "{path:?}");
    let scan = path.iter().find(|(label, _)| label == "store worked");
    assert_eq!(scan.map(|(_, span)| ms(*span)), Some(2_000), "{path:?}");
}

#[test]
fn back_off_after_gate_opens_counts_as_client_retry() {
    let (phases, wait) = gate_found_open::run();
    let spans: Vec<_> = phases.iter().map(|(name, span)| (*name, ms(*span))).collect();
    assert_eq!(spans[0], ("start-up", 5_000));
    assert_eq!((spans.len(), spans[1].0, spans[1].1 / 10), (2, "client retry", 200));
    assert_eq!(wait, "client back-off");
}

#[test]
fn example_forks_replay_from_lineage() {
    let [straight, one, two, again] = fork_at_a_mark::run();
    assert!(straight != one && one != two && straight != two);
    assert_eq!(one, again);
}

#[test]
fn acknowledged_write_survives_power_cut() {
    use power_cut::{Outcome, SYNCED, WRITTEN, run};
    assert_eq!(run(1, None), Outcome { acked: true, lines_found: 1 });
    assert_eq!(run(1, Some(SYNCED)), Outcome { acked: false, lines_found: 1 });
    let unsynced: Vec<_> = (0..32).map(|seed| run(seed, Some(WRITTEN))).collect();
    assert!(unsynced.iter().all(|outcome| !outcome.acked));
    // The kernel may have written it back, or not: both happen.
    let kept = unsynced.iter().filter(|outcome| outcome.lines_found == 1).count();
    assert!((4..=28).contains(&kept), "{kept} of 32");
}

#[test]
fn flow_resumes_after_partition() {
    let events = flow_resumes::run();
    let names: Vec<_> = events.iter().map(|(_, name)| *name).collect();
    assert_eq!(names, ["stalled", "resumed", "done"]);
    let times: Vec<_> = events.iter().map(|(at, _)| at.as_nanos() / 1_000_000).collect();
    assert_eq!(times, [5_000, 12_000, 17_000]);
}

/// Runs the lease controller's scenario with overrides and injected bugs.
fn leased(seed: u64, sets: &[&str], bugs: &[&str]) -> Record {
    let registry = Arc::new(hadr_integrations::registry().with(my_controller::MINE));
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/my_controller/scenario.toml");
    let sets: Vec<String> = sets.iter().map(ToString::to_string).collect();
    let loaded = load(path, &sets, &Disk, &Vocabulary::of(&registry)).expect("it is right");
    let Document::Scenario(scenario) = loaded.document else { panic!("it has a topology") };
    let bugs = bugs.iter().map(ToString::to_string).collect();
    let scenario = Arc::new(Scenario { injected_bugs: bugs, ..*scenario });
    Session::open(scenario, registry, seed, Watch::default()).expect("it can be built").finish()
}

#[test]
fn fuzz_api_finds_only_injected_bug() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/fuzz/zookeeper.toml");
    let fuzz = hadr::fuzz::Fuzz::of(path).with(my_controller::MINE);
    let fuzz = fuzz.findings_in(folder.path()).runs(128);
    assert_eq!(fuzz.check(), Ok(()));
    let found = fuzz.inject_bug("ZOOKEEPER-335").check().expect_err("an epoch twice");
    let hadr::fuzz::Finding::Broken { file, .. } = found else { panic!("{found}") };
    let stored = String::from_utf8(std::fs::read(file).expect("it is written"));
    let faults = stored.expect("a scenario is text").matches("[[fault]]").count();
    assert!((2..=4).contains(&faults), "{faults}"); // The count includes the supervisor.
}

/// Regression test: in run 261, a grant that a partition delayed beyond the lease produced two
/// holders.
#[test]
#[ignore = "run by .ci/long commands"]
fn rust_controller_passes_fuzzing() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/my_controller/scenario.toml");
    let fuzz = hadr::fuzz::Fuzz::of(path).with(my_controller::MINE).runs(300);
    assert_eq!(fuzz.check(), Ok(()));
}

/// The injected bug shows when the fuzzer drops the reply to creating the lock, which leaves the
/// lock unclaimed.
#[test]
#[ignore = "run by .ci/long fuzz"]
fn fuzzing_finds_bug_in_custom_zkfc() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/my_zkfc.toml");
    let fuzz =
        hadr::fuzz::Fuzz::of(path).with(my_zkfc::MINE).findings_in(folder.path()).base_seed(0);
    assert_eq!(fuzz.clone().runs(128).check(), Ok(()));
    let found = fuzz.inject_bug("not-my-lock").runs(128).check().expect_err("nobody is active");
    let hadr::fuzz::Finding::Broken { property, .. } = found else { panic!("{found}") };
    assert_eq!(property, "service/returns-after-heal");
}

/// `server.py` acknowledges a write before it is stored.
#[test]
#[ignore = "run by .ci/long commands"]
fn fuzzing_finds_bug_in_python_controller() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/my_controller/python.toml");
    let fuzz = hadr::fuzz::Fuzz::of(path).with(my_controller::MINE).findings_in(folder.path());
    let found = fuzz.base_seed(4).runs(4).check().expect_err("it does not wait for the keeper");
    let hadr::fuzz::Finding::Broken { property, .. } = found else { panic!("{found}") };
    assert_eq!(property, "audit/acked-writes-survive");
}

/// Panics if a one-second timer takes two seconds or more.
#[derive(Clone)]
struct Punctual(Option<Monotonic>);

impl Process for Punctual {
    fn step(&mut self, _: Input, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let last = self.0.replace(now).unwrap_or(now);
        assert!(now.since(last) < SimDuration::from_secs(2), "it was kept waiting");
        ctx.arm(SimDuration::from_secs(1), Tag::new(0));
    }
}

#[test]
fn fuzzer_saves_reproducer_for_panic() {
    const PUNCTUAL: RoleSpec = RoleSpec {
        name: "punctual",
        build: |_, _| Ok(Box::new(Punctual(None))),
        ..my_controller::MINE.roles[0][0]
    };
    const SYSTEM: System =
        System { roles: &[my_controller::MINE.roles[0], &[PUNCTUAL]], ..my_controller::MINE };
    let folder = tempfile::tempdir().expect("a folder");
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/my_controller/scenario.toml");
    let fuzz = hadr::fuzz::Fuzz::of(path).with(SYSTEM).set("topology.roles.punctual=1");
    let fuzz = fuzz.findings_in(folder.path()).runs(128);
    let panic_message = |run: &dyn Fn()| {
        let cause = catch_unwind(AssertUnwindSafe(run)).expect_err("it panics");
        Panicked::of(0, cause.as_ref()).message
    };
    let search = panic_message(&|| drop(fuzz.check()));
    let file = search.strip_prefix("a run panicked: hadr replay ").expect(&search);
    let registry = Arc::new(hadr_integrations::registry().with(SYSTEM));
    let loaded = load(file, &[], &Disk, &Vocabulary::of(&registry)).expect("it is a scenario");
    let Document::Scenario(scenario) = loaded.document else { panic!("it has a topology") };
    let seed = scenario.finding.as_ref().expect("it is a finding").seed;
    let case = Case { scenario: Arc::new(*scenario), registry };
    assert_eq!(panic_message(&|| drop(case.run(seed))), "it was kept waiting");
}

#[test]
fn custom_controller_key_and_bug_take_effect() {
    for seed in 0..8 {
        let [normal, long] = ["6000", "12000"].map(|span| {
            let record = leased(seed, &[&format!("config.lease.lease.span.ms={span}")], &[]);
            assert_eq!(record.verdict(), Verdict::Passed, "seed {seed}");
            let service = &record.services[0];
            let names: Vec<_> = service.phases.iter().map(|phase| phase.name.as_str()).collect();
            assert_eq!(names, ["lease expiry", "client retry"], "seed {seed}");
            let sum = service.phases.iter().fold(SimDuration::ZERO, |sum, phase| sum + phase.span);
            assert_eq!(service.measure.rto, Rto::Lasted(sum), "phases sum to the RTO");
            ms(service.phases[0].span)
        });
        // The last renewal was at most a third of the lease duration before the fault.
        assert!((4_000..8_100).contains(&normal), "{normal}");
        assert!((8_000..16_100).contains(&long) && normal + 3_900 < long, "{normal} {long}");

        let buggy = leased(seed, &[], &["no-fencing"]);
        let mut found = buggy.violations.iter().map(|violation| violation.property);
        assert!(found.any(|property| property == "log/fenced-copy"), "seed {seed}");
    }
}
