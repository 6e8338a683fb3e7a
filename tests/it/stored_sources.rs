//! Stored results contain their input files and none of their secrets.

use std::path::Path;

use serde_json::Value;

use crate::cli::{Folder, KILL, SMALL};
use crate::gates::{ENSEMBLE, WRITER};
use crate::output_files::design_and_disaster;

const SECRET: &str = "hunter2";
const SETTINGS: &str = r#"
config.hdfs.dfs.ha.fencing.methods = "shell(ipmi -P hunter2 a)\nshell(ipmi -P hunter2 b)"
config.hdfs.fs.azure.sas.x = "hunter2" # hunter2
config.hive.javax.jdo.option.ConnectionURL = "jdbc:mysql://u:hunter2@db/h?password=hunter2"
"#;

/// Runs a command that writes to `out`, and checks its output and files for the secret.
#[track_caller]
fn run_discreetly(folder: &Folder, command: &str, status: i32) -> String {
    fn contents(path: &Path) -> String {
        match path.read_dir() {
            Ok(entries) => entries.map(|entry| contents(&entry.unwrap().path())).collect(),
            Err(_) => String::from_utf8(std::fs::read(path).unwrap_or_default()).unwrap(),
        }
    }
    let (found, text) = folder.run(command);
    assert_eq!(found, status, "{command}: {text}");
    let all = contents(&folder.path("out")) + &text;
    assert_eq!(all.lines().find(|line| line.contains(SECRET)), None, "{command}");
    text
}

fn stored_run(folder: &Folder) -> Value {
    serde_json::from_str(&folder.read("out/run.json")).unwrap()
}

#[test]
fn results_replay_without_their_files() {
    let (folder, elsewhere) = (design_and_disaster(), Folder::new());
    folder.file("top.toml", "include = 'a.toml'\ncpu.slower = +1.50");
    folder.file("site.toml", "config.hdfs.hadr.namenode.jvm-start = 1_000");
    folder.file("prices.toml", &folder.run("list prices").1);
    let set = "--set config=@site.toml --set fault.0.for=3s --out out";
    let compare =
        format!("compare top.toml kill.toml --baseline a.toml --prices prices.toml {set}");
    folder.expect(&format!("run top.toml --under kill.toml {set}"), 0, "");
    folder.expect(&format!("{compare} --runs 2"), 0, "");
    folder.expect(&format!("{compare} --runs 2 --shard 1/1"), 0, "");
    for file in ["run.json", "manifest.json", "shard-1-of-1.jsonl"] {
        elsewhere.file(file, &folder.read(&format!("out/{file}")));
    }
    elsewhere.expect("replay run.json", 0, "same run");
    elsewhere.expect("replay manifest.json", 0, "same campaign");
    elsewhere.expect("trace run.json", 0, "killed");
    elsewhere.expect("merge shard-1-of-1.jsonl --out out", 0, "");
    assert_eq!(elsewhere.read("out/summary.json"), folder.read("out/summary.json"));

    folder.file("a.toml", &SMALL.replace("5/s", "6/s"));
    folder.expect("replay out/run.json", 0, "top.toml has changed (workload.0.rate)");
}

#[test]
fn differing_replay_names_the_change() {
    let folder = design_and_disaster();
    folder.expect("run a.toml --under kill.toml --out out", 0, "");
    let mut run = stored_run(&folder);
    run["sources"]["files"]["kill.toml"]["fault"][0]["for"] = "9s".into();
    run["models"]["hdfs"] = "1".into();
    folder.file("run.json", &run.to_string());
    folder.expect("replay run.json", 1, "scenario a has changed");
    folder.expect("replay run.json", 1, "model hdfs: stored version 1, now");
}

#[test]
fn run_without_sources_finds_its_files_above_it() {
    let folder = design_and_disaster();
    folder.expect("run a.toml --under kill.toml --out out", 0, "");
    let mut run = stored_run(&folder);
    run.as_object_mut().unwrap().remove("sources");
    let file = folder.file("out/run.json", &run.to_string());
    Folder::new().expect(&format!("replay {file}"), 0, "same run");
}

