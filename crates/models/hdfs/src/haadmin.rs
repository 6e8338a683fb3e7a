//! `hdfs haadmin`: graceful and manual failover, and explicit state transitions.
//!
//! Upstream: Hadoop `DFSHAAdmin.java`, `HAAdmin.java`, `FailoverController.java` (3.4.1). Not
//! modelled: `-getServiceState`, `-checkHealth`, and the prompt before a forced transition.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{ConnEvent, Input, Interface, Process, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{EventName, HistoryEvent};
use hadr_core::model::EventSpec;
use hadr_core::protocol::Outbox;
use hadr_core::rpc::hadoop_ipc::{CallId, CallOutcome, CallPolicy, Completion, IpcClient};
use hadr_elector::manual::{Effect, Input as Step, ManualFailover, Node};
use hadr_elector::{Fenced, Rules};

use super::api::ha_service::{HaRequest, HaResponse, HaService, RequestSource, ServiceState};
use super::api::zkfc_protocol::{ZkfcProtocol, ZkfcRequest};
use super::fencing::{Fencer, FencerSettings, Manual, key};
use super::keys;
use super::zkfc::node_info::HaTarget;

/// A `haadmin` command. Nodes are indices within the nameservice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HaAdminCommand {
    /// `-failover [-forcefence] [-forceactive] <from> <to>`.
    Failover {
        /// The source and target. If `None`, runs `-getAllServiceState` and uses the active and the
        /// first standby.
        between: Option<(usize, usize)>,
        /// `-forcefence`; only without automatic failover.
        force_fence: bool,
        /// `-forceactive`; only without automatic failover.
        force_active: bool,
    },
    /// `-transitionToActive [-forceactive] [-forcemanual] <node>`.
    TransitionToActive {
        /// If `None`, queries all nodes and picks the first standby if none is active, adding
        /// `-forceactive` if any node did not respond.
        node: Option<usize>,
        /// `-forceactive`: proceed even if another node is active or unreachable.
        force_active: bool,
        /// `-forcemanual`: proceed even if automatic failover is enabled.
        force_manual: bool,
    },
    /// `-transitionToStandby [-forcemanual] <node>`.
    TransitionToStandby {
        node: usize,
        /// `-forcemanual`: proceed even if automatic failover is enabled.
        force_manual: bool,
    },
    /// `-transitionToObserver [-forcemanual] <node>`.
    TransitionToObserver {
        node: usize,
        /// `-forcemanual`: proceed even if automatic failover is enabled.
        force_manual: bool,
    },
}

/// The operator's terminal.
pub struct HaAdminConsole;

impl Interface for HaAdminConsole {
    const NAME: &'static str = "HaAdminConsole";
    type Message = HaAdminCommand;

    fn kind(command: &HaAdminCommand) -> &'static str {
        match command {
            HaAdminCommand::Failover { .. } => "-failover",
            HaAdminCommand::TransitionToActive { .. } => "-transitionToActive",
            HaAdminCommand::TransitionToStandby { .. } => "-transitionToStandby",
            HaAdminCommand::TransitionToObserver { .. } => "-transitionToObserver",
        }
    }

    fn bytes(_command: &HaAdminCommand) -> u32 {
        0
    }
}

pub(super) const DONE: EventName = EventName::named("haadmin/done");

pub const EVENTS: &[EventSpec] =
    &[EventSpec { name: "haadmin/done", phrase: "command {0:failed|succeeded}", headline: true }];

const HA_CALLS: u32 = 0x100;
const ZKFC_CALLS: u32 = 0x110;
const FENCER: u32 = 0x120;
/// The tool's JVM is up.
const LAUNCHED: u32 = 1;

#[derive(Clone, Debug)]
pub struct HaAdminSettings {
    nodes: Vec<HaTarget>,
    automatic: bool,
    pub(super) fencer: Arc<FencerSettings>,
    /// `getProxy(conf, rpcTimeoutToNewActive)`, also used for `gracefulFailover`.
    promotion: CallPolicy,
    /// `getProxy(conf, rpcTimeoutForChecks)`.
    checks: CallPolicy,
    /// `isOtherTargetNodeActive`
    others: CallPolicy,
    /// `getProxy(conf, 0)`: explicit transitions have no timeout.
    no_timeout: CallPolicy,
    /// From the command line to the first call.
    jvm_start: SimDuration,
    rules: Rules,
}

