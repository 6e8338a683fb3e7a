//! Consensus: the replicas of one server, on its disk and in touch with their peers.
//!
//! Here: each effect of a replica, carried out; calls to other servers and how they end.
//! Never here: what a log is kept for (`tserver`, `master`), any decision (`protocols::raft`).
//! Modelled on: Kudu `consensus/log.cc`, `consensus_meta.cc`, `consensus_peers.cc`.

use std::collections::VecDeque;
use std::sync::Arc;

use super::consensus_api::{Ask, CONSENSUS_PORT, ConsensusService, Copied, Op, Told};
use super::hosted::{Asker, Hosted, Stage};
use super::keys;
use crate::clients::krpc::{Calls, Ended, Krpc, Packet};
use crate::clients::kudu::wire::Tablet;
use crate::collections::OrdMap;
use crate::engine::config::Config;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, ConnEvent, DiskOutcome, Tag};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::ResourceName;
use crate::mutation;
use crate::protocols::raft::{
    Answer, Ballot, Change, Config as Group, Effects, Entry, OpId, Reign, Replica, Request, Rules,
    Server, Settings, Silence,
};

pub(super) const WATCH: u32 = 0x20;
pub(super) const PATIENCE: u32 = 0x21;
pub(super) const BEAT: u32 = 0x22;
pub(super) const SAVED: u32 = 0x23;
pub(super) const FLUSHED: u32 = 0x24;
pub(super) const LOGGED: u32 = 0x25;
const CALLS: u32 = 0x26;

/// Operations that fit into `consensus_max_batch_size_bytes`.
const BATCH_MAX: usize = 3_000;
/// `tablet_copy_idle_timeout_sec`. Who asks again then joins the copy that is under way.
const COPY_MAX: SimDuration = SimDuration::from_secs(600);

/// What a server's replicas are made with.
#[derive(Clone, Debug)]
pub(super) struct ConsensusOptions {
    pub(super) settings: Settings,
    rpc_timeout: SimDuration,
    pub(super) syncs_log: bool,
    pub(super) syncs_votes: bool,
    /// Each tablet's log in the history.
    pub(super) resources: Vec<ResourceName>,
}

impl ConsensusOptions {
    pub(super) fn read(
        config: &Config,
        resources: Vec<ResourceName>,
    ) -> Result<ConsensusOptions, String> {
        let heartbeat = config.get(keys::RAFT_HEARTBEAT_INTERVAL);
        let periods = config.get(keys::LEADER_FAILURE_MAX_MISSED_HEARTBEAT_PERIODS);
        let wrong = || {
            format!(
                "invalid leader_failure_max_missed_heartbeat_periods {periods:?}; expected a \
                 number such as 3 or 2.5"
            )
        };
        let (whole, tenths) = periods.split_once('.').unwrap_or((&periods, "0"));
        let digit = |text: &str| text.parse::<u64>().map_err(|_| wrong());
        let tenths = 10 * digit(whole)? + digit(tenths.get(..1).unwrap_or("0"))?;
        Ok(ConsensusOptions {
            settings: Settings {
                heartbeat,
                silence_max: heartbeat.scaled(tenths, 10),
                backoff_max: config.get(keys::LEADER_FAILURE_EXP_BACKOFF_MAX_DELTA),
                asks_before: config.get(keys::RAFT_ENABLE_PRE_ELECTION),
                unavailable_max: config.get(keys::FOLLOWER_UNAVAILABLE_CONSIDERED_FAILED),
                batch_max: BATCH_MAX,
                rules: Rules::HONEST,
            },
            rpc_timeout: config.get(keys::CONSENSUS_RPC_TIMEOUT),
            syncs_log: mutation!("kudu/always-fsync", config.get(keys::LOG_FORCE_FSYNC_ALL), true),
            syncs_votes: config.get(keys::CMETA_FORCE_FSYNC),
            resources,
        })
    }
}

/// What the server around it hears.
#[derive(Clone, Debug)]
pub(super) enum Heard {
    /// An operation is safe.
    Committed(Entry<Op>),
    /// Its replica leads from now on.
    Leads,
    /// Masters should know that something has changed.
    Changed,
}

