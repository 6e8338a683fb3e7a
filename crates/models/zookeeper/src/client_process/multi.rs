//! Writes that change two nodes in one transaction, like a queue that counts its entries.
//!
//! Follows ZooKeeper 3.8.4 `ZooKeeper#multiInternal`.

use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::random::rng::{Purpose, Ratio};
use hadr_core::history::OpId;

use crate::api::{ZkAnswer, ZkRequest, ZkResult, ZnodeData, ZnodeMode, ZnodePath};

const IS_MULTI: Purpose = Purpose::named("zk-client/is-multi");

/// Builds a setData request. With probability `multis`, it also creates a child in the same
/// transaction.
pub(super) fn write(
    path: ZnodePath,
    data: ZnodeData,
    multis: Ratio,
    op: OpId,
    ctx: &Ctx<'_>,
) -> ZkRequest {
    let set = |path| ZkRequest::SetData { path, data, version: None };
    if multis.is_zero() || !multis.hits(ctx.random(IS_MULTI, op.0).first()) {
        return set(path);
    }
    let child = ZnodePath::from(format!("{path}/{}", data.word));
    let create = ZkRequest::Create { path: child, data, mode: ZnodeMode::PERSISTENT };
    ZkRequest::Multi([set(path), create].into())
}

/// Reduces a multi's results to the first error, or else the first result.
pub(super) fn flatten_result(result: ZkResult) -> ZkResult {
    if let Ok(ZkAnswer::Multi(parts)) = &result
        && let Some(part) = parts.iter().find(|part| part.is_err()).or(parts.first())
    {
        return part.clone();
    }
    result
}
