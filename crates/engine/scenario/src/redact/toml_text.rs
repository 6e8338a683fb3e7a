//! Removes secrets from the text of a TOML file and keeps its layout.

use std::collections::BTreeMap;

use toml_parser::Source;
use toml_parser::lexer::TokenKind;

use super::excerpt::is_sensitive;
use super::{REDACTED, mentions_secret};
use crate::syntax::overlay::inline;
use crate::syntax::plain_text::printable;
use crate::syntax::tree::Node;

/// Replaces the values that differ between the file's tree before and after redaction, and hides
/// the comments that may hold a secret.
pub(crate) fn redact_toml(text: &str, written: &Node, redacted: &Node) -> String {
    let mut replacements = BTreeMap::new();
    collect_changes(written, redacted, &mut replacements);
    let (mut out, mut is_replacing, mut hides_comments) = (String::new(), false, false);
    for token in Source::new(text).lex() {
        let (kind, start) = (token.kind(), token.span().start());
        let piece = &text[start..token.span().end()];
        // A number such as 1.5 is several tokens.
        is_replacing &= matches!(kind, TokenKind::Atom | TokenKind::Dot);
        if let Some(replacement) = replacements.get(&start) {
            out.push_str(replacement);
            (is_replacing, hides_comments) = (true, true);
        } else if kind == TokenKind::Comment {
            // A secret may continue in the following comments.
            hides_comments |= may_hold_secret(piece);
            out += &if hides_comments { format!("# {REDACTED}") } else { printable(piece) };
        } else if !is_replacing {
            hides_comments &= matches!(kind, TokenKind::Whitespace | TokenKind::Newline)
                && !(kind == TokenKind::Newline && out.ends_with('\n'));
            out.push_str(piece);
        }
    }
    out
}

/// Whether a comment speaks of a secret, or has a command, a URL or a sensitive setting.
fn may_hold_secret(comment: &str) -> bool {
    let is_code = |word: &str| {
        let is_option = word.starts_with('-') && word.contains(char::is_alphabetic);
        is_option || word.contains("://") || word.rfind('(').is_some_and(|at| 0 < at)
    };
    let lower = comment.to_ascii_lowercase();
    mentions_secret(comment)
        || ["login", "logon", "account", "user"].iter().any(|word| lower.contains(word))
        || comment.split_whitespace().any(is_code)
        || comment.contains('=') && is_sensitive(comment)
}

/// Maps the offset of each changed value to its new text. Both trees have the same structure.
fn collect_changes(written: &Node, redacted: &Node, changes: &mut BTreeMap<usize, String>) {
    if written.scalar() != redacted.scalar() {
        changes.insert(written.place.offset, inline(redacted));
    }
    for (written, redacted) in children(written).zip(children(redacted)) {
        collect_changes(written, redacted, changes);
    }
}

fn children(node: &Node) -> impl Iterator<Item = &Node> {
    let entries = node.table().into_iter().flatten().map(|(_, entry)| &entry.node);
    entries.chain(node.list().into_iter().flatten())
}
