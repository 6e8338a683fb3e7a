//! Renders a plan as a self-contained HTML page in English and Chinese.
//!
//! It adds its own styles, texts and scripts to those of the comparison page.

use serde_json::{Map, Value};

use crate::compare::page::{self as comparison, Language};
use crate::format::html;

const TEMPLATE: &str = include_str!("page.html");
const STYLE: &str = include_str!("page.css");
const TEXTS: &str = include_str!("texts.json");
const SCRIPT: &str = concat!(
    include_str!("format.js"),
    include_str!("wording.js"),
    include_str!("answer.js"),
    include_str!("basis.js"),
    include_str!("build.js"),
    include_str!("diagram.js"),
    include_str!("sites.js"),
    include_str!("cost.js"),
    include_str!("alternatives.js"),
    include_str!("results.js"),
    include_str!("method.js"),
    include_str!("page.js"),
);

fn parse(texts: &str) -> Map<String, Value> {
    serde_json::from_str(texts).expect("the built-in texts are a JSON object")
}

/// `document` is `hadr.plan/1`.
pub(super) fn page(document: &Value, language: Language) -> String {
    let mut texts = parse(comparison::TEXTS);
    texts.extend(parse(TEXTS));
    let parts = [
        ("style", comparison::STYLES.concat() + STYLE),
        ("texts", html::embed_json(&Value::Object(texts))),
        ("data", html::embed_json(document)),
        ("script", [comparison::SHARED_SCRIPT, SCRIPT].concat()),
    ];
    html::render(TEMPLATE, &[("language", language.code())], &parts)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// The literal first arguments of `say` and `named`. One that ends in a dot is a prefix.
    fn used_keys() -> Vec<&'static str> {
        let calls = ["say('", "named('"].into_iter().flat_map(|call| SCRIPT.split(call).skip(1));
        calls.filter_map(|rest| rest.split('\'').next()).collect()
    }

    fn placeholders(text: &str) -> BTreeSet<&str> {
        text.split('{').skip(1).filter_map(|rest| rest.split('}').next()).collect()
    }

    #[test]
    fn all_texts_are_translated() {
        for (key, text) in parse(TEXTS) {
            let [english, chinese] =
                Language::ALL.map(|language| text[language.code()].as_str().unwrap_or_default());
            assert!(!english.is_empty() && !chinese.is_empty(), "{key} lacks a translation");
            assert_eq!(placeholders(english), placeholders(chinese), "{key}");
        }
    }

    #[test]
    fn no_text_is_missing_or_replaces_a_shared_one() {
        let (own, shared) = (parse(TEXTS), parse(comparison::TEXTS));
        for key in used_keys().into_iter().filter(|key| !key.ends_with('.')) {
            assert!(own.contains_key(key) || shared.contains_key(key), "{key} is missing");
        }
        for key in own.keys() {
            assert!(!shared.contains_key(key), "the comparison page also has {key}");
        }
    }

    #[test]
    fn no_text_is_unused() {
        let prefixes = Vec::from_iter(used_keys().into_iter().filter(|key| key.ends_with('.')));
        for key in parse(TEXTS).keys() {
            let has_prefix = prefixes.iter().any(|prefix| key.starts_with(*prefix));
            assert!(has_prefix || SCRIPT.contains(&format!("'{key}'")), "{key} is unused");
        }
    }
}
