//! Flattens YAML 1.2.2 or JSON into dotted keys with source positions.
//!
//! Only the first document is read. Aliases are rejected and tags ignored. Kubernetes Secrets are
//! left out, so that no reader can use or print their contents.

use std::borrow::Cow;
use std::str::Chars;

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, shortened};
use saphyr_parser::{Event, Marker, Parser, ScalarStyle};

use super::kubernetes_secrets::{SECRET_FIELDS, names_secret_kind};
use super::options::Line;
use super::secrets::{CUT, names_secret};

/// Guards against malformed or malicious input.
const DEPTH_MAX: usize = 32;

/// Bounds memory, since each value stores its full key path.
const NAME_BYTES_MAX: usize = 256;

/// Bounds the cost of computing a column, which scans from the start of the line.
const LINE_BYTES_MAX: usize = 16_384;

/// The parser state in an open mapping or list.
enum Level {
    /// The next scalar is a key.
    Key,
    /// The next value belongs to this key.
    Value(String),
    List,
}

/// What is known about an open mapping or list.
struct Collection {
    is_in_braces: bool,
    /// The number of lines that were found before it.
    first_line: usize,
    /// A Secret's `kind` may follow its data, so its lines are removed when it ends.
    is_secret: bool,
}

/// The key to which the next value belongs. Empty for an item of a list.
fn current_key(levels: &[Level]) -> &str {
    match levels.last() {
        Some(Level::Value(key)) => key,
        Some(Level::Key | Level::List) | None => "",
    }
}

/// Converts the parser's increasing character indices to byte offsets.
struct Cursor<'a> {
    source: usize,
    chars: Chars<'a>,
    index: usize,
    offset: usize,
}

impl Cursor<'_> {
    fn advance_to(&mut self, marker: &Marker) -> SourcePos {
        let passed = marker.index().saturating_sub(self.index);
        self.offset += self.chars.by_ref().take(passed).map(char::len_utf8).sum::<usize>();
        self.index += passed;
        SourcePos { source: self.source, offset: self.offset }
    }
}

/// Returns each scalar under its path, such as `postgresql.parameters.wal_level`. List items share
/// a path.
pub(super) fn read(source: usize, text: &str) -> Result<Vec<Line>, SpannedError> {
    flatten(source, text, false)
}

/// Like [`read`], but a list, even an empty one, becomes one quoted, comma-separated value.
pub(super) fn read_joining_lists(source: usize, text: &str) -> Result<Vec<Line>, SpannedError> {
    flatten(source, text, true)
}

/// YAML reads an unquoted `{secret}` as a mapping, so the last key is hidden if it may be a value:
/// below a key such as `password`, or if it `is_bare`, which is in braces and without a value.
fn key_path(levels: &[Level], is_bare: bool, at: SourcePos) -> Result<String, SpannedError> {
    let mut names = Vec::from_iter(levels.iter().filter_map(|level| match level {
        Level::Value(name) => Some(name.as_str()),
        Level::Key | Level::List => None,
    }));
    if let [parents @ .., last] = &mut names[..]
        && (is_bare || parents.last().is_some_and(|parent| names_secret(parent)))
    {
        *last = CUT;
    }

    let name = names.join(".");
    if NAME_BYTES_MAX < name.len() {
        return Err(SpannedError::at(at, format!("the key path exceeds {NAME_BYTES_MAX} bytes")));
    }
    Ok(name)
}

fn flatten(source: usize, text: &str, joins_lists: bool) -> Result<Vec<Line>, SpannedError> {
    let mut offset = 0;
    for line in text.split_inclusive('\n') {
        if LINE_BYTES_MAX < line.len() {
            let message =
                format!("the line has {} bytes; the limit is {LINE_BYTES_MAX}", line.len());
            return Err(SpannedError::at(SourcePos { source, offset }, message));
        }
        offset += line.len();
    }
    let text = &*with_closers_moved(text);
    let mut cursor = Cursor { source, chars: text.chars(), index: 0, offset: 0 };
    let mut levels: Vec<Level> = Vec::new();
    let mut collections: Vec<Collection> = Vec::new(); // By level.
    let mut found = Vec::new();
    for event in Parser::new_from_str(text) {
        let (event, span) = event.map_err(|error| {
            SpannedError::at(cursor.advance_to(error.marker()), shortened(error.info()).to_string())
        })?;
        let at = cursor.advance_to(&span.start);
        match event {
            Event::MappingStart(..) | Event::SequenceStart(..) => {
                if levels.len() == DEPTH_MAX {
                    return Err(SpannedError::at(
                        at,
                        format!("settings are nested deeper than {DEPTH_MAX} levels"),
                    ));
                }
                let is_mapping = matches!(event, Event::MappingStart(..));
                if joins_lists && !is_mapping {
                    found.push(Line {
                        is_quoted: true,
                        ..Line::new(key_path(&levels, false, at)?, "", at)
                    });
                }
                collections.push(Collection {
                    is_in_braces: text[at.offset..].starts_with('{'),
                    first_line: found.len(),
                    is_secret: SECRET_FIELDS.contains(&current_key(&levels)),
                });
                levels.push(if is_mapping { Level::Key } else { Level::List });
            }
            Event::MappingEnd | Event::SequenceEnd => {
                levels.pop();
                if let Some(secret) = collections.pop().filter(|ended| ended.is_secret) {
                    found.truncate(secret.first_line);
                }
                end_value(&mut levels);
            }
            Event::Alias(_) => {
                return Err(SpannedError::at(at, "YAML aliases (`*`) are not supported")
                    .hint("use a literal value"));
            }
            Event::Scalar(value, style, ..) => match levels.last_mut() {
                Some(names @ Level::Key) => *names = Level::Value(value.into_owned()),
                Some(Level::List) if joins_lists => {
                    let list = &mut found.last_mut().expect("the list has a line").value;
                    list.extend([if list.is_empty() { "" } else { "," }, &value]);
                }
                _ => {
                    let is_quoted = style != ScalarStyle::Plain;
                    let is_bare = !is_quoted
                        && (value.is_empty()
                            || value == "~" && !text[at.offset..].starts_with('~'))
                        && collections.last().is_some_and(|open| open.is_in_braces);
                    if let Some(resource) = collections.last_mut() {
                        resource.is_secret |= names_secret_kind(current_key(&levels), &value);
                    }
                    let name = key_path(&levels, is_bare, at)?;
                    found.push(Line { is_quoted, ..Line::new(name, value, at) });
                    end_value(&mut levels);
                }
            },
            Event::DocumentEnd => break,
            Event::Nothing | Event::StreamStart | Event::StreamEnd | Event::DocumentStart(_) => {}
        }
    }
    Ok(found)
}

