//! Restores the meaning that the built-in design `hms-on-kudu` had in the first release.
//!
//! It was then a relational database without transactions, which is now `hms-autocommit`. Input
//! that is invalid with the present design is tried again with that one. Input that is valid with
//! both gets the present design.

use std::cell::Cell;

use crate::syntax::source::FileReader;

const REPURPOSED: &str = "hms-on-kudu.toml";
const SUCCESSOR: &str = "hms-autocommit.toml";

/// Tells the user that the first meaning applies.
pub const FIRST_MEANING_NOTE: &str = "hms-on-kudu has no database, so hms-autocommit is used \
    where one is needed; that design had this name in release 0.1.0";

/// The name under which a stored result keeps the first meaning of a merged file.
pub fn first_meaning_name(path: &str) -> String {
    format!("{path} (release 0.1.0)")
}

/// Reads files as the first release did.
pub struct FirstMeaning<'a> {
    reader: &'a dyn FileReader,
    differs: Cell<bool>,
}

impl<'a> FirstMeaning<'a> {
    pub const fn of(reader: &'a dyn FileReader) -> FirstMeaning<'a> {
        FirstMeaning { reader, differs: Cell::new(false) }
    }

    /// Whether any file read so far had another meaning.
    pub const fn differs(&self) -> bool {
        self.differs.get()
    }

    fn replacement(&self, path: &str) -> Option<String> {
        if self.reader.is_resolved(path) {
            return Some(first_meaning_name(path)).filter(|name| self.reader.is_resolved(name));
        }
        let folder = path.strip_suffix(REPURPOSED)?;
        (folder.is_empty() || folder.ends_with('/')).then(|| format!("{folder}{SUCCESSOR}"))
    }
}

impl FileReader for FirstMeaning<'_> {
    fn read(&self, path: &str) -> Result<Vec<u8>, String> {
        let Some(replacement) = self.replacement(path) else { return self.reader.read(path) };
        self.differs.set(true);
        self.reader.read(&replacement)
    }

    fn is_resolved(&self, path: &str) -> bool {
        self.reader.is_resolved(path)
    }
}