impl HaAdminSettings {
    /// Reads a configuration scoped to the nameservice.
    ///
    /// # Errors
    /// The shell command outcomes are malformed.
    pub fn from_config(
        config: &Config,
        nodes: &[HaTarget],
        rules: Rules,
    ) -> Result<HaAdminSettings, String> {
        let generic = CallPolicy::generic(config);
        let proxy = |timeout: SimDuration| {
            generic.with_rpc_timeout(timeout).with_retries(generic.max_retries_on_timeouts, 1)
        };
        Ok(HaAdminSettings {
            nodes: nodes.to_vec(),
            automatic: config.get(keys::DFS_HA_AUTOMATIC_FAILOVER_ENABLED),
            fencer: Arc::new(FencerSettings::from_config(config, &rules)?),
            promotion: proxy(config.get(keys::HA_FAILOVER_CONTROLLER_NEW_ACTIVE_RPC_TIMEOUT_MS)),
            checks: proxy(config.get(keys::HA_FAILOVER_CONTROLLER_CLI_CHECK_RPC_TIMEOUT_MS)),
            others: proxy(SimDuration::from_secs(5)),
            no_timeout: proxy(SimDuration::ZERO),
            jvm_start: config.get(keys::HADR_HAADMIN_JVM_START),
            rules,
        })
    }
}

/// The `haadmin` process. Runs queued commands one at a time.
#[derive(Clone)]
pub struct HaAdmin {
    settings: Arc<HaAdminSettings>,
    ha: IpcClient<HaService>,
    zkfc: IpcClient<ZkfcProtocol>,
    fencer: Fencer,
    waiting: VecDeque<HaAdminCommand>,
    current: Option<CommandState>,
}

/// The state of the running command.
#[derive(Clone)]
enum CommandState {
    Launching(HaAdminCommand),
    /// A controller's `gracefulFailover`.
    Graceful(CallId),
    /// A manual failover. `call` is `None` while fencing.
    Manual {
        failover: ManualFailover,
        from: usize,
        to: usize,
        call: Option<(CallId, HaRequest)>,
    },
    /// `isOtherTargetNodeActive`, one node after another.
    CheckingOthers {
        node: usize,
        source: RequestSource,
        remaining: VecDeque<usize>,
        call: CallId,
    },
    /// `-getAllServiceState` before a failover.
    QueryingStates {
        command: HaAdminCommand,
        states: Vec<Option<ServiceState>>,
        call: CallId,
    },
    Transition(CallId),
}

impl HaAdmin {
    pub fn new(settings: Arc<HaAdminSettings>) -> HaAdmin {
        let fencer = Fencer::new(settings.fencer.clone(), RequestSource::User, FENCER);
        HaAdmin {
            settings,
            ha: IpcClient::new(HA_CALLS),
            zkfc: IpcClient::new(ZKFC_CALLS),
            fencer,
            waiting: VecDeque::new(),
            current: None,
        }
    }

    fn launch_next(&mut self, ctx: &mut Ctx<'_>) {
        while self.current.is_none()
            && let Some(command) = self.waiting.pop_front()
        {
            self.current = Some(CommandState::Launching(command));
            ctx.work(self.settings.jvm_start);
            ctx.arm(SimDuration::ZERO, Tag::new(LAUNCHED));
        }
    }

    fn begin(&mut self, command: HaAdminCommand, ctx: &mut Ctx<'_>) {
        let automatic = self.settings.automatic;
        match command {
            HaAdminCommand::Failover { between: None, .. }
            | HaAdminCommand::TransitionToActive { node: None, .. } => {
                self.query_states(command, Vec::new(), ctx);
            }
            HaAdminCommand::Failover { between: Some((_, to)), force_fence, force_active }
                if automatic =>
            {
                match self.settings.nodes[to].zkfc {
                    Some(zkfc) if !force_fence && !force_active => {
                        let to = key(zkfc, self.settings.promotion);
                        let call = self.zkfc.call(to, ZkfcRequest::GracefulFailover, ctx);
                        self.current = Some(CommandState::Graceful(call));
                    }
                    Some(_) | None => self.end(false, ctx), // the flags are not supported
                }
            }
            HaAdminCommand::Failover { between: Some((from, to)), .. } if from == to => {
                self.end(false, ctx);
            }
            HaAdminCommand::Failover { between: Some((from, to)), force_fence, force_active } => {
                let failover = ManualFailover::new(force_fence, force_active);
                self.current = Some(CommandState::Manual { failover, from, to, call: None });
                self.advance(Step::Start, ctx);
            }
            HaAdminCommand::TransitionToActive { force_manual: false, .. }
            | HaAdminCommand::TransitionToStandby { force_manual: false, .. }
            | HaAdminCommand::TransitionToObserver { force_manual: false, .. }
                if automatic =>
            {
                self.end(false, ctx);
            }
            HaAdminCommand::TransitionToActive { node: Some(node), force_active, force_manual } => {
                let nodes = 0..self.settings.nodes.len();
                let checks_others = self.settings.rules.asks_others && !force_active;
                let others = nodes.filter(|other| *other != node && checks_others);
                self.check_others(node, source(force_manual), others.collect(), ctx);
            }
            HaAdminCommand::TransitionToStandby { node, force_manual } => {
                let request = HaRequest::TransitionToStandby { source: source(force_manual) };
                self.transition(node, request, ctx);
            }
            HaAdminCommand::TransitionToObserver { node, force_manual } => {
                let request = HaRequest::TransitionToObserver { source: source(force_manual) };
                self.transition(node, request, ctx);
            }
        }
    }

