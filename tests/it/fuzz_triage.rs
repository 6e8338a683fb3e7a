//! Tests how the fuzzer judges long runs, tells causes apart and applies accepted findings.

use std::collections::BTreeSet;
use std::sync::Arc;

use hadr::fuzz::{Finding, Fuzz};
use hadr_core::engine::{Ctx, Input, Monotonic, Process, SimDuration, Tag};
use hadr_core::model::{RoleSpec, System};
use hadr_faults::draw::{InjectionPoint, PlanGenerator, final_supervision};
use hadr_faults::{Group, InjectionOutcome};
use hadr_runner::Session;
use hadr_scenario::{Document, Vocabulary, load};
use serde_json::Value;

use crate::cases::Disk;
use crate::cli::{Folder, outcome};
use crate::gates::{ENSEMBLE, WRITER};
use crate::test_support::Case;

/// Violates one invariant for two reasons: a restart, and a late timer.
#[derive(Clone)]
struct Fragile(Option<Monotonic>);

impl Process for Fragile {
    fn step(&mut self, _: Input, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        let is_late = SimDuration::from_secs(2) < now.since(self.0.replace(now).unwrap_or(now));
        ctx.invariant("model/undisturbed", ctx.starts() == 1 && !is_late);
        ctx.arm(SimDuration::from_secs(1), Tag::new(0));
    }
}

/// Loops with this period between its first and second restart.
#[derive(Clone)]
struct Spinner(SimDuration);

impl Process for Spinner {
    fn step(&mut self, _: Input, ctx: &mut Ctx<'_>) {
        if ctx.starts() == 2 {
            ctx.arm(self.0, Tag::new(0));
        }
    }
}

const FRAGILE: RoleSpec = RoleSpec {
    name: "fragile",
    short: "p",
    beside: None,
    family: "zookeeper",
    client: None,
    grouped: false,
    meaning: "a test process",
    build: |_, _| Ok(Box::new(Fragile(None))),
};

const SYSTEM: System = System {
    name: "test",
    model_version: 1,
    roles: &[&[
        FRAGILE,
        RoleSpec {
            name: "spinner",
            build: |_, _| Ok(Box::new(Spinner(SimDuration::from_micros(100)))),
            ..FRAGILE
        },
        RoleSpec {
            name: "stalled",
            build: |_, _| Ok(Box::new(Spinner(SimDuration::ZERO))),
            ..FRAGILE
        },
    ]],
    interfaces: &[],
    sections: &[],
    services: &[],
    rests_on: &[],
    sizes: &[],
    marks: &[],
    notes: &[],
    milestones: &[],
    waits: &[],
    selectors: &[],
    commands: &[],
    plants: &[],
    companions: |_| Vec::new(),
    inspected: &[],
    command_ends: &[],
    same_files: &[],
    parts: &[],
};

fn custom_case(text: &str) -> Case {
    let (folder, registry) = (Folder::new(), Arc::new(hadr_integrations::registry().with(SYSTEM)));
    let loaded = load(&folder.file("a.toml", text), &[], &Disk, &Vocabulary::of(&registry));
    let Document::Scenario(scenario) = loaded.unwrap().document else { panic!("not a scenario") };
    Case { scenario: Arc::new(*scenario), registry }
}

#[test]
fn livelock_is_a_violation_but_a_burst_during_faults_is_not() {
    let livelock = &["model/no-livelock"][..];
    for (role, kills, expected) in
        [("spinner", &[1][..], livelock), ("stalled", &[1], livelock), ("spinner", &[1, 45], &[])]
    {
        let design = format!("topology.roles.{role} = 1\nrun = {{ jitter='0s', stability='1m' }}");
        let kill = |at| format!("\n[[fault]]\nkind='kill'\ntarget='{role}'\nat='{at}s'\nfor='1s'");
        let faults: String = kills.iter().map(kill).collect();
        let saved = custom_case(&format!(
            "{design}{faults}\n[finding]\nproperty='model/no-livelock'\nseed=0"
        ));
        let Case { scenario, registry } = custom_case(&design);
        let mut run = Session::warm(scenario, registry, 0).unwrap();
        run.add_faults(&saved.scenario.faults);
        let run = run.finish_checked();
        assert!(300_000 < run.events && run.given_up != expected.is_empty(), "{role} {kills:?}");
        for violations in [run.violations, saved.run(0).violations] {
            assert_eq!(Vec::from_iter(violations.iter().map(|found| found.property)), expected);
        }
    }
}