/// What was asked of whom.
#[derive(Clone, Copy, Debug)]
enum Asked {
    Update(Tablet, Server, Reign),
    Vote(Tablet, Server, Ballot),
    Fetch(Tablet),
    Heartbeat(ProcessId),
    /// A master's order to change a group: without an answer it is given again.
    Change(Tablet),
    /// Whatever comes of it shows in the next report.
    Order,
}

/// The replicas of a server.
#[derive(Clone)]
pub(super) struct Consensus {
    pub(super) options: Arc<ConsensusOptions>,
    /// Of a master: tablets whose leader has not answered an order to change the group.
    pub(super) unchanged: Vec<Tablet>,
    calls: Calls<ConsensusService>,
    asked: OrdMap<u32, Asked>,
    pub(super) replicas: OrdMap<Tablet, Hosted>,
    /// Empty between two steps: room for what a replica asks.
    effects: Effects<Op>,
    pub(super) heard: VecDeque<(Tablet, Heard)>,
    /// Masters that have answered a heartbeat, and whether they lead.
    pub(super) masters: VecDeque<(ProcessId, Option<bool>)>,
}

pub(super) const fn server(process: ProcessId) -> Server {
    Server(process.0)
}

impl Consensus {
    /// Of a server that starts: replicas are where it left them.
    pub(super) fn start(options: Arc<ConsensusOptions>, ctx: &mut Ctx<'_>) -> Consensus {
        let mut consensus = Consensus {
            unchanged: Vec::new(),
            options,
            calls: Calls::new(CALLS),
            asked: OrdMap::new(),
            replicas: OrdMap::new(),
            effects: Effects::new(),
            heard: VecDeque::new(),
            masters: VecDeque::new(),
        };
        for tablet in Hosted::stored(ctx) {
            consensus.run(tablet, ctx);
        }
        consensus
    }

    /// Starts a replica with what is on the disk.
    fn run(&mut self, tablet: Tablet, ctx: &mut Ctx<'_>) {
        let (hosted, done) = Hosted::load(tablet, &self.options, ctx);
        self.heard.extend(done.into_iter().map(|entry| (tablet, Heard::Committed(entry))));
        self.replicas.insert(tablet, hosted);
        self.with(tablet, None, ctx, |replica, now, out| replica.start(now, out));
    }

    /// `CreateTablet`: its first replicas are empty.
    pub(super) fn create(&mut self, tablet: Tablet, group: Group, ctx: &mut Ctx<'_>) {
        if !self.replicas.contains_key(&tablet) {
            Hosted::store_new(tablet, group, ctx);
            self.run(tablet, ctx);
        }
    }

    /// Lets a replica do something, and carries out what it asks for.
    pub(super) fn with<T>(
        &mut self,
        tablet: Tablet,
        asker: Option<Asker>,
        ctx: &mut Ctx<'_>,
        does: impl FnOnce(&mut Replica<Op>, Monotonic, &mut Effects<Op>) -> T,
    ) -> Option<T> {
        let hosted = self.replicas.get_mut(&tablet)?;
        let done = does(&mut hosted.replica, ctx.now().monotonic, &mut self.effects);
        hosted.queue.extend(self.effects.drain(..).map(|effect| (effect, asker)));
        self.carry_on(tablet, ctx);
        Some(done)
    }

    /// What a replica has asked for, until something has to reach the disk first.
    fn carry_on(&mut self, tablet: Tablet, ctx: &mut Ctx<'_>) {
        while let Some(hosted) = self.replicas.get_mut(&tablet)
            && let Some(stage) = hosted.carry_out_next(&self.options, ctx)
        {
            match stage {
                Stage::Nothing => {}
                Stage::Ask(to, request) => {
                    let asked = match &request {
                        Request::Update(update) => Asked::Update(tablet, to, update.reign),
                        Request::Vote(ballot, _) => Asked::Vote(tablet, to, *ballot),
                    };
                    let ask = Ask::Consensus(tablet, server(ctx.me()), request);
                    self.ask(ProcessId(to.0), ask, asked, ctx);
                }
                Stage::Copy(to) => {
                    let ask = Ask::StartCopy(tablet, server(ctx.me()));
                    self.ask(ProcessId(to.0), ask, Asked::Order, ctx);
                }
                Stage::Heard(heard) => self.heard.push_back((tablet, heard)),
            }
        }
    }

