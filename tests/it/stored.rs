//! Stored: files of earlier commands do not pass for more than they show.
//!
//! Here: findings, runs and shards beside designs that have changed; bounds on what never ended.
//! Never here: commands that read a design alone (`gates`).
//! Modelled on: DESIGN 6.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use hadr::campaign::fuzz::Search;
use hadr::campaign::pool::Pool;
use hadr::faults::Group;
use hadr::runner::Session;
use hadr::scenario::{Vocabulary, written};

use crate::cli::{Folder, outcome};
use crate::gates::{ENSEMBLE, WRITER};
use crate::runs::Case;

const KILL: &str = "[[fault]]\nkind = 'kill'\ntarget = 'zk-majority'\nat = '1s'\n";

#[test]
fn the_findings_of_two_designs_are_two_files() {
    let folder = Folder::new();
    let design =
        format!("include = '{}/scenarios/fuzz/zookeeper.toml'", env!("CARGO_MANIFEST_DIR"));
    let out = folder.path("out");
    let files = ["a.toml", "b.toml"].map(|name| {
        let (design, to) = (folder.file(name, &design), out.to_string_lossy());
        outcome(&["fuzz", &design, "--plant", "ZOOKEEPER-1208", "--runs", "16", "--out", &to]);
        std::fs::read_dir(&out).expect("it was made").count()
    });
    assert!(0 < files[0] && files[1] == 2 * files[0], "{files:?}");
}

#[test]
fn a_run_whose_scenario_has_changed_is_not_the_same_as_todays() {
    let folder = Folder::new();
    let [old, new] = ["1s", "2s"].map(|span| {
        let file = folder.file("a.toml", &format!("{ENSEMBLE}{WRITER}{KILL}for = '{span}'"));
        let out = folder.path(span).to_string_lossy().into_owned();
        outcome(&["run", &file, "--out", &out]);
        format!("{out}/run.json")
    });
    assert_eq!(outcome(&["trace", &new, "--diff", &new]).2, 0);
    let (_, why, status) = outcome(&["trace", &old, "--diff", &new]);
    assert!(status == 2 && why.contains("has changed since"), "{why}");
}

#[test]
fn bounds_do_not_hold_of_what_never_ended_or_never_began() {
    let folder = Folder::new();
    let idle = KILL.replace("at = '1s'", "on = { mark = 'zk/reconfiguring' }");
    for (fault, why) in [(KILL, "was not measured"), (&idle, "no fault was injected with any seed")]
    {
        let expect = "[expect]\nseeds = 1\nverdict = 'any'\nphases.detection = '< 1ms'";
        let text = format!("{ENSEMBLE}{WRITER}{fault}until = 'never'\n{expect}");
        let (text, told, status) = outcome(&["replay", &folder.file("a.toml", &text)]);
        assert!(status == 1 && text.contains(why), "{text}{told}");
    }
}

#[test]
fn a_bound_on_each_run_does_not_hold_of_what_nobody_could_see() {
    let folder = Folder::new();
    let expect = "[expect]\nseeds = 1\nverdict = 'any'\n\
                  measures = { unavailable = '< 9h', lost_acked = 0 }";
    let text = format!("{ENSEMBLE}{WRITER}{KILL}until = 'never'\n{expect}");
    let (text, told, status) = outcome(&["replay", &folder.file("a.toml", &text)]);
    assert!(status == 1 && text.contains("; and 1 more"), "{text}{told}");
}

#[test]
fn a_folder_may_have_parts_of_scenarios_if_somebody_includes_them() {
    let folder = Folder::new();
    folder.file("writer.toml", WRITER);
    let statuses = ["include = 'writer.toml'\n", ""].map(|include| {
        folder
            .file("a.toml", &format!("{include}{ENSEMBLE}[expect]\nseeds = 1\nverdict = 'passed'"));
        outcome(&["replay", &folder.path("").to_string_lossy()]).2
    });
    assert_eq!(statuses, [0, 2]);
}

