//! Parses Hadoop configuration XML and records source positions.
//!
//! Follows Hadoop 3.4.1 `Configuration.Parser` (StAX). Entity declarations and excessive nesting
//! are rejected.

use std::ops::Range;

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError, shortened};
use roxmltree::{Document, Error, Node, ParsingOptions};

use super::templates;
use super::text::{declared, java_trim};
use crate::importer::secrets::key_without_value;

/// Hadoop's format needs only four levels.
const DEPTH_MAX: usize = 32;
/// The parser compares the attributes of an element, and its namespaces, in pairs.
const ATTRIBUTES_MAX: u32 = 64;
const NAMESPACES_MAX: u32 = 1_024;
const ROOT: &str = "<configuration>";
const ESCAPE_HINT: &str = "check the tags, and write < as &lt; and & as &amp; in a value";

/// One `<property>`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Property {
    /// Trimmed.
    pub name: String,
    /// As written; getters trim.
    pub value: String,
    /// Later resources may not change it.
    pub(crate) is_final: bool,
    /// The position of the name.
    pub place: SourcePos,
    /// The file that it came from according to a `/conf` page, or else empty.
    pub resource: String,
    /// The bytes of its element. Empty if it does not come from XML.
    pub(crate) element: Range<usize>,
}

impl Property {
    pub fn new(name: &str, value: impl Into<String>, place: SourcePos) -> Property {
        let name = key_without_value(name);
        Property {
            name,
            value: value.into(),
            is_final: false,
            place,
            resource: String::new(),
            element: 0..0,
        }
    }
}

pub enum Step {
    Property(Property),
    Include(Include),
    /// An element that Hadoop silently ignores, and a note about it.
    Ignored(SourcePos, String),
    /// The file is a list of bare properties.
    SecondRoot(SourcePos),
}

/// The properties among `steps`, without those of included files.
pub fn properties(steps: Vec<Step>) -> Vec<Property> {
    let property = |step| if let Step::Property(property) = step { Some(property) } else { None };
    steps.into_iter().filter_map(property).collect()
}

pub struct Include {
    pub href: String,
    pub place: SourcePos,
    pub fallback: Option<Vec<Step>>,
}

/// Parses any XML document.
pub(crate) fn document(source: usize, text: &str) -> Result<Document<'_>, SpannedError> {
    let span = Span { source, text, start: 0, prefix_bytes: 0 };
    load(text).map_err(|error| span.describe(&error))
}

fn load(text: &str) -> Result<Document<'_>, Error> {
    let options = ParsingOptions {
        allow_dtd: !text.contains("<!ENTITY"),
        attributes_limit: ATTRIBUTES_MAX,
        namespaces_limit: NAMESPACES_MAX,
        ..ParsingOptions::default()
    };
    Document::parse_with_options(text, options)
}

/// Parses a site file, or a snippet of bare `<property>` elements.
pub fn parse(source: usize, text: &str) -> Result<Vec<Step>, SpannedError> {
    let whole = Span { source, text, start: 0, prefix_bytes: 0 };
    // The library accepts any version, unlike Hadoop's parser.
    if declared(text, "version").is_some_and(|version| !["1.0", "1.1"].contains(&version)) {
        return Err(malformed(whole.place(0), "an invalid declaration").hint(DECLARATION_HINT));
    }
    let document = match load(text) {
        Ok(document) => document,
        Err(error @ Error::UnknownToken(_)) if whole.rest(&error).starts_with("<property") => {
            return snippet(whole, whole.offset(&error));
        }
        Err(error) => return Err(whole.describe(&error)),
    };
    let root = document.root_element();
    let steps = whole.steps(root)?;
    // Hadoop accepts a root of any name.
    if name_of(root) != "configuration" && (steps.is_empty() || !text.contains("property")) {
        return Err(no_root(whole.place(0)));
    }
    Ok(steps)
}

