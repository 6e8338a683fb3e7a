//! Hosted: a replica with its files, its timers, and what it has still to do.
//!
//! Here: the write-ahead log and the standing on a volume, and what a start finds there; what the
//! history hears of a replica.
//! Never here: calls to other servers (`consensus`).
//! Modelled on: Kudu `tablet_bootstrap.cc`, `consensus/log.cc`, `consensus_meta.cc`.
//! Left out: segments, and rows that were flushed: a start replays the whole log.

use std::collections::VecDeque;

use super::consensus::{
    BEAT, ConsensusOptions, FLUSHED, Heard, LOGGED, PATIENCE, SAVED, WATCH, reply, server,
};
use super::consensus_api::{Copied, Op, Told};
use super::system::{ELECTED, LEADING, LEADS};
use crate::clients::kudu::wire::Tablet;
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::dice::Purpose;
use crate::engine::distributions::uniform;
use crate::engine::process::{Conn, Tag, Timer};
use crate::engine::volume::{FileName, Record};
use crate::history::{ContentHash, Fact, Position, ResourceName, Role, Term};
use crate::protocols::raft::{
    Config as Group, Content, Effect, Entry, OpId, Replica, Request, Server, Standing, Wait,
};

const SPAN: Purpose = Purpose::named("kudu/timer");

/// A connection, and the number of the call on it.
pub(super) type Asker = (Conn, u32);

const fn wal(tablet: Tablet) -> FileName {
    FileName("wal", tablet as u64)
}

const fn cmeta(tablet: Tablet) -> FileName {
    FileName("cmeta", tablet as u64)
}

/// What is left of a replica that was removed.
const fn tombstone(tablet: Tablet) -> FileName {
    FileName("tombstone", tablet as u64)
}

/// The replica's standing.
#[derive(Clone, Debug)]
struct Meta(Standing);

impl Record for Meta {
    fn bytes(&self) -> u32 {
        300
    }
}

/// A line of the log.
#[derive(Clone, Debug)]
enum Logged {
    /// An operation; it takes the place of what was there, and of all behind that.
    Replicate(Entry<Op>),
    /// All up to here is safe, and was carried out.
    Commit(u64),
}

impl Record for Logged {
    fn bytes(&self) -> u32 {
        match self {
            Logged::Replicate(_) => 300,
            Logged::Commit(_) => 40,
        }
    }
}

/// What others have to do for an effect.
pub(super) enum Stage {
    Nothing,
    Ask(Server, Request<Op>),
    Copy(Server),
    Heard(Heard),
}

/// A replica on a server.
#[derive(Clone)]
pub(super) struct Hosted {
    pub(super) replica: Replica<Op>,
    tablet: Tablet,
    resource: ResourceName,
    /// What it has asked for, and in answer to whom.
    pub(super) queue: VecDeque<(Effect<Op>, Option<Asker>)>,
    /// Something must be on the disk before anything else happens.
    pub(super) waits_for_disk: bool,
    /// Operations of a leader that are on their way to its disk.
    pub(super) logging: VecDeque<OpId>,
    watch: Timer,
    patience: Timer,
    beats: OrdMap<Server, Timer>,
    draws: u64,
    /// The last term that it has led.
    leads_in: u64,
}

impl Hosted {
    /// Tablets with a replica on this volume.
    pub(super) fn stored(ctx: &Ctx<'_>) -> Vec<Tablet> {
        let files = ctx.files("cmeta").into_iter();
        files.filter_map(|FileName(_, tablet)| Tablet::try_from(tablet).ok()).collect()
    }

    /// `CreateTablet`
    pub(super) fn store_new(tablet: Tablet, config: Group, ctx: &mut Ctx<'_>) {
        let standing = Standing { config, ..Standing::default() };
        ctx.overwrite(cmeta(tablet), Meta(standing));
    }

    /// A copy has arrived.
    pub(super) fn store_copy(tablet: Tablet, copied: &Copied, ctx: &mut Ctx<'_>) {
        let (standing, log, committed) = &**copied;
        let before = ctx.records::<Meta>(tombstone(tablet)).and_then(|file| file.last());
        let before = before.map_or_else(Standing::default, |meta| meta.0.clone());
        ctx.overwrite(cmeta(tablet), Meta(before.with_copied(standing.clone())));
        let lines = log.iter().cloned().map(Logged::Replicate);
        let lines: Vec<_> = lines.chain([Logged::Commit(*committed)]).collect();
        ctx.append_all(wal(tablet), &lines);
    }

