//! Pings: what does no more than keep connections and sessions alive. All of a world rest together.
//!
//! Here: how long it must have been calm, and how many pings are carried out late when it is over.
//! Never here: what a ping leaves behind. Those who remember it look at the last few only.
//! Modelled on: docs/engine.md.

use super::said::Said;
use crate::engine::core::Core;
use crate::engine::event::Event;
use crate::engine::event_list::Handle;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, Tag};
use crate::engine::time::{SimDuration, SimTime};

/// Pings that a process sends, and that are answered at once.
#[derive(Clone, Copy, Debug)]
pub struct Pings<'a> {
    /// On these connections. What happens to the peers ends the rest.
    pub on: &'a [Conn],
    /// Who has not heard a ping for so long has drawn every conclusion.
    pub remembered: SimDuration,
    /// What else happens to the process that sends them does not end the rest: it asks for its
    /// pings (`Ctx::want_pings`) before it touches what they leave behind.
    pub apart: bool,
}

#[derive(Clone)]
struct Pinger {
    tag: Tag,
    timer: Handle,
    began: SimTime,
    period: SimDuration,
    said: Said,
    /// When the first one that was not carried out was due.
    rests_since: Option<SimTime>,
    /// Some were skipped, and the next one has not begun yet.
    skipped: bool,
}

/// All pings of a run.
#[derive(Clone, Default)]
pub(in crate::engine) struct Pinging {
    all: Vec<Pinger>,
    /// Those of each process.
    of_process: Vec<Vec<u32>>,
    /// Whether the events of a process end the rest.
    disturbing: Vec<bool>,
    /// How many rest.
    resting: usize,
    /// The last event of theirs; while rests are made up for, it lies ahead.
    disturbed: SimTime,
    /// Until then a message is held back, and pings may wait behind it.
    held_until: SimTime,
    remembered: SimDuration,
    /// Timers that look whether pings go on, set aside while they rest.
    watches: Vec<Handle>,
}

impl Pinging {
    pub(super) const fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    pub(in crate::engine) fn add_process(&mut self, agent: bool) {
        self.of_process.push(Vec::new());
        self.disturbing.push(agent);
    }

    fn find(&self, owner: ProcessId, tag: Tag) -> Option<u32> {
        let mut his = self.of_process[owner.index()].iter().copied();
        his.find(|number| self.all[*number as usize].tag == tag)
    }

    #[inline]
    pub(super) fn is_disturbed_by(&self, process: Option<ProcessId>) -> bool {
        process.is_none_or(|process| self.disturbing[process.index()])
    }

    /// A message is held back: until it has come, one ping is not like another.
    pub(in crate::engine) fn hold_until(&mut self, arrival: SimTime) {
        self.held_until = self.held_until.max(arrival);
    }

    /// Sets a timer aside that looks whether pings go on, if they rest.
    pub(super) fn keep_watch(&mut self, watch: Handle) -> bool {
        if self.resting != 0 {
            self.watches.push(watch);
        }
        self.resting != 0
    }

    /// Whether pings of a process rest.
    pub(in crate::engine) fn rest_of(&self, owner: ProcessId) -> bool {
        let mut his = self.of_process[owner.index()].iter();
        self.resting != 0 && his.any(|number| self.all[*number as usize].rests_since.is_some())
    }

    /// Whether what happens at `now` is made up for late.
    pub(in crate::engine) fn is_late(&self, now: SimTime) -> bool {
        now < self.disturbed
    }

    /// Whether pings were left out before the one that begins.
    pub(in crate::engine) fn were_skipped(&mut self, owner: ProcessId, tag: Tag) -> bool {
        let found = self.find(owner, tag);
        found.is_some_and(|number| std::mem::take(&mut self.all[number as usize].skipped))
    }
}

