//! Renders a campaign's findings by cause, and its accepted findings.

use std::collections::BTreeSet;
use std::fmt::Write;

use hadr_fuzz::FailingRun;
use hadr_fuzz::accepted::{Accepted, exceeded};
use hadr_fuzz::cause::{Cause, CauseGroup, Causes};
use hadr_fuzz::share::Share;
use hadr_integrations::known_bugs;
use hadr_scenario::serialize;
use hadr_text::plural;
use serde_json::{Value, json};

use crate::ci::TestResult;
use crate::run::json::hex;

/// Takes the place of a property in the CI result of an exceeded share.
const TOO_FREQUENT: &str = "accepted/max-share";

/// The accepted findings of a campaign, and the causes of its failing runs.
pub struct Acceptance<'a> {
    pub accepted: &'a [Accepted],
    pub causes: &'a Causes,
    pub runs: u64,
    /// The scenario's file.
    pub file: &'a str,
    pub reproduce: &'a str,
}

/// An accepted finding in one campaign.
struct Counted<'a> {
    entry: &'a Accepted,
    runs: u64,
    /// The share that it has exceeded.
    exceeds: Option<Share>,
}

fn counted<'a>(acceptance: &Acceptance<'a>) -> Vec<Counted<'a>> {
    let exceeded = exceeded(acceptance.accepted, acceptance.causes, acceptance.runs);
    let count = |(index, entry): (usize, &'a Accepted)| Counted {
        entry,
        runs: acceptance.causes.accepted_runs(index),
        exceeds: entry.max_share.filter(|_| exceeded.contains(&index)),
    };
    acceptance.accepted.iter().enumerate().map(count).collect()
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

/// The page of the manual that describes a mechanism.
fn page_of(mechanism: &str) -> &'static str {
    match mechanism {
        "kafka-broker-ahead-of-quorum" => "upstream-bugs/kafka.md",
        "journalnode-hides-its-lag" => "upstream-bugs/hdfs-observers.md",
        "journalnode-lists-overlapping-segments" => "upstream-bugs/hdfs-edit-tailing.md",
        "sync-ddl-on-standby-catalogd"
        | "catalog-topic-update-lost"
        | "catalogd-misses-its-demotion" => "upstream-bugs/impala.md",
        "zookeeper-rejoins-with-full-disk" => "upstream-bugs/zookeeper-storage.md",
        "kudu-keeps-silent-connection" => "systems/kudu.md",
        _ => "reference/fuzzing.md#causes",
    }
}

/// What a finding violates and what is known about its cause, as indented lines.
pub fn explanation(message: &str, cause: &Cause) -> String {
    let mut lines = Vec::from_iter(message.splitn(2, "; ").map(printable));
    if !cause.main_needs().is_empty() {
        lines.push(format!("needs: {}", Vec::from_iter(cause.main_needs()).join(", ")));
    }
    if cause.min_faults == 1 {
        lines.push("one fault is enough".to_string());
    }
    for mechanism in &cause.mechanisms {
        lines.push(format!("mechanism: {mechanism}"));
        lines.push(format!("its cause, and any workaround: docs/{}", page_of(mechanism)));
    }
    if let Some(bug) = known_bugs::all().find(|bug| Some(bug.name) == cause.bug.as_deref()) {
        lines.push(format!("known upstream bug {}: {}", bug.name, bug.meaning));
    }
    lines.iter().map(|line| format!("  {line}\n")).collect()
}

/// The entry that accepts the cause of `group`, which occurred in a campaign of `runs` runs. It
/// falls back on the symptom if hadr knows no bug or mechanism for it.
pub fn entry(group: &CauseGroup, runs: u64, reason: &str) -> String {
    let (cause, mut fields) = (&group.cause, Vec::new());
    let list = |names: &BTreeSet<String>| {
        format!("[{}]", Vec::from_iter(names.iter().map(|it| serialize::text(it))).join(", "))
    };
    if let Some(bug) = &cause.bug {
        fields.push(("bug", serialize::text(bug)));
    } else if let Some(mechanism) = cause.mechanisms.first().filter(|_| 0 < cause.min_faults) {
        fields.push(("mechanism", serialize::text(mechanism)));
        fields.push(("min_faults", cause.min_faults.to_string()));
    } else {
        fields.push(("property", serialize::text(&cause.property)));
        let optional = [
            (!cause.symptom.is_empty(), "symptom", serialize::text(&cause.symptom)),
            (!cause.main_needs().is_empty(), "needs", list(&cause.main_needs())),
            (!cause.injected_bugs.is_empty(), "injected_bugs", list(&cause.injected_bugs)),
            (cause.upstream_bug, "upstream_bug", true.to_string()),
        ];
        fields.extend(optional.into_iter().filter(|it| it.0).map(|(_, key, value)| (key, value)));
    }
    if cause.injected_bugs.is_empty() {
        fields.push(("max_share", format!("\"{}\"", Share::with_margin(group.runs, runs))));
    }
    fields.push(("reason", toml::Value::from(reason).to_string()));
    let lines = fields.iter().map(|(key, value)| format!("{key} = {value}\n"));
    format!("[[accepted]]\n{}", String::from_iter(lines))
}

/// A finding's cause, as the entry that would accept it.
pub fn cause_text(group: &CauseGroup, campaign_runs: u64) -> String {
    let mut out = format!(
        "\nThis cause explains {}. To accept it, add this entry to the --accepted file:\n",
        plural(group.runs, "failing run")
    );
    for line in entry(group, campaign_runs, "").lines() {
        let _ = writeln!(out, "    {line}");
    }
    out
}

/// Lists the accepted findings that occurred, and the lines of those that did not.
pub fn accepted_text(acceptance: &Acceptance<'_>) -> String {
    let (mut out, mut unseen) = (String::new(), Vec::new());
    for counted in counted(acceptance) {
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
        let file = printable(&acceptance.accepted[0].file);
        let _ =
            writeln!(out, "accepted, but not seen in this campaign: {file}:{}", unseen.join(", "));
    }
    out
}

/// Adds causes and accepted findings to an `hadr.fuzz/1` document.
pub fn extend_json(
    campaign: &mut Value,
    acceptance: &Acceptance<'_>,
    findings: &[(FailingRun, CauseGroup)],
) {
    let objects = campaign["findings"].as_array_mut().into_iter().flatten();
    for (finding, (_, group)) in objects.zip(findings) {
        finding["cause"] = json!(group.cause);
        finding["cause_runs"] = group.runs.into();
    }
    let (mut accepted, mut promises) = (Vec::new(), Vec::new());
    for Counted { entry, runs, exceeds } in counted(acceptance) {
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
pub fn accepted_results(acceptance: &Acceptance<'_>) -> Vec<TestResult> {
    let seen = counted(acceptance).into_iter().filter(|counted| 0 < counted.runs);
    let results = seen.map(|counted| {
        let Accepted { cause, reason, file, line, .. } = counted.entry;
        let id = hex(cause.id());
        TestResult {
            name: printable(&cause.to_string()),
            file: if counted.entry.is_promise() {
                acceptance.file.to_owned()
            } else {
                file.clone()
            },
            line: (*line).max(1),
            property: counted.exceeds.map(|_| TOO_FREQUENT.to_string()),
            claim: format!("{}: {reason}", counted.headline()),
            reproduce: acceptance.reproduce.to_owned(),
            fingerprint: match counted.exceeds {
                Some(_) => id,
                None => TestResult::accepted_fingerprint(&cause.property, &id),
            },
        }
    });
    results.collect()
}
