//! A test harness for NameNodes, in the style of etcd/raft's interaction tests: a scripted operator
//! and a text trace.

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::network::net::LinkClasses;
use hadr_core::engine::process::{Input, Process, Tag};
use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::engine::world::{HostOptions, ProcessOptions, World};
use hadr_core::history::{ContentHash, EventName, HistoryEvent, ResourceName, Role};
use hadr_core::protocol::with_injected_bugs;
use hadr_core::rpc::hadoop_ipc::client::IpcClient;
use hadr_core::rpc::hadoop_ipc::{
    Attempt, CallId, CallOutcome, CallPolicy, ConnectionKey, RemoteException, ServerAddress,
};

use super::shared_journal::SharedJournal;
use super::{ImageSource, NameNode, NameNodeSetup, SHARED_JOURNAL_TAGS};
use crate::api::client_namenode::{ClientNamenode, ClientRequest, ClientResponse, FilePath};
use crate::api::ha_service::{HaRequest, HaResponse, HaService, ServiceState};
use crate::api::namenode_protocol::{CLIENT_PORT, HA_PORT, HTTP_PORT, SECONDARY_HTTP_PORT};
use crate::api::qjournal::JournalId;
use crate::journalnode::{JournalNode, JournalNodeSetup, JournalSetup};
use crate::keys::HADOOP_3_4;
use crate::nfs::{Filer, NfsJournal};
use crate::protocol::namenode::bugs::BUGS;
use crate::protocol::namenode::rules::Rules;
use crate::protocol::namenode::transition::RequestSource;
use crate::protocol::qjm::bugs as quorum_bugs;
use crate::quorum_journal::{QuorumJournal, QuorumJournalSetup};
use crate::secondary::{SecondaryNameNode, SecondarySetup};

const RESOURCE: ResourceName = ResourceName(0);
const NAMESPACE: u64 = 5;
const ANSWERED: EventName = EventName::named("stage/answered");

#[derive(Clone, Copy, Debug)]
pub(super) enum Command {
    ToActive,
    ToStandby,
    Health,
    Status,
    Mkdir(u64),
    Delete(u64),
    Stat(u64),
    /// Retries the given script line, as if its response had been lost.
    Retry(u64),
}

#[derive(Clone)]
struct Operator {
    script: Vec<(SimDuration, ProcessId, Command)>,
    ha: IpcClient<HaService>,
    client: IpcClient<ClientNamenode>,
    policy: Option<CallPolicy>,
    in_flight: OrdMap<(bool, CallId), u64>,
    /// Client call ids, by script line.
    calls: OrdMap<u64, CallId>,
}

/// Encodes an outcome: 0 ok, 1 negative result, 2 standby, 3 retriable, 4 other exception, 5 no
/// response, 10 and above an HA state.
fn code(outcome: &CallOutcome<u64>) -> u64 {
    match outcome {
        CallOutcome::Reply(code) => *code,
        CallOutcome::Remote(RemoteException::Standby | RemoteException::ObserverRetryOnActive) => 2,
        CallOutcome::Remote(RemoteException::Retriable) => 3,
        CallOutcome::Remote(RemoteException::AccessControl | RemoteException::Other(_)) => 4,
        CallOutcome::Failed(_) => 5,
    }
}

fn mapped<R>(outcome: CallOutcome<R>, read: impl Fn(R) -> u64) -> CallOutcome<u64> {
    match outcome {
        CallOutcome::Reply(reply) => CallOutcome::Reply(read(reply)),
        CallOutcome::Remote(exception) => CallOutcome::Remote(exception),
        CallOutcome::Failed(failure) => CallOutcome::Failed(failure),
    }
}

