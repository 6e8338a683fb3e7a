//! Escapes users' text for GitHub Flavored Markdown, including its tables.

/// Escapes HTML, links, emphasis and cell borders.
pub fn text(text: &str) -> String {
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

/// Formats a command for a table cell. Text that could end a code span or the cell is escaped.
pub fn code(command: &str) -> String {
    match command.contains(|c: char| "`|<".contains(c) || c.is_control()) {
        true => format!("<code>{}</code>", text(command)),
        false => format!("`{command}`"),
    }
}
