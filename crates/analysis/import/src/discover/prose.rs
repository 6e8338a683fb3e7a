//! Tells documents that quote settings from the files that a daemon reads.

use super::recognise::{has_settings_extension, is_named};
use super::scripts::is_build_file;
use crate::formats::text;
use hadr_text::StaticPhrase;

pub(super) const REASON: StaticPhrase =
    StaticPhrase::new("a document, not a server's configuration", "是文档，不是服务器的配置");

const EXTENSIONS: [&str; 6] = [".md", ".markdown", ".rst", ".adoc", ".org", ".ipynb"];
const NAMES: [&str; 9] =
    ["readme", "note", "install", "changelog", "howto", "guide", "tutorial", "todo", "faq"];
/// Fewer may be a keyword and its arguments.
const SENTENCE_WORDS_MIN: usize = 5;

pub(super) fn is_prose(path: &str, text: &str) -> bool {
    // A script has messages and long commands, and may be named `install.sh`.
    let is_program = text.starts_with("#!") || path.ends_with(".sh") || is_build_file(path);
    if is_program || has_settings_extension(path) {
        return false;
    }
    let lower = path.to_lowercase();
    // The comments of XML have no mark on each line.
    let is_structured = text::is_xml(text) || text::is_json(text);
    EXTENSIONS.iter().any(|extension| lower.ends_with(extension))
        || is_named(path, &NAMES)
        || !is_structured && text.lines().any(is_written_for_people)
}

/// Whether the line is a sentence or starts a quotation, outside a comment and a value.
fn is_written_for_people(line: &str) -> bool {
    let code = line.split(['#', ';', '!']).next().unwrap_or_default().trim();
    let words = Vec::from_iter(code.split_whitespace());
    let is_setting = code.contains('=') || words.first().is_some_and(|it| it.ends_with(':'));
    let is_sentence = code.starts_with(char::is_uppercase)
        && code.ends_with(['.', ':'])
        && SENTENCE_WORDS_MIN <= words.len();
    // Chinese has no spaces, and a rack may have a Chinese name.
    let is_chinese_sentence = code.ends_with(['。', '：']) || code.contains('，');
    code.starts_with("```") || !is_setting && (is_sentence || is_chinese_sentence)
}
