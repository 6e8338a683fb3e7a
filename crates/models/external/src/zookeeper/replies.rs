//! ZooKeeper's results as a program receives them.

use hadr_zookeeper::api::{ZkAnswer, ZkError, ZkResult, ZnodeStat};
use serde_json::{Value, json};

use super::requests::Request;
use crate::payloads::Payloads;

const fn error_name(error: ZkError) -> &'static str {
    match error {
        ZkError::ConnectionLoss => "connection-loss",
        ZkError::SessionExpired => "session-expired",
        ZkError::RuntimeInconsistency => "runtime-inconsistency",
        ZkError::BadArguments
        | ZkError::NewConfigNoQuorum
        | ZkError::ReconfigInProgress
        | ZkError::ReconfigDisabled => "bad-arguments",
        ZkError::NoNode => "no-node",
        ZkError::BadVersion => "bad-version",
        ZkError::NoChildrenForEphemerals => "no-children-for-ephemerals",
        ZkError::NodeExists => "node-exists",
        ZkError::NotEmpty => "not-empty",
        ZkError::SessionMoved => "session-moved",
        ZkError::NoAuth => "no-auth",
    }
}

/// A string, because JavaScript's numbers cannot hold a session ID.
pub(super) fn session_text(session: u64) -> String {
    format!("{session:#x}")
}

fn stat_json(stat: &ZnodeStat) -> Value {
    json!({
        "czxid": stat.czxid,
        "mzxid": stat.mzxid,
        "pzxid": stat.pzxid,
        "version": stat.version,
        "cversion": stat.cversion,
        "ephemeral_owner": session_text(stat.ephemeral_owner),
        "num_children": stat.num_children,
    })
}

/// What the encoding of one reply needs, besides its result.
pub(super) struct ReplyEncoder<'a> {
    pub(super) payloads: &'a Payloads,
    pub(super) session: u64,
    /// The zxid in the reply's header, which for a write is that of its transaction.
    pub(super) zxid: u64,
}

impl ReplyEncoder<'_> {
    pub(super) fn encode(&self, request: &Request, result: &ZkResult) -> Value {
        match result {
            Err(error) => json!({ "error": error_name(*error) }),
            // Empty, as on a standalone server, so that no client replaces its list of servers.
            Ok(_) if request.reads_config() => {
                json!({ "data": "", "stat": stat_json(&ZnodeStat::default()) })
            }
            Ok(ZkAnswer::Done) => json!({}),
            Ok(ZkAnswer::Created(path)) => {
                let mut fields = json!({ "path": **path });
                if let Request::Create { stat: true, ephemeral, .. } = request {
                    fields["stat"] = stat_json(&self.stat_of_new_node(*ephemeral));
                }
                fields
            }
            Ok(ZkAnswer::Multi(results)) => {
                let parts = request.operations().iter().zip(results);
                let results = parts.map(|(part, result)| self.encode(part, result));
                json!({ "results": Vec::from_iter(results) })
            }
            Ok(ZkAnswer::Stat(stat)) => json!({ "stat": stat_json(stat) }),
            Ok(ZkAnswer::Data(data, stat)) => {
                json!({ "data": self.payloads.load(*data), "stat": stat_json(stat) })
            }
            Ok(ZkAnswer::Children(names, stat)) => {
                let children = Vec::from_iter(names.iter().map(|name| &**name));
                json!({ "children": children, "stat": stat_json(stat) })
            }
        }
    }

    fn stat_of_new_node(&self, is_ephemeral: bool) -> ZnodeStat {
        ZnodeStat {
            czxid: self.zxid,
            mzxid: self.zxid,
            pzxid: self.zxid,
            ephemeral_owner: if is_ephemeral { self.session } else { 0 },
            ..ZnodeStat::default()
        }
    }
}
