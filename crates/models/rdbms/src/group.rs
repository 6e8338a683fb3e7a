//! Runs Group Replication in a server: peer connections, transaction ordering, joining and leaving.
//!
//! Follows MySQL 8.4 `group_replication_trans_before_commit`, `Applier_module`, `Autorejoin_thread`
//! and `leave_group_on_failure`. Not modelled: certification (there is one primary), flow control,
//! and recovery from a donor's binlog (the primary sends what a joiner lacks).

use std::collections::VecDeque;

use hadr_core::collections::OrdMap;
use hadr_core::engine::config::Config;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::{Conn, ConnEvent, Tag};
use hadr_core::engine::time::SimDuration;
use hadr_core::history::HistoryEvent;
use hadr_core::mutation;

use super::api::{Reply, SqlError, Transaction};
use super::commit::{Changes, PendingCommit};
use super::group_reboot::Reboot;
use super::keys;
use super::server::{BINLOG, FORCED, GROUP_JOIN, GROUP_TICK, Node};
use super::system::{EXPELLED, VIEW};
use super::xcom::{Envelope, Payload, XCOM_PORT, XCom};
use crate::action_checks::group::ActionChecks;
use crate::protocol::group::member::{GroupOptions, Member};
use crate::protocol::group::{Effect, Effects, Entry, MemberId, MemberInfo, Message, View};
use crate::protocol::store::Trx;

/// `detector_task`, `alive_task`
const TICK_PERIOD: SimDuration = SimDuration::from_secs(1);
/// Join retry interval during initial set-up, while the first member starts.
const SET_UP_RETRY: SimDuration = SimDuration::from_secs(1);
/// `VIEW_MODIFICATION_TIMEOUT`: how long a join waits for its view.
const JOIN_TIMEOUT: SimDuration = SimDuration::from_secs(60);
/// `AUTOREJOIN_TIMEOUT_INTERVAL`
const REJOIN_INTERVAL: SimDuration = SimDuration::from_secs(300);
/// Time from expulsion to the next join request, while the plugin restarts. Taken from a published
/// 8.4.9 log.
const PLUGIN_RESTART_TIME: SimDuration = SimDuration::from_secs(7);
/// From `group_replication_force_members` to its view. Measured with 8.4.2: 49, 56 and 69 s.
const FORCE_MEMBERS_TIME: SimDuration = SimDuration::from_secs(56);

#[derive(Clone, Debug)]
pub(super) struct GroupSettings {
    /// `group_replication_group_seeds`, in the order of their UUIDs.
    servers: Vec<ProcessId>,
    weight: u8,
    options: GroupOptions,
    rejoin_tries: u64,
    exit_action: ExitAction,
}

/// `group_replication_exit_state_action`
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ExitAction {
    ReadOnly,
    OfflineMode,
    AbortServer,
}

