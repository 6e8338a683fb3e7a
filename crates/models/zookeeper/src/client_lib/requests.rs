//! The asynchronous operations of ZooKeeper 3.8.4 `ZooKeeper.java`. Each result arrives as a
//! `ZkEvent::Reply`.

use hadr_core::engine::ctx::Ctx;

use super::wire::{ZkRequest, ZnodeData, ZnodeMode, ZnodePath};
use super::{RequestId, ZkClientLib};

impl ZkClientLib {
    pub fn create(
        &mut self,
        path: &ZnodePath,
        data: ZnodeData,
        mode: ZnodeMode,
        ctx: &mut Ctx<'_>,
    ) -> RequestId {
        self.request(ZkRequest::Create { path: path.clone(), data, mode }, ctx)
    }

    /// Deletes a node. A `version` of `None` matches any.
    pub fn delete(
        &mut self,
        path: &ZnodePath,
        version: Option<u32>,
        ctx: &mut Ctx<'_>,
    ) -> RequestId {
        self.request(ZkRequest::Delete { path: path.clone(), version }, ctx)
    }

    /// Sets a node's data. A `version` of `None` matches any.
    pub fn set_data(
        &mut self,
        path: &ZnodePath,
        data: ZnodeData,
        version: Option<u32>,
        ctx: &mut Ctx<'_>,
    ) -> RequestId {
        self.request(ZkRequest::SetData { path: path.clone(), data, version }, ctx)
    }

    pub fn exists(&mut self, path: &ZnodePath, watch: bool, ctx: &mut Ctx<'_>) -> RequestId {
        self.request(ZkRequest::Exists { path: path.clone(), watch }, ctx)
    }

    pub fn get_data(&mut self, path: &ZnodePath, watch: bool, ctx: &mut Ctx<'_>) -> RequestId {
        self.request(ZkRequest::GetData { path: path.clone(), watch }, ctx)
    }

    pub fn get_children(&mut self, path: &ZnodePath, watch: bool, ctx: &mut Ctx<'_>) -> RequestId {
        self.request(ZkRequest::GetChildren { path: path.clone(), watch }, ctx)
    }
}
