//! Sparse mode: agreement with exact runs, and reproduction of its results.

use std::sync::Arc;

use hadr::Compare;
use hadr::compare::{Comparison, Mode};
use hadr_measure::agreement::{Count, fisher, smirnov};
use hadr_runner::warm::WarmUps;
use hadr_runner::{Record, Watch};
use serde_json::Value;

use crate::cases::scenarios;
use crate::choices::Choices;
use crate::cli::Folder;
use crate::test_support::Case;

const SHORT_WARM_UP: &str = "run.warm_up=3m";

/// A warm-up of ten minutes makes quiet mode the default.
const DESIGN: &str = r#"
run = { warm_up = "10m", horizon = "2h" }
sizes = { kudu-tablets = 1 }
topology.roles = { kudu-master = 3, kudu-tserver = 3 }
workload = [{ service = "kudu-upsert", clients = 1, rate = "12/m" }]
"#;
const DISASTER: &str =
    r#"fault = [{ kind = "kill", target = "kudu-tserver", at = "1m", for = "20s" }]"#;

fn sparse(case: &Case) -> Case {
    let mut case = case.clone();
    Arc::make_mut(&mut case.scenario).make_sparse();
    case
}

/// A run's results by name, each with the difference that is negligible. Times are in ms.
fn figures(record: &Record) -> Vec<(String, u64, u64)> {
    let mut all = Vec::new();
    for service in &record.services {
        let (measure, loss) = (&service.measure, service.measure.loss.as_ref());
        let values = [
            ("RTO", measure.rto.span().as_millis(), 2_000),
            ("downtime", measure.unavailable.as_millis(), 2_000),
            ("RPO", loss.and_then(|loss| loss.rpo).unwrap_or_default().as_millis(), 2_000),
            ("lost writes", loss.map_or(0, |loss| loss.lost_ops), 1),
            ("served requests", measure.acked, 2),
        ];
        all.extend(values.map(|(name, x, slack)| (format!("{} {name}", service.name), x, slack)));
    }
    for resource in &record.split_brain {
        let (name, found) = (&resource.resource, &resource.found);
        all.push((format!("{name} dual active"), found.dual_active.as_millis(), 2_000));
        all.push((format!("{name} split-brain grade"), found.grade().into(), 0));
    }
    all
}

