//! Parses YAML or JSON documents into trees with source positions, aliases and merge keys.
//!
//! Errors never quote the text, which may hold secrets.

use std::collections::BTreeMap;
use std::rc::Rc;

use hadr_scenario::syntax::diagnostic::{Diagnostic, shortened};
use saphyr_parser::{Event, Marker, Parser, ScalarStyle, Tag};

use super::origins::Place;

/// The schemas in custom resource definitions are about 30 levels deep.
const DEPTH_MAX: usize = 64;
/// The limit on the size of a file's documents with every alias expanded.
const EXPANDED_BYTES_MAX: usize = 16 << 20;
/// What a node counts towards that limit besides its text.
const NODE_BYTES: usize = 32;

#[derive(Clone, Debug)]
pub(super) struct Node {
    /// The position of the value, or of its key if it has one.
    pub(super) place: Place,
    /// Compose's `!reset` and `!override` discard what earlier files set.
    pub(super) replaces: bool,
    /// `!reset` also discards its own value.
    pub(super) is_reset: bool,
    /// Whether it is a scalar without quotes, which may be a number.
    is_plain: bool,
    value: Rc<Value>,
    expanded_bytes: usize,
}

#[derive(Debug)]
enum Value {
    Null,
    /// A literal block also has the position of its first line.
    Scalar(String, Option<Place>),
    List(Vec<Node>),
    Mapping(BTreeMap<String, Node>),
}

impl Node {
    /// The value of a key, unless it is null.
    pub(super) fn get(&self, key: &str) -> Option<&Node> {
        self.entry(key).filter(|node| !matches!(*node.value, Value::Null))
    }

    pub(super) fn entry(&self, key: &str) -> Option<&Node> {
        if let Value::Mapping(entries) = &*self.value { entries.get(key) } else { None }
    }

    pub(super) fn at(&self, path: &[&str]) -> Option<&Node> {
        path.iter().try_fold(self, |node, key| node.get(key))
    }

    pub(super) fn text(&self) -> Option<&str> {
        if let Value::Scalar(text, _) = &*self.value { Some(text) } else { None }
    }

    /// The value of a whole number as YAML 1.1 writes it, such as `12_000` or the octal `0750`.
    pub(super) fn integer(&self) -> Option<i64> {
        let text = self
            .text()
            .filter(|it| self.is_plain && it.starts_with(|c: char| c.is_ascii_digit()))?;
        let digits = text.replace('_', "");
        let radixes = [("0x", 16), ("0o", 8), ("0b", 2), ("0", 8)].into_iter();
        let mut prefixed = radixes.filter_map(|(prefix, radix)| {
            i64::from_str_radix(digits.strip_prefix(prefix)?, radix).ok()
        });
        prefixed.next().or_else(|| digits.parse().ok())
    }

    /// The scalar at `path`, or an empty string.
    pub(super) fn text_at(&self, path: &[&str]) -> &str {
        self.at(path).and_then(Node::text).unwrap_or_default()
    }

    pub(super) fn block_start(&self) -> Option<&Place> {
        if let Value::Scalar(_, start) = &*self.value { start.as_ref() } else { None }
    }

    /// Whether it is a scalar or null.
    pub(super) fn is_leaf(&self) -> bool {
        matches!(*self.value, Value::Null | Value::Scalar(..))
    }

    pub(super) fn items(&self) -> &[Node] {
        if let Value::List(items) = &*self.value { items } else { &[] }
    }

    pub(super) fn items_at(&self, path: &[&str]) -> &[Node] {
        self.at(path).map_or(&[], Node::items)
    }

    /// The entries of a mapping, by key.
    pub(super) fn entries(&self) -> impl Iterator<Item = (&str, &Node)> {
        let entries = if let Value::Mapping(entries) = &*self.value { Some(entries) } else { None };
        entries.into_iter().flatten().map(|(key, node)| (key.as_str(), node))
    }

    pub(super) fn entries_at(
        &self,
        path: &[&str],
    ) -> impl Iterator<Item = (&str, &Node)> + use<'_> {
        self.at(path).into_iter().flat_map(Node::entries)
    }
}

/// A list or mapping whose end has not been read.
struct Open {
    place: Place,
    anchor: usize,
    replaces: bool,
    is_reset: bool,
    is_mapping: bool,
    /// For a mapping, keys alternate with values.
    children: Vec<Node>,
}

/// Whether a tag discards what earlier files set, and whether it also discards its own value.
fn discards(tag: Option<&Tag>) -> (bool, bool) {
    let name = tag.map_or("", |tag| tag.suffix.as_str());
    (["reset", "override"].contains(&name), name == "reset")
}

