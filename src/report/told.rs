//! Told: findings for machines that judge pull requests: JUnit, SARIF, GitHub.
//!
//! Here: the three forms of one list.
//! Never here: who asked for which; files.
//! Modelled on: JUnit's XML as CI systems read it; SARIF 2.1.0; GitHub's workflow commands.

use std::fmt::Write;

use serde_json::{Value, json};

use super::machines::{self, text, uri, value};

/// Something that was judged.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Told {
    /// A scenario's name, or a finding's.
    pub name: String,
    /// Where to look: a file of the repository.
    pub file: String,
    /// From 1.
    pub line: usize,
    /// What broke; none: it passed.
    pub property: Option<String>,
    /// What happened, in a sentence.
    pub claim: String,
    /// The command that shows it.
    pub reproduce: String,
    /// The same for the same finding, whatever its words.
    pub fingerprint: String,
}

impl Told {
    /// In place of a property: nothing broke, and too little was seen.
    pub const INCONCLUSIVE: &str = "inconclusive";
}

/// GitHub shows ten annotations of a step; five leave room for others'.
const ANNOTATIONS: usize = 5;

/// XML has no control characters, escaped or not, and lacks two more.
pub(super) fn for_xml(text: &str) -> String {
    let lacks = |c: char| c.is_control() && c != '\n' || matches!(c, '\u{fffe}' | '\u{ffff}');
    text.replace(lacks, " ")
}

fn escape(text: &str) -> String {
    quick_xml::escape::escape(for_xml(text)).into_owned()
}

/// One suite; a test case each.
pub fn junit(all: &[Told]) -> String {
    let failures = all.iter().filter(|told| told.property.is_some()).count();
    let mut out = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    let tests = all.len();
    let _ = writeln!(out, "<testsuite name=\"hadr\" tests=\"{tests}\" failures=\"{failures}\">");
    for told in all {
        let (name, file) = (escape(&told.name), escape(&told.file));
        let _ = write!(out, "  <testcase classname=\"{file}\" name=\"{name}\"");
        match &told.property {
            None => out.push_str("/>\n"),
            Some(property) => {
                let (kind, claim) = (escape(property), escape(&told.claim));
                let again = escape(&told.reproduce);
                let _ = writeln!(out, ">");
                let _ = writeln!(
                    out,
                    "    <failure type=\"{kind}\" message=\"{claim}\">{again}</failure>"
                );
                out.push_str("  </testcase>\n");
            }
        }
    }
    out.push_str("</testsuite>\n");
    out
}

/// One run with a rule for each property; what passed is no result.
pub fn sarif(all: &[Told]) -> Value {
    let broken = || all.iter().filter_map(|told| Some((told, told.property.as_deref()?)));
    let rules: std::collections::BTreeSet<&str> = broken().map(|(_, property)| property).collect();
    let rules: Vec<Value> = rules.into_iter().map(|rule| json!({ "id": rule })).collect();
    let results = broken().map(|(told, property)| {
        json!({
            "ruleId": property,
            "level": "error",
            "message": { "text": format!("{}\nreproduce: {}", told.claim, told.reproduce) },
            "locations": [{ "physicalLocation": {
                "artifactLocation": { "uri": uri(&told.file) },
                "region": { "startLine": told.line.max(1) },
            }}],
            "partialFingerprints": { "hadrFinding/v1": told.fingerprint },
        })
    });
    machines::sarif(&rules, &results.collect::<Vec<_>>())
}

/// Lines that GitHub turns into annotations; what does not fit stands in the summary.
pub fn annotations(all: &[Told]) -> String {
    let mut out = String::new();
    let broken: Vec<_> = all.iter().filter(|told| told.property.is_some()).collect();
    for told in broken.iter().take(ANNOTATIONS) {
        let property = told.property.as_deref().unwrap_or_default();
        let (file, line) = (value(&told.file), told.line.max(1));
        let said = text(&format!("{}\nreproduce: {}", told.claim, told.reproduce));
        let _ = writeln!(out, "::error file={file},line={line},title={}::{said}", value(property));
    }
    if ANNOTATIONS < broken.len() {
        let more = broken.len() - ANNOTATIONS;
        let _ = writeln!(out, "::notice::{more} more findings in the job's summary");
    }
    out
}

/// A table in Markdown for the job's page.
pub fn summary(all: &[Told]) -> String {
    let mut out = String::from("| name | property | result | reproduce |\n|---|---|---|---|\n");
    for told in all {
        let cell = |text: &str| text.replace('|', "\\|").replace('\n', " ");
        let (property, claim) = (told.property.as_deref().unwrap_or("passed"), cell(&told.claim));
        let (name, again) = (cell(&told.name), cell(&told.reproduce));
        let _ = writeln!(out, "| {name} | {property} | {claim} | `{again}` |");
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(name: &str, property: Option<&str>) -> Told {
        Told {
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
    fn words_survive_each_form() {
        let all = [told("a", None), told("b", Some("log/matching"))];
        let junit = junit(&all);
        assert!(junit.contains("tests=\"2\" failures=\"1\""));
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
    fn no_more_annotations_than_are_shown() {
        let all = vec![told("b", Some("log/matching")); 12];
        assert_eq!(annotations(&all).lines().count(), ANNOTATIONS + 1);
    }
}
