//! Tests the `hadr compare` HTML report in a browser: interaction, languages, printing and
//! reproduction commands.

use std::process::Command;

use serde_json::Value;

use super::cli::{Folder, KILL, SMALL, outcome};
use super::trace_views::{browser, render_in_browser};

/// Compares two designs under a daily NameNode kill and returns the page. The second design has no
/// NameNode.
fn compared(folder: &Folder, more: &[&str]) -> String {
    let reads = "\n[[workload]]\nservice = \"hdfs-meta-read\"\nclients = 1\nrate = \"5/s\"\n";
    let one = folder.file("one.toml", &format!("{SMALL}{reads}"));
    let zookeeper = SMALL.replace("namenode = 1", "zookeeper = 3").replace("hdfs-meta", "zk");
    let other = folder.file("other.toml", &zookeeper);
    let kill = folder.file("kill.toml", &format!("every = \"1d\"\n{KILL}"));
    let out = folder.path("out").to_string_lossy().into_owned();
    let arguments = ["compare", &one, &other, &kill, "--runs", "7", "--out", &out];
    let (text, stderr, status) = outcome(&[&arguments, more].concat());
    assert_eq!((stderr.as_str(), status), ("", 0), "{text}");
    folder.read("out/report.html")
}

fn between<'a>(text: &'a str, before: &str, after: &str) -> &'a str {
    let (_, rest) = text.split_once(before).expect(before);
    rest.split_once(after).expect(after).0
}

#[test]
fn page_command_reproduces_its_result() {
    let folder = Folder::new();
    let page = compared(&folder, &[]);
    let data = between(&page, "id=\"data\">", "</script>");
    let data: Value = serde_json::from_str(data).expect("JSON");
    let service = &data["summary"]["cells"][0]["services"]["hdfs-meta-write"];
    let seed = service["shown_by_seed"]["max"].as_u64().expect("a seed").to_string();
    let command = data["cells"][0]["command"].as_str().expect("a command");
    let words: Vec<&str> = command.split(' ').skip(1).collect();
    let (run, _, status) = outcome(&[&words[..], &["--seed", &seed, "--format", "json"]].concat());
    assert_eq!(status, 0, "{run}");
    let run: Value = serde_json::from_str(&run).expect("JSON");
    assert_eq!(run["services"]["hdfs-meta-write"]["rto_s"], service["rto"]["max"]["s"]);
    let manifest: Value = serde_json::from_str(&folder.read("out/manifest.json")).expect("JSON");
    let runs = manifest["cells"][0]["runs"].as_array().expect("runs");
    let same = runs.iter().find(|value| value["seed"] == run["seed"]).expect("the run");
    assert_eq!(run["history_digest"], same["history_digest"]);
}

/// The connection retry interval lengthens a failover. The other parameter has no effect.
#[test]
fn page_lists_sensitive_settings_and_violations() {
    let folder = Folder::new();
    let design = "include = \"builtin/architectures/stock-qjm.toml\"\n\
                  run = { warm_up = \"20s\", stability = \"5s\" }\n\
                  workload = [{ service = \"hdfs-meta-write\", clients = 1, pace = \"200ms\" }]\n\
                  [config.hdfs]\nipc.client.connect.retry.interval = 1000\n\
                  dfs.image.transfer.timeout = 60000\n";
    let (design, out) = (folder.file("design.toml", design), folder.path("out"));
    let data = |arguments: &[&str]| -> Value {
        let out = out.to_string_lossy();
        let (_, stderr, _) =
            outcome(&[&["compare", "--runs", "2", "--out", &out], arguments].concat());
        let page = folder.read("out/report.html");
        serde_json::from_str(between(&page, "id=\"data\">", "</script>")).expect(&stderr)
    };
    let screened = data(&[&design, "builtin/disasters/process-kill.toml", "--screen", "3"]);
    let [parameter] =
        &screened["screened"][0]["rankings"][0]["knobs"].as_array().expect("knobs")[..]
    else {
        panic!("{}", screened["screened"]);
    };
    assert_eq!(
        [&parameter["name"], &parameter["way"]],
        ["ipc.client.connect.retry.interval", "longer"]
    );

    let split_brain = data(&[concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/scenarios/cases/nfs-no-fencing-partition.toml"
    )]);
    let broken =
        split_brain["summary"]["cells"][0]["properties_broken"].as_array().expect("a list");
    assert!(
        broken
            .iter()
            .any(|value| value["property"] == "audit/acked-writes-survive" && value["runs"] == 2),
        "{broken:?}"
    );
}

