//! Trigger: marks that someone outside waits for, and crash points.
//!
//! Here: counting passages, and the death of a process in the middle of a step.
//! Never here: who is to die and why (that is the runner's plan), what a mark means.
//! Modelled on: fail points; DESIGN 3.6: (mark or n-th disk write, k).

use super::core::Core;
use super::id::ProcessId;
use super::process::Mark;
use super::time::SimTime;

/// Passed by every process at each disk write: append, overwrite, truncation, rename, removal,
/// replacement.
pub const DISK_WRITE: &str = "engine/disk-write";
pub(super) const DISK_WRITTEN: Mark = Mark::named(DISK_WRITE);

/// An armed trigger on a mark.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MarkTrigger {
    /// Which mark.
    pub mark: Mark,
    /// The n-th passage from now, 1 the next; `None`: each, until it is disarmed.
    pub nth: Option<u32>,
    /// Whose passages count; `None`: everybody's.
    pub by: Option<Vec<ProcessId>>,
    /// What happens to whoever passes, if it is more than to be told.
    pub crash: Option<Crash>,
}

/// A death in the middle of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Crash {
    /// So many further effects of the step happen; it dies with the step at the latest.
    pub effects: u32,
    /// Its host loses power; else it is killed.
    pub power: bool,
}

impl Crash {
    /// Two at one passage: as soon as the first, as hard as the harder.
    fn and(self, other: Crash) -> Crash {
        Crash { effects: self.effects.min(other.effects), power: self.power || other.power }
    }
}

/// A trigger that was hit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MarkHit {
    /// The number that arming it returned.
    pub trigger: u32,
    /// When.
    pub at: SimTime,
    /// By whom.
    pub process: ProcessId,
}

/// A mark that was passed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passed {
    /// When.
    pub at: SimTime,
    /// By whom.
    pub process: ProcessId,
    /// Which.
    pub mark: Mark,
}

/// The armed triggers of a world, under their numbers.
#[derive(Clone, Default)]
pub(super) struct Triggers {
    armed: Vec<(u32, MarkTrigger)>,
    next: u32,
}

impl Triggers {
    pub(super) fn arm(&mut self, trigger: MarkTrigger) -> u32 {
        let number = self.number();
        self.armed.push((number, trigger));
        number
    }

    pub(super) fn disarm(&mut self, number: u32) {
        self.armed.retain(|(armed, _)| *armed != number);
    }

    /// For whatever else tells of its hits under a number.
    pub(super) const fn number(&mut self) -> u32 {
        self.next += 1;
        self.next - 1
    }

    /// Whether somebody may die in the middle of a step.
    pub(super) fn may_crash(&self) -> bool {
        self.armed.iter().any(|(_, trigger)| trigger.crash.is_some())
    }

    pub(super) fn aim(&mut self, number: u32, at: &[ProcessId]) {
        let armed = self.armed.iter_mut().find(|(armed, _)| *armed == number);
        if let Some((_, trigger)) = armed
            && trigger.by.as_deref() != Some(at)
        {
            trigger.by = Some(at.to_vec());
        }
    }
}

impl Core {
    /// Records a mark; returns what kills the process that passes it.
    #[inline]
    pub(super) fn pass_mark(&mut self, process: ProcessId, mark: Mark) -> Option<Crash> {
        self.causes.mark(self.event, mark);
        if let Some(passed) = &mut self.passed {
            passed.push(Passed { at: self.now, process, mark });
        }
        self.hit(process, mark)
    }

    /// A disk write: a crash point like a mark, but of no meaning to a path.
    #[inline]
    pub(super) fn pass_disk_write(&mut self, process: ProcessId) -> Option<Crash> {
        self.hit(process, DISK_WRITTEN)
    }

    #[inline]
    fn hit(&mut self, process: ProcessId, mark: Mark) -> Option<Crash> {
        let is_awaited = self.triggers.armed.iter().any(|(_, armed)| armed.mark == mark);
        if is_awaited { self.count_passage(process, mark) } else { None }
    }

