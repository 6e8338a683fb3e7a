//! Describes the estate format to editors and to readers.

use hadr_scenario::syntax::diagnostic::Sources;
use hadr_scenario::syntax::tree::read_toml;
use serde_json::{Map, Value, json};

use super::keys::{self, Key, Shape};

/// The JSON Schema of an estate file.
pub fn schema() -> String {
    let mut schema = table(keys::ESTATE);
    schema["$schema"] = json!("http://json-schema.org/draft-07/schema#");
    schema["title"] = json!("hadr estate");
    format!("{schema:#}")
}

fn table(keys: &[Key]) -> Value {
    let properties = Map::from_iter(keys.iter().map(|key| (key.name.to_owned(), property(key))));
    let required = Vec::from_iter(keys.iter().filter(|key| key.is_required).map(|key| key.name));
    json!({
        "type": "object",
        "properties": properties,
        "required": required,
        "additionalProperties": false,
    })
}

fn property(key: &Key) -> Value {
    let list = |items: Value| json!({ "type": "array", "items": items });
    let text = json!({ "type": "string" });
    let mut property = match key.shape {
        Shape::Text => text,
        Shape::Flag => json!({ "type": "boolean" }),
        Shape::Quantity => json!({ "type": ["string", "number"] }),
        Shape::Names => json!({ "anyOf": [text, list(text.clone())] }),
        Shape::Texts => json!({ "type": "object", "additionalProperties": text }),
        Shape::Table(keys) => table(keys),
        Shape::Tables(keys) => list(table(keys)),
        Shape::OneOrMore(keys) => json!({ "anyOf": [table(keys), list(table(keys))] }),
        Shape::TableOrAny(keys) => json!({ "anyOf": [table(keys), { "const": "any" }] }),
    };
    property["description"] = json!(key.about);
    if let Some(default) = key.default {
        property["default"] = serde_json::from_str(default).expect("these literals are JSON too");
    }
    property
}

/// The text of an estate, preceded by the default of each option that it does not set.
pub fn with_defaults(text: &str) -> String {
    let Ok(root) = read_toml(Sources::default().add("", text), text) else {
        return text.to_owned();
    };
    let unset = keys::options().filter(|key| root.get(key.name).is_none());
    let lines = unset.filter_map(|key| Some(format!("{} = {}\n", key.name, key.default?)));
    format!("# These defaults apply.\n{}\n{text}", String::from_iter(lines))
}
