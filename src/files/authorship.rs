//! Recognises the files that hadr wrote, in this or an earlier release, by their content.
//!
//! A signature is text that hadr always writes at a fixed place. A format or the word "hadr" is not
//! enough, since users' files have both. When an output changes, keep its old signature too.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use hadr_core::engine::digest::hash;
use hadr_report::plan_stamp::{self, Syntax};
use serde_json::Value;

use super::{FILE_BYTES_MAX, scenario_stamp};

const HEAD_BYTES: u64 = 65_536;
const SCHEMA: &str = r#""hadr.*/%""#;

/// The first columns of each table, and the columns that may end it if there are more.
const CSV_HEADERS: &[(&str, &[&str])] = &[
    (
        "architecture,disaster,seed,service,rto_s,rto_censored,rto_first_s,ack_gap_s,noticed,\
         outages,unavailable_s,acked,failed,unknown,rpo_s,rpo_censored,lost_acked,lost_bytes,\
         split_brain_grade,dual_belief_s,stale_reads,conflicting_writes,verdict,digest,\
         history_digest",
        &["simulated_by", "hypothetical", "not_measured", "mode"],
    ),
    ("request,client,service,start_s,end_s,latency_s,outcome,censored,write,bytes,lost", &[]),
    ("at_s,event,process,name,service,request,outcome,resource,role,term,position,message", &[]),
];

/// A sweep's summary ends with the swept parameters.
const SWEEP_SUMMARY_HEADER: &str = "architecture,disaster,service,measure,quantile,runs,\
    censored_runs,estimate_s,lower_s,upper_s,status,";

/// How each kind of file starts, as patterns of [`starts_like`].
const SIGNATURES: &[(Kind, &str)] = &[
    (Kind::AlertTest, "# hadr alert test, for `promtool test rules`."),
    (Kind::Fragment, "<!-- Paste into *, and remove any other definition of these keys. -->\n"),
    (Kind::Fragment, "# Paste into *, and remove any other definition of these keys.\n"),
    (Kind::Fragment, "# List this file after your scenario in the `include` of a new one.\n"),
    (Kind::Graph, "digraph {\n    rankdir=\"LR\"\n    0 [ label = \"site *\" shape = folder "),
    (Kind::Graph, "digraph {\n    rankdir=\"LR\"\n}\n"),
    (
        Kind::Junit,
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
         <testsuite name=\"hadr\" tests=\"%\" failures=\"%\">\n",
    ),
    (Kind::Markdown, "| experiment | runs | measured outage (s) | simulated outage (s) | p | all "),
    (Kind::Markdown, "| experiment | runs | outage, measured | outage, simulated | p | all rows |"),
    (Kind::Scores, "{\n  \"* Manner { root: *, runs: *, leg_runs: "),
    (Kind::Trace, r#"{"displayTimeUnit":"ms","otherData":{"history_digest":""#),
    (Kind::Trace, "{:index 0, :time %, :process %, :node \"*\", :type :invoke, :f :*, :value %}\n"),
];

/// A kind of output. One kind never replaces another, because that indicates a forgotten file name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    AlertTest,
    Csv,
    Episode,
    Finding,
    Fragment,
    Graph,
    Html,
    Json,
    JsonLines,
    Junit,
    Markdown,
    Metrics,
    PlannedScenario,
    Plot,
    Runbook,
    Sarif,
    Scenario,
    Scores,
    Trace,
}

/// What writing to a path would destroy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Content {
    /// No file, an empty one, or a device or pipe.
    Nothing,
    Own(Kind),
    /// A file that hadr did not write, or cannot read.
    Foreign,
}

impl Content {
    /// Follows symbolic links.
    pub(crate) fn at(path: &Path) -> Content {
        if !path.is_file() {
            return Content::Nothing;
        }
        match read(path) {
            Ok(bytes) if bytes.trim_ascii().is_empty() => Content::Nothing,
            Ok(bytes) if is_episode(path, &bytes) => Content::Own(Kind::Episode),
            Ok(bytes) => {
                recognise(&String::from_utf8_lossy(&bytes)).map_or(Content::Foreign, Content::Own)
            }
            Err(_) => Content::Foreign,
        }
    }

    pub(crate) fn gives_way_to(self, output: Kind) -> bool {
        match self {
            Content::Nothing => true,
            // A trace can be drawn as a plot.
            Content::Own(kind) => kind == output || (kind, output) == (Kind::Plot, Kind::Trace),
            Content::Foreign => false,
        }
    }
}

/// Reads the head of a file, or all of it if the signature may come later.
fn read(path: &Path) -> io::Result<Vec<u8>> {
    const LONG: [&str; 7] =
        ["# `hadr", "<!-- `hadr", "{\n", "{\"asked\":", "<!doctype", "# Imported", "[[fault]]"];
    let file = File::open(path)?;
    let mut bytes = Vec::new();
    (&file).take(HEAD_BYTES).read_to_end(&mut bytes)?;

    let is_blank = bytes.trim_ascii().is_empty();
    if is_blank || LONG.iter().any(|start| bytes.starts_with(start.as_bytes())) {
        file.take(FILE_BYTES_MAX).read_to_end(&mut bytes)?;
    }
    Ok(bytes)
}

