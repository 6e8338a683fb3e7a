//! Parses Hadoop configuration XML and records source positions.
//!
//! Follows Hadoop 3.4.1 `Configuration.Parser` (StAX). Entity declarations and excessive nesting
//! are rejected.

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, shortened};
use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};

use crate::secrets::key_without_value;
use crate::text::java_trim;
use crate::{templates, well_formed};

/// Hadoop's format needs only four levels.
const DEPTH_MAX: usize = 32;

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
    /// The file that it came from according to a `/conf` page, or else empty.
    pub(super) resource: String,
}

impl Property {
    pub(super) fn new(name: &str, value: impl Into<String>, place: SourcePos) -> Property {
        let name = key_without_value(name);
        Property { name, value: value.into(), is_final: false, place, resource: String::new() }
    }
}

pub(super) enum Step {
    Property(Property),
    Include(Include),
    /// An element that Hadoop silently ignores, and a note about it.
    Ignored(SourcePos, String),
    /// The file is a list of bare properties.
    SecondRoot(SourcePos),
}

/// The properties among `steps`, without those of included files.
pub(super) fn properties(steps: Vec<Step>) -> Vec<Property> {
    let property = |step| if let Step::Property(property) = step { Some(property) } else { None };
    steps.into_iter().filter_map(property).collect()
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
    /// The name of the first root element. Hadoop accepts any.
    root: String,
}

pub(super) struct Include {
    pub(super) href: String,
    pub(super) place: SourcePos,
    pub(super) fallback: Option<Vec<Step>>,
}

pub(super) fn parse(source: usize, text: &str) -> Result<Vec<Step>, SpannedError> {
    well_formed::check_characters(source, text)?;
    let mut reader = Reader::from_str(text);
    reader.config_mut().check_comments = true; // Hadoop rejects `--` inside a comment.
    let (mut state, mut checker) = (ParserState::default(), well_formed::Checker::default());
    loop {
        let offset = usize::try_from(reader.buffer_position()).unwrap_or(usize::MAX);
        let place = SourcePos { source, offset };
        if text.get(offset..).is_some_and(|rest| rest.starts_with("<%") && rest.contains("%>")) {
            return Err(templates::error(place));
        }
        let event = reader.read_event().map_err(|error| {
            let offset = usize::try_from(reader.error_position()).unwrap_or(offset);
            well_formed::describe(error, SourcePos { source, offset })
        })?;
        checker.check(&event, place)?;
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
                    SpannedError::at(place, "unsupported entity")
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
    match (
        state.open.last(),
        state.root == "configuration" || !state.steps.is_empty() && text.contains("property"),
    ) {
        (Some(open), _) => Err(SpannedError::at(
            end,
            format!("the file ends inside <{}>", well_formed::shown(open)),
        )),
        (None, false) => {
            Err(SpannedError::at(SourcePos { source, offset: 0 }, "no <configuration> element")
                .hint("is this a Hadoop configuration file?"))
        }
        (None, true) => Ok(state.steps),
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
            char::from_u32(code).filter(|c| well_formed::is_allowed(*c)).map(String::from)
        }
    }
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
            if self.roots == 1 {
                self.root.clone_from(&name);
            } else if self.root == "property" && name == "property" {
                self.steps.extend((self.roots == 2).then_some(Step::SecondRoot(place)));
            } else {
                let message =
                    format!("expected one <configuration>, found <{}>", well_formed::shown(&name));
                let hint =
                    "Hadoop also rejects this file; put all properties in one <configuration>";
                return Err(SpannedError::at(place, message).hint(hint));
            }
        }
        self.text.clear();
        let attribute = |name: &str| {
            let found = tag.try_get_attribute(name).ok()??;
            Some(found.normalized_value(quick_xml::XmlVersion::default()).ok()?.into_owned())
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
                    name: attribute("name").unwrap_or_default(),
                    value: attribute("value").unwrap_or_else(|| ABSENT.to_string()),
                    is_final: attribute("final").is_some_and(|text| text == "true"),
                    place,
                    resource: String::new(),
                });
            }
            "include" => {
                let href = attribute("href").ok_or_else(|| {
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
        // Values are checked later, because YARN has its own `{{VARIABLE}}` syntax.
        let is_free_text = self.open.iter().any(|tag| tag == "value" || tag == "description");
        if let Some(start) = templates::find(text).filter(|_| !is_free_text) {
            return Err(templates::error(SourcePos { offset: place.offset + start, ..place }));
        }
        if self.open.is_empty() && !java_trim(text).is_empty() {
            return Err(SpannedError::at(place, "text outside <configuration>")
                .hint("Hadoop cannot load this file; remove the text"));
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
        if let Some(property) = self
            .property
            .as_ref()
            .filter(|it| name == "value" && it.value != ABSENT && !text.is_empty())
        {
            let note =
                format!("{} has several values; Hadoop uses the last", shortened(&property.name));
            self.push(Step::Ignored(property.place, note));
        }
        match (name.as_str(), &mut self.property) {
            ("name", Some(property)) => property.name = key_without_value(java_trim(&text)),
            ("source", Some(property)) if property.resource.is_empty() => property.resource = text,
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