impl Operator {
    fn issue(&mut self, line: u64, ctx: &mut Ctx<'_>) {
        let (_, process, command) = self.script[usize::try_from(line).unwrap()];
        let policy = self.policy.unwrap();
        let key = |port| ConnectionKey { server: ServerAddress { process, port }, user: 0, policy };
        let source = RequestSource::Zkfc;
        let path = |name| FilePath { directory: 1, name };
        let ha = match command {
            Command::ToActive => Some(HaRequest::TransitionToActive { source }),
            Command::ToStandby => Some(HaRequest::TransitionToStandby { source }),
            Command::Health => Some(HaRequest::MonitorHealth),
            Command::Status => Some(HaRequest::GetServiceStatus),
            Command::Mkdir(_) | Command::Delete(_) | Command::Stat(_) | Command::Retry(_) => None,
        };
        let (first, command) = if let Command::Retry(first) = command {
            (first, self.script[usize::try_from(first).unwrap()].2)
        } else {
            (line, command)
        };
        let request = match command {
            Command::Mkdir(name) => {
                Some(ClientRequest::Mkdirs { path: path(name), content: ContentHash(name) })
            }
            Command::Delete(name) => Some(ClientRequest::Delete { path: path(name) }),
            Command::Stat(name) => Some(ClientRequest::GetFileInfo { path: path(name) }),
            Command::ToActive
            | Command::ToStandby
            | Command::Health
            | Command::Status
            | Command::Retry(_) => None,
        };
        if let Some(request) = ha {
            let call = self.ha.call(key(HA_PORT), request, ctx);
            self.in_flight.insert((true, call), line);
        }
        if let Some(request) = request {
            let call = self.calls.get(&first).copied().unwrap_or_else(|| self.client.next_call());
            self.client.repeat(key(CLIENT_PORT), (Attempt { call, retry: 0 }, None), request, ctx);
            self.calls.insert(line, call);
            self.in_flight.insert((false, call), line);
        }
    }

    fn drain_completed(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(done) = self.ha.completed() {
            let outcome = mapped(done.outcome, |response| match response {
                HaResponse::Done => 0,
                HaResponse::Status(status) => match status.state {
                    ServiceState::Active => 10,
                    ServiceState::Standby if status.not_ready.is_some() => 13,
                    ServiceState::Standby => 11,
                    ServiceState::Initializing | ServiceState::Observer => 12,
                },
            });
            self.record_outcome((true, done.call), &outcome, ctx);
        }
        while let Some(done) = self.client.completed() {
            let outcome = mapped(done.outcome, |response| match response {
                ClientResponse::Done(done) => u64::from(!done),
                ClientResponse::FileInfo(found) => u64::from(found.is_none()),
                ClientResponse::Listing { .. }
                | ClientResponse::Located(_)
                | ClientResponse::GenerationStamp(_)
                | ClientResponse::TokenExpiry(_)
                | ClientResponse::Difference(_)
                | ClientResponse::State(_)
                | ClientResponse::Locations(_) => 0,
            });
            self.record_outcome((false, done.call), &outcome, ctx);
        }
    }

    fn record_outcome(
        &mut self,
        call: (bool, CallId),
        outcome: &CallOutcome<u64>,
        ctx: &mut Ctx<'_>,
    ) {
        let line = self.in_flight.remove(&call).unwrap();
        let fields = [line, code(outcome), 0, 0];
        ctx.record(HistoryEvent::Noted { name: ANSWERED, fields });
    }
}

impl Process for Operator {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                for (line, (at, ..)) in (0_u64..).zip(&self.script) {
                    ctx.arm(*at, Tag::with(1, line));
                }
            }
            Input::Timer(tag) if tag.kind == 1 => self.issue(tag.arg, ctx),
            Input::Timer(tag) => {
                let _taken = self.ha.on_timer(tag, ctx) || self.client.on_timer(tag, ctx);
            }
            Input::Connection(conn, event) => {
                let _taken = self.ha.on_connection(conn, event, ctx)
                    || self.client.on_connection(conn, event, ctx);
            }
            Input::Disk(..) | Input::Granted(_) | Input::Flow(..) | Input::Admin(_) => {}
        }
        self.drain_completed(ctx);
    }
}

