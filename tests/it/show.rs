//! Tests `hadr show`.

use std::path::{Path, PathBuf};

use hadr_scenario::{FileReader, Request, Vocabulary, load};

use crate::cases::Disk;
use crate::cli::{Folder, outcome};
use crate::scenario::Files;

const SCENARIOS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios");
/// Files that are only included, or are of another kind.
const NO_SCENARIOS: [&str; 3] = ["/base.toml", "/fidelity/testbed.toml", "/accepted-findings.toml"];

/// Every TOML file below `folder`.
pub(crate) fn toml_files(folder: &Path) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let all = paths.flat_map(|path| if path.is_dir() { toml_files(&path) } else { vec![path] });
    all.filter(|path| path.extension().is_some_and(|end| end == "toml")).collect()
}

pub(crate) fn shown(folder: &Folder, arguments: &str) -> String {
    let (status, text) = folder.run(&format!("show {arguments}"));
    assert_eq!(status, 0, "{arguments}: {text}");
    text
}

/// The scenario hash and the digests of a run.
pub(crate) fn identity(folder: &Folder, arguments: &str) -> Vec<String> {
    let (_, text) = folder.run(&format!("run {arguments} --format json"));
    let is_hash = |line: &&str| line.contains("digest\":") || line.contains("\"scenario_hash\":");
    let hashes = Vec::from_iter(text.lines().filter(is_hash).map(str::to_string));
    assert!(2 <= hashes.len(), "{arguments}: {text}");
    hashes
}

#[test]
#[ignore = "run by .ci/long commands"]
fn every_builtin_scenario_equals_its_resolved_form() {
    let vocabulary = &Vocabulary::of(&hadr_integrations::registry());
    let mut compared = 0;
    for path in toml_files(Path::new(SCENARIOS)) {
        let path = path.to_str().unwrap();
        let original = match load(path, &[], &Disk, vocabulary) {
            Ok(loaded) => loaded.document,
            Err(_) if NO_SCENARIOS.iter().any(|end| path.ends_with(end)) => continue,
            Err(error) => panic!("{error}"),
        };
        let text = Request { path, sets: &[], reader: &Disk, vocabulary }.resolved_toml(true);
        let files = Files::of(&[("copy.toml", &text.unwrap())]);
        let copy = load("copy.toml", &[], &files, vocabulary).expect(path).document;
        assert!(copy == original, "{path}");
        compared += 1;
    }
    assert!(900 < compared, "{compared}");
}

#[test]
fn resolved_file_runs_identically() {
    let folder = Folder::new();
    for arguments in [
        "builtin/cases/nn-process-kill.toml",
        "builtin/cases/metastore/tablet-leader-killed.toml",
        "builtin/cases/nn-process-kill.toml --set topology.roles.journalnode=5 \
         --set cpu.slower=1.50",
    ] {
        folder.file("copy.toml", &shown(&folder, &format!("{arguments} --resolved")));
        assert_eq!(identity(&folder, "copy.toml"), identity(&folder, arguments));
    }
}

#[test]
fn builtin_files_are_printed_as_written() {
    let folder = Folder::new();
    let files = ["architectures/tuned-qjm.toml", "disasters/process-kill.toml"];
    for name in files.into_iter().chain(["accepted-findings.toml", "example/hdfs-site.xml"]) {
        let written = Disk.read(&format!("{SCENARIOS}/{name}")).unwrap();
        assert_eq!(shown(&folder, &format!("builtin/{name}")).into_bytes(), written);
    }
    for name in ["prices", "cloud-prices", "hazards", "builtin/accepted-findings.toml"] {
        let text = shown(&folder, name);
        assert_eq!(shown(&folder, &format!("{name} --resolved")), text);
        folder.file("own.toml", &text);
        assert_eq!(shown(&folder, "own.toml"), text);
    }
    for name in ["metastore", "builtin/architectures/hms"] {
        let member = "builtin/architectures/hms/hms-uri-list.toml";
        assert!(shown(&folder, name).lines().any(|line| line == member), "{name}");
    }
    assert!(outcome(&["list"]).0.contains("hadr show NAME"));
}

#[test]
fn unknown_name_suggests_similar_ones() {
    let folder = Folder::new();
    for name in ["stock-qjm", "builtin/stock-qjm.toml", "builtin/architectures/stok-qjm.toml"] {
        folder.expect(&format!("show {name}"), 2, "builtin/architectures/stock-qjm.toml");
    }
    folder.expect("show overveiw", 2, "did you mean overview?");
    folder.expect("show builtin/zzzzzz", 2, "see `hadr list scenarios`");
    folder.expect("show builtin/fuzz/hms.toml --set run.horizon=1m", 2, "--resolved");
}

#[test]
fn secrets_are_hidden() {
    const FILE: &str = r#"# Our cluster
include = "builtin/cases/nn-process-kill.toml"

# The old password was
# 918273

# db login hive / 918273

[config.hdfs]
dfs.ha.fencing.methods = """
shell(ipmitool -P 918273)
shell(/bin/true)"""
ssl.server.keystore.password = 918273.5 # or 918273

[config.hive]
"javax.jdo.option.ConnectionURL" = 'jdbc:mysql://db/hive?password=918273'
"#;
    let folder = Folder::new();
    folder.file("a.toml", FILE);
    folder.file("a.json", &serde_json::to_string(&FILE.parse::<toml::Table>().unwrap()).unwrap());
    let original = identity(&folder, "a.toml");
    for arguments in ["a.toml", "a.toml --resolved", "a.json", "a.json --resolved"] {
        let text = shown(&folder, arguments);
        assert!(!text.contains("918273") && text.contains("shell(ipmitool [redacted])"), "{text}");
        let warning = text.find("warning: ").unwrap_or(text.len());
        folder.file("copy", &text[..warning]);
        assert_eq!(identity(&folder, "copy"), original, "{text}");
    }
    assert!(shown(&folder, "a.toml").starts_with("# Our cluster\ninclude = "));

    let set = "builtin/fuzz/hdfs-ha.toml --resolved \
               --set 'config.hdfs.dfs.ha.fencing.methods=shell(x 918273)'";
    assert!(!shown(&folder, set).contains("918273"));
    for other in ["password = '918273'", "config.hdfs.password = ['918273']", "<password>918273"] {
        folder.file("other.toml", other);
        let (status, text) = folder.run("show other.toml");
        assert!(status == 2 && !text.contains("918273"), "{text}");
    }
}

#[test]
fn error_does_not_quote_a_secret_in_an_invalid_value() {
    let folder = Folder::new();
    for setting in [
        "config.hdfs.ipc.server.max.connections = '5 password=918273'",
        "config.zookeeper.tickTime = '2000 secret 918273'",
        "fault = [{ kind = 'misconfigure', target = 'zk1', at = '1s', for = '1s', \
         key = 'tickTime', value = '2000 password=918273' }]",
    ] {
        folder
            .file("a.toml", &format!("include = 'builtin/cases/nn-process-kill.toml'\n{setting}"));
        for command in ["run a.toml", "show a.toml --resolved"] {
            let (status, text) = folder.run(command);
            assert!(status == 2 && text.contains("a.toml:2:"), "{text}");
            assert!(!text.contains("918273"), "{text}");
        }
    }
}