/// A script appended to the page that interacts with it and records the results.
const PROBE: &str = r#"<script>
const text = selector => document.querySelector(selector)?.textContent ?? '';
const seen = { title: text('h1'), rows: document.querySelectorAll('#matrix tbody tr').length };
seen.definitions = text('#head .definitions');
seen.lacking = text('#matrix .lacking');
const rows = table => [...document.querySelectorAll(`#choice ${table} tbody tr`)]
  .map(row => [...row.children].map(cell => cell.textContent));
[seen.bills, seen.years] = [rows('.bills'), rows('.years')];
document.querySelector('#matrix td a').click();
openCell();
seen.cell = text('#cell');
seen.command = text('#cell .command code');
document.querySelector('[data-service="hdfs-meta-read"]').click();
seen.pressed = text('#matrix [aria-pressed=true]');
document.querySelector('[data-language=zh]').click();
seen.chinese = [text('h1'), text('#cell h3'), text('#matrix .lacking')];
seen.language = document.documentElement.lang;
seen.fetched = performance.getEntriesByType('resource').length;
const found = document.createElement('pre');
found.id = 'seen';
found.textContent = JSON.stringify(seen);
document.body.append(found);
</script>"#;

#[test]
fn comparison_page_is_interactive_and_bilingual() {
    let folder = Folder::new();
    let page = compared(&folder, &[]);
    for link in ["src=", "href=\"http", "url(", "@import", "https:"] {
        assert!(!page.contains(link), "it asks for something else: {link}");
    }
    let Some(browser) = browser() else {
        eprintln!("skipped: no chromium or chrome on PATH, so nobody opened the page");
        return;
    };
    let shown = render_in_browser(&browser, &format!("{page}{PROBE}"), &folder.path(""));
    let seen = between(&shown, "<pre id=\"seen\">", "</pre>").replace("&gt;", ">");
    let seen: Value = serde_json::from_str(&seen.replace("&lt;", "<")).expect("JSON");
    assert_eq!((&seen["rows"], &seen["fetched"]), (&1.into(), &0.into()), "{seen}");
    let assert_contains = |field: &str, what: &str| {
        assert!(seen[field].as_str().is_some_and(|text| text.contains(what)), "{what}: {seen}");
    };
    let summary: Value = serde_json::from_str(&folder.read("out/summary.json")).expect("JSON");
    assert_tables_match(&summary, &seen);
    assert_contains("title", "RTO, RPO and split brain");
    for term in ["RTO (recovery time): ", "RPO (data loss): ", "Split brain: "] {
        assert_contains("definitions", term);
    }
    assert_contains("lacking", "the design has no namenode");
    assert_contains("cell", "Median RTO");
    assert_contains("command", "kill.toml --seed ");
    assert_contains("pressed", "HDFS metadata reads");
    assert_contains("language", "zh");
    assert!(seen["chinese"].as_array().expect("texts").iter().all(|text| {
        text.as_str().is_some_and(|text| text.chars().any(|letter| '一' <= letter))
    }));
}

/// Checks the page's cost and availability tables against the summary.
fn assert_tables_match(summary: &Value, seen: &Value) {
    let choices = summary["decision"]["choices"].as_array().expect("designs with a price");
    assert_eq!(choices.len(), 1, "the other one was never struck: {summary}");
    for (at, choice) in choices.iter().enumerate() {
        let shown = seen["bills"][at][8].as_str().map(|cost| cost.replace(',', ""));
        assert_eq!(shown, Some(format!("{} EUR", choice["cost"])), "{seen}");
        assert_eq!(seen["bills"][at][6], choice["servers"].to_string(), "{seen}");
        assert_eq!(seen["bills"][at][7], choice["people"].to_string(), "{seen}");
    }
    let year = &summary["years"][0];
    let available = year["available_ppm"].as_u64().expect("millionths");
    let available = format!("{}.{:04} %", available / 10_000, available % 10_000);
    let shown = seen["years"][0][1].as_str().expect("a cell");
    assert!(shown.contains(&available), "{available}: {seen}");
}

