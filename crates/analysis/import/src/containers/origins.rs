//! Maps positions in generated files back to the user's files.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use hadr_scenario::reader::raw_settings::RawSetting;
use hadr_scenario::syntax::diagnostic::Diagnostic;

use crate::Imported;
use crate::inventory::Location;

/// The key of a raw setting that precedes those of each file, if any file is generated. The
/// positions no longer tell servers apart, since one Compose file may hold all of them.
pub const NEXT_FILE: &str = "<next file>";

/// A position in one of the user's files. Lines and columns start at 1.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub file: Arc<str>,
    pub line: usize,
    pub(crate) column: usize,
}

impl Place {
    pub(crate) fn start_of(file: &str) -> Place {
        Place { file: file.into(), line: 1, column: 1 }
    }

    pub fn error(&self, message: impl Into<String>, hint: &str) -> Diagnostic {
        let (line, column, hint) = (self.line, self.column, Some(hint.to_string()));
        Diagnostic { line, column, hint, ..Diagnostic::of_file(&self.file, message) }
    }

    pub(crate) fn location(&self) -> Location {
        Location { file: self.file.to_string(), line: self.line }
    }

    pub fn note(&self, note: &str) -> String {
        format!("{}:{}: {note}", self.file, self.line)
    }
}

/// Where the text of a whole file, or of a file inside a YAML document, begins.
#[derive(Clone, Debug)]
pub struct Excerpt {
    pub start: Place,
    /// Whether each line of the text is a line of the user's file. A quoted string's are not.
    pub(crate) keeps_lines: bool,
}

impl Excerpt {
    pub fn place(&self, line: usize, column: usize) -> Place {
        let mut place = self.start.clone();
        if self.keeps_lines {
            place.line += line.saturating_sub(1);
            place.column += column.saturating_sub(1);
        }
        place
    }
}

/// The source of a generated file.
#[derive(Clone, Debug)]
pub(crate) enum Origin {
    Copy(Excerpt),
    /// The source of each line. The first line is a heading, which stands for the container.
    Lines(Vec<Place>),
}

/// The origins of all generated files, by path.
#[derive(Clone, Debug, Default)]
pub(crate) struct Origins {
    pub(crate) files: BTreeMap<String, Origin>,
    /// The settings that depend on a value from outside the files.
    pub(crate) unresolved: BTreeSet<Place>,
}

impl Origins {
    fn place(&self, path: &str, line: usize, column: usize) -> Option<Place> {
        match self.files.get(path)? {
            Origin::Copy(excerpt) => Some(excerpt.place(line, column)),
            Origin::Lines(lines) => lines.get(line.saturating_sub(1)).or(lines.first()).cloned(),
        }
    }

    /// The file and line that the user would open for a line of any imported file.
    pub(crate) fn locate(&self, path: &str, line: usize) -> (String, usize) {
        let place = self.place(path, line, 1);
        place.map_or((path.to_string(), line), |place| (place.file.to_string(), place.line))
    }

    /// The user's files that the imported files were made of.
    pub(crate) fn sources(&self, paths: &[String]) -> Vec<String> {
        let mut sources: Vec<&str> = Vec::new();
        for path in paths {
            match self.files.get(path) {
                None => sources.push(path),
                Some(Origin::Copy(excerpt)) => sources.push(&excerpt.start.file),
                Some(Origin::Lines(lines)) => sources.extend(lines.iter().map(|it| &*it.file)),
            }
        }
        let mut seen = BTreeSet::new();
        sources.into_iter().filter(|path| seen.insert(*path)).map(String::from).collect()
    }

    /// Removes the rows that replicas repeat, since they share their lines.
    pub(crate) fn distinct(&self, mut rows: Vec<String>) -> Vec<String> {
        let mut seen = BTreeSet::new();
        rows.retain(|row| self.files.is_empty() || seen.insert(row.clone()));
        rows
    }

    pub(crate) fn relocate_error(&self, error: Diagnostic) -> Diagnostic {
        let Some(place) = self.place(&error.file, error.line, error.column) else { return error };
        let remedy = self.unresolved.contains(&place).then(|| super::RESOLVE.to_string());
        let (file, hint) = (place.file.to_string(), remedy.or(error.hint));
        Diagnostic { file, line: place.line, column: place.column, hint, ..error }
    }

    /// Moves the settings to the user's lines, and marks where each file began.
    pub(crate) fn relocate_settings(&self, imported: &mut Imported) {
        if self.files.is_empty() {
            return;
        }
        let mut previous = String::new();
        for mut setting in std::mem::take(&mut imported.said) {
            let is_first = previous != setting.at.file;
            previous.clone_from(&setting.at.file);
            let at = &mut setting.at;
            if let Some(place) = self.place(&at.file, at.line, at.column) {
                at.file = place.file.to_string();
                // The check rules know an assumed setting by its position at the start of a file.
                if (at.line, at.column) != (1, 1) {
                    (at.line, at.column) = (place.line, place.column);
                }
            }
            if is_first {
                let mut marker = RawSetting::new(NEXT_FILE, String::new(), at.clone());
                marker.family = Some("import");
                imported.said.push(marker);
            }
            imported.said.push(setting);
        }
    }
}
