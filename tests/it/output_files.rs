//! Outputs never destroy other files, are checked before the work, and keep names as text.

use serde_json::Value;

use crate::cli::{Folder, KILL, SMALL};

pub(super) fn design_and_disaster() -> Folder {
    let folder = Folder::new();
    folder.file("a.toml", SMALL);
    folder.file("kill.toml", KILL);
    folder
}

#[test]
fn outputs_never_replace_inputs() {
    let folder = design_and_disaster();
    let files = [
        ("a.toml", SMALL),
        ("h.xml", "<configuration/>"),
        ("site", "<configuration/>"),
        ("base", SMALL),
        ("top.toml", "include = 'base'"),
        ("run.json", r#"{"include": "a.toml"}"#),
        ("summary.json", r#"{"include": "a.toml"}"#),
    ];
    for (name, text) in files {
        folder.file(name, text);
    }
    for command in [
        "compare --junit a.toml kill.toml",
        "fuzz a.toml --sarif run.json",
        "replay a.toml --junit h.xml",
        "merge --sarif a.toml shard.jsonl",
        "run top.toml --html a.toml",
        "run run.json --out .",
        "compare a.toml --baseline summary.json --out .",
        "years summary.json --out .",
        "trace top.toml -o ./base",
        "import --hdfs-site h.xml -o h.xml",
        "import --hdfs-site site -o ./site",
    ] {
        folder.expect(command, 2, "would overwrite");
    }
    files.iter().for_each(|(name, text)| assert_eq!(folder.read(name), *text));
}

/// The input is missing, so the message shows that the output was checked first.
#[test]
fn unwritable_outputs_are_refused_first() {
    let folder = design_and_disaster();
    for command in [
        "run none --out",
        "run none --html",
        "trace none -o",
        "fuzz none --out",
        "years none --out",
        "sweep none --screen --out",
        "compare none --junit",
        "replay none --sarif",
        "validate none --scenario none --out",
    ] {
        folder.expect(&format!("{command} a.toml/x"), 2, "a.toml/x: cannot be written");
    }
}

#[test]
fn only_plots_of_the_replaced_result_are_removed() {
    let folder = design_and_disaster();
    let plot = "out/plots/rto-hdfs-meta-write-kill.svg";
    folder.expect("compare a.toml kill.toml --runs 2 --out out", 0, "");
    folder.file("out/plots/rto-my-copy.svg", &folder.read(plot));
    let count = || std::fs::read_dir(folder.path("out/plots")).unwrap().count();
    let before = count();
    folder.file("long.toml", &format!("name = '{}'\n{KILL}", "é".repeat(200)));
    folder.expect("compare a.toml long.toml --runs 2 --out out", 0, "");
    assert!(!folder.path(plot).exists() && folder.path("out/plots/rto-my-copy.svg").exists());
    assert_eq!(count(), before);

    let sweep = "sweep a.toml kill.toml --over fault.0.for=2s,9s --out sweep --runs";
    for (runs, has_plot) in [(8, true), (1, false)] {
        folder.expect(&format!("{sweep} {runs}"), 0, "");
        assert_eq!(folder.path("sweep/rto-hdfs-meta-write.svg").exists(), has_plot);
    }
}

#[test]
fn reports_escape_names_and_describe_rules() {
    let folder = design_and_disaster();
    folder.file("`<b>.toml", &format!("name = '=1+<h1>[a](b)'\nobjectives = ['rto<1ms']\n{SMALL}"));
    assert_cmd::Command::new(env!("CARGO_BIN_EXE_hadr"))
        .env("HADR_CACHE_SIZE", "0")
        .args("compare `<b>.toml kill.toml --runs 1 --out . --sarif sarif".split(' '))
        .current_dir(folder.path(""))
        .env("GITHUB_STEP_SUMMARY", "job.md")
        .assert()
        .code(1);
    assert!(folder.read("runs.csv").contains("\n'=1+<h1>"));
    let summary = folder.read("job.md");
    assert!(summary.contains(r"=1+&lt;h1>\[a\](b)") && !summary.contains("<b>"), "{summary}");
    let sarif: Value = serde_json::from_str(&folder.read("sarif")).unwrap();
    for field in ["shortDescription", "fullDescription", "help"] {
        assert!(sarif["runs"][0]["tool"]["driver"]["rules"][0][field]["text"].is_string());
    }
}

/// Runs `hadr` in a shell that `setup` has prepared, and returns its exit status.
#[cfg(unix)]
fn run_after(setup: &str, folder: &Folder, line: &str) -> Option<i32> {
    let mut shell = std::process::Command::new("sh");
    shell.args(["-c", &format!("{setup}; exec \"$0\" {line}"), env!("CARGO_BIN_EXE_hadr")]);
    shell.current_dir(folder.path("")).output().unwrap().status.code()
}

#[cfg(unix)]
#[test]
fn permissions_follow_the_umask() {
    use std::os::unix::fs::PermissionsExt;
    let folder = Folder::new();
    assert_eq!(run_after("umask 027", &folder, "init a.toml"), Some(0));
    assert_eq!(folder.path("a.toml").metadata().unwrap().permissions().mode() & 0o777, 0o640);
}

/// A limit on the size of files stands in for a full disk.
#[cfg(unix)]
#[test]
fn failed_write_keeps_the_earlier_result_and_leaves_no_draft() {
    let folder = design_and_disaster();
    let contents = || {
        let paths = folder.path("out").read_dir().unwrap().map(|entry| entry.unwrap().path());
        std::collections::BTreeMap::from_iter(paths.map(|path| {
            let content = std::fs::read(&path).unwrap();
            (path, content)
        }))
    };
    folder.expect("run a.toml --out out", 0, "");
    let earlier = contents();
    let status = run_after("trap '' XFSZ; ulimit -f 1", &folder, "run a.toml --seed 9 --out out");
    assert_eq!(status, Some(2));
    assert!(contents() == earlier);
}