#[test]
fn each_of_several_files_is_judged() {
    let folder = Folder::new();
    let [good, bad] = ["passed", "violated"].map(|verdict| {
        let text = format!("{ENSEMBLE}{WRITER}[expect]\nseeds = 1\nverdict = '{verdict}'");
        folder.file(&format!("{verdict}.toml"), &text)
    });
    let run = folder.file("run.json", "{}");
    let statuses = [&good, &bad, &run].map(|second| outcome(&["replay", &good, second]).2);
    assert_eq!(statuses, [0, 1, 2]);
}

/// The first file takes longest; of eight threads it gets two for its seeds.
#[test]
fn a_folder_is_told_in_the_same_bytes_on_any_number_of_threads() {
    let folder = Folder::new();
    for (name, seeds, verdict) in [("a", 12, "violated"), ("b", 1, "passed"), ("c", 1, "violated")]
    {
        let text = format!("{ENSEMBLE}{WRITER}[expect]\nseeds = {seeds}\nverdict = '{verdict}'");
        folder.file(&format!("{name}.toml"), &text);
    }
    let [all, junit] = ["", "junit.xml"].map(|name| folder.path(name).display().to_string());
    let [one, many] = ["1", "8"].map(|jobs| {
        let told = outcome(&["replay", &all, "--jobs", jobs, "--junit", &junit]);
        (told, std::fs::read(&junit).expect("it was written"))
    });
    assert_eq!(one, many);
    let ((text, ..), _) = one;
    assert_eq!(Vec::from_iter(text.lines().map(|line| &line[..4])), ["FAIL", "ok  ", "FAIL"]);
}

#[test]
fn a_finding_is_not_mended_by_taking_its_clients_away() {
    let folder = Folder::new();
    let finding = "[finding]\nproperty = 'service/returns-after-heal'\nseed = 0";
    let statuses = [WRITER, ""].map(|clients| {
        let text = format!("{ENSEMBLE}{clients}{KILL}for = '1s'\n{finding}");
        outcome(&["replay", &folder.file("a.toml", &text), "--runs", "4"]).2
    });
    assert_eq!(statuses, [0, 3]);
}

/// Two servers do not bear the loss of one, and without a client nobody notices.
#[test]
fn a_finding_keeps_its_workload_when_its_design_gets_another() {
    let folder = Folder::new();
    let pair = ENSEMBLE.replace("zookeeper = 3", "zookeeper = 2");
    let design = folder.file("a.toml", &format!("{pair}{WRITER}"));
    let out = folder.path("out").to_string_lossy().into_owned();
    assert_eq!(outcome(&["fuzz", &design, "--sweep", "single", "--out", &out]).2, 1);
    folder.file("a.toml", &pair);
    let (told, _, status) = outcome(&["replay", &out]);
    assert!(status == 1 && told.contains("same run"), "{told}");
}

#[test]
fn a_merge_passes_neither_without_a_part_nor_over_a_finding() {
    let folder = Folder::new();
    let design = folder.file("a.toml", &format!("{ENSEMBLE}{WRITER}"));
    let (out, junit) =
        (folder.path("out").to_string_lossy().into_owned(), folder.file("j.xml", ""));
    let [one, two] = [1, 2].map(|nth| {
        let part = format!("{nth}/2");
        outcome(&["fuzz", &design, "--runs", "32", "--leg", "16", "--shard", &part, "--out", &out]);
        format!("{out}/shard-{nth}-of-2.jsonl")
    });
    let merge = |parts: &[&str]| {
        let status = outcome(&[&["merge", "--junit", &junit, "--out", &out], parts].concat()).2;
        (status, folder.read("j.xml").contains("<failure"))
    };
    assert_eq!(merge(&[&one, &two]), (0, false));
    assert_eq!(merge(&[&one]), (2, true));
    let unlucky = folder.read(&two).replace("\"found\":[]", "\"found\":[\"log/matching\"]");
    assert_eq!(merge(&[&one, &folder.file("other.jsonl", &unlucky)]), (2, true));
}