    /// `TabletBootstrap`. Gives what had been carried out as well.
    pub(super) fn load(
        tablet: Tablet,
        options: &ConsensusOptions,
        ctx: &mut Ctx<'_>,
    ) -> (Hosted, Vec<Entry<Op>>) {
        let standing = ctx.records::<Meta>(cmeta(tablet)).and_then(|file| file.last());
        let mut standing = standing.map_or_else(Standing::default, |meta| meta.0.clone());
        let (mut log, mut committed) = (Vec::<Entry<Op>>::new(), 0);
        for line in ctx.records::<Logged>(wal(tablet)).into_iter().flat_map(|file| file.iter()) {
            match line {
                Logged::Replicate(entry) => {
                    log.truncate(usize::try_from(entry.id.index - 1).expect("a log fits"));
                    log.push(entry.clone());
                }
                Logged::Commit(index) => committed = committed.max(*index),
            }
        }
        // The standing may be older than the log if neither was synced.
        standing.term = standing.term.max(log.last().map_or(0, |entry| entry.id.term));
        let done = log.iter().take(usize::try_from(committed).expect("a log fits"));
        let done: Vec<Entry<Op>> = done.cloned().collect();
        for entry in &done {
            if let Content::Config(group) = &entry.content
                && standing.config.index < group.index
            {
                standing.config = group.clone();
            }
        }
        let hosted = Hosted {
            replica: Replica::new((server(ctx.me()), options.settings), standing, log, committed),
            tablet,
            resource: options.resources[tablet as usize],
            queue: VecDeque::new(),
            waits_for_disk: false,
            logging: VecDeque::new(),
            watch: Timer::NONE,
            patience: Timer::NONE,
            leads_in: 0,
            beats: OrdMap::new(),
            draws: u64::from(ctx.starts()) << 24,
        };
        hosted.tells_how_far(committed, ctx);
        hosted.claims(Role::Follower, ctx);
        (hosted, done)
    }

    fn tells_how_far(&self, index: u64, ctx: &mut Ctx<'_>) {
        ctx.note(Fact::Restored { resource: self.resource, position: Position(index) });
    }

    fn claims(&self, role: Role, ctx: &mut Ctx<'_>) {
        let (resource, term) = (self.resource, Term(self.replica.term()));
        ctx.note(Fact::RoleClaimed { resource, role, term });
    }

    fn loses(&self, role: Role, term: u64, ctx: &mut Ctx<'_>) {
        let (resource, term) = (self.resource, Term(term));
        ctx.note(Fact::RoleLost { resource, role, term });
    }

    fn steps_down(&self, ctx: &mut Ctx<'_>) {
        self.loses(Role::Leader, self.leads_in, ctx);
        self.claims(Role::Follower, ctx);
    }

    /// `DeleteTablet`, all but its standing: a vote that was given stays given.
    pub(super) fn removes(&self, ctx: &mut Ctx<'_>) {
        if self.replica.is_leading() {
            self.steps_down(ctx);
        }
        ctx.cancel(self.watch);
        self.beats.values().for_each(|beat| {
            ctx.cancel(*beat);
        });
        ctx.remove(wal(self.tablet));
        ctx.rename(cmeta(self.tablet), tombstone(self.tablet));
    }

    /// Whether it still writes what its leader has sent.
    pub(super) const fn is_writing(&self) -> bool {
        self.waits_for_disk
    }

    fn tag(&self, kind: u32) -> Tag {
        Tag::with(kind, self.tablet.into())
    }

    fn arm(&mut self, wait: Wait, tag: Tag, ctx: &mut Ctx<'_>) -> Timer {
        self.draws += 1;
        let word = ctx.dice(SPAN, u64::from(self.tablet) << 40 | self.draws).first();
        ctx.arm(uniform(wait.least, wait.most, word), tag)
    }

