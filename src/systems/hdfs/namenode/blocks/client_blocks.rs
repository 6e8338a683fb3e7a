//! Client calls about blocks: where data go, where they are, and what becomes of a failed pipeline.
//!
//! Here: which DataNodes a client is told, in which order.
//! Never here: the way of a call to its answer (`super::super::client_calls`).
//! Modelled on: Hadoop `FSNamesystem.getAdditionalBlock/getAdditionalDatanode/getBlockLocations`,
//! `DatanodeManager.sortLocatedBlocks` (3.4.1).

use super::{Blocks, draws};
use crate::clients::hadoop_ipc::RemoteException;
use crate::engine::ctx::Ctx;
use crate::engine::dice;
use crate::engine::id::ProcessId;
use crate::protocols::namenode::blocks::datanodes::DatanodeId;
use crate::protocols::namenode::blocks::stored::BlockId;
use crate::protocols::namenode::leases::Holder;
use crate::protocols::namenode::namespace::{Change, Inode, Kind, Name, Namespace, Refusal};
use crate::systems::hdfs::api::client_namenode::{
    ClientRequest, ClientResponse, LocatedBlock, NO_DATANODE, NOT_REPLICATED_YET,
};
use crate::systems::hdfs::api::data_transfer::{Allocated, Nodes};
use crate::systems::hdfs::namenode::client_calls::{Answer, exception, path};

const READ_ORDER: dice::Purpose = dice::Purpose::named("namenode/read-order");

impl Blocks {
    /// `chooseTarget4NewBlock`.
    fn targets(
        &mut self,
        copies: usize,
        writer: ProcessId,
        excluded: Nodes,
        ctx: &Ctx<'_>,
    ) -> Result<Nodes, RemoteException> {
        let excluded: Vec<DatanodeId> =
            excluded.iter().filter_map(|process| self.id_of(process)).collect();
        let (writer, now) = (self.place_of(writer), ctx.now().monotonic);
        let chosen = {
            let draw = &mut draws(&mut self.draws, ctx);
            self.manager.place((copies, writer), &excluded, now, draw)
        };
        let nodes: Nodes = chosen.into_iter().map(|id| self.process_of(id)).collect();
        if nodes.len() < self.options.replication_min.max(1) {
            Err(RemoteException::Other(NO_DATANODE))
        } else {
            Ok(nodes)
        }
    }

    fn expect(&mut self, block: BlockId, nodes: Nodes) {
        let nodes = nodes.iter().filter_map(|process| self.id_of(process)).collect();
        self.manager.expect(block, nodes);
    }

