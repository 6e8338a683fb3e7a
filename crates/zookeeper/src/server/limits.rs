//! Limits on what a server accepts.
//!
//! Follows ZooKeeper 3.8.4 `NIOServerCnxn#readLength` and `BinaryInputArchive#checkLength`.

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::Interface;
use hadr_core::history::HistoryEvent;

use crate::api::{ZkClient, ZkMessage};
use crate::{keys, tracepoints};

/// The length that precedes a packet is not counted as part of it.
const LENGTH_BYTES: u32 = 4;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Limits {
    /// `jute.maxbuffer`.
    packet_bytes: u64,
}

impl Default for Limits {
    fn default() -> Limits {
        Limits::read(&Config::defaults(keys::ZOOKEEPER_3_8))
    }
}

impl Limits {
    pub(crate) fn read(config: &Config) -> Limits {
        Limits { packet_bytes: config.get(keys::JUTE_MAXBUFFER) }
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
