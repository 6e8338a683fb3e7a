//! Formats results for CI systems: JUnit XML, SARIF 2.1.0, and GitHub annotations and job
//! summaries.

use std::fmt::Write;

use hadr_runner::properties;
use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};
use serde_json::{Value, json};

use super::machines::{self, text, uri, value};
use hadr_text::markdown;

/// The result of one check, as reported to CI.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TestResult {
    /// The name of the scenario or finding.
    pub name: String,
    /// The repository file that the result refers to.
    pub file: String,
    /// The line number, starting at 1.
    pub line: usize,
    /// The violated property, or `None` if the check passed.
    pub property: Option<String>,
    /// A one-sentence message.
    pub claim: String,
    /// The command that reproduces the result.
    pub reproduce: String,
    /// A stable identifier that does not depend on the message.
    pub fingerprint: String,
}

impl TestResult {
    /// The `property` value of an inconclusive result.
    pub const INCONCLUSIVE: &str = "inconclusive";

    /// The `fingerprint` that marks a passing result as an accepted violation of `property`.
    pub(crate) fn accepted_fingerprint(property: &str, id: &str) -> String {
        format!("accepted:{id}:{property}")
    }

    fn accepted_property(&self) -> Option<&str> {
        Some(self.fingerprint.strip_prefix("accepted:")?.split_once(':')?.1)
    }
}

/// A result for a whole file, without a command or a fingerprint.
pub fn file_result(name: &str, file: &str, property: Option<&str>, claim: &str) -> TestResult {
    TestResult {
        name: name.to_owned(),
        file: file.to_owned(),
        line: 1,
        property: property.map(str::to_owned),
        claim: claim.to_owned(),
        ..TestResult::default()
    }
}

/// The `property` of a check of `name` that passed, failed or is undecided.
pub(crate) fn failed_property(name: &str, is_met: Option<bool>) -> Option<&str> {
    is_met.map_or(Some(TestResult::INCONCLUSIVE), |is_met| (!is_met).then_some(name))
}

/// GitHub shows ten annotations per step. Five leaves room for other tools.
const ANNOTATIONS_MAX: usize = 5;

/// Replaces control characters, U+FFFE and U+FFFF, which XML forbids even when escaped.
pub(super) fn for_xml(text: &str) -> String {
    let is_forbidden =
        |c: char| c.is_control() && c != '\n' || matches!(c, '\u{fffe}' | '\u{ffff}');
    text.replace(is_forbidden, " ")
}

/// Renders one JUnit suite with a test case per result. It has no times, so its bytes are
/// reproducible.
pub fn junit(all: &[TestResult]) -> String {
    let mut suite = TestSuite::new("hadr");
    for result in all {
        let mut status = match (&result.property, result.accepted_property()) {
            (Some(property), _) => {
                let mut failure = TestCaseStatus::non_success(NonSuccessKind::Failure);
                failure.set_type(for_xml(property)).set_description(for_xml(&result.reproduce));
                failure
            }
            (None, Some(_)) => TestCaseStatus::skipped(),
            (None, None) => TestCaseStatus::success(),
        };
        status.set_message(for_xml(&result.claim));
        let mut case = TestCase::new(for_xml(&result.name), status);
        case.set_classname(for_xml(&result.file));
        suite.add_test_case(case);
    }
    let mut report = Report::new("hadr");
    report.add_test_suite(suite);
    report.to_string().expect("writing to memory cannot fail")
}

/// Renders one SARIF run with a rule per violated property. Passing results are omitted.
pub fn sarif(all: &[TestResult]) -> Value {
    let failures = || {
        all.iter().filter_map(|result| {
            Some((result, result.property.as_deref().or(result.accepted_property())?))
        })
    };
    let rules: std::collections::BTreeSet<&str> =
        failures().map(|(_, property)| property).collect();
    let rules: Vec<Value> = rules.into_iter().map(sarif_rule).collect();
    let results = failures().map(|(result, property)| {
        let mut entry = json!({
            "ruleId": property,
            "level": "error",
            "message": { "text": format!("{}\nreproduce: {}", result.claim, result.reproduce) },
            "locations": [{ "physicalLocation": {
                "artifactLocation": { "uri": uri(&result.file) },
                "region": { "startLine": result.line.max(1) },
            }}],
            "partialFingerprints": { "hadrFinding/v1": result.fingerprint },
        });
        if result.property.is_none() {
            entry["level"] = "note".into();
            entry["suppressions"] = json!([
                { "kind": "external", "status": "accepted", "justification": result.claim },
            ]);
        }
        entry
    });
    machines::sarif(&rules, &results.collect::<Vec<_>>())
}

