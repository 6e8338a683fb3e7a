//! Blocks: what a NameNode has beside its namespace when there are DataNodes.
//!
//! Here: its state, what an edit means for copies, safe mode's count, the monitors.
//! Never here: decisions (`protocols::namenode::blocks`); calls of DataNodes (`datanode_calls`) and
//! clients (`client_blocks`).
//! Modelled on: Hadoop `FSNamesystem`, `HeartbeatManager.Monitor`, `RedundancyMonitor` (3.4.1).

mod client_blocks;
mod datanode_calls;
mod leases;
mod options;

use self::datanode_calls::DatanodeCalls;
pub(in super::super) use self::options::BlocksOptions;
pub use self::options::BlocksSetup;
use super::shared_journal::SharedJournal;
use super::{NameNode, marks, tags};
use crate::engine::ctx::Ctx;
use crate::engine::dice::{self, below};
use crate::engine::id::ProcessId;
use crate::engine::process::Tag;
use crate::engine::time::{Monotonic, SimDuration};
use crate::history::Fact;
use crate::protocols::namenode::blocks::datanodes::{DatanodeId, Datanodes};
use crate::protocols::namenode::blocks::manager::{BlockManager, Unregistered};
use crate::protocols::namenode::blocks::placement::Place;
use crate::protocols::namenode::blocks::stored::BlockId;
use crate::protocols::namenode::leases::Leases;
use crate::protocols::namenode::namespace::Change;
use crate::protocols::namenode::retry_cache::CallKey;
use crate::protocols::namenode::transition::{HaState, StepOutcome};

const PLACEMENT: dice::Purpose = dice::Purpose::named("namenode/placement");

/// `HeartbeatManager.Monitor` looks every 5 s whether the recheck interval is over.
const HEARTBEAT_TICK: SimDuration = SimDuration::from_secs(5);

/// What knows of copies.
#[derive(Clone)]
pub(super) struct Blocks {
    setup: BlocksSetup,
    options: BlocksOptions,
    manager: BlockManager,
    calls: DatanodeCalls,
    pub(super) leases: Leases,
    /// By process.
    ids: Vec<Option<DatanodeId>>,
    /// Counts draws.
    draws: u64,
    /// Whether copies were lacking after the last round.
    lacked: bool,
    /// When the timer of the next look for dead DataNodes was armed.
    looked: Monotonic,
}

impl Blocks {
    pub(super) fn new(setup: BlocksSetup, options: BlocksOptions) -> Blocks {
        let sites = setup.datanodes.iter().map(|(_, site)| *site).collect();
        let mut ids = vec![None; setup.places.len()];
        for (id, (process, _)) in (0..).zip(setup.datanodes.iter()) {
            ids[process.index()] = Some(DatanodeId(id));
        }
        let datanodes = Datanodes::new(sites, options.datanodes);
        Blocks {
            manager: BlockManager::new(datanodes, options.redundancy, setup.rules),
            calls: DatanodeCalls::default(),
            leases: Leases::new(options.lease_hard_limit),
            ids,
            draws: 0,
            lacked: false,
            looked: Monotonic::from_nanos(0),
            setup,
            options,
        }
    }

    fn id_of(&self, process: ProcessId) -> Option<DatanodeId> {
        self.ids.get(process.index()).copied().flatten()
    }

    fn process_of(&self, id: DatanodeId) -> ProcessId {
        self.setup.datanodes[id.index()].0
    }

    fn place_of(&self, process: ProcessId) -> Place {
        self.setup.places.get(process.index()).copied().unwrap_or_default()
    }
}

/// Draws of one decision.
fn draws(first: &mut u64, ctx: &Ctx<'_>) -> impl FnMut(u64) -> u64 {
    |bound| {
        *first += 1;
        below(ctx.dice(PLACEMENT, *first).first(), bound)
    }
}

