//! Decides how much of a source line a diagnostic may quote.
//!
//! The file may not parse, so this works on the text and hides a line when in doubt.

use super::{REDACTED, mentions_secret};

/// The quotable part of `line`, which follows the text `before` in its file.
pub(crate) fn quotable(before: &str, line: &str) -> String {
    let is_in_string = ["\"\"\"", "'''"].iter().any(|quote| before.matches(quote).count() % 2 == 1);
    let name = line.split_once(['=', ':']).map(|(name, _)| name).filter(|name| {
        let is_plain = |c: char| c.is_alphanumeric() || "._-\"'".contains(c);
        !name.trim().starts_with('-') && name.trim().chars().all(is_plain)
    });
    let may_continue = name.is_none() && !line.trim_start().starts_with(['[', '<']);
    if is_in_string || may_continue && before.lines().rev().take(3).any(is_sensitive) {
        return String::new();
    }
    match name {
        _ if !is_sensitive(line) => line.to_string(),
        Some(name) => format!("{} {REDACTED}", &line[..=name.len()]),
        None => String::new(),
    }
}

pub(super) fn is_sensitive(line: &str) -> bool {
    const MARKERS: [&str; 9] =
        ["(", " -", "=>", "://", "jdbc:", "fencing", "script", "_cmd", "_command"];
    let code = line.replace("= -", "=").replace("passed", "");
    mentions_secret(&code) || MARKERS.iter().any(|marker| code.contains(marker))
}