    fn ask(&mut self, to: ProcessId, ask: Ask, asked: Asked, ctx: &mut Ctx<'_>) {
        let patience = match asked {
            Asked::Fetch(_) => COPY_MAX,
            Asked::Update(..)
            | Asked::Vote(..)
            | Asked::Change(_)
            | Asked::Order
            | Asked::Heartbeat(_) => self.options.rpc_timeout,
        };
        let call = self.calls.call((to, CONSENSUS_PORT), ask, patience, ctx);
        self.asked.insert(call, asked);
    }

    /// A master tells a tablet server what to do.
    pub(super) fn order(&mut self, to: Server, order: Ask, ctx: &mut Ctx<'_>) {
        let asked =
            if let Ask::Change(tablet, ..) = order { Asked::Change(tablet) } else { Asked::Order };
        self.ask(ProcessId(to.0), order, asked, ctx);
    }

    /// A tablet server tells a master how it is.
    pub(super) fn tell_master(
        &mut self,
        master: ProcessId,
        (heartbeat, patience): (Ask, SimDuration),
        ctx: &mut Ctx<'_>,
    ) {
        let call = self.calls.call((master, CONSENSUS_PORT), heartbeat, patience, ctx);
        self.asked.insert(call, Asked::Heartbeat(master));
    }

    /// Writes an operation, if the tablet's leader is here.
    pub(super) fn write(&mut self, tablet: Tablet, op: Op, ctx: &mut Ctx<'_>) -> Option<OpId> {
        self.with(tablet, None, ctx, |replica, now, out| replica.write(op, now, out)).flatten()
    }

    /// `ChangeConfig`
    pub(super) fn change(&mut self, tablet: Tablet, change: (Change, u64), ctx: &mut Ctx<'_>) {
        let _refused =
            self.with(tablet, None, ctx, |replica, now, out| replica.change(change, now, out));
    }

    /// Another server's replica asks the one here.
    pub(super) fn is_asked(
        &mut self,
        asker: Asker,
        (tablet, from, request): (Tablet, Server, Request<Op>),
        ctx: &mut Ctx<'_>,
    ) {
        let known = self.with(tablet, Some(asker), ctx, |replica, now, out| match request {
            Request::Update(update) => replica.hears_leader(from, update, now, out),
            Request::Vote(ballot, last) => {
                replica.is_asked_for_vote(from, (ballot, last), now, out);
            }
        });
        if known.is_none() {
            let told = if self.is_fetching(tablet) { Told::NotReady } else { Told::NoReplica };
            reply(asker, told, ctx);
        }
    }

    /// Whether a copy is on its way here.
    fn is_fetching(&self, tablet: Tablet) -> bool {
        self.asked.values().any(|asked| matches!(asked, Asked::Fetch(it) if *it == tablet))
    }

    /// `DeleteTablet`: the group has gone on without the replica here.
    pub(super) fn delete(&mut self, tablet: Tablet, newer: u64, ctx: &mut Ctx<'_>) -> bool {
        let hosted = self.replicas.get(&tablet);
        let is_old = hosted.filter(|one| one.replica.committed_config().index < newer);
        if let Some(hosted) = is_old {
            hosted.removes(ctx);
            self.replicas.remove(&tablet);
            return true;
        }
        false
    }

    /// `StartTabletCopy`
    pub(super) fn fetch(&mut self, tablet: Tablet, from: Server, ctx: &mut Ctx<'_>) {
        if !self.replicas.contains_key(&tablet) && !self.is_fetching(tablet) {
            self.ask(ProcessId(from.0), Ask::Fetch(tablet), Asked::Fetch(tablet), ctx);
        }
    }

    fn is_copied(&mut self, tablet: Tablet, copied: &Copied, ctx: &mut Ctx<'_>) {
        Hosted::store_copy(tablet, copied, ctx);
        self.run(tablet, ctx);
    }

