//! Hosts the Raft replicas of one server: executes their effects and handles RPCs to peers.
//!
//! All protocol decisions are in `hadr_raft`. Follows Kudu `consensus/log.cc`,
//! `consensus_meta.cc` and `consensus_peers.cc`.

use std::collections::VecDeque;
use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, DiskOutcome, Tag};
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::history::ResourceName;
use hadr_core::mutation;
use hadr_raft::{
    Ballot, Change, Config as Group, Effects, Entry, LeaderEpoch, OpId, Replica, Request, Response,
    RpcFailure, Rules, Server, Settings,
};

use super::consensus_api::{
    CONSENSUS_PORT, ConsensusService, Copied, Op, ServerRequest, ServerResponse,
};
use super::hosted_replica::{Caller, HostAction, HostedReplica};
use super::keys;
use crate::client_lib::wire::Tablet;
use crate::krpc::{Calls, Ended, Krpc, Packet};

pub(super) const FAILURE_DETECTOR: u32 = 0x20;
pub(super) const VOTE_TIMEOUT: u32 = 0x21;
pub(super) const PEER_HEARTBEAT: u32 = 0x22;
pub(super) const SAVED: u32 = 0x23;
pub(super) const FLUSHED: u32 = 0x24;
pub(super) const LOGGED: u32 = 0x25;
const CALLS: u32 = 0x26;

/// Operations that fit into `consensus_max_batch_size_bytes`.
const BATCH_MAX: usize = 3_000;
/// `tablet_copy_idle_timeout_sec`. A retry after this timeout joins the copy in progress.
const COPY_TIMEOUT: SimDuration = SimDuration::from_secs(600);

#[derive(Clone, Debug)]
pub(super) struct ConsensusOptions {
    pub(super) settings: Settings,
    rpc_timeout: SimDuration,
    pub(super) syncs_log: bool,
    pub(super) syncs_votes: bool,
    /// The history resource of each tablet's log.
    pub(super) resources: Vec<ResourceName>,
}

impl ConsensusOptions {
    pub(super) fn read(
        config: &Config,
        resources: Vec<ResourceName>,
    ) -> Result<ConsensusOptions, String> {
        let heartbeat = config.get(keys::RAFT_HEARTBEAT_INTERVAL);
        let periods = config.get(keys::LEADER_FAILURE_MAX_MISSED_HEARTBEAT_PERIODS);
        let invalid = || {
            format!(
                "invalid leader_failure_max_missed_heartbeat_periods {periods:?}; expected a \
                 number such as 3 or 2.5"
            )
        };
        let (whole, tenths) = periods.split_once('.').unwrap_or((&periods, "0"));
        let digit = |text: &str| text.parse::<u64>().map_err(|_| invalid());
        let tenths = 10 * digit(whole)? + digit(tenths.get(..1).unwrap_or("0"))?;
        Ok(ConsensusOptions {
            settings: Settings {
                heartbeat,
                silence_max: heartbeat.scaled(tenths, 10),
                backoff_max: config.get(keys::LEADER_FAILURE_EXP_BACKOFF_MAX_DELTA),
                asks_before: config.get(keys::RAFT_ENABLE_PRE_ELECTION),
                unavailable_max: config.get(keys::FOLLOWER_UNAVAILABLE_CONSIDERED_FAILED),
                batch_max: BATCH_MAX,
                rules: Rules::CORRECT,
            },
            rpc_timeout: config.get(keys::CONSENSUS_RPC_TIMEOUT),
            syncs_log: mutation!("kudu/always-fsync", config.get(keys::LOG_FORCE_FSYNC_ALL), true),
            syncs_votes: config.get(keys::CMETA_FORCE_FSYNC),
            resources,
        })
    }
}

/// A notification from a replica to the server that hosts it.
#[derive(Clone, Debug)]
pub(super) enum ReplicaEvent {
    Committed(Entry<Op>),
    /// The replica became leader.
    BecameLeader,
    /// The replica's state changed and must be reported to the masters.
    Changed,
}

/// An RPC awaiting its response.
#[derive(Clone, Copy, Debug)]
enum PendingCall {
    Update(Tablet, Server, LeaderEpoch),
    Vote(Tablet, Server, Ballot),
    Fetch(Tablet),
    Heartbeat(ProcessId),
    /// A master's configuration change, which is retried if there is no response.
    Change(Tablet),
    /// A command whose response is ignored, because its result appears in the next tablet report.
    Command,
}