/// Parses bare properties, of which the second starts at `second`. XML allows only one root, so
/// those after the first get one.
fn snippet(whole: Span<'_>, second: usize) -> Result<Vec<Step>, SpannedError> {
    let (first, others) = whole.text.split_at(second);
    let first = document(whole.source, first)?;
    if name_of(first.root_element()) != "property" {
        return Err(outside_root(whole.place(second)));
    }
    let mut steps = whole.steps(first.root_element())?;
    steps.push(Step::SecondRoot(whole.place(second)));

    let text = format!("{ROOT}{others}</configuration>");
    let span = Span { text: &text, start: second, prefix_bytes: ROOT.len(), ..whole };
    let others = load(&text).map_err(|error| {
        let mut error = span.describe(&error);
        error.place.offset = error.place.offset.min(whole.text.len());
        error
    })?;
    steps.extend(span.steps(others.root_element())?);
    let is_stray = |node: &Node<'_, '_>| match node.is_text() {
        true => !java_trim(node.text().unwrap_or_default()).is_empty(),
        false => node.is_element() && name_of(*node) != "property",
    };
    match others.root_element().children().find(is_stray) {
        Some(node) => Err(outside_root(span.start_of(node))),
        None => Ok(steps),
    }
}

const DECLARATION_HINT: &str = "Hadoop cannot load this file; write <?xml version=\"1.0\"?>";

fn malformed(place: SourcePos, reason: &str) -> SpannedError {
    SpannedError::at(place, format!("not well-formed XML: {reason}"))
}

fn no_root(place: SourcePos) -> SpannedError {
    SpannedError::at(place, "no <configuration> element")
        .hint("is this a Hadoop configuration file?")
}

fn outside_root(place: SourcePos) -> SpannedError {
    SpannedError::at(place, "text outside <configuration>")
        .hint("Hadoop cannot load this file; remove the text, or move it into one <configuration>")
}

fn too_deep(place: SourcePos) -> SpannedError {
    SpannedError::at(place, format!("nested deeper than {DEPTH_MAX}")).hint("close each element")
}

/// The name without a namespace prefix: `include` for `xi:include`.
fn name_of<'input>(node: Node<'_, 'input>) -> &'input str {
    node.tag_name().name()
}

/// A password with an unescaped `<` looks like a tag, so only Hadoop's own names are printed.
fn shown(name: &str) -> &str {
    const ELEMENTS: [&str; 8] =
        ["configuration", "property", "name", "value", "final", "description", "source", "tag"];
    if ELEMENTS.contains(&name) { name } else { "…" }
}

/// A text that is given to the parser, and where it is in the user's file.
#[derive(Clone, Copy)]
struct Span<'a> {
    source: usize,
    text: &'a str,
    /// The offset in the file of the first byte after the prefix.
    start: usize,
    /// The length of a start tag that the file does not have.
    prefix_bytes: usize,
}