    /// None: there is nothing to do, or something must reach the disk first.
    pub(super) fn carry_out_next(
        &mut self,
        options: &ConsensusOptions,
        ctx: &mut Ctx<'_>,
    ) -> Option<Stage> {
        if self.waits_for_disk {
            return None;
        }
        let (effect, asker) = self.queue.pop_front()?;
        match effect {
            Effect::Save(standing) if options.syncs_log || options.syncs_votes => {
                self.waits_for_disk = true;
                ctx.replace(cmeta(self.tablet), Meta(standing), self.tag(SAVED));
            }
            Effect::Save(standing) => ctx.overwrite(cmeta(self.tablet), Meta(standing)),
            Effect::Append(entries) => {
                let lines: Vec<_> = entries.into_iter().map(Logged::Replicate).collect();
                ctx.append_all(wal(self.tablet), &lines);
            }
            Effect::Flush if options.syncs_log => {
                self.waits_for_disk = true;
                ctx.sync(wal(self.tablet), self.tag(FLUSHED));
            }
            Effect::Log(id) if options.syncs_log => {
                self.logging.push_back(id);
                ctx.sync(wal(self.tablet), self.tag(LOGGED));
            }
            Effect::Log(id) => {
                let mut out = Vec::new();
                self.replica.logged(id, ctx.now().monotonic, &mut out);
                self.queue.extend(out.into_iter().map(|effect| (effect, None)));
            }
            Effect::Ask(to, request) => return Some(Stage::Ask(to, request)),
            Effect::Copy(to) => return Some(Stage::Copy(to)),
            Effect::Answer(answer) => {
                if let Some(asker) = asker {
                    reply(asker, Told::Consensus(answer), ctx);
                }
            }
            Effect::Watch(wait) => {
                ctx.cancel(self.watch);
                self.watch = self.arm(wait, self.tag(WATCH), ctx);
            }
            Effect::Rest => {
                ctx.cancel(self.watch);
            }
            Effect::Patience(wait) => {
                ctx.cancel(self.patience);
                self.patience = self.arm(wait, self.tag(PATIENCE), ctx);
            }
            Effect::Beat(to, wait) => {
                let tag = Tag::with(BEAT, u64::from(to.0) << 32 | u64::from(self.tablet));
                let beat = self.arm(wait, tag, ctx);
                if let Some(earlier) = self.beats.insert(to, beat) {
                    ctx.cancel(earlier);
                }
            }
            Effect::Commit(entry) => {
                ctx.append(wal(self.tablet), Logged::Commit(entry.id.index));
                self.tells_applied(&entry, ctx);
                return Some(Stage::Heard(Heard::Committed(entry)));
            }
            Effect::Leads => {
                self.leads_in = self.replica.term();
                self.loses(Role::Follower, self.leads_in, ctx);
                self.tells_how_far(self.replica.last().index - 1, ctx);
                let (resource, term) = (self.resource, Term(self.replica.term()));
                ctx.note(Fact::TermBegun { resource, term });
                self.claims(Role::Leader, ctx);
                ctx.open_gate(LEADING);
                ctx.mark(ELECTED.mark());
                let fields = [self.tablet.into(), self.replica.term(), 0, 0];
                ctx.note(Fact::Noted { name: LEADS.note(), fields });
                return Some(Stage::Heard(Heard::Leads));
            }
            Effect::StepsDown => {
                self.steps_down(ctx);
            }
            Effect::Changed => return Some(Stage::Heard(Heard::Changed)),
            Effect::Exit(reason) => ctx.exit(reason),
            Effect::Flush => {}
        }
        Some(Stage::Nothing)
    }

    fn tells_applied(&self, entry: &Entry<Op>, ctx: &mut Ctx<'_>) {
        let fact = Fact::Applied {
            resource: self.resource,
            term: Term(self.replica.term()),
            position: Position(entry.id.index),
            content: content_of(entry),
        };
        ctx.note(fact);
    }

    /// The client hears that its operation is safe.
    pub(super) fn tells_acknowledged(&self, entry: &Entry<Op>, ctx: &mut Ctx<'_>) {
        let fact = Fact::Acknowledged {
            resource: self.resource,
            term: Term(self.replica.term()),
            position: Position(entry.id.index),
            content: content_of(entry),
        };
        ctx.note(fact);
    }
}

/// Two operations that differ in their term are not the same.
fn content_of(entry: &Entry<Op>) -> ContentHash {
    let of = match &entry.content {
        Content::Write(Op::Upsert((row, content))) => row.rotate_left(32) ^ content,
        Content::NoOp | Content::Config(_) | Content::Write(Op::Tablet(_)) => 0,
    };
    ContentHash(of ^ entry.id.term.rotate_left(48) ^ 1)
}
