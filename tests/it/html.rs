//! Html: the page of `hadr compare`, in a browser, and what its commands are worth.
//!
//! Here: a click on a cell, the choice of a service, both languages, paper.
//! Never here: what it looks like (people look).
//! Modelled on: `look`, which opens the page of a run.

use std::process::Command;

use serde_json::Value;

use super::cli::{Folder, KILL, SMALL, outcome};
use super::look::{browser, opened};

/// Two designs, two services, a disaster each day; the second design has nothing to be killed.
fn compared(folder: &Folder, more: &[&str]) -> String {
    let reads = "\n[[workload]]\nservice = \"hdfs-meta-read\"\nclients = 1\nrate = \"5/s\"\n";
    let one = folder.file("one.toml", &format!("{SMALL}{reads}"));
    let keeper = SMALL.replace("namenode = 1", "zookeeper = 3").replace("hdfs-meta", "zk");
    let other = folder.file("other.toml", &keeper);
    let kill = folder.file("kill.toml", &format!("every = \"1d\"\n{KILL}"));
    let out = folder.path("out").to_string_lossy().into_owned();
    let arguments = ["compare", &one, &other, &kill, "--runs", "7", "--out", &out];
    let (text, complaint, status) = outcome(&[&arguments, more].concat());
    assert_eq!((complaint.as_str(), status), ("", 0), "{text}");
    folder.read("out/report.html")
}

fn between<'a>(text: &'a str, before: &str, after: &str) -> &'a str {
    let (_, rest) = text.split_once(before).expect(before);
    rest.split_once(after).expect(after).0
}

#[test]
fn a_number_is_repeated_by_the_command_beside_it() {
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
    let same = runs.iter().find(|one| one["seed"] == run["seed"]).expect("the run");
    assert_eq!(run["history_digest"], same["history_digest"]);
}

/// With a slow repeat of refused connections a failover is as much longer; the other knob is idle.
#[test]
fn a_page_has_the_settings_that_matter_and_the_properties_that_break() {
    let folder = Folder::new();
    let design = "include = \"builtin/architectures/stock-qjm.toml\"\n\
                  run = { warm_up = \"20s\", stability = \"5s\" }\n\
                  workload = [{ service = \"hdfs-meta-write\", clients = 1, pace = \"200ms\" }]\n\
                  [config.hdfs]\nipc.client.connect.retry.interval = 1000\n\
                  dfs.image.transfer.timeout = 60000\n";
    let (design, out) = (folder.file("design.toml", design), folder.path("out"));
    let data = |arguments: &[&str]| -> Value {
        let out = out.to_string_lossy();
        let (_, why, _) =
            outcome(&[&["compare", "--runs", "2", "--out", &out], arguments].concat());
        let page = folder.read("out/report.html");
        serde_json::from_str(between(&page, "id=\"data\">", "</script>")).expect(&why)
    };
    let screened = data(&[&design, "builtin/disasters/process-kill.toml", "--screen", "3"]);
    let [knob] = &screened["screened"][0]["rankings"][0]["knobs"].as_array().expect("knobs")[..]
    else {
        panic!("{}", screened["screened"]);
    };
    assert_eq!([&knob["name"], &knob["way"]], ["ipc.client.connect.retry.interval", "longer"]);

    let torn = data(&[concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/scenarios/cases/nfs-no-fencing-partition.toml"
    )]);
    let broken = torn["summary"]["cells"][0]["properties_broken"].as_array().expect("a list");
    assert!(
        broken
            .iter()
            .any(|one| one["property"] == "audit/acked-writes-survive" && one["runs"] == 2),
        "{broken:?}"
    );
}

