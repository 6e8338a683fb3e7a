//! Tests the `hadr run --html` page in a browser, and the filters and exports of `hadr trace`.

use std::process::Command;

use serde_json::Value;

use super::browser;

const CASE: &str = "scenarios/cases/nn-process-kill.toml";

fn hadr(arguments: &[&str]) -> (String, String, i32) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_hadr"));
    let output = command.args(arguments).current_dir(env!("CARGO_MANIFEST_DIR")).output();
    let output = output.expect("the program starts");
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("it prints UTF-8");
    (text(output.stdout), text(output.stderr), output.status.code().expect("it was not killed"))
}

/// A script appended to the page that hovers, zooms, enables messages and records the results.
const PROBE: &str = r#"
const canvas = document.getElementById('lanes');
const seen = { lanes: order.length, from: view.from, to: view.to };
const fault = faults[0], place = canvas.getBoundingClientRect();
const share = (fault.at_s - view.from) / (view.to - view.from);
const x = GUTTER + share * (canvas.clientWidth - GUTTER) + 5;
canvas.dispatchEvent(new PointerEvent('pointermove',
  { clientX: place.left + x, clientY: place.top + AXIS + ROW / 2 }));
seen.tip = document.getElementById('tip').textContent;
document.querySelector('[data-go=in]').click();
seen.zoomed = view.to - view.from;
document.getElementById('messages').click();
seen.window = document.getElementById('window').textContent;
seen.story = document.querySelectorAll('#story tbody tr').length;
seen.fetched = performance.getEntriesByType('resource').length;
return seen;
"#;

#[test]
#[ignore = "run by .ci/run: needs Chromium"]
fn run_page_is_self_contained_and_interactive() {
    let folder = tempfile::tempdir().expect("a folder for temporary files");
    let page = folder.path().join("run.html");
    let (json, _, status) =
        hadr(&["run", CASE, "--seed", "3", "--format", "json", "--html", &page.to_string_lossy()]);
    assert_eq!(status, 0);
    let run: Value = serde_json::from_str(&json).expect("JSON");
    let page = String::from_utf8(std::fs::read(&page).expect("it was written")).expect("UTF-8");
    assert!(page.len() < 4 << 20, "{} bytes", page.len());
    for link in ["src=", "href=", "url(", "@import", "://"] {
        assert!(!page.contains(link), "it asks for something else: {link}");
    }

    let seen = browser::probe(&page, PROBE);
    // Three ZooKeepers, three JournalNodes, two NameNodes with controllers, six clients.
    assert_eq!(seen["lanes"], 16);
    assert_eq!(seen["fetched"], 0);
    let number = |value: &Value| value.as_f64().expect("a number");
    let fault_at = number(&run["faults"][0]["at_s"]);
    let end = number(&run["services"]["hdfs-meta-write"]["outages"][0]["to_s"]);
    assert!(number(&seen["from"]) < fault_at && end < number(&seen["to"]), "{seen}");
    assert!((number(&seen["to"]) - number(&seen["from"])) < 2.0 * (end - fault_at), "{seen}");
    let half = (number(&seen["to"]) - number(&seen["from"])) / 2.0;
    assert!((number(&seen["zoomed"]) - half).abs() < 1e-6, "{seen}");
    let tip = seen["tip"].as_str().expect("a text");
    let target = run["faults"][0]["target"].as_str().expect("a name");
    assert!(tip.starts_with(&format!("kill {target}")), "{tip}");
    assert!(seen["window"].as_str().is_some_and(|text| text.contains(" messages")), "{seen}");
    assert!(10 < seen["story"].as_u64().expect("a count"), "{seen}");
}

#[test]
fn trace_filters_by_process_and_causes() {
    let (text, _, status) = hadr(&["trace", CASE, "--seed", "3", "--process", "nn1"]);
    let claim = text.lines().position(|line| line.contains("nn1 became active for ns1 (epoch 2)"));
    let lines: Vec<&str> = text.lines().collect();
    let before = &lines[..claim.expect("nn1 takes over")];
    let step = before.iter().rev().find_map(|line| line.split('#').nth(1)).expect("its event");
    let event = step.split(' ').next().expect("a number");
    assert_eq!(status, 0);

    let (causes, _, _) = hadr(&["trace", CASE, "--seed", "3", "--causes", event]);
    let steps = |text: &str| text.lines().filter(|line| line.contains('#')).count();
    let (whole, _, _) = hadr(&["trace", CASE, "--seed", "3"]);
    assert!(
        10 < steps(&causes) && 2 * steps(&causes) < steps(&whole),
        "{} led to it",
        steps(&causes)
    );
    // The causes lead through the new ZKFC's lock back to the ZKFC whose NameNode died.
    assert!(
        causes.contains("zkfc2") && causes.contains("zkfc1") && causes.contains("zk3"),
        "{causes}"
    );

    let (_, error, status) = hadr(&["trace", CASE, "--process", "nn3"]);
    assert!(status == 2 && error.contains("unknown process or role nn3"), "{error}");
}

#[test]
fn audit_trace_contains_violation_evidence() {
    const LOST: &str = "scenarios/cases/data/lost-before-its-writer-deletes-it.toml";
    let (report, _, _) = hadr(&["run", LOST]);
    let events = report.split("(event").nth(1).and_then(|rest| rest.split(')').next());
    let event = events.and_then(|all| all.rsplit(' ').next()).expect("the verdict names events");
    let shows = |flags: &[&str]| {
        hadr(&[&["trace", LOST], flags].concat()).0.contains(&format!("#{event}  "))
    };
    assert_eq!(
        [shows(&["--from", "0"]), shows(&["--audit"]), shows(&["--causes", event])],
        [false, true, true]
    );
}

#[test]
fn saved_run_exports_to_viewers() {
    let folder = tempfile::tempdir().expect("a folder for temporary files");
    let out = folder.path().to_string_lossy().into_owned();
    assert_eq!(hadr(&["run", CASE, "--seed", "3", "--out", &out, "--quiet"]).2, 0);
    let stored = folder.path().join("run.json").to_string_lossy().into_owned();
    let trace = |format: &str| {
        let (text, error, status) = hadr(&["trace", &stored, "--format", format]);
        assert_eq!((error.as_str(), status), ("", 0));
        text
    };
    let svg = trace("svg");
    assert!(svg.starts_with("<svg") && svg.contains("nn-process-kill, seed 3"));
    let events: Value = serde_json::from_str(&trace("perfetto")).expect("JSON");
    let names = events["traceEvents"].as_array().expect("events");
    assert!(names.iter().any(|event| event["name"] == "QJournalProtocol.journal"));
    let log = trace("shiviz");
    assert!(log.starts_with("(?<at>"), "the viewer takes the first line for its pattern");
    let clocks = log.lines().skip(3).step_by(2);
    assert!(clocks.into_iter().all(|line| line.contains(" {") && line.ends_with('}')));
}