/// Accepts a closing bracket at the indentation of its key, as libyaml and SnakeYAML do and YAML
/// 1.2 does not. It moves to the end of the last value, so that no other line or offset changes.
pub(crate) fn with_closers_moved(text: &str) -> Cow<'_, str> {
    /// Each repair parses the text again.
    const PARSED_BYTES_MAX: usize = 32 << 20;
    let mut text = Cow::Borrowed(text);
    let has_closer = text.lines().any(|line| line.trim_start().starts_with([']', '}']));
    for _ in (0..PARSED_BYTES_MAX / text.len().max(1)).take_while(|_| has_closer) {
        let Some(error) = Parser::new_from_str(&text).find_map(Result::err) else { break };
        let Some(repaired) = move_closer(&text, error.marker().line()) else { break };
        text = Cow::Owned(repaired);
    }
    text
}

/// `None` unless the line with this number starts with a closing bracket.
fn move_closer(text: &str, number: usize) -> Option<String> {
    let mut lines = Vec::from_iter(text.split_inclusive('\n').map(String::from));
    let own = lines.get_mut(number.checked_sub(1)?)?;
    let column = own.find(|c: char| c != ' ').filter(|at| own[*at..].starts_with([']', '}']))?;
    let closer = own.remove(column);
    let has_value = |line: &&mut String| !matches!(line.trim().chars().next(), None | Some('#'));
    let previous = lines[..number - 1].iter_mut().rfind(has_value)?;
    let after_quotes = previous.rfind(['"', '\'']).unwrap_or(0);
    let comment = previous[after_quotes..].find(" #").map(|at| after_quotes + at);
    previous.insert(comment.unwrap_or(previous.trim_end().len()), closer);
    Some(lines.concat())
}

/// After a value in a mapping, expects the next key.
fn end_value(levels: &mut [Level]) {
    if let Some(value @ Level::Value(_)) = levels.last_mut() {
        *value = Level::Key;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flatten(text: &str) -> Vec<String> {
        let lines = read(0, text).expect("it can be read");
        let flatten = |line: &Line| format!("{}={} @{}", line.key, line.value, line.place.offset);
        lines.iter().map(flatten).collect()
    }

    #[test]
    fn flattens_yaml_to_dotted_keys() {
        let yaml = "a:\n  b: 1   # one\n  c: [x, y]\nd: 'two words'\n---\ne: 3\n";
        assert_eq!(flatten(yaml), ["a.b=1 @8", "a.c=x @24", "a.c=y @27", "d=two words @33"]);
        assert_eq!(flatten("{\"ä\": {\"b\": true}, \"c\": []}"), ["ä.b=true @13"]);
        assert_eq!(flatten("# nothing\n"), [""; 0]);
    }

    #[test]
    fn accepts_a_closing_bracket_below_its_key() {
        let yaml = "a:\n  b: [\n    x, # one\n    y # two\n\n  ]\n  c: {\n    d: 1\n  }\ne: 2\n";
        assert_eq!(flatten(yaml), ["a.b=x @14", "a.b=y @27", "a.c.d=1 @54", "e=2 @63"]);
    }

    #[test]
    fn rejects_yaml_aliases_and_oversized_input() {
        assert!(read(0, "a: &x 1\nb: *x\n").is_err());
        assert!(read(0, &"[".repeat(100)).is_err());
        assert!(read(0, "a: [1\nb: 2").is_err());
        assert!(read(0, &"x".repeat(20_000)).is_err());
        assert!(read(0, &format!("{}: [1, 2]", "x".repeat(300))).is_err());
    }
}