impl Core {
    /// The next pings are due at `due`.
    pub(in crate::engine) fn arm_pings(
        &mut self,
        (owner, tag): (ProcessId, Tag),
        pings: Pings<'_>,
        due: SimTime,
    ) -> Handle {
        let number = self.pinging.find(owner, tag).unwrap_or_else(|| {
            let number = u32::try_from(self.pinging.all.len()).expect("connections are limited");
            self.pinging.of_process[owner.index()].push(number);
            self.pinging.all.push(Pinger {
                tag,
                timer: Handle::NONE,
                began: self.now,
                period: SimDuration::ZERO,
                said: Said::default(),
                rests_since: None,
                skipped: false,
            });
            number
        });
        let ends = pings.on.iter().flat_map(|conn| [*conn, conn.peer()]);
        if !ends.clone().eq(self.pinging.all[number as usize].said.ends()) {
            self.pinging.all[number as usize].said = Said::by(ends);
            for conn in pings.on {
                let peer = self.process_at(conn.peer().end);
                self.pinging.disturbing[peer.index()] = true;
                self.apart[peer.index()] = false;
            }
            self.pinging.disturbing[owner.index()] |= !pings.apart;
            self.apart[owner.index()] = false;
            self.pinging.disturbed = self.pinging.disturbed.max(self.now);
        }
        self.pinging.remembered = self.pinging.remembered.max(pings.remembered);
        let event = Event::Ping { process: owner, pings: number, wanted: false };
        let timer = self.schedule(due, event);
        self.pinging.all[number as usize].timer = timer;
        timer
    }

    pub(in crate::engine) fn tag_of_pings(&self, number: u32) -> Tag {
        self.pinging.all[number as usize].tag
    }

    /// Has pings of a process that rest made up for; then their timer goes off, once more. `false`:
    /// they do not rest.
    pub(in crate::engine) fn want_pings(&mut self, owner: ProcessId, tag: Tag) -> bool {
        let Some(pings) = self.pinging.find(owner, tag) else { return false };
        let rest = self.pinging.all[pings as usize].rests_since.is_some();
        if rest {
            self.schedule(self.now, Event::Ping { process: owner, pings, wanted: true });
        }
        rest
    }

    /// Pings are due. `true`: everybody has only heard pings for so long that nobody remembers
    /// anything else, and they need not be carried out.
    pub(super) fn pings_rest(&mut self, number: u32, now: SimTime) -> bool {
        let Pinging { disturbed, held_until, remembered, .. } = self.pinging;
        let calm = disturbed.max(held_until) + remembered <= now;
        let rests = calm && self.may_rest();
        let pinger = &mut self.pinging.all[number as usize];
        pinger.period = now.since(std::mem::replace(&mut pinger.began, now));
        pinger.said.end_period(&self.conns, self.census.as_ref());
        pinger.rests_since = rests.then_some(now);
        self.pinging.resting += usize::from(rests);
        rests
    }

    /// Ends the rest of all pings: those that somebody may remember at `at` are carried out late,
    /// and whoever looks whether they go on looks then. `true`: they had rested.
    pub(super) fn wake_pings(&mut self, at: SimTime) -> bool {
        self.pinging.disturbed = self.pinging.disturbed.max(at);
        if std::mem::take(&mut self.pinging.resting) == 0 {
            return false;
        }
        let remembered = self.pinging.remembered;
        for pinger in &mut self.pinging.all {
            let Some(due) = pinger.rests_since.take() else { continue };
            let forgotten = at.max(due).since(due).saturating_sub(remembered);
            let skipped = forgotten.as_nanos().div_ceil(pinger.period.as_nanos());
            pinger.skipped = 0 < skipped;
            pinger.said.repeat(skipped, &mut self.conns, self.census.as_mut());
            self.list.move_to(pinger.timer, due + pinger.period.times(skipped));
        }
        let before = SimTime::from_nanos(at.as_nanos().saturating_sub(1));
        for watch in std::mem::take(&mut self.pinging.watches) {
            self.list.move_to(watch, before);
        }
        true
    }

    /// A process ended, and its timers with it.
    pub(in crate::engine) fn forget_pings(&mut self, process: ProcessId) {
        for number in &self.pinging.of_process[process.index()] {
            let rested = self.pinging.all[*number as usize].rests_since.take();
            self.pinging.resting -= usize::from(rested.is_some());
        }
    }
}
