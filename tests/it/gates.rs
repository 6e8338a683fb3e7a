//! Gates: what a job in CI relies on does not pass where nothing was looked at.
//!
//! Here: exit statuses of `fuzz`, `replay` and `compare` on designs that are broken or empty.
//! Never here: how a search goes (`fuzz`).
//! Modelled on: DESIGN 6.

use crate::cli::{Folder, outcome};

pub(crate) const ENSEMBLE: &str = "[topology.roles]\nzookeeper = 3\n\
                        [config.zookeeper]\nprofile = \"zookeeper-3.9\"\ndb.autocreate = false\n";
pub(crate) const WRITER: &str =
    "[[workload]]\nservice = \"zk-write\"\nclients = 1\nrate = \"1/s\"\n";

/// The line that the first result of some SARIF points at.
fn pointed_at(sarif: &str) -> String {
    let sarif: serde_json::Value = serde_json::from_str(sarif).expect("it is JSON");
    let place = &sarif["runs"][0]["results"][0]["locations"][0]["physicalLocation"];
    let file = std::fs::read(place["artifactLocation"]["uri"].as_str().expect("a file"));
    let file = String::from_utf8(file.expect("it is there")).expect("it is text");
    let line = usize::try_from(place["region"]["startLine"].as_u64().expect("a line"));
    file.lines().nth(line.expect("it is short") - 1).expect("it has that line").to_string()
}

#[test]
fn a_search_that_could_see_nothing_is_inconclusive() {
    let folder = Folder::new();
    let (junit, out) = (folder.path("junit.xml"), folder.path("out"));
    let search = |design: &str, more: &[&str]| {
        let design = folder.file("design.toml", design);
        let (junit, out) = (junit.to_string_lossy(), out.to_string_lossy());
        let (_, _, status) =
            outcome(&[&["fuzz", &design, "--junit", &junit, "--out", &out], more].concat());
        (status, folder.read("junit.xml").contains("<failure"))
    };
    let used = format!("{ENSEMBLE}{WRITER}");
    assert_eq!(search(&used, &["--runs", "16"]), (0, false));
    assert_eq!(search(ENSEMBLE, &["--runs", "16"]), (3, true));
    assert_eq!(search(&used, &["--runs", "16", "--set", "run.horizon=5m"]), (3, true));
    assert_eq!(search(&used, &["--sweep", "pairs", "--time", "1ms"]), (3, true));
    assert_eq!(search(&used, &["--runs", "16", "--set", "workload.0.rate=1/24h"]), (3, true));
    assert_eq!(search(&used, &["--runs", "0"]).0, 2);
}

/// At one write a second its third run finds the bug.
#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_search_of_a_design_that_is_too_busy_to_be_watched_is_inconclusive() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{ENSEMBLE}{WRITER}"));
    let out = folder.path("out").to_string_lossy().into_owned();
    let search = ["fuzz", &design, "--plant", "ZOOKEEPER-2164", "--runs", "16", "--out", &out];
    let (_, told, status) = outcome(&[&search[..], &["--set", "workload.0.rate=60/s"]].concat());
    assert!(status == 3 && told.contains("event limit is reached within"), "{told}");
}

#[cfg(unix)]
#[test]
fn a_search_that_is_stopped_before_its_time_is_inconclusive() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{ENSEMBLE}{WRITER}"));
    let search = "\"$0\" fuzz \"$1\" --out \"$2\" --time 1h --runs 1 --leg 32 --jobs 1 --quiet";
    let mut shell = std::process::Command::new("sh");
    shell.arg("-c").arg(format!("{search} & sleep 2; kill $!; wait $!"));
    shell.arg(env!("CARGO_BIN_EXE_hadr")).arg(design).arg(folder.path("out"));
    assert_eq!(shell.output().expect("a shell").status.code(), Some(3));
}

