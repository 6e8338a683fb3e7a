//! Inserts: a client's partitions, each of which points at a file.
//!
//! Here: how they are made by way of a coordinator, and whether both halves are there later.
//! Never here: connections (`session`).
//! Modelled on: an audit that reads the Metastore, and then the files behind it.

use super::api::Statement;
use super::session::{Ended, Session, called};
use super::system::{WITHOUT_FILE, WITHOUT_PARTITION};
use crate::clients::metastore::Called;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::history::Fact;
use crate::systems::hms::api::{HmsRequest, HmsResponse, TableCalls, TableName};

/// Partitions, and whether there are more.
type Page = (Vec<(TableName, u64)>, bool);

/// A look at what is there.
#[derive(Clone, Debug)]
enum Audit {
    /// The Metastore is asked for its partitions from here on.
    Partitions(TableName),
    /// It has these; the NameNode is asked for their files.
    Files(Page),
}

/// A thread's way to insert.
#[derive(Clone, Debug)]
pub(super) struct Inserts {
    session: Session,
    audit: Option<Audit>,
    ended: Option<Called>,
}

/// What either store has, as far as both answers go; what only one has says so. And how many
/// partitions have no file, and how many files no partition.
fn compare((mut partitions, more): Page, (mut files, more_files): Page) -> (Page, [u64; 2]) {
    if let (true, Some((last, _))) = (more_files, files.last()) {
        partitions.retain(|(name, _)| name <= last);
    }
    let more = more || more_files;
    if let (true, Some((last, _))) = (more, partitions.last()) {
        files.retain(|(name, _)| name <= last); // the others come with the next page
    }
    let mut without = 0;
    for (name, content) in &mut partitions {
        match files.binary_search_by_key(name, |(file, _)| *file) {
            // Its rows are what the file holds.
            Ok(at) if *content != TableName::HALF => *content = files[at].1,
            Ok(_) => {}
            Err(_) => {
                *content = TableName::HALF;
                without += 1;
            }
        }
    }
    files.retain(|(file, _)| partitions.binary_search_by_key(file, |(name, _)| *name).is_err());
    partitions.extend(files.iter().map(|(name, _)| (*name, TableName::HALF)));
    partitions.sort_unstable();
    ((partitions, more), [without, files.len() as u64])
}

impl Inserts {
    pub(super) fn new(thread: (ProcessId, u32)) -> Inserts {
        Inserts { session: Session::new(thread), audit: None, ended: None }
    }

    fn on_ended(&mut self, ended: Ended, ctx: &mut Ctx<'_>) {
        let ended = match (self.audit.take(), ended) {
            (Some(Audit::Partitions(from)), Ok(Some(HmsResponse::Tables(partitions, more)))) => {
                self.audit = Some(Audit::Files((partitions, more)));
                return self.session.execute(Statement::Files(from), ctx);
            }
            (Some(Audit::Files(partitions)), Ok(Some(HmsResponse::Tables(files, more)))) => {
                let ((both, more), halves) = compare(partitions, (files, more));
                for (count, note) in halves.into_iter().zip([WITHOUT_FILE, WITHOUT_PARTITION]) {
                    if 0 < count {
                        ctx.note(Fact::Noted { name: note.note(), fields: [count, 0, 0, 0] });
                    }
                }
                Ok(Some(HmsResponse::Tables(both, more)))
            }
            (_, ended) => ended,
        };
        self.ended = Some(called(ended));
    }
}

impl TableCalls for Inserts {
    fn call(&mut self, request: HmsRequest, ctx: &mut Ctx<'_>) {
        if let HmsRequest::CreateTable(name, content) = request {
            return self.session.execute(Statement::Insert(name, content), ctx);
        }
        if let HmsRequest::GetTables(from) = request {
            self.audit = Some(Audit::Partitions(from));
        }
        self.session.call(request, ctx);
    }

    fn on_connection(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) -> bool {
        let is_mine = self.session.on_event(conn, event, ctx);
        if let Some(ended) = self.session.take_ended() {
            self.on_ended(ended, ctx);
        }
        is_mine
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        self.session.on_timer(tag, ctx);
    }

    fn ended(&mut self) -> Option<Called> {
        self.ended.take()
    }

    fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        self.session.tag_name(tag)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn name(table: u32) -> TableName {
        TableName { database: 1, table }
    }

    #[test]
    fn neither_a_partition_nor_its_file_counts_without_the_other() {
        let partitions = (vec![(name(1), 11), (name(2), 12), (name(4), 14)], false);
        let (both, halves) = compare(partitions, (vec![(name(1), 11), (name(3), 13)], true));
        assert_eq!(
            (both, halves),
            ((vec![(name(1), 11), (name(2), TableName::HALF)], true), [1, 0])
        );
        let files = vec![(name(1), 11), (name(3), 13)];
        let (both, halves) = compare((vec![(name(1), 11)], false), (files, false));
        assert_eq!((both.0, halves), (vec![(name(1), 11), (name(3), TableName::HALF)], [0, 1]));
    }
}