/// The replicas of a server.
#[derive(Clone)]
pub(super) struct Consensus {
    pub(super) options: Arc<ConsensusOptions>,
    /// On a master: tablets whose leader did not respond to a configuration change.
    pub(super) failed_changes: Vec<Tablet>,
    calls: Calls<ConsensusService>,
    pending: OrdMap<u32, PendingCall>,
    pub(super) replicas: OrdMap<Tablet, HostedReplica>,
    /// Reusable buffer, empty between steps.
    effects: Effects<Op>,
    pub(super) events: VecDeque<(Tablet, ReplicaEvent)>,
    /// Completed heartbeats: whether each master is the leader, or `None` if the call failed.
    pub(super) heartbeat_results: VecDeque<(ProcessId, Option<bool>)>,
}

pub(super) const fn server(process: ProcessId) -> Server {
    Server(process.0)
}

impl Consensus {
    /// Starts all replicas stored on the volume.
    pub(super) fn start(options: Arc<ConsensusOptions>, ctx: &mut Ctx<'_>) -> Consensus {
        let mut consensus = Consensus {
            failed_changes: Vec::new(),
            options,
            calls: Calls::new(CALLS),
            pending: OrdMap::new(),
            replicas: OrdMap::new(),
            effects: Effects::new(),
            events: VecDeque::new(),
            heartbeat_results: VecDeque::new(),
        };
        for tablet in HostedReplica::stored(ctx) {
            consensus.start_replica(tablet, ctx);
        }
        HostedReplica::claim_tombstones(&consensus.options, ctx);
        consensus
    }

    /// Starts a replica from its persistent state.
    fn start_replica(&mut self, tablet: Tablet, ctx: &mut Ctx<'_>) {
        let (hosted, applied) = HostedReplica::load(tablet, &self.options, ctx);
        self.events
            .extend(applied.into_iter().map(|entry| (tablet, ReplicaEvent::Committed(entry))));
        self.replicas.insert(tablet, hosted);
        self.with_replica(tablet, None, ctx, |replica, now, out| replica.start(now, out));
    }

    /// `CreateTablet`: creates an empty replica unless one exists.
    pub(super) fn create(&mut self, tablet: Tablet, group: Group, ctx: &mut Ctx<'_>) {
        if !self.replicas.contains_key(&tablet) {
            HostedReplica::store_new(tablet, group, ctx);
            self.start_replica(tablet, ctx);
        }
    }

    /// Calls `action` on the tablet's replica and executes the resulting effects.
    pub(super) fn with_replica<T>(
        &mut self,
        tablet: Tablet,
        caller: Option<Caller>,
        ctx: &mut Ctx<'_>,
        action: impl FnOnce(&mut Replica<Op>, Monotonic, &mut Effects<Op>) -> T,
    ) -> Option<T> {
        let hosted = self.replicas.get_mut(&tablet)?;
        if ctx.is_sparse() {
            hosted.apply_omitted_heartbeats(ctx);
        }
        let result = action(&mut hosted.replica, ctx.now().monotonic, &mut self.effects);
        hosted.enqueue(self.effects.drain(..), caller, ctx);
        self.drain_effects(tablet, ctx);
        Some(result)
    }

    /// Executes queued effects until one has to wait for the disk.
    fn drain_effects(&mut self, tablet: Tablet, ctx: &mut Ctx<'_>) {
        while let Some(hosted) = self.replicas.get_mut(&tablet)
            && let Some(action) = hosted.execute_next(&self.options, ctx)
        {
            match action {
                HostAction::Nothing => {}
                HostAction::Send(to, request) => {
                    let pending = match &request {
                        Request::Update(update) => PendingCall::Update(tablet, to, update.reign),
                        Request::Vote(ballot, _) => PendingCall::Vote(tablet, to, *ballot),
                    };
                    let rpc = ServerRequest::Consensus(tablet, server(ctx.me()), request);
                    self.rpc(ProcessId(to.0), rpc, pending, ctx);
                }
                HostAction::Copy(to) => {
                    let rpc = ServerRequest::StartCopy(tablet, server(ctx.me()));
                    self.rpc(ProcessId(to.0), rpc, PendingCall::Command, ctx);
                }
                HostAction::Notify(event) => self.events.push_back((tablet, event)),
            }
        }
    }

    fn rpc(&mut self, to: ProcessId, rpc: ServerRequest, pending: PendingCall, ctx: &mut Ctx<'_>) {
        let timeout = match pending {
            PendingCall::Fetch(_) => COPY_TIMEOUT,
            PendingCall::Update(..)
            | PendingCall::Vote(..)
            | PendingCall::Change(_)
            | PendingCall::Command
            | PendingCall::Heartbeat(_) => self.options.rpc_timeout,
        };
        let call = self.calls.call((to, CONSENSUS_PORT), rpc, timeout, ctx);
        self.pending.insert(call, pending);
    }

