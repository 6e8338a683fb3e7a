//! Runs Hadoop's `ActiveStandbyElector` on a ZooKeeper session of its own
//! (`ActiveStandbyElectorBasedElectorService`).

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::{Conn, ConnEvent, Ctx, SimDuration, Tag, Timer};
use hadr_core::protocol::Outbox;
use hadr_elector::election::SLEEP_AFTER_FAILURE_TO_CONNECT;
use hadr_elector::{
    Breadcrumb, Code, Contents, Effect, Election, Input, LockNode, NodeEvent, Rules, SessionEvent,
};
use hadr_zookeeper::api::{
    WatchKind, ZkAnswer, ZkError, ZkRequest, ZkResult, ZnodeData, ZnodeMode,
};
use hadr_zookeeper::client_lib::{RequestId, ZkClientLib, ZkEvent, ZkOptions};

use super::Callback;
use crate::curator::{create_empty, lineage};

const LIBRARY: u32 = 0x330;
const FIRST_EVENT: u32 = 0x340;
const SLEEP: u32 = 0x341;
const START_AGAIN: u32 = 0x342;

#[derive(Clone, Copy)]
enum RequestKind {
    CreateLock,
    WatchLock,
    Read,
    Write,
    Parent { depth: usize, attempt: u32 },
}

#[derive(Clone)]
pub(crate) struct Embedded {
    election: Election,
    zookeeper: ZkClientLib,
    parent: String,
    timeout: SimDuration,
    attempts_max: u32,
    failed_starts: u32,
    has_parent: bool,
    /// Whether the client is current. The events of a closed client are dropped.
    is_open: bool,
    first_event: Option<Timer>,
    requests: OrdMap<RequestId, RequestKind>,
    /// Operations that wait for the elector's lock.
    waiting: VecDeque<Input>,
    callbacks: VecDeque<Callback>,
}

fn join(ctx: &Ctx<'_>) -> Input {
    Input::Join(Contents(u64::from(ctx.me().0) + 1))
}

impl Embedded {
    pub(crate) fn new(
        options: ZkOptions,
        parent: String,
        attempts_max: u32,
        rules: Rules,
    ) -> Embedded {
        Embedded {
            election: Election::new(attempts_max, rules),
            timeout: options.session_timeout,
            zookeeper: ZkClientLib::new(ZkOptions { base_kind: LIBRARY, ..options }),
            parent,
            attempts_max,
            failed_starts: 0,
            has_parent: false,
            is_open: false,
            first_event: None,
            requests: OrdMap::new(),
            waiting: VecDeque::new(),
            callbacks: VecDeque::new(),
        }
    }

    pub(crate) fn rejoin(&mut self, ctx: &Ctx<'_>) {
        self.waiting.extend([Input::Quit { need_fence: false }, join(ctx)]);
    }