#[test]
fn redacted_commands_keep_their_outcomes() {
    let folder = design_and_disaster();
    let design = format!("include = 'builtin/architectures/stock-qjm.toml'\n{SETTINGS}{KILL}");
    let digest = |arguments: &str| {
        run_discreetly(&folder, &format!("{arguments} --out out"), 0);
        run_discreetly(&folder, "replay out/run.json", 0);
        stored_run(&folder)["history_digest"].clone()
    };
    let slow = |command| {
        let outcome = format!("ipmi -P hunter2 {command} => success after 3s");
        digest(&format!("run b.toml --set 'config.hdfs.hadr.fencing.shell.outcomes={outcome}'"))
    };
    let reproduce = || stored_run(&folder)["reproduce"].as_str().unwrap().replacen("hadr ", "", 1);
    folder.file("b.toml", &design);
    assert_ne!(slow("a"), slow("b"));
    folder.expect(&reproduce(), 2, "cannot tell which ipmi command");
    folder.file("b.toml", &design.replace("shell(ipmi -P hunter2 b)", ""));
    assert_eq!(slow("a"), digest(&reproduce()));
}

#[test]
fn campaigns_findings_and_traces_hold_no_secrets() {
    let folder = design_and_disaster();
    folder.file("site.toml", SETTINGS);
    folder.file("pair.toml", &format!("{}{WRITER}", ENSEMBLE.replace("= 3", "= 2")));
    let methods = "config.hdfs.dfs.ha.fencing.methods=shell(x hunter2)";
    let sets = format!("--set config=@site.toml --set '{methods}' --out out");
    let fault = "{kind='misconfigure', target='zkfc', at='1s', for='5s', \
                 key='dfs.ha.fencing.methods', value='shell(x hunter2)'}";
    let faulty = format!("builtin/architectures/stock-qjm.toml --set \"fault=[{fault}]\"");
    for (command, status) in [
        (format!("compare a.toml kill.toml --runs 1 --shard 1/1 {sets}"), 0),
        ("merge out/shard-1-of-1.jsonl --out out".into(), 0),
        (format!("sweep a.toml kill.toml --runs 1 --out out --over '{methods},a.B(hunter2)'"), 0),
        (format!("fuzz pair.toml --sweep single --junit out/junit {sets}"), 1),
        (format!("run {faulty} --details --out out"), 0),
        (format!("trace a.toml --format perfetto --set='{methods}'"), 0),
        (format!("run a.toml '{methods}'"), 2),
    ] {
        run_discreetly(&folder, &command, status);
    }
    folder.expect("replay out", 1, "digests match");
}

#[test]
fn errors_quote_no_secrets() {
    let folder = Folder::new();
    for setting in [
        "dfs.ha.fencing.methods = shell(x hunter2)",
        "dfs.ha.fencing.method = 'shell(x hunter2)'",
        "dfs.ha.fencing.methods = \"\"\"shell(x\nhunter2\\q)\"\"\"",
        "hadr.fencing.shell.outcomes = 'x hunter2 -> hang'",
        "javax.jdo.option.ConnectionURL = \"jdbc:mysql://u:hunter2@db/h",
        "fs.s3a.secret.key = hunter2",
    ] {
        let design = "include = 'builtin/architectures/stock-qjm.toml'";
        folder.file("a.toml", &format!("{design}\n[config.hdfs]\n{setting}"));
        assert!(run_discreetly(&folder, "run a.toml", 2).starts_with("error: a.toml:"));
    }
    let url = "javax.jdo.option.ConnectionURL=jdbc:mysql://db/h?socketTimeout=1;password=hunter2";
    let command = format!("run builtin/architectures/full-stack.toml --set 'config.hive.{url}'");
    assert!(run_discreetly(&folder, &command, 2).contains("socketTimeout"));
}
