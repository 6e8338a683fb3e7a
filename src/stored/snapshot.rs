//! A copy of a command's input files, without secrets.
//!
//! A stored command is repeated by the code that first ran it. Within [`Snapshot::apply`], that
//! code reads the stored files instead of those on disk.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use hadr_report::command_line::flag_values;
use hadr_scenario::Vocabulary;
use hadr_scenario::redact::Redactor;
use hadr_scenario::syntax::resolve::resolve;
use hadr_scenario::syntax::source::{parse_file_override, read_text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::files::Disk;
use crate::load::ASSUMPTIONS_BYTES_MAX;
use crate::{Error, builtin};

/// The `sources` field of a stored result.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Snapshot {
    /// By path: a scenario or disaster with its includes merged, or the text of another file.
    pub(crate) files: BTreeMap<String, Value>,
    /// The files of a comparison in order, with its families expanded.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) compared: Vec<String>,
    /// Whether the result only names its input files. They are then read from disk, and its hashes
    /// of them include their secrets.
    #[serde(default, skip_serializing)]
    pub(crate) lacks_copies: bool,
    /// Where the result is stored, if it lacks copies.
    #[serde(skip)]
    location: Option<PathBuf>,
}

thread_local! {
    static APPLIED: RefCell<Option<Rc<Snapshot>>> = const { RefCell::new(None) };
}

impl Snapshot {
    /// Copies `scenarios` and the other files that `command` names. Unreadable files are skipped,
    /// because the command reports them.
    ///
    /// `sets` holds the unredacted overrides in the order of `command`, so that fencing commands
    /// get the same numbers in both.
    pub(crate) fn capture<'a>(
        command: &str,
        scenarios: impl IntoIterator<Item = &'a String>,
        sets: &'a [String],
        vocabulary: &Vocabulary,
    ) -> Snapshot {
        let (mut redactor, mut files) = (Redactor::default(), BTreeMap::new());
        for set in sets {
            redactor.set(set);
        }
        let merged = sets.iter().filter_map(|set| Some(parse_file_override(set)?.1));
        for path in scenarios.into_iter().map(String::as_str).chain(merged) {
            if let Ok(document) = resolve(path, &Disk, &mut redactor, vocabulary) {
                files.insert(path.to_string(), document);
            }
        }
        for path in ["--prices", "--hazards"].iter().flat_map(|flag| flag_values(command, flag)) {
            if let Ok(text) = read_text(&path, &Disk, ASSUMPTIONS_BYTES_MAX) {
                files.insert(path, text.into());
            }
        }
        Snapshot { files, ..Snapshot::default() }
    }

    /// Reads the snapshot of a result that was loaded from `file`.
    pub(crate) fn of(file: &str, stored: &Value) -> Result<Snapshot, Error> {
        let snapshot = Snapshot::parse(&stored["sources"]).ok_or_else(|| {
            let reason = "field \"sources\" is damaged; restore the file or repeat its command";
            Error::InvalidInput(format!("{file}: {reason}"))
        })?;
        let location = Path::new(file).canonicalize().ok().filter(|_| snapshot.lacks_copies);
        Ok(Snapshot { location, ..snapshot })
    }

    pub(super) fn parse(sources: &Value) -> Option<Snapshot> {
        // Parsing the text keeps numbers exactly as they were written.
        serde_json::from_str(&sources.to_string()).ok()
    }

    pub(crate) fn to_json(&self) -> Value {
        serde_json::to_value(self).expect("all keys are strings")
    }

    /// Runs `action`, during which this thread reads input files from the snapshot.
    pub(crate) fn apply<T>(&self, action: impl FnOnce() -> T) -> T {
        struct Restore(Option<Rc<Snapshot>>);
        impl Drop for Restore {
            fn drop(&mut self) {
                APPLIED.set(self.0.take());
            }
        }
        let _restore = Restore(APPLIED.replace(Some(Rc::new(self.clone()))));
        action()
    }

    /// The snapshot that this thread reads from, which is empty outside [`Self::apply`].
    pub(crate) fn applied() -> Rc<Snapshot> {
        APPLIED.with_borrow(Clone::clone).unwrap_or_default()
    }

    pub(crate) fn read(&self, path: &str) -> Option<String> {
        if self.lacks_copies {
            return hadr_migrate::builtin::read(path).map(str::to_string);
        }
        let file = self.files.get(path)?;
        Some(file.as_str().map_or_else(|| file.to_string(), str::to_string))
    }

    /// Finds a file that is not stored: in the working directory, or else above the stored result.
    pub(crate) fn locate(&self, path: &str) -> PathBuf {
        let above = self.location.iter().flat_map(|file| file.ancestors().skip(1));
        let mut places = [Path::new("")].into_iter().chain(above).map(|folder| folder.join(path));
        places.find(|place| place.exists()).unwrap_or_else(|| path.into())
    }

    /// Expands the arguments of `hadr compare` as they were expanded when the result was stored.
    pub(crate) fn expand_families(&self, arguments: &[String]) -> Vec<String> {
        if self.compared.is_empty() {
            builtin::expand_families(arguments)
        } else {
            self.compared.clone()
        }
    }
}
