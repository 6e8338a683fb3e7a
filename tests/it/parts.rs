//! Parts: any campaign that is cut and merged prints and writes the same bytes.
//!
//! Here: sweeps, years and searches; campaigns that were cut short and go on.
//! Never here: comparisons, and parts that do not fit (`cli`).
//! Modelled on: docs/distributed.

use std::process::{Child, Command, Stdio};

use crate::cli::{Folder, KILL, SMALL, outcome};
use crate::years::hazard;

/// Returns what both have printed.
fn whole_and_merged_agree(folder: &Folder, command: &str, file: Option<&str>) -> String {
    let path = |name: &str| folder.path(name).display().to_string();
    let result = |command: &str| {
        let told =
            outcome(&format!("{command} --out {}", path("out")).split(' ').collect::<Vec<_>>());
        let written = file.map(|begins| {
            let all = std::fs::read_dir(path("out")).expect("it was made").flatten();
            let mut names = all.map(|entry| entry.file_name().to_string_lossy().into_owned());
            let name = names.find(|name| name.starts_with(begins)).expect("it was written");
            folder.read(&format!("out/{name}"))
        });
        let _none = std::fs::remove_dir_all(path("out"));
        (told, written)
    };
    let parts = [3, 1, 2].map(|nth| {
        let part = format!("{command} --shard {nth}/3 --jobs 1 --out {}", path("parts"));
        let (kept, complaint, status) = outcome(&part.split(' ').collect::<Vec<_>>());
        assert_eq!(status, 0, "{complaint}");
        kept.trim().to_string()
    });
    let whole = result(command);
    assert_eq!(result(&format!("merge {}", parts.join(" "))), whole);
    whole.0.0
}

#[test]
fn a_sweep_and_a_screening() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{SMALL}{KILL}"));
    let turned = format!("sweep {design} --runs 7 --over fault.0.for=2s,9s");
    whole_and_merged_agree(&folder, &turned, Some("runs.csv"));
    let pair = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/fuzz/hdfs-ha.toml");
    let knob = "config.hdfs.dfs.client.failover.sleep.base.millis = 500";
    let pair = folder.file("pair.toml", &format!("include = '{pair}'\n{knob}\n{KILL}"));
    let ranked = whole_and_merged_agree(&folder, &format!("sweep {pair} --runs 4 --screen"), None);
    assert!(
        ranked.contains("sleep.base") && ranked.contains("no parameter had an effect"),
        "{ranked}"
    );
}

#[test]
fn a_screening_turns_a_key_where_it_is_overridden() {
    const KEY: &str = "hadr.namenode.jvm-start";
    const WARM: &str = "run.warm_up=30s";
    let folder = Folder::new();
    let (own, out) = (format!("override.nn1.{KEY}"), folder.path("out").display().to_string());
    // What is set for all is a knob too, even with the same value; here it is overruled.
    let of_all = format!("config.hdfs.{KEY} = 2000");
    for (of_all, others) in [("", &[][..]), (&of_all, &[["0.0", KEY, "0..20000"]])] {
        let design = folder.file("design.toml", &format!("{of_all}\n{own} = 2000\n{SMALL}{KILL}"));
        let (ranked, why, status) =
            outcome(&["sweep", &design, "--screen", "--runs", "3", "--set", WARM, "--out", &out]);
        assert_eq!(status, 0, "{why}");
        let knobs = ranked.lines().filter(|line| line.contains(KEY));
        let knobs: Vec<Vec<_>> = knobs.map(|line| line.split_whitespace().collect()).collect();
        assert_eq!(
            knobs[0][1..],
            [&own, "0..20000", "increases", "with", "the", "value"],
            "{ranked}"
        );
        assert_eq!(knobs[1..], *others, "{ranked}");
    }
}