#[test]
fn accepted_failure_does_not_hide_another_of_its_property() {
    let folder = Folder::new();
    let design = folder.file("a.toml", "topology.roles.fragile = 2");
    let entry = |need: &&str| {
        format!(
            "[[accepted]]\nproperty = 'model/undisturbed'\nneeds = ['{need}']\nreason = 'known'\n\
             symptom = 'fragile violated this invariant of its model'\n"
        )
    };
    let found = |needs: &[&str], seed| {
        let file = folder.file("accepted.toml", &needs.iter().map(entry).collect::<String>());
        let fuzz = Fuzz::of(&design).with(SYSTEM).accepted(&file).base_seed(seed).runs(64);
        let result = fuzz.findings_in(folder.path("out")).check();
        assert!(!matches!(result, Err(Finding::BadInput(_))), "{result:?}");
        let Err(Finding::Broken { file, .. }) = result else { return String::new() };
        String::from_utf8(std::fs::read(file).unwrap()).unwrap()
    };
    let (crash, pause) = ("crash of fragile", "partition, pause or delay");
    for seed in 0..3 {
        let paused = found(&[crash], seed);
        assert!(paused.contains("kind = \"stop\"") && !paused.contains("\"kill\""), "{paused}");
        let crashed = found(&[pause], seed);
        assert!(crashed.contains("\"kill\"") || crashed.contains("\"restart\""), "{crashed}");
        assert_eq!(found(&[crash, pause], seed), "");
    }
}

/// Runs `hadr fuzz` on the folder's `a.toml`.
fn fuzz(folder: &Folder, more: &[&str]) -> (String, String, i32) {
    let [design, out] = ["a.toml", "out"].map(|name| folder.path(name).display().to_string());
    outcome(&[&["fuzz", &design, "--out", &out], more].concat())
}

#[test]
fn one_aborted_run_makes_the_campaign_inconclusive() {
    let folder = Folder::new();
    folder.file("a.toml", &format!("{ENSEMBLE}{WRITER}"));
    let (json, _, status) = fuzz(&folder, &["--runs=16", "--max-events=1500", "--format=json"]);
    let json: Value = serde_json::from_str(&json).unwrap();
    assert!(status == 3 && (1..16).contains(&json["given_up"].as_u64().unwrap()), "{json}");
    assert!(json["inconclusive"].as_str().unwrap().contains("event limit"));
}

/// Two servers cannot tolerate the permanent loss of one.
#[test]
fn accepted_findings_apply_to_other_seeds_and_shards() {
    let folder = Folder::new();
    let pair = ENSEMBLE.replace("zookeeper = 3", "zookeeper = 2");
    folder.file("a.toml", &format!("{pair}{}", WRITER.replace("1/s", "1/5s")));
    let [file, junit, sarif, out] = ["out/accepted.toml", "junit", "sarif", "out"]
        .map(|name| folder.path(name).display().to_string());
    let reason = "a \"third\" <server>\nis on order";
    assert_eq!(
        fuzz(&folder, &["--runs=32", "--keep-going", "--accepted", &file, "--accept", reason]).2,
        1
    );
    let entries = folder.read(&file);
    assert_eq!(entries.matches("[\"permanent loss of zookeeper\"]").count(), 1, "{entries}");
    assert_eq!(outcome(&["replay", &out]).2, 1, "the file is not read as a scenario");

    let search = ["--runs=32", "--batch-size=16", "--seed=7", "--accepted", &file];
    let (text, _, status) = fuzz(&folder, &search);
    assert!(status == 0 && text.contains("reason: a \"third\" <server> is on order"), "{text}");
    let shards = ["--shard=1/2", "--shard=2/2"]
        .map(|shard| fuzz(&folder, &[&search[..], &[shard]].concat()).0);
    let merge = ["merge", shards[0].trim(), shards[1].trim(), "--out", &out];
    assert_eq!(outcome(&merge).0, text);
    let (json, ..) =
        outcome(&[&merge[..], &["--format=json", "--junit", &junit, "--sarif", &sarif]].concat());
    let [json, sarif] = [json, folder.read("sarif")].map(|text| text.parse::<Value>().unwrap());
    assert_eq!(json["accepted"][0]["reason"], reason);
    let result = &sarif["runs"][0]["results"][0];
    assert_eq!(result["suppressions"][0]["status"], "accepted");
    let junit = folder.read("junit");
    assert!(junit.contains("<skipped message=\"accepted in ") && !junit.contains("<failure"));
}

