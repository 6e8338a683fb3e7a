//! The rules of XML 1.0 and its namespaces that Hadoop's parser enforces and `quick_xml` does not.
//!
//! A password with an unescaped `<` or `&` looks like markup, so no message quotes an unknown name.

use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use quick_xml::errors::{Error, IllFormedError};
use quick_xml::events::{BytesStart, Event};

const ELEMENTS: [&str; 10] = [
    "configuration",
    "property",
    "name",
    "value",
    "final",
    "description",
    "source",
    "tag",
    "include",
    "fallback",
];
const ESCAPE_HINT: &str = "check the tags, and write < as &lt; and & as &amp; in a value";

pub(crate) fn malformed(place: SourcePos, reason: &str) -> SpannedError {
    SpannedError::at(place, format!("not well-formed XML: {reason}"))
}

/// The name of an element, if it is safe to print.
pub(crate) fn shown(name: &str) -> &str {
    if ELEMENTS.contains(&name) { name } else { "…" }
}

/// Describes an error of the parser.
pub(crate) fn describe(mut error: Error, place: SourcePos) -> SpannedError {
    let hide = |name: &mut String| *name = shown(name).to_string();
    if let Error::IllFormed(cause) = &mut error {
        if let IllFormedError::MismatchedEndTag { expected, found } = cause {
            hide(expected);
            hide(found);
        } else if let IllFormedError::MissingEndTag(name) | IllFormedError::UnmatchedEndTag(name) =
            cause
        {
            hide(name);
        } else if *cause == IllFormedError::DoubleHyphenInComment {
            return malformed(place, &error.to_string()).hint("remove the hyphens");
        }
    }
    malformed(place, &error.to_string()).hint(ESCAPE_HINT)
}

pub(crate) const fn is_allowed(c: char) -> bool {
    matches!(c, '\t' | '\n' | '\r' | ' '..='\u{fffd}' | '\u{10000}'..)
}

pub(crate) fn check_characters(source: usize, text: &str) -> Result<(), SpannedError> {
    let Some(offset) = text.find(|c| !is_allowed(c)) else { return Ok(()) };
    Err(malformed(SourcePos { source, offset }, "a control character")
        .hint("Hadoop cannot load this file; remove the character"))
}

/// Checks a document's events in order.
#[derive(Default)]
pub(crate) struct Checker {
    /// The namespace prefixes that each open element declares.
    scopes: Vec<Vec<String>>,
    has_root: bool,
}

impl Checker {
    pub(crate) fn check(
        &mut self,
        event: &Event<'_>,
        place: SourcePos,
    ) -> Result<(), SpannedError> {
        let (reason, fix) = match event {
            Event::Start(tag) => return self.open(tag, place),
            Event::Empty(tag) => return self.open(tag, place).map(|()| drop(self.scopes.pop())),
            Event::End(_) => {
                self.scopes.pop();
                return Ok(());
            }
            Event::Decl(_) if 0 < place.offset => (
                "<?xml …?> is not at the start of the file",
                "keep one declaration, with no blank line, space or comment before it",
            ),
            Event::Decl(declaration) if declaration.xml_version().is_err() => {
                ("an invalid declaration", "write <?xml version=\"1.0\"?>")
            }
            Event::PI(instruction)
                if instruction.target().eq_ignore_ascii_case("xml")
                    || !is_name(instruction.target()) =>
            {
                ("an invalid declaration", "write <?xml version=\"1.0\"?>")
            }
            Event::DocType(_) if self.has_root => ("a misplaced DOCTYPE", "remove it"),
            Event::Text(text) if text.contains("]]>") => ("]]> outside CDATA", "write ]]&gt;"),
            Event::Decl(_)
            | Event::PI(_)
            | Event::DocType(_)
            | Event::Text(_)
            | Event::CData(_)
            | Event::Comment(_)
            | Event::GeneralRef(_)
            | Event::Eof => return Ok(()),
        };
        Err(malformed(place, reason).hint(format!("Hadoop cannot load this file; {fix}")))
    }

    fn open(&mut self, tag: &BytesStart<'_>, place: SourcePos) -> Result<(), SpannedError> {
        let invalid = || malformed(place, "an invalid tag").hint(ESCAPE_HINT);
        let mut names = vec![tag.name().into_inner()];
        for attribute in tag.attributes() {
            let attribute = attribute.map_err(|_| invalid())?;
            let value = attribute.normalized_value(quick_xml::XmlVersion::default());
            if attribute.value.contains('<') || !value.is_ok_and(|it| it.chars().all(is_allowed)) {
                return Err(invalid());
            }
            names.push(attribute.key.into_inner());
        }
        if !names.iter().all(|name| is_name(name)) {
            return Err(invalid());
        }
        self.has_root = true;
        let declared = names.iter().filter_map(|name| name.strip_prefix("xmlns:"));
        self.scopes.push(declared.map(str::to_string).collect());
        let is_bound = |prefix: &str| {
            ["xml", "xmlns"].contains(&prefix)
                || self.scopes.iter().flatten().any(|it| it == prefix)
        };
        if names.iter().filter_map(|name| name.split_once(':')).all(|(prefix, _)| is_bound(prefix))
        {
            return Ok(());
        }
        Err(malformed(place, "an undeclared namespace prefix").hint(
            "Hadoop cannot load this file; for <xi:include>, add \
             xmlns:xi=\"http://www.w3.org/2001/XInclude\" to <configuration>",
        ))
    }
}

fn is_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_alphabetic() || c == '_')
        && name.chars().all(|c| c.is_alphanumeric() || "-_.:".contains(c))
}