#[test]
fn a_job_that_is_refused_leaves_no_report_of_an_earlier_one() {
    let folder = Folder::new();
    for command in ["fuzz", "replay", "compare"] {
        let junit = folder.file("junit.xml", "all passed");
        assert_eq!(outcome(&[command, "nowhere.toml", "--junit", &junit]).2, 2);
        assert!(!std::path::Path::new(&junit).exists(), "{command}");
    }
    assert!(outcome(&["fuzz", "any.toml", "--leg", "17"]).1.contains("a multiple of 16"));
}

#[test]
fn a_finding_that_cannot_be_written_is_told_all_the_same() {
    let folder = Folder::new();
    let design = format!("{}/scenarios/fuzz/zookeeper.toml", env!("CARGO_MANIFEST_DIR"));
    let (no_folder, junit) = (folder.file("out", ""), folder.file("junit.xml", ""));
    let search = ["fuzz", &design, "--plant", "ZOOKEEPER-1208", "--runs", "16"];
    let (_, told, status) =
        outcome(&[&search[..], &["--out", &no_folder, "--junit", &junit]].concat());
    assert!(status == 2 && told.contains("could not save a minimized schedule for "), "{told}");
    assert!(folder.read("junit.xml").contains("<failure"));
}

#[test]
#[ignore = "long: `.ci/long` runs it"]
fn a_run_that_a_search_gave_up_is_kept_and_judged_to_its_end() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{ENSEMBLE}{WRITER}[run]\nwarm_up = \"3s\""));
    let out = folder.path("out").to_string_lossy().into_owned();
    let busy = "workload.0.rate=200/s";
    let (text, told, _) = outcome(&["fuzz", &design, "--runs", "16", "--set", busy, "--out", &out]);
    let kept = std::fs::read_dir(folder.path("out/given-up")).expect("it was made");
    let mut kept: Vec<_> = kept.map(|file| file.expect("its name").path()).collect();
    kept.sort();
    assert!(
        text.contains(&format!("\n{} of them aborted at the event limit", kept.len())),
        "{text}"
    );
    assert!(told.contains(&format!("hadr replay {out}/given-up")), "{told}");
    let (text, _, status) = outcome(&["replay", &kept[0].to_string_lossy()]);
    assert!(status == 0 && text.contains("in this run, which is too long"), "{text}");
}

/// With the stock horizon a run ended before anything was overdue.
#[test]
fn a_search_finds_what_never_comes_back_and_a_replay_says_what_became_of_it() {
    let folder = Folder::new();
    let fuzzed = format!("{}/scenarios/fuzz/hdfs-ha.toml", env!("CARGO_MANIFEST_DIR"));
    let design =
        folder.file("design.toml", &format!("include = {fuzzed:?}\nrun.horizon = \"10m\""));
    let out = folder.path("any/../found");
    let (out, sarif) = (out.to_string_lossy(), folder.file("found.sarif", ""));
    let arguments = ["fuzz", &design, "--plant", "HADOOP-10251", "--runs", "512", "--quiet"];
    let (text, told, status) =
        outcome(&[&arguments[..], &["--out", &out, "--sarif", &sarif]].concat());
    assert_eq!((status, &*text), (1, ""), "{told}");
    assert!(told.starts_with("role/belief: ") && told.contains("hadr replay "), "{told}");
    assert!(pointed_at(&folder.read("found.sarif")).contains(" = "), "a role that was struck");
    let mut files = std::fs::read_dir(folder.path("found")).expect("it was made");
    let name = files.next().expect("a finding").expect("its name").file_name();
    let finding = folder.read(&format!("found/{}", name.to_string_lossy()));
    let replay = |text: &str| outcome(&["replay", &folder.file("found/kept.toml", text)]).2;
    let claim = told.lines().next().expect("it was told");
    assert!(finding.starts_with(&format!("# {claim}\n")), "{claim} is not of its file");
    assert_eq!(replay(&finding), 0, "a planted bug is expected to show");
    let to_hold = finding.replace("verdict = \"violated\"", "verdict = \"passed\"");
    assert_eq!(replay(&to_hold), 1);
    let of = |property: &str| to_hold.replace("y = \"role/belief", &format!("y = \"{property}"));
    assert_eq!(replay(&of("log/matching")), 1, "another one breaks in its place");
    assert_eq!(replay(&of("role/beleif")), 2);
}

