//! Recognises outputs without a stamp: formats that allow no comment, and the files of releases up
//! to 0.3.0.
//!
//! A signature is text that hadr wrote at a fixed place. A format or the word "hadr" is not enough,
//! since users' files have both. The signatures are frozen: when an output without a stamp changes,
//! add one. When a stamped output changes, nothing here does.

use serde_json::Value;

use super::authorship::Kind;
use super::{INITIAL, INITIAL_ESTATE};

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

pub(super) fn recognise(text: &str) -> Option<Kind> {
    type Test = fn(&str) -> bool;
    const TESTS: [(Kind, Test); 11] = [
        (Kind::Csv, is_table),
        (Kind::Finding, is_finding),
        (Kind::Html, is_page),
        (Kind::Json, is_report),
        (Kind::JsonLines, has_schema_line),
        (Kind::Metrics, is_metrics),
        (Kind::Plot, is_plot),
        (Kind::Sarif, is_sarif),
        (Kind::Scenario, is_unedited_scenario),
        (Kind::SweepSummary, is_sweep_summary),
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

/// A column that the user has appended makes the table the user's.
fn is_table(text: &str) -> bool {
    let header = text.lines().next().unwrap_or_default();
    let last = header.rsplit(',').next().unwrap_or_default();
    CSV_HEADERS.iter().any(|(start, ends)| {
        header.strip_prefix(start).is_some_and(|rest| rest.is_empty() || ends.contains(&last))
    })
}

/// The header ends with the swept parameters.
fn is_sweep_summary(text: &str) -> bool {
    const START: &str = "architecture,disaster,service,measure,quantile,runs,censored_runs,\
        estimate_s,lower_s,upper_s,status,";
    const TOP_LEVEL: [&str; 6] = ["about", "every", "fault", "name", "objectives", "workload"];
    let is_parameter = |path: &str| path.contains('.') || TOP_LEVEL.contains(&path);
    let parameters = text.lines().next().and_then(|header| header.strip_prefix(START));
    parameters.is_some_and(|parameters| parameters.split(',').all(is_parameter))
}

/// A template of `hadr init`, or an import from before 0.3.0, which has no checksum. An edit of
/// that shows only if it adds what those releases never wrote.
fn is_unedited_scenario(text: &str) -> bool {
    const INVITATIONS: [&str; 2] = [
        "# Add [[fault]] entries, or pass this design to `hadr compare` with disasters.",
        "# Add faults here, or compare it under disasters as it is.",
    ];
    let is_invitation = |line| INVITATIONS.contains(&line);
    if !text.starts_with("# Imported from ") || !text.lines().nth(1).is_some_and(is_invitation) {
        return text == INITIAL || text == INITIAL_ESTATE;
    }

    const FIELDS: [&str; 5] = ["about", "expect", "include", "name", "objectives"];
    let Ok(scenario) = text.parse::<toml::Table>() else { return false };
    let faults = scenario.get("fault").and_then(toml::Value::as_array).into_iter().flatten();
    let mut kinds = faults.filter_map(|fault| fault.get("kind")?.as_str());
    FIELDS.iter().all(|field| !scenario.contains_key(*field)) && kinds.all(|kind| kind == "admin")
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
