//! Creates a new table's HDFS directory before its row is written.
//!
//! Follows Hive 4.0.1 `HMSHandler.create_table_core`, `Warehouse.isDir` and `Warehouse.mkdirs`. One
//! directory stands for all tables, so only the first call causes an edit. Unlike upstream, the
//! thread holds no database connection meanwhile.

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::history::ContentHash;
use hadr_core::rpc::hadoop_ipc::CallId;
use hadr_hdfs::api::client_namenode::{ClientRequest, FilePath};
use hadr_hdfs::api::{DfsClient, Ended};

/// `metastore.warehouse.dir`. The ID avoids client directories, which use process and database
/// numbers.
const DIRECTORY: FilePath = FilePath { directory: 1 << 36, name: 0 };

/// A Metastore's file system, and the calls `C` that wait for it.
#[derive(Clone)]
pub(super) struct Warehouse<C> {
    pub(super) hdfs: DfsClient,
    /// `TUGIBasedProcessor` closes a user's file systems after each call.
    closes_after_call: bool,
    waiting: OrdMap<CallId, C>,
}

impl<C> Warehouse<C> {
    pub(super) const fn new(hdfs: DfsClient, closes_after_call: bool) -> Warehouse<C> {
        Warehouse { hdfs, closes_after_call, waiting: OrdMap::new() }
    }

    pub(super) fn mkdirs(&mut self, call: C, ctx: &mut Ctx<'_>) {
        let request = ClientRequest::Mkdirs { path: DIRECTORY, content: ContentHash(0) };
        let id = match self.closes_after_call {
            true => self.hdfs.call_with_new_proxy(request, ctx),
            false => self.hdfs.call(request, ctx),
        };
        self.waiting.insert(id, call);
    }

    /// Takes the next finished call, and whether its directory exists.
    pub(super) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<(C, bool)> {
        let Ended::Call(id, result) = self.hdfs.ended(ctx)? else { unreachable!("no streams") };
        Some((self.waiting.remove(&id).expect("the call is pending"), result.is_ok()))
    }
}
