//! Executor: fragments of queries, which pass rows on to each other.
//!
//! Here: work, the stream to the next fragment, the report of the end.
//! Never here: who gets which fragment (`coordinator`); how data are read and written (`files`).
//! Modelled on: Impala `fragment-instance-state.cc`, `krpc-data-stream-sender.cc`. Each fragment
//! passes its rows on to one other, not to all.

use std::collections::VecDeque;

use super::api::{ControlMessage, Ending, QueryId};
use super::links::Links;
use super::membership::Membership;
use crate::collections::{OrdMap, OrdSet};
use crate::engine::ctx::Ctx;
use crate::engine::id::ProcessId;
use crate::engine::process::Tag;
use crate::engine::time::SimDuration;

/// A fragment's work is done; of which query.
pub(super) const WORKED: u32 = 0x20;
/// `status_report_interval_ms`: reports that were not answered are sent again.
pub(super) const REPORT: u32 = 0x21;

const REPORT_PERIOD: SimDuration = SimDuration::from_secs(5);
/// Streams that ended before their receiver had begun. Upstream forgets them after two minutes.
const EARLY_MAX: usize = 1_000;

#[derive(Clone, Copy, Debug)]
struct Fragment {
    coordinator: ProcessId,
    next: Option<ProcessId>,
    /// What it has to write yet.
    writes: Option<u64>,
    /// It has all rows that it gets.
    is_fed: bool,
    has_worked: bool,
    /// The next fragment has all rows of this one.
    is_taken: bool,
    /// It has ended, and says so.
    report: Option<Ending>,
}

/// What a fragment wants of HDFS.
#[derive(Clone, Copy, Debug)]
pub(super) enum Wish {
    /// The rows that it begins with.
    Scan(QueryId),
    /// That an insert's rows are written, which its coordinator will move.
    Write((QueryId, u64), ProcessId),
}

/// The executing part of a daemon.
#[derive(Clone, Debug)]
pub(super) struct Executor {
    work: SimDuration,
    fragments: OrdMap<QueryId, Fragment>,
    early: OrdSet<QueryId>,
    wishes: VecDeque<Wish>,
}

impl Executor {
    pub(super) const fn new(work: SimDuration) -> Executor {
        Executor { work, fragments: OrdMap::new(), early: OrdSet::new(), wishes: VecDeque::new() }
    }

    pub(super) fn execute(
        &mut self,
        (query, next, writes): (QueryId, Option<ProcessId>, Option<u64>),
        coordinator: ProcessId,
        links: &mut Links,
        ctx: &mut Ctx<'_>,
    ) {
        let fragment = Fragment {
            coordinator,
            next,
            writes,
            is_fed: next.is_none() || self.early.remove(&query),
            has_worked: false,
            is_taken: next.is_none(),
            report: None,
        };
        self.fragments.insert(query, fragment);
        if let Some(next) = next {
            links.send(next, ControlMessage::TransmitData(query), ctx);
        }
        self.wishes.push_back(Wish::Scan(query));
    }

    /// What a fragment wants next.
    pub(super) fn wish(&mut self) -> Option<Wish> {
        self.wishes.pop_front()
    }

    /// A fragment has the rows that it begins with, if `is_well`.
    pub(super) fn on_scanned(
        &mut self,
        (query, is_well): (QueryId, bool),
        links: &mut Links,
        ctx: &mut Ctx<'_>,
    ) {
        if !is_well {
            self.end(query, Ending::NoData, links, ctx);
        } else if self.fragments.contains_key(&query) {
            let span = ctx.stretched(self.work);
            ctx.arm(span, Tag::with(WORKED, query.0));
        }
    }

    /// An insert's rows are in a file, if `is_well`.
    pub(super) fn on_written(
        &mut self,
        (query, is_well): (QueryId, bool),
        links: &mut Links,
        ctx: &mut Ctx<'_>,
    ) {
        self.end(query, if is_well { Ending::Well } else { Ending::NoData }, links, ctx);
    }

