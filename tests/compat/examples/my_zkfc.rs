//! 7. Your own failover controller in the place of the ZKFC, before real NameNodes.
//!
//! ```text
//!   each second:  whose is the lock? ──► what is my NameNode? ──► whatever is wrong is put right
//! ```
//!
//! Shows: libraries that come with hadr (Hadoop IPC, ZooKeeper's client) inside a process of one's
//! own, `[topology.replace]`, and a search for the faults that break it:
//! `cargo run --release --example my_zkfc -- fuzz examples/my_zkfc.toml --plant not-my-lock`.
//! Source: the reconcile loop of Kubernetes' controllers; a lock as `ActiveStandbyElector` has it.
#![expect(clippy::wildcard_enum_match_arm, reason = "an example shows what it is about")]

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
use hadr::systems::{Build, Difficulty, MarkSpec, Placed, PlantSpec, Registry, RoleSpec, System};

const NOT_MY_LOCK: &str = "not-my-lock";
const LOOK: u32 = 0;
const ZOOKEEPER: u32 = 0x100;
const CALLS: u32 = 0x200;
const PAUSE: SimDuration = SimDuration::from_secs(1);
const PATIENCE: SimDuration = SimDuration::from_secs(5);

const TAKES_OVER: MarkSpec = MarkSpec {
    name: "my-zkfc/takes-over",
    ends_phase: Some("detection"),
    meaning: "it holds the lock, and its NameNode is not active yet",
};

/// One thing at a time.
#[derive(Clone, Copy, PartialEq)]
enum Waits {
    Lock(RequestId),
    Change(RequestId),
    Status(CallId),
    /// The others are asked to step down, from this one on.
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
    mine: ConnectionKey,
    others: Vec<ConnectionKey>,
    path: String,
    zookeeper: ZkClientLib,
    namenodes: IpcClient<HaService>,
    lock: Lock,
    waits: Option<Waits>,
    /// Whether a lock that this session made counts as its own if nobody has told it so. The plant
    /// says no: an answer that was lost leaves a lock that nobody gives back.
    knows_its_lock: bool,
}

impl MyZkfc {
    fn look(&mut self, ctx: &mut Ctx<'_>) {
        if !self.zookeeper.is_alive() {
            self.zookeeper.start(ctx);
        }
        let question = ZkRequest::Exists { path: self.path.as_str().into(), watch: false };
        self.waits = Some(Waits::Lock(self.zookeeper.request(question, ctx)));
    }

    fn ask(&mut self, whom: ConnectionKey, what: HaRequest, ctx: &mut Ctx<'_>) -> CallId {
        self.namenodes.call(whom, what, ctx)
    }

    fn command(&mut self, what: HaRequest, ctx: &mut Ctx<'_>) {
        self.waits = Some(Waits::Command(self.ask(self.mine, what, ctx)));
    }

    fn change(&mut self, what: ZkRequest, ctx: &mut Ctx<'_>) {
        self.waits = Some(Waits::Change(self.zookeeper.request(what, ctx)));
    }

    fn rest(&mut self, ctx: &mut Ctx<'_>) {
        self.waits = None;
        ctx.arm(PAUSE, Tag::new(LOOK));
    }

    /// Where lock and NameNode disagree, one step is taken; the next look finds the next.
    fn reconcile(&mut self, state: Option<ServiceState>, ctx: &mut Ctx<'_>) {
        let source = RequestSource::Zkfc;
        let path = || self.path.as_str().into();
        match (self.lock, state) {
            (Lock::Mine, None) => {
                self.change(ZkRequest::Delete { path: path(), version: None }, ctx)
            }
            (Lock::Mine, Some(ServiceState::Standby)) => {
                ctx.mark(TAKES_OVER.mark());
                self.fence(0, ctx);
            }
            (Lock::Free, Some(ServiceState::Standby)) => {
                let (path, data, mode) = (path(), ZnodeData::default(), ZnodeMode::EPHEMERAL);
                self.change(ZkRequest::Create { path, data, mode }, ctx);
            }
            (Lock::Free | Lock::Taken, Some(ServiceState::Active)) => {
                self.command(HaRequest::TransitionToStandby { source }, ctx);
            }
            _ => self.rest(ctx),
        }
    }

    /// Who does not answer is fenced by the JournalNodes.
    fn fence(&mut self, nth: usize, ctx: &mut Ctx<'_>) {
        let source = RequestSource::Zkfc;
        match self.others.get(nth).copied() {
            Some(other) => {
                let call = self.ask(other, HaRequest::TransitionToStandby { source }, ctx);
                self.waits = Some(Waits::Fencing(call, nth));
            }
            None => self.command(HaRequest::TransitionToActive { source }, ctx),
        }
    }

