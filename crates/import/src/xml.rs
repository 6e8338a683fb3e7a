//! Parses Hadoop configuration XML, including XInclude, and records source positions.
//!
//! Follows Hadoop 3.4.1 `Configuration.Parser` (StAX). Entity declarations and excessive nesting
//! are rejected.

use hadr_scenario::syntax::diagnostic::{Diagnostic, SourcePos, Sources, SpannedError};
use hadr_scenario::syntax::source::{FILE_BYTES_MAX, FileReader, read_text, resolve_path};
use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};

/// Hadoop's format needs only four levels.
const DEPTH_MAX: usize = 32;
const INCLUDE_DEPTH_MAX: usize = 8;
/// Limit across all files of an import.
const PROPERTIES_MAX: usize = 100_000;

const NOTES_MAX: usize = 100;

/// One `<property>`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Property {
    /// Trimmed.
    pub(super) name: String,
    /// As written; getters trim.
    pub(super) value: String,
    /// Later resources may not change it.
    pub(super) is_final: bool,
    /// The position of the name.
    pub(super) place: SourcePos,
}

/// Properties, and notes on elements that Hadoop silently ignores.
type Output<'a> = (&'a mut Vec<Property>, &'a mut Vec<(SourcePos, String)>);

/// Reads one file and what it includes.
pub(super) fn read_properties(
    path: &str,
    reader: &dyn FileReader,
    sources: &mut Sources,
    into: Output<'_>,
) -> Result<(), Diagnostic> {
    read_file(path, reader, sources, into, 0)
}

fn read_file(
    path: &str,
    reader: &dyn FileReader,
    sources: &mut Sources,
    into: Output<'_>,
    depth: usize,
) -> Result<(), Diagnostic> {
    let text = read_text(path, reader, FILE_BYTES_MAX)?;
    let source = sources.add(path, &text);
    let steps = parse(source, &text, 0 < depth).map_err(|error| sources.diagnostic(error))?;
    apply_steps((path, steps), reader, sources, into, depth)
}

fn apply_steps(
    (path, steps): (&str, Vec<Step>),
    reader: &dyn FileReader,
    sources: &mut Sources,
    (into, notes): Output<'_>,
    depth: usize,
) -> Result<(), Diagnostic> {
    let note = |notes: &mut Vec<_>, note| notes.extend((notes.len() < NOTES_MAX).then_some(note));
    for step in steps {
        match step {
            Step::Ignored(place, reason) => note(notes, (place, reason)),
            Step::Property(property) if into.len() < PROPERTIES_MAX => into.push(property),
            Step::Property(property) => {
                let message = format!("more than {PROPERTIES_MAX} properties");
                return Err(sources.diagnostic(SpannedError::at(property.place, message)));
            }
            Step::Include(Include { href, place, fallback }) => {
                if depth == INCLUDE_DEPTH_MAX {
                    let error = SpannedError::at(place, "includes are nested too deeply");
                    return Err(
                        sources.diagnostic(error.hint("check whether a file includes itself"))
                    );
                }
                let other = resolve_path(path, without_scheme(&href));
                match (reader.read(&other), fallback) {
                    (Ok(_), _) => read_file(&other, reader, sources, (into, notes), depth + 1)?,
                    (Err(_), Some(steps)) => {
                        note(notes, (place, FALLBACK_NOTE.to_string()));
                        apply_steps((path, steps), reader, sources, (into, notes), depth)?;
                    }
                    (Err(reason), None) => {
                        let message = format!("included {other}: {reason}");
                        return Err(sources.diagnostic(SpannedError::at(place, message)));
                    }
                }
            }
        }
    }
    Ok(())
}

const FALLBACK_NOTE: &str =
    "cannot read the included file, so its fallback is used; the file may exist on the cluster";

/// `file:/etc/x` and `file:///etc/x` are `/etc/x`.
fn without_scheme(href: &str) -> &str {
    href.strip_prefix("file://").or_else(|| href.strip_prefix("file:")).unwrap_or(href)
}

enum Step {
    Property(Property),
    Include(Include),
    Ignored(SourcePos, String),
}

