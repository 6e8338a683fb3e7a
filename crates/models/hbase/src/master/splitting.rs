//! Gives the WAL files of dead servers to live ones to split: `SplitWALManager`.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::Ctx;
use hadr_hdfs::api::client_namenode::FilePath;

use super::dispatcher::Dispatcher;
use crate::cluster::Cluster;
use crate::keys;
use crate::names::ServerName;
use crate::wire::Procedure;

#[derive(Clone, Default)]
pub(super) struct Splits {
    pub(super) waiting: OrdSet<FilePath>,
    workers: OrdMap<FilePath, ServerName>,
    /// Directories in which a split has failed.
    pub(super) failed: OrdSet<u64>,
    /// Workers take turns, so that a retry goes to another.
    last_worker: ServerName,
}

impl Splits {
    pub(super) fn is_busy(&self, directory: u64) -> bool {
        self.waiting.iter().chain(self.workers.keys()).any(|path| path.directory == directory)
    }

    pub(super) fn on_done(&mut self, worker: ServerName, path: FilePath, has_succeeded: bool) {
        // The file of an expired worker has gone to another, whose split may still be running.
        if self.workers.get(&path) == Some(&worker) {
            self.workers.remove(&path);
            self.failed.extend((!has_succeeded).then_some(path.directory));
        }
    }

    pub(super) fn on_expired(&mut self, server: ServerName) {
        let orphans = self.workers.extract(|_, worker| *worker == server);
        self.waiting.extend(orphans.into_iter().map(|(path, _)| path));
    }

    pub(super) fn poll(
        &mut self,
        online: &OrdSet<ServerName>,
        cluster: &Cluster,
        dispatcher: &mut Dispatcher,
        ctx: &mut Ctx<'_>,
    ) {
        while let Some(&path) = self.waiting.first() {
            let limit = cluster.config.get(keys::MAX_SPLITTERS);
            let load = |server| self.workers.values().filter(|worker| **worker == server).count();
            let free = online.iter().copied().filter(|server| (load(*server) as u64) < limit);
            let Some(worker) = free.min_by_key(|server| *server <= self.last_worker) else {
                return;
            };
            self.last_worker = worker;
            self.waiting.remove(&path);
            self.workers.insert(path, worker);
            dispatcher.dispatch(worker, Procedure::SplitWal(path), ctx);
        }
    }
}
