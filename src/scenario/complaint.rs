//! Complaint: what is wrong with something an operator wrote, where, and what would be right.
//!
//! Here: places in files, the complaint, the nearest known name.
//! Never here: printing; more than one complaint at a time.
//! Modelled on: rustc's diagnostics; STYLE rule 17.

use std::fmt;

use super::aliases::standard_name;

/// Where in which file something stands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// Index into [`Sources`].
    pub source: usize,
    /// Byte offset of its first character.
    pub offset: usize,
}

/// Everything that was read, to turn places into lines.
#[derive(Clone, Debug, Default)]
pub struct Sources {
    files: Vec<Source>,
}

/// One file.
#[derive(Clone, Debug)]
struct Source {
    name: String,
    text: String,
    /// Where each line begins, so that thousands of places cost no search through the text.
    lines: Vec<usize>,
    /// Characters before each [`STRIDE`] of bytes: nor do they where all is one line.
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

/// How many begin within these bytes of UTF-8.
fn characters(bytes: &[u8]) -> usize {
    bytes.iter().filter(|byte| *byte & 0xc0 != 0x80).count()
}

/// What is wrong, not yet turned into line and column.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wrong {
    /// Where.
    pub place: Place,
    /// What is wrong and what was expected, a phrase.
    pub claim: String,
    /// What would be right.
    pub hint: Option<String>,
}

/// One complaint, ready to print.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Complaint {
    /// The file, or what stands for it (`--set`).
    pub file: String,
    /// From 1; 0 if the whole file is meant.
    pub line: usize,
    /// From 1, in characters; 0 if the whole file is meant.
    pub column: usize,
    /// What is wrong and what was expected.
    pub claim: String,
    /// What would be right.
    pub hint: Option<String>,
    /// The line itself.
    pub excerpt: String,
}

impl Wrong {
    /// Wrong at a place.
    pub fn at(place: Place, claim: impl Into<String>) -> Wrong {
        Wrong { place, claim: claim.into(), hint: None }
    }

    /// With a remedy.
    #[must_use]
    pub fn hint(mut self, hint: impl Into<String>) -> Wrong {
        self.hint = Some(hint.into());
        self
    }

    /// `what` is not among `known`: names the nearest, else lists them, or the first of many.
    pub fn unknown<'a>(
        place: Place,
        what: &str,
        name: &str,
        known: impl IntoIterator<Item = &'a str>,
    ) -> Wrong {
        Wrong::unknown_in("", place, what, name, known)
    }

    /// Like [`Wrong::unknown`] for names with aliases in `topic`. Matches against both spellings
    /// and suggests only standard names.
    pub(super) fn unknown_in<'a>(
        topic: &str,
        place: Place,
        what: &str,
        name: &str,
        known: impl IntoIterator<Item = &'a str>,
    ) -> Wrong {
        const LISTED_MAX: usize = 48; // all fields of a fault, which no command lists
        let internal: Vec<&str> = known.into_iter().collect();
        let known = Vec::from_iter(internal.iter().map(|name| standard_name(topic, name)));
        let near = nearest(name, &[&known[..], &internal].concat());
        let wrong = Wrong::at(place, format!("unknown {what} \"{}\"", shortened(name)));
        match near.map(|near| standard_name(topic, near)) {
            Some(near) => wrong.hint(format!("did you mean \"{near}\"?")),
            None if known.is_empty() => wrong.hint("none is defined"),
            None if known.len() <= LISTED_MAX => {
                wrong.hint(format!("expected one of: {}", known.join(", ")))
            }
            None => {
                let (some, count) = (known[..3].join(", "), known.len());
                wrong
                    .hint(format!("there are {count} valid names, such as {some}; see `hadr list`"))
            }
        }
    }
}

