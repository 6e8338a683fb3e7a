//! Runs the steps of loading a file, and collects what the user should be told about it.

use super::fields::Fields;
use super::raw_settings::collect_settings;
use super::read::{Document, Loaded, read_root};
use super::removed_roles::check_unused;
use super::settings::UnusedKey;
use crate::syntax::diagnostic::{Diagnostic, SourcePos, Sources, SpannedError, shortened};
use crate::syntax::overrides::Override;
use crate::syntax::removal::Remover;
use crate::syntax::source::{FileReader, Merged, SET_SOURCE, merge_files};
use crate::vocabulary::Vocabulary;

/// A file to load, with its `path=value` overrides.
#[derive(Clone, Copy)]
pub struct Request<'a> {
    pub path: &'a str,
    pub sets: &'a [Override],
    pub reader: &'a dyn FileReader,
    pub vocabulary: &'a Vocabulary,
}

/// A loaded file and how it was read.
pub struct Reading {
    pub loaded: Loaded,
    /// `file:line: message` for each invalid setting that a stored file may keep.
    pub warnings: Vec<String>,
    /// Whether `topology.remove` was used.
    pub has_removals: bool,
}

impl<'a> Request<'a> {
    /// Loads the file.
    ///
    /// # Errors
    /// Returns the first error found.
    pub fn load(self) -> Result<Reading, Diagnostic> {
        self.read(None).map_err(|error| self.blame_removal(error))
    }

    /// Whether the merged document has a `[topology]`.
    pub fn has_topology(self) -> bool {
        self.merge(None).is_ok_and(|(merged, _)| merged.root.get("topology").is_some())
    }

    /// The file name without its extension.
    pub(crate) fn stem(self) -> &'a str {
        let name = self.path.rsplit('/').next().unwrap_or(self.path);
        name.rsplit_once('.').map_or(name, |(stem, _)| stem)
    }

    /// Merges the files and overrides. The role `kept` is exempt from `topology.remove`.
    pub(crate) fn merge(self, kept: Option<&str>) -> Result<(Merged, Sources), Diagnostic> {
        let mut sources = Sources::default();
        let remover = Remover { vocabulary: Some(self.vocabulary), kept };
        let merged = merge_files(self.path, self.sets, (self.reader, remover), &mut sources)?;
        Ok((merged, sources))
    }

    pub(super) fn read(self, kept: Option<&str>) -> Result<Reading, Diagnostic> {
        let (Merged { root, removals }, sources) = self.merge(kept)?;
        let locate = |error| sources.diagnostic(error);
        let (document, unused) = read_root(&root, self.stem(), self.vocabulary).map_err(locate)?;
        // A finding is stored data, although it includes the user's files instead of copying them.
        let is_stored = self.reader.is_stored(self.path) || root.get("finding").is_some();
        if !is_stored && let Some((error, _)) = unused.iter().find_map(|key| key.rejected.as_ref())
        {
            return Err(locate(error.clone()));
        }
        if let Document::Scenario(scenario) = &document {
            let check = |removal| check_unused(removal, &root, scenario, self.vocabulary);
            removals.iter().try_for_each(check).map_err(locate)?;
        }
        let unused = unused_in_files(unused, &sources).map_err(locate)?;

        let at = |place: SourcePos| {
            format!("{}:{}", sources.name(place.source), sources.line_and_column(place).0)
        };
        let name = |unused: &UnusedKey| shortened(&unused.key);
        let warnings = unused.iter().filter_map(|key| {
            let (_, reason) = key.rejected.as_ref()?;
            Some(format!("{}: ignoring {}: {reason}", at(key.place), name(key)))
        });
        let listed = unused.iter().map(|key| {
            let reason = key.overridden_by.map(|(by, _)| format!(", overridden by [config.{by}]"));
            format!("{}: {}{}", at(key.place), name(key), reason.unwrap_or_default())
        });
        let said = collect_settings(&root, &sources, self.vocabulary);
        let about = Fields(&root).node("about");
        let about_file = about.map(|node| sources.name(node.place.source).to_string());
        Ok(Reading {
            loaded: Loaded { document, unused: listed.collect(), said, about_file },
            warnings: warnings.collect(),
            has_removals: !removals.is_empty(),
        })
    }
}

/// Unmodelled keys are normal in a file, but a key given with `--set` must have an effect.
fn unused_in_files(
    mut unused: Vec<UnusedKey>,
    sources: &Sources,
) -> Result<Vec<UnusedKey>, SpannedError> {
    let is_from_cli = |place: SourcePos| sources.name(place.source) == SET_SOURCE;
    unused.retain(|key| !key.overridden_by.is_some_and(|(_, place)| is_from_cli(place)));
    let Some(set) = unused.iter().find(|key| is_from_cli(key.place)) else { return Ok(unused) };
    if let Some((error, _)) = &set.rejected {
        return Err(error.clone());
    }
    let message =
        format!("no model uses the key \"{}\", so setting it has no effect", shortened(&set.key));
    let hint = set.overridden_by.map_or("see `hadr list keys`".to_string(), |(section, _)| {
        format!("[config.{section}] overrides this key; set it there instead")
    });
    Err(SpannedError::at(set.place, message).hint(hint))
}
