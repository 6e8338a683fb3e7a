//! `hadr run --metrics`, read back directly and by the real `promtool`.

use std::process::Command;

use super::browser::probe;
use super::cli::Folder;

const KILL: &str = "run builtin/cases/nn-process-kill.toml";

fn metrics(command: &str) -> String {
    let folder = Folder::new();
    folder.expect(&format!("{command} --metrics run.om"), 0, "");
    folder.read("run.om")
}

/// The values of each series of a metric without repetitions, sorted.
fn changes(file: &str, name: &str) -> Vec<Vec<u64>> {
    let mut all = std::collections::BTreeMap::<&str, Vec<u64>>::new();
    for line in file.lines().filter(|line| line.starts_with(&format!("{name}{{"))) {
        let (series, sample) = line.rsplit_once("} ").unwrap();
        all.entry(series).or_default().push(sample.split(' ').next().unwrap().parse().unwrap());
    }
    let mut all = Vec::from_iter(all.into_values());
    all.iter_mut().for_each(Vec::dedup);
    all.sort();
    all
}

fn last(file: &str, name: &str) -> Vec<u64> {
    let mut values = Vec::from_iter(changes(file, name).iter().map(|all| *all.last().unwrap()));
    values.sort_unstable();
    values
}

fn promtool(folder: &Folder, arguments: &str) -> (bool, String) {
    let output = Command::new("promtool")
        .args(arguments.split(' '))
        .current_dir(folder.path(""))
        .output()
        .expect("this test needs promtool: install Prometheus");
    (output.status.success(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

#[test]
fn failover_shows_in_the_metrics() {
    let file = metrics(KILL);
    assert_eq!(changes(&file, "up").iter().filter(|values| **values == [1, 0]).count(), 1);
    assert_eq!(last(&file, "Hadoop_NameNode_NameNodeState"), [1, 1]);
    assert_eq!(last(&file, "Hadoop_JournalNode_LastPromisedEpoch"), [2, 2, 2]);
    assert_eq!(
        last(&file, "Hadoop_JournalNode_TxnsWritten"),
        last(&file, "Hadoop_JournalNode_LastWrittenTxId")
    );
    assert_eq!(last(&file, "zk_synced_followers"), [2]);
    assert_eq!(last(&file, "zk_ephemerals_count"), [1, 1, 1]);
    assert!(file.ends_with("# EOF\n"));
}

#[test]
fn dead_journalnode_lags_although_clients_see_nothing() {
    let file = metrics("run builtin/cases/jn-minority-kill.toml --metrics-names jmx-lowercase");
    assert_eq!(last(&file, "hadoop_namenode_isoutofsync"), [0, 0, 1]);
    let lag = last(&file, "hadoop_namenode_currentlagtxns");
    assert!(lag[1] == 0 && 20 < lag[2], "{lag:?}");
}

#[test]
fn silent_datanode_becomes_stale_and_then_dead() {
    let file = metrics("run builtin/cases/data/datanode-silent.toml --metrics-names prom");
    assert!(changes(&file, "fs_namesystem_stale_data_nodes")[0].starts_with(&[0, 1, 0]));
    assert!(changes(&file, "fs_namesystem_num_dead_data_nodes")[0].starts_with(&[0, 1]));
    assert_eq!(last(&file, "fs_namesystem_missing_blocks"), [0, 0]);
}

#[test]
fn scraping_does_not_change_the_result() {
    let run = |flags| Folder::new().run(&format!("{KILL} --format json {flags}"));
    assert_eq!(run(""), run("--metrics run.om --metrics-interval 700ms"));
}

#[test]
#[ignore = "run by .ci/run: needs promtool"]
fn promtool_loads_every_sample() {
    let folder = Folder::new();
    folder.expect(&format!("{KILL} --metrics run.om --metrics-interval 5s"), 0, "");
    let (loaded, text) = promtool(&folder, "tsdb create-blocks-from openmetrics run.om data");
    let samples = folder.read("run.om").lines().filter(|line| !line.starts_with('#')).count();
    assert!(loaded && text.contains(&format!(" {samples} ")), "{samples} samples: {text}");
}

#[test]
#[ignore = "run by .ci/run: needs promtool"]
fn alerts_fire_as_the_guide_says() {
    let (guide, folder) = (include_str!("../../docs/guides/alerts.md"), Folder::new());
    let block = |start| guide.split(start).nth(1).unwrap().split("```").next().unwrap();
    folder.file("my [1].yml", block("```yaml\n"));
    let fired = |design| {
        folder.run(&format!(
            "run builtin/architectures/{design}.toml --alert-rules 'my [1].yml' --metrics out/m \
             --under builtin/disasters/host-power-loss.toml --metrics-interval 15s"
        ));
        promtool(&folder, "test rules out/m.test.yml").1
    };
    let text = fired("stock-qjm");
    assert!(text.contains(block("```text\n").trim()) && !text.contains("NoActive"), "{text}");
    assert!(fired("tutorial-sshfence").contains("NoActiveNameNode"));
}

#[test]
fn bad_options_are_rejected_and_lose_nothing() {
    let folder = Folder::new();
    folder.file("rules.yml", "groups: []\n");
    for (flags, error) in [
        ("--metrics rules.yml", "rules.yml: the output would overwrite this file"),
        ("--metrics m --alert-rules none.yml", "none.yml: no such file"),
        ("--metrics m --metrics-interval 0", "from 1ms"),
    ] {
        folder.expect(&format!("{KILL} {flags}"), 2, error);
    }
    assert_eq!(folder.read("rules.yml"), "groups: []\n");
}

#[test]
#[ignore = "run by .ci/run: needs Chromium"]
fn run_page_plots_the_main_metrics() {
    let folder = Folder::new();
    folder.expect(&format!("{KILL} --html run.html"), 0, "");
    let script = "const chart = document.querySelector('#charts canvas');
        chart.onpointermove({ offsetX: chart.clientWidth / 2 });
        return text('#charts');";
    let text = probe(&folder.read("run.html"), script).to_string();
    for part in ["Hadoop_NameNode_NameNodeState", "zk_synced_followers", " = 0", " = 1"] {
        assert!(text.contains(part), "{part}: {text}");
    }
}
