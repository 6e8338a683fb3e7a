//! Diagnostics for user input in the style of rustc: source positions, messages and spelling
//! suggestions.

use std::fmt;

use super::plain_text::printable;
use crate::redact::quotable;

/// A position in a source file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct SourcePos {
    /// Index into [`Sources`].
    pub source: usize,
    /// Byte offset within the file.
    pub offset: usize,
}

/// The source files read so far, for resolving positions to lines and columns.
#[derive(Clone, Debug, Default)]
pub struct Sources {
    files: Vec<Source>,
}

#[derive(Clone, Debug)]
struct Source {
    name: String,
    text: String,
    /// Byte offset of each line start, so that lookups need not scan the text.
    lines: Vec<usize>,
    /// Number of characters before each [`STRIDE`] bytes, which keeps lookups fast in very long
    /// lines.
    characters: Vec<usize>,
    is_quoted: bool,
}

const STRIDE: usize = 256;

impl Source {
    /// Characters before an offset.
    fn characters_before(&self, offset: usize) -> usize {
        let offset = offset.min(self.text.len());
        let stride = offset / STRIDE;
        self.characters[stride] + characters(&self.text.as_bytes()[stride * STRIDE..offset])
    }
}

/// Counts the UTF-8 characters that start within `bytes`.
fn characters(bytes: &[u8]) -> usize {
    bytes.iter().filter(|byte| *byte & 0xc0 != 0x80).count()
}

/// An error whose position has not yet been resolved to a line and column.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SpannedError {
    /// The position of the error.
    pub place: SourcePos,
    /// The error message.
    pub claim: String,
    /// A suggested fix.
    pub hint: Option<String>,
}

/// An error with its resolved location, ready to print.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// The file name, or another origin such as `--set`.
    pub file: String,
    /// One-based, or 0 for the whole file.
    pub line: usize,
    /// One-based and counted in characters, or 0 for the whole file.
    pub column: usize,
    /// The error message.
    pub claim: String,
    /// A suggested fix.
    pub hint: Option<String>,
    /// The source line.
    pub excerpt: String,
}

impl SpannedError {
    /// Creates an error at `place`.
    pub fn at(place: SourcePos, claim: impl Into<String>) -> SpannedError {
        SpannedError { place, claim: claim.into(), hint: None }
    }

    /// Adds a suggested fix.
    #[must_use]
    pub fn hint(mut self, hint: impl Into<String>) -> SpannedError {
        self.hint = Some(hint.into());
        self
    }

    /// Reports an unknown `name`. Suggests the nearest of `known`, or else lists them (only a few
    /// if there are many).
    pub fn unknown<'a>(
        place: SourcePos,
        what: &str,
        name: &str,
        known: impl IntoIterator<Item = &'a str>,
    ) -> SpannedError {
        // Enough for all fields of a fault, which no command lists.
        const LISTED_MAX: usize = 48;
        let known = Vec::from_iter(known);
        let error = SpannedError::at(place, format!("unknown {what} \"{}\"", shortened(name)));
        match nearest(name, &known) {
            Some(near) => error.hint(format!("did you mean \"{near}\"?")),
            None if known.is_empty() => error.hint("none is defined"),
            None if known.len() <= LISTED_MAX => {
                error.hint(format!("expected one of: {}", known.join(", ")))
            }
            None => {
                let (examples, count) = (known[..3].join(", "), known.len());
                error.hint(format!(
                    "there are {count} valid names, such as {examples}; see `hadr list`"
                ))
            }
        }
    }
}

impl Sources {
    /// Adds a file and returns its index.
    pub fn add(&mut self, name: &str, text: &str) -> usize {
        let line_starts = text.match_indices('\n').map(|(at, _)| at + 1);
        let lines = [0].into_iter().chain(line_starts).collect();
        let sums = text.as_bytes().chunks(STRIDE).scan(0, |sum, stride| {
            *sum += characters(stride);
            Some(*sum)
        });
        let characters = [0].into_iter().chain(sums).collect();
        self.files.push(Source {
            name: name.to_string(),
            text: text.to_string(),
            lines,
            characters,
            is_quoted: true,
        });
        self.files.len() - 1
    }

    /// Adds a file whose lines are never quoted in diagnostics, because they may contain secrets.
    pub fn add_unquoted(&mut self, name: &str, text: &str) -> usize {
        let source = self.add(name, text);
        self.files[source].is_quoted = false;
        source
    }

    /// Returns the number of files.
    pub fn len(&self) -> usize {
        self.files.len()
    }

    /// Whether nothing was read.
    pub fn is_empty(&self) -> bool {
        self.files.is_empty()
    }

    /// The name of a file.
    pub fn name(&self, source: usize) -> &str {
        self.files.get(source).map_or("", |file| &file.name)
    }

    /// Returns the one-based line and column of a position.
    pub fn line_and_column(&self, place: SourcePos) -> (usize, usize) {
        let (line, column, _) = self.locate(place);
        (line, column)
    }

