//! The insert workload. Each insert creates a file and a partition, and the audit checks that both
//! exist.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_core::history::HistoryEvent;
use hadr_hms::api::{HmsRequest, HmsResponse, TableCalls, TableName};
use hadr_hms::client_lib::CallResult;

use super::api::Statement;
use super::session::{Session, StatementResult, to_call_result};
use super::system::{WITHOUT_FILE, WITHOUT_PARTITION};

/// Partitions, and whether there are more.
type Page = (Vec<(TableName, u64)>, bool);

#[derive(Clone, Debug)]
enum Audit {
    /// Listing the Metastore's partitions from this name.
    Partitions(TableName),
    /// Listing the files of these partitions on the NameNode.
    Files(Page),
}

/// One thread's insert client.
#[derive(Clone, Debug)]
pub(super) struct Inserts {
    session: Session,
    audit: Option<Audit>,
    result: Option<CallResult>,
}

/// Joins partitions with files over the range that both pages cover, marking unmatched entries
/// `TableName::HALF`. Also returns the numbers of partitions without a file and of files without a
/// partition.
fn compare((mut partitions, more): Page, (mut files, more_files): Page) -> (Page, [u64; 2]) {
    if let (true, Some((last, _))) = (more_files, files.last()) {
        partitions.retain(|(name, _)| name <= last);
    }
    let more = more || more_files;
    if let (true, Some((last, _))) = (more, partitions.last()) {
        files.retain(|(name, _)| name <= last); // the rest belong to the next page
    }
    let mut missing_files = 0;
    for (name, content) in &mut partitions {
        match files.binary_search_by_key(name, |(file, _)| *file) {
            // The file determines the partition's content.
            Ok(at) if *content != TableName::PARTIAL => *content = files[at].1,
            Ok(_) => {}
            Err(_) => {
                *content = TableName::PARTIAL;
                missing_files += 1;
            }
        }
    }
    files.retain(|(file, _)| partitions.binary_search_by_key(file, |(name, _)| *name).is_err());
    partitions.extend(files.iter().map(|(name, _)| (*name, TableName::PARTIAL)));
    partitions.sort_unstable();
    ((partitions, more), [missing_files, files.len() as u64])
}

impl Inserts {
    pub(super) const fn new(session: Session) -> Inserts {
        Inserts { session, audit: None, result: None }
    }

    fn on_result(&mut self, result: StatementResult, ctx: &mut Ctx<'_>) {
        let result = match (self.audit.take(), result) {
            (Some(Audit::Partitions(from)), Ok(Some(HmsResponse::Tables(partitions, more)))) => {
                self.audit = Some(Audit::Files((partitions, more)));
                return self.session.execute(Statement::Files(from), ctx);
            }
            (Some(Audit::Files(partitions)), Ok(Some(HmsResponse::Tables(files, more)))) => {
                let ((both, more), unmatched) = compare(partitions, (files, more));
                for (count, event) in unmatched.into_iter().zip([WITHOUT_FILE, WITHOUT_PARTITION]) {
                    if 0 < count {
                        ctx.record(HistoryEvent::Noted {
                            name: event.event_name(),
                            fields: [count, 0, 0, 0],
                        });
                    }
                }
                Ok(Some(HmsResponse::Tables(both, more)))
            }
            (_, result) => result,
        };
        self.result = Some(to_call_result(result));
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
        if let Some(result) = self.session.take_result() {
            self.on_result(result, ctx);
        }
        is_mine
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        self.session.on_timer(tag, ctx);
    }

    fn ended(&mut self) -> Option<CallResult> {
        self.result.take()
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
    fn audit_flags_unmatched_partitions_and_files() {
        let partitions = (vec![(name(1), 11), (name(2), 12), (name(4), 14)], false);
        let (both, unmatched) = compare(partitions, (vec![(name(1), 11), (name(3), 13)], true));
        assert_eq!(
            (both, unmatched),
            ((vec![(name(1), 11), (name(2), TableName::PARTIAL)], true), [1, 0])
        );
        let files = vec![(name(1), 11), (name(3), 13)];
        let (both, unmatched) = compare((vec![(name(1), 11)], false), (files, false));
        assert_eq!(
            (both.0, unmatched),
            (vec![(name(1), 11), (name(3), TableName::PARTIAL)], [0, 1])
        );
    }
}
