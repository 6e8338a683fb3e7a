//! Escapes users' text for GitHub Flavored Markdown, including its tables.
// TEMP: move report's `format::markdown` to hadr-text, use it here, and delete this copy.

/// Escapes HTML, links, emphasis and cell borders.
pub(crate) fn text(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars() {
        match c {
            '<' => out.push_str("&lt;"),
            '&' => out.push_str("&amp;"),
            // An underscore within a word cannot start emphasis.
            '_' if out.ends_with(char::is_alphanumeric) => out.push(c),
            '\\' | '`' | '*' | '_' | '~' | '[' | ']' | '|' | '$' | '#' => out.extend(['\\', c]),
            _ if c.is_control() => out.push(' '),
            _ => out.push(c),
        }
    }
    out
}
