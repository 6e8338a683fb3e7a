//! Fast-forwarding of pings that only keep connections and sessions alive.
//!
//! All pings in a world are suspended and resumed together. Receivers depend only on recent pings,
//! so only those are replayed. See docs/engine.md.

use super::traffic::PeriodicTraffic;
use crate::engine::core::Core;
use crate::engine::id::ProcessId;
use crate::engine::process::{Conn, Tag};
use crate::engine::queue::event::Event;
use crate::engine::queue::event_list::Handle;
use crate::engine::time::{SimDuration, SimTime};

/// Describes a process's pings, which must be answered immediately.
#[derive(Clone, Copy, Debug)]
pub struct Pings<'a> {
    /// The connections used. Any other event at a peer ends fast-forwarding.
    pub on: &'a [Conn],
    /// How long a ping can affect its receiver, such as the longest timeout that it resets.
    pub remembered: SimDuration,
    /// If set, the sender's other events do not end fast-forwarding. It must then call
    /// `Ctx::resume_pings` before using state that pings update.
    pub apart: bool,
}

#[derive(Clone)]
struct Pinger {
    tag: Tag,
    timer: Handle,
    began: SimTime,
    period: SimDuration,
    traffic: PeriodicTraffic,
    /// When the first skipped ping was due.
    suspended_since: Option<SimTime>,
    /// Pings were skipped and none has run since.
    skipped: bool,
}

#[derive(Clone, Default)]
pub(in crate::engine) struct PingState {
    all: Vec<Pinger>,
    /// Indices into `all`, per process.
    of_process: Vec<Vec<u32>>,
    /// Per process: whether its events end fast-forwarding.
    disturbing: Vec<bool>,
    /// The number of suspended pingers.
    suspended: usize,
    /// The time of the last disturbing event. It is in the future during replay.
    disturbed: SimTime,
    /// The arrival time of an intercepted message that pings may be queued behind.
    held_until: SimTime,
    remembered: SimDuration,
    /// Watchdog timers suspended along with the pings.
    watchdogs: Vec<Handle>,
}

impl PingState {
    pub(super) const fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    pub(in crate::engine) fn add_process(&mut self, agent: bool) {
        self.of_process.push(Vec::new());
        self.disturbing.push(agent);
    }

    fn find(&self, owner: ProcessId, tag: Tag) -> Option<u32> {
        let mut owned = self.of_process[owner.index()].iter().copied();
        owned.find(|number| self.all[*number as usize].tag == tag)
    }

    #[inline]
    pub(super) fn is_disturbed_by(&self, process: Option<ProcessId>) -> bool {
        process.is_none_or(|process| self.disturbing[process.index()])
    }

    /// Prevents fast-forwarding until a delayed message has arrived.
    pub(in crate::engine) fn hold_until(&mut self, arrival: SimTime) {
        self.held_until = self.held_until.max(arrival);
    }

    /// Suspends a watchdog if pings are suspended. Returns whether it did.
    pub(super) fn suspend_watchdog(&mut self, watchdog: Handle) -> bool {
        if self.suspended != 0 {
            self.watchdogs.push(watchdog);
        }
        self.suspended != 0
    }

    pub(in crate::engine) fn is_suspended_for(&self, owner: ProcessId) -> bool {
        let mut owned = self.of_process[owner.index()].iter();
        self.suspended != 0
            && owned.any(|number| self.all[*number as usize].suspended_since.is_some())
    }

    /// Whether `now` falls within a replay.
    pub(in crate::engine) fn is_replaying(&self, now: SimTime) -> bool {
        now < self.disturbed
    }

    /// Returns and clears the flag that pings were skipped.
    pub(in crate::engine) fn were_skipped(&mut self, owner: ProcessId, tag: Tag) -> bool {
        let found = self.find(owner, tag);
        found.is_some_and(|number| std::mem::take(&mut self.all[number as usize].skipped))
    }
}

