//! Builds the human-readable timeline of a run from its significant events.

use std::sync::Arc;

use hadr_core::collections::OrdMap;
use hadr_core::engine::core::Lifecycle;
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;
use hadr_core::engine::world::World;
use hadr_core::history::{EventName, HistoryEvent, Role};
use hadr_core::model::{EventSpec, Names, Registry};
use hadr_measure::evidence::{NamedEvent, TimelineData};
use hadr_status::delivery::is_delivery;

use super::event_text::EventFormatter;
use super::record::{TimelineLine, Weight};

/// Further lines are dropped.
const LINES_MAX: usize = 20_000;

#[derive(Clone)]
pub(super) struct Timeline {
    enabled: bool,
    specs: Arc<OrdMap<EventName, EventSpec>>,
    lines: Vec<TimelineLine>,
    /// The history events that have a line, with its index.
    sources: Vec<(usize, HistoryEvent)>,
}

impl Timeline {
    pub(super) fn new(enabled: bool, registry: &Registry) -> Timeline {
        let specs = registry.events().map(|spec| (spec.event_name(), *spec)).collect();
        Timeline { enabled, specs: Arc::new(specs), lines: Vec::new(), sources: Vec::new() }
    }

    fn line(&mut self, at: (SimTime, EventId), who: &str, what: String, weight: Weight) {
        if self.enabled && self.lines.len() < LINES_MAX {
            let (at, event) = at;
            self.lines.push(TimelineLine { at, event, who: who.to_string(), what, weight });
        }
    }

    pub(super) fn fault(
        &mut self,
        at: SimTime,
        event: EventId,
        (who, what): (String, String),
        weight: Weight,
    ) {
        self.line((at, event), &who, what, weight);
    }

    pub(super) fn on_transition(
        &mut self,
        at: SimTime,
        event: EventId,
        who: &str,
        life: Lifecycle,
    ) {
        let (what, weight) = match life {
            Lifecycle::Started => ("started".to_string(), Weight::Detail),
            Lifecycle::Exited(reason) => (format!("exited: {reason}"), Weight::Alarm),
            // Already covered by the fault's line.
            Lifecycle::Killed | Lifecycle::Stopped | Lifecycle::Resumed => return,
        };
        self.line((at, event), who, what, weight);
    }

    pub(super) fn on_command_interrupted(&mut self, at: (SimTime, EventId), who: &str) {
        self.line(at, who, "died while running an operator command".to_string(), Weight::Alarm);
    }

    /// Returns the process name and a description of the event.
    pub(super) fn describe(
        &self,
        by: ProcessId,
        history_event: &HistoryEvent,
        (world, names): (&World, &Names),
    ) -> (String, String) {
        let formatter = EventFormatter { world, names, specs: &self.specs };
        (formatter.process_name(by).to_string(), formatter.describe(history_event))
    }

    pub(super) fn history_event(
        &mut self,
        entry: &Stamped,
        history_event: &HistoryEvent,
        context: (&World, &Names),
    ) {
        let weight = match *history_event {
            HistoryEvent::RoleClaimed { role, .. } | HistoryEvent::RoleLost { role, .. } => {
                match role {
                    Role::Active | Role::Leader => Weight::Step,
                    Role::Standby | Role::Follower | Role::Controller => Weight::Detail,
                }
            }
            HistoryEvent::Noted { name, .. } if crate::overwrites::is_overwrite_event(name) => {
                return;
            }
            HistoryEvent::Noted { name, .. } if hadr_oracle::is_write_event(name) => {
                return;
            }
            HistoryEvent::Noted { name, .. } => {
                let Some(spec) = self.specs.get(&name).filter(|_| !is_delivery(name)) else {
                    return;
                };
                if spec.headline { Weight::Step } else { Weight::Detail }
            }
            HistoryEvent::CopyPromoted { .. } | HistoryEvent::Formatted { .. } => Weight::Step,
            HistoryEvent::Truncated { .. } => Weight::Detail,
            HistoryEvent::Invoked { .. }
            | HistoryEvent::Threaded { .. }
            | HistoryEvent::Touched { .. }
            | HistoryEvent::Ended { .. }
            | HistoryEvent::Answered { .. }
            | HistoryEvent::Audited { .. }
            | HistoryEvent::Believed { .. }
            | HistoryEvent::RoleServed { .. }
            | HistoryEvent::RoleWrote { .. }
            | HistoryEvent::Led { .. }
            | HistoryEvent::Reached { .. }
            | HistoryEvent::Collided { .. }
            | HistoryEvent::TermBegun { .. }
            | HistoryEvent::Promised { .. }
            | HistoryEvent::Acknowledged { .. }
            | HistoryEvent::Durable { .. }
            | HistoryEvent::Confirmed { .. }
            | HistoryEvent::Restored { .. }
            | HistoryEvent::Applied { .. }
            | HistoryEvent::Executed { .. }
            | HistoryEvent::Recounted { .. }
            | HistoryEvent::Issued { .. }
            | HistoryEvent::State { .. }
            | HistoryEvent::Found { .. }
            | HistoryEvent::Repaired { .. }
            | HistoryEvent::Owned { .. }
            | HistoryEvent::Listening { .. }
            | HistoryEvent::GaveUp { .. }
            | HistoryEvent::CopyShipped { .. }
            | HistoryEvent::Started { .. }
            | HistoryEvent::Died { .. }
            | HistoryEvent::Healed => return,
        };
        let (who, what) = self.describe(entry.by, history_event, context);
        let index = self.lines.len();
        self.line((entry.at, entry.event), &who, what, weight);
        if index < self.lines.len() {
            self.sources.push((index, *history_event));
        }
    }

    /// The lines together with the logs of external programs, in time order.
    pub(super) fn with_logs(&self, world: &World) -> Vec<TimelineLine> {
        let logs = world.log_lines().iter().map(|line| TimelineLine {
            at: line.at,
            event: line.event,
            who: world.process_name(line.by).to_string(),
            what: format!("log: {}", line.text),
            weight: Weight::Step,
        });
        let mut all = Vec::from_iter(self.lines.iter().cloned().chain(logs));
        if self.lines.len() < all.len() {
            all.sort_by_key(|line| line.at);
        }
        all
    }

    /// The history event from which a line of this timeline was made.
    pub(super) fn source_of(&self, line: &TimelineLine) -> Option<HistoryEvent> {
        let source = self.sources.iter().find(|(index, _)| self.lines[*index] == *line);
        source.map(|(_, event)| *event)
    }

    /// The events that models recorded until `end`.
    pub(super) fn named_events(&self, end: SimTime) -> TimelineData<NamedEvent> {
        let named = self.sources.iter().filter_map(|(index, event)| {
            let HistoryEvent::Noted { name, fields } = *event else { return None };
            let TimelineLine { at, who, what, .. } = &self.lines[*index];
            let name = self.specs.get(&name)?.name.to_owned();
            Some(NamedEvent { at: *at, process: who.clone(), name, fields, message: what.clone() })
        });
        let mut events = Vec::from_iter(named.filter(|event| event.at <= end));
        events.sort_by_key(|event| event.at);
        TimelineData(events)
    }
}
