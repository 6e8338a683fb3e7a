//! Gates: what a job in CI relies on does not pass where nothing was looked at.
//!
//! Here: exit statuses of `fuzz`, `replay` and `compare` on designs that are broken or empty.
//! Never here: how a search goes (`fuzz`).
//! Modelled on: DESIGN 6.

use crate::cli::{Folder, outcome};

const ENSEMBLE: &str = "[topology.roles]\nzookeeper = 3\n\
                        [config.zookeeper]\nprofile = \"zookeeper-3.9\"\ndb.autocreate = false\n";
const WRITER: &str = "[[workload]]\nservice = \"zk-write\"\nclients = 1\nrate = \"1/s\"\n";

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
    assert_eq!(search(&used, &["--runs", "0"]).0, 2);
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
    assert_eq!(replay(&finding), 0, "a planted bug is expected to show");
    let to_hold = finding.replace("verdict = \"violated\"", "verdict = \"passed\"");
    assert_eq!(replay(&to_hold), 1);
    let of = |property: &str| to_hold.replace("y = \"role/belief", &format!("y = \"{property}"));
    assert_eq!(replay(&of("log/matching")), 1, "another one breaks in its place");
    assert_eq!(replay(&of("role/beleif")), 2);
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
        assert!(status == 2 && why.contains("this design has no process"), "{why}");
    }
}

#[test]
fn what_was_found_in_the_honest_models_stays_mended() {
    let (text, why, status) =
        outcome(&["replay", concat!(env!("CARGO_MANIFEST_DIR"), "/tests/findings")]);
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
    assert!(
        status == 1 && last.starts_with('+') && last.ends_with("zk2        is killed"),
        "{text}"
    );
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
    assert!(status == 2 && why.contains("no model reads \"no.such.key\""), "{why}");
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
