//! Read back: whether the files that an audit has listed can still be read.
//!
//! Here: one page of files, read a few at a time, and once more what the first look missed.
//! Never here: what a missing file means for its insert (`inserts`).
//! Modelled on: the audit of `hdfs::file_client`; a NameNode lists a file whose blocks are gone.

use super::files::{Asked, path_of};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::process::Tag;
use crate::history::ContentHash;
use crate::systems::hdfs::api::{AUDITORS, DfsClient, Found, LOOK_AGAIN_AFTER};
use crate::systems::hms::api::{HmsResponse, TableName};

/// The timer for [`ReadBack::look`].
pub(super) const LOOK_AGAIN: u32 = 0x41;
/// Keys of its streams: this bit, which no query has, the page's number, and the file's place.
const STREAMS: u64 = 1 << 63;
const PLACE_BITS: u32 = 16;

/// A page of files.
#[derive(Clone, Debug)]
struct Page {
    asked: Asked,
    files: Vec<(TableName, u64)>,
    more: bool,
    /// Places of those that this look has not begun with.
    waiting: Vec<usize>,
    reading: usize,
    /// What the first look has missed; none: this is the second.
    doubted: Option<Vec<usize>>,
    /// Of one of them nobody tells.
    is_unknown: bool,
}

/// The pages that are being read, by their numbers.
#[derive(Clone, Debug, Default)]
pub(super) struct ReadBack {
    pages: OrdMap<u64, Page>,
    last: u64,
}

impl ReadBack {
    /// Begins with a page.
    pub(super) fn begin(
        &mut self,
        asked: Asked,
        (files, more): (Vec<(TableName, u64)>, bool),
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) {
        self.last += 1;
        let (waiting, doubted) = ((0..files.len()).collect(), Some(Vec::new()));
        let page = Page { asked, files, more, waiting, reading: 0, doubted, is_unknown: false };
        self.pages.insert(self.last, page);
        self.look(self.last, hdfs, ctx);
    }

    /// Reads as many files of a page as may be read at a time.
    pub(super) fn look(&mut self, number: u64, hdfs: &mut DfsClient, ctx: &mut Ctx<'_>) {
        let page = self.pages.get_mut(&number).expect("a page is kept until it is read");
        while page.reading < AUDITORS
            && let Some(place) = page.waiting.pop()
        {
            page.reading += 1;
            let (name, content) = page.files[place];
            let key = STREAMS | number << PLACE_BITS | place as u64;
            hdfs.read((key, true), (path_of(name), ContentHash(content)), ctx);
        }
    }

    /// Whether a stream is one of these.
    pub(super) const fn owns(key: u64) -> bool {
        STREAMS <= key
    }

    /// A stream has ended. With its page's last: who has asked, and the page, where a file that
    /// cannot be read has another content; none if that is not known of one.
    pub(super) fn on_stream(
        &mut self,
        (key, found): (u64, Found),
        hdfs: &mut DfsClient,
        ctx: &mut Ctx<'_>,
    ) -> Option<(Asked, Option<HmsResponse>)> {
        let number = (key - STREAMS) >> PLACE_BITS;
        let place = usize::try_from(key % (1 << PLACE_BITS)).expect("a place on a page");
        let page = self.pages.get_mut(&number).expect("a page is kept until it is read");
        page.reading -= 1;
        match (found, &mut page.doubted) {
            (Found::Content, _) => {}
            (Found::Absent | Found::Unknown, Some(doubted)) => doubted.push(place),
            (Found::Absent, None) => page.files[place].1 = !page.files[place].1,
            (Found::Unknown, None) => page.is_unknown = true,
        }
        if page.reading != 0 || !page.waiting.is_empty() {
            self.look(number, hdfs, ctx);
            return None;
        }
        if let Some(doubted) = page.doubted.take().filter(|doubted| !doubted.is_empty()) {
            page.waiting = doubted;
            ctx.arm(LOOK_AGAIN_AFTER, Tag::with(LOOK_AGAIN, number));
            return None;
        }
        let Page { asked, files, more, is_unknown, .. } = self.pages.remove(&number)?;
        Some((asked, (!is_unknown).then_some(HmsResponse::Tables(files, more))))
    }
}
