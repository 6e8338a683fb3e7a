//! Compare page: a comparison as a page for whoever decides, in one file that opens anywhere.
//!
//! Here: the shell, the order in which its parts are put in, the languages that it speaks.
//! Never here: a link to another file; what the page says (that is `data`, the texts, the scripts).
//! Modelled on: the first slide of a design review, with everything behind it a click away.

mod data;

use serde_json::Value;

use super::html;
use crate::campaign::layout::Layout;
use crate::campaign::screen::Ranking;
use crate::campaign::summary::Summary;
use crate::check::Checked;
use crate::runner::Record;

const SHELL: &str = include_str!("page.html");
const STYLES: [&str; 6] = [
    include_str!("page.css"),
    include_str!("matrix.css"),
    include_str!("choice.css"),
    include_str!("cell.css"),
    include_str!("designs.css"),
    include_str!("media.css"),
];
const TEXTS: &str = include_str!("texts.json");
const SCRIPTS: [&str; 7] = [
    include_str!("words.js"),
    include_str!("matrix.js"),
    include_str!("curves.js"),
    include_str!("choice.js"),
    include_str!("cell.js"),
    include_str!("designs.js"),
    include_str!("page.js"),
];

/// In which a page opens; a switch in it changes that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Language {
    /// English.
    English,
    /// Simplified Chinese.
    Chinese,
}

impl Language {
    /// All that the texts are in.
    pub const ALL: [Language; 2] = [Language::English, Language::Chinese];

    /// As the texts and `--lang` have it.
    pub const fn code(self) -> &'static str {
        match self {
            Language::English => "en",
            Language::Chinese => "zh",
        }
    }
}

/// The settings of a design by what they do.
pub struct Screened {
    /// Its name.
    pub architecture: String,
    /// Under which.
    pub disaster: String,
    /// How often each was turned.
    pub trajectories: usize,
    /// By service and measure.
    pub rankings: Vec<Ranking>,
}

/// What stands beside the numbers.
pub struct Source<'a> {
    /// `hadr.manifest/1`: version, digests, the command.
    pub manifest: &'a Value,
    /// Of each cell: what repeats one of its runs, but for the seed.
    pub commands: &'a [String],
    /// Of each cell: runs to look at, with their timelines.
    pub stories: &'a [Vec<Record>],
    /// Where each design stands, and what is wrong with it without any simulation.
    pub designs: &'a [(Layout, Checked)],
    /// Of the designs whose settings somebody wanted ranked.
    pub screened: &'a [Screened],
    /// Names, and what happens in their author's words.
    pub disasters: &'a [(String, String)],
}

/// The whole file.
pub fn page(summary: &Summary, source: &Source<'_>, language: Language) -> String {
    let parts = [
        ("style", STYLES.concat()),
        ("texts", TEXTS.replace('<', "\\u003c")),
        ("data", html::embedded(&data::data(summary, source))),
        ("script", SCRIPTS.concat()),
    ];
    html::filled(SHELL, &[("language", language.code())], &parts)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::labels::display_label;
    use std::collections::BTreeSet;

    fn texts() -> serde_json::Map<String, Value> {
        let texts: Value = serde_json::from_str(TEXTS).expect("the texts are JSON");
        texts.as_object().expect("by key").clone()
    }

    #[test]
    fn every_text_is_there_in_every_language() {
        for (key, text) in texts() {
            for language in Language::ALL {
                let said = text[language.code()].as_str().unwrap_or_default();
                assert!(!said.is_empty(), "{key} is not said in {language:?}");
            }
            // What is filled in is the same.
            let places = |language: Language| {
                let said = text[language.code()].as_str().unwrap_or_default();
                let places = said.split('{').skip(1).filter_map(|rest| rest.split('}').next());
                places.map(str::to_string).collect::<BTreeSet<_>>()
            };
            assert_eq!(places(Language::English), places(Language::Chinese), "{key}");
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
    fn every_text_that_the_page_asks_for_is_there_and_no_other() {
        let texts = texts();
        let asked = |call: &'static str| {
            let calls = SCRIPTS.into_iter().flat_map(move |script| script.split(call).skip(1));
            calls.filter_map(|rest| rest.split('\'').next()).map(str::to_string)
        };
        let used: BTreeSet<String> = asked("say('").chain(asked("named('")).collect();
        let is_family = |key: &&String| key.ends_with('.');
        let missing = used.iter().filter(|key| !is_family(key) && !texts.contains_key(*key));
        let missing: Vec<_> = missing.collect();
        assert!(missing.is_empty(), "{missing:?}");
        // Families are asked for by what the data say: `severity.` and the like.
        let families: Vec<&String> = used.iter().filter(is_family).collect();
        let idle = |key: &&String| {
            let quoted = format!("'{key}'");
            !SCRIPTS.iter().any(|script| script.contains(&quoted))
                && !families.iter().any(|family| key.starts_with(&***family))
        };
        let idle: Vec<_> = texts.keys().filter(idle).collect();
        assert!(idle.is_empty(), "{idle:?}");
    }
}