impl Span<'_> {
    fn place(&self, offset: usize) -> SourcePos {
        let offset = self.start + offset.saturating_sub(self.prefix_bytes);
        SourcePos { source: self.source, offset }
    }

    /// The position of a node's first character that is not a space.
    fn start_of(&self, node: Node<'_, '_>) -> SourcePos {
        let rest = &self.text[node.range().start..];
        self.place(self.text.len() - rest.trim_start().len())
    }

    /// The text from the error's position on.
    fn rest(&self, error: &Error) -> &str {
        &self.text[self.offset(error)..]
    }

    fn offset(&self, error: &Error) -> usize {
        if matches!(error, Error::UnclosedRootNode | Error::UnexpectedEndOfStream) {
            return self.text.len();
        }
        let [row, column] = [error.pos().row, error.pos().col].map(|number| number as usize - 1);
        let start: usize = self.text.split_inclusive('\n').take(row).map(str::len).sum();
        start + self.text[start..].chars().take(column).map(char::len_utf8).sum::<usize>()
    }

    /// The library's own messages are not used, because they quote the text.
    #[expect(clippy::wildcard_enum_match_arm, reason = "the other errors have the same remedy")]
    fn describe(&self, error: &Error) -> SpannedError {
        let offset = self.offset(error);
        if let Some(template) = self.template_before(offset) {
            return templates::error(self.place(template));
        }
        let place = self.place(offset);
        let (reason, hint) = match error {
            Error::NoRootNode => return no_root(place),
            Error::NodesLimitReached => return too_deep(place),
            Error::UnknownToken(_) if !self.rest(error).starts_with("<!") => {
                return outside_root(place);
            }
            Error::DtdDetected => {
                // The library gives this error no position.
                let place = self.place(self.text.find("<!DOCTYPE").unwrap_or_default());
                return SpannedError::at(place, "the document declares entities")
                    .hint("entity expansion is disabled for safety; use literal values");
            }
            Error::UnknownEntityReference(..) | Error::MalformedEntityReference(_) => {
                return SpannedError::at(place, "unsupported entity")
                    .hint("use &amp; &lt; &gt; &quot; &apos; or a numeric character reference");
            }
            Error::AttributesLimitReached | Error::NamespacesLimitReached => {
                return SpannedError::at(place, "the file has too many attributes or namespaces")
                    .hint("remove those that Hadoop does not read");
            }
            Error::UnexpectedCloseTag(open, closed, _) => {
                let reason = format!("expected </{}>, found </{}>", shown(open), shown(closed));
                return malformed(place, &reason).hint(ESCAPE_HINT);
            }
            Error::UnclosedRootNode | Error::UnexpectedEndOfStream => (
                "the file ends inside an element or a comment",
                "close it, or copy the whole file again",
            ),
            Error::UnexpectedDeclaration(_) => (
                "<?xml …?> is not at the start of the file",
                "keep one declaration, with no blank line, space or comment before it",
            ),
            Error::InvalidString("version", _) => ("an invalid declaration", DECLARATION_HINT),
            Error::UnknownNamespace(..) => (
                "an undeclared namespace prefix",
                "for <xi:include>, add xmlns:xi=\"http://www.w3.org/2001/XInclude\" to \
                 <configuration>",
            ),
            Error::NonXmlChar(..) => ("a control character", "remove the character"),
            Error::InvalidComment(_) => ("-- inside a comment", "remove the hyphens"),
            Error::InvalidCharacterData(_) => ("]]> outside CDATA", "write ]]&gt;"),
            _ => ("an invalid tag", ESCAPE_HINT),
        };
        malformed(place, reason).hint(hint)
    }

    /// The offset of a template expression that explains a syntax error: one on the error's line,
    /// or one that starts an earlier line.
    fn template_before(&self, error_offset: usize) -> Option<usize> {
        let mut end = 0;
        self.text.split_inclusive('\n').find_map(|line| {
            let start = end;
            end += line.len();
            let column = templates::find(line).filter(|_| start <= error_offset)?;
            (error_offset < end || line[..column].trim().is_empty()).then_some(start + column)
        })
    }

    fn steps(self, root: Node<'_, '_>) -> Result<Vec<Step>, SpannedError> {
        let mut visitor = Visitor { span: self, steps: Vec::new(), property: None };
        visitor.visit(root, 0, false)?;
        Ok(visitor.steps)
    }
}

/// Follows Hadoop's parser, which keeps one current property wherever its elements are nested.
struct Visitor<'a> {
    span: Span<'a>,
    steps: Vec<Step>,
    /// The open property, and whether it has a value.
    property: Option<(Property, bool)>,
}

