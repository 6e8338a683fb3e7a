//! Example 7: replace the ZKFC with a custom failover controller for the built-in NameNodes.
//!
//! ```text
//!   every second: read the lock owner ──► read the local NameNode's state ──► reconcile
//! ```
//!
//! Demonstrates hadr's Hadoop IPC and ZooKeeper client libraries in a custom process,
//! `[topology.replace]`, and fuzzing for an injected bug:
//! `cargo run --release --example my_zkfc -- fuzz examples/my_zkfc.toml --inject-bug not-my-lock`.
//!
//! The loop is modelled on Kubernetes controllers, and the lock on `ActiveStandbyElector`.
#![expect(clippy::wildcard_enum_match_arm, reason = "the example handles only relevant inputs")]

use std::process::ExitCode;

use hadr::clients::hadoop_ipc::{
    CallId, CallOutcome, CallPolicy, ConnectionKey, IpcClient, ServerAddress,
};
use hadr::clients::zookeeper::wire::{ZkAnswer, ZkError, ZkRequest, ZnodeData, ZnodeMode};
use hadr::clients::zookeeper::{RequestId, ZkClientLib, ZkEvent, ZkOptions};
use hadr::engine::{Ctx, Input, Process, SimDuration, Tag};
use hadr::systems::hdfs::api::ha_service::{
    HaRequest, HaResponse, HaService, RequestSource, ServiceState,
};
use hadr::systems::hdfs::api::namenode_protocol::HA_PORT;
use hadr::systems::zookeeper::api::CLIENT_PORT;
use hadr::systems::{
    BugSpec, Build, Difficulty, Placed, Registry, RoleSpec, System, TracepointSpec,
};

const NOT_MY_LOCK: &str = "not-my-lock";
const POLL: u32 = 0;
const ZOOKEEPER: u32 = 0x100;
const CALLS: u32 = 0x200;
const POLL_INTERVAL: SimDuration = SimDuration::from_secs(1);
const TIMEOUT: SimDuration = SimDuration::from_secs(5);

const TAKES_OVER: TracepointSpec = TracepointSpec {
    name: "my-zkfc/takes-over",
    ends_phase: Some("detection"),
    meaning: "the controller holds the lock, but its NameNode is not yet active",
};

/// The request in flight. The controller sends one at a time.
#[derive(Clone, Copy, PartialEq)]
enum Pending {
    Lock(RequestId),
    Change(RequestId),
    Status(CallId),
    /// A request to step down, sent to the NameNode at this index of `others`.
    Fencing(CallId, usize),
    Command(CallId),
}

#[derive(Clone, Copy, PartialEq)]
enum Lock {
    Free,
    Mine,
    Taken,
}

#[derive(Clone)]
struct MyZkfc {
    local: ConnectionKey,
    others: Vec<ConnectionKey>,
    path: String,
    zookeeper: ZkClientLib,
    namenodes: IpcClient<HaService>,
    lock: Lock,
    pending: Option<Pending>,
    /// Whether the controller recognizes its own lock after losing the response to `Create`. The
    /// injected bug disables this, so the lock is neither used nor released.
    recognises_own_lock: bool,
}

impl MyZkfc {
    fn poll_lock(&mut self, ctx: &mut Ctx<'_>) {
        if !self.zookeeper.is_alive() {
            self.zookeeper.start(ctx);
        }
        let request = ZkRequest::Exists { path: self.path.as_str().into(), watch: false };
        self.pending = Some(Pending::Lock(self.zookeeper.request(request, ctx)));
    }

    fn call(&mut self, target: ConnectionKey, request: HaRequest, ctx: &mut Ctx<'_>) -> CallId {
        self.namenodes.call(target, request, ctx)
    }

    fn command(&mut self, request: HaRequest, ctx: &mut Ctx<'_>) {
        self.pending = Some(Pending::Command(self.call(self.local, request, ctx)));
    }

    fn change(&mut self, request: ZkRequest, ctx: &mut Ctx<'_>) {
        self.pending = Some(Pending::Change(self.zookeeper.request(request, ctx)));
    }

    fn schedule_poll(&mut self, ctx: &mut Ctx<'_>) {
        self.pending = None;
        ctx.arm(POLL_INTERVAL, Tag::new(POLL));
    }

    /// Takes one step to bring the lock and the NameNode into agreement. The next poll continues.
    fn reconcile(&mut self, state: Option<ServiceState>, ctx: &mut Ctx<'_>) {
        let source = RequestSource::Zkfc;
        let path = || self.path.as_str().into();
        match (self.lock, state) {
            (Lock::Mine, None) => {
                self.change(ZkRequest::Delete { path: path(), version: None }, ctx)
            }
            (Lock::Mine, Some(ServiceState::Standby)) => {
                ctx.tracepoint(TAKES_OVER.tracepoint());
                self.fence(0, ctx);
            }
            (Lock::Free, Some(ServiceState::Standby)) => {
                let (path, data, mode) = (path(), ZnodeData::default(), ZnodeMode::EPHEMERAL);
                self.change(ZkRequest::Create { path, data, mode }, ctx);
            }
            (Lock::Free | Lock::Taken, Some(ServiceState::Active)) => {
                self.command(HaRequest::TransitionToStandby { source }, ctx);
            }
            _ => self.schedule_poll(ctx),
        }
    }

