//! Triggers and crash points (failpoints).
//!
//! A trigger fires at the n-th hit of a tracepoint or disk write, and may crash the process a given
//! number of effects later.

use super::core::Core;
use super::id::ProcessId;
use super::process::Tracepoint;
use super::time::SimTime;

/// The tracepoint that every process hits on each append, overwrite, truncation, rename, removal or
/// replacement.
pub const DISK_WRITE: &str = "engine/disk-write";
pub(super) const DISK_WRITTEN: Tracepoint = Tracepoint::named(DISK_WRITE);

/// A trigger on a tracepoint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TracepointTrigger {
    /// The tracepoint to watch.
    pub mark: Tracepoint,
    /// Fires on the n-th hit, counting from 1. `None` fires on every hit until disarmed.
    pub nth: Option<u32>,
    /// The processes whose hits count, or `None` for all.
    pub by: Option<Vec<ProcessId>>,
    /// Crashes the process that fires the trigger. If `None`, the hit is only reported.
    pub crash: Option<Crash>,
}

/// A crash in the middle of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Crash {
    /// The number of further effects to apply. The crash occurs by the end of the step in any case.
    pub effects: u32,
    /// Whether the host loses power. Otherwise only the process is killed.
    pub power: bool,
}

impl Crash {
    /// Combines two crashes into the earlier and more severe one.
    fn combine(self, other: Crash) -> Crash {
        Crash { effects: self.effects.min(other.effects), power: self.power || other.power }
    }
}

/// A report that a trigger fired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TriggerHit {
    /// The id returned when the trigger was armed.
    pub trigger: u32,
    pub at: SimTime,
    pub process: ProcessId,
}

/// A recorded tracepoint hit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TracepointRecord {
    pub at: SimTime,
    pub process: ProcessId,
    /// The tracepoint.
    pub mark: Tracepoint,
}

/// The armed triggers and their ids.
#[derive(Clone, Default)]
pub(super) struct Triggers {
    armed: Vec<(u32, TracepointTrigger)>,
    next: u32,
}

impl Triggers {
    pub(super) fn arm(&mut self, trigger: TracepointTrigger) -> u32 {
        let number = self.next_id();
        self.armed.push((number, trigger));
        number
    }

    pub(super) fn disarm(&mut self, number: u32) {
        self.armed.retain(|(armed, _)| *armed != number);
    }

    /// Allocates an id. Interceptions share the same sequence.
    pub(super) const fn next_id(&mut self) -> u32 {
        self.next += 1;
        self.next - 1
    }

    /// Whether any crash point is armed.
    pub(super) fn may_crash(&self) -> bool {
        self.armed.iter().any(|(_, trigger)| trigger.crash.is_some())
    }

    pub(super) fn retarget(&mut self, number: u32, at: &[ProcessId]) {
        let armed = self.armed.iter_mut().find(|(armed, _)| *armed == number);
        if let Some((_, trigger)) = armed
            && trigger.by.as_deref() != Some(at)
        {
            trigger.by = Some(at.to_vec());
        }
    }
}

impl Core {
    /// Records a tracepoint hit and returns the crash that it triggers, if any.
    #[inline]
    pub(super) fn hit_tracepoint(
        &mut self,
        process: ProcessId,
        tracepoint: Tracepoint,
    ) -> Option<Crash> {
        self.causes.tracepoint(self.event, tracepoint);
        if let Some(records) = &mut self.tracepoint_hits {
            records.push(TracepointRecord { at: self.now, process, mark: tracepoint });
        }
        self.hit(process, tracepoint)
    }

    /// Like `hit_tracepoint` for a disk write, which is not recorded for critical paths.
    #[inline]
    pub(super) fn hit_disk_write(&mut self, process: ProcessId) -> Option<Crash> {
        self.hit(process, DISK_WRITTEN)
    }

    #[inline]
    fn hit(&mut self, process: ProcessId, tracepoint: Tracepoint) -> Option<Crash> {
        let is_awaited = self.triggers.armed.iter().any(|(_, armed)| armed.mark == tracepoint);
        if is_awaited { self.count_hit(process, tracepoint) } else { None }
    }

