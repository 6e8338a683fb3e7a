//! Group: a server that belongs to a replication group.
//!
//! Here: connections between members, what is ordered and for whom, joining and leaving.
//! Never here: what a majority decides (`protocols::rdbms::group`).
//! Modelled on: MySQL 8.4 `group_replication_trans_before_commit`, `Applier_module`,
//! `Autorejoin_thread`, `leave_group_on_failure`.
//! Left out: certification (one primary), recovery from a donor's binlog (the primary sends what a
//! joiner lacks), flow control.

use std::collections::VecDeque;

use super::api::{Reply, SqlError, Transaction};
use super::commit::{Changes, Committing};
use super::keys;
use super::server::{ASK, BINLOG, FORCED, LOOK, Node};
use super::system::{EXPELLED, VIEW};
use super::xcom::{Envelope, Payload, XCOM_PORT, XCom};
use crate::collections::OrdMap;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, Tag};
use crate::engine::time::SimDuration;
use crate::history::Fact;
use crate::mutation;
use crate::protocols::rdbms::group::member::{GroupOptions, Member};
use crate::protocols::rdbms::group::{Effect, Effects, Entry, Message, Name, Seat, View};
use crate::protocols::rdbms::store::Trx;

/// `detector_task`, `alive_task`
const LOOK_PERIOD: SimDuration = SimDuration::from_secs(1);
/// Who sets a group up waits until its first member runs.
const SET_UP_RETRY: SimDuration = SimDuration::from_secs(1);
/// `VIEW_MODIFICATION_TIMEOUT`: how long a join waits for its view.
const JOIN_MAX: SimDuration = SimDuration::from_secs(60);
/// `AUTOREJOIN_TIMEOUT_INTERVAL`
const REJOIN_PAUSE: SimDuration = SimDuration::from_secs(300);
/// From an expulsion to the next request to belong: all of the plug-in ends and starts. Published
/// log of 8.4.9.
const RESTART_WORK: SimDuration = SimDuration::from_secs(7);
/// From `group_replication_force_members` to its view. Measured with 8.4.2: 49, 56 and 69 s.
const FORCING: SimDuration = SimDuration::from_secs(56);

/// What a member is made with.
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
    /// Reads a configuration. None: there is no group.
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

/// Whether it belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Belongs {
    /// It does, or asks to for the first time in this life of the process.
    AtFirst,
    /// It was thrown out, and has so many tries left.
    Expelled { tries: u64 },
    /// It has given up; in offline mode it serves nobody.
    Never { is_offline: bool },
}

/// The group as a server sees it.
#[derive(Clone, Debug)]
pub(super) struct Group {
    member: Member<Payload>,
    belongs: Belongs,
    /// Its connections to the others, by their place, once they are made.
    links: OrdMap<u32, (Conn, bool)>,
    /// Connections that others made.
    heard: Vec<Conn>,
    /// Its own transactions that wait for the group, in the order of their proposal.
    ordered: VecDeque<Committing>,
}

impl Node {
    fn settings(&self) -> &GroupSettings {
        self.options.group.as_ref().expect("it belongs to a group")
    }

    /// `group_replication_start_on_boot`; the first server founds the group.
    pub(super) fn start_group(&mut self, ctx: &mut Ctx<'_>) {
        self.becomes_read_only(ctx);
        ctx.listen::<XCom>(XCOM_PORT);
        let settings = self.settings();
        let place = settings.servers.iter().position(|server| *server == ctx.me());
        let server = u32::try_from(place.expect("it is one of them")).expect("they are few");
        let name = Name { server, life: ctx.starts() << 8 };
        let seat = Seat { name, weight: settings.weight };
        let log = ctx.records::<Transaction>(BINLOG);
        let old = |transaction: &Transaction| {
            let Transaction { term, changes, .. } = transaction.clone();
            Entry::Transaction(Name::default(), Payload { term, changes })
        };
        let log = log.map_or(Vec::new(), |log| log.iter().map(old).collect());
        let member = Member::new(seat, log, settings.options, ctx.now().monotonic);
        self.group = Some(Group {
            member,
            belongs: Belongs::AtFirst,
            links: OrdMap::new(),
            heard: Vec::new(),
            ordered: VecDeque::new(),
        });
        ctx.arm(LOOK_PERIOD, Tag::new(LOOK));
        if server == 0 && ctx.starts() == 1 {
            self.found_group(ctx);
        } else {
            self.ask_to_join(ctx);
        }
    }

