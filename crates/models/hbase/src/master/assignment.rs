//! Region states and their transitions: `AssignmentManager` and `TransitRegionStateProcedure`.
//!
//! Each state is stored, then published in `hbase:meta` (or, for that region, in ZooKeeper), and
//! only then acted on.

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::{Ctx, SimDuration, Tag};
use hadr_core::mutation;

use super::Clients;
use super::action_checks::AssignmentCheck;
use super::store::Row;
use crate::daemon::Services;
use crate::keys::ms;
use crate::names::{META, Phase, RegionId, RegionState, ServerName};
use crate::wire::{Procedure, RowRequest};
use crate::zk::{self, Query};
use crate::{events, tags};

/// `hbase.assignment.dispatch.wait.msec`
const QUEUE_WAIT: SimDuration = ms(150);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Progress {
    Storing,
    Publishing,
    Published,
    Queued,
    NeedsServer,
    Dispatched,
}

#[derive(Clone, Default)]
pub(super) struct Assignments {
    pub(super) online: OrdSet<ServerName>,
    /// Has user regions only once `hbase:meta` has been read.
    pub(super) states: OrdMap<RegionId, RegionState>,
    in_transition: OrdMap<RegionId, Progress>,
    pub(super) check: AssignmentCheck,
}

impl Assignments {
    /// Adopts the newer of a region's stored and published states, and resumes its transition.
    pub(super) fn load(&mut self, region: RegionId, published: u64, io: &Services) {
        let stored = Row::Region(region).get(io).unwrap_or(0);
        self.states.insert(region, RegionState::decode(stored.max(published)));
        let progress = if published < stored { Progress::Storing } else { Progress::Published };
        self.in_transition.insert(region, progress);
    }

    pub(super) const fn is_loaded(&self) -> bool {
        1 < self.states.len()
    }

    pub(super) const fn transitions(&self) -> usize {
        self.in_transition.len()
    }

    pub(super) fn is_open(&self, region: RegionId) -> bool {
        !self.in_transition.contains_key(&region)
            && self.states.get(&region).is_some_and(|state| self.online.contains(&state.server))
    }

    /// Includes regions that the server has closed but that have no new server yet.
    pub(super) fn regions_on(&self, server: ServerName) -> Vec<RegionId> {
        self.states.iter().filter(|(_, state)| state.server == server).map(|(id, _)| *id).collect()
    }

    fn change(
        &mut self,
        region: RegionId,
        phase: Phase,
        server: ServerName,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        let old = self.states[&region];
        let new = RegionState { version: old.version + 1, phase, server };
        ctx.check(self.check.may_change(old, new));
        self.states.insert(region, new);
        self.in_transition.insert(region, Progress::Storing);
        Row::Region(region).put(new.encode(), io, ctx);
    }

    /// Assigns a region without asking its server to close it.
    pub(super) fn reassign(&mut self, region: RegionId, io: &mut Services, ctx: &mut Ctx<'_>) {
        self.change(region, Phase::Closed, self.states[&region].server, io, ctx);
    }

    pub(super) fn start_move(&mut self, region: RegionId, io: &mut Services, ctx: &mut Ctx<'_>) {
        if self.is_open(region) && 1 < self.online.len() {
            let server = self.states[&region].server;
            events::record(events::MOVING, &[region.into(), server.process().0.into()], ctx);
            self.change(region, Phase::Closing, server, io, ctx);
        }
    }

    /// The user regions of each online server.
    fn loads(&self) -> OrdMap<ServerName, Vec<RegionId>> {
        let mut loads: OrdMap<_, _> =
            self.online.iter().map(|server| (*server, Vec::new())).collect();
        for (region, state) in self.states.range(META + 1..) {
            if let Some(load) = state.holder().and_then(|server| loads.get_mut(&server)) {
                load.push(*region);
            }
        }
        loads
    }

