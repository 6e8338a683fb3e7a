//! Moments: who was active when the first fault struck, and when each step was heard of.
//!
//! Here: the first few moments of each name; whether commands failed.
//! Never here: what a step means.
//! Modelled on: the first matching line of a daemon's log.

use super::record::MomentRecord;
use crate::collections::OrdMap;
use crate::engine::time::SimTime;
use crate::history::NoteName;
use crate::systems::Registry;

/// So many moments of a name are kept.
pub const NTH_MAX: usize = 8;

/// First moments by name; nothing is kept before a fault struck.
#[derive(Clone, Debug, Default)]
pub(super) struct Moments {
    /// `None`: no fault struck yet.
    active_at_onset: Option<Vec<String>>,
    first: OrdMap<NoteName, Vec<SimTime>>,
    /// Whether each command has failed that has ended; `None`: none has.
    pub(super) commands_failed: Option<bool>,
}

impl Moments {
    /// A fault struck while these were active.
    pub(super) fn struck(&mut self, active: Vec<String>) {
        self.active_at_onset.get_or_insert(active);
    }

    pub(super) fn active_at_onset(&self) -> &[String] {
        self.active_at_onset.as_deref().unwrap_or_default()
    }

    pub(super) fn noted(&mut self, at: SimTime, name: NoteName) {
        if self.active_at_onset.is_some() {
            let moments = self.first.entry(name).or_default();
            if moments.len() < NTH_MAX {
                moments.push(at);
            }
        }
    }

    pub(super) fn command_ended(&mut self, has_failed: bool) {
        if self.active_at_onset.is_some() {
            *self.commands_failed.get_or_insert(true) &= has_failed;
        }
    }

    /// Those up to `end`, in order of time.
    pub(super) fn records(&self, end: SimTime, registry: &Registry) -> Vec<MomentRecord> {
        let named = registry.notes().flat_map(|spec| {
            let moments = self.first.get(&spec.note()).into_iter().flatten();
            let so_far = moments.copied().filter(|at| *at <= end);
            so_far.map(|at| MomentRecord { name: spec.name.to_string(), at })
        });
        let mut found: Vec<MomentRecord> = named.collect();
        found.sort_by(|one, other| (one.at, &one.name).cmp(&(other.at, &other.name)));
        found
    }
}
