//! Renders a comparison as a self-contained HTML page in English and Chinese.

mod data;

use hadr_campaign::assessment::Assessment;
use hadr_campaign::layout::{Layout, ReplicationLink};
use hadr_campaign::screen::Ranking;
use hadr_campaign::summary::Summary;
use hadr_check::CheckReport;
use hadr_runner::Record;
use serde_json::Value;

use crate::format::html;

const TEMPLATE: &str = include_str!("page.html");
pub(crate) const STYLES: [&str; 6] = [
    include_str!("page.css"),
    include_str!("matrix.css"),
    include_str!("cell.css"),
    include_str!("designs.css"),
    include_str!("summary.css"),
    include_str!("media.css"),
];
pub(crate) const TEXTS: &str = include_str!("texts.json");
/// The scripts that do not depend on a comparison's data. The plan's page also uses them.
pub(crate) const SHARED_SCRIPT: &str = concat!(
    include_str!("words.js"),
    include_str!("shared/durations.js"),
    include_str!("shared/format.js"),
    include_str!("shared/diagram.js"),
    include_str!("shared/frame.js"),
);
const SCRIPTS: [&str; 21] = [
    SHARED_SCRIPT,
    include_str!("matrix.js"),
    include_str!("curves.js"),
    include_str!("assessment/format.js"),
    include_str!("assessment/misses.js"),
    include_str!("assessment/recommendation.js"),
    include_str!("assessment/impact.js"),
    include_str!("assessment/targets.js"),
    include_str!("assessment/overview.js"),
    include_str!("assessment/chart.js"),
    include_str!("assessment/conclusion.js"),
    include_str!("assessment/matrix.js"),
    include_str!("assessment/planes.js"),
    include_str!("assessment/reasons.js"),
    include_str!("assessment/phases.js"),
    include_str!("assessment/diagram.js"),
    include_str!("assessment/annual.js"),
    include_str!("assessment/assumptions.js"),
    include_str!("cell.js"),
    include_str!("designs.js"),
    include_str!("page.js"),
];

/// The page's initial language. Readers can switch it on the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    English,
    /// Simplified Chinese.
    Chinese,
}

impl Language {
    /// All supported languages.
    pub const ALL: [Language; 2] = [Language::English, Language::Chinese];

    /// The language code used by `--lang` and in the translation table.
    pub const fn code(self) -> &'static str {
        match self {
            Language::English => "en",
            Language::Chinese => "zh",
        }
    }
}

/// The settings of one design, ranked by sensitivity screening.
pub struct Screened {
    pub architecture: String,
    /// The disaster used for screening.
    pub disaster: String,
    /// The number of times each parameter was varied.
    pub trajectories: usize,
    /// One ranking per service and measure.
    pub rankings: Vec<Ranking>,
}

/// The page's inputs other than the summary.
pub struct Source<'a> {
    /// `hadr.manifest/1`: version, digests, the command.
    pub manifest: &'a Value,
    /// For each cell, the command that reproduces a run, without the seed.
    pub commands: &'a [String],
    /// For each cell, representative runs with their timelines.
    pub stories: &'a [Vec<Record>],
    /// The site layout and static check findings of each design.
    pub designs: &'a [(Layout, CheckReport)],
    /// Sensitivity rankings, for the designs that were screened.
    pub screened: &'a [Screened],
    /// The name and description of each disaster.
    pub disasters: &'a [(String, String)],
}

/// Renders the HTML file from statistics alone: it has no computed phases and no recommendation.
pub fn page(summary: &Summary, source: &Source<'_>, language: Language) -> String {
    let document = super::json::document(summary, &Assessment::of_summary(summary));
    page_with(summary, source, language, document, &[])
}

/// Like [`page`], with the whole `summary.json` and the replication links of each design.
pub fn page_with(
    summary: &Summary,
    source: &Source<'_>,
    language: Language,
    document: Value,
    links: &[Vec<ReplicationLink>],
) -> String {
    let mut data = data::data(summary, source);
    data["summary"] = document;
    for (index, links) in links.iter().enumerate() {
        data["designs"][index]["links"] = serde_json::json!(links);
    }
    let parts = [
        ("style", STYLES.concat()),
        ("texts", TEXTS.replace('<', "\\u003c")),
        ("data", html::embed_json(&data)),
        ("script", SCRIPTS.concat()),
    ];
    html::render(TEMPLATE, &[("language", language.code())], &parts)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::format::labels::display_label;

    fn texts() -> serde_json::Map<String, Value> {
        let texts: Value = serde_json::from_str(TEXTS).expect("the texts are JSON");
        texts.as_object().expect("by key").clone()
    }

    #[test]
    fn all_texts_are_translated() {
        for (key, text) in texts() {
            for language in Language::ALL {
                let translation = text[language.code()].as_str().unwrap_or_default();
                assert!(!translation.is_empty(), "{key} has no {language:?} translation");
            }
            // All translations must use the same placeholders.
            let placeholders = |language: Language| {
                let translation = text[language.code()].as_str().unwrap_or_default();
                let placeholders =
                    translation.split('{').skip(1).filter_map(|rest| rest.split('}').next());
                placeholders.map(str::to_string).collect::<BTreeSet<_>>()
            };
            assert_eq!(placeholders(Language::English), placeholders(Language::Chinese), "{key}");
        }
    }

    #[test]
    fn phase_names_match_the_text_reports() {
        for (key, text) in texts() {
            if let Some(phase) = key.strip_prefix("phase.") {
                assert_eq!(text["en"], display_label(phase));
            }
        }
    }

    #[test]
    fn no_text_is_missing_or_unused() {
        let texts = texts();
        let keys_passed_to = |call: &'static str| {
            let calls = SCRIPTS.into_iter().flat_map(move |script| script.split(call).skip(1));
            calls.filter_map(|rest| rest.split('\'').next()).map(str::to_string)
        };
        let used: BTreeSet<String> =
            keys_passed_to("say('").chain(keys_passed_to("named('")).collect();
        let is_family = |key: &&String| key.ends_with('.');
        let missing = used.iter().filter(|key| !is_family(key) && !texts.contains_key(*key));
        let missing: Vec<_> = missing.collect();
        assert!(missing.is_empty(), "{missing:?}");
        // Keys with a prefix such as `severity.` are looked up dynamically.
        let families: Vec<&String> = used.iter().filter(is_family).collect();
        let unused = |key: &&String| {
            let quoted = format!("'{key}'");
            !SCRIPTS.iter().any(|script| script.contains(&quoted))
                && !families.iter().any(|family| key.starts_with(&***family))
        };
        let unused: Vec<_> = texts.keys().filter(unused).collect();
        assert!(unused.is_empty(), "{unused:?}");
    }
}
