//! Formats scenario files for `hadr show`.

use super::diagnostic::{Diagnostic, Sources, SpannedError};
use super::layout;
use super::plain_text::check_text;
use super::removal::take_removals;
use super::resolve::json;
use super::source::{is_json, parse_file};
use super::tree::{Entry, Node, Value};
use crate::definition::format::ROOT;
use crate::definition::shape::Shape;
use crate::reader::request::Request;
use crate::redact::Redactor;
use crate::redact::toml_text::redact_toml;

impl Request<'_> {
    /// Returns one TOML file that is equivalent to the file, its includes and the overrides.
    /// Secrets are removed unless the input `is_public`.
    ///
    /// # Errors
    /// Returns the first unreadable file, syntax error or invalid field.
    pub fn resolved_toml(self, is_public: bool) -> Result<String, Diagnostic> {
        let (merged, sources) = self.merge(None)?;
        let (mut root, locate) = (merged.root, |error| sources.diagnostic(error));
        Shape::Table(ROOT).check(&root, self.vocabulary).map_err(locate)?;
        if !is_public {
            Redactor::default().document(&mut root, self.vocabulary);
        }
        // The default name would change with the file's.
        if let Value::Table(table) = &mut root.value {
            let node = Node { place: root.place, value: Value::Text(self.stem().to_string()) };
            table.entry("name".to_string()).or_insert(Entry { place: root.place, node });
        }
        Ok(layout::toml(&root))
    }

    /// Returns `text`, which is the content of the file, without secrets.
    ///
    /// # Errors
    /// Fails for a syntax error, or for content in which secrets cannot be recognised.
    pub fn redacted_text(self, text: &str) -> Result<String, Diagnostic> {
        let mut sources = Sources::default();
        let source = sources.add(self.path, text);
        let locate = |error| sources.diagnostic(error);
        let written = parse_file(self.path, source, text).map_err(locate)?;
        self.check_fields(&written).map_err(locate)?;
        let mut redacted = written.clone();
        Redactor::default().document(&mut redacted, self.vocabulary);

        if !is_json(self.path, text) {
            return Ok(redact_toml(text, &written, &redacted));
        }
        if redacted == written {
            return Ok(text.to_string());
        }
        Ok(format!("{:#}\n", json(redacted)))
    }

    /// Validates one file, whose includes may supply required fields.
    fn check_fields(self, root: &Node) -> Result<(), SpannedError> {
        check_text(root)?;
        let mut own = root.clone();
        take_removals(&mut own)?;
        Shape::Table(ROOT).check(&own, self.vocabulary).or_else(|error| {
            let (merged, _) = self.merge(None).map_err(|_| error.clone())?;
            Shape::Table(ROOT).check(&merged.root, self.vocabulary).map_err(|_| error)
        })
    }
}
