//! The replica process: sockets, disk, timers and signatures around the protocol.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::metrics::{Metric, Scrape};
use hadr_core::engine::{Ctx, Input, Process, SimDuration, Tag, Timer};
use hadr_core::history::{ContentHash, HistoryEvent, Position, Term};
use hadr_core::model::{Build, Placed};
use hadr_hdfs::journalnode::options::{HADR_JOURNALNODE_CALL_WORK, HADR_JOURNALNODE_JVM_START};

use super::action_checks::ActionChecks;
use super::bugs::Rules;
use super::messages::{Group, Message, PORT, Pbft};
use super::protocol::{Effect, Entry, Replica, To};
use super::{faulty, keys, system};
use crate::byzantine::{Adversary, Behaviour};
use crate::journal::links::{LinkEvent, Links};
use crate::journal::wal::Wal;
use crate::journal::{RoleRecorder, members, record};

const START: u32 = 1;
const TICK: u32 = 2;
const VIEW_TIMER: u32 = 3;
const VERIFIED: u32 = 4;

/// Further messages are dropped until the CPU has caught up.
const INBOX_MAX: usize = 65_536;
const TICK_MIN: SimDuration = SimDuration::from_millis(50);

const VIEW: Metric = Metric::gauge("", "pbft_view", "Current view number").plotted();
const EXECUTED: Metric = Metric::gauge("", "pbft_last_executed", "Last sequence number executed");
const STABLE: Metric =
    Metric::gauge("", "pbft_stable_checkpoint", "Sequence number of the stable checkpoint");

#[derive(Clone)]
struct Incoming {
    from: ProcessId,
    message: Message,
    is_verified: bool,
}

#[derive(Clone)]
struct Server {
    members: Arc<[ProcessId]>,
    jvm_start: SimDuration,
    timeout: SimDuration,
    call_work: SimDuration,
    sign_work: SimDuration,
    verify_work: SimDuration,
    replica: Replica,
    adversary: Adversary,
    checks: ActionChecks,
    role: RoleRecorder,
    links: Links<Pbft>,
    wal: Wal<(To, Message)>,
    /// Messages are verified on any core, and handled in order of arrival.
    inbox: OrdMap<u64, Incoming>,
    view_timer: Timer,
}

pub(super) fn build(build: &mut Build<'_>, placed: &Placed) -> Result<Box<dyn Process>, String> {
    let members = members(system::REPLICA, placed, build.population);
    if members.len() < 4 {
        return Err(format!("PBFT needs 3f+1 replicas, found {}; use at least 4", members.len()));
    }
    let me = members.iter().position(|it| *it == placed.process).unwrap_or_default();
    let config = &placed.config;
    let interval = config.get(keys::CHECKPOINT_INTERVAL);
    Ok(Box::new(Server {
        replica: Replica::new(me, Group(members.len()), interval, Rules::of(build)),
        members: members.into(),
        jvm_start: config.get(HADR_JOURNALNODE_JVM_START),
        timeout: config.get(keys::VIEW_CHANGE_TIMEOUT),
        call_work: config.get(HADR_JOURNALNODE_CALL_WORK),
        sign_work: config.get(keys::SIGN_WORK),
        verify_work: config.get(keys::VERIFY_WORK),
        adversary: Adversary::default(),
        checks: ActionChecks::default(),
        role: RoleRecorder::new("pbft", placed, build),
        links: Links::new(PORT),
        wal: Wal::new("pbft-log"),
        inbox: OrdMap::new(),
        view_timer: Timer::NONE,
    }))
}

impl Server {
    fn on_message(&mut self, from: ProcessId, message: Message, ctx: &mut Ctx<'_>) {
        if self.inbox.len() < INBOX_MAX {
            let number = self.inbox.last_key_value().map_or(0, |(last, _)| last + 1);
            ctx.work(self.call_work.saturating_add(self.verify_work.times(message.signatures())));
            ctx.arm(SimDuration::ZERO, Tag::with(VERIFIED, number));
            self.inbox.insert(number, Incoming { from, message, is_verified: false });
        }
    }

    fn on_verified(&mut self, number: u64) {
        self.inbox.get_mut(&number).expect("the message is queued").is_verified = true;
        while self.inbox.first_key_value().is_some_and(|(_, first)| first.is_verified)
            && let Some((_, Incoming { from, message, .. })) = self.inbox.pop_first()
        {
            if let Some(peer) = self.members.iter().position(|member| *member == from) {
                self.replica.on_message(peer, message);
            } else if let Message::Request(request) = message {
                self.replica.on_request(request);
            }
        }
    }

    fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) {
        match tag.kind {
            VERIFIED => return self.on_verified(tag.arg),
            VIEW_TIMER => return self.replica.on_timeout(),
            START => {
                ctx.listen::<Pbft>(PORT);
                self.replica.recover(self.wal.load(ctx));
                self.role.set(self.replica.is_primary(), self.replica.status().view, ctx);
            }
            _ => self.replica.on_tick(),
        }
        // Lost messages are retransmitted before they can cause a view change.
        ctx.arm(self.timeout.scaled(1, 4).max(TICK_MIN), Tag::new(TICK));
    }

    fn perform(&mut self, effect: Effect, ctx: &mut Ctx<'_>) {
        match effect {
            Effect::Send(to, message) => {
                ctx.check(self.checks.on_send(&message));
                self.wal.hold((to, message));
            }
            // A quorum has synced its prepared certificates, which preserve the request.
            Effect::Log(entry @ Entry::Committed(_)) => self.wal.append(entry, ctx),
            Effect::Log(entry) => {
                if matches!(entry, Entry::Prepared(_)) {
                    ctx.tracepoint(const { system::PREPARED.tracepoint() });
                }
                self.wal.append(entry, ctx);
                self.wal.barrier();
            }
            Effect::RewriteLog(entries) => {
                ctx.tracepoint(system::LOG_REWRITTEN.tracepoint());
                self.wal.rewrite(&entries, ctx);
                self.wal.barrier();
            }
            Effect::Timer(None) => _ = ctx.cancel(self.view_timer),
            Effect::Timer(Some(factor)) => {
                ctx.rearm(&mut self.view_timer, self.timeout.times(factor), Tag::new(VIEW_TIMER));
            }
            Effect::Restored(sequence) => {
                let (resource, position) = (self.role.resource, Position(sequence));
                ctx.record(HistoryEvent::Restored { resource, position });
            }
            // PBFT guarantees nothing about the state of a faulty replica.
            Effect::Executed(_) if self.adversary.behaviour != Behaviour::Correct => {}
            Effect::Executed(vote) => ctx.record(HistoryEvent::Applied {
                resource: self.role.resource,
                term: Term::default(),
                position: Position(vote.sequence),
                content: ContentHash(vote.digest),
            }),
            Effect::Transferred { sequence, from } => {
                record(system::TRANSFERRED, [sequence, self.members[from].0.into()], ctx);
            }
            Effect::ViewChangeStarted(view) => {
                record(system::VIEW_CHANGE, [view], ctx);
                self.role.set(false, view, ctx);
            }
            Effect::ViewEntered(view) => {
                ctx.tracepoint(system::NEW_VIEW.tracepoint());
                let primary = self.members[Group(self.members.len()).primary(view)];
                self.role.set(primary == ctx.me(), view, ctx);
            }
        }
    }

    fn send(&mut self, to: To, message: &Message, ctx: &mut Ctx<'_>) {
        ctx.work_on(self.sign_work);
        let receivers = match &to {
            To::Peers => &self.members[..],
            To::Replica(peer) => &self.members[*peer..=*peer],
            To::Client(client) => std::slice::from_ref(client),
        };
        let me = ctx.me();
        for &peer in receivers.iter().filter(|peer| **peer != me) {
            match faulty::corrupt(message.clone(), peer, &self.adversary, &self.members) {
                Some(reply @ Message::Reply(..)) => self.links.reply(peer, reply, ctx),
                Some(message) => self.links.send(peer, message, ctx),
                None => {}
            }
        }
    }
}

impl Process for Server {
    fn step(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Started => {
                self.adversary.reload(ctx);
                self.role.set(false, 0, ctx);
                ctx.arm(self.jvm_start, Tag::new(START));
            }
            Input::Admin(slot) => {
                ctx.discard(slot);
                self.adversary.reload(ctx);
            }
            Input::Connection(conn, event) => {
                if let LinkEvent::Message(from, message) =
                    self.links.on_connection(conn, event, ctx)
                {
                    self.on_message(from, message, ctx);
                }
            }
            Input::Timer(tag) => self.on_timer(tag, ctx),
            Input::Disk(tag, outcome) => self.wal.on_synced(tag, outcome, ctx),
            Input::Granted(_) | Input::Flow(..) => {}
        }
        for effect in std::mem::take(&mut self.replica.effects) {
            self.perform(effect, ctx);
        }
        while let Some((to, message)) = self.wal.release(ctx) {
            self.send(to, &message, ctx);
        }
    }

    fn export_metrics(&self, scrape: &mut Scrape) {
        let status = self.replica.status();
        scrape.add_all(
            None,
            &[(VIEW, status.view), (EXECUTED, status.executed), (STABLE, status.stable)],
        );
    }

    fn tag_name(&self, tag: Tag) -> &'static str {
        match tag.kind {
            START => "jvm start",
            TICK => "pbft status interval",
            VIEW_TIMER => "view change timeout",
            VERIFIED => "signature verification",
            _ => "pbft log sync",
        }
    }
}
