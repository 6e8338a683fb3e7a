//! Streams: how a client writes and reads the data of files.
//!
//! Here: one stream for each file that is open; what both kinds need.
//! Never here: when a file is written or read (`file_client`); NameNodes that do not answer
//! (`clients::retry`).
//! Modelled on: Hadoop `DFSOutputStream`, `DataStreamer`, `DFSInputStream` (3.4.1).
//! Left out: `hflush` and append, hedged and short-circuit reads.

mod dfs_client;
mod input;
mod open;
mod options;
mod output;
mod peer;
mod peer_cache;

pub use self::dfs_client::{DfsClient, Ended};
pub use self::input::Found;
pub use self::options::StreamOptions;
pub use self::output::STREAMING;
use super::api::client_namenode::{ClientNamenode, ClientRequest};
use crate::clients::hadoop_ipc::CallId;
use crate::clients::retry::{ProxyId, RetryInvocationHandler};
use crate::engine::ctx::Ctx;
use crate::engine::time::SimDuration;
use crate::history::ContentHash;

/// The kind of a stream's timer that ends its patience with a DataNode; its argument is the number
/// of the stream.
const SILENCE: u32 = 0x100;
/// The kind of a stream's timer that ends a pause.
const PAUSE: u32 = 0x101;

/// The name of a stream's timer.
const fn tag_name(kind: u32) -> Option<&'static str> {
    match kind {
        SILENCE => Some("client socket time-out"),
        PAUSE => Some("client pause"),
        _ => None,
    }
}

/// The way of a stream to the NameNodes.
struct Namenodes<'a> {
    calls: &'a mut RetryInvocationHandler<ClientNamenode>,
    proxy: ProxyId,
}

impl Namenodes<'_> {
    fn ask(&mut self, request: ClientRequest, ctx: &mut Ctx<'_>) -> CallId {
        self.calls.invoke(self.proxy, request.class(), request, ctx)
    }
}

/// Files that an audit reads at one time.
pub const AUDITORS: usize = 32;
/// An audit looks again after so long. A NameNode that was started again does not know of copies
/// until their DataNodes give their old connections up, after `ipc.client.rpc-timeout.ms` at most.
pub const LOOK_AGAIN_AFTER: SimDuration = SimDuration::from_secs(150);

/// What a block of a file holds. The last differs from the others, so a file that has lost its end
/// does not read as whole.
const fn content_of_block(file: ContentHash, is_last: bool) -> ContentHash {
    if is_last { file } else { ContentHash(file.0 ^ 1) }
}