impl Visitor<'_> {
    fn visit(
        &mut self,
        element: Node<'_, '_>,
        depth: usize,
        is_free_text: bool,
    ) -> Result<(), SpannedError> {
        let name = name_of(element);
        let place = self.span.start_of(element);
        if depth == DEPTH_MAX {
            return Err(too_deep(place));
        }
        match name {
            "include" => return self.include(element, depth),
            "property" => self.open_property(element),
            "name" if self.property.is_none() => {
                let note = "ignoring a <name> outside <property>";
                self.steps.push(Step::Ignored(place, note.to_string()));
            }
            _ => {}
        }

        // Values are checked for templates later, because YARN has its own `{{VARIABLE}}` syntax.
        let is_free_text = is_free_text || ["value", "description"].contains(&name);
        let mut text = String::new();
        for child in element.children() {
            if child.is_element() {
                // Hadoop keeps only the text after the last nested element.
                text.clear();
                self.visit(child, depth + 1, is_free_text)?;
            } else if child.is_text() {
                let Range { start, end } = child.range();
                let template = templates::find(&self.span.text[start..end]);
                if let Some(offset) = template.filter(|_| !is_free_text) {
                    return Err(templates::error(self.span.place(start + offset)));
                }
                let starts_name = name == "name" && text.is_empty();
                if let Some((property, _)) = self.property.as_mut().filter(|_| starts_name) {
                    property.place = self.span.start_of(child);
                }
                text.extend(child.text());
            }
        }
        self.close(name, text);
        Ok(())
    }

    fn include(&mut self, element: Node<'_, '_>, depth: usize) -> Result<(), SpannedError> {
        let place = self.span.start_of(element);
        let href = element.attribute("href").ok_or_else(|| {
            SpannedError::at(place, "an include without href")
                .hint("add an href attribute or remove the element")
        })?;
        let mut fallback = None;
        for child in element.children().filter(Node::is_element) {
            if name_of(child) == "fallback" {
                let outer = std::mem::take(&mut self.steps);
                self.visit(child, depth + 1, false)?;
                fallback = Some(std::mem::replace(&mut self.steps, outer));
            } else {
                self.visit(child, depth + 1, false)?;
            }
        }
        self.steps.push(Step::Include(Include { href: href.to_string(), place, fallback }));
        Ok(())
    }

    fn open_property(&mut self, element: Node<'_, '_>) {
        if let Some((outer, _)) = self.property.take().filter(|(outer, _)| !outer.name.is_empty()) {
            self.ignore(&outer, "another <property> is nested in it");
        }
        let place = self.span.start_of(element);
        let value = element.attribute("value");
        let property = Property {
            name: element.attribute("name").unwrap_or_default().to_string(),
            value: value.unwrap_or_default().to_string(),
            is_final: element.attribute("final") == Some("true"),
            place,
            resource: String::new(),
            element: place.offset..self.span.place(element.range().end).offset,
        };
        self.property = Some((property, value.is_some()));
    }

    fn close(&mut self, name: &str, text: String) {
        let Some((property, has_value)) = &mut self.property else { return };
        match name {
            "name" => property.name = key_without_value(java_trim(&text)),
            "source" if property.resource.is_empty() => property.resource = text,
            "final" => property.is_final = text == "true",
            "value" if !*has_value || !text.is_empty() => {
                if std::mem::replace(has_value, true) {
                    let name = shortened(&property.name);
                    let note = format!("{name} has several values; Hadoop uses the last");
                    self.steps.push(Step::Ignored(property.place, note));
                }
                property.value = text;
            }
            "property" => match self.property.take().filter(|(own, _)| !own.name.is_empty()) {
                // Without a value, a final property still prevents later overrides.
                Some((property, has_value)) if has_value || property.is_final => {
                    self.steps.push(Step::Property(property));
                }
                Some((property, _)) => self.ignore(&property, "it has no <value>"),
                None => {}
            },
            _ => {}
        }
    }

    fn ignore(&mut self, property: &Property, reason: &str) {
        let note = format!("{} is not set: {reason}", shortened(&property.name));
        self.steps.push(Step::Ignored(property.place, note));
    }
}

/// Escapes text for the content of an element.
pub(crate) fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}