/// Orchestrator recovers once an hour. A database that is alone stays away as well, when it
/// starts `read_only`, but for a reason that this design has not.
#[test]
fn a_finding_keeps_the_spare_of_what_it_strikes_and_tells_of_its_own_run() {
    let folder = Folder::new();
    let base = format!("{}/scenarios/cases/metastore/base.toml", env!("CARGO_MANIFEST_DIR"));
    let kill = |at| format!("{{ kind='kill', target='primary-database', at='{at}', for='10s' }}");
    let (first, second) = (kill("0s"), kill("60s"));
    let design = format!(
        "include = {base:?}\ntopology.roles.database-manager = 1\nconfig.mysql.read_only = 'ON'\n\
         workload = [{{ service='hms-ddl', clients=1, rate='1/s' }}]\nfault = [{first}, {second}]"
    );
    let (design, out) = (folder.file("design.toml", &design), folder.path("found"));
    let (text, told, status) =
        outcome(&["fuzz", &design, "--runs", "1", "--out", &out.to_string_lossy()]);
    assert!(status == 1 && told.contains("minimizing its fault schedule"), "{told}");
    let file = std::fs::read_dir(&out).expect("it was made").next().expect("a finding");
    let finding = folder.read(&file.expect("its name").path().to_string_lossy());
    let is_alone = |role| finding.replace(".count", "").contains(&format!("{role} = 1"));
    assert!(is_alone("metastore") && !is_alone("database"), "{finding}");
    let (_, claim) = finding.lines().next().and_then(|top| top.split_once(": ")).expect("a claim");
    let verdict = text.split_once("\nverdict  violated\n").expect(&text).1;
    let unwrapped = verdict.replace("\n    ", " ");
    assert!(unwrapped.contains(&format!(" {claim}\n")), "{claim} is not the verdict of:\n{text}");
}

#[test]
fn a_finding_whose_faults_strike_no_more_is_not_mended() {
    let folder = Folder::new();
    let finding = |trigger: &str| {
        let fault = format!("kind = \"kill\"\ntarget = \"zk1\"\nfor = \"1s\"\n{trigger}");
        let found = "property = \"state/converges\"\nseed = 0";
        let text = format!("{ENSEMBLE}{WRITER}[[fault]]\n{fault}\n[finding]\n{found}\n");
        let (text, complaint, status) = outcome(&["replay", &folder.file("found.toml", &text)]);
        assert_ne!(status, 2, "{text}{complaint}");
        status
    };
    assert_eq!(["at = \"1s\"", "on = { claimed = \"active\" }"].map(finding), [0, 3]);
}

#[test]
fn a_comparison_without_a_run_is_refused() {
    let folder = Folder::new();
    let (design, out) = (folder.file("a.toml", &format!("{ENSEMBLE}{WRITER}")), folder.path("out"));
    let disaster = "builtin/disasters/process-kill.toml";
    let (_, why, status) =
        outcome(&["compare", &design, disaster, "--out", &out.to_string_lossy()]);
    assert_eq!(status, 2, "{why}");
    assert!(why.contains("it has no namenode"), "{why}");
}

#[test]
fn objectives_of_a_design_that_nothing_can_strike_are_not_kept() {
    let folder = Folder::new();
    let (out, junit) = (folder.path("out"), folder.file("junit.xml", ""));
    let compare = |objectives: &str| {
        let design = folder.file("a.toml", &format!("{objectives}\n{ENSEMBLE}{WRITER}"));
        let stock = ["builtin/architectures/stock-qjm.toml", "builtin/disasters/process-kill.toml"];
        let flags = ["--runs", "1", "--junit", &junit, "--out", &out.to_string_lossy()];
        outcome(&[&["compare", &design], &stock[..], &flags].concat()).2
    };
    assert_eq!(["", "objectives = [\"rto_max < 1m\"]"].map(compare), [0, 3]);
    assert!(folder.read("junit.xml").contains("none of the disasters applies to this design"));
}

