//! Loads scenarios, disasters and assumptions, and decides which overrides apply to each file.

use std::sync::Arc;

use hadr_scenario::reader::read::tree_hash;
use hadr_scenario::syntax::diagnostic::{Sources, SpannedError};
use hadr_scenario::syntax::plain_text::check_text;
use hadr_scenario::syntax::source::{read_text, read_tree};
use hadr_scenario::syntax::tree::read_toml;
use hadr_scenario::{Disaster, Document, Request, Scenario, Vocabulary, load};

use crate::Error;
use crate::files::Disk;
use crate::stored::snapshot::Snapshot;

/// The size limit for a file of prices or hazards.
pub(crate) const ASSUMPTIONS_BYTES_MAX: usize = 65_536;

/// Reads one scenario or disaster.
pub(crate) fn read(
    path: &str,
    sets: &[String],
    vocabulary: &Vocabulary,
) -> Result<Document, Error> {
    let mut document = load(path, sets, &Disk, vocabulary)?.document;
    if let Document::Scenario(scenario) = &mut document
        && Snapshot::applied().is_first_release()
    {
        // That release hashed the scenario with its secrets.
        scenario.hash = tree_hash(&read_tree(path, sets, &Disk, &mut Sources::default())?);
    }
    Ok(document)
}

/// Reads one scenario.
pub(crate) fn read_scenario(
    path: &str,
    sets: &[String],
    vocabulary: &Vocabulary,
) -> Result<Arc<Scenario>, Error> {
    match read(path, sets, vocabulary)? {
        Document::Scenario(scenario) => Ok(Arc::new(*scenario)),
        Document::Disaster(_) => Err(Error::InvalidInput(format!(
            "{path}: a disaster has no topology and cannot run by itself; apply it to a design \
             with `hadr run DESIGN --under DISASTER` or `hadr compare`"
        ))),
    }
}

/// Reads a design as the first release did, if that differs. It serves the disasters that do not
/// apply to the present design.
pub(crate) fn read_first_meaning(
    path: &str,
    sets: &[String],
    vocabulary: &Vocabulary,
) -> Option<Scenario> {
    let sets = hadr_scenario::Override::all_written(&design_overrides(sets));
    let request = Request { path, sets: &sets, reader: &Disk, vocabulary };
    match request.load_first_meaning()?.loaded.document {
        Document::Scenario(design) => Some(*design),
        Document::Disaster(_) => None,
    }
}

/// Whether some of the disasters apply only to `first`, and none only to the `present` design.
pub(crate) fn needs_first_meaning<'a>(
    present: &Scenario,
    first: &Scenario,
    disasters: impl Iterator<Item = &'a Disaster>,
    vocabulary: &Vocabulary,
) -> bool {
    let applies = |it| [present, first].map(|design| design.with_disaster(it, vocabulary).is_ok());
    let found = Vec::from_iter(disasters.map(applies));
    found.contains(&[false, true]) && !found.contains(&[true, false])
}

/// Applies a disaster to a design, or else to the result of `first_meaning`.
pub(crate) fn apply_disaster(
    design: &Scenario,
    disaster: &Disaster,
    vocabulary: &Vocabulary,
    first_meaning: impl FnOnce() -> Option<Scenario>,
) -> Result<Scenario, String> {
    design.with_disaster(disaster, vocabulary).or_else(|reason| {
        let applied = first_meaning().and_then(|it| it.with_disaster(disaster, vocabulary).ok());
        applied.ok_or(reason)
    })
}

/// Whether a `--set` argument changes the faults or their frequency.
pub(crate) fn is_disaster_override(set: &str) -> bool {
    set.split(['.', '=']).next().is_some_and(|first| ["fault", "every"].contains(&first.trim()))
}

/// The overrides that apply to a design when a disaster supplies the faults.
pub(crate) fn design_overrides(sets: &[String]) -> Vec<String> {
    sets.iter().filter(|set| !is_disaster_override(set)).cloned().collect()
}

/// Whether the document has faults other than the design's set-up steps.
pub(crate) fn has_faults(document: &Document) -> bool {
    match document {
        Document::Scenario(scenario) => !scenario.is_architecture(),
        Document::Disaster(_) => true,
    }
}

/// Reads a design or disaster with the `--set` arguments that apply to it: fault overrides if it
/// has faults, and all others if it is a design.
pub(crate) fn read_design_or_disaster(
    path: &str,
    sets: &[String],
    vocabulary: &Vocabulary,
) -> Result<Document, Error> {
    let as_written = read(path, &[], vocabulary)?;
    let (design, faults) = (matches!(as_written, Document::Scenario(_)), has_faults(&as_written));
    let applies = |set: &&String| if is_disaster_override(set) { faults } else { design };
    let sets: Vec<String> = sets.iter().filter(applies).cloned().collect();
    if sets.is_empty() { Ok(as_written) } else { read(path, &sets, vocabulary) }
}

/// Parses a file of assumptions, or the built-in defaults if `path` is `None`.
pub(crate) fn read_assumptions<T>(
    path: Option<&str>,
    defaults: &str,
    read: fn(&str) -> Result<T, SpannedError>,
) -> Result<T, Error> {
    let text = path.map_or_else(
        || Ok(defaults.to_string()),
        |path| read_text(path, &Disk, ASSUMPTIONS_BYTES_MAX),
    )?;
    let mut sources = Sources::default();
    let source = sources.add(path.unwrap_or("built-in defaults"), &text);
    let invalid = |error| Error::InvalidInput(sources.diagnostic(error).to_string());
    let root = read_toml(source, &text).map_err(invalid)?;
    check_text(&root).map_err(|error| sources.diagnostic(error))?;
    read(&text).map_err(invalid)
}
