//! Records the active nodes at the first fault, the first times of each named event after it, and
//! whether operator commands failed.

use hadr_core::collections::OrdMap;
use hadr_core::engine::time::SimTime;
use hadr_core::history::EventName;
use hadr_core::model::Registry;

use super::record::EventRecord;

/// Number of occurrences kept per event name.
pub const NTH_MAX: usize = 8;

/// Events before the first fault are ignored.
#[derive(Clone, Debug, Default)]
pub(super) struct EventTimes {
    /// `None` until a fault is injected.
    active_at_onset: Option<Vec<String>>,
    first: OrdMap<EventName, Vec<SimTime>>,
    /// Whether all completed commands failed. `None` if none has completed.
    pub(super) commands_failed: Option<bool>,
}

impl EventTimes {
    /// Records the active nodes if this is the first fault.
    pub(super) fn on_fault(&mut self, active: Vec<String>) {
        self.active_at_onset.get_or_insert(active);
    }

    pub(super) fn active_at_onset(&self) -> &[String] {
        self.active_at_onset.as_deref().unwrap_or_default()
    }

    pub(super) fn on_event(&mut self, at: SimTime, name: EventName) {
        if self.active_at_onset.is_some() {
            let times = self.first.entry(name).or_default();
            if times.len() < NTH_MAX {
                times.push(at);
            }
        }
    }

    pub(super) fn on_command_ended(&mut self, has_failed: bool) {
        if self.active_at_onset.is_some() {
            *self.commands_failed.get_or_insert(true) &= has_failed;
        }
    }

    /// Returns the occurrences up to `end`, in time order.
    pub(super) fn records(&self, end: SimTime, registry: &Registry) -> Vec<EventRecord> {
        let named = registry.events().flat_map(|spec| {
            let times = self.first.get(&spec.event_name()).into_iter().flatten();
            let so_far = times.copied().filter(|at| *at <= end);
            so_far.map(|at| EventRecord { name: spec.name.to_string(), at })
        });
        let mut found: Vec<EventRecord> = named.collect();
        found.sort_by(|one, other| (one.at, &one.name).cmp(&(other.at, &other.name)));
        found
    }
}
