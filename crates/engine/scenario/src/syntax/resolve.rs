//! Converts a file and its includes into one JSON document that can be stored with a result.

use serde_json::Value as Json;

use super::diagnostic::{Diagnostic, Sources};
use super::removal::Remover;
use super::source::{FileReader, merge_files};
use super::tree::{Node, Value};
use crate::redact::Redactor;
use crate::vocabulary::Vocabulary;

/// Returns a scenario or disaster with its includes merged and its secrets removed.
///
/// # Errors
/// Returns the first unreadable file or syntax error.
pub fn resolve(
    path: &str,
    reader: &dyn FileReader,
    redactor: &mut Redactor,
    vocabulary: &Vocabulary,
) -> Result<Json, Diagnostic> {
    let mut sources = Sources::default();
    let remover = Remover { vocabulary: Some(vocabulary), kept: None };
    let mut root = merge_files(path, &[], (reader, remover), &mut sources)?.root;
    redactor.document(&mut root, vocabulary);
    Ok(json(root))
}

pub(super) fn json(node: Node) -> Json {
    match node.value {
        Value::Text(text) => Json::String(text),
        // TOML also allows a plus sign, `inf` and `nan`.
        Value::Number(text) => match text.trim_start_matches('+').parse() {
            Ok(number) => Json::Number(number),
            Err(_) => Json::String(text),
        },
        Value::Flag(flag) => Json::Bool(flag),
        Value::List(items) => items.into_iter().map(json).collect(),
        Value::Table(table) => {
            table.into_iter().map(|(name, entry)| (name, json(entry.node))).collect()
        }
    }
}