/// A search that begins with a finding has that one's last act, and adds its own.
#[test]
fn what_is_found_from_a_finding_can_be_read() {
    let folder = Folder::new();
    let last = "[[fault]]\nkind = 'kill'\ntarget = 'zookeeper'\nat = '1s'\nname = 'looked after'\n";
    let file = folder.file("a.toml", &format!("{ENSEMBLE}{WRITER}{last}until = 'tolerated'"));
    let out = folder.path("out").to_string_lossy().into_owned();
    let (text, told, status) = outcome(&["fuzz", &file, "--runs", "128", "--out", &out]);
    assert_eq!(status, 1, "{text}{told}");
    assert_eq!(outcome(&["replay", &out]).2, 1);
}

#[test]
fn a_process_that_is_called_as_its_role_is_written_as_a_process() {
    let folder = Folder::new();
    let host = "[[topology.host]]\nname = 'h'\nruns = [{ role = 'zookeeper', name = 'zookeeper' }]";
    let kill = KILL.replace("zk-majority", "process:zookeeper");
    let file = folder.file("a.toml", &format!("{ENSEMBLE}{host}\n{kill}for = '1s'"));
    let Case { scenario, registry } = Case::load(&file, &[]).expect("it is sound");
    assert_eq!(scenario.faults[0].target.of, Group::Process("zookeeper".to_string()));
    let set = format!("fault={}", written::list(&scenario.faults, &Vocabulary::of(&registry)));
    assert_eq!(Case::load(&file, &[&set]).expect("so is this").scenario.faults, scenario.faults);
}

/// No file with such a command could be replayed.
#[test]
fn no_failover_is_drawn_for_a_single_namenode() {
    let folder = Folder::new();
    let load = WRITER.replace("zk-write", "hdfs-meta-write");
    let file = folder.file("a.toml", &format!("topology.roles.namenode = 1\n{load}"));
    let out = folder.path("out").to_string_lossy().into_owned();
    let (text, told, _) = outcome(&["fuzz", &file, "--runs", "128", "--keep-going", "--out", &out]);
    assert!(text.contains("kill") && !text.contains("admin"), "{text}{told}");
}

/// A design whose own plan loses a write, and so do many that a search makes of that.
const LOSES_A_WRITE: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/cases/zookeeper/epoch-before-log.toml");

#[test]
fn a_search_that_keeps_going_keeps_32_ways_to_break_a_property() {
    let folder = Folder::new();
    let out = folder.path("out").to_string_lossy().into_owned();
    let search = ["fuzz", LOSES_A_WRITE, "--runs", "160", "--out", &out, "--keep-going"];
    assert!(outcome(&search[..6]).2 == 1 && !folder.path("out/unshrunk").exists());
    let (_, told, _) = outcome(&search);
    assert!(told.contains("before minimization: 32 saved"), "{told}");
    let (text, _, status) = outcome(&["replay", &format!("{out}/unshrunk")]);
    assert_eq!((status, text.matches(" is violated; same run").count()), (1, 32), "{text}");
}

#[test]
fn a_job_that_is_killed_while_it_shrinks_leaves_a_finding_and_the_next_one_replaces_that() {
    let folder = Folder::new();
    let out = folder.path("out").display().to_string();
    let search = ["fuzz", LOSES_A_WRITE, "--runs=16", "--jobs=1", "--out", &out];
    let job = Command::new(env!("CARGO_BIN_EXE_hadr")).args(search).stderr(Stdio::piped()).spawn();
    let mut job = job.expect("it starts");
    let mut said = BufReader::new(job.stderr.take().expect("it is piped")).lines();
    assert!(
        said.any(|line| line.is_ok_and(|line| line.ends_with("minimizing its fault schedule")))
    );
    job.kill().and_then(|()| job.wait()).expect("it is ours");
    let findings = || outcome(&["replay", &out]).0.matches(" is violated; same run").count();
    assert!(0 < findings());
    assert_eq!(outcome(&search).0.matches(": minimized to ").count(), findings());
}