    /// Starts the elector or completes a callback.
    pub(crate) fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        let mut out = Outbox::default();
        self.election.step(input, &mut out);
        out.broken.into_iter().for_each(|name| ctx.invariant(name, false));
        out.effects.into_iter().for_each(|effect| self.execute(effect, ctx));
    }

    fn execute(&mut self, effect: Effect, ctx: &mut Ctx<'_>) {
        let lock = || format!("{}/ActiveStandbyElectorLock", self.parent).into();
        let crumb = || format!("{}/ActiveBreadCrumb", self.parent).into();
        let payload = |Contents(word)| ZnodeData { word, bytes: 16 };
        let create = |path, data, mode| ZkRequest::Create { path, data: payload(data), mode };
        let (kind, request) = match effect {
            Effect::CreateLock(data) => {
                (RequestKind::CreateLock, create(lock(), data, ZnodeMode::EPHEMERAL))
            }
            Effect::WatchLock => {
                (RequestKind::WatchLock, ZkRequest::Exists { path: lock(), watch: true })
            }
            Effect::ReadLock => {
                (RequestKind::Read, ZkRequest::GetData { path: lock(), watch: false })
            }
            Effect::ReadBreadcrumb => {
                (RequestKind::Read, ZkRequest::GetData { path: crumb(), watch: false })
            }
            Effect::CreateBreadcrumb(data) => {
                (RequestKind::Write, create(crumb(), data, ZnodeMode::PERSISTENT))
            }
            Effect::SetBreadcrumb { data, version } => (
                RequestKind::Write,
                ZkRequest::SetData { path: crumb(), data: payload(data), version: Some(version) },
            ),
            Effect::DeleteBreadcrumb { version } => {
                (RequestKind::Write, ZkRequest::Delete { path: crumb(), version: Some(version) })
            }
            Effect::Connect => {
                self.is_open = true;
                self.first_event = Some(ctx.arm(self.timeout, Tag::new(FIRST_EVENT)));
                return self.zookeeper.start(ctx);
            }
            Effect::Close => {
                self.is_open = false;
                self.requests.clear();
                self.waiting.retain(|input| matches!(input, Input::Join(_) | Input::Quit { .. }));
                return self.zookeeper.close(ctx);
            }
            Effect::Sleep(duration) => {
                ctx.arm(duration, Tag::new(SLEEP));
                return;
            }
            // Fencing is left to the state store.
            Effect::FenceOldActive(_) => return self.step(Input::Fenced(true), ctx),
            Effect::BecomeActive => return self.callbacks.push_back(Callback::BecomeActive),
            Effect::BecomeStandby => return self.callbacks.push_back(Callback::BecomeStandby),
            Effect::EnterNeutral => return self.callbacks.push_back(Callback::EnterNeutral),
            Effect::Fatal(reason) => {
                ctx.log_error(reason);
                return self.callbacks.push_back(Callback::Fatal);
            }
            Effect::Started(true) => return self.ensure_parent(0, 1, ctx),
            Effect::Started(false) if self.failed_starts < self.attempts_max => {
                self.failed_starts += 1;
                ctx.arm(SLEEP_AFTER_FAILURE_TO_CONNECT, Tag::new(START_AGAIN));
                return;
            }
            Effect::Started(false) => return self.callbacks.push_back(Callback::CannotStart),
            Effect::ActiveIs(_) | Effect::Returned => return,
        };
        self.requests.insert(self.zookeeper.request(request, ctx), kind);
    }

    fn ensure_parent(&mut self, depth: usize, attempt: u32, ctx: &mut Ctx<'_>) {
        let Some(path) = lineage(&self.parent).nth(depth) else {
            self.has_parent = true;
            return self.waiting.push_back(join(ctx));
        };
        let id = self.zookeeper.request(create_empty(path), ctx);
        self.requests.insert(id, RequestKind::Parent { depth, attempt });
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
            FIRST_EVENT => {
                self.first_event = None;
                self.step(Input::Connected(false), ctx);
            }
            SLEEP => self.step(Input::Slept, ctx),
            START_AGAIN => self.step(Input::Start, ctx),
            _ => drop(self.zookeeper.on_timer(tag, ctx)),
        }
    }

    /// Runs until the elector blocks or calls back.
    pub(crate) fn poll(&mut self, ctx: &mut Ctx<'_>) -> Option<Callback> {
        while self.callbacks.is_empty() {
            if let Some(event) = self.zookeeper.poll() {
                self.on_zookeeper(event, ctx);
            } else {
                let is_free = self.has_parent && !self.election.is_busy();
                let input = self.waiting.pop_front_if(|_| is_free)?;
                self.step(input, ctx);
            }
        }
        self.callbacks.pop_front()
    }

    fn on_zookeeper(&mut self, event: ZkEvent, ctx: &mut Ctx<'_>) {
        let input = match event {
            ZkEvent::Closed => return self.step(Input::Closed, ctx),
            ZkEvent::Reply { id, result } => return self.on_reply(id, result, ctx),
            ZkEvent::SyncConnected => Input::Session(SessionEvent::SyncConnected),
            ZkEvent::Disconnected => Input::Session(SessionEvent::Disconnected),
            ZkEvent::Expired => Input::Session(SessionEvent::Expired),
            ZkEvent::Watch { kind: WatchKind::Deleted, .. } => Input::Node(NodeEvent::Deleted),
            ZkEvent::Watch { .. } => Input::Node(NodeEvent::Changed),
        };
        self.waiting.extend(self.is_open.then_some(input));
        if let Some(timer) = self.first_event.take() {
            ctx.cancel(timer);
            self.step(Input::Connected(true), ctx);
        }
    }

    fn on_reply(&mut self, id: RequestId, result: ZkResult, ctx: &mut Ctx<'_>) {
        let Some(kind) = self.requests.remove(&id) else { return };
        let result = result.map_err(code);
        match kind {
            RequestKind::CreateLock => self.waiting.push_back(Input::LockCreated(result.map(drop))),
            RequestKind::WatchLock => {
                let session = self.zookeeper.session();
                self.waiting.push_back(Input::LockChecked(match result {
                    Ok(ZkAnswer::Stat(stat)) if stat.ephemeral_owner == session => {
                        Ok(LockNode::Mine)
                    }
                    other => other.map(|_| LockNode::Others),
                }));
            }
            RequestKind::Read => {
                let read = result.and_then(|answer| {
                    let ZkAnswer::Data(data, stat) = answer else { return Err(Code::Other) };
                    Ok(Breadcrumb { data: Contents(data.word), version: stat.version })
                });
                self.step(Input::Read(read), ctx);
            }
            RequestKind::Write => self.step(Input::Written(result.map(drop)), ctx),
            RequestKind::Parent { depth, attempt } => match result {
                Ok(_) | Err(Code::NodeExists) => self.ensure_parent(depth + 1, 1, ctx),
                Err(Code::ConnectionLoss) if attempt < self.attempts_max => {
                    self.ensure_parent(depth, attempt + 1, ctx)
                }
                Err(_) => self.callbacks.push_back(Callback::CannotStart),
            },
        }
    }

    pub(crate) fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind {
            FIRST_EVENT => Some("ZooKeeper connection wait"),
            SLEEP | START_AGAIN => Some("election rejoin delay"),
            _ => self.zookeeper.tag_name(tag),
        }
    }
}

fn code(error: ZkError) -> Code {
    const CODES: [(ZkError, Code); 5] = [
        (ZkError::ConnectionLoss, Code::ConnectionLoss),
        (ZkError::SessionExpired, Code::SessionExpired),
        (ZkError::NoNode, Code::NoNode),
        (ZkError::NodeExists, Code::NodeExists),
        (ZkError::BadVersion, Code::BadVersion),
    ];
    CODES.iter().find(|(known, _)| *known == error).map_or(Code::Other, |(_, code)| *code)
}