#[derive(Default)]
struct ParserState {
    steps: Vec<Step>,
    open: Vec<String>,
    property: Option<Property>,
    text: String,
    /// A stack, because a fallback may include another file.
    includes: Vec<Include>,
    roots: usize,
    /// An included file may have a single `<property>` as its root.
    is_included: bool,
}

struct Include {
    href: String,
    place: SourcePos,
    fallback: Option<Vec<Step>>,
}

fn parse(source: usize, text: &str, is_included: bool) -> Result<Vec<Step>, SpannedError> {
    let mut reader = Reader::from_str(text);
    reader.config_mut().check_comments = true; // Hadoop rejects `--` inside a comment.
    let mut state = ParserState { is_included, ..ParserState::default() };
    loop {
        let offset = usize::try_from(reader.buffer_position()).unwrap_or(usize::MAX);
        let place = SourcePos { source, offset };
        let event = reader.read_event().map_err(|error| {
            let offset = usize::try_from(reader.error_position()).unwrap_or(offset);
            SpannedError::at(SourcePos { source, offset }, format!("not well-formed XML: {error}"))
        })?;
        match event {
            Event::Start(tag) => state.on_start(&tag, place)?,
            Event::Empty(tag) => {
                state.on_start(&tag, place)?;
                state.on_end();
            }
            Event::End(_) => state.on_end(),
            Event::Text(text) => state.on_text(&text, place)?,
            Event::CData(text) => state.on_text(&text, place)?,
            Event::GeneralRef(name) => {
                let text = reference(&name).ok_or_else(|| {
                    SpannedError::at(place, format!("unsupported entity &{};", shortened(&name)))
                        .hint("use &amp; &lt; &gt; &quot; &apos; or a numeric character reference")
                })?;
                state.on_text(&text, place)?;
            }
            Event::DocType(doctype) if doctype.contains("<!ENTITY") => {
                return Err(SpannedError::at(place, "the document declares entities")
                    .hint("entity expansion is disabled for safety; use literal values"));
            }
            Event::DocType(_) | Event::Comment(_) | Event::Decl(_) | Event::PI(_) => {}
            Event::Eof => break,
        }
    }
    let end = SourcePos { source, offset: text.len() };
    match (state.open.last(), state.roots) {
        (Some(open), _) => {
            Err(SpannedError::at(end, format!("the file ends inside <{}>", shortened(open))))
        }
        (None, 0) => {
            Err(SpannedError::at(SourcePos { source, offset: 0 }, "no <configuration> element")
                .hint("is this a Hadoop configuration file?"))
        }
        (None, _) => Ok(state.steps),
    }
}

/// Resolves a predefined entity or a numeric character reference.
fn reference(name: &str) -> Option<String> {
    match name {
        "amp" => Some("&".to_string()),
        "lt" => Some("<".to_string()),
        "gt" => Some(">".to_string()),
        "quot" => Some("\"".to_string()),
        "apos" => Some("'".to_string()),
        _ => {
            let digits = name.strip_prefix('#')?;
            let code = match digits.strip_prefix('x') {
                Some(hex) => u32::from_str_radix(hex, 16).ok()?,
                None => digits.parse().ok()?,
            };
            char::from_u32(code).map(String::from)
        }
    }
}

fn shortened(text: &str) -> String {
    hadr_scenario::syntax::diagnostic::shortened(text)
}

/// Strips the namespace prefix: `xi:include` becomes `include`.
fn local(name: &str) -> &str {
    name.rsplit_once(':').map_or(name, |(_, local)| local)
}