    fn transition(&mut self, node: usize, request: HaRequest, ctx: &mut Ctx<'_>) {
        let to = key(self.settings.nodes[node].namenode, self.settings.no_timeout);
        self.current = Some(CommandState::Transition(self.ha.call(to, request, ctx)));
    }

    /// Runs `-getAllServiceState` on each node in turn, then picks the command's targets.
    fn query_states(
        &mut self,
        command: HaAdminCommand,
        states: Vec<Option<ServiceState>>,
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(node) = self.settings.nodes.get(states.len()) {
            let to = key(node.namenode, self.settings.checks);
            let call = self.ha.call(to, HaRequest::GetServiceStatus, ctx);
            self.current = Some(CommandState::QueryingStates { command, states, call });
            return;
        }
        let first = |state| states.iter().position(|known| *known == Some(state));
        let (active, standby) = (first(ServiceState::Active), first(ServiceState::Standby));
        match (command, active, standby) {
            (HaAdminCommand::Failover { force_fence, force_active, .. }, Some(_), Some(_)) => {
                let between = active.zip(standby);
                self.begin(HaAdminCommand::Failover { between, force_fence, force_active }, ctx);
            }
            (
                HaAdminCommand::TransitionToActive { force_active, force_manual, .. },
                None,
                Some(_),
            ) => {
                let (node, force_active) = (standby, force_active || states.contains(&None));
                let command =
                    HaAdminCommand::TransitionToActive { node, force_active, force_manual };
                self.begin(command, ctx);
            }
            (HaAdminCommand::TransitionToActive { .. }, Some(_), _) => self.end(true, ctx),
            (_, _, _) => self.end(false, ctx),
        }
    }

    /// `isOtherTargetNodeActive`; a node that does not answer may be active.
    fn check_others(
        &mut self,
        node: usize,
        source: RequestSource,
        mut remaining: VecDeque<usize>,
        ctx: &mut Ctx<'_>,
    ) {
        self.current = Some(match remaining.pop_front() {
            Some(other) => {
                let to = key(self.settings.nodes[other].namenode, self.settings.others);
                let call = self.ha.call(to, HaRequest::GetServiceStatus, ctx);
                CommandState::CheckingOthers { node, source, remaining, call }
            }
            None => {
                let to = key(self.settings.nodes[node].namenode, self.settings.no_timeout);
                let request = HaRequest::TransitionToActive { source };
                CommandState::Transition(self.ha.call(to, request, ctx))
            }
        });
    }

    fn advance(&mut self, step: Step, ctx: &mut Ctx<'_>) {
        let Some(CommandState::Manual { failover, from, to, call }) = &mut self.current else {
            return;
        };
        let nodes = |node| &self.settings.nodes[if node == Node::From { *from } else { *to }];
        let policy = self.settings.promotion;
        let source = RequestSource::User;
        let mut out = Outbox::default();
        failover.step(step, &mut out);
        for effect in out.effects {
            let (node, request) = match effect {
                Effect::GetStatus(node) => (node, HaRequest::GetServiceStatus),
                Effect::CheckHealth(node) => (node, HaRequest::MonitorHealth),
                Effect::Promote(node) => (node, HaRequest::TransitionToActive { source }),
                Effect::Fence { source, force } => {
                    let target = nodes(if source == Node::From { Node::To } else { Node::From });
                    let manual = Manual { target: Some(target), force };
                    *call = None;
                    return self.fencer.start(nodes(source), manual, &mut self.ha, ctx);
                }
                Effect::Ended(succeeded) => return self.end(succeeded, ctx),
            };
            let call_id = self.ha.call(key(nodes(node).namenode, policy), request, ctx);
            *call = Some((call_id, request));
        }
    }

