//! Tests that the run cache avoids simulation and never changes a result.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::cli::{Folder, KILL, SMALL};

const COMPARE: &str = "compare a.toml kill.toml";

fn inputs() -> Folder {
    let folder = Folder::new();
    folder.file("a.toml", SMALL);
    folder.file("b.toml", &SMALL.replace("5/s", "4/s"));
    folder.file("kill.toml", KILL);
    folder
}

fn files(path: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let paths = path.read_dir().into_iter().flatten().map(|entry| entry.unwrap().path());
    let read = |path: PathBuf| fs::read(&path).map_or(files(&path), |it| [(path, it)].into());
    paths.flat_map(read).collect()
}

fn command(program: impl AsRef<Path>, folder: &Folder, line: &str) -> Command {
    let mut command = Command::new(program.as_ref());
    command.args(shlex::split(line).unwrap()).current_dir(folder.path(""));
    command.env("HADR_CACHE_DIR", "cache").env_remove("HADR_CACHE_SIZE");
    command
}

fn hadr(folder: &Folder, line: &str) -> Command {
    command(env!("CARGO_BIN_EXE_hadr"), folder, line)
}

fn stderr(command: &mut Command) -> String {
    String::from_utf8(command.output().unwrap().stderr).unwrap()
}

/// Checks that the cache changes no output. Returns whether all, some or no runs were reused.
#[track_caller]
fn reused(folder: &Folder, line: &str) -> &'static str {
    let [cached, plain] = ["", "--no-cache"].map(|flag| {
        let output = hadr(folder, &format!("{line} --out out {flag}")).output().unwrap();
        let (written, notes) =
            (files(&folder.path("out")), String::from_utf8(output.stderr).unwrap());
        assert!(!written.is_empty(), "{notes}");
        fs::remove_dir_all(folder.path("out")).unwrap();
        ((output.status, output.stdout, written), notes)
    });
    assert!(cached.0 == plain.0 && !plain.1.contains("cache"), "{line}");
    let is_noted = |share: &&str| cached.1.contains(&format!("{share} runs came from the cache"));
    ["all", "some"].into_iter().find(is_noted).unwrap_or("none")
}

#[test]
fn simulates_only_what_is_new() {
    let folder = inputs();
    // A run that ends before this fault is repeated with a longer horizon.
    folder.file("long.toml", &KILL.replace("for = \"5s\"", "for = \"70s\""));
    for (more, expected) in [
        ("--runs 2", "none"),
        ("--runs 2 --set name=other --set 'objectives=[\"rto < 1s\"]'", "all"),
        ("--runs 2 --set data.stored_tb=50 --set recovery.replace_host=1h", "all"),
        ("--runs 2 --set workload.0.clients=2", "none"),
        ("--runs 2 --seed 100", "none"),
        ("--runs 2 b.toml long.toml", "some"),
        ("--runs 2 b.toml long.toml --prices cloud --rto 1m --downtime-cost 9", "all"),
        // With this many, the page's example runs are simulated separately.
        ("--runs 21", "some"),
        ("--runs 21 --rpo 0", "all"),
    ] {
        assert_eq!(reused(&folder, &format!("{COMPARE} {more}")), expected, "{more}");
    }
}

#[test]
fn sweeps_and_assessments_are_cached() {
    for line in ["sweep a.toml kill.toml --over workload.0.clients=1,2", "assess a.toml"] {
        let (folder, line) = (inputs(), format!("{line} --runs 1"));
        hadr(&folder, &line).output().unwrap();
        assert_eq!(reused(&folder, &line), "all", "{line}");
    }
}

#[test]
fn unusable_cache_changes_no_result() {
    let (folder, line) = (inputs(), &format!("{COMPARE} --runs 1"));
    hadr(&folder, line).output().unwrap();
    for (path, bytes) in files(&folder.path("cache")) {
        fs::write(path, String::from_utf8(bytes).unwrap().replace("00", "01") + " ").unwrap();
    }
    assert_eq!([(); 2].map(|()| reused(&folder, line)), ["none", "all"]);
    fs::remove_dir_all(folder.path("cache")).unwrap();
    folder.file("cache", "not a folder");
    assert_eq!(reused(&folder, line), "none");
    assert!(stderr(&mut hadr(&folder, line)).contains("runs were not cached"));
}

#[test]
fn environment_selects_the_cache_and_replay_ignores_it() {
    let (folder, line) = (inputs(), &format!("{COMPARE} --runs 1 --out out"));
    let status = |command: &mut Command| command.output().unwrap().status.code();
    assert_eq!(status(hadr(&folder, line).env("HADR_CACHE_SIZE", "lots")), Some(2));
    assert_eq!(status(hadr(&folder, line).env("HADR_CACHE_SIZE", "0")), Some(0));
    assert_eq!(status(hadr(&folder, line).arg("--no-cache")), Some(0));
    assert_eq!(status(&mut hadr(&folder, "replay out/manifest.json")), Some(0));
    assert!(!folder.path("cache").exists());
    status(hadr(&folder, line).env_remove("HADR_CACHE_DIR").env("XDG_CACHE_HOME", folder.path("")));
    assert!(!files(&folder.path("hadr")).is_empty());
}

#[cfg(target_os = "linux")]
#[test]
fn another_build_of_the_same_version_shares_nothing() {
    let (folder, line) = (inputs(), &format!("{COMPARE} --runs 1"));
    hadr(&folder, line).output().unwrap();
    let mut copy = command("sh", &folder, "-c 'cp \"$0\" other && echo >> other'");
    assert!(copy.arg(env!("CARGO_BIN_EXE_hadr")).status().unwrap().success());
    let notes = [(); 2].map(|()| stderr(&mut command(folder.path("other"), &folder, line)));
    assert_eq!(notes.map(|notes| notes.contains("from the cache")), [false, true]);
}

#[test]
fn nothing_in_the_cache_depends_on_a_secret() {
    let [one, other] = ["hunter2", "swordfish"].map(|secret| {
        let (folder, key) = (inputs(), "dfs.ha.fencing.methods");
        let value = format!("shell(ipmitool -P {secret})");
        let fault =
            format!("{}key = '{key}'\nvalue = '{value}'", KILL.replace("kill", "misconfigure"));
        folder.file("typo.toml", &fault);
        let line = format!(
            "compare builtin/architectures/stock-qjm.toml kill.toml typo.toml --runs 1 \
             --set 'config.hdfs.{key}={value}'"
        );
        let notes = stderr(&mut hadr(&folder, &line));
        let stored = Vec::from_iter(files(&folder.path("cache")).into_values());
        assert!(!stored.is_empty(), "{notes}");
        stored
    });
    assert!(one == other);
}
