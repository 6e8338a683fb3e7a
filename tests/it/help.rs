//! Help pages, flag aliases, and stored files that contain command lines.

use std::path::Path;

use assert_cmd::Command;
use serde_json::Value;

use crate::cli::Folder;

/// Runs hadr in a folder and returns its stdout, stderr and exit status.
fn hadr(folder: &Folder, arguments: &str) -> (String, String, i32) {
    let output = Command::new(env!("CARGO_BIN_EXE_hadr"))
        .env("HADR_CACHE_SIZE", "0")
        .args(shlex::split(arguments).expect("balanced quotes"))
        .current_dir(folder.path("."))
        .env("COLUMNS", "80")
        .output()
        .expect("hadr starts");
    let text = |bytes| String::from_utf8(bytes).expect("UTF-8 output");
    (text(output.stdout), text(output.stderr), output.status.code().expect("an exit status"))
}

/// Returns the help page. Clap parses from the left, so this also validates the arguments.
fn help(arguments: &str) -> String {
    let (page, stderr, status) = hadr(&Folder::new(), &format!("{arguments} --help"));
    assert_eq!(status, 0, "{arguments}: {stderr}");
    page
}

/// Lists the subcommands, and an empty name for the top level.
fn commands() -> Vec<String> {
    let page = help("");
    let rows = page.lines().take_while(|line| *line != "Options:");
    let names = rows.filter_map(|row| row.strip_prefix("  ")?.split(' ').next());
    let names = names.filter(|name| !name.is_empty());
    let names = Vec::from_iter(names.chain([""]).map(String::from));
    assert!(names.len() > 15, "{page}");
    names
}

const ENSEMBLE: &str = r#"
include = "builtin/fuzz/zookeeper.toml"
workload = [{ service = "zk-write", clients = 1, rate = "1/s" }]
"#;

fn small_scenario() -> Folder {
    let folder = Folder::new();
    folder.file("small.toml", ENSEMBLE);
    folder
}

#[test]
fn every_help_page_ends_with_two_valid_examples() {
    let scenarios = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios");
    for command in commands() {
        let page = help(&command).replace("\\\n", "");
        let (_, block) = page.split_once("\nExamples:\n").expect(&command);
        assert_eq!(block.split("\n\n").count(), 2, "{block}");
        for example in block.split("\n\n") {
            let (comment, lines) = example.split_once('\n').expect(example);
            assert!(comment.starts_with("  # "), "{example}");
            assert!(lines.contains(&format!("hadr {command}")), "{example}");
            for line in lines.lines().filter(|line| !line.starts_with("  printf ")) {
                let arguments = line.strip_prefix("  hadr ").expect(line);
                help(arguments.split_once(" > ").map_or(arguments, |(arguments, _)| arguments));
                for path in arguments.split(' ').filter_map(|word| word.strip_prefix("builtin/")) {
                    assert!(scenarios.join(path).is_file(), "{line}");
                }
            }
        }
    }
}

#[test]
fn short_help_hides_rare_options_and_the_other_references_keep_them() {
    let print = |arguments: &str| hadr(&Folder::new(), arguments).0;
    let completions = print("completions bash");
    for (command, usual, rare) in [
        ("plan", "--runs", "--percentile"),
        ("assess", "--rto", "--kafka-mirror"),
        ("compare", "--baseline", "--shard"),
        ("fuzz", "--time", "--swarm"),
    ] {
        let short = print(&format!("{command} -h"));
        assert!(short.contains(usual) && !short.contains(rare), "{short}");
        assert!(help(command).contains(rare) && completions.contains(rare), "{command} {rare}");
    }
}

#[test]
fn bare_command_suggests_the_overview() {
    assert!(hadr(&Folder::new(), "").1.contains("hadr compare overview"));
}

/// Every renamed flag and value that a shard can store, as version 0.1.0 wrote them.
const OLD_FUZZ_FLAGS: &str =
    "--also disk-lie --also typo --plant ZOOKEEPER-1154 --leg 16 --past-known";
const NEW_FUZZ_FLAGS: &str = "--also disk-fake-sync --also misconfigure \
                              --inject-bug ZOOKEEPER-1154 --batch-size 16 --skip-known-bugs";

#[test]
fn shards_with_old_flag_names_merge() {
    let folder = small_scenario();
    for index in [1, 2] {
        let command = format!("fuzz small.toml --runs 32 {NEW_FUZZ_FLAGS} --shard {index}/2");
        let (path, stderr, status) = hadr(&folder, &command);
        assert_eq!(status, 0, "{stderr}");
        let shard = folder.read(path.trim());
        assert!(shard.contains(NEW_FUZZ_FLAGS), "{shard}");
        folder.file(&format!("new-{index}"), &shard);
        folder.file(&format!("old-{index}"), &shard.replace(NEW_FUZZ_FLAGS, OLD_FUZZ_FLAGS));
    }
    let expected = hadr(&folder, "merge new-1 new-2");
    assert!(expected.0.contains("32 runs"), "{expected:?}");
    for shards in ["old-1 old-2", "old-1 new-2", "new-1 old-2"] {
        assert_eq!(hadr(&folder, &format!("merge {shards}")), expected, "{shards}");
    }

    folder.file("other-2", &folder.read("old-2").replace("--leg 16", "--leg 32"));
    let (_, stderr, status) = hadr(&folder, "merge new-1 other-2");
    assert!(status == 2 && stderr.contains("belong to different campaigns"), "{stderr}");
}

#[test]
fn finding_for_a_builtin_scenario_replays_from_any_folder() {
    let (origin, elsewhere) = (Folder::new(), Folder::new());
    let scenario = "builtin/fuzz/zookeeper.toml";
    origin.file(scenario, "a file on disk must not shadow the built-in scenario");
    let command = format!("fuzz {scenario} --inject-bug ZOOKEEPER-1154 --format json");
    let (stdout, stderr, status) = hadr(&origin, &command);
    assert_eq!(status, 1, "{stderr}");
    let report: Value = serde_json::from_str(&stdout).expect("valid JSON");
    let finding = report["findings"][0]["file"].as_str().expect("a finding");
    elsewhere.file("regressions/moved.toml", &origin.read(finding));

    let (stdout, stderr, status) = hadr(&elsewhere, "replay regressions");
    assert!(
        status == 0 && stdout.contains("is violated as expected; digests match"),
        "{stdout}{stderr}"
    );
}