    pub(super) fn on_worked(&mut self, query: QueryId, links: &mut Links, ctx: &mut Ctx<'_>) {
        let Some(fragment) = self.fragments.get_mut(&query) else { return };
        fragment.has_worked = true;
        if let Some(next) = fragment.next {
            links.send(next, ControlMessage::EndDataStream(query), ctx);
        }
        self.look(query, links, ctx);
    }

    /// Another fragment has sent all its rows.
    pub(super) fn on_fed(&mut self, query: QueryId, links: &mut Links, ctx: &mut Ctx<'_>) {
        if let Some(fragment) = self.fragments.get_mut(&query) {
            fragment.is_fed = true;
            return self.look(query, links, ctx);
        }
        self.early.insert(query);
        if EARLY_MAX < self.early.len() {
            self.early.pop_first();
        }
    }

    /// The next fragment has them.
    pub(super) fn on_taken(&mut self, query: QueryId, links: &mut Links, ctx: &mut Ctx<'_>) {
        if let Some(fragment) = self.fragments.get_mut(&query) {
            fragment.is_taken = true;
            self.look(query, links, ctx);
        }
    }

    fn look(&mut self, query: QueryId, links: &mut Links, ctx: &mut Ctx<'_>) {
        let Some(fragment) = self.fragments.get_mut(&query) else { return };
        if fragment.has_worked && fragment.is_fed && fragment.is_taken {
            match fragment.writes.take() {
                Some(content) => {
                    let wish = Wish::Write((query, content), fragment.coordinator);
                    self.wishes.push_back(wish);
                }
                None => self.end(query, Ending::Well, links, ctx),
            }
        }
    }

    fn end(&mut self, query: QueryId, ending: Ending, links: &mut Links, ctx: &mut Ctx<'_>) {
        let Some(fragment) = self.fragments.get_mut(&query) else { return };
        fragment.report = Some(ending);
        links.send(fragment.coordinator, ControlMessage::Report { query, ending }, ctx);
    }

    /// A daemon cannot be reached. Reports to it are sent again later, rows are lost.
    pub(super) fn on_broken(&mut self, daemon: ProcessId, links: &mut Links, ctx: &mut Ctx<'_>) {
        let fragments = self.fragments.iter();
        let streams = |fragment: &Fragment| {
            fragment.next == Some(daemon) && !fragment.is_taken && fragment.report.is_none()
        };
        let lost: Vec<QueryId> =
            fragments.filter(|(_, fragment)| streams(fragment)).map(|(query, _)| *query).collect();
        for query in lost {
            self.end(query, Ending::Unreachable(daemon), links, ctx);
        }
        for (query, fragment) in &self.fragments {
            if fragment.coordinator == daemon && fragment.report.is_some() {
                ctx.arm(REPORT_PERIOD, Tag::with(REPORT, query.0));
            }
        }
    }

    pub(super) fn report_again(&self, query: QueryId, links: &mut Links, ctx: &mut Ctx<'_>) {
        let fragment = self.fragments.get(&query);
        if let Some(Fragment { coordinator, report: Some(ending), .. }) = fragment {
            let report = ControlMessage::Report { query, ending: *ending };
            links.send(*coordinator, report, ctx);
        }
    }

    /// It is cancelled, or its report has arrived.
    pub(super) fn forget(&mut self, query: QueryId) {
        self.fragments.remove(&query);
        self.early.remove(&query);
    }

    /// The same, where a coordinator may be a member that this daemon has not heard of yet.
    pub(super) fn on_gone(&mut self, gone: &OrdSet<ProcessId>) {
        self.fragments.retain(|_, fragment| !gone.contains(&fragment.coordinator));
    }

    /// Fragments of coordinators that are no longer members are cancelled.
    pub(super) fn on_members(&mut self, membership: &Membership) {
        self.fragments.retain(|_, fragment| membership.has(fragment.coordinator));
    }
}
