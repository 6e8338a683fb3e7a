//! Triggers: what sets a fault off, or ends it, when no clock does.
//!
//! Here: arming, counting passages of marks and facts, crash points and whom they are aimed at.
//! Never here: what the fault does then.
//! Modelled on: DESIGN 3.6.

use super::{Action, Injuries, State, Who};
use crate::engine::id::ProcessId;
use crate::engine::note::Stamped;
use crate::engine::process::Mark;
use crate::engine::time::SimTime;
use crate::engine::trigger::{Crash, MarkHit, MarkTrigger};
use crate::engine::world::World;
use crate::faults::{End, Kind, Trigger, Unstruck, When};
use crate::history::Fact;
use crate::runner::targets::Targets;

/// Which side of a fault a trigger sets off.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Edge {
    Strike,
    Heal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Armed {
    edge: Edge,
    seen: u32,
    /// The engine's number of the mark's trigger.
    number: Option<u32>,
}

impl State {
    fn when(&self, edge: Edge) -> Option<&When> {
        match (edge, &self.fault.until) {
            (Edge::Strike, _) => Some(&self.fault.when),
            (Edge::Heal, End::On(when)) => Some(when),
            (Edge::Heal, End::After(_) | End::Never | End::Tolerated | End::Act) => None,
        }
    }

    /// The engine's number of an armed crash point.
    fn crash_point(&self) -> Option<u32> {
        let is_step = matches!(self.fault.when.trigger, Trigger::Step { .. });
        self.armed.filter(|armed| is_step && armed.edge == Edge::Strike)?.number
    }
}

impl Injuries {
    pub(super) fn arm(
        &mut self,
        index: usize,
        edge: Edge,
        world: &mut World,
        targets: &Targets<'_>,
    ) {
        let number = self.arm_mark(index, edge, world, targets);
        self.states[index].armed = Some(Armed { edge, seen: 0, number });
    }

    fn arm_mark(
        &self,
        index: usize,
        edge: Edge,
        world: &mut World,
        targets: &Targets<'_>,
    ) -> Option<u32> {
        let fault = &self.states[index].fault;
        let trigger = match &self.states[index].when(edge)?.trigger {
            Trigger::Mark { mark, .. } => {
                MarkTrigger { mark: Mark::named(mark), nth: None, by: None, crash: None }
            }
            Trigger::Step { mark, nth, effects } => {
                let power = fault.kind == Kind::PowerLoss;
                let by = Some(targets.processes(fault, world));
                let crash = Some(Crash { effects: *effects, power });
                MarkTrigger { mark: Mark::named(mark), nth: Some(*nth), by, crash }
            }
            Trigger::Clock
            | Trigger::OthersOver
            | Trigger::RoleClaimed { .. }
            | Trigger::RoleLost { .. }
            | Trigger::Noted { .. } => return None,
        };
        Some(world.arm_mark(trigger))
    }

    /// What a trigger waited for has not come in time.
    pub(super) fn disarm(&mut self, index: usize, world: &mut World) {
        let is_strike = |armed: &Armed| armed.edge == Edge::Strike;
        let Some(armed) = self.states[index].armed.take_if(|armed| is_strike(armed)) else {
            return;
        };
        if let Some(number) = armed.number {
            world.disarm_mark(number);
        }
        self.never(index, Unstruck::NoTrigger);
    }

    /// Faults that wait until all others are over.
    pub(super) fn look_whether_others_are_over(&mut self, now: SimTime) {
        let waits = |state: &State| {
            let armed = state.armed.and_then(|armed| state.when(armed.edge));
            armed.is_some_and(|when| when.trigger == Trigger::OthersOver)
        };
        if !self.open && self.states.iter().all(|state| state.over || waits(state)) {
            for index in 0..self.states.len() {
                if waits(&self.states[index]) {
                    self.set_off(index, (now, None));
                }
            }
        }
    }

    /// Whether a trigger is armed.
    pub(in crate::runner) fn listens(&self) -> bool {
        self.states.iter().any(|state| state.armed.is_some())
    }

