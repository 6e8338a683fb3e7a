//! The page of `hadr assess`, in both languages.

use hadr_integrations::tuning::tunings;
use serde_json::Value;

use crate::advice::list;
use crate::assess::assess;
use crate::cli::Folder;
use crate::page_checks::{Tab, assert_none, english, keyboard_faults, phone_faults};
use crate::tidy::files;

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data");

/// Returns the page and the JSON.
fn page(arguments: &str, language: &str, status: i32) -> (String, Value) {
    let folder = Folder::new();
    let arguments = arguments.replace("DATA", &shlex::try_quote(DATA).unwrap());
    let (screen, result) = assess(&folder, &format!("{arguments} --lang {language}"), status);
    let is_chinese = |c: char| ('\u{4e00}'..='\u{9fff}').contains(&c);
    assert!(!screen.contains(is_chinese) && !result.to_string().contains(is_chinese), "{screen}");
    (folder.read("out/report.html"), result)
}

/// Applies the shared checks, and looks for each of the JSON's settings, locations and guesses.
fn check_page(arguments: &str, status: i32) {
    for language in ["zh", "en"] {
        let (html, result) = page(arguments, language, status);
        let mut tab = Tab::open(&html);
        if language == "zh" {
            assert_none(&english(&mut tab, &[DATA]));
        }
        let text = tab.run("return document.body.textContent;");
        let risks = list(&result["risks"]).iter().map(|risk| &risk["id"]);
        let changes = list(&result["advice"]["changes"]).iter();
        let edits = changes.flat_map(|change| list(&change["edits"]));
        let edits = edits.flat_map(|edit| [&edit["key"], &edit["to"], &edit["replaces"]]);
        let remedies = list(&result["doubts"]).iter().map(|doubt| &doubt["remedy"]["line"]);
        let differences = list(&result["inventory"]["contradictions"]).iter();
        let files = differences.flat_map(|it| list(&it["places"])).map(|place| &place["file"]);
        for fact in risks.chain(edits).chain(remedies).chain(files).filter_map(Value::as_str) {
            assert!(text.as_str().unwrap().contains(fact), "{language} lacks {fact}");
        }
        assert_none(&phone_faults(&mut tab));
        assert_none(&keyboard_faults(&mut tab));
    }
}

#[test]
#[ignore = "run by .ci/run: needs Chromium"]
fn page_of_the_example_passes_the_checks() {
    check_page("", 0);
}

#[test]
#[ignore = "run by .ci/run: needs Chromium"]
fn pages_with_unknowns_pass_the_checks() {
    check_page("DATA/inventory/client-copy --rto 10m", 1);
    check_page("DATA/inventory/private-zk --rto 10m", 3);
}

#[test]
#[ignore = "run by .ci/run: needs Chromium"]
fn page_of_a_compose_project_passes_the_checks() {
    check_page("DATA/containers/kraft-compose.yml --rto 1m", 1);
}

#[test]
fn english_page_avoids_the_words_of_the_model() {
    let (html, _) = page("", "en", 0);
    for word in
        ["seeds", "fresh seed", "Trade", "trades", "Treatment", "merged", "hdfs-write", "median"]
    {
        assert!(!html.contains(word), "{word}");
    }
    assert!(html.contains("nn1: NameNode") && html.contains("zkfc1: failover controller (ZKFC)"));
}

