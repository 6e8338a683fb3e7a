//! Triggers that start or end a fault on tracepoints, history events or crash points.

use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::ProcessId;
use hadr_core::engine::process::Tracepoint;
use hadr_core::engine::time::SimTime;
use hadr_core::engine::trigger::{Crash, TracepointTrigger, TriggerHit};
use hadr_core::engine::world::World;
use hadr_core::history::HistoryEvent;
use hadr_faults::{End, Kind, SkipReason, Trigger, When};

use super::{Action, FaultInjector, FaultState, TargetContext};
use crate::targets::TargetResolver;

/// Whether a trigger starts or ends its fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Edge {
    Inject,
    Heal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Armed {
    edge: Edge,
    seen: u32,
    /// The engine's ID of the tracepoint trigger.
    trigger_id: Option<u32>,
}

impl FaultState {
    fn when(&self, edge: Edge) -> Option<&When> {
        match (edge, &self.fault.until) {
            (Edge::Inject, _) => Some(&self.fault.when),
            (Edge::Heal, End::On(when)) => Some(when),
            (Edge::Heal, End::After(_) | End::Never | End::Tolerated | End::Act) => None,
        }
    }

    /// Returns the engine's ID of the armed crash point, if any.
    fn crash_point(&self) -> Option<u32> {
        let is_step = matches!(self.fault.when.trigger, Trigger::Step { .. });
        self.armed.filter(|armed| is_step && armed.edge == Edge::Inject)?.trigger_id
    }
}

impl FaultInjector {
    pub(super) fn arm(
        &mut self,
        index: usize,
        edge: Edge,
        world: &mut World,
        targets: &TargetResolver<'_>,
    ) {
        let trigger_id = self.arm_tracepoint(index, edge, world, targets);
        self.states[index].armed = Some(Armed { edge, seen: 0, trigger_id });
    }

    fn arm_tracepoint(
        &self,
        index: usize,
        edge: Edge,
        world: &mut World,
        targets: &TargetResolver<'_>,
    ) -> Option<u32> {
        let fault = &self.states[index].fault;
        let trigger = match &self.states[index].when(edge)?.trigger {
            Trigger::Tracepoint { mark, .. } => TracepointTrigger {
                mark: Tracepoint::named(mark),
                nth: None,
                by: None,
                crash: None,
            },
            Trigger::Step { mark, nth, effects } => {
                let power = fault.kind == Kind::PowerLoss;
                let by = Some(targets.processes(fault, world));
                let crash = Some(Crash { effects: *effects, power });
                TracepointTrigger { mark: Tracepoint::named(mark), nth: Some(*nth), by, crash }
            }
            Trigger::Clock
            | Trigger::OthersOver
            | Trigger::RoleClaimed { .. }
            | Trigger::RoleLost { .. }
            | Trigger::Noted { .. } => return None,
        };
        Some(world.arm_trigger(trigger))
    }

    /// Skips a fault whose trigger did not fire within its window.
    pub(super) fn disarm(&mut self, index: usize, world: &mut World) {
        let is_injection = |armed: &Armed| armed.edge == Edge::Inject;
        let Some(armed) = self.states[index].armed.take_if(|armed| is_injection(armed)) else {
            return;
        };
        if let Some(trigger_id) = armed.trigger_id {
            world.disarm_trigger(trigger_id);
        }
        self.skip(index, SkipReason::NoTrigger);
    }

    /// Fires `OthersOver` triggers if all other faults have ended.
    pub(super) fn check_others_over(&mut self, now: SimTime) {
        let waits = |state: &FaultState| {
            let armed = state.armed.and_then(|armed| state.when(armed.edge));
            armed.is_some_and(|when| when.trigger == Trigger::OthersOver)
        };
        if !self.open && self.states.iter().all(|state| state.over || waits(state)) {
            for index in 0..self.states.len() {
                if waits(&self.states[index]) {
                    self.fire(index, (now, None));
                }
            }
        }
    }

    pub(crate) fn has_armed_trigger(&self) -> bool {
        self.states.iter().any(|state| state.armed.is_some())
    }