#[test]
fn a_change_for_the_worse_is_shown_at_its_line_and_by_a_command_that_fails_again() {
    let folder = Folder::new();
    let stock = "include = \"builtin/architectures/stock-qjm.toml\"\n[config.hdfs]\n";
    let slower = "ipc.client.connect.retry.interval = 30000";
    let (old, new) =
        (folder.file("old.toml", stock), folder.file("new.toml", &format!("{stock}{slower}\n")));
    let (out, sarif) = (folder.path("out"), folder.file("worse.sarif", ""));
    let compared = ["compare", &new, "builtin/disasters/process-kill.toml", "--baseline", &old];
    let judged = ["--fail-if-worse", "rto_p50,rpo", "--runs", "12", "--sarif", &sarif, "--out"];
    let (text, _, status) = outcome(&[&compared[..], &judged, &[&out.to_string_lossy()]].concat());
    assert_eq!(status, 1, "{text}");
    assert!(text.contains("--fail-if-worse"), "{text}");
    assert_eq!(pointed_at(&folder.read("worse.sarif")), slower);
}

#[test]
fn a_bug_of_a_system_that_is_not_there_is_refused() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{ENSEMBLE}{WRITER}"));
    for command in ["run", "fuzz"] {
        let (_, why, status) = outcome(&[command, &design, "--plant", "HDFS-3845"]);
        assert!(status == 2 && why.contains("does not run the affected system"), "{why}");
    }
}

#[test]
fn what_was_found_in_the_honest_models_stays_mended() {
    let (text, why, status) =
        outcome(&["replay", concat!(env!("CARGO_MANIFEST_DIR"), "/tests/findings"), "--runs=0"]);
    assert_eq!(status, 0, "{text}{why}");
}

#[test]
fn two_runs_part_where_one_has_a_fault_and_that_is_told_in_words() {
    let folder = Folder::new();
    let calm = format!("run = {{ horizon = \"5s\", jitter = \"0s\" }}\n{ENSEMBLE}{WRITER}");
    let kill = "[[fault]]\nkind = \"kill\"\ntarget = \"zk2\"\nat = \"1s\"\nuntil = \"never\"\n";
    let (one, other) =
        (folder.file("a.toml", &calm), folder.file("b.toml", &(calm.clone() + kill)));
    assert_eq!(outcome(&["trace", &one, "--diff", &one]).2, 0);
    let (text, _, status) = outcome(&["trace", &one, "--diff", &other]);
    let last = text.lines().last().unwrap_or_default();
    assert!(status == 1 && last.starts_with('+') && last.ends_with("zk2        killed"), "{text}");
    assert!(!text.contains('{'), "{text}");
}

/// No runner of GitHub or GitLab is asked: only that `hadr` knows every flag that they give it.
#[test]
fn the_jobs_that_can_be_copied_use_flags_and_files_that_there_are() {
    let jobs = [include_str!("../../docs/ci/github.yml"), include_str!("../../docs/ci/gitlab.yml")];
    for job in jobs.map(|job| job.replace("\\\n", " ")) {
        for command in ["replay", "fuzz", "compare"] {
            let (help, start) = (outcome(&[command, "--help"]).0, format!("hadr {command} "));
            let lines: Vec<_> = job.lines().filter(|line| line.contains(&start)).collect();
            assert!(!lines.is_empty(), "{command}");
            let flags = lines.iter().flat_map(|line| line.split(' '));
            for flag in flags.filter(|word| word.starts_with("--")) {
                assert!(help.contains(&format!("{flag} <")), "hadr {command} {flag}");
            }
        }
        for variable in [" DESIGN: ", " FINDINGS: "] {
            let path = job.split(variable).nth(1).and_then(|rest| rest.split(' ').next());
            let path = format!("{}/{}", env!("CARGO_MANIFEST_DIR"), path.expect(variable));
            assert!(std::path::Path::new(&path).exists(), "{path}");
        }
    }
}