    /// Roles may have moved: crash points are aimed at whoever answers to their target now.
    pub(in crate::runner) fn aim(&self, world: &mut World, who: &Who<'_>) {
        for state in &self.states {
            if let Some(number) = state.crash_point() {
                let at = Targets::of(who, self.seed).processes(&state.fault, world);
                world.aim_mark(number, &at);
            }
        }
    }

    /// A mark was passed that a trigger waits for.
    pub(in crate::runner) fn on_hit(&mut self, hit: MarkHit, world: &mut World, who: &Who<'_>) {
        let ambush =
            |state: &State| matches!(state.ambush, Some((armed, _)) if armed == hit.trigger);
        if let Some(index) = self.states.iter().position(ambush) {
            return self.put(hit.at, Action::Caught(index, hit.process));
        }
        let waits =
            |state: &State| state.armed.is_some_and(|armed| armed.number == Some(hit.trigger));
        let Some(index) = self.states.iter().position(waits) else { return };
        if self.states[index].crash_point().is_some() {
            self.states[index].armed = None;
            return self.put(hit.at, Action::Crashed(index, hit.process));
        }
        if self.count(index, (hit.at, hit.process), world, who) {
            world.disarm_mark(hit.trigger);
        }
    }

    /// Whether a fact is of a kind that triggers know.
    pub(in crate::runner) const fn may_wait_for(fact: &Fact) -> bool {
        matches!(fact, Fact::RoleClaimed { .. } | Fact::RoleLost { .. } | Fact::Noted { .. })
    }

    /// A fact of the history that a trigger may wait for.
    pub(in crate::runner) fn on_fact(
        &mut self,
        entry: &Stamped,
        fact: &Fact,
        world: &World,
        who: &Who<'_>,
    ) {
        for index in 0..self.states.len() {
            let Some(armed) = self.states[index].armed else { continue };
            let Some(when) = self.states[index].when(armed.edge) else { continue };
            let is_it = match (&when.trigger, fact) {
                (Trigger::RoleClaimed { role, .. }, Fact::RoleClaimed { role: found, .. })
                | (Trigger::RoleLost { role, .. }, Fact::RoleLost { role: found, .. }) => {
                    role == found
                }
                (Trigger::Noted { note, .. }, Fact::Noted { name, .. }) => note == name,
                (
                    Trigger::Clock
                    | Trigger::OthersOver
                    | Trigger::Mark { .. }
                    | Trigger::Step { .. }
                    | Trigger::RoleClaimed { .. }
                    | Trigger::RoleLost { .. }
                    | Trigger::Noted { .. },
                    _,
                ) => false,
            };
            if is_it {
                self.count(index, (entry.at, entry.by), world, who);
            }
        }
    }

    /// Counts one passage. `true`: it was the one that was waited for.
    fn count(
        &mut self,
        index: usize,
        (at, by): (SimTime, ProcessId),
        world: &World,
        who: &Who<'_>,
    ) -> bool {
        let Some(mut armed) = self.states[index].armed else { return false };
        let Some(when) = self.states[index].when(armed.edge) else { return false };
        let targets = Targets::of(who, self.seed);
        let by_whom = when.trigger.by();
        if by_whom.is_some_and(|group| !targets.processes_of(group, world).contains(&by)) {
            return false;
        }
        armed.seen += 1;
        if armed.seen < when.trigger.count() {
            self.states[index].armed = Some(armed);
            return false;
        }
        self.set_off(index, (at, Some(by)));
        true
    }

    /// What it waited for has come, by somebody's doing perhaps.
    fn set_off(&mut self, index: usize, (at, by): (SimTime, Option<ProcessId>)) {
        let Some(armed) = self.states[index].armed.take() else { return };
        let Some(when) = self.states[index].when(armed.edge) else { return };
        let due = at + self.wait(when);
        let action = match armed.edge {
            Edge::Strike => {
                self.states[index].actor = by;
                Action::Strike(index, due)
            }
            Edge::Heal => Action::Heal(index),
        };
        self.put(due, action);
    }
}