fn recognise(text: &str) -> Option<Kind> {
    type Test = fn(&str) -> bool;
    const TESTS: [(Kind, Test); 12] = [
        (Kind::Csv, is_table),
        (Kind::Finding, is_finding),
        (Kind::Html, is_page),
        (Kind::Json, is_report),
        (Kind::JsonLines, has_schema_line),
        (Kind::Metrics, is_metrics),
        (Kind::PlannedScenario, |text| plan_stamp::is_unedited(Syntax::Toml, text)),
        (Kind::Plot, is_plot),
        (Kind::Runbook, |text| plan_stamp::is_unedited(Syntax::Markdown, text)),
        (Kind::Sarif, is_sarif),
        (Kind::Scenario, scenario_stamp::is_unedited),
        (Kind::Trace, is_event_log),
    ];
    let signed = SIGNATURES.iter().find(|(_, pattern)| starts_like(text, pattern));
    let tested = || TESTS.iter().find(|(_, test)| test(text)).map(|(kind, _)| *kind);
    signed.map(|(kind, _)| *kind).or_else(tested)
}

/// In `pattern`, `%` is a whole number, and `*` is the shortest text within a line that is followed
/// by the next literal part.
fn starts_like(text: &str, pattern: &str) -> bool {
    const WILDCARDS: [char; 2] = ['*', '%'];
    let mut literals = pattern.split(WILDCARDS);
    let Some(rest) = literals.next().and_then(|first| text.strip_prefix(first)) else {
        return false;
    };

    let mut steps = pattern.matches(WILDCARDS).zip(literals);
    let end = steps.try_fold(rest, |rest, (wildcard, literal)| {
        let (skipped, rest) = rest.split_once(literal)?;
        let fits = match wildcard {
            "%" => skipped.parse::<u64>().is_ok(),
            _ => !skipped.contains('\n'),
        };
        fits.then_some(rest)
    });
    end.is_some()
}

/// The name of an episode's file, which proves that its content is unchanged.
pub(crate) fn episode_name(content: &[u8]) -> String {
    format!("{:08x}.toml", hash(content) >> 32)
}

fn is_episode(path: &Path, content: &[u8]) -> bool {
    path.ends_with(episode_name(content))
}

/// A column that the user has appended makes the table the user's.
fn is_table(text: &str) -> bool {
    let header = text.lines().next().unwrap_or_default();
    if let Some(parameters) = header.strip_prefix(SWEEP_SUMMARY_HEADER) {
        const TOP_LEVEL: [&str; 6] = ["about", "every", "fault", "name", "objectives", "workload"];
        return parameters.split(',').all(|path| path.contains('.') || TOP_LEVEL.contains(&path));
    }

    let last = header.rsplit(',').next().unwrap_or_default();
    CSV_HEADERS.iter().any(|(start, ends)| {
        header.strip_prefix(start).is_some_and(|rest| rest.is_empty() || ends.contains(&last))
    })
}

fn is_finding(text: &str) -> bool {
    let has = |pattern| {
        let mut header = text.lines().take_while(|line| line.is_empty() || line.starts_with('#'));
        header.any(|line| starts_like(line, pattern))
    };
    has("# Found by * of: ") && (has("# reproduce: * replay ") || has("# Judge it again: "))
}

fn is_page(text: &str) -> bool {
    const PALETTE: &str = ":root {\n  --ground: *\n  --*\n  --ink: *\n  --faint: *\n  --rule: ";
    text.starts_with("<!doctype html>\n")
        && text.split_once("<style>").is_some_and(|(_, style)| starts_like(style, PALETTE))
}

/// The indentation shows that the field is at the top level, without parsing a large document.
fn is_report(text: &str) -> bool {
    let schema = || text.split_once("\n  \"schema\": ").map(|(_, rest)| rest);
    text.starts_with("{\n  \"") && schema().is_some_and(|rest| starts_like(rest, SCHEMA))
}

fn has_schema_line(text: &str) -> bool {
    let first = text.lines().next().and_then(|line| serde_json::from_str::<Value>(line).ok());
    first.is_some_and(|line| starts_like(&line["schema"].to_string(), SCHEMA))
}

/// Real exporters use the same metric names, but not these labels with a simulated time.
fn is_metrics(text: &str) -> bool {
    const START: &str = "# TYPE *\n# HELP *\n*{instance=\"*\",job=\"*\",host=\"*\"} * %.%\n";
    /// Any real timestamp is later than 2001.
    const SIMULATED_SECONDS_MAX: f64 = 1e9;
    let time = || text.lines().nth(2)?.rsplit(' ').next()?.parse::<f64>().ok();
    text == "# EOF\n"
        || starts_like(text, START) && time().is_some_and(|time| time < SIMULATED_SECONDS_MAX)
}

fn is_plot(text: &str) -> bool {
    const START: &str = "<svg width=\"%\" height=\"%\" viewBox=\"*\n\
        <rect x=\"0\" y=\"0\" * fill=\"#FFFFFF\" stroke=\"none\"/>\n";
    const TITLE: &str = "<text x=\"*\" dy=\"0.5ex\" text-anchor=\"start\" \
        font-family=\"Helvetica, Arial, sans-serif\" *fill=\"#222222\">";
    starts_like(text, START) && text.lines().any(|line| starts_like(line, TITLE))
}

/// A log that also has the runs of other tools is the user's.
fn is_sarif(text: &str) -> bool {
    let is_own =
        |log: Value| log["runs"][0]["tool"]["driver"]["name"] == "hadr" && log["runs"][1].is_null();
    text.starts_with("{\n  \"$schema\": ") && serde_json::from_str(text).is_ok_and(is_own)
}

/// A trace as text or for ShiViz.
fn is_event_log(text: &str) -> bool {
    text.starts_with(hadr_report::trace::shiviz::HEADER)
        || starts_like(text.trim_start_matches(' '), "%.% *#%  * ← #")
}
