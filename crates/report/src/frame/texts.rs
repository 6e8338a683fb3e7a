//! Looks up the text catalogue, as `say` and `named` do in the pages' scripts.

use std::sync::LazyLock;

use serde::Serialize;
use serde_json::{Map, Value, json};

use crate::compare::page::Language;

/// Each file maps a key to its text in every language. No key is in two files.
const FILES: [&str; 2] = [crate::compare::page::TEXTS, crate::plan::page::TEXTS];

static CATALOGUE: LazyLock<Map<String, Value>> = LazyLock::new(|| parse(&FILES));

pub(crate) fn parse(files: &[&str]) -> Map<String, Value> {
    let entries = |file: &&str| -> Map<String, Value> {
        serde_json::from_str(file).expect("the built-in texts are a JSON object")
    };
    files.iter().flat_map(entries).collect()
}

pub(crate) fn find(key: &str, language: Language) -> Option<&'static str> {
    CATALOGUE.get(key)?[language.code()].as_str()
}

/// Replaces each `{name}` in one pass, so that braces in a user's value stay as they are.
pub(crate) fn fill(template: &str, values: &[(&str, &str)]) -> String {
    let mut parts = template.split('{');
    let mut text = parts.next().unwrap_or_default().to_owned();
    for (name, rest) in parts.filter_map(|part| part.split_once('}')) {
        let value = values.iter().find(|(known, _)| *known == name);
        debug_assert!(value.is_some(), "no value for {name} in {template:?}");
        text.extend([value.map_or(name, |(_, value)| value), rest]);
    }
    text
}

/// The name that a variant of an enum has in JSON, and thus in the catalogue's keys.
pub(crate) fn variant_name(variant: impl Serialize) -> String {
    let value = json!(variant);
    // A variant with fields is an object whose only key is its name.
    let key = value.as_object().and_then(|fields| fields.keys().next());
    key.map(String::as_str).or(value.as_str()).unwrap_or_default().to_owned()
}