    /// Asks each other NameNode to step down, then promotes the local one. The JournalNodes fence
    /// any NameNode that does not respond.
    fn fence(&mut self, nth: usize, ctx: &mut Ctx<'_>) {
        let source = RequestSource::Zkfc;
        match self.others.get(nth).copied() {
            Some(other) => {
                let call = self.call(other, HaRequest::TransitionToStandby { source }, ctx);
                self.pending = Some(Pending::Fencing(call, nth));
            }
            None => self.command(HaRequest::TransitionToActive { source }, ctx),
        }
    }

    fn on_zookeeper_event(&mut self, event: ZkEvent, ctx: &mut Ctx<'_>) {
        let ZkEvent::Reply { id, result } = event else { return };
        if self.pending == Some(Pending::Change(id)) {
            if result.is_ok() {
                self.lock = if self.lock == Lock::Free { Lock::Mine } else { Lock::Free };
            }
            return self.schedule_poll(ctx);
        }
        if self.pending != Some(Pending::Lock(id)) {
            return;
        }
        self.lock = match result {
            Ok(ZkAnswer::Stat(stat)) if stat.ephemeral_owner == self.zookeeper.session() => {
                if self.recognises_own_lock || self.lock == Lock::Mine {
                    Lock::Mine
                } else {
                    Lock::Taken
                }
            }
            Err(ZkError::NoNode) => Lock::Free,
            Err(ZkError::ConnectionLoss) => self.lock, // the session may still be valid
            _ => Lock::Taken,
        };
        let call = self.call(self.local, HaRequest::GetServiceStatus, ctx);
        self.pending = Some(Pending::Status(call));
    }

    fn on_namenode_response(
        &mut self,
        call: CallId,
        response: Option<HaResponse>,
        ctx: &mut Ctx<'_>,
    ) {
        match (self.pending, response) {
            (Some(Pending::Status(expected)), response) if expected == call => {
                let state = match response {
                    Some(HaResponse::Status(status)) => Some(status.state),
                    _ => None,
                };
                self.reconcile(state, ctx);
            }
            (Some(Pending::Fencing(expected, nth)), _) if expected == call => {
                self.fence(nth + 1, ctx)
            }
            (Some(Pending::Command(expected)), _) if expected == call => self.schedule_poll(ctx),
            _ => {}
        }
    }
}

impl Process for MyZkfc {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.poll_lock(ctx),
            Input::Connection(conn, event) => {
                let _ = self.zookeeper.on_connection(conn, event, ctx)
                    || self.namenodes.on_connection(conn, event, ctx);
            }
            Input::Timer(tag) if tag.kind == POLL => self.poll_lock(ctx),
            Input::Timer(tag) => {
                let _ = self.zookeeper.on_timer(tag, ctx) || self.namenodes.on_timer(tag, ctx);
            }
            _ => {}
        }
        loop {
            if let Some(event) = self.zookeeper.poll() {
                self.on_zookeeper_event(event, ctx);
            } else if let Some(done) = self.namenodes.completed() {
                let response = match done.outcome {
                    CallOutcome::Reply(response) => Some(response),
                    _ => None,
                };
                self.on_namenode_response(done.call, response, ctx);
            } else {
                return;
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let library_name = self.zookeeper.tag_name(tag).or_else(|| self.namenodes.tag_name(tag));
        library_name.unwrap_or("poll interval")
    }
}

fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let policy = CallPolicy::generic(&placed.config).with_rpc_timeout(TIMEOUT).with_retries(0, 0);
    let key = |namenode: &Placed| {
        let server = ServerAddress { process: namenode.process, port: HA_PORT };
        ConnectionKey { server, user: 0, policy }
    };
    let group = placed.group.as_deref();
    let namenodes = build.population.of_group("namenode", group);
    let (local, others): (Vec<_>, Vec<_>) =
        namenodes.partition(|namenode| namenode.host == placed.host);
    let servers = build.population.of_role("zookeeper");
    Ok(Box::new(MyZkfc {
        local: local.first().map(|namenode| key(namenode)).ok_or("its host has no NameNode")?,
        others: others.into_iter().map(key).collect(),
        path: format!("/lock-of-{}", group.unwrap_or_default()),
        zookeeper: ZkClientLib::new(ZkOptions {
            servers: servers.map(|server| (server.process, CLIENT_PORT)).collect(),
            session_timeout: TIMEOUT,
            silence_max: None,
            base_kind: ZOOKEEPER,
        }),
        namenodes: IpcClient::new(CALLS),
        lock: Lock::Taken,
        pending: None,
        recognises_own_lock: !build.is_injected(NOT_MY_LOCK),
    }))
}

/// Registers one role, which a scenario can substitute for `zkfc`.
pub(crate) const MINE: System = System {
    name: "my-zkfc",
    model_version: 1,
    roles: &[&[RoleSpec {
        name: "my-zkfc",
        short: "ctl",
        beside: Some("namenode"),
        family: "hadoop",
        client: None,
        grouped: true,
        meaning: "failover controller; reconciles the lock and its NameNode's state every second",
        build,
    }]],
    interfaces: &[],
    sections: &[],
    services: &[],
    rests_on: &[],
    sizes: &[],
    marks: &[&[TAKES_OVER]],
    notes: &[],
    milestones: &[],
    waits: &[],
    selectors: &[],
    commands: &[],
    plants: &[&[BugSpec {
        name: NOT_MY_LOCK,
        entry: "",
        difficulty: Difficulty::F1,
        meaning: "the controller does not recognize its own lock if the create response is lost",
    }]],
    parts: &[],
    same_files: &[],
    command_ends: &[],
    inspected: &[],
    companions: |_| Vec::new(),
};

fn main() -> ExitCode {
    hadr::cli::run(Registry::builtin().with(MINE))
}