    /// Sends a command from a master to a tablet server.
    pub(super) fn command(&mut self, to: Server, command: ServerRequest, ctx: &mut Ctx<'_>) {
        let pending = if let ServerRequest::Change(tablet, ..) = command {
            PendingCall::Change(tablet)
        } else {
            PendingCall::Command
        };
        self.rpc(ProcessId(to.0), command, pending, ctx);
    }

    /// Sends a tablet server's heartbeat to a master.
    pub(super) fn send_heartbeat(
        &mut self,
        master: ProcessId,
        (heartbeat, timeout): (ServerRequest, SimDuration),
        ctx: &mut Ctx<'_>,
    ) {
        let call = self.calls.call((master, CONSENSUS_PORT), heartbeat, timeout, ctx);
        self.pending.insert(call, PendingCall::Heartbeat(master));
    }

    /// Replicates an operation if the local replica is the leader.
    pub(super) fn write(&mut self, tablet: Tablet, op: Op, ctx: &mut Ctx<'_>) -> Option<OpId> {
        self.with_replica(tablet, None, ctx, |replica, now, out| replica.write(op, now, out))
            .flatten()
    }

    /// `ChangeConfig`
    pub(super) fn change(&mut self, tablet: Tablet, change: (Change, u64), ctx: &mut Ctx<'_>) {
        let _refused = self
            .with_replica(tablet, None, ctx, |replica, now, out| replica.change(change, now, out));
    }

    /// Handles a Raft request from a peer.
    pub(super) fn on_request(
        &mut self,
        caller: Caller,
        (tablet, from, request): (Tablet, Server, Request<Op>),
        ctx: &mut Ctx<'_>,
    ) {
        if let Some(hosted) = self.replicas.get_mut(&tablet) {
            hosted.checks.on_request(from, &request);
        }
        let known =
            self.with_replica(tablet, Some(caller), ctx, |replica, now, out| match request {
                Request::Update(update) => replica.on_update_request(from, update, now, out),
                Request::Vote(ballot, last) => {
                    replica.on_vote_request(from, (ballot, last), now, out);
                }
            });
        if known.is_none() {
            let response = if self.is_fetching(tablet) {
                ServerResponse::NotReady
            } else {
                ServerResponse::NoReplica
            };
            reply(caller, response, ctx);
        }
    }

    fn is_fetching(&self, tablet: Tablet) -> bool {
        self.pending
            .values()
            .any(|pending| matches!(pending, PendingCall::Fetch(it) if *it == tablet))
    }

    /// `DeleteTablet`: deletes the replica if its committed configuration is older than index
    /// `newer`.
    pub(super) fn delete(&mut self, tablet: Tablet, newer: u64, ctx: &mut Ctx<'_>) -> bool {
        let hosted = self.replicas.get(&tablet);
        let stale = hosted.filter(|replica| replica.replica.committed_config().index < newer);
        if let Some(hosted) = stale {
            hosted.delete(ctx);
            self.replicas.remove(&tablet);
            return true;
        }
        false
    }

    /// `StartTabletCopy`
    pub(super) fn fetch(&mut self, tablet: Tablet, from: Server, ctx: &mut Ctx<'_>) {
        if !self.replicas.contains_key(&tablet) && !self.is_fetching(tablet) {
            self.rpc(
                ProcessId(from.0),
                ServerRequest::Fetch(tablet),
                PendingCall::Fetch(tablet),
                ctx,
            );
        }
    }

    fn on_copied(&mut self, tablet: Tablet, copied: &Copied, ctx: &mut Ctx<'_>) {
        HostedReplica::store_copy(tablet, copied, ctx);
        self.start_replica(tablet, ctx);
    }

