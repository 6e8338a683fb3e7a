//! Generates the JSON Schemas of scenarios and estates, for tools such as Taplo and VS Code.

use hadr_core::engine::config::{Key, Suffix};
use hadr_core::model::Registry;
use serde_json::{Map, Value, json};

use super::format::ROOT;
use super::shape::{Field, Keys, Shape};
use crate::vocabulary::{Section, Vocabulary};

/// The schema of scenario files, sorted and indented.
pub fn schema(vocabulary: &Vocabulary) -> String {
    let mut root = Writer { vocabulary, has_titles: true }.table(ROOT);
    let sections = vocabulary.sections.iter().map(|part| (part.name.to_string(), section(part)));
    root["properties"]["config"]["properties"] = Value::Object(sections.collect());
    root["$schema"] = json!("https://json-schema.org/draft/2020-12/schema");
    root["title"] = json!("hadr scenario");
    format!("{root:#}\n")
}

/// The schema of a file that has these top-level fields, and uses no registered names.
pub fn schema_of_fields(title: &str, fields: &[Field]) -> String {
    let vocabulary = &Vocabulary::of(&Registry::empty());
    let mut root = Writer { vocabulary, has_titles: false }.table(fields);
    root["$schema"] = json!("http://json-schema.org/draft-07/schema#");
    root["title"] = json!(title);
    format!("{root:#}\n")
}

struct Writer<'a> {
    vocabulary: &'a Vocabulary,
    /// Whether free texts, amounts and a map's keys say what they expect.
    has_titles: bool,
}

impl Writer<'_> {
    fn table(&self, fields: &[Field]) -> Value {
        let properties = fields.iter().map(|field| (field.name.to_string(), self.property(field)));
        let required = fields.iter().filter(|field| field.required).map(|field| field.name);
        json!({
            "type": "object",
            "properties": Map::from_iter(properties),
            "required": Vec::from_iter(required),
            "additionalProperties": false,
        })
    }

    fn property(&self, field: &Field) -> Value {
        let mut property = self.shape(&field.shape);
        property["description"] = json!(field.meaning);
        if let Some(default) = field.default {
            property["default"] = serde_json::from_str(default).expect("a default is valid JSON");
        }
        property
    }

    fn shape(&self, shape: &Shape) -> Value {
        match shape {
            Shape::Text(what) => self.titled(json!({ "type": "string" }), what),
            Shape::Amount(what) => self.titled(json!({ "type": ["string", "number"] }), what),
            Shape::OneOf(known) => json!({ "type": "string", "enum": known }),
            Shape::Exactly(text) => json!({ "const": text }),
            Shape::Name(names) => json!({ "type": "string", "enum": names.of(self.vocabulary) }),
            Shape::Span => json!({ "type": "string", "pattern": DURATION_PATTERN }),
            Shape::SignedSpan => {
                json!({ "type": "string", "pattern": DURATION_PATTERN.replace('^', "^-?") })
            }
            Shape::Count => json!({ "type": "integer", "minimum": 0 }),
            Shape::Flag => json!({ "type": "boolean" }),
            Shape::Scalar => json!({ "type": KEY_TYPES }),
            Shape::List(item) => json!({ "type": "array", "items": self.shape(item) }),
            Shape::Table(fields) => self.table(fields),
            Shape::Map(keys, value) => self.map(*keys, value),
            Shape::Either(shapes) => {
                json!({ "anyOf": Vec::from_iter(shapes.iter().map(|shape| self.shape(shape))) })
            }
        }
    }

    fn map(&self, keys: Keys, value: &Shape) -> Value {
        let mut map = json!({ "type": "object" });
        match keys {
            Keys::Of(names) => map["propertyNames"] = json!({ "enum": names.of(self.vocabulary) }),
            Keys::Any(what) if self.has_titles => map["propertyNames"] = json!({ "title": what }),
            Keys::Any(_) => {}
        }
        map["additionalProperties"] = self.shape(value);
        map
    }

    fn titled(&self, mut schema: Value, title: &str) -> Value {
        if self.has_titles {
            schema["title"] = json!(title);
        }
        schema
    }
}

/// Includes `object` because TOML parses an unquoted dotted key as nested tables.
const KEY_TYPES: [&str; 4] = ["string", "number", "boolean", "object"];

/// The short spellings of a duration, which editors suggest. The reader also accepts longer ones.
const DURATION_PATTERN: &str = "^[0-9]+(\\.[0-9]+)? *(ns|us|ms|s|m|min|h|d)$";

fn section(section: &Section) -> Value {
    let scalar = json!({ "type": KEY_TYPES });
    let mut properties = Map::new();
    let mut patterns = Map::new();
    for key in section.keys {
        properties.insert(key.name().to_string(), key_schema(*key));
        let parts = match key.suffix() {
            Suffix::None => continue,
            Suffix::Nameservice => "{1}",
            Suffix::NameNode => "{1,2}",
        };
        let name = key.name().replace('.', "\\.");
        patterns.insert(format!("^{name}(\\.[A-Za-z0-9_-]+){parts}$"), key_schema(*key));
    }
    let profiles: Vec<&str> = section.profiles.iter().map(|profile| profile.0).collect();
    let profile = json!({ "type": "string", "enum": profiles });
    properties.insert("profile".to_string(), profile);
    json!({
        "type": "object",
        "properties": properties,
        "patternProperties": patterns,
        "additionalProperties": scalar,
    })
}

fn key_schema(key: &dyn Key) -> Value {
    let defaults: Map<String, Value> = key
        .profiles()
        .into_iter()
        .map(|profile| (profile.0.to_string(), json!(key.default_text(profile))))
        .collect();
    json!({
        "type": KEY_TYPES,
        "title": key.expected(),
        "description": key.meaning(),
        "x-stock": defaults,
        "x-unit": format!("{:?}", key.unit()).to_lowercase(),
    })
}
