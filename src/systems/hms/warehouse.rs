//! Warehouse: a new table has its directory in HDFS before it has its row.
//!
//! Here: calls that wait for a NameNode.
//! Never here: how a NameNode is found (`hdfs::api::DfsClient`), the row (`script`).
//! Modelled on: Hive 4.0.1 `HMSHandler.create_table_core`, `Warehouse.isDir`, `Warehouse.mkdirs`.
//! Left out: one directory stands for all, so that only the first is an edit. Upstream the thread
//! holds a connection to the database meanwhile.

use crate::clients::hadoop_ipc::CallId;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::history::ContentHash;
use crate::systems::hdfs::api::client_namenode::{ClientRequest, FilePath};
use crate::systems::hdfs::api::{DfsClient, Ended};

/// `metastore.warehouse.dir`; clients' directories have the numbers of processes and databases.
const DIRECTORY: FilePath = FilePath { directory: 1 << 36, name: 0 };

/// A Metastore's file system, and the calls `C` that wait for it.
#[derive(Clone)]
pub(super) struct Warehouse<C> {
    pub(super) hdfs: DfsClient,
    /// `TUGIBasedProcessor` closes a user's file systems after each call.
    forgets: bool,
    waiting: OrdMap<CallId, C>,
}

impl<C> Warehouse<C> {
    pub(super) const fn new(hdfs: DfsClient, forgets: bool) -> Warehouse<C> {
        Warehouse { hdfs, forgets, waiting: OrdMap::new() }
    }

    pub(super) fn mkdirs(&mut self, call: C, ctx: &mut Ctx<'_>) {
        let request = ClientRequest::Mkdirs { path: DIRECTORY, content: ContentHash(0) };
        let id = match self.forgets {
            true => self.hdfs.call_afresh(request, ctx),
            false => self.hdfs.call(request, ctx),
        };
        self.waiting.insert(id, call);
    }

    /// The next call that has waited, and whether it has its directory.
    pub(super) fn ended(&mut self, ctx: &mut Ctx<'_>) -> Option<(C, bool)> {
        let Ended::Call(id, result) = self.hdfs.ended(ctx)? else { unreachable!("no streams") };
        Some((self.waiting.remove(&id).expect("it has asked"), result.is_ok()))
    }
}