#[test]
fn a_key_that_is_set_by_hand_and_read_by_nobody_is_refused() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{ENSEMBLE}admin.serverPort = 8080\n"));
    assert_eq!(outcome(&["run", &design]).2, 0, "in a file there are many such");
    let (_, why, status) = outcome(&["run", &design, "--set", "config.zookeeper.no.such.key=1"]);
    assert!(status == 2 && why.contains("no model uses the key \"no.such.key\""), "{why}");
}

/// Nothing is learnt of a disaster that never strikes, nor of losses from a few runs.
#[test]
fn a_gate_is_not_passed_by_runs_that_tried_nothing() {
    let folder = Folder::new();
    let design = format!("objectives = [\"rto_max < 2m\"]\n{ENSEMBLE}{WRITER}");
    let design = folder.file("design.toml", &design);
    let (junit, out) = (folder.path("junit.xml"), folder.path("out"));
    let gate = |trigger: &str, more: &[&str]| {
        let fault =
            format!("[[fault]]\nkind = \"kill\"\ntarget = \"zookeeper\"\nfor = \"1s\"\n{trigger}");
        let disaster = folder.file("kill.toml", &fault);
        let (junit, out) = (junit.to_string_lossy(), out.to_string_lossy());
        let words = ["compare", &design, &disaster, "--set", "run.horizon=5m", "--quiet"];
        let status = outcome(&[&words[..], &["--junit", &junit, "--out", &out], more].concat()).2;
        (status, folder.read("junit.xml").contains("<failure"))
    };
    let (strikes, never) = ("at = \"1s\"", "on = { claimed = \"active\" }");
    assert_eq!(gate(strikes, &["--runs", "2"]), (0, false));
    assert_eq!(gate(never, &["--runs", "2"]), (3, true));
    let beside = |runs| ["--baseline", &design, "--fail-if-worse", "rpo", "--runs", runs];
    assert_eq!(gate(strikes, &beside("2")), (3, true));
    assert_eq!(gate(strikes, &beside("7")), (0, false));
}

#[test]
fn a_finding_that_was_not_watched_for_long_enough_is_not_mended() {
    let folder = Folder::new();
    let fault =
        "kind = \"kill\"\ntarget = \"zookeeper\"\npick = \"all\"\nat = \"1s\"\nfor = \"59s\"";
    let found = "property = \"service/returns-after-heal\"\nseed = 0";
    let status = |horizon: &str| {
        let text = format!("{ENSEMBLE}{WRITER}[[fault]]\n{fault}\n[finding]\n{found}\n");
        let design = folder.file("design.toml", &text);
        let text =
            format!("include = {design:?}\nrun = {{ horizon = {horizon:?}, jitter = \"0s\" }}");
        outcome(&["replay", &folder.file("found.toml", &text)]).2
    };
    assert_eq!(["60100ms", "5m"].map(status), [3, 0]);
}

#[cfg(unix)]
#[test]
fn what_is_written_spares_links_and_neighbours() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{ENSEMBLE}{WRITER}"));
    let (target, link) = (folder.file("target.txt", ""), folder.path("link.txt"));
    std::os::unix::fs::symlink(&target, &link).expect("a link");
    folder.file("plain.part", "mine");
    for path in [&link, &folder.path("plain.txt")] {
        assert_eq!(outcome(&["trace", &design, "--to", "1", "-o", &path.to_string_lossy()]).2, 0);
    }
    assert!(link.is_symlink() && folder.read("target.txt") == folder.read("plain.txt"));
    assert_eq!(folder.read("plain.part"), "mine");
}

const KILL: &str =
    "[[fault]]\nkind = \"kill\"\ntarget = \"zk-leader\"\nat = \"1s\"\nfor = \"5s\"\n";
const BRIEF: &str =
    "run = { warm_up = \"5s\", horizon = \"2m\", jitter = \"0s\", stability = \"5s\" }\n";