    #[cold]
    fn count_passage(&mut self, process: ProcessId, mark: Mark) -> Option<Crash> {
        let mut crash = None;
        let (now, hits) = (self.now, &mut self.hits);
        self.triggers.armed.retain_mut(|(trigger, armed)| {
            let counts = armed.by.as_ref().is_none_or(|by| by.contains(&process));
            if armed.mark != mark || !counts {
                return true;
            }
            armed.nth = armed.nth.map(|nth| nth - 1);
            if let None | Some(0) = armed.nth {
                hits.push(MarkHit { trigger: *trigger, at: now, process });
                crash = [crash, armed.crash].into_iter().flatten().reduce(Crash::and);
            }
            armed.nth != Some(0)
        });
        crash
    }

    /// Carries a crash out, once the effects that it leaves have happened.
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
    use crate::engine::net::LinkClasses;
    use crate::engine::note::Note;
    use crate::engine::process::{Input, Process};
    use crate::engine::time::SimDuration;
    use crate::engine::volume::{FileName, Record};
    use crate::engine::world::{HostOptions, ProcessOptions, World};

    #[derive(Clone)]
    struct Line;

    impl Record for Line {
        fn bytes(&self) -> u32 {
            8
        }
    }

    const FILE: FileName = FileName("lines", 0);
    const FRONT: Mark = Mark::named("test/front");
    const BEHIND: Mark = Mark::named("test/behind");

    /// One step: a mark, two notes, work, a note, another mark, a write, a note.
    #[derive(Clone)]
    struct Stepper;

    impl Process for Stepper {
        fn step(&mut self, _: Input, ctx: &mut Ctx<'_>) {
            let note = |n| Note { kind: 99, fields: [n, 0, 0, 0, 0] };
            ctx.mark(FRONT);
            ctx.note(note(1));
            ctx.note(note(2));
            ctx.work(SimDuration::from_millis(5));
            ctx.note(note(3));
            ctx.mark(BEHIND);
            ctx.append(FILE, Line);
            ctx.note(note(4));
        }
    }

    /// What is noted before the process dies, and whether it does.
    fn noted(mark: Mark, effects: u32) -> (Vec<u64>, bool) {
        let mut world = World::new(7, LinkClasses::default());
        let site = world.add_site("lab");
        let rack = world.add_rack("r1", site);
        let host = world.add_host("h1", rack, HostOptions::default());
        let options = ProcessOptions::default();
        let stepper = world.add_process("stepper", host, options, Box::new(Stepper));
        let other = world.add_process("other", host, options, Box::new(Stepper));
        let crash = Some(Crash { effects, power: false });
        let trigger = MarkTrigger { mark, nth: Some(1), by: Some(vec![stepper]), crash };
        let number = world.arm_mark(trigger);
        world.advance(SimTime::START + SimDuration::from_secs(1));
        let hits = world.take_hits();
        assert!(hits.iter().all(|hit| (hit.trigger, hit.process) == (number, stepper)));
        assert!(world.is_alive(other), "it is not aimed at");
        let mine = world.drain_notes().filter(|stamped| stamped.by == stepper);
        (mine.map(|stamped| stamped.note.fields[0]).collect(), !world.is_alive(stepper))
    }

    #[test]
    fn a_process_dies_after_the_kth_effect_behind_a_mark_be_there_work_between_or_not() {
        let until = |last: u64| ((1..=last).collect::<Vec<_>>(), true);
        // note, note, work, note, mark, append, note
        let left = [0, 1, 2, 2, 3, 3, 3, 4, 4];
        for (effects, last) in left.into_iter().enumerate() {
            let effects = u32::try_from(effects).unwrap();
            assert_eq!(noted(FRONT, effects), until(last), "{effects} effects after the front");
        }
        assert_eq!([0, 1, 2].map(|k| noted(BEHIND, k)), [3, 3, 4].map(until));
        assert_eq!([0, 1].map(|k| noted(DISK_WRITTEN, k)), [3, 4].map(until));
        assert_eq!(noted(Mark::named("test/never"), 0), ((1..=4).collect(), false));
    }
}
