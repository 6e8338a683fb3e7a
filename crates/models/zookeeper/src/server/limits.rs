//! Limits on what a server accepts.
//!
//! Follows ZooKeeper 3.8.4 `NIOServerCnxn#readLength`, `BinaryInputArchive#checkLength` and
//! `ServerCnxnFactory#limitTotalNumberOfCnxns`.

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Interface;
use hadr_core::history::HistoryEvent;
use hadr_core::rpc::hadoop_ipc::Limit;

use crate::api::{ZkClient, ZkMessage};
use crate::{keys, tracepoints};

/// The length that precedes a packet is not counted as part of it.
const LENGTH_BYTES: u32 = 4;

#[derive(Clone, Copy, Debug)]
pub(super) struct Limits {
    /// `jute.maxbuffer`.
    packet_bytes: u64,
    /// `maxCnxns`.
    pub(super) connections: Limit,
    /// `globalOutstandingLimit`, if it is set.
    pub(super) outstanding: Option<u64>,
}

impl Limits {
    pub(super) fn read(config: &Config) -> Limits {
        let outstanding = keys::GLOBAL_OUTSTANDING_LIMIT;
        let refused = tracepoints::TOO_MANY_CONNECTIONS.event_name();
        Limits {
            packet_bytes: config.get(keys::JUTE_MAXBUFFER),
            connections: Limit::new(config.get(keys::MAX_CNXNS), refused),
            outstanding: config.explicit_setting(outstanding).map(|_| config.get(outstanding)),
        }
    }

    /// Whether a proposal is small enough to read. `jute.maxbuffer.extrasize` doubles the limit.
    pub(super) fn check_proposal(&self, bytes: u32, ctx: &mut Ctx<'_>) -> bool {
        check_length(bytes, self.packet_bytes + self.packet_bytes.max(1_024), ctx)
    }

    /// Whether a client's packet is small enough to read. Records a refusal.
    pub(super) fn check_request(&self, message: &ZkMessage, ctx: &mut Ctx<'_>) -> bool {
        check_length(ZkClient::bytes(message) - LENGTH_BYTES, self.packet_bytes, ctx)
    }
}

fn check_length(bytes: u32, limit: u64, ctx: &mut Ctx<'_>) -> bool {
    let fits = u64::from(bytes) <= limit;
    if !fits {
        let name = tracepoints::PACKET_TOO_LARGE.event_name();
        ctx.record(HistoryEvent::Noted { name, fields: [bytes.into(), limit, 0, 0] });
    }
    fits
}