/// Describes a rule with the fields that GitHub code scanning requires.
fn sarif_rule(id: &str) -> Value {
    let description = match (properties().find(|known| known.name == id), id.split_once('/')) {
        (Some(property), _) => format!("This property must hold: {}", property.meaning),
        (None, Some(("baseline", measure))) => {
            format!("The design must be no worse than the baseline in {measure}")
        }
        (None, Some(("import", _))) => "The configuration files must be valid".to_string(),
        _ if id == TestResult::INCONCLUSIVE => "The runs must be sufficient for a verdict".into(),
        _ => "Each run must complete and meet the scenario's objectives and expectations".into(),
    };
    let help = "Run the reproduce command in the message to see the details. For a single run, \
                `hadr trace` shows the events that led to the result.";
    json!({
        "id": id,
        "shortDescription": { "text": format!("hadr: {id}") },
        "fullDescription": { "text": description },
        "help": { "text": help },
    })
}

/// Renders GitHub annotation commands for the first few failures. The job summary lists all of
/// them.
pub fn annotations(all: &[TestResult]) -> String {
    let mut out = String::new();
    let failures: Vec<_> = all.iter().filter(|result| result.property.is_some()).collect();
    for result in failures.iter().take(ANNOTATIONS_MAX) {
        let property = result.property.as_deref().unwrap_or_default();
        let (file, line) = (value(&result.file), result.line.max(1));
        let message = text(&format!("{}\nreproduce: {}", result.claim, result.reproduce));
        let _ =
            writeln!(out, "::error file={file},line={line},title={}::{message}", value(property));
    }
    if ANNOTATIONS_MAX < failures.len() {
        let more = failures.len() - ANNOTATIONS_MAX;
        let _ = writeln!(out, "::notice::{more} more findings in the job's summary");
    }
    out
}

/// Renders a Markdown table for the GitHub job summary.
pub fn summary(all: &[TestResult]) -> String {
    let mut out = String::from("| name | property | result | reproduce |\n|---|---|---|---|\n");
    for result in all {
        let property = result.property.as_deref().unwrap_or("passed");
        let [name, property, claim] = [&result.name, property, &result.claim].map(markdown::text);
        let reproduce = markdown::code(&result.reproduce);
        let _ = writeln!(out, "| {name} | {property} | {claim} | {reproduce} |");
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn result(name: &str, property: Option<&str>) -> TestResult {
        TestResult {
            name: name.to_string(),
            file: "scenarios/my ha.toml".to_string(),
            line: 12,
            property: property.map(str::to_string),
            claim: "nn1 & nn2 <both> wrote,\n100%".to_string(),
            reproduce: "hadr replay a.toml".to_string(),
            fingerprint: "00ff".to_string(),
        }
    }

    #[test]
    fn escapes_messages_in_each_format() {
        let all = [result("a", None), result("b", Some("log/matching"))];
        let junit = junit(&all);
        assert!(junit.contains("tests=\"2\" skipped=\"0\" failures=\"1\""));
        assert!(junit.contains("message=\"nn1 &amp; nn2 &lt;both&gt; wrote,"));
        let sarif = sarif(&all);
        let results = sarif["runs"][0]["results"].as_array().expect("a list");
        assert_eq!(results.len(), 1);
        assert_eq!(results[0]["ruleId"], "log/matching");
        let lines = annotations(&all);
        assert!(
            lines.starts_with("::error file=scenarios/my ha.toml,line=12,title=log/matching::")
        );
        assert!(lines.contains("wrote,%0A100%25%0Areproduce: hadr"));
        assert_eq!(lines.lines().count(), 1);
    }

    #[test]
    fn junit_has_no_character_that_xml_forbids() {
        let junit = junit(&[result("a\u{1b}[0m\0\u{ffff}\"/>", None)]);
        assert!(junit.contains("<testcase name=\"a [0m  &quot;/&gt;\" "), "{junit}");
    }

    #[test]
    fn limits_annotation_count() {
        let all = vec![result("b", Some("log/matching")); 12];
        assert_eq!(annotations(&all).lines().count(), ANNOTATIONS_MAX + 1);
    }
}
