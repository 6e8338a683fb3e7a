//! Parses strict JSON (RFC 8259) into the scenario tree, with source positions.

use jsonc_parser::common::Ranged;
use jsonc_parser::{CollectOptions, ParseOptions, ast, parse_to_ast};
use serde::de::IgnoredAny;

use super::diagnostic::{SourcePos, SpannedError, shortened};
use super::tree::{Entry, Node, Table, Value};

const STRICT: ParseOptions = ParseOptions {
    allow_comments: false,
    allow_loose_object_property_names: false,
    allow_trailing_commas: false,
    allow_missing_commas: false,
    allow_single_quoted_strings: false,
    allow_hexadecimal_numbers: false,
    allow_unary_plus_numbers: false,
    allow_bare_decimal_point_numbers: false,
    allow_non_finite_numbers: false,
    allow_extended_string_escapes: false,
};

/// Parses a JSON document whose root is an object.
///
/// # Errors
/// Returns the first syntax error.
pub fn read_json(source: usize, text: &str) -> Result<Node, SpannedError> {
    read_object(SourcePos { source, offset: 0 }, text)
}

/// Parses a sequence of objects, such as JSON Lines. Blank lines are ignored.
///
/// # Errors
/// Returns the first syntax error.
pub fn read_json_lines(source: usize, text: &str) -> Result<Vec<Node>, SpannedError> {
    // Only `serde_json` can tell where one object of a sequence ends.
    let mut stream = serde_json::Deserializer::from_str(text).into_iter::<IgnoredAny>();
    let mut objects = Vec::new();
    let mut offset = 0;
    while let Some(skipped) = stream.next() {
        let end = if skipped.is_ok() { stream.byte_offset() } else { text.len() };
        objects.push(read_object(SourcePos { source, offset }, &text[offset..end])?);
        offset = end;
    }
    Ok(objects)
}

/// Parses `text`, which begins at `start`.
fn read_object(start: SourcePos, text: &str) -> Result<Node, SpannedError> {
    let invalid = |offset, reason: &str| {
        SpannedError::at(after(start, offset), format!("invalid JSON: {reason}"))
    };
    let parsed = parse_to_ast(text, &CollectOptions::default(), &STRICT)
        .map_err(|error| invalid(error.range().start, &error.kind().to_string().to_lowercase()))?;
    match parsed.value {
        Some(root @ ast::Value::Object(_)) => node(start, &root),
        other => Err(invalid(other.map_or(0, |root| root.start()), "expected an object in braces")),
    }
}

const fn after(start: SourcePos, bytes: usize) -> SourcePos {
    SourcePos { offset: start.offset + bytes, ..start }
}

fn node(start: SourcePos, value: &ast::Value<'_>) -> Result<Node, SpannedError> {
    let place = after(start, value.start());
    let value = match value {
        ast::Value::StringLit(text) => Value::Text(text.value.to_string()),
        ast::Value::NumberLit(number) => Value::Number(number.value.to_string()),
        ast::Value::BooleanLit(flag) => Value::Flag(flag.value),
        ast::Value::Array(array) => {
            let items = array.elements.iter().map(|item| node(start, item));
            Value::List(items.collect::<Result<_, _>>()?)
        }
        ast::Value::Object(object) => Value::Table(table(start, object)?),
        ast::Value::NullKeyword(_) => {
            return Err(SpannedError::at(place, "null is not supported").hint("omit the field"));
        }
    };
    Ok(Node { place, value })
}

fn table(start: SourcePos, object: &ast::Object<'_>) -> Result<Table, SpannedError> {
    let mut table = Table::new();
    for property in &object.properties {
        let name = property.name.as_str();
        let place = after(start, property.name.start());
        let entry = Entry { place, node: node(start, &property.value)? };
        if table.insert(name.to_string(), entry).is_some() {
            let message = format!("duplicate key \"{}\"; remove one", shortened(name));
            return Err(SpannedError::at(place, message));
        }
    }
    Ok(table)
}

#[cfg(test)]
mod tests {
    use super::super::tree::read_toml;
    use super::*;

    #[test]
    fn json_and_toml_give_same_tree() {
        let json = r#"{ "a": [1, 2.5, true], "b": { "c.d": "x\n\u00e4" } }"#;
        let toml = "a = [1, 2.5, true]\n[b]\n\"c.d\" = \"x\\nä\"\n";
        let (json, toml) = (read_json(0, json).unwrap(), read_toml(0, toml).unwrap());
        assert_eq!(json.canonical(), toml.canonical());
    }

    #[test]
    fn tracks_json_source_positions() {
        let root = read_json(3, "{\n  \"a\": [7]\n}").unwrap();
        let seven = &root.get("a").unwrap().list().unwrap()[0];
        assert_eq!(seven.place, SourcePos { source: 3, offset: 10 });
    }

    #[test]
    fn rejects_what_strict_json_forbids() {
        for (text, offset) in [
            ("", 0),
            ("[1]", 0),
            (r#"{"a" 1}"#, 5),
            (r#"{"a": nul}"#, 6),
            (r#"{"a": null}"#, 6),
            ("{a: 1}", 1),
            (r#"{"a": 1, "a": 2}"#, 9),
            ("{} // comment", 3),
        ] {
            assert_eq!(read_json(0, text).unwrap_err().place.offset, offset, "{text}");
        }
        let deep = format!("{{\"a\": {}", "[".repeat(10_000));
        assert!(read_json(0, &deep).unwrap_err().claim.contains("nesting depth"));
    }

    #[test]
    fn json_lines_keep_their_positions() {
        let objects = read_json_lines(0, "{\"a\": 1}\n\n{\n\"b\": 2}\n").unwrap();
        assert_eq!(objects[1].get("b").unwrap().place.offset, 17);
        assert_eq!(read_json_lines(0, "{}\n{\"a\" 1}\n").unwrap_err().place.offset, 8);
    }
}