impl GroupSettings {
    /// Returns `None` if no group is configured.
    pub(super) fn read(config: &Config, servers: Vec<ProcessId>) -> Option<GroupSettings> {
        if config.get(keys::GROUP_NAME).is_empty() {
            return None;
        }
        Some(GroupSettings {
            servers,
            weight: u8::try_from(config.get(keys::MEMBER_WEIGHT)).unwrap_or(100),
            options: GroupOptions {
                expel_after: config.get(keys::MEMBER_EXPEL_TIMEOUT),
                majority_wait: config.get(keys::UNREACHABLE_MAJORITY_TIMEOUT),
            },
            rejoin_tries: config.get(keys::AUTOREJOIN_TRIES),
            exit_action: match config.get(keys::EXIT_STATE_ACTION).as_str() {
                "READ_ONLY" => ExitAction::ReadOnly,
                "ABORT_SERVER" => ExitAction::AbortServer,
                _ => ExitAction::OfflineMode,
            },
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Membership {
    /// In the group, or joining for the first time since the process started.
    Initial,
    /// Expelled; `tries` counts the rejoin attempts made.
    Expelled { tries: u64 },
    /// Out of rejoin attempts. In offline mode the server rejects clients.
    Failed { is_offline: bool },
}

#[derive(Clone, Debug)]
pub(super) struct Group {
    member: Member<Payload>,
    membership: Membership,
    /// Outbound connections by server index, and whether each is established.
    links: OrdMap<u32, (Conn, bool)>,
    inbound: Vec<Conn>,
    /// Local transactions awaiting a decision, in proposal order.
    ordered: VecDeque<PendingCommit>,
    checks: ActionChecks,
    /// From a start for which an operator has requested a reboot, until the first view.
    reboot: Option<Reboot>,
}

impl Node {
    fn settings(&self) -> &GroupSettings {
        self.options.group.as_ref().expect("group replication is enabled")
    }

    /// `group_replication_start_on_boot`. The first server bootstraps the group.
    pub(super) fn start_group(&mut self, ctx: &mut Ctx<'_>) {
        self.become_read_only(ctx);
        ctx.listen::<XCom>(XCOM_PORT);
        let settings = self.settings();
        let index = settings.servers.iter().position(|server| *server == ctx.me());
        let server =
            u32::try_from(index.expect("the server is a member")).expect("the index fits in u32");
        let name = MemberId { server, life: ctx.starts() << 8 };
        let info = MemberInfo { name, weight: settings.weight };
        let log = ctx.records::<Transaction>(BINLOG);
        let old = |transaction: &Transaction| {
            let Transaction { term, changes, .. } = transaction.clone();
            Entry::Transaction(MemberId::default(), Payload { term, changes })
        };
        let log = log.map_or(Vec::new(), |log| log.iter().map(old).collect());
        let checks = ActionChecks::new(log.len());
        let member = Member::new(info, log, settings.options, ctx.now().monotonic);
        self.group = Some(Group {
            member,
            membership: Membership::Initial,
            links: OrdMap::new(),
            inbound: Vec::new(),
            ordered: VecDeque::new(),
            checks,
            reboot: Reboot::load(ctx),
        });
        ctx.arm(TICK_PERIOD, Tag::new(GROUP_TICK));
        if server == 0 && ctx.starts() == 1 {
            self.bootstrap_group(ctx);
        } else {
            self.try_join(ctx);
            self.reboot_if_seed(server, (self.received(), self.term_received(ctx)), ctx);
        }
    }

    /// Notes that `server` is in no group and that its log ends at `last`. Bootstraps the group if
    /// that completes the conditions for a reboot from this server.
    fn reboot_if_seed(&mut self, server: u32, last: (u64, u64), ctx: &mut Ctx<'_>) {
        let members = self.settings().servers.len();
        let Some(Group { reboot: Some(reboot), member, .. }) = &mut self.group else { return };
        reboot.on_offline_member(server, last);
        if reboot.seed(members) == Some(member.name().server) {
            self.bootstrap_group(ctx);
        }
    }

    /// Forces a single-member view, trusting the operator that the other members are down.
    pub(super) fn force_members(&mut self, ctx: &mut Ctx<'_>) {
        if self.group.as_ref().is_some_and(|group| group.member.view().is_some()) {
            ctx.arm(FORCE_MEMBERS_TIME, Tag::new(FORCED));
        } else {
            self.bootstrap_group(ctx);
        }
    }

    pub(super) fn bootstrap_group(&mut self, ctx: &mut Ctx<'_>) {
        let Some(group) = &mut self.group else { return };
        group.membership = Membership::Initial; // also leaves `offline_mode`
        let number = group.member.view().map_or(self.term, |view| view.number.into()) + 1;
        group.checks.on_bootstrap();
        let effects = group.member.bootstrap(u32::try_from(number).expect("the index fits in u32"));
        self.apply_group_effects(effects, ctx);
    }

    /// Sends a join request to every connected peer. The primary responds with a view.
    pub(super) fn try_join(&mut self, ctx: &mut Ctx<'_>) {
        let tries_max = self.settings().rejoin_tries;
        let is_flushed = self.commits.is_flushed();
        let Some(group) = &mut self.group else { return };
        if group.member.view().is_some() {
            return;
        }
        let pause = match &mut group.membership {
            Membership::Initial if ctx.starts() == 1 => SET_UP_RETRY,
            // Upstream tries once; the retry stands for an operator restarting the plugin.
            Membership::Initial => JOIN_TIMEOUT,
            Membership::Expelled { .. } if !is_flushed => SET_UP_RETRY,
            Membership::Expelled { tries }
                if mutation!("rdbms/no-auto-rejoin", *tries < tries_max, false) =>
            {
                *tries += 1;
                if *tries < tries_max { REJOIN_INTERVAL } else { JOIN_TIMEOUT }
            }
            Membership::Expelled { .. } => return self.run_exit_action(ctx),
            Membership::Failed { .. } => return,
        };
        ctx.arm(pause, Tag::new(GROUP_JOIN));
        let others: Vec<u32> = group.links.keys().copied().collect();
        others.into_iter().for_each(|server| self.send_join(server, ctx));
    }

    fn send_join(&self, server: u32, ctx: &mut Ctx<'_>) {
        let Some(group) = &self.group else { return };
        let wants = !matches!(group.membership, Membership::Failed { .. });
        if wants && group.member.view().is_none() {
            self.send_to_member(MemberId { server, life: 0 }, group.member.join_request(), ctx);
        }
    }

    fn run_exit_action(&mut self, ctx: &mut Ctx<'_>) {
        let action = self.settings().exit_action;
        let is_offline = action == ExitAction::OfflineMode;
        if let Some(group) = &mut self.group {
            group.membership = Membership::Failed { is_offline };
        }
        if is_offline {
            let conns: Vec<Conn> = self.sessions.keys().copied().collect();
            for conn in conns {
                ctx.close(conn);
                self.end_session(conn, ctx);
            }
        } else if action == ExitAction::AbortServer {
            ctx.exit("could not rejoin the replication group");
        }
    }

    /// Whether the server rejects clients.
    pub(super) fn is_offline(&self) -> bool {
        let group = self.group.as_ref();
        group.is_some_and(|group| group.membership == Membership::Failed { is_offline: true })
    }

    fn send_to_member(&self, to: MemberId, message: Message<Payload>, ctx: &mut Ctx<'_>) {
        let Some(group) = &self.group else { return };
        if let Some((conn, true)) = group.links.get(&to.server) {
            let from = group.member.name();
            let last = (self.received(), self.term_received(ctx));
            ctx.send::<XCom>(*conn, Envelope { from, to, last, message });
        }
    }

    /// Reconnects to peers and runs the failure detector, once a second.
    pub(super) fn on_group_tick(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(TICK_PERIOD, Tag::new(GROUP_TICK));
        let servers = self.settings().servers.clone();
        let Some(group) = &mut self.group else { return };
        for (server, process) in (0..).zip(servers) {
            if process != ctx.me() {
                let dial = || (ctx.connect::<XCom>(process, XCOM_PORT), false);
                group.links.entry(server).or_insert_with(dial);
            }
        }
        let effects = group.member.tick(ctx.now().monotonic);
        self.apply_group_effects(effects, ctx);
    }

    /// Registers an inbound XCom connection. Returns whether `conn` connects group members.
    pub(super) fn claim_group_connection(&mut self, conn: Conn, event: ConnEvent) -> bool {
        let Some(group) = &mut self.group else { return false };
        if matches!(event, ConnEvent::Accepted { port: XCOM_PORT, .. }) {
            group.inbound.push(conn);
        }
        group.inbound.contains(&conn) || group.links.values().any(|(link, _)| *link == conn)
    }

    pub(super) fn on_member(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let Some(group) = &mut self.group else { return };
        match event {
            ConnEvent::Connected => {
                let mut links = group.links.iter_mut();
                if let Some((server, link)) = links.find(|(_, (link, _))| *link == conn) {
                    link.1 = true;
                    let server = *server;
                    self.send_join(server, ctx);
                }
            }
            ConnEvent::Message(slot) => {
                let Envelope { from, to, last, message } = ctx.take::<XCom>(slot);
                let is_join = matches!(message, Message::Join(..));
                if is_join {
                    self.reboot_if_seed(from.server, last, ctx);
                }
                let is_refused = is_join
                    && mutation!("rdbms/admit-errant-member", self.is_errant(last, ctx), false);
                let Some(group) = self.group.as_mut().filter(|_| !is_refused) else { return };
                if to.life == 0 || to == group.member.name() {
                    group.checks.on_message(from, &message);
                    let effects = group.member.on_message(from, message, ctx.now().monotonic);
                    self.apply_group_effects(effects, ctx);
                }
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                group.links.retain(|_, (link, _)| *link != conn);
                group.inbound.retain(|inbound| *inbound != conn);
            }
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
    }

    /// Whether a joiner has transactions that the group lacks (MY-011526).
    fn is_errant(&self, (position, term): (u64, u64), ctx: &Ctx<'_>) -> bool {
        let differs = || Node::log_after((position, term), ctx).1.is_some();
        self.received() < position || (position <= self.last && differs())
    }

    /// Whether the transaction awaits the group, in which case a client disconnect does not abort
    /// it.
    pub(super) fn is_ordering(&self, trx: Trx) -> bool {
        let mut ordered = self.group.iter().flat_map(|group| &group.ordered);
        ordered.any(|committing| committing.trx == trx)
    }

    /// Submits a commit to the group, which orders it before it is logged.
    pub(super) fn order(&mut self, committing: PendingCommit, changes: Changes, ctx: &mut Ctx<'_>) {
        let Some(group) = &mut self.group else { return };
        let mut effects = Effects::new();
        group.ordered.push_back(committing);
        if group.member.propose(Payload { term: self.term, changes }, &mut effects) {
            self.apply_group_effects(effects, ctx);
        } else {
            self.fail_ordered(ctx);
        }
    }

    fn fail_ordered(&mut self, ctx: &mut Ctx<'_>) {
        let ordered = self.group.iter_mut().flat_map(|group| std::mem::take(&mut group.ordered));
        for committing in ordered.collect::<Vec<_>>() {
            self.end(committing.trx, false);
            self.reply(committing.conn, Reply::Failed(SqlError::ReadOnly), ctx);
        }
    }

    fn apply_group_effects(&mut self, effects: Effects<Payload>, ctx: &mut Ctx<'_>) {
        if let Some(group) = &mut self.group {
            ctx.check(group.checks.on_effects(&effects));
        }
        for effect in effects {
            match effect {
                Effect::Send(to, message) => self.send_to_member(to, message, ctx),
                Effect::Deliver(Entry::Transaction(proposer, payload)) => {
                    let group = self.group.as_mut().expect("group replication is enabled");
                    let is_own = proposer == group.member.name();
                    let committing = is_own.then(|| group.ordered.pop_front()).flatten();
                    self.deliver(committing, payload, ctx);
                }
                Effect::Deliver(Entry::View(view)) => self.on_view(&view, ctx),
                Effect::Out => self.on_expelled(ctx),
            }
        }
    }

    fn deliver(
        &mut self,
        committing: Option<PendingCommit>,
        Payload { term, changes }: Payload,
        ctx: &mut Ctx<'_>,
    ) {
        if self.writable {
            self.log(committing, changes, ctx);
        } else {
            self.receive(Transaction { position: self.received() + 1, term, changes }, ctx);
        }
    }

    /// Installs a view, which occupies a log position (`View_change_log_event`).
    fn on_view(&mut self, view: &View, ctx: &mut Ctx<'_>) {
        let payload = Payload { term: view.since.into(), changes: Changes::from([]) };
        self.deliver(None, payload, ctx);
        let (settings, me) = (self.settings(), self.group.as_ref().map(|g| g.member.name()));
        if me.is_some_and(|me| view.has(me)) {
            let primary = settings.servers[view.primary.server as usize].0.into();
            let fields = [view.members.len() as u64, primary, 0, 0];
            ctx.record(HistoryEvent::Noted { name: VIEW.event_name(), fields });
            if self.group.as_mut().and_then(|group| group.reboot.take()).is_some() {
                Reboot::finish(ctx);
            }
        }
        if me == Some(view.primary) {
            self.promote(ctx);
        }
    }

    fn on_expelled(&mut self, ctx: &mut Ctx<'_>) {
        ctx.record(HistoryEvent::Noted { name: EXPELLED.event_name(), fields: [0; 4] });
        self.cancel_promotion();
        if self.writable {
            self.become_read_only(ctx);
        }
        self.fail_ordered(ctx);
        if let Some(group) = &mut self.group {
            group.member = group.member.clone().next_incarnation(ctx.now().monotonic);
            group.membership = Membership::Expelled { tries: 0 };
            group.checks.on_expelled();
            ctx.arm(PLUGIN_RESTART_TIME, Tag::new(GROUP_JOIN));
        }
    }
}
