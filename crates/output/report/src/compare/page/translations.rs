//! Finds the Chinese form of the English texts that a comparison's results hold.
//!
//! A text is looked up whole, so a description that a user has edited stays as it was written. The
//! page replaces any other reason that it has no translation for with a general sentence.

use std::collections::BTreeMap;

use hadr_integrations::SERVICE_LABELS;
use hadr_text::Phrase;
use serde_json::{Map, Value};

/// The descriptions of the built-in designs and disasters, the sources of assumptions, and reasons
/// for unknown results. `{service}` stands for any service.
const CATALOGUE: &str = include_str!("translations.json");

/// The Chinese form of each text in `data` that the catalogue or `phrases` have, by that text.
pub(super) fn of(data: &Value, phrases: impl Iterator<Item = Phrase>) -> Map<String, Value> {
    let known = catalogue().chain(phrases).map(|it| (on_one_line(&it.english), it.chinese));
    let known = BTreeMap::from_iter(known);

    let mut found = Map::new();
    let mut open = vec![data];
    while let Some(value) = open.pop() {
        match value {
            Value::Array(items) => open.extend(items),
            Value::Object(fields) => open.extend(fields.values()),
            Value::String(text) => {
                let chinese = known.get(&on_one_line(text));
                found.extend(chinese.map(|chinese| (text.clone(), chinese.as_str().into())));
            }
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }
    found
}

pub(crate) fn find(english: &str) -> Option<Phrase> {
    catalogue().find(|known| known.english == english)
}

fn catalogue() -> impl Iterator<Item = Phrase> {
    let entries: BTreeMap<String, String> =
        serde_json::from_str(CATALOGUE).expect("the built-in translations are a JSON object");
    entries.into_iter().flat_map(|(english, chinese)| {
        if !english.contains("{service}") {
            return vec![Phrase::new(english, chinese)];
        }
        Vec::from_iter(SERVICE_LABELS.iter().map(|(name, _, label)| {
            let label = format!("“{label}”");
            Phrase::new(english.replace("{service}", name), chinese.replace("{service}", &label))
        }))
    })
}

/// A description in a scenario file has line breaks wherever its lines were full.
fn on_one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}
