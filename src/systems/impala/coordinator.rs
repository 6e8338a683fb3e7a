//! Coordinator: queries of clients, each spread over the executors that are known.
//!
//! Here: where fragments go, when a query has failed, whether it is tried again.
//! Never here: what a fragment does (`executor`), how many queries may run (`admission`).
//! Modelled on: Impala `coordinator.cc`, `query-driver.cc`, `ImpalaServer::
//! CancelQueriesOnFailedBackends`.
//! Left out: reports of fragments that are still at work; a client that waits to close its query.

use super::admission::{Admission, Decision};
use super::api::{ControlMessage, Ending, ImpalaHiveServer2, Load, QueryId, Sql};
use super::files::{Asked, Insert};
use super::links::Peers;
use super::membership::Membership;
use super::system::{BLACKLISTED, BLACKLISTS, CANCELLED};
use crate::collections::OrdMap;
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::{Tag, Timer};
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::Fact;
use crate::mutation;
use crate::systems::hms::api::TableName;

/// The kind of the timer for [`Coordinator::look_for_silence`].
pub(super) const SILENCE: u32 = 0x50;
/// The kind of the timer for [`Coordinator::give_up`].
pub(super) const QUEUED: u32 = 0x51;
/// The kind of the timer for [`Coordinator::on_exec_timeout`].
pub(super) const EXEC: u32 = 0x52;

/// How far an executor is with its fragment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Asked,
    Executing,
    Finished,
}

#[derive(Clone, Debug)]
pub(super) struct Query {
    asked: Asked,
    /// What becomes of its rows; none: the client gets them.
    insert: Option<(TableName, u64)>,
    executors: OrdMap<ProcessId, Stage>,
    began: Monotonic,
    /// Until all executors have taken their fragments.
    limit: Timer,
    /// No try comes after this one.
    is_last: bool,
    /// `blacklisted_executor_addresses`: who has failed it. They count without any blacklist too.
    avoids: Vec<ProcessId>,
    /// Its client has an error or another try, and `StartBackendExec` still waits.
    is_cancelled: bool,
}

impl Query {
    /// Executors that have not taken their fragments.
    fn awaited(&self) -> impl Iterator<Item = ProcessId> {
        self.executors.iter().filter(|(_, stage)| **stage == Stage::Asked).map(|(one, _)| *one)
    }
}

/// The coordinating part of a daemon.
#[derive(Clone, Debug)]
pub(super) struct Coordinator {
    /// `retry_failed_queries`
    retries: bool,
    /// How long an executor may take to accept its fragment.
    exec_max: SimDuration,
    /// How long an executor may say nothing of its fragment.
    silence_max: SimDuration,
    /// None: any number of queries may run.
    admission: Option<Admission<Query>>,
    queries: OrdMap<QueryId, Query>,
    last: u64,
}

impl Coordinator {
    pub(super) const fn new(
        retries: bool,
        exec_max: SimDuration,
        silence_max: SimDuration,
        admission: Option<Admission<Query>>,
    ) -> Coordinator {
        Coordinator { retries, exec_max, silence_max, admission, queries: OrdMap::new(), last: 0 }
    }

    /// `GetMaxReportRetryMs`, checked ten times as often: an executor that was cut off while it had
    /// a fragment will never say how it ended. Such a query is not tried again.
    pub(super) fn look_for_silence(&mut self, peers: &mut Peers, ctx: &mut Ctx<'_>) {
        ctx.arm(self.silence_max.scaled(1, 10), Tag::new(SILENCE));
        let now = ctx.now().monotonic;
        let mut over = Vec::new();
        for (id, query) in &mut self.queries {
            // `GetCoordinator` is null until `Exec` has returned.
            if query.awaited().next().is_none() && self.silence_max <= now.since(query.began) {
                query.is_last = true;
                over.push(*id);
            }
        }
        for id in over {
            self.fail(id, peers, ctx);
        }
    }

    /// A client asks.
    pub(super) fn execute(
        &mut self,
        asked: Asked,
        insert: Option<(TableName, u64)>,
        peers: &mut Peers,
        ctx: &mut Ctx<'_>,
    ) {
        let query = Query {
            asked,
            insert,
            executors: OrdMap::new(),
            began: ctx.now().monotonic,
            limit: Timer::NONE,
            is_last: !self.retries || insert.is_some(),
            avoids: Vec::new(),
            is_cancelled: false,
        };
        self.submit(query, peers, ctx);
    }

