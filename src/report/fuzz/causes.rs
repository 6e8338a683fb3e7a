//! Renders a campaign's findings by cause, and its accepted findings.

use std::fmt::Write;

use hadr_campaign::fuzz::cause::{CauseGroup, Causes};
use serde_json::{Value, json};

use crate::fuzz::accepted::{self, Accepted};
use crate::report::ci::TestResult;
use crate::report::run::json::hex;
use crate::report::run::text::plural;

/// Each accepted finding and the number of runs that it covers.
fn counted<'a>(all: &'a [Accepted], causes: &Causes) -> impl Iterator<Item = (&'a Accepted, u64)> {
    all.iter().enumerate().map(|(index, entry)| (entry, causes.accepted_runs(index)))
}

fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// A finding's cause, as the entry that would accept it.
pub(crate) fn cause_text(group: &CauseGroup) -> String {
    let mut out =
        format!("  Cause of {}, as an entry for --accepted:\n", plural(group.runs, "run"));
    for line in accepted::entry(&group.cause, "").lines() {
        let _ = writeln!(out, "    {line}");
    }
    out
}

/// Lists the accepted findings that occurred, and the lines of those that did not.
pub(crate) fn accepted_text(all: &[Accepted], causes: &Causes) -> String {
    let (mut out, mut unseen) = (String::new(), Vec::new());
    for (Accepted { cause, reason, file, line }, runs) in counted(all, causes) {
        if runs == 0 {
            unseen.push(line.to_string());
            continue;
        }
        let _ = writeln!(out, "accepted in {} ({}:{line})", plural(runs, "run"), printable(file));
        let _ =
            writeln!(out, "  {}\n  reason: {}", printable(&cause.to_string()), printable(reason));
    }
    if !unseen.is_empty() {
        let file = printable(&all[0].file);
        let _ =
            writeln!(out, "accepted, but not seen in this campaign: {file}:{}", unseen.join(", "));
    }
    out
}

/// Adds causes and accepted findings to an `hadr.fuzz/1` document.
pub(crate) fn extend_json(campaign: &mut Value, all: &[Accepted], causes: &Causes) {
    let findings = campaign["findings"].as_array_mut().into_iter().flatten();
    for (finding, group) in findings.zip(causes.findings()) {
        finding["cause"] = json!(group.cause);
        finding["cause_runs"] = group.runs.into();
    }
    let entries = counted(all, causes).map(|(Accepted { cause, reason, file, line }, runs)| {
        json!({ "cause": cause, "reason": reason, "file": file, "line": line, "runs": runs })
    });
    campaign["accepted"] = entries.collect();
}

/// A CI result for each accepted finding that occurred.
pub(crate) fn accepted_results(
    all: &[Accepted],
    causes: &Causes,
    reproduce: &str,
) -> Vec<TestResult> {
    let seen = counted(all, causes).filter(|(_, runs)| 0 < *runs);
    let results = seen.map(|(entry, runs)| TestResult {
        name: printable(&entry.cause.to_string()),
        file: entry.file.clone(),
        line: entry.line,
        property: None,
        claim: format!("accepted in {}: {}", plural(runs, "run"), entry.reason),
        reproduce: reproduce.to_string(),
        fingerprint: TestResult::accepted_fingerprint(
            &entry.cause.property,
            &hex(entry.cause.id()),
        ),
    });
    results.collect()
}