/// Two NameNodes and their shared edits storage, each on its own host.
pub(super) struct Harness {
    pub(super) world: World,
    pub(super) namenodes: [ProcessId; 2],
    /// The filer, or the JournalNodes.
    pub(super) journals: Vec<ProcessId>,
    operator: ProcessId,
    script: Vec<(SimDuration, ProcessId, Command)>,
    trace: Vec<String>,
    codes: OrdMap<u64, u64>,
}

pub(super) fn config() -> Config {
    Config::defaults(HADOOP_3_4).with("dfs.ha.automatic-failover.enabled", "true")
}

pub(super) fn at(secs: u64) -> SimTime {
    SimTime::from_nanos(secs * 1_000_000_000)
}

impl Harness {
    pub(super) fn with_filer(config: &Config) -> Harness {
        Harness::with_filer_and_bug("", config)
    }

    pub(super) fn with_filer_and_bug(bug: &str, config: &Config) -> Harness {
        let mut harness = Harness::with_hosts(&["filer"]);
        let filer = harness.journals[0];
        harness.world.install(filer, Box::new(Filer::new(RESOURCE)));
        harness.install(config, bug, |_| NfsJournal::new(filer));
        harness
    }

    pub(super) fn with_quorum(config: &Config) -> Harness {
        Harness::with_quorum_and_bug("", config)
    }

    pub(super) fn with_quorum_and_bug(bug: &str, config: &Config) -> Harness {
        let qjm_rules =
            with_injected_bugs(quorum_bugs::Rules::CORRECT, &quorum_bugs::BUGS, |name| name == bug);
        let mut harness = Harness::with_hosts(&["jn1", "jn2", "jn3"]);
        let all = harness.journals.clone();
        for node in &all {
            let journal = JournalSetup {
                id: JournalId(0),
                resource: RESOURCE,
                formatted_for: Some(NAMESPACE),
                peers: all.iter().copied().filter(|peer| peer != node).collect(),
            };
            let (config, journals) = (config.clone(), vec![journal]);
            let setup = JournalNodeSetup { config, journals, rules: qjm_rules.journals };
            harness.world.install(*node, Box::new(JournalNode::new(setup)));
        }
        harness.install(config, bug, |config| {
            let setup = QuorumJournalSetup {
                config: config.clone(),
                journal: JournalId(0),
                resource: RESOURCE,
                namespace: NAMESPACE,
                journal_nodes: all.clone(),
                rules: qjm_rules,
            };
            QuorumJournal::new(setup, SHARED_JOURNAL_TAGS)
        });
        harness
    }

    /// A non-HA NameNode, with a Secondary NameNode as `namenodes[1]`.
    pub(super) fn with_secondary(config: &Config) -> Harness {
        let mut harness = Harness::with_hosts(&[]);
        let [namenode, secondary] = harness.namenodes;
        let setup = NameNodeSetup {
            config: config.clone(),
            resource: RESOURCE,
            peers: Vec::new(),
            base_inodes: 1_000,
            blocks: None,
            local_edits_dirs: vec![false; 2],
            sources: vec![ImageSource { process: secondary, port: SECONDARY_HTTP_PORT }],
            rules: Rules::CORRECT,
        };
        let non_ha = NameNode::<NfsJournal>::new(setup, None);
        harness.world.install(namenode, Box::new(non_ha));
        let (config, resource) = (config.clone(), RESOURCE);
        let setup = SecondarySetup { config, resource, namenode };
        harness.world.install(secondary, Box::new(SecondaryNameNode::new(setup)));
        harness
    }

    fn with_hosts(journals: &[&str]) -> Harness {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let mut reserve = |name: &str| {
            let host = world.add_host(&format!("{name}-host"), rack, HostOptions::default());
            world.reserve(name, host, ProcessOptions::default())
        };
        let journals = journals.iter().map(|name| reserve(name)).collect();
        let namenodes = ["nn1", "nn2"].map(&mut reserve);
        let operator = reserve("operator");
        let (script, trace, codes) = (Vec::new(), Vec::new(), OrdMap::new());
        Harness { world, namenodes, journals, operator, script, trace, codes }
    }