/// Put behind the page's own script: does what a reader does, and writes down what it saw.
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
fn the_page_of_a_comparison_answers_a_click_in_two_languages() {
    let folder = Folder::new();
    let page = compared(&folder, &[]);
    for link in ["src=", "href=\"http", "url(", "@import", "https:"] {
        assert!(!page.contains(link), "it asks for something else: {link}");
    }
    let Some(browser) = browser() else {
        eprintln!("skipped: no chromium or chrome on PATH, so nobody opened the page");
        return;
    };
    let shown = opened(&browser, &format!("{page}{PROBE}"), &folder.path(""));
    let seen = between(&shown, "<pre id=\"seen\">", "</pre>").replace("&gt;", ">");
    let seen: Value = serde_json::from_str(&seen.replace("&lt;", "<")).expect("JSON");
    assert_eq!((&seen["rows"], &seen["fetched"]), (&1.into(), &0.into()), "{seen}");
    let says = |field: &str, what: &str| {
        assert!(seen[field].as_str().is_some_and(|text| text.contains(what)), "{what}: {seen}");
    };
    let summary: Value = serde_json::from_str(&folder.read("out/summary.json")).expect("JSON");
    the_choice_is_that_of(&summary, &seen);
    says("title", "RTO, RPO and split brain");
    for term in ["RTO (recovery time): ", "RPO (data loss): ", "Split brain: "] {
        says("definitions", term);
    }
    says("lacking", "the design has no namenode");
    says("cell", "Median RTO");
    says("command", "kill.toml --seed ");
    says("pressed", "HDFS metadata reads");
    says("language", "zh");
    assert!(seen["chinese"].as_array().expect("texts").iter().all(|text| {
        text.as_str().is_some_and(|text| text.chars().any(|letter| '一' <= letter))
    }));
}

/// Costs and availability, as the tables of the page have them.
fn the_choice_is_that_of(summary: &Value, seen: &Value) {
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

/// No window is so narrow: the page stands in a frame, which also says whether it is dark.
#[test]
fn it_fits_a_phone_by_day_and_by_night() {
    const TELLS: &str = "<script>const root = document.documentElement;
        const ink = getComputedStyle(document.body).color.match(/\\d+/g).map(Number);
        parent.postMessage([root.scrollWidth <= innerWidth, innerWidth, 128 < ink[1]], '*');
        </script>";
    let folder = Folder::new();
    folder.file("report.html", &(compared(&folder, &[]) + TELLS));
    let Some(browser) = browser() else {
        eprintln!("skipped: no chromium or chrome on PATH, so nobody opened the page");
        return;
    };
    for (scheme, seen) in [("light", "true,390,false"), ("dark", "true,390,true")] {
        let frame = format!(
            "<pre id=seen></pre><script>onmessage = told => seen.textContent = told.data</script>\
             <iframe src=report.html width=390 height=800 style='color-scheme: {scheme}'></iframe>"
        );
        let shown = opened(&browser, &frame, &folder.path(""));
        assert_eq!(between(&shown, "<pre id=\"seen\">", "</pre>"), seen, "{scheme}");
    }
}

#[test]
fn it_opens_in_chinese_and_on_paper() {
    let folder = Folder::new();
    let page = compared(&folder, &["--lang", "zh"]);
    assert!(page.contains("<html lang=\"zh\">"));
    let Some(browser) = browser() else {
        eprintln!("skipped: no chromium or chrome on PATH, so nobody printed the page");
        return;
    };
    let paper = folder.path("paper.pdf");
    let printed = Command::new(browser)
        .args(["--headless", "--no-sandbox", "--disable-gpu", "--virtual-time-budget=2000"])
        .arg(format!("--user-data-dir={}", folder.path("profile").display()))
        .arg(format!("--print-to-pdf={}", paper.display()))
        .arg(format!("file://{}", folder.path("out/report.html").display()))
        .output();
    assert!(printed.expect("the browser starts").status.success());
    let paper = std::fs::read(paper).expect("it was printed");
    let pages = paper.windows(12).filter(|bytes| bytes == b"/Type /Page\n").count();
    // The matrix, a page for each design, the terms.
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
    let shown = opened(&browser, &(compared(&folder, &[]) + PROBE), &folder.path(""));
    assert_eq!(between(&shown, "data-seen=\"", "\""), "false,true");
}

#[test]
fn the_headline_promises_no_data_that_nobody_has_read_back() {
    const TELLS: &str = "<script>document.body.dataset.seen = $('head').textContent</script>";
    let Some(browser) = browser() else {
        eprintln!("skipped: no chromium or chrome on PATH, so nobody opened the page");
        return;
    };
    for (service, said) in [("zk-write", "with no data loss"), ("zk-read", "were not verified")] {
        let folder = Folder::new();
        let design = format!(
            "topology.roles.zookeeper = 3\nworkload = [{{ service = '{service}', rate = '2/s' }}]\n\
             fault = [{{ kind = 'kill', target = 'zk1', at = '1s', for = '5s' }}]"
        );
        let (design, out) = (folder.file("one.toml", &design), folder.path("out"));
        outcome(&["compare", &design, "--runs=2", "--out", &out.to_string_lossy()]);
        let shown = opened(&browser, &(folder.read("out/report.html") + TELLS), &folder.path(""));
        assert!(between(&shown, "data-seen=\"", "\"").contains(said), "{service}");
    }
}