    fn on_ha_response(&mut self, done: &Completion<HaService>, ctx: &mut Ctx<'_>) {
        let reply = match done.outcome {
            CallOutcome::Reply(response) => Some(response),
            CallOutcome::Remote(_) | CallOutcome::Failed(_) => None,
        };
        let status = match reply {
            Some(HaResponse::Status(status)) => Some((status.state, status.not_ready.is_none())),
            Some(HaResponse::Done) | None => None,
        };
        match self.current.take() {
            Some(CommandState::Manual { failover, from, to, call: Some((call, request)) })
                if call == done.call =>
            {
                let step = match request {
                    HaRequest::GetServiceStatus => Step::Status(status),
                    HaRequest::MonitorHealth => Step::Healthy(reply.is_some()),
                    HaRequest::TransitionToActive { .. }
                    | HaRequest::TransitionToObserver { .. }
                    | HaRequest::TransitionToStandby { .. } => Step::Promoted(reply.is_some()),
                };
                self.current = Some(CommandState::Manual { failover, from, to, call: None });
                self.advance(step, ctx);
            }
            Some(CommandState::CheckingOthers { node, source, remaining, call })
                if call == done.call =>
            {
                match status {
                    Some((ServiceState::Active, _)) | None => self.end(false, ctx),
                    Some(_) => self.check_others(node, source, remaining, ctx),
                }
            }
            Some(CommandState::QueryingStates { command, mut states, call })
                if call == done.call =>
            {
                states.push(status.map(|(state, _)| state));
                self.query_states(command, states, ctx);
            }
            Some(CommandState::Transition(call)) if call == done.call => {
                self.end(reply.is_some(), ctx)
            }
            other => self.current = other,
        }
    }

    fn on_zkfc_response(&mut self, done: &Completion<ZkfcProtocol>, ctx: &mut Ctx<'_>) {
        let succeeded = match done.outcome {
            CallOutcome::Reply(_) => true,
            CallOutcome::Remote(_) | CallOutcome::Failed(_) => false,
        };
        if let Some(CommandState::Graceful(call)) = self.current
            && call == done.call
        {
            self.end(succeeded, ctx);
        }
    }

    fn on_fenced(&mut self, fenced: Fenced, ctx: &mut Ctx<'_>) {
        self.advance(Step::Fenced(fenced), ctx);
    }

    fn end(&mut self, succeeded: bool, ctx: &mut Ctx<'_>) {
        self.current = None;
        ctx.record(HistoryEvent::Noted { name: DONE, fields: [succeeded.into(), 0, 0, 0] });
    }
}

const fn source(force_manual: bool) -> RequestSource {
    if force_manual { RequestSource::UserForced } else { RequestSource::User }
}

impl Process for HaAdmin {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Admin(slot) => self.waiting.push_back(ctx.take::<HaAdminConsole>(slot)),
            Input::Connection(conn, event) => {
                let taken = self.ha.on_connection(conn, event, ctx)
                    || self.zkfc.on_connection(conn, event, ctx)
                    || self.fencer.on_connection(conn, event, ctx);
                if let (false, ConnEvent::Message(slot)) = (taken, event) {
                    ctx.discard(slot); // arrived after its connection was closed
                }
            }
            Input::Timer(tag) if tag.kind == LAUNCHED => {
                if let Some(CommandState::Launching(command)) = self.current.take() {
                    self.begin(command, ctx);
                }
            }
            Input::Timer(tag) => {
                let _taken = self.ha.on_timer(tag, ctx)
                    || self.zkfc.on_timer(tag, ctx)
                    || self.fencer.on_timer(tag, ctx);
            }
            Input::Started | Input::Disk(..) | Input::Granted(_) | Input::Flow(..) => {}
        }
        self.launch_next(ctx);
        loop {
            if let Some(done) = self.ha.completed() {
                if !self.fencer.on_completed(&done, ctx) {
                    self.on_ha_response(&done, ctx);
                }
            } else if let Some(done) = self.zkfc.completed() {
                self.on_zkfc_response(&done, ctx);
            } else if let Some(fenced) = self.fencer.take_ended() {
                self.on_fenced(fenced, ctx);
            } else if self.current.is_none() && !self.waiting.is_empty() {
                self.launch_next(ctx);
            } else {
                return;
            }
        }
    }

    fn is_on_errand(&self) -> bool {
        self.current.is_some()
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        let ipc = self.ha.tag_name(tag).or_else(|| self.zkfc.tag_name(tag));
        ipc.or_else(|| self.fencer.tag_name(tag)).unwrap_or("haadmin timer")
    }
}