#[test]
fn files_of_one_name_are_not_taken_for_each_other() {
    let folder = Folder::new();
    let (design, out) = (format!("{BRIEF}{ENSEMBLE}{WRITER}"), folder.path("out"));
    let (out, junit) = (&*out.to_string_lossy(), folder.file("junit.xml", ""));
    let (old, kill) = (folder.file("old/mine.toml", &design), folder.file("a/blow.toml", KILL));
    let compare =
        |more: &[&str]| outcome(&[&["compare", "--runs", "6", "--out", out], more].concat());

    let stop = folder.file("b/blow.toml", &KILL.replace("kill", "stop").replace("5s", "30s"));
    let gate = ["--baseline", &old, "--fail-if-worse", "rto_p50"];
    assert_eq!(
        compare(&[&[&*old, &kill, &stop], &gate[..]].concat()).2,
        0,
        "it is its own baseline"
    );
    let slow = folder.file("baseline.toml", &design.replace("db.auto", "tickTime = 4000\ndb.auto"));
    assert_eq!(compare(&[&[&*old, &slow, &stop], &gate[..]].concat()).2, 1);

    let new = folder.file("new/mine.toml", &format!("objectives = [\"rto < 1s\"]\n{design}"));
    assert_eq!(compare(&[&old, &new, &stop, "--junit", &junit]).2, 1);
    assert!(folder.read("junit.xml").contains("<failure"));
    assert_eq!(outcome(&["compare", &new, &stop, "--runs", "0"]).2, 2);
}

#[test]
fn faults_that_are_set_strike_or_are_refused() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{BRIEF}{ENSEMBLE}{WRITER}"));
    let (kill, out) = (folder.file("kill.toml", KILL), folder.path("out"));
    let out = out.to_string_lossy();
    let stop = r#"fault=[{ kind = "stop", target = "zk-leader", at = "1s", for = "5s" }]"#;
    let (text, ..) = outcome(&["run", &design, "--under", &kill, "--set", stop, "--details"]);
    assert!(text.contains("paused (SIGSTOP)") && !text.contains("killed"), "{text}");
    let compare =
        |set| outcome(&["compare", &design, "--runs", "1", "--set", set, "--out", &out]).2;
    assert_eq!([compare(stop), compare("fault.7.at=1s")], [0, 2]);

    let sweep =
        |over| outcome(&["sweep", &design, &kill, "--runs", "1", "--over", over, "--out", &out]);
    assert_eq!(sweep("fault.0.at=1s,2s").2, 0);
    let (text, _, status) = sweep("fault.0.at=1s,2h");
    assert!(status == 3 && text.contains("2h: in 1 run faults were skipped"), "{text}");
}

#[test]
fn a_finding_is_judged_by_its_own_plants_and_by_no_objective() {
    let folder = Folder::new();
    let fuzzed = format!("{}/scenarios/fuzz/zookeeper.toml", env!("CARGO_MANIFEST_DIR"));
    let own = "plants = [\"ZOOKEEPER-1208\"]\nobjectives = [\"rto < 1ms\"]";
    let design = folder.file("design.toml", &format!("include = {fuzzed:?}\n{own}"));
    let out = folder.path("what was found").to_string_lossy().into_owned();
    let (_, told, status) = outcome(&["fuzz", &design, "--runs", "16", "--quiet", "--out", &out]);
    assert!(status == 1 && told.contains(&format!("hadr replay '{out}/")), "{told}");
    assert_eq!(outcome(&["replay", &out]).2, 0, "a planted bug is expected to show");
    let file = std::fs::read_dir(&out).expect("it was made").next().expect("a finding");
    let finding = folder.read(&file.expect("its name").path().to_string_lossy());
    assert!(finding.contains("objectives = []"), "{finding}");
}

/// Status and all that is printed of a command over the ensemble, with more in its file.
fn of_ensemble(more: &str, command: &[&str]) -> (i32, String) {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{BRIEF}{more}\n{ENSEMBLE}{WRITER}"));
    let out = folder.path("out").to_string_lossy().into_owned();
    let out: &[&str] = if command[0] == "replay" { &[] } else { &["--out", &out] };
    let (text, told, status) = outcome(&[&[command[0], &design], &command[1..], out].concat());
    (status, text + &told)
}

