//! Findings in both languages of the reports.
//!
//! A finding's English consequence is written for the design at hand. The Chinese one is written
//! once for its rule, and the finding adds its own names, figures and settings. So a rule's text
//! must be true for all of its findings. A rule of an extension is not in the catalogue, and
//! stays English.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use hadr_check::{Finding, Rule};
use hadr_text::Phrase;
use serde::Deserialize;

#[derive(Deserialize)]
struct RuleText {
    title: String,
    consequence: String,
    remedy: String,
}

static RULES: LazyLock<BTreeMap<String, RuleText>> = LazyLock::new(|| {
    toml::from_str(include_str!("rules.toml")).expect("the built-in catalogue is valid")
});

fn phrase(english: &str, chinese: Option<String>) -> Phrase {
    Phrase::new(english, chinese.unwrap_or_else(|| english.to_owned()))
}

/// The problem in a clause, without a full stop.
pub fn title(rule: &Rule) -> Phrase {
    title_of(rule.id, rule.title)
}

/// Like [`title`], for a rule's ID and its English title.
pub fn title_of(id: &str, english: &str) -> Phrase {
    phrase(english, RULES.get(id).map(|text| text.title.clone()))
}

/// What will happen, in whole sentences.
pub fn consequence(finding: &Finding) -> Phrase {
    let chinese = RULES.get(finding.rule.id).map(|text| {
        let mut consequence = text.consequence.clone();
        for (name, figure) in &finding.figures {
            consequence = consequence.replace(&format!("{{{name}}}"), figure);
        }
        match &finding.names[..] {
            [] => consequence,
            names => format!("涉及 {}。{consequence}", names.join("、")),
        }
    });
    phrase(&finding.consequence, chinese)
}

/// What to do. In Chinese, the remedy precedes the settings to paste.
pub fn fix(finding: &Finding) -> Phrase {
    let chinese = RULES.get(finding.rule.id).map(|text| {
        let lines =
            [text.remedy.as_str()].into_iter().chain(finding.chinese_remarks.iter().copied());
        let lines = lines.chain(finding.settings_to_paste());
        Vec::from_iter(lines).join("\n")
    });
    phrase(&finding.instead, chinese)
}