fn mapping(children: &[Node]) -> Result<Value, Diagnostic> {
    let (mut entries, mut merged) = (BTreeMap::new(), Vec::new());
    for [key, value] in children.as_chunks().0 {
        match key.text() {
            None if key.is_leaf() => {}
            None => return Err(key.place.error("a key is not plain text", "quote the value")),
            Some("<<") => merged.extend([value].into_iter().chain(value.items())),
            // Charts repeat keys, and Helm and kubectl then keep the last.
            Some(name) => {
                entries
                    .insert(name.to_string(), Node { place: key.place.clone(), ..value.clone() });
            }
        }
    }
    for (name, value) in merged.into_iter().flat_map(Node::entries) {
        entries.entry(name.to_string()).or_insert_with(|| value.clone());
    }
    Ok(Value::Mapping(entries))
}

/// Returns the root of each document.
pub(super) fn parse(path: &str, text: &str) -> Result<Vec<Node>, Diagnostic> {
    let (start, text) = (Place::start_of(path), &*crate::yaml::with_closers_moved(text));
    let place = |at: &Marker| Place { line: at.line(), column: at.col() + 1, ..start.clone() };
    let (mut roots, mut open, mut anchors) = (Vec::new(), Vec::<Open>::new(), BTreeMap::new());
    let (lines, mut total_bytes) = (Vec::from_iter(text.lines()), 0);
    for event in Parser::new_from_str(text) {
        let (event, span) = event.map_err(|error| {
            let message = format!("not valid YAML: {}", shortened(error.info()));
            place(error.marker()).error(message, "check the indentation and the quotes")
        })?;
        let place = place(&span.start);
        let (node, anchor) = match &event {
            Event::MappingStart(anchor, tag) | Event::SequenceStart(anchor, tag) => {
                if open.len() == DEPTH_MAX {
                    let message = format!("settings are nested deeper than {DEPTH_MAX} levels");
                    return Err(place.error(message, "remove this resource"));
                }
                let (is_mapping, anchor) = (matches!(event, Event::MappingStart(..)), *anchor);
                let (replaces, is_reset) = discards(tag.as_deref());
                open.push(Open {
                    place,
                    anchor,
                    replaces,
                    is_reset,
                    is_mapping,
                    children: Vec::new(),
                });
                continue;
            }
            Event::MappingEnd | Event::SequenceEnd => {
                let Some(Open { place, anchor, replaces, is_reset, is_mapping, children }) =
                    open.pop()
                else {
                    continue;
                };
                let expanded_bytes =
                    children.iter().fold(NODE_BYTES, |sum, child| sum + child.expanded_bytes);
                let value = if is_mapping { mapping(&children)? } else { Value::List(children) };
                total_bytes += NODE_BYTES;
                (
                    Node {
                        place,
                        replaces,
                        is_reset,
                        is_plain: false,
                        value: Rc::new(value),
                        expanded_bytes,
                    },
                    anchor,
                )
            }
            Event::Scalar(text, style, anchor, tag) => {
                let value = match (style, &**text) {
                    (ScalarStyle::Plain, "" | "~" | "null" | "Null" | "NULL") => Value::Null,
                    (ScalarStyle::Literal, _) => {
                        // The text starts on the line after the `|`.
                        let mut block = lines.iter().skip(place.line);
                        let indent = block.find_map(|line| line.find(|c| c != ' '));
                        let (line, column) = (place.line + 1, indent.unwrap_or(0) + 1);
                        let start = Place { line, column, ..place.clone() };
                        Value::Scalar(text.to_string(), Some(start))
                    }
                    _ => Value::Scalar(text.to_string(), None),
                };
                let ((replaces, is_reset), is_plain) =
                    (discards(tag.as_deref()), *style == ScalarStyle::Plain);
                let expanded_bytes = NODE_BYTES + text.len();
                total_bytes += expanded_bytes;
                (
                    Node {
                        place,
                        replaces,
                        is_reset,
                        is_plain,
                        value: Rc::new(value),
                        expanded_bytes,
                    },
                    *anchor,
                )
            }
            Event::Alias(anchor) => {
                let node: &Node = anchors.get(anchor).ok_or_else(|| {
                    place.error("this alias is inside its own anchor", "use a literal value")
                })?;
                total_bytes += node.expanded_bytes;
                (Node { place, ..node.clone() }, 0)
            }
            Event::Nothing | Event::StreamStart | Event::StreamEnd => continue,
            Event::DocumentStart(_) | Event::DocumentEnd => continue,
        };
        if EXPANDED_BYTES_MAX < total_bytes {
            let limit = EXPANDED_BYTES_MAX >> 20;
            let message = format!("with its aliases expanded, the file exceeds {limit} MiB");
            return Err(node.place.error(message, "pass only the cluster's own resources"));
        }
        anchors.extend((anchor != 0).then(|| (anchor, node.clone())));
        open.last_mut().map_or(&mut roots, |parent| &mut parent.children).push(node);
    }
    Ok(roots)
}