#[test]
fn a_fault_at_the_horizon_does_not_pass_for_harmless() {
    let dark = |at| {
        let fault = format!(
            r#"{{ kind = "silence", target = "zookeeper", at = "{at}", until = "never" }}"#
        );
        format!("objectives = [\"rto < 1s\"]\nfault = [{fault}]")
    };
    for (at, why) in [("119999ms", "too soon after"), ("120500ms", "after the end of the run")] {
        let (status, text) = of_ensemble(&dark(at), &["run"]);
        assert!(status == 3 && text.contains(why), "{text}");
        assert_eq!(of_ensemble(&dark(at), &["compare", "--runs", "1"]).0, 3);
    }
    assert_eq!(of_ensemble("", &["run", "--set", "run.measure_from=1h"]).0, 2);
    assert_eq!(of_ensemble("", &["run", "--lineage", "999999999:1"]).0, 2);
}

#[test]
fn lost_writes_are_those_of_every_service_and_a_missing_service_keeps_no_objective() {
    let folder = Folder::new();
    let design = r#"include = "builtin/architectures/stock-qjm.toml"
        objectives = ["lost_acked = 0"]
        workload = [{ service = "hdfs-meta-read", clients = 1, rate = "1/s" },
                    { service = "hdfs-meta-write", clients = 1, rate = "1/s" }]
        fault = [{ kind = "restore", target = "journalnode", taken = "5s", at = "30s" },
                 { kind = "restore", target = "namenode", taken = "5s", at = "30s" }]"#;
    let (text, ..) = outcome(&["run", &folder.file("design.toml", design)]);
    assert!(text.contains("lost_acked = 0: measured "), "{text}");
    assert_eq!(of_ensemble(r#"objectives = ["kudu-upsert.split_brain = 0"]"#, &["run"]).0, 3);
}

#[test]
fn a_delay_of_messages_ends_when_its_trigger_is_overdue() {
    let folder = Folder::new();
    let late = r#"fault = [{ kind = "message-late", target = "active-namenode", by = "5s",
        at = "1s", message = "QJournalProtocol.journal",
        until = { note = "zkfc/fenced", before = "10s" } }]"#;
    let design = format!("{}/scenarios/fuzz/hdfs-ha.toml", env!("CARGO_MANIFEST_DIR"));
    let design =
        folder.file("late.toml", &format!("include = {design:?}\nrun.jitter = \"0s\"\n{late}"));
    let (json, ..) = outcome(&["run", &design, "--format", "json"]);
    let record: serde_json::Value = serde_json::from_str(&json).expect("it is JSON");
    assert_eq!(record["faults"][0]["until_s"].as_f64(), Some(40.0), "{}", record["faults"]);
}