    fn install<S>(&mut self, config: &Config, bug: &str, shared: impl Fn(&Config) -> S)
    where
        S: SharedJournal + Clone + Send + 'static,
    {
        let rules = with_injected_bugs(Rules::CORRECT, &BUGS, |name| name == bug);
        let [first, second] = self.namenodes;
        for (namenode, peer) in [(first, second), (second, first)] {
            let setup = NameNodeSetup {
                config: config.clone(),
                resource: RESOURCE,
                peers: vec![peer],
                base_inodes: 1_000,
                blocks: None,
                local_edits_dirs: vec![false],
                sources: vec![ImageSource { process: peer, port: HTTP_PORT }],
                rules,
            };
            let blueprint = NameNode::new(setup, Some(shared(config)));
            self.world.install(namenode, Box::new(blueprint));
        }
    }

    /// Schedules a command for NameNode `to` at `millis`. Returns its script line.
    pub(super) fn command(&mut self, millis: u64, to: usize, command: Command) -> u64 {
        let delay = SimDuration::from_millis(millis);
        self.script.push((delay, self.namenodes[to], command));
        self.script.len() as u64 - 1
    }

    /// Installs the operator. Call once the script is complete.
    pub(super) fn ready(&mut self) {
        let operator = Operator {
            script: self.script.clone(),
            ha: IpcClient::new(10),
            client: IpcClient::new(20),
            policy: Some(CallPolicy::generic(&Config::defaults(HADOOP_3_4)).with_retries(0, 0)),
            in_flight: OrdMap::new(),
            calls: OrdMap::new(),
        };
        self.world.install(self.operator, Box::new(operator));
    }

    /// Runs until `secs` and appends history events to the trace.
    pub(super) fn advance(&mut self, secs: u64) {
        self.world.advance(at(secs));
        let stamped: Vec<_> = self.world.drain_history().collect();
        for stamped in stamped {
            let process = self.world.process_name(stamped.by).to_string();
            let millis = stamped.at.as_nanos() / 1_000_000;
            let line = match HistoryEvent::read(&stamped.note) {
                Some(HistoryEvent::RoleClaimed { role, term, .. }) => {
                    format!("{millis} {process} is {} in {}", role.name(), term.0)
                }
                Some(HistoryEvent::RoleLost { role, .. }) => {
                    format!("{millis} {process} is no longer {}", role.name())
                }
                Some(HistoryEvent::Acknowledged { term, position, .. }) => {
                    format!("{millis} {process} acknowledged {} in {}", position.0, term.0)
                }
                Some(HistoryEvent::Applied { position, .. }) => {
                    format!("{millis} {process} applied {}", position.0)
                }
                Some(HistoryEvent::CopyShipped { position, .. }) => {
                    format!("{millis} {process} shipped an image of {}", position.0)
                }
                Some(HistoryEvent::CopyPromoted { position, .. }) => {
                    format!("{millis} {process} serves from an image of {}", position.0)
                }
                Some(HistoryEvent::Noted { name: ANSWERED, fields: [line, code, ..] }) => {
                    self.codes.insert(line, code);
                    format!("{millis} operator got {code} for {line}")
                }
                Some(_) | None => continue,
            };
            self.trace.push(line);
        }
    }

    /// The outcome code of a script line, or `None` if it is pending.
    pub(super) fn outcome(&self, line: u64) -> Option<u64> {
        self.codes.get(&line).copied()
    }

    /// Timestamps, in ms, of the trace lines that contain `text`.
    pub(super) fn timestamps(&self, text: &str) -> Vec<u64> {
        let lines = self.trace.iter().filter(|line| line.contains(text));
        lines.map(|line| line.split(' ').next().unwrap().parse().unwrap()).collect()
    }

    pub(super) fn trace(&self) -> String {
        self.trace.join("\n")
    }

    /// The number of times `role` was claimed.
    pub(super) fn claims(&self, role: Role) -> usize {
        self.timestamps(&format!("is {} in", role.name())).len()
    }
}