    /// An operator knows that the others are dead, or believes it.
    pub(super) fn force_members(&mut self, ctx: &mut Ctx<'_>) {
        if self.group.as_ref().is_some_and(|group| group.member.view().is_some()) {
            ctx.arm(FORCING, Tag::new(FORCED));
        } else {
            self.found_group(ctx);
        }
    }

    /// A view with nobody else.
    pub(super) fn found_group(&mut self, ctx: &mut Ctx<'_>) {
        let Some(group) = &mut self.group else { return };
        group.belongs = Belongs::AtFirst; // and takes it out of `offline_mode`
        let number = group.member.view().map_or(self.term, |view| view.number.into()) + 1;
        let effects = group.member.found(u32::try_from(number).expect("views are few"));
        self.carry_out(effects, ctx);
    }

    /// Asks everybody whom it reaches; the primary answers with a view.
    pub(super) fn ask_to_join(&mut self, ctx: &mut Ctx<'_>) {
        let tries_max = self.settings().rejoin_tries;
        let rests = self.commits.rest();
        let Some(group) = &mut self.group else { return };
        if group.member.view().is_some() {
            return;
        }
        let pause = match &mut group.belongs {
            Belongs::AtFirst if ctx.starts() == 1 => SET_UP_RETRY,
            // Upstream asks once, and then somebody starts the plug-in again.
            Belongs::AtFirst => JOIN_MAX,
            Belongs::Expelled { .. } if !rests => SET_UP_RETRY,
            Belongs::Expelled { tries }
                if mutation!("rdbms/no-auto-rejoin", *tries < tries_max, false) =>
            {
                *tries += 1;
                if *tries < tries_max { REJOIN_PAUSE } else { JOIN_MAX }
            }
            Belongs::Expelled { .. } => return self.gives_up(ctx),
            Belongs::Never { .. } => return,
        };
        ctx.arm(pause, Tag::new(ASK));
        let others: Vec<u32> = group.links.keys().copied().collect();
        others.into_iter().for_each(|server| self.ask(server, ctx));
    }

    fn ask(&self, server: u32, ctx: &mut Ctx<'_>) {
        let Some(group) = &self.group else { return };
        let wants = !matches!(group.belongs, Belongs::Never { .. });
        if wants && group.member.view().is_none() {
            self.say(Name { server, life: 0 }, group.member.asks(), ctx);
        }
    }

    fn gives_up(&mut self, ctx: &mut Ctx<'_>) {
        let action = self.settings().exit_action;
        let is_offline = action == ExitAction::OfflineMode;
        if let Some(group) = &mut self.group {
            group.belongs = Belongs::Never { is_offline };
        }
        if is_offline {
            let conns: Vec<Conn> = self.sessions.keys().copied().collect();
            for conn in conns {
                ctx.close(conn);
                self.ends_session(conn, ctx);
            }
        } else if action == ExitAction::AbortServer {
            ctx.exit("could not rejoin the replication group");
        }
    }

    /// Whether it turns clients away.
    pub(super) fn is_offline(&self) -> bool {
        let group = self.group.as_ref();
        group.is_some_and(|group| group.belongs == Belongs::Never { is_offline: true })
    }

    fn say(&self, to: Name, message: Message<Payload>, ctx: &mut Ctx<'_>) {
        let Some(group) = &self.group else { return };
        if let Some((conn, true)) = group.links.get(&to.server) {
            let from = group.member.name();
            let last = (self.received(), self.term_received(ctx));
            ctx.send::<XCom>(*conn, Envelope { from, to, last, message });
        }
    }

    /// Once a second.
    pub(super) fn look_around(&mut self, ctx: &mut Ctx<'_>) {
        ctx.arm(LOOK_PERIOD, Tag::new(LOOK));
        let servers = self.settings().servers.clone();
        let Some(group) = &mut self.group else { return };
        for (server, process) in (0..).zip(servers) {
            if process != ctx.me() {
                let dial = || (ctx.connect::<XCom>(process, XCOM_PORT), false);
                group.links.entry(server).or_insert_with(dial);
            }
        }
        let effects = group.member.look(ctx.now().monotonic);
        self.carry_out(effects, ctx);
    }

    /// Whether a connection is one between members.
    pub(super) fn is_of_group(&mut self, conn: Conn, event: ConnEvent) -> bool {
        let Some(group) = &mut self.group else { return false };
        if matches!(event, ConnEvent::Accepted { port: XCOM_PORT, .. }) {
            group.heard.push(conn);
        }
        group.heard.contains(&conn) || group.links.values().any(|(link, _)| *link == conn)
    }