#[test]
fn what_a_file_expects_is_judged_and_what_nobody_reads_is_told() {
    let expects = |verdict| format!("expect = {{ seeds = 2, verdict = \"{verdict}\" }}");
    assert_eq!(of_ensemble(&expects("passed"), &["replay"]).0, 0);
    assert_eq!(of_ensemble(&expects("violated"), &["replay"]).0, 1);
    assert_eq!(of_ensemble(r#"expect.measures."kudu-upsert.rto" = "< 1s""#, &["replay"]).0, 1);
    assert_eq!(of_ensemble("", &["replay"]).0, 2);
    let (status, text) = of_ensemble("config.hdfs.dfs.nonsense = 1", &["run"]);
    assert!(status == 0 && text.contains("design.toml:2: dfs.nonsense"), "{text}");
}

#[test]
fn years_that_could_see_nothing_are_refused() {
    let design = "builtin/architectures/stock-qjm.toml";
    for (set, why) in [
        ("run.jitter=1h", "too short to observe an episode"),
        ("config.hdfs.dfs.ha.automatic-failover.enabled=false", "even without faults"),
    ] {
        let (_, told, status) = outcome(&["years", design, "--runs", "2", "--set", set]);
        assert!(status == 2 && told.contains(why), "{told}");
    }
}

#[test]
fn an_import_says_what_its_scenario_has_mended_and_a_check_hears_what_is_set() {
    let (folder, key) = (Folder::new(), "ha.zookeeper.session-timeout.ms");
    let lines = [("fs.defaultFS", "hdfs://h1:8020"), (key, "10s")];
    let lines = lines.map(|(key, value)| {
        format!("<property><name>{key}</name><value>{value}</value></property>")
    });
    let site =
        folder.file("site.xml", &format!("<configuration>{}</configuration>", lines.concat()));
    let (_, told, status) = outcome(&["import", "--hdfs-site", &site]);
    assert!(
        status == 0 && told.contains("critical: ") && told.contains("keys/not-a-number"),
        "{told}"
    );
    let check = |more: &[&str]| outcome(&[&["check", "--hdfs-site", &site], more].concat()).2;
    assert_eq!([check(&[]), check(&["--set", &format!("config.hdfs.{key}=10000")])], [1, 0]);
}

#[test]
fn a_misspelt_phase_is_refused() {
    let (status, said) = of_ensemble("[expect]\nphases = { detektion = \"< 1s\" }", &["replay"]);
    assert!(status == 2 && said.contains("did you mean \"detection\""), "{said}");
}

#[test]
fn a_check_tells_machines_of_files_that_there_are_however_quiet() {
    let folder = Folder::new();
    let first = "include = 'builtin/architectures/tutorial-sshfence.toml'";
    let (sarif, ..) =
        outcome(&["check", &folder.file("a.toml", first), "--format", "sarif", "--quiet"]);
    assert_eq!(pointed_at(&sarif), first);
}

#[test]
fn a_design_that_never_serves_is_not_the_fault_of_a_disaster() {
    let pair = ["builtin/architectures/stock-qjm.toml", "builtin/disasters/process-kill.toml"];
    let by_hand = "config.hdfs.dfs.ha.automatic-failover.enabled=false";
    let (folder, brief) = (Folder::new(), "run.horizon=2m");
    let out = folder.path("out").display().to_string();
    let flags = ["--runs", "1", "--set", by_hand, "--set", brief, "--out", &out];
    let (_, said, status) = outcome(&[&["compare"], &pair[..], &flags].concat());
    assert!(status == 2 && said.contains("is unavailable even without faults"), "{said}");
}

#[test]
fn a_gate_needs_a_disaster_and_says_how_many_runs() {
    let folder = Folder::new();
    let design = folder.file("design.toml", &format!("{BRIEF}{ENSEMBLE}{WRITER}"));
    let out = folder.path("out").display().to_string();
    let gate = ["compare", "--baseline", &design, "--fail-if-worse", "rto_p99", "--runs", "2"];
    let gate = |files: &[&str]| outcome(&[&gate, files, &["--out", &out]].concat());
    let (_, said, status) = gate(&[&design]);
    assert!(status == 2 && said.contains("add a disaster"), "{said}");
    // The least n for which 0.99^n < 0.05.
    let (_, said, status) = gate(&[&design, &folder.file("kill.toml", KILL)]);
    assert!(status == 3 && said.contains("--runs 299"), "{said}");
}

#[test]
fn a_check_marks_the_line_that_it_refuses() {
    let folder = Folder::new();
    let zoo = folder.file("zoo.cfg", "dataDir=/d\ntickTime=soon\n");
    let (sarif, _, status) = outcome(&["check", "--zoo-cfg", &zoo, "--format", "sarif"]);
    assert_eq!((pointed_at(&sarif).as_str(), status), ("tickTime=soon", 2));
}

#[test]
fn a_design_that_cannot_be_built_does_not_pass_its_check() {
    let relative = "config.hdfs.ha.zookeeper.parent-znode=hadoop-ha";
    for (command, expected) in [("check", 3), ("run", 2)] {
        let (_, said, status) =
            outcome(&[command, "builtin/architectures/stock-qjm.toml", "--set", relative]);
        assert!(status == expected && said.contains("begins with /"), "{said}");
    }
}