impl<S: SharedJournal + Clone + Send + 'static> NameNode<S> {
    /// Edits have been loaded at a start: from here on DataNodes are heard.
    pub(super) fn start_blocks(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(blocks) = &mut self.blocks {
            blocks.looked = ctx.now().monotonic;
            let ticks = blocks.options.recheck.as_nanos() / HEARTBEAT_TICK.as_nanos() + 1;
            ctx.arm_quietly(HEARTBEAT_TICK.times(ticks), Tag::new(tags::HEARTBEAT_CHECK));
        }
    }

    /// A change of the namespace was made or replayed.
    pub(super) fn change_blocks(&mut self, change: Change, call: Option<CallKey>, now: Monotonic) {
        let Some(blocks) = &mut self.blocks else { return };
        blocks.leases.apply(change, call, now);
        let touched: Vec<BlockId> = match change {
            Change::AddBlock { file, .. } | Change::SetReplication { file, .. } => {
                self.namespace.blocks().of(file).collect()
            }
            Change::UpdateBlock { block, .. } => vec![block],
            Change::Close { parent, name, last } => {
                if last.is_some() {
                    blocks.manager.forget(self.namespace.take_dropped());
                }
                let file = self.namespace.child(parent, name).map(|inode| inode.id);
                file.map_or(Vec::new(), |file| self.namespace.blocks().of(file).collect())
            }
            Change::Delete { .. } | Change::AbandonBlock { .. } | Change::DeleteSnapshot(_) => {
                return blocks.manager.forget(self.namespace.take_dropped());
            }
            Change::Mkdir { .. }
            | Change::Add { .. }
            | Change::Rename { .. }
            | Change::ReassignLease { .. }
            | Change::CreateSnapshot(_)
            | Change::SetGenerationStamp(_) => return,
        };
        for id in touched {
            blocks.manager.applied(id, now, self.namespace.blocks());
        }
    }

    /// Whether a promotion would believe old news of an unfinished copy that is whole by now.
    pub(super) fn waits_to_condemn(&self) -> bool {
        let stored = self.namespace.blocks();
        self.blocks.as_ref().is_some_and(|blocks| blocks.manager.waits_to_condemn(stored))
    }

    /// Part of a promotion: the catch-up is over.
    pub(super) fn lead_blocks(&mut self) -> StepOutcome {
        if let Some(blocks) = self.blocks.as_mut().filter(|blocks| !blocks.manager.leads())
            && blocks.manager.lead(self.namespace.blocks()) == Err(Unregistered)
        {
            return StepOutcome::Failed("corrupt block reported for an unregistered DataNode");
        }
        self.care_for_blocks();
        StepOutcome::Done
    }

    /// Part of a demotion.
    pub(super) fn follow_blocks(&mut self) {
        if let Some(blocks) = &mut self.blocks {
            blocks.manager.follow();
        }
    }

    /// Copies are made up for by an active NameNode that is out of safe mode.
    pub(super) fn care_for_blocks(&mut self) {
        let is_on = self.safe_mode.is_on();
        if let Some(blocks) = self.blocks.as_mut().filter(|blocks| !is_on && blocks.manager.leads())
        {
            blocks.manager.care(self.namespace.blocks());
        }
    }

    /// `adjustBlockTotals`: edits were replayed, or all of them are.
    pub(super) fn count_after_edits(&mut self, ctx: &mut Ctx<'_>) {
        if self.blocks.as_ref().is_some_and(|blocks| blocks.manager.rules.counts_after_edits) {
            self.count_safe_blocks(ctx);
        }
    }

    /// `checkSafeMode`: something was reported or replayed.
    pub(super) fn count_safe_blocks(&mut self, ctx: &mut Ctx<'_>) {
        let Some(blocks) = self.blocks.as_ref().filter(|_| self.safe_mode.is_on()) else { return };
        let stored = self.namespace.blocks();
        let safe = blocks.manager.safe(blocks.options.replication_min, stored);
        self.safe_mode.reported(stored.total(), safe, blocks.manager.datanodes.live());
        self.watch_safe_mode(ctx);
    }

    /// `HeartbeatManager.heartbeatCheck`.
    pub(super) fn on_heartbeat_check(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.now().monotonic;
        // `shouldAbortHeartbeatCheck`: it was the NameNode that stood still.
        let paused = |blocks: &Blocks| {
            blocks.options.recheck.times(2) + HEARTBEAT_TICK < now.since(blocks.looked)
        };
        let skips = self.safe_mode.is_on() || self.blocks.as_ref().is_some_and(paused);
        self.start_blocks(ctx);
        let Some(blocks) = self.blocks.as_mut().filter(|_| !skips) else { return };
        for (dead, lost) in blocks.manager.expire(now, self.namespace.blocks()) {
            let (_, missing) = blocks.manager.lacking(self.namespace.blocks());
            let datanode = u64::from(blocks.process_of(dead).0);
            let fields = [datanode, lost, missing, 0];
            ctx.note(Fact::Noted { name: marks::DATANODE_DEAD.note(), fields });
        }
    }

    /// The redundancy monitor of an active NameNode begins.
    fn start_redundancy(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(blocks) = &self.blocks {
            let tag = Tag::with(tags::REDUNDANCY, self.term.0);
            ctx.arm_quietly(blocks.options.redundancy_interval, tag);
        }
    }

    /// The monitors that care for blocks and leases.
    pub(super) fn start_block_monitors(&mut self, ctx: &mut Ctx<'_>) {
        self.start_redundancy(ctx);
        self.start_leases(ctx);
    }

    /// `RedundancyMonitor`, one round.
    pub(super) fn on_redundancy(&mut self, term: u64, ctx: &mut Ctx<'_>) {
        if self.state != HaState::Active || self.term.0 != term {
            return;
        }
        self.start_redundancy(ctx);
        let Some(blocks) = self.blocks.as_mut().filter(|blocks| blocks.manager.cares()) else {
            return;
        };
        let now = ctx.now().monotonic;
        blocks.manager.work(now, self.namespace.blocks(), &mut draws(&mut blocks.draws, ctx));
        if blocks.lacked != blocks.manager.can_be_mended() {
            blocks.lacked = !blocks.lacked;
            let (lacking, missing) = blocks.manager.lacking(self.namespace.blocks());
            let note = if blocks.lacked { marks::COPIES_LACKING } else { marks::COPIES_THERE };
            ctx.note(Fact::Noted { name: note.note(), fields: [lacking, missing, 0, 0] });
        }
    }
}
