//! Wraps prose and names for a terminal.

use textwrap::core::Word;
use textwrap::{Options, WordSeparator, WordSplitter};

/// Columns of a terminal screen.
pub const WIDTH: usize = 100;

/// Splits prose into lines of `width` columns. A number stays with its unit. A path, or a command
/// in backticks, stays whole even if it is longer than a line, so that it can be copied.
pub fn wrap(text: &str, width: usize) -> Vec<String> {
    let options = Options::new(width)
        .word_separator(WordSeparator::Custom(unbreakable_groups))
        .word_splitter(WordSplitter::NoHyphenation);
    lines(text, options)
}

/// Splits a name such as `metro-active-active` after its hyphens, for a table.
pub fn wrap_name(name: &str, width: usize) -> Vec<String> {
    lines(name, Options::new(width).word_splitter(WordSplitter::HyphenSplitter))
}

/// Wraps `text` after `prefix`, with a hanging indent.
pub fn hanging(prefix: &str, text: &str) -> String {
    let indent = textwrap::core::display_width(prefix);
    // A prefix may contain a user's long name, which must not leave one word on each line.
    let width = WIDTH.saturating_sub(indent).max(WIDTH / 3);
    format!("{prefix}{}", wrap(text, width).join(&format!("\n{:indent$}", "")))
}

/// Like [`hanging`], with a final newline.
pub fn paragraph(prefix: &str, text: &str) -> String {
    hanging(prefix, text) + "\n"
}

fn lines(text: &str, options: Options<'_>) -> Vec<String> {
    textwrap::wrap(text, options.break_words(false)).into_iter().map(String::from).collect()
}

fn unbreakable_groups(line: &str) -> Box<dyn Iterator<Item = Word<'_>> + '_> {
    let mut groups = Vec::new();
    let mut start = 0;
    let mut end = 0;
    for word in WordSeparator::AsciiSpace.find_words(line) {
        end += word.len() + word.whitespace.len();
        let (group, rest) = line[start..].split_at(end - start);
        // A backtick that is never closed starts no command.
        let is_in_command = group.matches('`').count() % 2 == 1 && rest.contains('`');
        if rest.is_empty() || !(is_in_command || is_number(&word)) {
            groups.push(Word::from(group));
            start = end;
        }
    }
    Box::new(groups.into_iter())
}

/// True for `30`, `(2.5` and `10-20`, but not for a host such as `nn1` or `10.0.0.1`.
fn is_number(word: &str) -> bool {
    word.ends_with(|last: char| last.is_ascii_digit())
        && !word.contains(char::is_alphabetic)
        && word.matches('.').count() < 3
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn breaks_only_between_independent_words() {
        for (text, lines) in [
            ("one two three", &["one two", "three"][..]),
            ("after 30 s.", &["after", "30 s."]),
            ("for 1 360 518 EUR", &["for", "1 360 518 EUR"]),
            ("nn1 nn2 10.0.0.1 nn3", &["nn1 nn2", "10.0.0.1", "nn3"]),
            ("in /etc/hdfs-site.xml", &["in", "/etc/hdfs-site.xml"]),
            ("run `hadr run --details` now", &["run", "`hadr run --details`", "now"]),
            ("a `stray backtick", &["a `stray", "backtick"]),
            ("a → b → c seed 7", &["a → b → c", "seed 7"]),
        ] {
            assert_eq!(wrap(text, 9), lines);
        }
    }

    #[test]
    fn names_break_after_hyphens() {
        assert_eq!(wrap_name("metro-active-active", 13), ["metro-active-", "active"]);
    }

    #[test]
    fn later_lines_are_indented_like_the_first() {
        let word = "x".repeat(60);
        assert_eq!(paragraph("a: ", &format!("{word} {word}")), format!("a: {word}\n   {word}\n"));
    }
}