    /// Re-resolves the targets of armed crash points, since roles may have changed.
    pub(crate) fn retarget_crash_points(&self, world: &mut World, context: &TargetContext<'_>) {
        for state in &self.states {
            if let Some(trigger_id) = state.crash_point() {
                let processes =
                    TargetResolver::of(context, self.seed).processes(&state.fault, world);
                world.retarget_trigger(trigger_id, &processes);
            }
        }
    }

    /// Handles a hit on an armed tracepoint or intercept.
    pub(crate) fn on_hit(
        &mut self,
        hit: TriggerHit,
        world: &mut World,
        context: &TargetContext<'_>,
    ) {
        let is_intercept = |state: &FaultState| {
            matches!(state.intercept,
            Some((armed, _)) if armed == hit.trigger)
        };
        if let Some(index) = self.states.iter().position(is_intercept) {
            return self.enqueue(hit.at, Action::Intercepted(index, hit.process));
        }
        let waits = |state: &FaultState| {
            state.armed.is_some_and(|armed| armed.trigger_id == Some(hit.trigger))
        };
        let Some(index) = self.states.iter().position(waits) else { return };
        if self.states[index].crash_point().is_some() {
            self.states[index].armed = None;
            return self.enqueue(hit.at, Action::Crashed(index, hit.process));
        }
        if self.count(index, (hit.at, hit.process), world, context) {
            world.disarm_trigger(hit.trigger);
        }
    }

    /// Whether this kind of event can fire a trigger.
    pub(crate) const fn can_trigger(event: &HistoryEvent) -> bool {
        matches!(
            event,
            HistoryEvent::RoleClaimed { .. }
                | HistoryEvent::RoleLost { .. }
                | HistoryEvent::Noted { .. }
        )
    }

    /// Counts the event towards every armed trigger that matches it.
    pub(crate) fn on_event(
        &mut self,
        entry: &Stamped,
        event: &HistoryEvent,
        world: &World,
        context: &TargetContext<'_>,
    ) {
        for index in 0..self.states.len() {
            let Some(armed) = self.states[index].armed else { continue };
            let Some(when) = self.states[index].when(armed.edge) else { continue };
            let is_match = match (&when.trigger, event) {
                (
                    Trigger::RoleClaimed { role, .. },
                    HistoryEvent::RoleClaimed { role: found, .. },
                )
                | (Trigger::RoleLost { role, .. }, HistoryEvent::RoleLost { role: found, .. }) => {
                    role == found
                }
                (Trigger::Noted { note, .. }, HistoryEvent::Noted { name, .. }) => note == name,
                (
                    Trigger::Clock
                    | Trigger::OthersOver
                    | Trigger::Tracepoint { .. }
                    | Trigger::Step { .. }
                    | Trigger::RoleClaimed { .. }
                    | Trigger::RoleLost { .. }
                    | Trigger::Noted { .. },
                    _,
                ) => false,
            };
            if is_match {
                self.count(index, (entry.at, entry.by), world, context);
            }
        }
    }

    /// Counts one occurrence and returns whether the trigger fired.
    fn count(
        &mut self,
        index: usize,
        (at, by): (SimTime, ProcessId),
        world: &World,
        context: &TargetContext<'_>,
    ) -> bool {
        let Some(mut armed) = self.states[index].armed else { return false };
        let Some(when) = self.states[index].when(armed.edge) else { return false };
        let targets = TargetResolver::of(context, self.seed);
        let actors = when.trigger.by();
        if actors.is_some_and(|group| !targets.processes_of(group, world).contains(&by)) {
            return false;
        }
        armed.seen += 1;
        if armed.seen < when.trigger.count() {
            self.states[index].armed = Some(armed);
            return false;
        }
        self.fire(index, (at, Some(by)));
        true
    }

    /// Schedules the trigger's action. `by` is the process that fired it, if any.
    fn fire(&mut self, index: usize, (at, by): (SimTime, Option<ProcessId>)) {
        let Some(armed) = self.states[index].armed.take() else { return };
        let Some(when) = self.states[index].when(armed.edge) else { return };
        let due = at + self.trigger_delay(when);
        let action = match armed.edge {
            Edge::Inject => {
                self.states[index].actor = by;
                Action::Inject(index, due)
            }
            Edge::Heal => Action::Heal(index),
        };
        self.enqueue(due, action);
    }
}
