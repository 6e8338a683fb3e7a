//! Verifies that the files listed by an audit are readable, because a NameNode also lists files
//! whose blocks are lost.
//!
//! Like the HDFS file audit, it reads a few files at a time and retries failures once.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Tag;
use hadr_core::history::ContentHash;
use hadr_hdfs::api::{AUDIT_RETRY_DELAY, AUDITORS, DfsClient, Found};
use hadr_hms::api::{HmsResponse, TableName};

use super::files::{ReplyTo, path_of};

/// The timer for `ReadBack::read_next`.
pub(super) const SECOND_PASS: u32 = 0x41;
/// A stream key combines this bit, which no query ID has, with the page number and the file's
/// index.
const STREAMS: u64 = 1 << 63;
const INDEX_BITS: u32 = 16;

#[derive(Clone, Debug)]
struct Page {
    reply_to: ReplyTo,
    files: Vec<(TableName, u64)>,
    more: bool,
    /// Indices of the files not yet started in this pass.
    waiting: Vec<usize>,
    reading: usize,
    /// Files that failed in the first pass. `None` during the second.
    to_retry: Option<Vec<usize>>,
    /// The state of at least one file could not be determined.
    is_unknown: bool,
}

/// The pages that are being read, by their numbers.
#[derive(Clone, Debug, Default)]
pub(super) struct ReadBack {
    pages: OrdMap<u64, Page>,
    last: u64,
}

impl ReadBack {
    pub(super) fn begin(
        &mut self,
        reply_to: ReplyTo,
        (files, more): (Vec<(TableName, u64)>, bool),
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        self.last += 1;
        let (waiting, to_retry) = ((0..files.len()).collect(), Some(Vec::new()));
        let page = Page { reply_to, files, more, waiting, reading: 0, to_retry, is_unknown: false };
        self.pages.insert(self.last, page);
        self.read_next(self.last, hdfs, ctx);
    }

    /// Starts reads up to the concurrency limit.
    pub(super) fn read_next(&mut self, number: u64, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        let page = self.pages.get_mut(&number).expect("a page is kept until it is read");
        while page.reading < AUDITORS
            && let Some(index) = page.waiting.pop()
        {
            page.reading += 1;
            let (name, content) = page.files[index];
            let key = STREAMS | number << INDEX_BITS | index as u64;
            hdfs.read((key, true), (path_of(name), ContentHash(content)), ctx);
        }
    }

    pub(super) const fn owns(key: u64) -> bool {
        STREAMS <= key
    }

    /// Handles a finished read. After a page's last read, returns the requester and the page, with
    /// the content of unreadable files inverted. The page is `None` if any file's state is unknown.
    pub(super) fn on_stream(
        &mut self,
        (key, found): (u64, Found),
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) -> Option<(ReplyTo, Option<HmsResponse>)> {
        let number = (key - STREAMS) >> INDEX_BITS;
        let index = usize::try_from(key % (1 << INDEX_BITS)).expect("the index fits in usize");
        let page = self.pages.get_mut(&number).expect("a page is kept until it is read");
        page.reading -= 1;
        match (found, &mut page.to_retry) {
            (Found::Content, _) => {}
            (Found::Absent | Found::Unknown, Some(to_retry)) => to_retry.push(index),
            (Found::Absent, None) => page.files[index].1 = !page.files[index].1,
            (Found::Unknown, None) => page.is_unknown = true,
        }
        if page.reading != 0 || !page.waiting.is_empty() {
            self.read_next(number, hdfs, ctx);
            return None;
        }
        if let Some(to_retry) = page.to_retry.take().filter(|to_retry| !to_retry.is_empty()) {
            page.waiting = to_retry;
            ctx.arm(AUDIT_RETRY_DELAY, Tag::with(SECOND_PASS, number));
            return None;
        }
        let Page { reply_to, files, more, is_unknown, .. } = self.pages.remove(&number)?;
        Some((reply_to, (!is_unknown).then_some(HmsResponse::Tables(files, more))))
    }
}
