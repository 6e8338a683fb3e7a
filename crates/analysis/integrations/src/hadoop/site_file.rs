//! Loads a Hadoop resource with its includes: a site file, bare properties or a `/conf` page.

use hadr_import::formats::xml::{Include, Property, Step};
use hadr_import::formats::{text, xml};
use hadr_import::hadoop::conf_page;
use hadr_import::importer::display::file_name;
use hadr_import::{ARCHIVE_SEPARATOR, Draft};
use hadr_scenario::syntax::diagnostic::{Diagnostic, SourcePos, SpannedError};
use hadr_scenario::syntax::source::resolve_path;

const INCLUDE_DEPTH_MAX: usize = 8;
/// Limit on the includes that one file causes, directly or not.
const INCLUDES_MAX: usize = 64;
const PROPERTIES_MAX: usize = 100_000;
const NOTES_MAX: usize = 100;

const FALLBACK_NOTE: &str =
    "cannot read the included file, so its fallback is used; the file may exist on the cluster";
const FRAGMENT_NOTE: &str =
    "reading bare <property> elements; in a site file, Hadoop needs <configuration> around them";

/// Reads one file and what it includes.
pub(crate) fn read(draft: &mut Draft<'_>, path: &str) -> Result<Vec<Property>, Diagnostic> {
    let start = SourcePos { source: draft.sources.len(), offset: 0 };
    let text = text::read(path, draft.reader)?;
    let mut loader = Loader { draft, properties: Vec::new(), includes: 0 };
    loader.load(path, &text, 0)?;
    let mut properties = loader.properties;
    if conf_page::is_page(&properties) {
        conf_page::keep_site_settings(&mut properties);
        draft.note(start, conf_page::NOTE);
    }
    Ok(properties)
}

struct Loader<'a, 'b> {
    draft: &'a mut Draft<'b>,
    properties: Vec<Property>,
    includes: usize,
}

impl Loader<'_, '_> {
    fn load(&mut self, path: &str, text: &str, depth: usize) -> Result<(), Diagnostic> {
        let source = self.draft.sources.add_unquoted(path, text);
        let steps = match depth == 0 && text::is_json(text) {
            true => conf_page::read_json(source, text)
                .map(|properties| properties.into_iter().map(Step::Property).collect()),
            false => xml::parse(source, text),
        };
        self.apply(path, steps.map_err(|error| self.draft.diagnostic(error))?, depth)
    }

    fn apply(&mut self, path: &str, steps: Vec<Step>, depth: usize) -> Result<(), Diagnostic> {
        for step in steps {
            match step {
                Step::Ignored(place, reason) => self.note(place, &reason),
                Step::SecondRoot(place) => {
                    self.note(place, FRAGMENT_NOTE);
                    if 0 < depth || path.ends_with("-site.xml") {
                        self.draft.rootless_files.push(place);
                    }
                }
                Step::Property(property) if self.properties.len() == PROPERTIES_MAX => {
                    let message = format!("more than {PROPERTIES_MAX} properties");
                    return Err(self.draft.diagnostic(SpannedError::at(property.place, message)));
                }
                Step::Property(property) => self.properties.push(property),
                Step::Include(include) => self.include(path, include, depth)?,
            }
        }
        Ok(())
    }

    fn include(&mut self, path: &str, include: Include, depth: usize) -> Result<(), Diagnostic> {
        let Include { href, place, fallback } = include;
        self.includes += 1;
        if depth == INCLUDE_DEPTH_MAX {
            let error = SpannedError::at(place, "includes are nested too deeply");
            return Err(self.draft.diagnostic(error.hint("check whether a file includes itself")));
        }
        if INCLUDES_MAX < self.includes {
            let error = SpannedError::at(place, format!("more than {INCLUDES_MAX} includes"));
            return Err(self.draft.diagnostic(error.hint("include each file once, or merge some")));
        }
        let href =
            href.strip_prefix("file://").or_else(|| href.strip_prefix("file:")).unwrap_or(&href);
        let reader = self.draft.reader;
        let mut other = resolve_path(path, href);
        // An absolute path refers to the cluster's host. An archive never reads local files.
        if href.starts_with('/') {
            let copy = resolve_path(path, file_name(href));
            let has_copy = copy != path && reader.read(&copy).is_ok();
            let is_archived = path.contains(ARCHIVE_SEPARATOR);
            if has_copy && (is_archived || reader.read(href).is_err()) {
                self.note(place, &format!("assuming the included file is {copy}"));
                other = copy;
            } else if is_archived {
                other = resolve_path(path, &format!(".{href}"));
            }
        }
        match (reader.read(&other), fallback) {
            (Ok(bytes), _) => self.load(&other, &text::decode(&other, &bytes)?, depth + 1),
            (Err(_), Some(steps)) => {
                self.note(place, FALLBACK_NOTE);
                self.apply(path, steps, depth)
            }
            (Err(reason), None) => {
                // A URL may hold credentials.
                let name = if href.contains("://") { "URL" } else { &other };
                let error = SpannedError::at(place, format!("included {name}: {reason}"));
                Err(self.draft.diagnostic(error))
            }
        }
    }

    fn note(&mut self, place: SourcePos, note: &str) {
        if self.draft.notes.len() < NOTES_MAX {
            self.draft.note(place, note);
        }
    }
}