    fn submit(&mut self, query: Query, peers: &mut Peers, ctx: &mut Ctx<'_>) {
        let Some(admission) = &mut self.admission else { return self.begin(query, peers, ctx) };
        match admission.submit(query) {
            Decision::Admitted(query) => self.begin(query, peers, ctx),
            Decision::Queued(number) => {
                ctx.arm(admission.timeout, Tag::with(QUEUED, number));
            }
            Decision::Rejected(query) => fail(query.asked, ctx),
        }
    }

    /// A query has waited for too long until it may begin.
    pub(super) fn give_up(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let waits = self.admission.as_mut().and_then(|admission| admission.give_up(number));
        waits.into_iter().for_each(|query| fail(query.asked, ctx));
    }

    /// Queries that may begin by now do. Gives whether others have to hear of the load.
    pub(super) fn dequeue(&mut self, peers: &mut Peers, ctx: &mut Ctx<'_>) -> bool {
        let Some(admission) = &mut self.admission else { return false };
        for query in admission.dequeue() {
            self.begin(query, peers, ctx);
        }
        self.admission.as_ref().is_some_and(Admission::is_changed)
    }

    /// What the topic says of the others' load. Gives the own one if they have to be told.
    pub(super) fn hear(&mut self, loads: &OrdMap<ProcessId, Load>, me: ProcessId) -> Option<Load> {
        let admission = self.admission.as_mut()?;
        admission.hear(loads, me);
        admission.publish()
    }

    /// A query that was admitted is over.
    fn end(&mut self, id: QueryId, ctx: &mut Ctx<'_>) -> Option<Query> {
        let query = self.queries.remove(&id)?;
        ctx.cancel(query.limit);
        self.admission.iter_mut().for_each(Admission::release);
        Some(query)
    }

    fn begin(&mut self, mut query: Query, peers: &mut Peers, ctx: &mut Ctx<'_>) {
        query.began = ctx.now().monotonic;
        self.last += 1;
        let life = u64::from(ctx.me().0) << 40 | u64::from(ctx.starts()) << 28;
        let id = QueryId(life + self.last);
        let mut executors = peers.membership.executors(ctx.now().monotonic);
        executors.retain(|executor| !query.avoids.contains(executor));
        if executors.is_empty() {
            self.admission.iter_mut().for_each(Admission::release);
            return fail(query.asked, ctx);
        }
        // The rows of a partition go to one writer, by their hash.
        let writer = query.insert.map(|(_, content)| (content, content % executors.len() as u64));
        for (at, executor) in executors.iter().enumerate() {
            let next = executors[(at + 1) % executors.len()];
            let next = Some(next).filter(|next| next != executor);
            let writes = writer.filter(|(_, writer)| *writer == at as u64);
            let writes = writes.map(|(content, _)| content);
            peers.links.send(*executor, ControlMessage::Execute { query: id, next, writes }, ctx);
        }
        query.executors = executors.into_iter().map(|one| (one, Stage::Asked)).collect();
        query.limit = ctx.arm(self.exec_max, Tag::with(EXEC, id.0));
        self.queries.insert(id, query);
    }

    /// An executor has taken its fragment.
    pub(super) fn on_executing(
        &mut self,
        (id, executor): (QueryId, ProcessId),
        peers: &mut Peers,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(query) = self.queries.get_mut(&id) else { return };
        // Its report comes over another connection, and may have come first.
        if let Some(stage @ Stage::Asked) = query.executors.get_mut(&executor) {
            *stage = Stage::Executing;
        }
        if query.is_cancelled && query.awaited().next().is_none() {
            self.fail(id, peers, ctx);
        }
    }

    /// Whoever has not taken its fragment by now is to blame.
    pub(super) fn on_exec_timeout(&mut self, id: QueryId, peers: &mut Peers, ctx: &mut Ctx<'_>) {
        let Some(query) = self.queries.get_mut(&id) else { return };
        let silent: Vec<ProcessId> = query.awaited().collect();
        if !silent.is_empty() {
            silent.iter().for_each(|one| blacklist(*one, &mut peers.membership, ctx));
            query.avoids.extend(silent);
            self.fail(id, peers, ctx);
        }
    }