#[test]
fn years() {
    let folder = Folder::new();
    let design = folder.file("design.toml", SMALL);
    let hazards = folder.file("hazards.toml", &hazard("100d", "1m", 0));
    let command = format!("years {design} --hazards {hazards} --runs 5");
    whole_and_merged_agree(&folder, &command, Some("summary.json"));
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_search_with_and_without_a_finding() {
    let folder = Folder::new();
    let search = "fuzz scenarios/fuzz/hdfs-ha-busy.toml --leg 16";
    assert!(
        whole_and_merged_agree(&folder, &format!("{search} --runs 64"), None)
            .starts_with("64 runs")
    );
    // Each has a finding that is not of the first leg.
    for (more, file) in [
        ("--runs 96 --plant HDFS-3891", "role-standby-outlives-"),
        ("--runs 64 --plant HDFS-2634 --keep-going", "log-complete-"),
    ] {
        whole_and_merged_agree(&folder, &format!("{search} {more}"), Some(file));
    }
}

/// Whoever has one part of many, and a finding in it, need not wait for the others.
#[test]
fn a_part_stores_what_it_finds() {
    let out = Folder::new();
    let search = "fuzz scenarios/fuzz/hdfs-ha-busy.toml --plant HDFS-3891 --leg 16 --runs 96";
    let part = format!("{search} --shard 6/6 --out {}", out.path("part").display());
    let (_, said, status) = outcome(&part.split(' ').collect::<Vec<_>>());
    assert_eq!(status, 0, "{said}");
    let (claim, file) = said.trim().split_once("\n  hadr replay ").expect(&said);
    assert!(claim.contains("\nrole/standby-outlives: "), "{said}");
    let (judged, ..) = outcome(&["replay", file]);
    assert!(judged.contains("role/standby-outlives is violated; same run"), "{judged}");
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_score_goes_on_from_what_these_models_have_found_and_no_others() {
    let folder = Folder::new();
    let score = "fuzz scenarios/fuzz/hdfs-ha-formatted.toml --score HDFS-3884 --roots 1 --runs 32";
    let score = format!("{score} --out {}", folder.path("").display());
    let score = || outcome(&score.split(' ').collect::<Vec<_>>());
    let (table, searched, _) = score();
    assert!(table.contains("1 of 1") && searched.contains("base seed 0"), "{table}{searched}");
    assert_eq!(score(), (table.clone(), String::new(), 0));
    folder.file("plants.json", &folder.read("plants.json").replace(",hdfs", ",hdfs0"));
    assert_eq!(score(), (table, searched, 0));
}

/// Under this root the first finding is a loss that half of all seeds show without the plant.
#[test]
fn a_score_counts_no_fault_of_the_design_for_a_plant() {
    let folder = Folder::new();
    let score = "fuzz scenarios/fuzz/hdfs-data-rare-beats.toml --score HDFS-1972 --seed 6";
    let score = format!("{score} --roots 1 --runs 256 --out {}", folder.path("").display());
    let (table, searched, _) = outcome(&score.split(' ').collect::<Vec<_>>());
    assert!(searched.contains("injected bug may not be the cause"), "{searched}");
    assert!(table.contains("0 of 1"), "{table}");
    let file = searched.split('"').find(|word| word.ends_with(".toml")).expect(&searched);
    let stored = folder.read(file).replace("\n# ", " ");
    assert!(stored.contains("injected bug may not be the cause"), "{stored}");
}

#[test]
fn every_pair_of_faults() {
    let alone = "scenarios/fuzz/zookeeper-quiet.toml --set topology.roles.zookeeper=1";
    let runs = ["single", "pairs"].map(|depth| {
        let told =
            whole_and_merged_agree(&Folder::new(), &format!("fuzz {alone} --sweep {depth}"), None);
        told.split(' ').next().and_then(|runs| runs.parse::<u64>().ok()).expect(&told)
    });
    assert!(8 <= runs[0] && runs[0] + 8 * 8 < runs[1], "{runs:?}");
}

/// The first fault of leg 17, and of no earlier one, strikes at a step.
#[test]
fn the_first_of_two_faults_strikes_at_a_step_too() {
    let folder = Folder::new();
    let alone = "scenarios/fuzz/zookeeper-quiet.toml --set topology.roles.zookeeper=1";
    let told = [17, 18].map(|nth| {
        let part = format!("--shard {nth}/145 --out {}", folder.path("").display());
        let part = format!("fuzz {alone} --sweep all-pairs {part}");
        let (kept, complaint, status) = outcome(&part.split(' ').collect::<Vec<_>>());
        assert_eq!(status, 0, "{complaint}");
        String::from_utf8(std::fs::read(kept.trim()).expect("it was kept")).expect("it is JSON")
    });
    assert!(!told[0].contains("\"kill\"") && told[1].contains("\"kill\""), "{told:?}");
}

#[test]
fn a_kind_that_is_asked_for_is_drawn_by_each_part_too() {
    let search = "fuzz scenarios/fuzz/hdfs-ha.toml --runs 48 --leg 16 --also restore,typo";
    let told = whole_and_merged_agree(&Folder::new(), search, None);
    assert!(told.contains("\nrestore ") && told.contains("\nmisconfigure "), "{told}");
}

/// A campaign that writes to `out`, and has finished two runs.
fn under_way(folder: &Folder, words: &[&str]) -> Child {
    let mut campaign = Command::new(env!("CARGO_BIN_EXE_hadr"));
    let mut campaign = campaign.args(words).stdout(Stdio::null()).spawn().expect("it starts");
    let lines = |text: Vec<u8>| text.iter().filter(|byte| **byte == b'\n').count();
    while std::fs::read(folder.path("out/finished.jsonl")).map_or(0, lines) < 3 {
        assert!(campaign.try_wait().expect("it is ours").is_none(), "{words:?} was too fast");
    }
    campaign
}

#[cfg(unix)]
#[test]
fn what_was_stopped_passes_no_gate_and_is_not_judged_by_old_objectives() {
    let folder = Folder::new();
    let design =
        |bound| folder.file("a.toml", &format!("objectives = ['rto < {bound}']\n{SMALL}{KILL}"));
    let (file, out, junit) = (design("1h"), folder.path("out"), folder.file("junit.xml", ""));
    let out = &*out.to_string_lossy();
    let asked_nothing = folder.file("b.toml", &format!("{SMALL}{KILL}"));
    for (command, more) in [
        ("compare", &[&*asked_nothing][..]),
        ("sweep", &[&file, "--over", "fault.0.for=2s,9s"]),
        ("compare", &[&file, "--junit", &junit]),
    ] {
        let _none = std::fs::remove_dir_all(out);
        let words = [command, "--runs", "100000", "--jobs", "1", "--out", out];
        let mut campaign = under_way(&folder, &[&words[..], more].concat());
        let signal = format!("kill {}", campaign.id());
        assert!(Command::new("sh").args(["-c", &signal]).status().expect("a shell").success());
        assert_eq!(campaign.wait().expect("it is ours").code(), Some(3), "{command}");
    }
    assert!(folder.read("junit.xml").contains("type=\"inconclusive\""));
    let (_, said, _) = outcome(&["compare", &design("1ms"), "--runs", "2", "--out", out]);
    assert!(!said.contains("runs already completed"), "{said}");
}

#[test]
fn parts_are_merged_under_other_prices_and_not_under_other_objectives() {
    let folder = Folder::new();
    let design =
        |bound| folder.file("a.toml", &format!("objectives = ['rto < {bound}']\n{SMALL}{KILL}"));
    let out = folder.path("out").display().to_string();
    let (part, ..) =
        outcome(&["compare", &design("1h"), "--runs", "2", "--shard", "1/1", "--out", &out]);
    let prices = folder.file("prices.toml", &outcome(&["list", "prices"]).0);
    let merge = || outcome(&["merge", part.trim(), "--prices", &prices, "--out", &out]).2;
    assert_eq!(merge(), 0);
    design("1ms");
    assert_eq!(merge(), 2);
}

/// Whatever was finished before somebody pulled the plug is not run again, and nobody can tell.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_campaign_that_was_killed_goes_on() {
    let folder = Folder::new();
    let pair = "builtin/architectures/stock-qjm.toml builtin/disasters/process-kill.toml";
    let design = folder.file("design.toml", SMALL);
    let hazards = folder.file("hazards.toml", &hazard("100d", "1m", 0));
    for (command, file) in [
        (format!("compare {pair} --runs 10"), "out/runs.csv"),
        (format!("sweep {pair} --runs 5 --over run.jitter=2s,9s"), "out/runs.csv"),
        (format!("years {design} --hazards {hazards} --runs 10"), "out/summary.json"),
    ] {
        let command = format!("{command} --jobs 1 --out {}", folder.path("out").display());
        let words: Vec<&str> = command.split(' ').collect();
        let (mut first, kept) = (under_way(&folder, &words), folder.path("out/finished.jsonl"));
        first.kill().and_then(|()| first.wait()).expect("it is ours");

        assert!(outcome(&words).1.contains("resuming an interrupted campaign"), "{command}");
        let resumed = folder.read(file);
        assert!(!kept.exists() && !outcome(&words).1.contains("interrupted"));
        assert_eq!(resumed, folder.read(file));
    }
}