/// Runs a comparison in both modes, and calls `agree` with the sorted samples of every figure.
fn assert_agreement(
    compare: &Compare,
    agree: impl Fn(&[u64], &[u64], u64) -> bool,
) -> [Comparison; 2] {
    let run = |mode| compare.clone().mode(mode).run().expect("valid input").comparison;
    let both = [Mode::Exact, Mode::Sparse].map(run);
    let mut differences = Vec::new();
    for (index, cell) in both[0].plan.cells.iter().enumerate() {
        let runs =
            both.each_ref().map(|one| Vec::from_iter(one.records[index].iter().map(figures)));
        for (at, (name, _, slack)) in runs[0].first().into_iter().flatten().enumerate() {
            let [exact, sparse] = runs.each_ref().map(|runs| {
                let mut sample = Vec::from_iter(runs.iter().map(|run| run[at].1));
                sample.sort_unstable();
                sample
            });
            if !agree(&exact, &sparse, *slack) {
                let (design, disaster) = (&cell.architecture, &cell.disaster);
                differences.push(format!("{design}, {disaster}, {name}: {exact:?} {sparse:?}"));
            }
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
    both
}

fn is_close(exact: u64, sparse: u64, slack: u64) -> bool {
    exact.abs_diff(sparse) <= slack + exact / 20
}

#[test]
#[ignore = "run by .ci/long sparse"]
fn medians_agree_with_exact_mode() {
    let files = [
        "builtin/architectures/whole/active-active.toml",
        "builtin/disasters/sites/main-isolated.toml",
    ];
    let compare = Compare::of(files).set("run.warm_up=6m").set("fault.0.for=6m").runs(5);
    // A lookup just before or after the switch changes the RTO by up to one TTL in either mode.
    let compare = compare.set("config.sites.hadr.site-failover.name-ttl=1");
    let [exact, sparse] =
        assert_agreement(&compare, |exact, sparse, slack| is_close(exact[2], sparse[2], slack));
    let seen = Vec::from_iter(sparse.records[0].iter().flat_map(figures));
    for figure in ["RTO", "RPO", "lost writes", "dual active"] {
        assert!(seen.iter().any(|(name, x, _)| name.ends_with(figure) && *x != 0), "{figure}");
    }
    let [exact, sparse] = [exact, sparse].map(|one| one.records[0][0].events);
    assert!(3 * sparse < 2 * exact, "{sparse} of {exact} events");
}

/// Pairs each design of the overview, and the whole stack, with one of its disasters.
fn sample_of_cells() -> Vec<[String; 2]> {
    const OVERVIEW: [&str; 6] = [
        "sites/namenode-host",
        "sites/rack-loss",
        "sites/site-loss",
        "sites/city-loss",
        "sites/main-isolated",
        "sites/files-deleted",
    ];
    const WHOLE: [&str; 4] = [
        "sites/site-returns",
        "daemons/catalogd-host",
        "daemons/statestored-host",
        "daemons/tablet-server-host",
    ];
    let path = |disaster| format!("builtin/disasters/{disaster}.toml");
    let mut choices = Choices::for_test("sparse mode");

    // The disasters take turns, so that every sample has all of them.
    let first = choices.pick(&[0, 1, 2, 3, 4, 5]);
    let disasters = OVERVIEW.into_iter().cycle().skip(first).map(path);
    let designs =
        scenarios("architectures/overview").into_iter().map(|it| it.display().to_string());
    let mut cells = Vec::from_iter(designs.zip(disasters).map(<[String; 2]>::from));
    cells
        .push(["builtin/architectures/whole/warm-standby.toml".into(), path(choices.pick(&WHOLE))]);
    cells
}

#[test]
#[ignore = "run by .ci/long sparse"]
fn distributions_agree_with_exact_mode() {
    for compare in sample_of_cells().into_iter().map(Compare::of) {
        assert_agreement(&compare.runs(20), |exact, sparse, slack| {
            let occurs = |sample: &[u64]| Count {
                seen: sample.iter().filter(|x| **x != 0).count() as u64,
                of: sample.len() as u64,
            };
            // The level is low because there are hundreds of samples.
            let is_alike = smirnov(exact, sparse).is_some_and(|found| 0.001 < found.p)
                && 0.001 < fisher(occurs(exact), occurs(sparse));
            is_alike || exact.iter().zip(sparse).all(|(a, b)| a.abs_diff(*b) <= slack)
        });
    }
}

#[test]
fn omitted_heartbeats_cause_no_timeout() {
    // Longer than every timeout that heartbeats reset.
    let sets = [SHORT_WARM_UP, "run.stability=20m"];
    let case = Case::load("../architectures/whole/single-site-ha", &sets).unwrap();
    let [exact, sparse] = [&case, &sparse(&case)]
        .map(|case| case.open(1, Watch { story: true, ..Watch::default() }).finish());
    assert_eq!(figures(&exact), figures(&sparse));
    assert_eq!(exact.timeline.len(), sparse.timeline.len());
    assert_eq!((sparse.failovers.len(), sparse.violations.len()), (0, 0));
}

#[test]
fn sharing_and_tracing_keep_the_history() {
    let under = |target| {
        let fault = format!(r#"fault=[{{kind="power-loss",target="{target}",at="0s",for="2m"}}]"#);
        let design = "../architectures/sites/warm-standby";
        sparse(&Case::load(design, &[SHORT_WARM_UP, &fault]).unwrap())
    };
    // The first two are the same disaster for this design, and share a run.
    let cases = ["site:main", "region-of:main", "rack:a"].map(under);
    let scenarios = cases.each_ref().map(|case| Some(case.scenario.clone()));
    let warm_ups = WarmUps::new(&scenarios, cases[0].registry.clone(), Watch::default());
    for (index, case) in cases.iter().enumerate() {
        assert_eq!(warm_ups.run(index, 2), case.run(2));
    }
    let traced = cases[0].open(2, Watch { trace: true, ..Watch::default() }).finish();
    assert_eq!(traced.history_digest, warm_ups.run(0, 2).history_digest);
}

/// Compares `DESIGN` under `DISASTER`, with its output in `out`.
fn compare_in(folder: &Folder, out: &str, flags: &str) {
    folder.file("design.toml", DESIGN);
    folder.file("kill.toml", DISASTER);
    folder.expect(&format!("compare design.toml kill.toml --runs 2 --out {out} {flags}"), 0, out);
}

fn manifest(folder: &Folder, out: &str) -> Value {
    serde_json::from_str(&folder.read(&format!("{out}/manifest.json"))).expect("valid JSON")
}

#[test]
fn printed_command_replay_and_merge_keep_the_mode() {
    let folder = Folder::new();
    compare_in(&folder, "all", "");
    let stored = manifest(&folder, "all");
    assert_eq!(stored["mode"], "auto");
    folder.expect("replay all/manifest.json", 0, "same campaign");

    let command = "run design.toml --under kill.toml --mode quiet";
    assert!(folder.read("all/report.html").contains(command));
    let digest = stored["cells"][0]["runs"][1]["history_digest"].as_str().unwrap();
    folder.expect(&format!("{command} --seed 1 --out one"), 0, digest);
    folder.expect("replay one/run.json", 0, digest);

    compare_in(&folder, "parts", "--shard 1/2");
    compare_in(&folder, "parts", "--shard 2/2");
    let merge = "merge parts/shard-1-of-2.jsonl parts/shard-2-of-2.jsonl --out merged";
    folder.expect(merge, 0, "merged");
    assert_eq!(manifest(&folder, "merged"), stored);
    compare_in(&folder, "parts", "--shard 2/2 --mode exact");
    folder.expect(merge, 2, "different campaigns");
}

#[test]
fn auto_in_an_earlier_release_replays_as_sparse() {
    let folder = Folder::new();
    compare_in(&folder, "all", "--mode sparse");
    let mut stored = manifest(&folder, "all");
    (stored["mode"], stored["version"]) = ("auto".into(), "0.4.0".into());
    folder.file("old.json", &stored.to_string());
    folder.expect("replay old.json", 0, "same campaign");
}

#[test]
fn manifest_without_mode_replays_exactly() {
    let folder = Folder::new();
    compare_in(&folder, "all", "--mode exact");
    let mut stored = manifest(&folder, "all");
    stored["reproduce"] = stored["reproduce"].as_str().unwrap().replace(" --mode exact", "").into();
    assert_eq!(stored.as_object_mut().unwrap().remove("mode").unwrap(), "exact");
    folder.file("old.json", &stored.to_string());
    folder.expect("replay old.json", 0, "same campaign");
    for (mode, status, text) in [("sparse", 1, "first difference"), ("fast", 2, "\"mode\" must")] {
        stored["mode"] = mode.into();
        folder.file("edited.json", &stored.to_string());
        folder.expect("replay edited.json", status, text);
    }
}