impl Core {
    /// Schedules the next pings at `due`.
    pub(in crate::engine) fn arm_pings(
        &mut self,
        (owner, tag): (ProcessId, Tag),
        pings: Pings<'_>,
        due: SimTime,
    ) -> Handle {
        let number = self.pinging.find(owner, tag).unwrap_or_else(|| {
            let number = u32::try_from(self.pinging.all.len()).expect("the count fits in u32");
            self.pinging.of_process[owner.index()].push(number);
            self.pinging.all.push(Pinger {
                tag,
                timer: Handle::NONE,
                began: self.now,
                period: SimDuration::ZERO,
                traffic: PeriodicTraffic::default(),
                suspended_since: None,
                skipped: false,
            });
            number
        });
        let ends = pings.on.iter().flat_map(|conn| [*conn, conn.peer()]);
        if !ends.clone().eq(self.pinging.all[number as usize].traffic.ends()) {
            self.pinging.all[number as usize].traffic = PeriodicTraffic::new(ends);
            for conn in pings.on {
                let peer = self.process_at(conn.peer().end);
                self.pinging.disturbing[peer.index()] = true;
                self.independent[peer.index()] = false;
            }
            self.pinging.disturbing[owner.index()] |= !pings.apart;
            self.independent[owner.index()] = false;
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

    /// Schedules a replay of suspended pings, followed by one extra firing of their timer. Returns
    /// `false` if they are not suspended.
    pub(in crate::engine) fn resume_pings(&mut self, owner: ProcessId, tag: Tag) -> bool {
        let Some(pings) = self.pinging.find(owner, tag) else { return false };
        let is_suspended = self.pinging.all[pings as usize].suspended_since.is_some();
        if is_suspended {
            self.schedule(self.now, Event::Ping { process: owner, pings, wanted: true });
        }
        is_suspended
    }

    /// Suspends a due ping timer if only pings have occurred for `remembered`. Returns whether it
    /// did.
    pub(super) fn try_suspend_pings(&mut self, number: u32, now: SimTime) -> bool {
        let PingState { disturbed, held_until, remembered, .. } = self.pinging;
        let is_idle = disturbed.max(held_until) + remembered <= now;
        let suspends = is_idle && self.may_fast_forward();
        let pinger = &mut self.pinging.all[number as usize];
        pinger.period = now.since(std::mem::replace(&mut pinger.began, now));
        pinger.traffic.end_period(&self.conns, self.message_counts.as_ref());
        pinger.suspended_since = suspends.then_some(now);
        self.pinging.suspended += usize::from(suspends);
        suspends
    }

    /// Resumes all pings: replays those that can still matter at `at`, then runs the watchdogs.
    /// Returns whether any were suspended.
    pub(super) fn wake_pings(&mut self, at: SimTime) -> bool {
        self.pinging.disturbed = self.pinging.disturbed.max(at);
        if std::mem::take(&mut self.pinging.suspended) == 0 {
            return false;
        }
        let remembered = self.pinging.remembered;
        for pinger in &mut self.pinging.all {
            let Some(due) = pinger.suspended_since.take() else { continue };
            let forgotten = at.max(due).since(due).saturating_sub(remembered);
            let skipped = forgotten.as_nanos().div_ceil(pinger.period.as_nanos());
            pinger.skipped = 0 < skipped;
            pinger.traffic.repeat(skipped, &mut self.conns, self.message_counts.as_mut());
            self.list.move_to(pinger.timer, due + pinger.period.times(skipped));
        }
        let before = SimTime::from_nanos(at.as_nanos().saturating_sub(1));
        for watchdog in std::mem::take(&mut self.pinging.watchdogs) {
            self.list.move_to(watchdog, before);
        }
        true
    }

    /// Clears the ping state of a terminated process.
    pub(in crate::engine) fn forget_pings(&mut self, process: ProcessId) {
        for number in &self.pinging.of_process[process.index()] {
            let was_suspended = self.pinging.all[*number as usize].suspended_since.take();
            self.pinging.suspended -= usize::from(was_suspended.is_some());
        }
    }
}