    fn ended(&mut self, asked: Asked, ended: Ended<Told>, ctx: &mut Ctx<'_>) {
        let silence = match ended {
            Ended::Answered(Told::NoReplica) => Silence::NoReplica,
            Ended::Answered(_) => Silence::NotReady,
            Ended::Broken(_) | Ended::TimedOut => Silence::Unreachable,
        };
        match (asked, ended) {
            (Asked::Update(tablet, from, _), Ended::Answered(Told::Consensus(answer))) => {
                self.with(tablet, None, ctx, |replica, now, out| match answer {
                    Answer::Updated(updated) => replica.hears_peer(from, updated, now, out),
                    Answer::Vote(_) => {}
                });
            }
            (Asked::Vote(tablet, from, _), Ended::Answered(Told::Consensus(answer))) => {
                self.with(tablet, None, ctx, |replica, now, out| match answer {
                    Answer::Vote(vote) => replica.hears_vote(from, vote, now, out),
                    Answer::Updated(_) => {}
                });
            }
            (Asked::Update(tablet, to, reign), _) => {
                self.with(tablet, None, ctx, |replica, now, _| {
                    replica.misses_peer((to, reign), silence, now);
                });
            }
            (Asked::Vote(tablet, to, ballot), _) => {
                self.with(tablet, None, ctx, |replica, now, out| {
                    replica.misses_vote(to, ballot, now, out);
                });
            }
            (Asked::Fetch(tablet), Ended::Answered(Told::Copied(copied))) => {
                self.is_copied(tablet, &copied, ctx);
            }
            (Asked::Heartbeat(master), Ended::Answered(Told::Heard(leads))) => {
                self.masters.push_back((master, Some(leads)));
            }
            (Asked::Heartbeat(master), _) => self.masters.push_back((master, None)),
            (Asked::Change(_), Ended::Answered(_)) | (Asked::Fetch(_) | Asked::Order, _) => {}
            (Asked::Change(tablet), _) => self.unchanged.push(tablet),
        }
    }

    fn hear(&mut self, ctx: &mut Ctx<'_>) {
        while let Some((call, ended)) = self.calls.ended() {
            if let Some(asked) = self.asked.remove(&call) {
                self.ended(asked, ended, ctx);
            }
        }
    }

    /// `false`: others have made the connection.
    pub(super) fn on_connection(
        &mut self,
        conn: Conn,
        event: ConnEvent,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let is_own = self.calls.on_connection(conn, event, ctx);
        self.hear(ctx);
        is_own
    }

    /// `false`: the timer is not one of these.
    pub(super) fn on_timer(&mut self, tag: Tag, ctx: &mut Ctx<'_>) -> bool {
        let low = u32::try_from(tag.arg & u64::from(u32::MAX)).expect("it is masked");
        match tag.kind {
            WATCH => {
                let is_writing = self.replicas.get(&low).is_some_and(Hosted::is_writing);
                self.with(low, None, ctx, |replica, now, out| match is_writing {
                    true => replica.stays_loyal(now, out),
                    false => replica.misses_leader(now, out),
                });
            }
            PATIENCE => {
                self.with(low, None, ctx, |replica, now, out| replica.gives_votes_up(now, out));
            }
            BEAT => {
                let to = Server(u32::try_from(tag.arg >> 32).expect("half of it"));
                self.with(low, None, ctx, |replica, now, out| replica.beats(to, now, out));
            }
            _ if self.calls.on_timer(tag, ctx) => self.hear(ctx),
            _ => return false,
        }
        true
    }

    /// Something is on the disk.
    pub(super) fn on_disk(&mut self, tag: Tag, outcome: DiskOutcome, ctx: &mut Ctx<'_>) {
        if outcome == DiskOutcome::Failed {
            // `CHECK_OK` on what the log says
            return ctx.exit("could not write to the write-ahead log");
        }
        let tablet = Tablet::try_from(tag.arg).expect("a tablet");
        let Some(hosted) = self.replicas.get_mut(&tablet) else { return };
        match tag.kind {
            LOGGED => {
                if let Some(id) = hosted.logging.pop_front() {
                    self.with(tablet, None, ctx, |replica, now, out| replica.logged(id, now, out));
                }
            }
            _ => {
                hosted.waits_for_disk = false;
                self.carry_on(tablet, ctx);
            }
        }
    }

    pub(super) const fn tag_name(&self, tag: Tag) -> Option<&'static str> {
        match tag.kind {
            WATCH => Some("leader failure detector"),
            PATIENCE => Some("election time-out"),
            BEAT => Some("consensus heartbeat"),
            SAVED | FLUSHED | LOGGED => Some("write-ahead log"),
            _ => self.calls.tag_name(tag),
        }
    }
}

/// Answers a call of another server.
pub(super) fn reply((conn, number): Asker, told: Told, ctx: &mut Ctx<'_>) {
    ctx.send::<Krpc<ConsensusService>>(conn, Packet::Reply(number, told));
}
