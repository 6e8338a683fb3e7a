//! Xml: the properties of one Hadoop configuration file, each with its place.
//!
//! Here: elements, attributes, CDATA, includes, and what is refused as hostile.
//! Never here: which of two values wins; what a key means.
//! Modelled on: Hadoop 3.4.1 `Configuration.Parser` (StAX).

use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};

use super::super::complaint::{Complaint, Place, Sources, Wrong};
use super::super::source::{FILE_BYTES_MAX, FileReader, beside, read_text};

/// Hadoop needs four.
const DEPTH_MAX: usize = 32;
/// Includes of includes.
const INCLUDE_DEPTH_MAX: usize = 8;
/// Over all files of an import.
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
    /// Where its name stands.
    pub(super) place: Place,
}

/// Properties, and notes on what Hadoop passes over without a word.
type Found<'a> = (&'a mut Vec<Property>, &'a mut Vec<(Place, String)>);

/// Reads one file and what it includes.
pub(super) fn read_properties(
    path: &str,
    reader: &dyn FileReader,
    sources: &mut Sources,
    into: Found<'_>,
) -> Result<(), Complaint> {
    read_file(path, reader, sources, into, 0)
}

fn read_file(
    path: &str,
    reader: &dyn FileReader,
    sources: &mut Sources,
    into: Found<'_>,
    depth: usize,
) -> Result<(), Complaint> {
    let text = read_text(path, reader, FILE_BYTES_MAX)?;
    let source = sources.add(path, &text);
    let steps = parse(source, &text, 0 < depth).map_err(|wrong| sources.complaint(wrong))?;
    take_steps((path, steps), reader, sources, into, depth)
}

fn take_steps(
    (path, steps): (&str, Vec<Step>),
    reader: &dyn FileReader,
    sources: &mut Sources,
    (into, notes): Found<'_>,
    depth: usize,
) -> Result<(), Complaint> {
    let note = |notes: &mut Vec<_>, note| notes.extend((notes.len() < NOTES_MAX).then_some(note));
    for step in steps {
        match step {
            Step::Ignored(place, why) => note(notes, (place, why)),
            Step::Property(property) if into.len() < PROPERTIES_MAX => into.push(property),
            Step::Property(property) => {
                let claim = format!("more than {PROPERTIES_MAX} properties");
                return Err(sources.complaint(Wrong::at(property.place, claim)));
            }
            Step::Include(Include { href, place, fallback }) => {
                if depth == INCLUDE_DEPTH_MAX {
                    let wrong = Wrong::at(place, "includes are nested too deeply");
                    return Err(
                        sources.complaint(wrong.hint("check whether a file includes itself"))
                    );
                }
                let other = beside(path, without_scheme(&href));
                match (reader.read(&other), fallback) {
                    (Ok(_), _) => read_file(&other, reader, sources, (into, notes), depth + 1)?,
                    (Err(_), Some(steps)) => {
                        note(notes, (place, FALLS_BACK.to_string()));
                        take_steps((path, steps), reader, sources, (into, notes), depth)?;
                    }
                    (Err(why), None) => {
                        let claim = format!("included {other}: {why}");
                        return Err(sources.complaint(Wrong::at(place, claim)));
                    }
                }
            }
        }
    }
    Ok(())
}

const FALLS_BACK: &str =
    "cannot read the included file, so its fallback is used; the file may exist on the cluster";

/// `file:/etc/x` and `file:///etc/x` are `/etc/x`.
fn without_scheme(href: &str) -> &str {
    href.strip_prefix("file://").or_else(|| href.strip_prefix("file:")).unwrap_or(href)
}

enum Step {
    Property(Property),
    Include(Include),
    Ignored(Place, String),
}

/// Where the parser stands.
#[derive(Default)]
struct State {
    steps: Vec<Step>,
    open: Vec<String>,
    property: Option<Property>,
    text: String,
    /// A fallback may include another file.
    includes: Vec<Include>,
    roots: usize,
    /// Then one property may be all of it.
    is_included: bool,
}

struct Include {
    href: String,
    place: Place,
    fallback: Option<Vec<Step>>,
}