    pub(super) fn on_member(&mut self, conn: Conn, event: ConnEvent, ctx: &mut Ctx<'_>) {
        let Some(group) = &mut self.group else { return };
        match event {
            ConnEvent::Connected => {
                let mut links = group.links.iter_mut();
                if let Some((server, link)) = links.find(|(_, (link, _))| *link == conn) {
                    link.1 = true;
                    let server = *server;
                    self.ask(server, ctx);
                }
            }
            ConnEvent::Message(slot) => {
                let Envelope { from, to, last, message } = ctx.take::<XCom>(slot);
                let is_refused = matches!(message, Message::Join(..)) && self.is_errant(last, ctx);
                let Some(group) = self.group.as_mut().filter(|_| !is_refused) else { return };
                if to.life == 0 || to == group.member.name() {
                    let effects = group.member.hear(from, message, ctx.now().monotonic);
                    self.carry_out(effects, ctx);
                }
            }
            ConnEvent::Refused
            | ConnEvent::Unreachable
            | ConnEvent::TimedOut
            | ConnEvent::Reset
            | ConnEvent::Closed => {
                group.links.retain(|_, (link, _)| *link != conn);
                group.heard.retain(|heard| *heard != conn);
            }
            ConnEvent::Accepted { .. } | ConnEvent::Drained => {}
        }
    }

    /// Whether who asks to join has transactions that the group has not (MY-011526).
    fn is_errant(&self, (position, term): (u64, u64), ctx: &Ctx<'_>) -> bool {
        let differs = || Node::log_after((position, term), ctx).1.is_some();
        self.received() < position || (position <= self.last && differs())
    }

    /// Whether a transaction waits for the group: its client's end does not stop it.
    pub(super) fn orders(&self, trx: Trx) -> bool {
        let mut ordered = self.group.iter().flat_map(|group| &group.ordered);
        ordered.any(|committing| committing.trx == trx)
    }

    /// COMMIT, before the log has it: the group gives it its place.
    pub(super) fn order(&mut self, committing: Committing, changes: Changes, ctx: &mut Ctx<'_>) {
        let Some(group) = &mut self.group else { return };
        let mut effects = Effects::new();
        group.ordered.push_back(committing);
        if group.member.propose(Payload { term: self.term, changes }, &mut effects) {
            self.carry_out(effects, ctx);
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

    fn carry_out(&mut self, effects: Effects<Payload>, ctx: &mut Ctx<'_>) {
        for effect in effects {
            match effect {
                Effect::Send(to, message) => self.say(to, message, ctx),
                Effect::Deliver(Entry::Transaction(of, payload)) => {
                    let group = self.group.as_mut().expect("it is told by its group");
                    let is_own = of == group.member.name();
                    let committing = is_own.then(|| group.ordered.pop_front()).flatten();
                    self.deliver(committing, payload, ctx);
                }
                Effect::Deliver(Entry::View(view)) => self.enter(&view, ctx),
                Effect::Out => self.expelled(ctx),
            }
        }
    }

    fn deliver(
        &mut self,
        committing: Option<Committing>,
        Payload { term, changes }: Payload,
        ctx: &mut Ctx<'_>,
    ) {
        if self.writable {
            self.log(committing, changes, ctx);
        } else {
            self.receive(Transaction { position: self.received() + 1, term, changes }, ctx);
        }
    }

    /// A view has its place in the log (`View_change_log_event`).
    fn enter(&mut self, view: &View, ctx: &mut Ctx<'_>) {
        let payload = Payload { term: view.since.into(), changes: Changes::from([]) };
        self.deliver(None, payload, ctx);
        let (settings, me) = (self.settings(), self.group.as_ref().map(|g| g.member.name()));
        if me.is_some_and(|me| view.has(me)) {
            let primary = settings.servers[view.primary.server as usize].0.into();
            let fields = [view.members.len() as u64, primary, 0, 0];
            ctx.note(Fact::Noted { name: VIEW.note(), fields });
        }
        if me == Some(view.primary) {
            self.promote(ctx);
        }
    }

    fn expelled(&mut self, ctx: &mut Ctx<'_>) {
        ctx.note(Fact::Noted { name: EXPELLED.note(), fields: [0; 4] });
        self.forget_promotion();
        if self.writable {
            self.becomes_read_only(ctx);
        }
        self.fail_ordered(ctx);
        if let Some(group) = &mut self.group {
            group.member = group.member.clone().reborn(ctx.now().monotonic);
            group.belongs = Belongs::Expelled { tries: 0 };
            ctx.arm(RESTART_WORK, Tag::new(ASK));
        }
    }
}