    /// A fragment has ended. Gives an insert whose rows are all written.
    pub(super) fn on_report(
        &mut self,
        (id, executor): (QueryId, ProcessId),
        ending: Ending,
        peers: &mut Peers,
        ctx: &mut Ctx<'_>,
    ) -> Option<Insert> {
        let query = self.queries.get_mut(&id)?;
        query.executors.insert(executor, Stage::Finished);
        match ending {
            Ending::Well => {}
            Ending::Unreachable(daemon) if daemon != ctx.me() => {
                if !mutation!("impala/no-blacklisting") {
                    blacklist(daemon, &mut peers.membership, ctx);
                }
                query.avoids.push(daemon);
            }
            // Another try would have the same coordinator, and find no more.
            Ending::Unreachable(_) | Ending::NoData => query.is_last = true,
        }
        if ending != Ending::Well || query.is_cancelled && query.awaited().next().is_none() {
            self.fail(id, peers, ctx);
        } else if query.executors.values().all(|stage| *stage == Stage::Finished) {
            let Query { asked, insert, .. } = self.end(id, ctx)?;
            if let Some((name, content)) = insert {
                return Some(Insert { asked, name, content, query: id });
            }
            ctx.send::<ImpalaHiveServer2>(asked.0, Sql::Done(asked.1, None));
        }
        None
    }

    /// A daemon cannot be reached: fragments that it has not taken will not be executed.
    pub(super) fn on_broken(&mut self, executor: ProcessId, peers: &mut Peers, ctx: &mut Ctx<'_>) {
        let mut failed = Vec::new();
        for (id, query) in &mut self.queries {
            if query.awaited().any(|one| one == executor) {
                query.avoids.push(executor);
                failed.push(*id);
            }
        }
        if !failed.is_empty() {
            blacklist(executor, &mut peers.membership, ctx);
        }
        for id in failed {
            self.fail(id, peers, ctx);
        }
    }

    fn without(&self, peers: &Peers) -> impl Iterator<Item = QueryId> {
        let is_gone = |(executor, stage): (&ProcessId, &Stage)| {
            *stage != Stage::Finished && !peers.membership.has(*executor)
        };
        let queries = self.queries.iter().filter(|(_, query)| !query.is_cancelled);
        queries.filter(move |(_, query)| query.executors.iter().any(is_gone)).map(|(id, _)| *id)
    }

    /// Whether a query needs somebody who is no longer a member.
    pub(super) fn misses(&self, peers: &Peers) -> bool {
        self.without(peers).next().is_some()
    }

    /// Queries that do are cancelled. One that is not yet started everywhere keeps its place in the
    /// pool: `StartBackendExec` waits for its calls whatever happens.
    pub(super) fn on_members(&mut self, peers: &mut Peers, ctx: &mut Ctx<'_>) {
        let failed: Vec<QueryId> = self.without(peers).collect();
        if !failed.is_empty() {
            let fields = [failed.len() as u64, 0, 0, 0];
            ctx.note(Fact::Noted { name: CANCELLED.note(), fields });
        }
        for id in failed {
            match self.queries.get_mut(&id) {
                Some(query) if query.awaited().next().is_some() => {
                    let told = query.clone();
                    query.is_cancelled = true;
                    self.retry_or_fail(told, peers, ctx);
                }
                _ => self.fail(id, peers, ctx),
            }
        }
    }

    fn fail(&mut self, id: QueryId, peers: &mut Peers, ctx: &mut Ctx<'_>) {
        let Some(query) = self.end(id, ctx) else { return };
        for (executor, stage) in &query.executors {
            if *stage != Stage::Finished && peers.membership.has(*executor) {
                peers.links.send(*executor, ControlMessage::Cancel(id), ctx);
            }
        }
        if !query.is_cancelled {
            self.retry_or_fail(query, peers, ctx);
        }
    }

    fn retry_or_fail(&mut self, query: Query, peers: &mut Peers, ctx: &mut Ctx<'_>) {
        match query.is_last {
            true => fail(query.asked, ctx),
            false => self.submit(Query { is_last: true, ..query }, peers, ctx),
        }
    }
}

fn fail((client, number): Asked, ctx: &mut Ctx<'_>) {
    ctx.send::<ImpalaHiveServer2>(client, Sql::Failed(number));
}

fn blacklist(daemon: ProcessId, membership: &mut Membership, ctx: &mut Ctx<'_>) {
    if membership.blacklist(daemon, ctx.now().monotonic) {
        ctx.mark(BLACKLISTED.mark());
        let fields = [u64::from(daemon.0), 0, 0, 0];
        ctx.note(Fact::Noted { name: BLACKLISTS.note(), fields });
    }
}
