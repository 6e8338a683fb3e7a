//! Renders a campaign's findings by cause, and its accepted findings.

use std::fmt::Write;

use hadr_campaign::fuzz::FailingRun;
use hadr_campaign::fuzz::cause::{Cause, CauseGroup};
use serde_json::{Value, json};

use crate::fuzz::accepted::{self, Accepted};
use crate::fuzz::design::{Design, Searched};
use crate::fuzz::known_bugs;
use crate::fuzz::share::Share;
use crate::report::ci::TestResult;
use crate::report::run::json::hex;
use crate::report::run::text::plural;

/// Takes the place of a property in the CI result of an exceeded share.
const TOO_FREQUENT: &str = "accepted/max-share";

/// An accepted finding in one campaign.
struct Counted<'a> {
    entry: &'a Accepted,
    runs: u64,
    /// The share that it has exceeded.
    exceeds: Option<Share>,
}

fn counted<'a>(design: &'a Design, searched: &Searched) -> Vec<Counted<'a>> {
    let exceeded = design.exceeded(searched);
    let count = |(index, entry): (usize, &'a Accepted)| Counted {
        entry,
        runs: searched.causes.accepted_runs(index),
        exceeds: entry.max_share.filter(|_| exceeded.contains(&index)),
    };
    design.accepted.iter().enumerate().map(count).collect()
}

impl Counted<'_> {
    fn headline(&self) -> String {
        let runs = plural(self.runs, "run");
        match (self.exceeds, self.entry.is_promise()) {
            (Some(share), _) => format!("too frequent: {runs}, significantly more than {share}"),
            (None, true) => format!("beyond the design's promise in {runs}"),
            (None, false) => format!("accepted in {runs}"),
        }
    }
}

fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// What a finding violates and what is known about its cause, as indented lines.
pub(crate) fn explanation(message: &str, cause: &Cause) -> String {
    let mut lines = Vec::from_iter(message.splitn(2, "; ").map(printable));
    if !cause.main_needs().is_empty() {
        lines.push(format!("needs: {}", Vec::from_iter(cause.main_needs()).join(", ")));
    }
    if cause.min_faults == 1 {
        lines.push("one fault is enough".to_string());
    }
    lines.extend(cause.mechanisms.iter().map(|mechanism| format!("mechanism: {mechanism}")));
    if let Some(bug) = known_bugs::all().find(|bug| Some(bug.name) == cause.bug.as_deref()) {
        lines.push(format!("known upstream bug {}: {}", bug.name, bug.meaning));
    }
    lines.iter().map(|line| format!("  {line}\n")).collect()
}

/// A finding's cause, as the entry that would accept it.
pub(crate) fn cause_text(group: &CauseGroup, campaign_runs: u64) -> String {
    let mut out =
        format!("  Cause of {}, as an entry for --accepted:\n", plural(group.runs, "run"));
    for line in accepted::entry(group, campaign_runs, "").lines() {
        let _ = writeln!(out, "    {line}");
    }
    out
}

/// Lists the accepted findings that occurred, and the lines of those that did not.
pub(crate) fn accepted_text(design: &Design, searched: &Searched) -> String {
    let (mut out, mut unseen) = (String::new(), Vec::new());
    for counted in counted(design, searched) {
        let Accepted { cause, reason, file, line, .. } = counted.entry;
        let place = format!(" ({}:{line})", printable(file));
        let place = if counted.entry.is_promise() { "" } else { &place };
        if 0 < counted.runs {
            let (cause, reason) = (printable(&cause.to_string()), printable(reason));
            let _ = writeln!(out, "{}{place}\n  {cause}\n  reason: {reason}", counted.headline());
        } else if !counted.entry.is_promise() && !file.starts_with("builtin/") {
            // Only the user's own entries can be outdated.
            unseen.push(line.to_string());
        }
    }
    if !unseen.is_empty() {
        let file = printable(&design.accepted[0].file);
        let _ =
            writeln!(out, "accepted, but not seen in this campaign: {file}:{}", unseen.join(", "));
    }
    out
}

/// Adds causes and accepted findings to an `hadr.fuzz/1` document.
pub(crate) fn extend_json(
    campaign: &mut Value,
    design: &Design,
    searched: &Searched,
    findings: &[(FailingRun, CauseGroup)],
) {
    let objects = campaign["findings"].as_array_mut().into_iter().flatten();
    for (finding, (_, group)) in objects.zip(findings) {
        finding["cause"] = json!(group.cause);
        finding["cause_runs"] = group.runs.into();
    }
    let (mut accepted, mut promises) = (Vec::new(), Vec::new());
    for Counted { entry, runs, exceeds } in counted(design, searched) {
        let mut object = json!({
            "cause": entry.cause,
            "reason": entry.reason,
            "runs": runs,
            "max_share": entry.max_share.map(Share::fraction),
            "exceeded": exceeds.is_some(),
        });
        if entry.is_promise() {
            promises.push(object);
        } else {
            (object["file"], object["line"]) = (json!(entry.file), json!(entry.line));
            accepted.push(object);
        }
    }
    (campaign["accepted"], campaign["beyond_promise"]) = (accepted.into(), promises.into());
}

/// A CI result for each accepted finding that occurred. One that has exceeded its share fails.
pub(crate) fn accepted_results(design: &Design, searched: &Searched) -> Vec<TestResult> {
    let seen = counted(design, searched).into_iter().filter(|counted| 0 < counted.runs);
    let results = seen.map(|counted| {
        let Accepted { cause, reason, file, line, .. } = counted.entry;
        let id = hex(cause.id());
        TestResult {
            name: printable(&cause.to_string()),
            file: if counted.entry.is_promise() { design.file.clone() } else { file.clone() },
            line: (*line).max(1),
            property: counted.exceeds.map(|_| TOO_FREQUENT.to_string()),
            claim: format!("{}: {reason}", counted.headline()),
            reproduce: design.reproduce.clone(),
            fingerprint: match counted.exceeds {
                Some(_) => id,
                None => TestResult::accepted_fingerprint(&cause.property, &id),
            },
        }
    });
    results.collect()
}
