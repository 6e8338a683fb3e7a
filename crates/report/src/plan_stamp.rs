//! Tells the runbook and scenarios of a plan from those that the user has edited since.

use hadr_core::engine::digest::hash;

const STAMP: &str = "`hadr plan` replaces this file only while it is unedited. Checksum: ";

/// How a file's first line is made a comment.
#[derive(Clone, Copy)]
pub enum Syntax {
    Toml,
    Markdown,
}

pub(crate) fn stamped(syntax: Syntax, body: &str) -> String {
    let checksum = hash(body.as_bytes());
    match syntax {
        Syntax::Toml => format!("# {STAMP}{checksum:016x}\n{body}"),
        Syntax::Markdown => format!("<!-- {STAMP}{checksum:016x} -->\n{body}"),
    }
}

pub fn is_unedited(syntax: Syntax, text: &str) -> bool {
    text.split_once('\n')
        .is_some_and(|(first, body)| first.contains(STAMP) && stamped(syntax, body) == text)
}
