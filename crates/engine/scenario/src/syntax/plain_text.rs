//! Keeps users' text from acting as a command to a terminal or a CI runner.

use super::diagnostic::SpannedError;
use super::tree::{Node, Value};

/// Escapes control characters other than tab, and breaks up the workflow commands of GitHub Actions
/// (`::error::`, `##[error]`) and Azure Pipelines (`##vso[`).
pub fn printable(line: &str) -> String {
    let mut out = String::with_capacity(line.len());
    for (at, c) in line.char_indices() {
        let (before, rest) = line.split_at(at);
        // Reports wrap text, so any word may start a line.
        let starts_command = rest.strip_prefix("::").is_some_and(|rest| {
            before.chars().next_back().is_none_or(char::is_whitespace)
                && rest.starts_with(char::is_alphabetic)
                && rest.contains("::")
        });
        if starts_command || c == '[' && (before.ends_with("##") || before.ends_with("##vso")) {
            out.push('\\');
        }
        match c.is_control() && c != '\t' {
            true => out.extend(c.escape_default()),
            false => out.push(c),
        }
    }
    out
}

/// Whether the text is one line that is safe to print.
pub fn is_plain(text: &str) -> bool {
    printable(text) == text
}

/// Checks every key and string of a document. Only descriptions and settings may have several
/// lines.
///
/// # Errors
/// Returns the position of the first text that is not safe to print.
pub fn check_text(root: &Node) -> Result<(), SpannedError> {
    check(root, false)
}

fn check(node: &Node, is_multiline: bool) -> Result<(), SpannedError> {
    let error = |place| {
        let message = "the text contains a line break, a control character or a CI command";
        Err(SpannedError::at(place, message).hint("use plain text"))
    };
    match &node.value {
        Value::Text(text) if is_multiline && text.lines().all(is_plain) => Ok(()),
        Value::Text(text) if !is_plain(text) => error(node.place),
        Value::Text(_) | Value::Number(_) | Value::Flag(_) => Ok(()),
        Value::List(items) => items.iter().try_for_each(|item| check(item, is_multiline)),
        Value::Table(table) => table.iter().try_for_each(|(name, entry)| {
            if !is_plain(name) {
                return error(entry.place);
            }
            let is_free = ["about", "config", "override", "value"].contains(&name.as_str());
            check(&entry.node, is_multiline || is_free)
        }),
    }
}