    #[cold]
    fn count_hit(&mut self, process: ProcessId, tracepoint: Tracepoint) -> Option<Crash> {
        let mut crash = None;
        let (now, hits) = (self.now, &mut self.hits);
        self.triggers.armed.retain_mut(|(trigger, armed)| {
            let counts = armed.by.as_ref().is_none_or(|by| by.contains(&process));
            if armed.mark != tracepoint || !counts {
                return true;
            }
            armed.nth = armed.nth.map(|nth| nth - 1);
            if let None | Some(0) = armed.nth {
                hits.push(TriggerHit { trigger: *trigger, at: now, process });
                crash = [crash, armed.crash].into_iter().flatten().reduce(Crash::combine);
            }
            armed.nth != Some(0)
        });
        crash
    }

    /// Crashes a process once its remaining effects have been applied.
    pub(super) fn crash(&mut self, process: ProcessId, crash: Crash) {
        if crash.power {
            self.lose_power(self.processes[process.index()].host);
        } else {
            self.kill_process(process);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Ctx;
    use crate::engine::encoded_event::EncodedEvent;
    use crate::engine::network::net::LinkClasses;
    use crate::engine::process::{Input, Process};
    use crate::engine::storage::volume::{FileName, Record};
    use crate::engine::time::SimDuration;
    use crate::engine::world::{HostOptions, ProcessOptions, World};

    #[derive(Clone)]
    struct Line;

    impl Record for Line {
        fn bytes(&self) -> u32 {
            8
        }
    }

    const FILE: FileName = FileName("lines", 0);
    const BEFORE_WORK: Tracepoint = Tracepoint::named("test/front");
    const AFTER_WORK: Tracepoint = Tracepoint::named("test/behind");

    /// In one step: a tracepoint, two events, work, an event, a tracepoint, a write and an event.
    #[derive(Clone)]
    struct Stepper;

    impl Process for Stepper {
        fn step(&mut self, _: Input, ctx: &mut Ctx<'_>) {
            let event = |n| EncodedEvent { kind: 99, fields: [n, 0, 0, 0, 0] };
            ctx.tracepoint(BEFORE_WORK);
            ctx.record(event(1));
            ctx.record(event(2));
            ctx.work(SimDuration::from_millis(5));
            ctx.record(event(3));
            ctx.tracepoint(AFTER_WORK);
            ctx.append(FILE, Line);
            ctx.record(event(4));
        }
    }

    /// Returns the events recorded before the crash, and whether the process crashed.
    fn recorded(tracepoint: Tracepoint, effects: u32) -> (Vec<u64>, bool) {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let host = world.add_host("h1", rack, HostOptions::default());
        let options = ProcessOptions::default();
        let stepper = world.add_process("stepper", host, options, Box::new(Stepper));
        let other = world.add_process("other", host, options, Box::new(Stepper));
        let crash = Some(Crash { effects, power: false });
        let trigger =
            TracepointTrigger { mark: tracepoint, nth: Some(1), by: Some(vec![stepper]), crash };
        let number = world.arm_trigger(trigger);
        world.advance(SimTime::START + SimDuration::from_secs(1));
        let hits = world.take_hits();
        assert!(hits.iter().all(|hit| (hit.trigger, hit.process) == (number, stepper)));
        assert!(world.is_alive(other), "the process is not targeted");
        let mine = world.drain_history().filter(|stamped| stamped.by == stepper);
        (mine.map(|stamped| stamped.note.fields[0]).collect(), !world.is_alive(stepper))
    }

    #[test]
    fn crashes_k_effects_after_tracepoint() {
        let until = |last: u64| ((1..=last).collect::<Vec<_>>(), true);
        // record, record, work, record, tracepoint, append, record
        let left = [0, 1, 2, 2, 3, 3, 3, 4, 4];
        for (effects, last) in left.into_iter().enumerate() {
            let effects = u32::try_from(effects).unwrap();
            assert_eq!(
                recorded(BEFORE_WORK, effects),
                until(last),
                "{effects} effects after the front"
            );
        }
        assert_eq!([0, 1, 2].map(|k| recorded(AFTER_WORK, k)), [3, 3, 4].map(until));
        assert_eq!([0, 1].map(|k| recorded(DISK_WRITTEN, k)), [3, 4].map(until));
        assert_eq!(recorded(Tracepoint::named("test/never"), 0), ((1..=4).collect(), false));
    }
}
