//! Multis: writes that change two nodes in one transaction.
//!
//! Here: which write is one, its parts, what its caller hears.
//! Never here: whether both parts last (`oracle::state`).
//! Modelled on: ZooKeeper 3.8.4 `ZooKeeper#multiInternal`; a queue that counts its entries.

use crate::engine::ctx::Ctx;
use crate::engine::dice::{Purpose, Ratio};
use crate::history::OpId;
use crate::systems::zookeeper::api::{
    ZkAnswer, ZkRequest, ZkResult, ZnodeData, ZnodeMode, ZnodePath,
};

const IS_MULTI: Purpose = Purpose::named("zk-client/is-multi");

/// Sets the data of a node; a share of such writes makes a child of it in the same transaction.
pub(super) fn write(
    path: ZnodePath,
    data: ZnodeData,
    multis: Ratio,
    op: OpId,
    ctx: &Ctx<'_>,
) -> ZkRequest {
    let set = |path| ZkRequest::SetData { path, data, version: None };
    if multis.is_zero() || !multis.hits(ctx.dice(IS_MULTI, op.0).first()) {
        return set(path);
    }
    let child = ZnodePath::from(format!("{path}/{}", data.word));
    let create = ZkRequest::Create { path: child, data, mode: ZnodeMode::PERSISTENT };
    ZkRequest::Multi([set(path), create].into())
}

/// A multi fails with the first error among its parts; else it is answered as its first part is.
pub(super) fn as_one(result: ZkResult) -> ZkResult {
    if let Ok(ZkAnswer::Multi(parts)) = &result
        && let Some(part) = parts.iter().find(|part| part.is_err()).or(parts.first())
    {
        return part.clone();
    }
    result
}
