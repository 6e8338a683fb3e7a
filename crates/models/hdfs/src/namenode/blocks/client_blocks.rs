//! Client RPCs for block allocation, block locations and pipeline recovery.
//!
//! Upstream: Hadoop `FSNamesystem.getAdditionalBlock/getAdditionalDatanode/getBlockLocations`,
//! `DatanodeManager.sortLocatedBlocks` (3.4.1).

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::random::rng;
use hadr_core::rpc::hadoop_ipc::RemoteException;

use super::{Blocks, placement_sampler};
use crate::api::client_namenode::{
    ClientRequest, ClientResponse, LocatedBlock, NO_DATANODE, NOT_REPLICATED_YET,
};
use crate::api::data_transfer::{Allocated, Nodes};
use crate::namenode::client_calls::{CallResult, exception, path};
use crate::protocol::namenode::blocks::datanodes::DatanodeId;
use crate::protocol::namenode::blocks::stored::BlockId;
use crate::protocol::namenode::leases::Holder;
use crate::protocol::namenode::namespace::{Change, Inode, Kind, Name, Namespace, Refusal};

const READ_ORDER: rng::Purpose = rng::Purpose::named("namenode/read-order");

impl Blocks {
    /// `chooseTarget4NewBlock`.
    fn choose_targets(
        &mut self,
        replication: usize,
        writer: ProcessId,
        excluded: Nodes,
        ctx: &Ctx<'_>,
    ) -> Result<Nodes, RemoteException> {
        let excluded: Vec<DatanodeId> =
            excluded.iter().filter_map(|process| self.id_of(process)).collect();
        let (writer, now) = (self.location_of(writer), ctx.now().monotonic);
        let chosen = {
            let draw = &mut placement_sampler(&mut self.sample_count, ctx);
            self.manager.place((replication, writer), &excluded, now, draw)
        };
        let nodes: Nodes = chosen.into_iter().map(|id| self.process_of(id)).collect();
        if nodes.len() < self.options.replication_min.max(1) {
            Err(RemoteException::Other(NO_DATANODE))
        } else {
            Ok(nodes)
        }
    }

    fn set_expected_locations(&mut self, block: BlockId, nodes: Nodes) {
        let nodes = nodes.iter().filter_map(|process| self.id_of(process)).collect();
        self.manager.expect(block, nodes);
    }

    /// Executes a write on a file that the client has open.
    pub(in super::super) fn execute_write(
        &mut self,
        tree: &mut Namespace,
        (request, from, holder): (ClientRequest, ProcessId, Holder),
        log: &mut dyn FnMut(Change),
        ctx: &Ctx<'_>,
    ) -> CallResult {
        let check_lease = |file| self.check_lease(&path(file), holder, tree);
        let done = match request {
            ClientRequest::AddBlock { path: file, previous, copies: replication, excluded } => {
                check_lease(file)?;
                if previous
                    .is_some_and(|previous| !self.check_file_progress(&path(file), previous, tree))
                {
                    return Err(RemoteException::Other(NOT_REPLICATED_YET));
                }
                let nodes = self.choose_targets(replication.into(), from, excluded, ctx)?;
                let is_open = |id: &BlockId| tree.blocks().get(*id).is_some_and(|b| !b.complete);
                let done = previous.filter(is_open);
                let block =
                    tree.add_block(&path(file), previous, replication, log).map_err(exception)?;
                if let Some(done) = done {
                    self.manager.commit(done, self.options.replication_min);
                }
                let Allocated { block, generation } = block;
                self.set_expected_locations(block, nodes);
                let pool = self.setup.pool;
                let located = LocatedBlock { pool, block, generation, nodes };
                return Ok(ClientResponse::Located(located));
            }
            ClientRequest::UpdateBlockForPipeline { path: file } => {
                check_lease(file)?;
                let generation = tree.next_generation(&path(file), log).map_err(exception)?;
                return Ok(ClientResponse::GenerationStamp(generation));
            }
            ClientRequest::UpdatePipeline { path: file, block, nodes } => {
                check_lease(file)?;
                self.set_expected_locations(block.block, nodes);
                tree.update_block(&path(file), block, log).map(|()| true)
            }
            ClientRequest::AbandonBlock { path: file, block } => {
                check_lease(file)?;
                tree.abandon_block(&path(file), block, log).map(|()| true)
            }
            // A retry after the first response was lost (HDFS-3031).
            ClientRequest::Complete { path: file, last }
                if tree.is_closed_at(&path(file), last) =>
            {
                Ok(true)
            }
            ClientRequest::Complete { path: file, .. } => {
                check_lease(file)?;
                match self.may_close(&path(file), tree) {
                    true => tree.complete(&path(file), log).map(|()| true),
                    false => Ok(false),
                }
            }
            ClientRequest::Mkdirs { .. }
            | ClientRequest::Create { .. }
            | ClientRequest::Delete { .. }
            | ClientRequest::MoveToTrash { .. }
            | ClientRequest::ListTrash { .. }
            | ClientRequest::Rename { .. }
            | ClientRequest::StartFile { .. }
            | ClientRequest::CreateSnapshot { .. }
            | ClientRequest::DeleteSnapshot { .. }
            | ClientRequest::GetSnapshotListing
            | ClientRequest::GetSnapshotDiffReport { .. }
            | ClientRequest::GetFileInfo { .. }
            | ClientRequest::GetListing { .. }
            | ClientRequest::GetAdditionalDatanode { .. }
            | ClientRequest::GetBlockLocations { .. }
            | ClientRequest::SetReplication { .. }
            | ClientRequest::Msync
            | ClientRequest::GetHaServiceState
            | ClientRequest::CreateStream { .. }
            | ClientRequest::Append { .. }
            | ClientRequest::Fsync { .. }
            | ClientRequest::RecoverLease { .. }
            | ClientRequest::RenameDirectory { .. }
            | ClientRequest::GetDelegationToken { .. }
            | ClientRequest::RenewDelegationToken { .. }
            | ClientRequest::RenewLease => unreachable!("not a block operation"),
        };
        done.map(ClientResponse::Done).map_err(exception)
    }