    fn heard_of_zookeeper(&mut self, event: ZkEvent, ctx: &mut Ctx<'_>) {
        let ZkEvent::Reply { id, result } = event else { return };
        if self.waits == Some(Waits::Change(id)) {
            if result.is_ok() {
                self.lock = if self.lock == Lock::Free { Lock::Mine } else { Lock::Free };
            }
            return self.rest(ctx);
        }
        if self.waits != Some(Waits::Lock(id)) {
            return;
        }
        self.lock = match result {
            Ok(ZkAnswer::Stat(stat)) if stat.ephemeral_owner == self.zookeeper.session() => {
                if self.knows_its_lock || self.lock == Lock::Mine {
                    Lock::Mine
                } else {
                    Lock::Taken
                }
            }
            Err(ZkError::NoNode) => Lock::Free,
            Err(ZkError::ConnectionLoss) => self.lock, // the session may live on
            _ => Lock::Taken,
        };
        let call = self.ask(self.mine, HaRequest::GetServiceStatus, ctx);
        self.waits = Some(Waits::Status(call));
    }

    fn heard_of_namenode(&mut self, call: CallId, said: Option<HaResponse>, ctx: &mut Ctx<'_>) {
        match (self.waits, said) {
            (Some(Waits::Status(asked)), said) if asked == call => {
                let state = match said {
                    Some(HaResponse::Status(status)) => Some(status.state),
                    _ => None,
                };
                self.reconcile(state, ctx);
            }
            (Some(Waits::Fencing(asked, nth)), _) if asked == call => self.fence(nth + 1, ctx),
            (Some(Waits::Command(asked)), _) if asked == call => self.rest(ctx),
            _ => {}
        }
    }
}

impl Process for MyZkfc {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => self.look(ctx),
            Input::Connection(conn, event) => {
                let _ = self.zookeeper.on_connection(conn, event, ctx)
                    || self.namenodes.on_connection(conn, event, ctx);
            }
            Input::Timer(tag) if tag.kind == LOOK => self.look(ctx),
            Input::Timer(tag) => {
                let _ = self.zookeeper.on_timer(tag, ctx) || self.namenodes.on_timer(tag, ctx);
            }
            _ => {}
        }
        loop {
            if let Some(event) = self.zookeeper.poll() {
                self.heard_of_zookeeper(event, ctx);
            } else if let Some(done) = self.namenodes.completed() {
                let said = match done.outcome {
                    CallOutcome::Reply(said) => Some(said),
                    _ => None,
                };
                self.heard_of_namenode(done.call, said, ctx);
            } else {
                return;
            }
        }
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let of_libraries = self.zookeeper.tag_name(tag).or_else(|| self.namenodes.tag_name(tag));
        of_libraries.unwrap_or("pause between two looks")
    }
}

fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let policy = CallPolicy::generic(&placed.config).with_rpc_timeout(PATIENCE).with_retries(0, 0);
    let key = |namenode: &Placed| {
        let server = ServerAddress { process: namenode.process, port: HA_PORT };
        ConnectionKey { server, user: 0, policy }
    };
    let group = placed.group.as_deref();
    let namenodes = build.population.of_group("namenode", group);
    let (mine, others): (Vec<_>, Vec<_>) = namenodes.partition(|one| one.host == placed.host);
    let servers = build.population.of_role("zookeeper");
    Ok(Box::new(MyZkfc {
        mine: mine.first().map(|one| key(one)).ok_or("it stands beside no NameNode")?,
        others: others.into_iter().map(key).collect(),
        path: format!("/lock-of-{}", group.unwrap_or_default()),
        zookeeper: ZkClientLib::new(ZkOptions {
            servers: servers.map(|server| (server.process, CLIENT_PORT)).collect(),
            session_timeout: PATIENCE,
            silence_max: None,
            base_kind: ZOOKEEPER,
        }),
        namenodes: IpcClient::new(CALLS),
        lock: Lock::Taken,
        waits: None,
        knows_its_lock: !build.planted(NOT_MY_LOCK),
    }))
}

/// The system: one role, which a scenario puts in the place of `zkfc`.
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
        meaning: "a failover controller that puts right whatever it finds wrong, each second",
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
    plants: &[&[PlantSpec {
        name: NOT_MY_LOCK,
        entry: "",
        difficulty: Difficulty::F1,
        meaning: "a lock whose creation was not answered is taken for somebody else's",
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