fn parse(source: usize, text: &str, is_included: bool) -> Result<Vec<Step>, Wrong> {
    let mut reader = Reader::from_str(text);
    reader.config_mut().check_comments = true; // Hadoop loads no file with `--` in one
    let mut state = State { is_included, ..State::default() };
    loop {
        let offset = usize::try_from(reader.buffer_position()).unwrap_or(usize::MAX);
        let place = Place { source, offset };
        let event = reader.read_event().map_err(|error| {
            let offset = usize::try_from(reader.error_position()).unwrap_or(offset);
            Wrong::at(Place { source, offset }, format!("not well-formed XML: {error}"))
        })?;
        match event {
            Event::Start(tag) => state.start(&tag, place)?,
            Event::Empty(tag) => {
                state.start(&tag, place)?;
                state.end();
            }
            Event::End(_) => state.end(),
            Event::Text(text) => state.say(&text, place)?,
            Event::CData(text) => state.say(&text, place)?,
            Event::GeneralRef(name) => {
                let text = reference(&name).ok_or_else(|| {
                    Wrong::at(place, format!("unsupported entity &{};", shortened(&name)))
                        .hint("use &amp; &lt; &gt; &quot; &apos; or a numeric character reference")
                })?;
                state.say(&text, place)?;
            }
            Event::DocType(doctype) if doctype.contains("<!ENTITY") => {
                return Err(Wrong::at(place, "the document declares entities")
                    .hint("entity expansion is disabled for safety; use literal values"));
            }
            Event::DocType(_) | Event::Comment(_) | Event::Decl(_) | Event::PI(_) => {}
            Event::Eof => break,
        }
    }
    let end = Place { source, offset: text.len() };
    match (state.open.last(), state.roots) {
        (Some(open), _) => {
            Err(Wrong::at(end, format!("the file ends inside <{}>", shortened(open))))
        }
        (None, 0) => Err(Wrong::at(Place { source, offset: 0 }, "no <configuration> element")
            .hint("is this a Hadoop configuration file?")),
        (None, _) => Ok(state.steps),
    }
}

/// Predefined entities and character numbers; nothing else.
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
    super::super::complaint::shortened(text)
}

/// Without a namespace's prefix: `xi:include` is `include`.
fn local(name: &str) -> &str {
    name.rsplit_once(':').map_or(name, |(_, local)| local)
}

impl State {
    fn start(&mut self, tag: &BytesStart<'_>, place: Place) -> Result<(), Wrong> {
        let name = local(tag.name().into_inner()).to_string();
        if self.open.len() == DEPTH_MAX {
            return Err(Wrong::at(place, format!("nested deeper than {DEPTH_MAX}")));
        }
        if self.open.is_empty() {
            self.roots += 1;
            if self.roots > 1
                || !(name == "configuration" || self.is_included && name == "property")
            {
                let claim = format!("expected one <configuration>, found <{}>", shortened(&name));
                let hint =
                    "Hadoop also rejects this file; put all properties in one <configuration>";
                return Err(Wrong::at(place, claim).hint(hint));
            }
        }
        self.text.clear();
        let attribute = |name: &str| -> Result<Option<String>, Wrong> {
            let found = tag.try_get_attribute(name);
            let wrong = |error| Wrong::at(place, format!("not well-formed XML: {error}"));
            let Some(found) = found.map_err(|error| wrong(error.to_string()))? else {
                return Ok(None);
            };
            let value = found.normalized_value(quick_xml::XmlVersion::default());
            Ok(Some(value.map_err(|error| wrong(error.to_string()))?.into_owned()))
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
                    Wrong::at(place, "an include without href")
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

    fn say(&mut self, text: &str, place: Place) -> Result<(), Wrong> {
        if self.open.is_empty() && !text.trim().is_empty() {
            return Err(Wrong::at(place, "text outside <configuration>"));
        }
        let names = self.open.last().is_some_and(|tag| tag == "name") && self.text.is_empty();
        if let Some(property) = self.property.as_mut().filter(|_| names) {
            let indent = text.len() - text.trim_start().len();
            property.place = Place { offset: place.offset + indent, ..place };
        }
        self.text.push_str(text);
        Ok(())
    }

    fn end(&mut self) {
        let Some(name) = self.open.pop() else { return };
        let text = std::mem::take(&mut self.text);
        match (name.as_str(), &mut self.property) {
            ("name", Some(property)) => property.name = text.trim().to_string(),
            ("value", Some(property)) if !text.is_empty() || property.value == ABSENT => {
                property.value = text
            }
            ("final", Some(property)) => property.is_final = text == "true",
            ("property", _) => match self.property.take().filter(|one| !one.name.is_empty()) {
                Some(one) if one.value != ABSENT => self.push(Step::Property(one)),
                // It sets nothing, and nobody after it may.
                Some(one) if one.is_final => {
                    self.push(Step::Property(Property { value: String::new(), ..one }))
                }
                Some(one) => self.ignore(&one, "it has no <value>"),
                None => {}
            },
            ("include", _) => {
                if let Some(include) = self.includes.pop() {
                    self.push(Step::Include(include));
                }
            }
            _ => {}
        }
    }

    fn ignore(&mut self, property: &Property, why: &str) {
        let note = format!("{} is not set: {why}", shortened(&property.name));
        self.push(Step::Ignored(property.place, note));
    }

    fn push(&mut self, step: Step) {
        let fallback = self.includes.last_mut().and_then(|include| include.fallback.as_mut());
        fallback.unwrap_or(&mut self.steps).push(step);
    }
}

/// A property without `<value>`: Hadoop sets nothing. No XML text can hold this character.
const ABSENT: &str = "\u{0}";