impl Sources {
    /// Adds a file; its index goes into places.
    pub fn add(&mut self, name: &str, text: &str) -> usize {
        let behind = text.match_indices('\n').map(|(at, _)| at + 1);
        let lines = [0].into_iter().chain(behind).collect();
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

    /// The same for a file of which no complaint repeats a line: any may hold a secret.
    pub(super) fn add_unquoted(&mut self, name: &str, text: &str) -> usize {
        let source = self.add(name, text);
        self.files[source].is_quoted = false;
        source
    }

    /// How many were read.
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

    /// Line and column of a place, both from 1.
    pub fn line_and_column(&self, place: Place) -> (usize, usize) {
        let (line, column, _) = self.locate(place);
        (line, column)
    }

    /// Ready to print.
    pub fn complaint(&self, wrong: Wrong) -> Complaint {
        let (line, column, rest) = self.locate(wrong.place);
        let excerpt = rest.lines().next().unwrap_or_default();
        let file = self.name(wrong.place.source).to_string();
        let Wrong { claim, hint, .. } = wrong;
        Complaint { file, line, column, claim, hint, excerpt: shortened(excerpt) }
    }

    /// Line, column, and the text from that line on if it may be quoted.
    fn locate(&self, place: Place) -> (usize, usize, &str) {
        let Some(source) = self.files.get(place.source) else { return (1, 1, "") };
        let line = source.lines.partition_point(|start| *start <= place.offset).max(1);
        let start = source.lines[line - 1];
        let before = source.characters_before(place.offset) - source.characters_before(start);
        (line, before + 1, if source.is_quoted { &source.text[start..] } else { "" })
    }
}

impl Complaint {
    /// About a file as a whole.
    pub fn of_file(file: &str, claim: impl Into<String>) -> Complaint {
        let (file, claim) = (file.to_string(), claim.into());
        Complaint { file, line: 0, column: 0, claim, hint: None, excerpt: String::new() }
    }
}

impl std::error::Error for Complaint {}

impl fmt::Display for Complaint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            0 => write!(f, "{}: {}", self.file, self.claim)?,
            line => write!(f, "{}:{line}:{}: {}", self.file, self.column, self.claim)?,
        }
        if let Some(hint) = &self.hint {
            write!(f, "; {hint}")?;
        }
        if !self.excerpt.trim().is_empty() {
            let pad = " ".repeat(self.column.saturating_sub(1).min(self.excerpt.chars().count()));
            let tabs_as_spaces = self.excerpt.replace('\t', " ");
            write!(f, "\n    {tabs_as_spaces}\n    {pad}^")?;
        }
        Ok(())
    }
}

/// At most 120 characters of a text that may be hostile.
pub(super) fn shortened(text: &str) -> String {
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
        .filter(|(far, known)| *far <= (known.chars().count() / 3).max(1))
        .min_by_key(|(far, known)| (*far, std::cmp::Reverse(shared(known)), *known))
        .map(|(_, known)| known)
}

/// Edit distance in characters; two neighbours that changed places count once.
pub fn distance(one: &str, other: &str) -> usize {
    let (one, other): (Vec<char>, Vec<char>) = (one.chars().collect(), other.chars().collect());
    let mut before: Vec<usize> = Vec::new();
    let mut above: Vec<usize> = (0..=other.len()).collect();
    for i in 1..=one.len() {
        let mut row = vec![i];
        for j in 1..=other.len() {
            let differs = usize::from(one[i - 1] != other[j - 1]);
            let mut least = (above[j - 1] + differs).min(above[j] + 1).min(row[j - 1] + 1);
            if i > 1 && j > 1 && one[i - 1] == other[j - 2] && one[i - 2] == other[j - 1] {
                least = least.min(before[j - 2] + 1);
            }
            row.push(least);
        }
        before = std::mem::replace(&mut above, row);
    }
    above[other.len()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nearest_name_is_offered_and_a_far_one_is_not() {
        let known = ["namenode", "journalnode", "zookeeper"];
        assert_eq!(nearest("nameNodes", &known), Some("namenode"));
        assert_eq!(nearest("database", &known), None);
        assert_eq!(nearest("hfds", &["core", "hdfs"]), Some("hdfs"));
        assert_eq!((distance("kitten", "sitting"), distance("abc", "acb")), (3, 1));
    }

    #[test]
    fn without_a_near_name_dozens_are_listed_and_hundreds_counted() {
        let names = Vec::from_iter((0..200).map(|n| format!("k{n}")));
        let hint = |count: usize| {
            let known = names[..count].iter().map(String::as_str);
            Wrong::unknown(Place::default(), "field", "factor", known).hint.unwrap()
        };
        assert!(hint(40).ends_with("k38, k39"));
        assert!(hint(200).starts_with("there are 200 valid names, such as k0, k1, k2;"));
    }

    #[test]
    fn columns_count_characters_and_lines_start_at_one() {
        let mut sources = Sources::default();
        let source = sources.add("a.toml", "x = 1\nä = \"ö\" # ü\n");
        let place = Place { source, offset: "x = 1\nä = ".len() };
        let complaint = sources.complaint(Wrong::at(place, "not a count"));
        assert_eq!(complaint.to_string(), "a.toml:2:5: not a count\n    ä = \"ö\" # ü\n        ^");
    }

    #[test]
    fn every_column_of_a_long_line_is_that_which_counting_gives() {
        let (mut sources, line) = (Sources::default(), "aé€😀".repeat(200));
        let source = sources.add("a.xml", &format!("ü\n{line}"));
        for (before, (at, _)) in line.char_indices().enumerate() {
            let place = Place { source, offset: "ü\n".len() + at };
            assert_eq!(sources.line_and_column(place), (2, before + 1));
        }
    }
}
