//! Reads exported JSON into a tree with source positions.
//!
//! Unlike a scenario, an export may contain `null` and duplicate keys. Errors never quote the text.

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_scenario::syntax::tree::{Entry, Node, Value};
use jsonc_parser::common::Ranged;
use jsonc_parser::{CollectOptions, ParseOptions, ast, parse_to_ast};

/// Parses a document. Null values are omitted.
pub fn read(source: usize, text: &str) -> Result<Node, SpannedError> {
    let error = |offset, reason: &str| {
        SpannedError::at(SourcePos { source, offset }, format!("not valid JSON: {reason}"))
            .hint("save the complete document, without any other output")
    };
    let parsed = parse_to_ast(text, &CollectOptions::default(), &ParseOptions::default())
        .map_err(|cause| error(cause.range().start, &cause.kind().to_string().to_lowercase()))?;
    parsed.value.and_then(|root| node(source, &root)).ok_or_else(|| error(0, "the file is empty"))
}

fn node(source: usize, value: &ast::Value<'_>) -> Option<Node> {
    let place = SourcePos { source, offset: value.start() };
    let entry = |property: &ast::ObjectProp<'_>| {
        let place = SourcePos { source, offset: property.name.start() + 1 };
        let entry = Entry { place, node: node(source, &property.value)? };
        Some((property.name.as_str().to_string(), entry))
    };
    let value = match value {
        ast::Value::StringLit(text) => Value::Text(text.value.to_string()),
        ast::Value::NumberLit(number) => Value::Number(number.value.to_string()),
        ast::Value::BooleanLit(flag) => Value::Flag(flag.value),
        ast::Value::Object(object) => {
            Value::Table(object.properties.iter().filter_map(entry).collect())
        }
        ast::Value::Array(array) => {
            Value::List(array.elements.iter().filter_map(|item| node(source, item)).collect())
        }
        ast::Value::NullKeyword(_) => return None,
    };
    Some(Node { place, value })
}

/// The list under `name`, or an empty one.
pub fn items<'a>(node: &'a Node, name: &str) -> &'a [Node] {
    node.get(name).and_then(Node::list).unwrap_or_default()
}

/// The string under `name`, or an empty one.
pub fn text<'a>(node: &'a Node, name: &str) -> &'a str {
    node.get(name).and_then(Node::text).unwrap_or_default()
}