/// More snapshots mend nothing, but take the faults of some plans off their moments.
#[test]
fn a_plan_that_was_kept_as_drawn_is_not_mended_by_luck() {
    let folder = Folder::new();
    let design = format!("include = '{LOSES_A_WRITE}'");
    let (file, out) = (folder.file("a.toml", &design), folder.path("out").display().to_string());
    outcome(&["fuzz", &file, "--runs", "32", "--out", &out, "--keep-going"]);
    folder.file("a.toml", &format!("{design}\nconfig.zookeeper.snapCount = 4"));
    let (text, ..) = outcome(&["replay", &format!("{out}/unshrunk")]);
    assert!(text.contains("is still violated") && !text.contains("ok   "), "{text}");
}

#[test]
fn a_merge_leaves_no_folder_with_some_of_the_plans() {
    let folder = Folder::new();
    let [out, merged] = ["out", "merged"].map(|name| folder.path(name).display().to_string());
    let search = ["fuzz", LOSES_A_WRITE, "--runs=32", "--leg=16", "--keep-going", "--shard=1/1"];
    outcome(&[&search[..], &["--out", &out]].concat());
    let (_, told, status) =
        outcome(&["merge", &format!("{out}/shard-1-of-1.jsonl"), "--out", &merged]);
    assert!(status == 1 && told.contains("unshrunk/ next to each shard"), "{told}");
    assert!(folder.path("out/unshrunk").exists() && !folder.path("merged/unshrunk").exists());
}

#[test]
fn a_finding_is_told_though_further_plans_cannot_be_kept() {
    let folder = Folder::new();
    folder.file("unshrunk", "");
    let (out, junit) = (folder.path("").display().to_string(), folder.file("junit.xml", ""));
    let search = ["fuzz", LOSES_A_WRITE, "--runs=16", "--keep-going", "--out", &out];
    assert_eq!(outcome(&[&search[..], &["--junit", &junit]].concat()).2, 2);
    assert!(folder.read("junit.xml").contains("log/committed-survives"));
}

#[test]
fn a_panic_does_not_take_along_what_was_found_before_it() {
    let Case { scenario, registry } =
        Case::load("../fuzz/zookeeper", &["plants=['ZOOKEEPER-1208']"]).expect("a design");
    let warm = |seed| {
        assert_eq!(seed, 0, "the second branch panics");
        Session::warm(scenario.clone(), registry.clone(), seed).expect("a design")
    };
    let search = Search {
        warm: &warm,
        honest: None,
        known: Vec::new(),
        palette: &scenario.palette(&Vocabulary::of(&registry)),
        root: 0,
        runs: 32,
        guided: false,
        first: false,
    };
    let aborted = search.run(&Pool::of(None)).expect_err("it panics");
    assert!(aborted.seed == 1 && !aborted.breaking.is_empty(), "{aborted:?}");
}

/// Under this root the search loses the one copy that an operator has left of a file.
#[test]
fn a_finding_that_needs_no_plant_says_so_wherever_it_is_told() {
    let folder = Folder::new();
    let design = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/fuzz/hdfs-data-rare-beats.toml");
    let [out, junit, sarif] =
        ["out", "junit", "sarif"].map(|name| folder.path(name).to_string_lossy().into_owned());
    let search = ["fuzz", design, "--plant", "HDFS-1972", "--seed", "6", "--runs", "256"];
    let (text, ..) =
        outcome(&[&search[..], &["--out", &out, "--junit", &junit, "--sarif", &sarif]].concat());
    let file = std::fs::read_dir(&out).expect("it was made").next().expect("a finding");
    let finding = folder.read(&file.expect("its name").path().to_string_lossy());
    for told in [text, finding, folder.read("junit"), folder.read("sarif")] {
        assert!(told.contains("The injected bug may not be the cause"), "{told}");
    }
}