    /// Evens out the number of regions on each server (`SimpleLoadBalancer`).
    pub(super) fn balance(&mut self, io: &mut Services, ctx: &mut Ctx<'_>) {
        let mut loads = Vec::from_iter(self.loads().into_values());
        loop {
            loads.sort_by_key(Vec::len);
            let [lightest, .., heaviest] = &mut loads[..] else { return };
            let is_uneven = lightest.len() + 1 < heaviest.len();
            let Some(region) = heaviest.pop_if(|_| is_uneven) else { return };
            lightest.push(region);
            self.start_move(region, io, ctx);
        }
    }

    pub(super) fn on_published(&mut self, region: RegionId, word: u64) {
        if self.states[&region].encode() == word {
            self.in_transition.insert(region, Progress::Published);
        }
    }

    pub(super) fn on_queue_timer(&mut self) {
        let queued = self.in_transition.values_mut().filter(|step| **step == Progress::Queued);
        queued.for_each(|progress| *progress = Progress::NeedsServer);
    }

    /// The procedure that a state waits for.
    const fn procedure(region: RegionId, state: RegionState) -> Option<Procedure> {
        match state.phase {
            Phase::Opening => Some(Procedure::Open { region, version: state.version }),
            Phase::Closing => Some(Procedure::Close { region, version: state.version }),
            Phase::Open | Phase::Closed => None,
        }
    }

    /// A report for a region that is not loaded yet can be dropped: its procedure is sent again.
    pub(super) fn on_done(
        &mut self,
        server: ServerName,
        procedure: Procedure,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) {
        let (region, phase) = match procedure {
            Procedure::Open { region, .. } => (region, Phase::Open),
            Procedure::Close { region, .. } => (region, Phase::Closed),
            Procedure::SplitWal(_) | Procedure::ClaimQueues(_) => return,
        };

        // Reports are retried and can be late. One for an earlier transition could mark a region
        // as closed, and so give it a second server, while it is open.
        let state = self.states.get(&region).filter(|state| state.server == server);
        let is_awaited = state.and_then(|state| Self::procedure(region, *state)) == Some(procedure);
        if mutation!("hbase/accept-stale-report", is_awaited, state.is_some()) {
            self.change(region, phase, server, io, ctx);
        }
    }

    /// Returns whether any transition advanced.
    pub(super) fn poll(
        &mut self,
        clients: &mut Clients,
        io: &mut Services,
        ctx: &mut Ctx<'_>,
    ) -> bool {
        let is_ready = |(region, progress): &(RegionId, Progress)| match progress {
            Progress::Storing => Row::Region(*region).get(io) == Some(self.states[region].encode()),
            Progress::Published => true,
            Progress::NeedsServer => !self.online.is_empty(),
            Progress::Publishing | Progress::Queued | Progress::Dispatched => false,
        };
        let mut all = self.in_transition.iter().map(|(region, progress)| (*region, *progress));
        let Some((region, progress)) = all.find(is_ready) else { return false };
        let state = self.states[&region];
        if progress == Progress::Storing {
            let value = state.encode();
            if region == META {
                io.zk.set(Query::MetaPublished(value), zk::META_LOCATION, value);
            } else {
                clients.catalog.call(RowRequest::PutVersion { row: region.into(), value }, ctx);
            }
            self.in_transition.insert(region, Progress::Publishing);
        } else if progress == Progress::NeedsServer {
            let loads = self.loads().into_iter();
            let best = loads.min_by_key(|(server, load)| (*server == state.server, load.len()));
            self.change(region, Phase::Opening, best.expect("a server is online").0, io, ctx);
        } else if let Some(procedure) = Self::procedure(region, state) {
            // If the server has expired, its crash procedure takes the region over.
            if self.online.contains(&state.server) {
                clients.dispatcher.dispatch(state.server, procedure, ctx);
            }
            self.in_transition.insert(region, Progress::Dispatched);
        } else if state.phase == Phase::Closed {
            ctx.arm(QUEUE_WAIT, Tag::new(tags::ASSIGN));
            self.in_transition.insert(region, Progress::Queued);
        } else {
            self.in_transition.remove(&region);
        }
        true
    }
}