impl ParserState {
    fn on_start(&mut self, tag: &BytesStart<'_>, place: SourcePos) -> Result<(), SpannedError> {
        let name = local(tag.name().into_inner()).to_string();
        if self.open.len() == DEPTH_MAX {
            return Err(SpannedError::at(place, format!("nested deeper than {DEPTH_MAX}")));
        }
        if self.open.is_empty() {
            self.roots += 1;
            if self.roots > 1
                || !(name == "configuration" || self.is_included && name == "property")
            {
                let message = format!("expected one <configuration>, found <{}>", shortened(&name));
                let hint =
                    "Hadoop also rejects this file; put all properties in one <configuration>";
                return Err(SpannedError::at(place, message).hint(hint));
            }
        }
        self.text.clear();
        let attribute = |name: &str| -> Result<Option<String>, SpannedError> {
            let found = tag.try_get_attribute(name);
            let malformed =
                |error| SpannedError::at(place, format!("not well-formed XML: {error}"));
            let Some(found) = found.map_err(|error| malformed(error.to_string()))? else {
                return Ok(None);
            };
            let value = found.normalized_value(quick_xml::XmlVersion::default());
            Ok(Some(value.map_err(|error| malformed(error.to_string()))?.into_owned()))
        };
        match name.as_str() {
            "name" if self.property.is_none() => {
                self.push(Step::Ignored(place, "ignoring a <name> outside <property>".into()));
            }
            "property" => {
                if let Some(outer) = self.property.take().filter(|outer| !outer.name.is_empty()) {
                    self.ignore(&outer, "another <property> is nested in it");
                }
                self.property = Some(Property {
                    name: attribute("name")?.unwrap_or_default(),
                    value: attribute("value")?.unwrap_or_else(|| ABSENT.to_string()),
                    is_final: attribute("final")?.is_some_and(|text| text == "true"),
                    place,
                });
            }
            "include" => {
                let href = attribute("href")?.ok_or_else(|| {
                    SpannedError::at(place, "an include without href")
                        .hint("add an href attribute or remove the element")
                })?;
                self.includes.push(Include { href, place, fallback: None });
            }
            "fallback" => {
                if let Some(include) = self.includes.last_mut() {
                    include.fallback = Some(Vec::new());
                }
            }
            _ => {}
        }
        self.open.push(name);
        Ok(())
    }

    fn on_text(&mut self, text: &str, place: SourcePos) -> Result<(), SpannedError> {
        if self.open.is_empty() && !text.trim().is_empty() {
            return Err(SpannedError::at(place, "text outside <configuration>"));
        }
        let starts_name = self.open.last().is_some_and(|tag| tag == "name") && self.text.is_empty();
        if let Some(property) = self.property.as_mut().filter(|_| starts_name) {
            let indent = text.len() - text.trim_start().len();
            property.place = SourcePos { offset: place.offset + indent, ..place };
        }
        self.text.push_str(text);
        Ok(())
    }

    fn on_end(&mut self) {
        let Some(name) = self.open.pop() else { return };
        let text = std::mem::take(&mut self.text);
        match (name.as_str(), &mut self.property) {
            ("name", Some(property)) => property.name = text.trim().to_string(),
            ("value", Some(property)) if !text.is_empty() || property.value == ABSENT => {
                property.value = text
            }
            ("final", Some(property)) => property.is_final = text == "true",
            ("property", _) => {
                match self.property.take().filter(|property| !property.name.is_empty()) {
                    Some(property) if property.value != ABSENT => {
                        self.push(Step::Property(property))
                    }
                    // Sets no value, but prevents later overrides.
                    Some(property) if property.is_final => {
                        self.push(Step::Property(Property { value: String::new(), ..property }))
                    }
                    Some(property) => self.ignore(&property, "it has no <value>"),
                    None => {}
                }
            }
            ("include", _) => {
                if let Some(include) = self.includes.pop() {
                    self.push(Step::Include(include));
                }
            }
            _ => {}
        }
    }

    fn ignore(&mut self, property: &Property, reason: &str) {
        let note = format!("{} is not set: {reason}", shortened(&property.name));
        self.push(Step::Ignored(property.place, note));
    }

    fn push(&mut self, step: Step) {
        let fallback = self.includes.last_mut().and_then(|include| include.fallback.as_mut());
        fallback.unwrap_or(&mut self.steps).push(step);
    }
}

/// Sentinel for a missing `<value>`, for which Hadoop sets nothing. NUL cannot occur in XML.
const ABSENT: &str = "\u{0}";