    /// The writes of a client that concern its open file. The answer tells a block's DataNodes.
    pub(in super::super) fn change(
        &mut self,
        tree: &mut Namespace,
        (request, from, holder): (ClientRequest, ProcessId, Holder),
        log: &mut dyn FnMut(Change),
        ctx: &Ctx<'_>,
    ) -> Answer {
        let check_lease = |at| self.check_lease(&path(at), holder, tree);
        let done = match request {
            ClientRequest::AddBlock { path: at, previous, copies, excluded } => {
                check_lease(at)?;
                if previous.is_some_and(|previous| !self.may_go_on(&path(at), previous, tree)) {
                    return Err(RemoteException::Other(NOT_REPLICATED_YET));
                }
                let nodes = self.targets(copies.into(), from, excluded, ctx)?;
                let is_open = |id: &BlockId| tree.blocks().get(*id).is_some_and(|b| !b.complete);
                let done = previous.filter(is_open);
                let block = tree.add_block(&path(at), previous, copies, log).map_err(exception)?;
                if let Some(done) = done {
                    self.manager.commit(done, self.options.replication_min);
                }
                let Allocated { block, generation } = block;
                self.expect(block, nodes);
                let pool = self.setup.pool;
                let located = LocatedBlock { pool, block, generation, nodes };
                return Ok(ClientResponse::Located(located));
            }
            ClientRequest::UpdateBlockForPipeline { path: at } => {
                check_lease(at)?;
                let generation = tree.next_generation(&path(at), log).map_err(exception)?;
                return Ok(ClientResponse::GenerationStamp(generation));
            }
            ClientRequest::UpdatePipeline { path: at, block, nodes } => {
                check_lease(at)?;
                self.expect(block.block, nodes);
                tree.update_block(&path(at), block, log).map(|()| true)
            }
            ClientRequest::AbandonBlock { path: at, block } => {
                check_lease(at)?;
                tree.abandon_block(&path(at), block, log).map(|()| true)
            }
            // Its writer has not heard the first answer (HDFS-3031).
            ClientRequest::Complete { path: at, last } if tree.is_closed_at(&path(at), last) => {
                Ok(true)
            }
            ClientRequest::Complete { path: at, .. } => {
                check_lease(at)?;
                match self.may_close(&path(at), tree) {
                    true => tree.complete(&path(at), log).map(|()| true),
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
            | ClientRequest::RenewLease => unreachable!("no change of blocks"),
        };
        done.map(ClientResponse::Done).map_err(exception)
    }

    /// `checkLease`: only who holds a file open may go on with it.
    fn check_lease(
        &self,
        path: &[Name],
        holder: Holder,
        tree: &Namespace,
    ) -> Result<(), RemoteException> {
        let file = tree.lookup(path).ok_or(exception(Refusal::NotFound))?;
        let is_its_own = self.leases.files().holder_of(file.id) == Some(holder);
        if is_its_own { Ok(()) } else { Err(exception(Refusal::NotUnderConstruction)) }
    }

    /// `getAdditionalDatanode`: one more beside `existing`; none: there is nobody.
    pub(in super::super) fn additional(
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
            (ctx.now().monotonic, self.place_of(existing.iter().next().unwrap_or_default()));
        let datanodes = &self.manager.datanodes;
        let more =
            datanodes.choose((chosen, 1, writer), &excluded, now, &mut draws(&mut self.draws, ctx));
        more.into_iter().map(|at| self.process_of(at)).collect()
    }

    /// `verifyReplication`: nobody may ask for fewer copies than a block needs to be complete.
    pub(in super::super) fn verify_replication(&self, copies: u8) -> Result<(), RemoteException> {
        let is_enough = self.options.replication_min <= usize::from(copies);
        if is_enough { Ok(()) } else { Err(RemoteException::Other("IOException")) }
    }

    /// `renewLease`.
    pub(in super::super) fn renew_lease(&mut self, client: u64, ctx: &Ctx<'_>) {
        self.leases.renew(Holder(client), ctx.now().monotonic);
    }

    /// `getBlockLocations`, each block's nearest copies first. None: it is no file.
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
        let reader = self.place_of(reader);
        let located = |block: BlockId| {
            let generation = namespace.blocks().get(block).map_or(0, |stored| stored.generation);
            let now = ctx.now().monotonic;
            let distance = |id: DatanodeId| {
                let place = self.place_of(self.process_of(id));
                let is_last =
                    self.options.reads_stale_last && self.manager.datanodes.is_late(id, now);
                2 + 3 * u8::from(is_last)
                    - u8::from(place.host == reader.host)
                    - u8::from(place.rack == reader.rack)
            };
            let mut draw = number << 8;
            let mut nodes: Vec<(u8, u64, ProcessId)> = Vec::new();
            for id in self.manager.locations(block) {
                draw += 1;
                let process = self.process_of(id);
                nodes.push((distance(id), ctx.dice(READ_ORDER, draw).first(), process));
            }
            nodes.sort_unstable();
            let nodes = nodes.into_iter().map(|(_, _, process)| process).collect();
            LocatedBlock { pool: self.setup.pool, block, generation, nodes }
        };
        Some(namespace.blocks().of(inode.id).map(located).collect())
    }

    /// `checkFileProgress`: whether a file may get a block behind `previous`.
    fn may_go_on(&self, path: &[Name], previous: BlockId, namespace: &Namespace) -> bool {
        let Some(inode) = namespace.lookup(path) else { return true };
        namespace.blocks().of(inode.id).all(|id| previous <= id || !self.manager.is_committed(id))
    }

    /// Whether every block of a file that is to be closed has copies enough, or has had them.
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
