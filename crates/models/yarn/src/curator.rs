//! A Curator client: retries operations and replaces expired sessions.
//!
//! Follows Curator 5.2.0 `RetryLoop`, `RetryNTimes` and `ConnectionStateManager`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Conn, ConnEvent, Ctx, SimDuration, Tag, Timer};
use hadr_zookeeper::acl::{Acl, Credentials, Identity};
use hadr_zookeeper::api::{ZkAnswer, ZkError, ZkRequest, ZkResult, ZnodeData, ZnodeMode};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent, ZkOptions};

const LIBRARY: u32 = 0x300;
const RETRY: u32 = 0x310;
const SESSION_TIMEOUT: u32 = 0x311;
/// How long a new operation waits for a connection (`DEFAULT_CONNECTION_TIMEOUT_MS`).
const CONNECTION_TIMEOUT: SimDuration = SimDuration::from_secs(15);

#[derive(Clone, Debug)]
pub(crate) enum CuratorEvent {
    Connected,
    /// SUSPENDED or LOST.
    Disconnected,
    Watch,
    /// A failed multi is reported as its first error.
    Reply(u64, ZkResult),
}

#[derive(Clone)]
struct Operation {
    request: ZkRequest,
    attempts: u64,
    sent: Option<RequestId>,
    timer: Timer,
}

#[derive(Clone)]
pub(crate) struct Curator {
    zookeeper: ZkClientLib,
    pub(crate) identity: Identity,
    retries_max: u64,
    retry_interval: SimDuration,
    operations: OrdMap<u64, Operation>,
    last_id: u64,
    session_timer: Timer,
    is_closing: bool,
}

/// Creates an empty persistent znode.
pub(crate) fn create_empty(path: &str) -> ZkRequest {
    ZkRequest::Create { path: path.into(), data: ZnodeData::default(), mode: ZnodeMode::PERSISTENT }
}

/// The ancestors of `path`, then the path itself.
pub(crate) fn lineage(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').skip(1).map(|(end, _)| &path[..end]).chain([path])
}

impl Curator {
    pub(crate) fn new(
        options: ZkOptions,
        retries_max: u64,
        retry_interval: SimDuration,
    ) -> Curator {
        Curator {
            zookeeper: ZkClientLib::new(ZkOptions { base_kind: LIBRARY, ..options }),
            identity: Identity::ANONYMOUS,
            retries_max,
            retry_interval,
            operations: OrdMap::new(),
            last_id: 0,
            session_timer: Timer::NONE,
            is_closing: false,
        }
    }

    /// Connects with a digest identity whose password is new in each process.
    pub(crate) fn start(&mut self, ctx: &mut Ctx<'_>) {
        self.identity = Identity::named(&format!("digest:{}:{}", ctx.me().0, ctx.starts()));
        self.zookeeper.set_credentials(Credentials::new(self.identity, Acl::OPEN));
        self.zookeeper.start(ctx);
    }

    /// Starts an operation and returns its ID.
    pub(crate) fn request(&mut self, request: ZkRequest, ctx: &mut Ctx<'_>) -> u64 {
        self.last_id += 1;
        let mut operation = Operation { request, attempts: 0, sent: None, timer: Timer::NONE };
        if self.zookeeper.is_connected() {
            operation.send(&mut self.zookeeper, ctx);
        } else {
            operation.timer = ctx.arm(CONNECTION_TIMEOUT, Tag::with(RETRY, self.last_id));
        }
        self.operations.insert(self.last_id, operation);
        self.last_id
    }

    /// Stops retrying. A request that has been sent may still take effect.
    pub(crate) fn cancel(&mut self, id: Option<u64>) {
        if let Some(id) = id {
            self.operations.remove(&id);
        }
    }

    pub(crate) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        self.zookeeper.on_connection(conn, event, ctx)
    }

    pub(crate) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind {
            RETRY => {
                if let Some(operation) = self.operations.get_mut(&tag.arg) {
                    operation.send(&mut self.zookeeper, ctx);
                }
            }
            // Curator assumes that the session has expired, without waiting for a server.
            SESSION_TIMEOUT => {
                self.is_closing = true;
                self.zookeeper.close(ctx);
            }
            _ => drop(self.zookeeper.on_timer(tag, ctx)),
        }
    }

    pub(crate) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<CuratorEvent> {
        loop {
            match self.zookeeper.poll()? {
                ZkEvent::SyncConnected | ZkEvent::Disconnected | ZkEvent::Expired
                    if self.is_closing => {}
                ZkEvent::SyncConnected => {
                    ctx.cancel(self.session_timer);
                    for waiting in
                        self.operations.values_mut().filter(|operation| operation.attempts == 0)
                    {
                        waiting.send(&mut self.zookeeper, ctx);
                    }
                    return Some(CuratorEvent::Connected);
                }
                ZkEvent::Disconnected => {
                    self.session_timer =
                        ctx.arm(self.zookeeper.session_timeout(), Tag::new(SESSION_TIMEOUT));
                    return Some(CuratorEvent::Disconnected);
                }
                ZkEvent::Expired | ZkEvent::Closed => {
                    ctx.cancel(self.session_timer);
                    self.is_closing = false;
                    self.zookeeper.start(ctx);
                    return Some(CuratorEvent::Disconnected);
                }
                ZkEvent::Watch { .. } => return Some(CuratorEvent::Watch),
                ZkEvent::Reply { id, result } => {
                    if let Some(reply) = self.on_reply(id, result, ctx) {
                        return Some(reply);
                    }
                }
            }
        }
    }

    fn on_reply(
        &mut self,
        sent: RequestId,
        mut result: ZkResult,
        ctx: &mut Ctx<'_>,
    ) -> Option<CuratorEvent> {
        let (&id, operation) =
            self.operations.iter_mut().find(|(_, operation)| operation.sent == Some(sent))?;
        if let Ok(ZkAnswer::Multi(parts)) = &result
            && let Some(failed) = parts.iter().find(|part| part.is_err())
        {
            result = failed.clone();
        }
        let is_transient = matches!(
            result,
            Err(ZkError::ConnectionLoss | ZkError::SessionExpired | ZkError::SessionMoved)
        );
        if is_transient && operation.attempts <= self.retries_max {
            operation.timer = ctx.arm(self.retry_interval, Tag::with(RETRY, id));
            return None;
        }
        self.operations.remove(&id);
        Some(CuratorEvent::Reply(id, result))
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind {
            RETRY => Some("Curator retry delay"),
            SESSION_TIMEOUT => Some("Curator session timeout"),
            _ => self.zookeeper.tag_name(tag),
        }
    }
}

impl Operation {
    fn send(&mut self, zookeeper: &mut ZkClientLib, ctx: &mut Ctx<'_>) {
        ctx.cancel(self.timer);
        self.attempts += 1;
        self.sent = Some(zookeeper.request(self.request.clone(), ctx));
    }
}