    fn ended(&mut self, pending: PendingCall, ended: Ended<ServerResponse>, ctx: &mut Ctx<'_>) {
        let silence = match ended {
            Ended::Answered(ServerResponse::NoReplica) => RpcFailure::NoReplica,
            Ended::Answered(_) => RpcFailure::NotReady,
            Ended::Broken(_) | Ended::TimedOut => RpcFailure::Unreachable,
        };
        if let PendingCall::Update(tablet, from, _) | PendingCall::Vote(tablet, from, _) = pending
            && let Ended::Answered(ServerResponse::Consensus(response)) = &ended
            && let Some(hosted) = self.replicas.get_mut(&tablet)
        {
            hosted.checks.on_response(from, response);
        }

        match (pending, ended) {
            (
                PendingCall::Update(tablet, from, _),
                Ended::Answered(ServerResponse::Consensus(answer)),
            ) => {
                self.with_replica(tablet, None, ctx, |replica, now, out| match answer {
                    Response::Updated(updated) => {
                        replica.on_update_response(from, updated, now, out)
                    }
                    Response::Vote(_) => {}
                });
                if ctx.is_sparse()
                    && let Some(hosted) = self.replicas.get(&tablet)
                {
                    hosted.omit_heartbeats(from, &self.options, ctx);
                }
            }
            (
                PendingCall::Vote(tablet, from, _),
                Ended::Answered(ServerResponse::Consensus(answer)),
            ) => {
                self.with_replica(tablet, None, ctx, |replica, now, out| match answer {
                    Response::Vote(vote) => replica.on_vote_response(from, vote, now, out),
                    Response::Updated(_) => {}
                });
            }
            (PendingCall::Update(tablet, to, reign), _) => {
                self.with_replica(tablet, None, ctx, |replica, now, _| {
                    replica.on_update_failed((to, reign), silence, now);
                });
            }
            (PendingCall::Vote(tablet, to, ballot), _) => {
                self.with_replica(tablet, None, ctx, |replica, now, out| {
                    replica.on_vote_request_failed(to, ballot, now, out);
                });
            }
            (PendingCall::Fetch(tablet), Ended::Answered(ServerResponse::Copied(copied))) => {
                self.on_copied(tablet, &copied, ctx);
            }
            (PendingCall::Heartbeat(master), Ended::Answered(ServerResponse::Heartbeat(leads))) => {
                self.heartbeat_results.push_back((master, Some(leads)));
            }
            (PendingCall::Heartbeat(master), _) => self.heartbeat_results.push_back((master, None)),
            (PendingCall::Change(_), Ended::Answered(_))
            | (PendingCall::Fetch(_) | PendingCall::Command, _) => {}
            (PendingCall::Change(tablet), _) => {
                self.failed_changes.push(tablet);
                ctx.end_steady_period(); // the next heartbeat triggers the retry
            }
        }
    }

    fn poll_calls(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((call, ended)) = self.calls.ended() {
            if let Some(pending) = self.pending.remove(&call) {
                self.ended(pending, ended, ctx);
            }
        }
    }

    /// Returns `false` if the connection is not one of this component's outgoing connections.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let is_own = self.calls.on_connection(conn, event, ctx);
        self.poll_calls(ctx);
        is_own
    }

    /// Returns `false` if the timer belongs to another component.
    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let low = u32::try_from(tag.arg & u64::from(u32::MAX)).expect("the value fits in u32");
        match tag.kind {
            FAILURE_DETECTOR => {
                let is_writing = self.replicas.get(&low).is_some_and(HostedReplica::is_writing);
                self.with_replica(low, None, ctx, |replica, now, out| match is_writing {
                    true => replica.record_leader_contact(now, out),
                    false => replica.on_election_timeout(now, out),
                });
            }
            VOTE_TIMEOUT => {
                self.with_replica(low, None, ctx, |replica, now, out| {
                    replica.on_vote_timeout(now, out)
                });
            }
            PEER_HEARTBEAT => {
                let to = Server(u32::try_from(tag.arg >> 32).expect("the high half fits in u32"));
                self.with_replica(low, None, ctx, |replica, now, out| {
                    replica.on_heartbeat_timer(to, now, out)
                });
            }
            _ if self.calls.on_timer(tag, ctx) => self.poll_calls(ctx),
            _ => return false,
        }
        true
    }

    /// Handles the completion of a disk write.
    pub(super) fn on_disk(&mut self, tag: Tag, outcome: DiskOutcome, ctx: &mut Ctx<'_>) {
        if outcome == DiskOutcome::Failed {
            // Kudu applies `CHECK_OK` to the status of a log write.
            return ctx.exit("could not write to the write-ahead log");
        }
        let tablet = Tablet::try_from(tag.arg).expect("the tag holds a tablet index");
        let Some(hosted) = self.replicas.get_mut(&tablet) else { return };
        match tag.kind {
            LOGGED => {
                if let Some(id) = hosted.logging.pop_front() {
                    hosted.checks.on_logged(id);
                    self.with_replica(tablet, None, ctx, |replica, now, out| {
                        replica.logged(id, now, out)
                    });
                }
            }
            _ => {
                hosted.checks.durability.on_synced();
                hosted.waits_for_disk = false;
                self.drain_effects(tablet, ctx);
            }
        }
    }

    pub(super) const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind {
            FAILURE_DETECTOR => Some("leader failure detector"),
            VOTE_TIMEOUT => Some("election time-out"),
            PEER_HEARTBEAT => Some("consensus heartbeat"),
            SAVED | FLUSHED | LOGGED => Some("write-ahead log"),
            _ => self.calls.tag_name(tag),
        }
    }
}

/// Responds to an RPC from another server.
pub(super) fn reply((conn, number): Caller, response: ServerResponse, ctx: &mut Ctx<'_>) {
    ctx.send::<Krpc<ConsensusService>>(conn, Packet::Reply(number, response));
}