/// Browser windows cannot be this narrow, so the page is loaded in an iframe, which also sets the
/// colour scheme.
#[test]
fn page_fits_phone_in_both_colour_schemes() {
    const SCRIPT: &str = "<script>const root = document.documentElement;
        const ink = getComputedStyle(document.body).color.match(/\\d+/g).map(Number);
        parent.postMessage([root.scrollWidth <= innerWidth, innerWidth, 128 < ink[1]], '*');
        </script>";
    let folder = Folder::new();
    folder.file("report.html", &(compared(&folder, &[]) + SCRIPT));
    let Some(browser) = browser() else {
        eprintln!("skipped: no chromium or chrome on PATH, so nobody opened the page");
        return;
    };
    for (scheme, seen) in [("light", "true,390,false"), ("dark", "true,390,true")] {
        let frame = format!(
            "<pre id=seen></pre><script>onmessage = told => seen.textContent = told.data</script>\
             <iframe src=report.html width=390 height=800 style='color-scheme: {scheme}'></iframe>"
        );
        let shown = render_in_browser(&browser, &frame, &folder.path(""));
        assert_eq!(between(&shown, "<pre id=\"seen\">", "</pre>"), seen, "{scheme}");
    }
}

#[test]
fn chinese_page_prints_to_pdf() {
    let folder = Folder::new();
    let page = compared(&folder, &["--lang", "zh"]);
    assert!(page.contains("<html lang=\"zh\">"));
    let Some(browser) = browser() else {
        eprintln!("skipped: no chromium or chrome on PATH, so nobody printed the page");
        return;
    };
    let pdf = folder.path("paper.pdf");
    let printed = Command::new(browser)
        .args(["--headless", "--no-sandbox", "--disable-gpu", "--virtual-time-budget=2000"])
        .arg(format!("--user-data-dir={}", folder.path("profile").display()))
        .arg(format!("--print-to-pdf={}", pdf.display()))
        .arg(format!("file://{}", folder.path("out/report.html").display()))
        .output();
    assert!(printed.expect("the browser starts").status.success());
    let pdf = std::fs::read(pdf).expect("it was printed");
    let pages = pdf.windows(12).filter(|bytes| bytes == b"/Type /Page\n").count();
    // The matrix, one page per design, and the definitions.
    assert!((2..=5).contains(&pages), "{pages} pages");
}

#[test]
fn only_cells_with_data_loss_show_an_rpo() {
    const PROBE: &str = "<script>const before = $('matrix').textContent.includes('Max RPO');
        const service = cells[0].services[state.service = 'hdfs-meta-write'];
        [service.rpo.max.s, service.rpo_at_least] = [900, true];
        render();
        document.body.dataset.seen = [before, /Max RPO ≥.15.min/.test($('matrix').textContent)];
        </script>";
    let Some(browser) = browser() else {
        eprintln!("skipped: no chromium or chrome on PATH");
        return;
    };
    let folder = Folder::new();
    let shown = render_in_browser(&browser, &(compared(&folder, &[]) + PROBE), &folder.path(""));
    assert_eq!(between(&shown, "data-seen=\"", "\""), "false,true");
}

#[test]
fn headline_flags_unverified_writes() {
    const SCRIPT: &str = "<script>document.body.dataset.seen = $('head').textContent</script>";
    let Some(browser) = browser() else {
        eprintln!("skipped: no chromium or chrome on PATH, so nobody opened the page");
        return;
    };
    for (service, expected) in [("zk-write", "with no data loss"), ("zk-read", "were not verified")]
    {
        let folder = Folder::new();
        let design = format!(
            "topology.roles.zookeeper = 3\nworkload = [{{ service = '{service}', rate = '2/s' }}]\n\
             fault = [{{ kind = 'kill', target = 'zk1', at = '1s', for = '5s' }}]"
        );
        let (design, out) = (folder.file("one.toml", &design), folder.path("out"));
        outcome(&["compare", &design, "--runs=2", "--out", &out.to_string_lossy()]);
        let shown = render_in_browser(
            &browser,
            &(folder.read("out/report.html") + SCRIPT),
            &folder.path(""),
        );
        assert!(between(&shown, "data-seen=\"", "\"").contains(expected), "{service}");
    }
}
