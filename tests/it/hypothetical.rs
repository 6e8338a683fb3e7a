//! A hypothetical design is labelled in every result, and never recommended.

use serde_json::Value;

use super::browser::probe;
use super::cli::{Folder, KILL};

const POINTER: &str = "docs/guides/research-designs.md";

/// `idea.toml` has no outage under `kill.toml`, and `real.toml` has one of a few seconds.
fn inputs() -> Folder {
    let folder = Folder::new();
    for (name, base) in [("idea", "research/stateless-etcd"), ("real", "stock-qjm")] {
        let text = format!(
            r#"include = "builtin/architectures/{base}.toml"
            run = {{ warm_up = "20s", jitter = "0s", stability = "5s" }}
            workload = [{{ service = "hdfs-meta-write", clients = 1, pace = "200ms" }}]"#
        );
        folder.file(&format!("{name}.toml"), &text);
    }
    folder.file("kill.toml", KILL);
    folder
}

#[test]
fn commands_label_their_results() {
    let folder = inputs();
    for (command, files) in [
        ("run idea.toml --under kill.toml --out r --html r.html", &["r/run.json", "r.html"][..]),
        ("trace idea.toml --from 21s --to 22s --format svg -o t.svg", &["t.svg"]),
        ("check idea.toml", &[]),
        ("sweep idea.toml kill.toml --over fault.0.for=1s,2s --runs 1 --out s", &[]),
        ("fuzz idea.toml --runs 1 --swarm", &[]),
        ("fuzz idea.toml --runs 1 --swarm --format json --junit f.xml", &[]),
    ] {
        let (_, text) = folder.run(command);
        assert!(text.contains(POINTER), "{command}: {text}");
        for file in files {
            assert!(folder.read(file).contains(POINTER), "{file}");
        }
    }
    assert!(folder.read("f.xml").contains("(hypothetical)"));
    assert!(folder.read("s/runs.csv").contains(",history_digest,hypothetical,"));
    assert!(!folder.run("run real.toml --under kill.toml").1.contains("hypothetical"));
}

#[test]
fn only_a_deployable_design_is_recommended() {
    let folder = inputs();
    let compare = |arguments| format!("compare idea.toml kill.toml --runs 1 --out o {arguments}");
    folder.expect(&compare("--rto 1m"), 0, "hypothetical: idea†");
    folder.expect(&compare("real.toml --rto 2s"), 1, "hypothetical: idea†");
    folder.expect(&compare("real.toml --rto 1m"), 0, "Recommended: real, the cheapest deployable");
    let summary: Value = serde_json::from_str(&folder.read("o/summary.json")).unwrap();
    let flags = [0, 1].map(|at| &summary["assessment"]["designs"][at]["hypothetical"]);
    assert_eq!(flags, [true, false]);
    assert!(folder.read("o/plots/rto-hdfs-meta-write-kill.svg").contains(POINTER));
}

#[test]
#[ignore = "run by .ci/run: needs Chromium"]
fn page_labels_the_hypothetical_design() {
    let folder = inputs();
    folder.expect("compare idea.toml kill.toml real.toml --runs 1 --out o --rto 1m", 0, "");
    let script =
        "return [text('#conclusion'), text('#overview'), text('#notes'), text('#annual')];";
    let seen = probe(&folder.read("o/report.html"), script);
    let parts =
        ["“real”, the cheapest deployable", "idea (hypothetical)", POINTER, "8.0 messages/write"];
    for (index, part) in parts.into_iter().enumerate() {
        assert!(seen[index].as_str().unwrap().contains(part), "{}", seen[index]);
    }
}

#[test]
fn research_shows_each_disaster_and_the_harm_of_two_cache_masters() {
    let (_, text) = Folder::new().run(
        "compare builtin/architectures/tuned-qjm.toml \
         builtin/architectures/research/cache-journal.toml \
         builtin/disasters/research/store-leader-isolated.toml \
         builtin/disasters/research/total-power-loss.toml --runs 1 --format text --out o",
    );
    for part in ["total-power-loss", "data loss", "per write", "worst", "fence"] {
        assert!(text.contains(part), "{part} is missing:\n{text}");
    }
}
