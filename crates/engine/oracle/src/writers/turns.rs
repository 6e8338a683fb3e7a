//! Finds several leaders among programs that do not record their terms.
//!
//! A program that has news before each write, for example from a node that marks its task, always
//! seems to be newly elected. But one that really takes turns gives up its node in between, and a
//! failover has a cause. A writer that keeps returning without either has never stopped leading.

use hadr_core::collections::OrdMap;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::{SimDuration, SimTime};

use super::terms::Takeover;

/// A failover and a handover back can explain the first returns of a writer.
const RETURNS_MAX: u32 = 2;

/// The writes with which one program has replaced another while it kept its node.
#[derive(Clone, Copy, Debug)]
struct Returns {
    first: SimTime,
    count: u32,
}

/// The changes of writer in one group of programs.
#[derive(Clone, Debug, Default)]
pub(super) struct Turns {
    last_write: Option<Takeover>,
    returns: OrdMap<ProcessId, Returns>,
    pub(super) last_return: Option<SimTime>,
}

impl Turns {
    /// A program has started, resumed, or seen its session change, which may cause a failover.
    pub(super) fn on_disturbed(&mut self) {
        self.returns.clear();
    }

    /// Notes a write whose term looks valid. If its writer and the previous one both lead, returns
    /// the previous write.
    pub(super) fn on_write(
        &mut self,
        write: Takeover,
        keeps_node: bool,
        overlap_max: SimDuration,
    ) -> Option<Takeover> {
        let previous = self.last_write.replace(write);
        if !keeps_node {
            self.returns.remove(&write.by);
            return None;
        }
        let rival = previous.filter(|previous| previous.by != write.by)?;
        let returns = self.returns.entry(write.by).or_insert(Returns { first: write.at, count: 0 });
        returns.count += 1;
        self.last_return = Some(write.at);
        let is_lasting = RETURNS_MAX < returns.count && overlap_max < write.at.since(returns.first);
        is_lasting.then_some(rival)
    }
}
