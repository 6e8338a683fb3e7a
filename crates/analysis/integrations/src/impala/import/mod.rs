//! Impala: its flag files and `/etc/default/impala`.

pub(crate) mod defaults;
pub(crate) mod gaps;

use hadr_import::formats::lines::first_words;
use hadr_import::hadoop::flags::IMPALA_FLAGS;
use hadr_import::importer::FileKind;
use hadr_import::importer::pasting::{Snapshot, with_lines_appended};
use hadr_import::{FileFlag, Paste};
use hadr_scenario::syntax::diagnostic::Diagnostic;

pub(crate) const FILE: FileKind = FileKind {
    is_combined: true,
    paste: Some(paste),
    ..FileKind::new(IMPALA_FLAGS, "impala.flags")
};

fn paste(files: &mut Snapshot, flag: FileFlag, fragment: Paste<'_>) -> Result<(), Diagnostic> {
    // The defaults file is a shell script, in which a flag cannot have its own line.
    let edit = |old: String| {
        (!defaults::is_defaults_file(&old)).then(|| with_lines_appended(&old, fragment.text))
    };
    if !files.rewrite(flag, edit)? {
        files.add(flag, fragment);
    }
    Ok(())
}

/// The names in a gflags file.
pub(crate) fn flag_names(text: &str) -> impl Iterator<Item = &str> {
    let names =
        first_words(text).filter_map(|word| word.strip_prefix("--").or(word.strip_prefix('-')));
    names.filter(|name| name.starts_with(|c: char| c.is_ascii_lowercase()))
}

pub(crate) fn is_impala_file(text: &str) -> bool {
    let is_kudu =
        flag_names(text).any(|name| ["fs_wal_dir", "tserver_master_addrs"].contains(&name));
    defaults::is_defaults_file(text) || flag_names(text).next().is_some() && !is_kudu
}