    /// Resolves an error's position into a printable diagnostic.
    pub fn diagnostic(&self, error: SpannedError) -> Diagnostic {
        let (line, column, rest) = self.locate(error.place);
        let text = self.files.get(error.place.source).map_or("", |source| &source.text);
        let before = &text[..text.len() - rest.len()];
        let excerpt = quotable(before, rest.lines().next().unwrap_or_default());
        let file = self.name(error.place.source).to_string();
        let SpannedError { claim, hint, .. } = error;
        Diagnostic { file, line, column, claim, hint, excerpt: shortened(&excerpt) }
    }

    /// Line, column, and the text from that line on if it may be quoted.
    fn locate(&self, place: SourcePos) -> (usize, usize, &str) {
        let Some(source) = self.files.get(place.source) else { return (1, 1, "") };
        let line = source.lines.partition_point(|start| *start <= place.offset).max(1);
        let start = source.lines[line - 1];
        let before = source.characters_before(place.offset) - source.characters_before(start);
        (line, before + 1, if source.is_quoted { &source.text[start..] } else { "" })
    }
}

impl Diagnostic {
    /// Creates a diagnostic for a whole file.
    pub fn of_file(file: &str, claim: impl Into<String>) -> Diagnostic {
        let (file, claim) = (file.to_string(), claim.into());
        Diagnostic { file, line: 0, column: 0, claim, hint: None, excerpt: String::new() }
    }
}

impl std::error::Error for Diagnostic {}

impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (file, claim) = (printable(&self.file), printable(&self.claim));
        match self.line {
            0 => write!(f, "{file}: {claim}")?,
            line => write!(f, "{file}:{line}:{}: {claim}", self.column)?,
        }
        if let Some(hint) = &self.hint {
            write!(f, "; {hint}")?;
        }
        if !self.excerpt.trim().is_empty() {
            let pad = " ".repeat(self.column.saturating_sub(1).min(self.excerpt.chars().count()));
            let tabs_as_spaces = printable(&self.excerpt.replace('\t', " "));
            write!(f, "\n    {tabs_as_spaces}\n    {pad}^")?;
        }
        Ok(())
    }
}

/// Truncates untrusted text to 120 characters.
pub fn shortened(text: &str) -> String {
    match text.char_indices().nth(120) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_string(),
    }
}

/// The known name with the smallest edit distance, if it is near: at most a third of its length.
pub fn nearest<'a>(name: &str, known: &[&'a str]) -> Option<&'a str> {
    if name.len() > 200 {
        return None;
    }
    let lower = name.to_lowercase();
    let shared = |known: &str| lower.chars().zip(known.chars()).take_while(|(a, b)| a == b).count();
    known
        .iter()
        .map(|known| (distance(&lower, &known.to_lowercase()), *known))
        .filter(|(edits, known)| *edits <= (known.chars().count() / 3).max(1))
        .min_by_key(|(edits, known)| (*edits, std::cmp::Reverse(shared(known)), *known))
        .map(|(_, known)| known)
}

/// Returns the edit distance in characters, counting an adjacent transposition as one edit.
pub fn distance(first: &str, second: &str) -> usize {
    strsim::osa_distance(first, second)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggests_only_similar_names() {
        let known = ["namenode", "journalnode", "zookeeper"];
        assert_eq!(nearest("nameNodes", &known), Some("namenode"));
        assert_eq!(nearest("database", &known), None);
        assert_eq!(nearest("hfds", &["core", "hdfs"]), Some("hdfs"));
        assert_eq!((distance("kitten", "sitting"), distance("abc", "acb")), (3, 1));
        // A transposed pair is not edited again, and a multi-byte character counts once.
        assert_eq!((distance("ca", "abc"), distance("", "é")), (3, 1));
    }

    #[test]
    fn lists_short_name_sets_and_counts_long_ones() {
        let names = Vec::from_iter((0..200).map(|n| format!("k{n}")));
        let hint = |count: usize| {
            let known = names[..count].iter().map(String::as_str);
            SpannedError::unknown(SourcePos::default(), "field", "factor", known).hint.unwrap()
        };
        assert!(hint(40).ends_with("k38, k39"));
        assert!(hint(200).starts_with("there are 200 valid names, such as k0, k1, k2;"));
    }

    #[test]
    fn columns_count_characters_and_lines_start_at_one() {
        let mut sources = Sources::default();
        let source = sources.add("a.toml", "x = 1\nä = \"ö\" # ü\n");
        let place = SourcePos { source, offset: "x = 1\nä = ".len() };
        let diagnostic = sources.diagnostic(SpannedError::at(place, "not a count"));
        assert_eq!(diagnostic.to_string(), "a.toml:2:5: not a count\n    ä = \"ö\" # ü\n        ^");
    }

    #[test]
    fn columns_are_correct_in_long_lines() {
        let (mut sources, line) = (Sources::default(), "aé€😀".repeat(200));
        let source = sources.add("a.xml", &format!("ü\n{line}"));
        for (before, (at, _)) in line.char_indices().enumerate() {
            let place = SourcePos { source, offset: "ü\n".len() + at };
            assert_eq!(sources.line_and_column(place), (2, before + 1));
        }
    }
}