#[test]
fn invalid_accepted_findings_are_refused_with_their_line() {
    let folder = Folder::new();
    folder.file("a.toml", ENSEMBLE);
    for (entry, error) in [
        ("property = 'log/complete'\nsymptom = 'a'", ":1: missing field `reason`"),
        ("property = 'log/complete'\nsymptom = 'a'\nreason = ' '", ":4: `reason` is empty"),
        ("property = 'log/complete'\nreason = 'a'", ":2: this entry would hide"),
        ("property = '*'\nsymptom = 'a'\nreason = 'a'", ":2: unknown property"),
        ("need = []", ":2: unknown field `need`"),
    ] {
        let file = folder.file("accepted.toml", &format!("[[accepted]]\n{entry}"));
        let (_, stderr, status) = fuzz(&folder, &["--accepted", &file, "--accept", "new"]);
        assert!(status == 2 && stderr.contains(&format!("{file}{error}")), "{stderr}");
        assert!(folder.read(&file).ends_with(entry));
    }
}

#[test]
#[ignore = "run by .ci/long fuzz"]
fn accepted_upstream_bugs_do_not_hide_an_injected_bug() {
    let folder = Folder::new();
    let release = "config.zookeeper.profile = 'zookeeper-3.8'";
    folder.file("a.toml", &format!("include = 'builtin/fuzz/zookeeper.toml'\n{release}"));
    let file = folder.file("ok.toml", "[[accepted]]\nproperty='*'\nupstream_bug=true\nreason='a'");
    let (text, _, status) = fuzz(&folder, &["--runs=32", "--accepted", &file]);
    assert!(status == 0 && text.contains("\naccepted in "), "{text}");
    let bugs = ["--inject-bug=ZOOKEEPER-1208", "--inject-bug=ZOOKEEPER-1154"];
    let (text, _, status) =
        fuzz(&folder, &[&["--runs=16", "--accepted", &file], &bugs[..]].concat());
    assert!(status == 1 && text.contains("injected_bugs = [\"ZOOKEEPER-1208\"]"), "{text}");
}

#[test]
fn interruptions_hit_successive_recoveries_at_different_writes() {
    let Case { scenario, registry } = Case::load("../fuzz/zookeeper", &[]).unwrap();
    let space = scenario.fault_space(&Vocabulary::of(&registry));
    let warm = Session::warm(scenario, registry, 0).unwrap();
    let step = InjectionPoint { at: SimDuration::from_secs(1), by: Group::Process("zk1".into()) };
    let mut writes = BTreeSet::new();
    for ordinal in 0..48 {
        let plan = PlanGenerator::new(&space, 0, ordinal).interruption(&[], &step);
        let mut run = warm.clone();
        run.add_faults(&[&[final_supervision()], &plan[..]].concat());
        let run = run.finish_checked();
        let crashes = Vec::from_iter(run.outcomes_of(&plan).filter_map(|(injection, fault)| {
            let InjectionOutcome::Struck { at, until, .. } = injection.fate else { return None };
            Some((at, until?, fault.when.trigger.count()))
        }));
        let recoveries = crashes.windows(2).filter(|pair| pair[0].1 < pair[1].0);
        writes.extend(recoveries.map(|pair| pair[1].2 - pair[0].2));
    }
    assert!(writes.is_superset(&[1, 2, 3, 4].into()), "{writes:?}");
}
