//! Describes the structure of a document, with a subset of JSON Schema's types.
//!
//! Validation, the JSON Schema and the reference documentation all use this description.

use hadr_core::engine::network::intercept::ANY_MESSAGE;
use hadr_core::engine::time::SimDuration;

use crate::backup::BackupSystem;
use crate::syntax::diagnostic::{SpannedError, shortened};
use crate::syntax::duration;
use crate::syntax::tree::{Node, Value};
use crate::vocabulary::Vocabulary;

/// Keeps sums of a few durations from overflowing the simulation clock.
const DURATION_MAX: SimDuration = SimDuration::from_secs(100 * 365 * 86_400);

/// The expected type of a value.
#[derive(Clone, Copy, Debug)]
pub enum Shape {
    /// Any string. Holds a description for error messages.
    Text(&'static str),
    /// One of the listed strings.
    OneOf(&'static [&'static str]),
    /// This string, as an alternative to a value of another type.
    Exactly(&'static str),
    /// A registered name.
    Name(Names),
    /// A duration with a unit, such as `60s`.
    Span,
    /// A whole number.
    Count,
    /// A duration that may be negative, such as `-5s`.
    SignedSpan,
    /// `true` or `false`.
    Flag,
    /// A string, number or boolean in upstream's syntax.
    Scalar,
    /// A number, or a string such as a number with a unit.
    Amount(&'static str),
    /// A list of items with the same shape.
    List(&'static Shape),
    /// A table with fixed fields.
    Table(&'static [Field]),
    /// A table with variable keys.
    Map(Keys, &'static Shape),
    /// The first alternative that matches the value's type.
    Either(&'static [Shape]),
}

/// The keys that a map accepts.
#[derive(Clone, Copy, Debug)]
pub enum Keys {
    /// Any key. Holds a description.
    Any(&'static str),
    /// Registered names.
    Of(Names),
}

/// A category of registered names.
#[derive(Clone, Copy, Debug)]
pub enum Names {
    /// The systems that a backup can hold.
    BackupSystem,
    Role,
    /// Tracepoints.
    Tracepoint,
    /// History events.
    Note,
    /// Kinds of message.
    Message,
    Service,
    /// Operators' commands.
    Command,
    /// Injectable bugs.
    Bug,
    Size,
    /// Configuration sections.
    Section,
}

/// A field of a table.
#[derive(Clone, Copy, Debug)]
pub struct Field {
    pub name: &'static str,
    pub shape: Shape,
    pub required: bool,
    /// The value that applies without the field, as a literal that is both TOML and JSON. `None`
    /// if there is none, or if the field's reader decides it.
    pub default: Option<&'static str>,
    /// A one-line description.
    pub meaning: &'static str,
}

impl Field {
    pub const fn optional(name: &'static str, shape: Shape, meaning: &'static str) -> Field {
        Field { name, shape, required: false, default: None, meaning }
    }

    pub const fn required(name: &'static str, shape: Shape, meaning: &'static str) -> Field {
        Field { name, shape, required: true, default: None, meaning }
    }
}

impl Names {
    /// The category's singular name, for messages.
    pub const fn what(self) -> &'static str {
        match self {
            Names::BackupSystem => "value",
            Names::Role => "role",
            Names::Tracepoint => "tracepoint",
            Names::Note => "event",
            Names::Message => "message",
            Names::Service => "service",
            Names::Command => "command",
            Names::Bug => "bug",
            Names::Size => "size",
            Names::Section => "configuration section",
        }
    }

    /// All registered names in the category.
    pub fn of(self, vocabulary: &Vocabulary) -> Vec<&str> {
        match self {
            Names::BackupSystem => {
                vocabulary.facts.rows::<BackupSystem>().iter().map(|system| system.name).collect()
            }
            Names::Role => vocabulary.roles.iter().map(|role| role.name).collect(),
            Names::Tracepoint => vocabulary.marks.iter().map(|mark| mark.name).collect(),
            Names::Note => vocabulary.notes.iter().map(|note| note.name).collect(),
            Names::Message => {
                vocabulary.messages.iter().map(String::as_str).chain([ANY_MESSAGE]).collect()
            }
            Names::Service => vocabulary.services.iter().map(|service| service.name).collect(),
            Names::Command => vocabulary.commands.iter().map(|command| command.name).collect(),
            Names::Bug => vocabulary.bugs.iter().map(|bug| bug.name).collect(),
            Names::Size => vocabulary.sizes.iter().map(|size| size.name).collect(),
            Names::Section => vocabulary.sections.iter().map(|section| section.name).collect(),
        }
    }
}

impl Shape {
    /// Describes the expected value, for error messages.
    pub fn expected(&self) -> String {
        match self {
            Shape::Text(what) | Shape::Amount(what) => (*what).to_string(),
            Shape::OneOf(choices) => format!("one of {}", choices.join(", ")),
            Shape::Exactly(text) => format!("\"{text}\""),
            Shape::Name(Names::BackupSystem) => "the name of a system".to_string(),
            Shape::Name(Names::Note) => "an event".to_string(),
            Shape::Name(names) => format!("a {}", names.what()),
            Shape::Span => "a duration such as \"500ms\" or \"60s\"".to_string(),
            Shape::SignedSpan => "a duration such as \"60s\" or \"-500ms\"".to_string(),
            Shape::Count => "a whole number".to_string(),
            Shape::Flag => "true or false".to_string(),
            Shape::Scalar => "a string, a number, true or false".to_string(),
            Shape::List(_) => "a list".to_string(),
            Shape::Table(_) | Shape::Map(..) => "a table".to_string(),
            Shape::Either(shapes) => {
                let phrases: Vec<String> = shapes.iter().map(Shape::expected).collect();
                phrases.join(" or ")
            }
        }
    }

    fn matches_type(&self, node: &Node) -> bool {
        match (&node.value, self) {
            (_, Shape::Either(shapes)) => shapes.iter().any(|shape| shape.matches_type(node)),
            (
                Value::Text(_),
                Shape::Text(_)
                | Shape::OneOf(_)
                | Shape::Exactly(_)
                | Shape::Name(_)
                | Shape::Span
                | Shape::SignedSpan
                | Shape::Scalar
                | Shape::Amount(_),
            )
            | (Value::Number(_), Shape::Count | Shape::Scalar | Shape::Amount(_))
            | (Value::Flag(_), Shape::Flag | Shape::Scalar)
            | (Value::List(_), Shape::List(_))
            | (Value::Table(_), Shape::Table(_) | Shape::Map(..)) => true,
            (
                Value::Text(_)
                | Value::Number(_)
                | Value::Flag(_)
                | Value::List(_)
                | Value::Table(_),
                Shape::Text(_)
                | Shape::OneOf(_)
                | Shape::Exactly(_)
                | Shape::Name(_)
                | Shape::Span
                | Shape::SignedSpan
                | Shape::Count
                | Shape::Flag
                | Shape::Scalar
                | Shape::Amount(_)
                | Shape::List(_)
                | Shape::Table(_)
                | Shape::Map(..),
            ) => false,
        }
    }

    /// Validates a tree's types, names, durations and fields.
    ///
    /// # Errors
    /// Returns the first mismatch.
    pub fn check(&self, node: &Node, vocabulary: &Vocabulary) -> Result<(), SpannedError> {
        if !self.matches_type(node) {
            let message = format!("expected {}, found {}", self.expected(), node.kind());
            let error = SpannedError::at(node.place, message);
            return Err(match (self, &node.value) {
                (Shape::Span, Value::Number(_)) => error.hint("add a unit and quote the value"),
                _ => error,
            });
        }
        match self {
            Shape::OneOf(known) => one_of(node, known, "value"),
            Shape::Exactly(text) => one_of(node, &[text], "value"),
            Shape::Name(names) => one_of(node, &names.of(vocabulary), names.what()),
            Shape::Span => span(node, node.text().unwrap_or_default()),
            Shape::SignedSpan => {
                let text = node.text().unwrap_or_default();
                span(node, text.strip_prefix('-').unwrap_or(text))
            }
            Shape::Count => match node.scalar().map(|text| text.parse::<u64>()) {
                Some(Ok(_)) => Ok(()),
                Some(Err(_)) | None => Err(SpannedError::at(
                    node.place,
                    "expected a whole number from 0 to 18446744073709551615",
                )),
            },
            Shape::List(inner) => node
                .list()
                .unwrap_or_default()
                .iter()
                .try_for_each(|node| inner.check(node, vocabulary)),
            Shape::Map(keys, inner) => node.table().into_iter().flatten().try_for_each(|entry| {
                let (name, entry) = entry;
                if let Keys::Of(names) = keys {
                    let known = names.of(vocabulary);
                    if !known.contains(&name.as_str()) {
                        return Err(SpannedError::unknown(entry.place, names.what(), name, known));
                    }
                }
                inner.check(&entry.node, vocabulary)
            }),
            Shape::Table(fields) => check_table(node, fields, vocabulary),
            Shape::Either(shapes) => {
                let fitting = shapes.iter().find(|shape| shape.matches_type(node));
                fitting.map_or(Ok(()), |shape| shape.check(node, vocabulary))
            }
            Shape::Text(_) | Shape::Flag | Shape::Scalar | Shape::Amount(_) => Ok(()),
        }
    }
}

fn one_of(node: &Node, known: &[&str], what: &str) -> Result<(), SpannedError> {
    let text = node.text().unwrap_or_default();
    if known.contains(&text) {
        return Ok(());
    }
    Err(SpannedError::unknown(node.place, what, text, known.iter().copied()))
}

fn span(node: &Node, text: &str) -> Result<(), SpannedError> {
    match duration::parse(text) {
        Ok(span) if span <= DURATION_MAX => Ok(()),
        Ok(_) => Err(SpannedError::at(node.place, "a duration must not exceed 100 years")),
        Err(reason) => Err(SpannedError::at(node.place, shortened(&reason))),
    }
}

fn check_table(node: &Node, fields: &[Field], vocabulary: &Vocabulary) -> Result<(), SpannedError> {
    for (name, entry) in node.table().into_iter().flatten() {
        match fields.iter().find(|field| field.name == name) {
            Some(Field { name, shape: Shape::OneOf(known), .. }) if entry.node.text().is_some() => {
                one_of(&entry.node, known, name)?;
            }
            Some(field) => field.shape.check(&entry.node, vocabulary)?,
            None => {
                let known = fields.iter().map(|field| field.name);
                return Err(SpannedError::unknown(entry.place, "field", name, known));
            }
        }
    }
    match fields.iter().find(|field| field.required && node.get(field.name).is_none()) {
        Some(missing) => {
            let message =
                format!("missing required field \"{}\" ({})", missing.name, missing.meaning);
            Err(SpannedError::at(node.place, message))
        }
        None => Ok(()),
    }
}
