//! YAML: settings within settings, as lines.
//!
//! Here: each value under the names that lead to it, with its place. JSON is read as well.
//! Never here: what a setting means; anchors, tags and documents behind the first.
//! Modelled on: YAML 1.2.2, of which JSON is a part.

use std::str::Chars;

use saphyr_parser::{Event, Marker, Parser, ScalarStyle};

use super::super::complaint::{Place, Wrong, shortened};
use super::options::Line;

/// Settings deeper than that are a mistake, or an attack.
const DEPTH_MAX: usize = 32;

/// Each value has a copy of the names that lead to it.
const NAME_BYTES_MAX: usize = 256;

/// People write shorter lines, and a column is counted from the line's start.
const LINE_BYTES_MAX: usize = 16_384;

/// Where the reader is within a mapping or a list.
enum Level {
    /// The next scalar is a name.
    Names,
    /// The next value belongs to this name.
    Value(String),
    List,
}

/// Places count bytes, the parser counts characters, and goes forwards.
struct Walk<'a> {
    source: usize,
    chars: Chars<'a>,
    index: usize,
    offset: usize,
}

impl Walk<'_> {
    fn to(&mut self, marker: &Marker) -> Place {
        let passed = marker.index().saturating_sub(self.index);
        self.offset += self.chars.by_ref().take(passed).map(char::len_utf8).sum::<usize>();
        self.index += passed;
        Place { source: self.source, offset: self.offset }
    }
}

/// What the values of a file are called: `postgresql.parameters.wal_level`. Items of a list have
/// one name.
pub(super) fn read(source: usize, text: &str) -> Result<Vec<Line>, Wrong> {
    let mut offset = 0;
    for line in text.split_inclusive('\n') {
        if LINE_BYTES_MAX < line.len() {
            let claim = format!("the line has {} bytes; the limit is {LINE_BYTES_MAX}", line.len());
            return Err(Wrong::at(Place { source, offset }, claim));
        }
        offset += line.len();
    }
    let mut walk = Walk { source, chars: text.chars(), index: 0, offset: 0 };
    let mut levels: Vec<Level> = Vec::new();
    let mut found = Vec::new();
    for event in Parser::new_from_str(text) {
        let (event, span) = event.map_err(|error| {
            Wrong::at(walk.to(error.marker()), shortened(error.info()).to_string())
        })?;
        let at = walk.to(&span.start);
        match event {
            Event::MappingStart(..) | Event::SequenceStart(..) => {
                if levels.len() == DEPTH_MAX {
                    return Err(Wrong::at(
                        at,
                        format!("settings are nested deeper than {DEPTH_MAX} levels"),
                    ));
                }
                let is_mapping = matches!(event, Event::MappingStart(..));
                levels.push(if is_mapping { Level::Names } else { Level::List });
            }
            Event::MappingEnd | Event::SequenceEnd => {
                levels.pop();
                over(&mut levels);
            }
            Event::Alias(_) => {
                return Err(Wrong::at(at, "YAML aliases (`*`) are not supported")
                    .hint("use a literal value"));
            }
            Event::Scalar(value, style, ..) => match levels.last_mut() {
                Some(names @ Level::Names) => *names = Level::Value(value.into_owned()),
                _ => {
                    let names = levels.iter().filter_map(|level| match level {
                        Level::Value(name) => Some(name.as_str()),
                        Level::Names | Level::List => None,
                    });
                    let name = names.collect::<Vec<_>>().join(".");
                    if NAME_BYTES_MAX < name.len() {
                        let claim = format!("the key path exceeds {NAME_BYTES_MAX} bytes");
                        return Err(Wrong::at(at, claim));
                    }
                    let is_quoted = style != ScalarStyle::Plain;
                    found.push(Line { is_quoted, ..Line::new(name, value, at) });
                    over(&mut levels);
                }
            },
            Event::DocumentEnd => break,
            Event::Nothing | Event::StreamStart | Event::StreamEnd | Event::DocumentStart(_) => {}
        }
    }
    Ok(found)
}

/// A value has ended: a name is next, where there are names.
fn over(levels: &mut [Level]) {
    if let Some(value @ Level::Value(_)) = levels.last_mut() {
        *value = Level::Names;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(text: &str) -> Vec<String> {
        let lines = read(0, text).expect("it can be read");
        let told = |line: &Line| format!("{}={} @{}", line.key, line.value, line.place.offset);
        lines.iter().map(told).collect()
    }

    #[test]
    fn a_value_is_called_by_the_names_that_lead_to_it() {
        let yaml = "a:\n  b: 1   # one\n  c: [x, y]\nd: 'two words'\n---\ne: 3\n";
        assert_eq!(told(yaml), ["a.b=1 @8", "a.c=x @24", "a.c=y @27", "d=two words @33"]);
        assert_eq!(told("{\"ä\": {\"b\": true}, \"c\": []}"), ["ä.b=true @13"]);
        assert_eq!(told("# nothing\n"), [""; 0]);
    }

    #[test]
    fn what_could_grow_without_end_is_refused() {
        assert!(read(0, "a: &x 1\nb: *x\n").is_err());
        assert!(read(0, &"[".repeat(100)).is_err());
        assert!(read(0, "a: [1\nb: 2").is_err());
        assert!(read(0, &"x".repeat(20_000)).is_err());
        assert!(read(0, &format!("{}: [1, 2]", "x".repeat(300))).is_err());
    }
}
