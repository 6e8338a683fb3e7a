//! Check, for programs: `hadr.check/1`, SARIF 2.1.0, and annotations of GitHub's workflows.
//!
//! Here: the same findings under the names that each reader expects.
//! Never here: words of its own.
//! Modelled on: SARIF 2.1.0 (OASIS); GitHub's workflow commands.

use serde_json::{Value, json};

use super::machines::{self, text, uri, value};

use super::check_text::{shown, word};
use crate::check::{Checked, FAMILIES, Finding, Proof, Severity, Spot, Told};

/// `hadr.check/1`. `title` says what was looked at.
pub fn json(checked: &Checked, title: &str) -> Value {
    json!({
        "schema": "hadr.check/1",
        "checked": title,
        "design": checked.design,
        "lethal": checked.count(Severity::Lethal),
        "warnings": checked.count(Severity::Warning),
        "notes": checked.count(Severity::Note),
        "findings": checked.findings.iter().map(finding).collect::<Vec<_>>(),
        "goals": checked.goals.iter().map(|goal| json!({
            "name": goal.name,
            "nameservice": goal.of,
            "cuts": goal.cuts.iter().map(|cut| json!({
                "any": cut.any,
                "of": cut.of,
                "racks": cut.racks,
                "sites": cut.sites,
                "domains": cut.domains,
            })).collect::<Vec<_>>(),
        })).collect::<Vec<_>>(),
    })
}

fn finding(finding: &Finding) -> Value {
    let rule = finding.rule;
    json!({
        "id": rule.id,
        "severity": word(rule.severity),
        "title": rule.title,
        "because": rule.because,
        "at": finding.at.as_ref().map(spot),
        "wrote": finding.wrote,
        "consequence": finding.consequence,
        "instead": finding.instead,
        "drill": finding.drill.as_ref().map(|drill| json!({
            "injury": drill.injury,
            "set": drill.sets,
            "advice": drill.advice,
        })),
        "proof": finding.proof.as_ref().map(proof),
        "tried": finding.rule.tried(),
    })
}

fn spot(spot: &Spot) -> Value {
    json!({
        "file": spot.file,
        "line": spot.line,
        "column": spot.column,
        "end_column": spot.column + spot.width,
    })
}

fn proof(proof: &Proof) -> Value {
    let told = |told: &Told| json!({ "seen": told.seen, "what": told.what });
    json!({
        "holds": proof.holds(),
        "as_written": told(&proof.as_written),
        "with_advice": proof.with_advice.as_ref().map(told),
        "with_all": proof.with_all.as_ref().map(told),
    })
}

const fn sarif_level(severity: Severity) -> &'static str {
    match severity {
        Severity::Lethal => "error",
        Severity::Warning => "warning",
        Severity::Note => "note",
    }
}

fn message(finding: &Finding) -> String {
    let shown = finding.proof.as_ref().map(|proof| format!("\n{}", shown(finding, proof)));
    let (then, instead) = (&finding.consequence, &finding.instead);
    format!("{then}\nFix: {instead}{}", shown.unwrap_or_default())
}

/// SARIF 2.1.0, for code scanning.
pub fn sarif(checked: &Checked) -> Value {
    let rules: Vec<_> = FAMILIES.iter().flat_map(|family| family.rules).collect();
    let results = checked.findings.iter().map(|finding| {
        let index = rules.iter().position(|rule| rule.id == finding.rule.id);
        let mut result = json!({
            "ruleId": finding.rule.id,
            "ruleIndex": index,
            "level": sarif_level(finding.rule.severity),
            "message": { "text": message(finding) },
        });
        if let Some(at) = &finding.at {
            result["locations"] = json!([{ "physicalLocation": {
                "artifactLocation": { "uri": uri(&at.file) },
                "region": {
                    "startLine": at.line,
                    "startColumn": at.column,
                    "endColumn": at.column + at.width,
                },
            }}]);
        }
        result
    });
    let results: Vec<_> = results.collect();
    let rules = rules.iter().map(|rule| {
        json!({
            "id": rule.id,
            "shortDescription": { "text": rule.title },
            "fullDescription": { "text": rule.because },
            "defaultConfiguration": { "level": sarif_level(rule.severity) },
        })
    });
    machines::sarif(&rules.collect::<Vec<_>>(), &results)
}

/// One workflow command a finding: GitHub shows it at its line.
pub fn github(checked: &Checked) -> String {
    let lines = checked.findings.iter().map(|finding| {
        let level = match finding.rule.severity {
            Severity::Lethal => "error",
            Severity::Warning => "warning",
            Severity::Note => "notice",
        };
        let at = finding.at.as_ref().map_or(String::new(), |at| {
            let end = at.column + at.width;
            let (file, line, column) = (value(&at.file), at.line, at.column);
            format!("file={file},line={line},col={column},endColumn={end},")
        });
        let (title, message) = (value(finding.rule.title), text(&message(finding)));
        format!("::{level} {at}title={title}::{message}\n")
    });
    lines.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_drill_showed_is_part_of_the_message() {
        let as_written = Told { seen: true, what: "not recovered".into(), sets: Vec::new() };
        let finding = Finding {
            rule: FAMILIES[0].rules[0],
            at: None,
            wrote: None,
            consequence: "It ends.".into(),
            instead: "a = b".into(),
            drill: None,
            proof: Some(Proof { as_written, with_advice: None, with_all: None }),
        };
        assert!(message(&finding).contains("Result: not recovered."));
    }
}
