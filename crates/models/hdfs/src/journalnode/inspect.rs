//! Lets a layer around a JournalNode read its segment files.

use hadr_core::engine::ctx::Ctx;

use super::disk::Files;
use super::stored_edit::StoredEdit;
use crate::api::qjournal::JournalId;
use crate::protocol::namenode::edit::Edit;
use crate::protocol::qjm::segments::LogFile;

/// The segment files that hold edits, by first txid.
pub fn segments(journal: JournalId, ctx: &Ctx<'_>) -> Vec<LogFile> {
    let mut files = Files(journal).read(ctx).segments;
    files.retain(|file| 0 < file.edits);
    files.sort_by_key(|file| file.start);
    files
}

/// The edits of a segment file from txid `from` on.
pub fn edits(journal: JournalId, file: &LogFile, from: u64, ctx: &Ctx<'_>) -> Vec<Edit> {
    let records = ctx.records::<StoredEdit>(Files(journal).log(file));
    let all = records.into_iter().flat_map(|records| records.iter()).map(StoredEdit::edit);
    all.filter(|edit| from <= edit.txid).collect()
}