/// Two racks, of which the first holds both quorums, and no fallback for `sshfence`.
fn cluster_in_two_racks() -> Folder {
    let xml = |settings: &[(&str, &str)]| {
        let properties = settings.iter().map(|(key, value)| {
            format!("<property><name>{key}</name><value>{value}</value></property>\n")
        });
        format!("<configuration>\n{}</configuration>\n", String::from_iter(properties))
    };
    let core = [("fs.defaultFS", "hdfs://ns"), ("ha.zookeeper.quorum", "m1:2181,m2:2181,m3:2181")];
    let proxy = "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider";
    let hdfs = [
        ("dfs.nameservices", "ns"),
        ("dfs.ha.namenodes.ns", "x,y"),
        ("dfs.namenode.rpc-address.ns.x", "m1:8020"),
        ("dfs.namenode.rpc-address.ns.y", "m2:8020"),
        ("dfs.namenode.shared.edits.dir", "qjournal://m1:8485;m2:8485;m3:8485/ns"),
        ("dfs.namenode.name.dir", "/srv/name"),
        ("dfs.journalnode.edits.dir", "/srv/journal"),
        ("dfs.datanode.data.dir", "/srv/data"),
        ("dfs.ha.automatic-failover.enabled", "true"),
        ("dfs.ha.fencing.methods", "sshfence"),
        ("dfs.ha.fencing.ssh.private-key-files", "/srv/key"),
        ("dfs.client.failover.proxy.provider.ns", proxy),
    ];
    let servers = String::from_iter((1..=3).map(|id| format!("server.{id}=m{id}:2888:3888\n")));
    let zoo = "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=/srv/zk\nclientPort=2181\n";
    let folder = Folder::new();
    folder.file("conf/core-site.xml", &xml(&core));
    folder.file("conf/hdfs-site.xml", &xml(&hdfs));
    folder.file("conf/zoo.cfg", &format!("{zoo}{servers}"));
    folder.file("conf/workers", "d1\nd2\nd3\nd4\n");
    folder.file("conf/topology.data", "m1 /a\nm2 /b\nm3 /a\nd1 /a\nd2 /a\nd3 /b\nd4 /b\n");
    folder
}

#[test]
fn page_names_the_main_gain_and_calls_no_lucky_run_typical() {
    let folder = cluster_in_two_racks();
    folder.expect("assess conf --rto 2m --runs 2 --jobs 1 --out out", 1, "rack loss");
    let html = folder.read("out/report.html");
    let result: Value = serde_json::from_str(&folder.read("out/assessment.json")).unwrap();

    // In some failure, one run recovers within the hour and the other waits for an operator.
    let mut outcomes = list(&result["failures"]).iter().map(|failure| &failure["before"]);
    assert!(outcomes.any(|outcome| {
        let better_s = outcome["headline_median"]["s"].as_f64().unwrap();
        outcome["headline"]["needs_operator"] == true && better_s < 3600.0
    }));
    assert!(!html.contains(">typically "), "{html}");

    // No change helps the slowest failure, which is the loss of the first rack.
    let (_, gain) = html.split_once(" changes, recovery ").expect("the headline names a gain");
    let (gain, _) = gain.split_once(". ").unwrap();
    assert!(gain.contains("NameNode") && gain.ends_with("instead of an assumed 4 h"), "{gain}");

    assert!(html.contains("holds m1 (NameNode, JournalNode, ZooKeeper) and m3 (JournalNode, Zoo"));
    for line in html.lines().filter(|line| line.contains("Waiting for ")) {
        assert!(line.matches("the journalnode quorum").count() < 2, "{line}");
    }
}

#[test]
fn names_and_advice_of_every_system_have_a_chinese_form() {
    let failures = hadr_integrations::rows(|system| system.failures).map(|failure| failure.name);
    let advice = tunings().flat_map(|tuning| [tuning.effect, tuning.caution]);
    let orders = hadr_integrations::rows(|system| system.restarts).map(|daemons| daemons.order);
    let limits =
        hadr_integrations::ranked(|system| system.limits).copied().flatten().map(|it| it.1);
    let mut lacking = Vec::from_iter(failures.chain(advice).chain(orders).chain(limits));
    assert!(100 < lacking.len());
    lacking.retain(|text| text.chinese.is_ascii());
    assert!(lacking.is_empty(), "{lacking:#?}");
}

/// A sentence that is the same in both languages would stay English on a Chinese page.
#[test]
fn only_names_are_the_same_in_both_languages() {
    let sources = files(&["crates/analysis", "crates/output"], "rs");
    let calls = sources.iter().flat_map(|source| source.text.split("Phrase::verbatim(").skip(1));
    let literals = calls.filter_map(|call| call.trim_start().strip_prefix('"')?.split('"').next());
    let mut literals = Vec::from_iter(literals);
    assert!(!literals.is_empty());
    literals
        .retain(|text| text.split(' ').skip(1).any(|word| word.starts_with(char::is_lowercase)));
    assert!(literals.is_empty(), "{literals:#?}");
}
