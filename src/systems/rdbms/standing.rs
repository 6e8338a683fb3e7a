//! Standing: whether a server accepts writes, and whom it copies if it does not.
//!
//! Here: what an operator or a manager decides about it, and what of that a restart finds.
//! Never here: how it copies (`replica`) and commits (`commit`).
//! Modelled on: MariaDB 10.11 `read_only`, whose change waits for commits; CLONE INSTANCE.

use super::api::WRITABLE;
use super::binlog::Binlog;
use super::commit::Commits;
use super::server::{BINLOG, Node, Options, STANDING_WRITTEN};
use super::system;
use crate::engine::Claim;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::Tag;
use crate::engine::volume::{FileName, Record};
use crate::history::{Fact, Role, Term};
use crate::mutation;
use crate::protocols::rdbms::store::Store;

const STANDING: FileName = FileName("standing", 0);

/// What survives beside the log, and what is to become of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Standing {
    /// As it was when this was written.
    pub(super) writable: bool,
    pub(super) term: u64,
    /// Whom it copies, or did before it was promoted by hand.
    pub(super) source: Option<ProcessId>,
    /// It takes no more writes, and is read-only as soon as its last commit is over.
    steps_down: bool,
    /// An operator wants it so, until it is told whom to copy or to go on.
    pub(super) stands_down: bool,
}

impl Record for Standing {
    fn bytes(&self) -> u32 {
        64
    }
}

impl Standing {
    /// Of a server that starts. `read_only` in its my.cnf counts from the second start on: whoever
    /// sets it up lets it write.
    pub(super) fn found(options: &Options, ctx: &mut Ctx<'_>) -> Standing {
        let found = ctx.records::<Standing>(STANDING).and_then(|file| file.last()).copied();
        if let Some(found) = found {
            return Standing { writable: found.writable && !options.read_only, ..found };
        }
        // Who sets a lost server up where there are backups lets nobody write before a restore.
        let is_lost = 1 < ctx.starts() && options.copied.is_some();
        let (writable, source) = (options.source.is_none() && !is_lost, options.source);
        let first = Standing { writable, term: 1, source, steps_down: false, stands_down: false };
        ctx.replace(STANDING, first, Tag::new(STANDING_WRITTEN));
        first
    }

    /// Of a server that gets everything back from a backup: it is the primary, in a history of its
    /// own behind a transaction of `term`.
    pub(super) fn restored(term: u64, ctx: &mut Ctx<'_>) {
        let found = ctx.records::<Standing>(STANDING).and_then(|file| file.last());
        let term = found.map_or(0, |found| found.term).max(term) + 1;
        let source = None;
        let standing =
            Standing { writable: true, term, source, steps_down: false, stands_down: false };
        ctx.replace(STANDING, standing, Tag::new(STANDING_WRITTEN));
    }

    /// Of a server that has nothing any more, and copies another one.
    pub(super) fn emptied(source: ProcessId, ctx: &mut Ctx<'_>) {
        let source = Some(source);
        let standing =
            Standing { writable: false, term: 0, source, steps_down: false, stands_down: false };
        ctx.replace(STANDING, standing, Tag::new(STANDING_WRITTEN));
        ctx.truncate(BINLOG, 0);
    }
}

impl Node {
    pub(super) fn becomes_read_only(&mut self, ctx: &mut Ctx<'_>) {
        let (resource, term) = (self.options.resource, Term(self.term));
        if std::mem::take(&mut self.writable) {
            ctx.note(Fact::RoleLost { resource, role: Role::Active, term });
        }
        ctx.note(Fact::RoleClaimed { resource, role: Role::Standby, term });
    }

    /// An operator stops it: nobody is to wonder at its end.
    pub(super) fn stops(&self, ctx: &mut Ctx<'_>) {
        let role = if self.writable { Role::Active } else { Role::Standby };
        let (resource, term) = (self.options.resource, Term(self.term));
        ctx.note(Fact::RoleLost { resource, role, term });
    }

    pub(super) fn becomes_writable(&mut self, ctx: &mut Ctx<'_>) {
        self.writable = true;
        let (resource, term) = (self.options.resource, Term(self.term));
        ctx.open_gate(WRITABLE);
        ctx.mark(system::WRITABLE.mark());
        ctx.note(Fact::RoleClaimed { resource, role: Role::Active, term });
    }

    /// All that was received is applied: the rest of a promotion.
    pub(super) fn take_over(&mut self, ctx: &mut Ctx<'_>) {
        let (resource, term) = (self.options.resource, Term(self.term));
        ctx.note(Fact::RoleLost { resource, role: Role::Standby, term });
        if self.group.is_none() {
            self.term += 1; // a group's log says in which view it was elected
        }
        self.becomes_writable(ctx);
        self.keep_standing(ctx);
        if self.options.address_follows {
            self.claim_address(Claim::Fetches(self.options.address_move), ctx);
        }
        self.finds_cache_cold(ctx);
    }

    pub(super) fn claim_address(&self, claim: Claim, ctx: &mut Ctx<'_>) {
        if let Some(address) = self.options.address {
            ctx.claim_address(address, ctx.me(), claim);
        }
    }

    pub(super) fn keep_standing(&mut self, ctx: &mut Ctx<'_>) {
        (self.standing.writable, self.standing.term) = (self.writable, self.term);
        if self.group.is_none() {
            ctx.replace(STANDING, self.standing, Tag::new(STANDING_WRITTEN));
        }
    }

    /// It is to accept no more writes, and to copy its successor if there is one.
    pub(super) fn demote(&mut self, successor: Option<ProcessId>) {
        if self.writable && self.group.is_none() && self.postgres.is_none() {
            (self.standing.source, self.standing.steps_down) =
                (successor, mutation!("rdbms/demoted-stays-writable", true, false));
        }
    }

    pub(super) const fn takes_writes(&self) -> bool {
        self.writable && !self.standing.steps_down
    }

    /// Nobody may begin a commit any more: read-only as soon as those under way are over.
    pub(super) fn step_down(&mut self, ctx: &mut Ctx<'_>) {
        if !self.standing.steps_down || !self.commits.are_over() {
            return;
        }
        self.becomes_read_only(ctx);
        (self.standing.steps_down, self.standing.stands_down) = (false, true);
        match self.standing.source {
            Some(successor) => self.follow_another(successor, ctx),
            None => self.keep_standing(ctx),
        }
    }

    /// Drops what it has and copies another server from the start. Who accepts writes has to stand
    /// down first, and what is on its way to the disk to get there: the operator says it again.
    pub(super) fn become_copy(&mut self, source: ProcessId, ctx: &mut Ctx<'_>) {
        if self.writable {
            return self.demote(None);
        }
        if self.applies() {
            return;
        }
        for conn in self.sessions.keys().copied().collect::<Vec<_>>() {
            ctx.close(conn);
            self.ends_session(conn, ctx);
        }
        ctx.truncate(BINLOG, 0);
        self.store = Store::default();
        self.last = 0;
        self.commits = Commits::new(&self.options, 0);
        self.binlog = Binlog::found(0, ctx);
        self.forget_relay();
        self.follow_another(source, ctx);
    }
}