    /// `checkLease`: only the lease holder may modify an open file.
    pub(super) fn check_lease(
        &self,
        path: &[Name],
        holder: Holder,
        tree: &Namespace,
    ) -> Result<(), RemoteException> {
        let file = tree.lookup(path).ok_or(exception(Refusal::NotFound))?;
        let is_holder = self.leases.files().holder_of(file.id) == Some(holder);
        if is_holder { Ok(()) } else { Err(exception(Refusal::NotUnderConstruction)) }
    }

    /// `getAdditionalDatanode`: picks one DataNode to add to `existing`. Empty if none is
    /// available.
    pub(in super::super) fn choose_additional(
        &mut self,
        existing: Nodes,
        excluded: Nodes,
        ctx: &Ctx<'_>,
    ) -> Nodes {
        let index = |process| self.id_of(process).map(DatanodeId::index);
        let chosen: Vec<usize> = existing.iter().filter_map(index).collect();
        let excluded: Vec<DatanodeId> =
            excluded.iter().filter_map(|process| self.id_of(process)).collect();
        let (now, writer) =
            (ctx.now().monotonic, self.location_of(existing.iter().next().unwrap_or_default()));
        let datanodes = &self.manager.datanodes;
        let more = datanodes.choose(
            (chosen, 1, writer),
            &excluded,
            now,
            &mut placement_sampler(&mut self.sample_count, ctx),
        );
        more.into_iter().map(|at| self.process_of(at)).collect()
    }

    /// `verifyReplication`: rejects a replication factor below the minimum.
    pub(in super::super) fn verify_replication(
        &self,
        replication: u8,
    ) -> Result<(), RemoteException> {
        let is_enough = self.options.replication_min <= usize::from(replication);
        if is_enough { Ok(()) } else { Err(RemoteException::Other("IOException")) }
    }

    /// `renewLease`.
    pub(in super::super) fn renew_lease(&mut self, client: u64, ctx: &Ctx<'_>) {
        self.leases.renew(Holder(client), ctx.now().monotonic);
    }

    /// `getBlockLocations`, with the nearest replicas first. Returns `None` for a directory.
    pub(in super::super) fn locations(
        &self,
        inode: Inode,
        reader: ProcessId,
        (namespace, number): (&Namespace, u64),
        ctx: &Ctx<'_>,
    ) -> Option<Vec<LocatedBlock>> {
        if inode.kind == Kind::Directory {
            return None;
        }
        let reader = self.location_of(reader);
        let located = |block: BlockId| {
            let generation = namespace.blocks().get(block).map_or(0, |stored| stored.generation);
            let now = ctx.now().monotonic;
            let distance = |id: DatanodeId| {
                let location = self.location_of(self.process_of(id));
                let is_stale =
                    self.options.reads_stale_last && self.manager.datanodes.is_late(id, now);
                2 + 3 * u8::from(is_stale)
                    - u8::from(location.host == reader.host)
                    - u8::from(location.rack == reader.rack)
            };
            let mut draw = number << 8;
            let mut nodes: Vec<(u8, u64, ProcessId)> = Vec::new();
            let is_open = || namespace.blocks().get(block).is_some_and(|stored| !stored.complete);
            let holders = match inode.is_streamed() && is_open() {
                true => self.manager.expected_locations(block),
                false => self.manager.locations(block),
            };
            for id in holders {
                draw += 1;
                let process = self.process_of(id);
                nodes.push((distance(id), ctx.random(READ_ORDER, draw).first(), process));
            }
            nodes.sort_unstable();
            let nodes = nodes.into_iter().map(|(_, _, process)| process).collect();
            LocatedBlock { pool: self.setup.pool, block, generation, nodes }
        };
        Some(namespace.blocks().of(inode.id).map(located).collect())
    }

    /// `checkFileProgress`: whether a block may be added after `previous`.
    fn check_file_progress(&self, path: &[Name], previous: BlockId, namespace: &Namespace) -> bool {
        let Some(inode) = namespace.lookup(path) else { return true };
        namespace.blocks().of(inode.id).all(|id| previous <= id || !self.manager.is_committed(id))
    }

    /// Whether every block of the file is complete or has reached minimum replication.
    fn may_close(&self, path: &[Name], namespace: &Namespace) -> bool {
        let Some(inode) = namespace.lookup(path) else { return true };
        let is_complete = |id| namespace.blocks().get(id).is_some_and(|block| block.complete);
        let enough = |id| {
            (is_complete(id) && !self.manager.is_committed(id))
                || self.options.replication_min <= self.manager.live(id).count()
        };
        namespace.blocks().of(inode.id).all(enough)
    }
}
