//! Rounds: what a process repeats, with others or alone, and what leaves everything as it was.
//!
//! Here: when a round has become a habit, its rest, and how much of it is carried out late.
//! Never here: which events end a rest (`rest`).
//! Modelled on: docs/engine.md.

use super::said::Said;
use crate::engine::core::Core;
use crate::engine::event::Event;
use crate::engine::event_list::Handle;
use crate::engine::id::ProcessId;
use crate::engine::process::Tag;
use crate::engine::time::{SimDuration, SimTime};

/// A period with more events of those who take part is no rest.
const EVENTS_AT_REST_MAX: u32 = 64;

/// How long a round and the pause behind it were, and how many events they had.
type Period = (SimDuration, u32);

#[derive(Clone)]
struct Round {
    owner: ProcessId,
    tag: Tag,
    /// The owner is the last.
    processes: Vec<ProcessId>,
    timer: Handle,
    began: Option<SimTime>,
    /// From there to the arming of the next.
    took: SimDuration,
    /// Events of those who take part since it began; `None`: too many, or a fault.
    events: Option<u32>,
    last: Option<Period>,
    /// Two in a row were like that: the next one that is may rest.
    habit: Option<Period>,
    /// Among those who take part.
    said: Said,
    /// When the first one that was not carried out was due.
    rests_since: Option<SimTime>,
    /// What is made up for until then is carried out.
    awake_until: SimTime,
}

impl Round {
    /// The period that ends when the next round begins; `None`: it cannot be compared.
    fn measure(&mut self, now: SimTime) -> Option<Period> {
        let (began, events) = (self.began.replace(now), self.events.replace(0));
        let span = now.since(began?);
        (!span.is_zero()).then_some((span, events?))
    }
}

/// The rounds of a run.
#[derive(Clone, Default)]
pub(in crate::engine) struct Rounds {
    all: Vec<Round>,
    /// How many of them rest, at most: each event asks.
    resting: usize,
    /// In which each process takes part.
    of_process: Vec<Vec<u32>>,
    /// Timers that look whether rounds of a process go on, set aside while there are none.
    watches: Vec<(ProcessId, Handle)>,
}

impl Rounds {
    pub(in crate::engine) fn add_process(&mut self) {
        self.of_process.push(Vec::new());
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Whether one rests in which a process takes part, or any.
    #[inline]
    pub(super) fn any_rests(&self, process: Option<ProcessId>) -> bool {
        let rests = |round: &Round| round.rests_since.is_some();
        self.resting != 0 && process.is_none_or(|process| self.of(process).any(rests))
    }

    #[inline]
    fn of(&self, process: ProcessId) -> impl Iterator<Item = &Round> {
        self.of_process[process.index()].iter().map(|number| &self.all[*number as usize])
    }

    /// Whether none in which a process takes part rests, or counts its events.
    #[inline]
    pub(super) fn overlook(&self, process: ProcessId) -> bool {
        self.of(process).all(|round| round.events.is_none() && round.rests_since.is_none())
    }

    /// The n-th round of a process, or of all.
    #[inline]
    fn nth(&self, process: Option<ProcessId>, nth: usize) -> Option<usize> {
        match process {
            Some(process) => {
                self.of_process[process.index()].get(nth).map(|number| *number as usize)
            }
            None => (nth < self.all.len()).then_some(nth),
        }
    }

    /// Sets a timer aside that looks whether rounds of a process go on, if some were skipped and
    /// none was carried out since.
    pub(super) fn keep_watch(&mut self, owner: ProcessId, watch: Handle) -> bool {
        let mut his = self.all.iter().filter(|round| round.owner == owner && round.habit.is_some());
        let skipped = his.any(|round| round.rests_since.is_some() || round.began.is_none());
        if skipped {
            self.watches.push((owner, watch));
        }
        skipped
    }

    /// Something happened that is no event of anybody's: no present round is like another.
    pub(super) fn disturb(&mut self) {
        self.all.iter_mut().for_each(|round| round.events = None);
    }

    /// An event of a process; what is made up for late belongs to no present round.
    #[inline]
    pub(super) fn count(&mut self, process: ProcessId, at: SimTime) {
        for number in &self.of_process[process.index()] {
            let Round { began, events, .. } = &mut self.all[*number as usize];
            if began.is_some_and(|began| began <= at) {
                *events = events.map(|events| events + 1).filter(|n| *n < EVENTS_AT_REST_MAX);
            }
        }
    }
}

impl Core {
    /// The round left everything as it had found it, and the next one is due at `due`.
    pub(in crate::engine) fn arm_round(
        &mut self,
        (owner, tag): (ProcessId, Tag),
        with: &[ProcessId],
        due: SimTime,
    ) -> Handle {
        let all = &mut self.rounds.all;
        let known = all.iter().position(|round| round.owner == owner && round.tag == tag);
        let at = known.unwrap_or_else(|| {
            all.push(Round {
                owner,
                tag,
                processes: Vec::new(),
                timer: Handle::NONE,
                began: None,
                took: SimDuration::ZERO,
                events: None,
                last: None,
                habit: None,
                said: Said::default(),
                rests_since: None,
                awake_until: SimTime::START,
            });
            all.len() - 1
        });
        let number = u32::try_from(at).expect("rounds are few");
        let everybody = with.iter().chain([&owner]);
        if !everybody.clone().eq(&self.rounds.all[at].processes) {
            self.rounds.of_process.iter_mut().for_each(|his| his.retain(|one| *one != number));
            for process in everybody.clone() {
                self.rounds.of_process[process.index()].push(number);
                self.apart[process.index()] = false;
            }
            let round = &mut self.rounds.all[at];
            (round.processes, round.habit) = (everybody.copied().collect(), None);
        }
        let timer = self.schedule(due, Event::Round { process: owner, round: number });
        let round = &mut self.rounds.all[at];
        round.timer = timer;
        round.took = round.began.map_or(SimDuration::ZERO, |began| self.now.since(began));
        timer
    }

    pub(in crate::engine) fn tag_of_round(&self, number: u32) -> Tag {
        self.rounds.all[number as usize].tag
    }

    /// The timer of a round is due. `true`: it is like those before, and needs not be carried out.
    pub(super) fn goes_to_rest(&mut self, number: u32, now: SimTime) -> bool {
        let may_rest = self.may_rest();
        let round = &mut self.rounds.all[number as usize];
        round.processes.iter().for_each(|process| self.apart[process.index()] = false);
        let period = round.measure(now);
        round.said.end_period(&self.conns, self.census.as_ref());
        let last = std::mem::replace(&mut round.last, period);
        let alike = period.is_some() && (period == last || period == round.habit);
        let stopped = round.processes.iter().any(|process| self.waits[process.index()]);
        let awake = stopped || now <= round.awake_until;
        let rests = alike && may_rest && !awake && self.knows(number, period);
        self.rounds.all[number as usize].rests_since = rests.then_some(now);
        self.rounds.resting += usize::from(rests);
        rests
    }

    /// Whether such a period is a habit, and all that was said in it was counted; if not, it is one
    /// from now on.
    fn knows(&mut self, number: u32, period: Option<Period>) -> bool {
        let ends = self.ends_among(&self.rounds.all[number as usize].processes);
        let round = &mut self.rounds.all[number as usize];
        let known = round.habit == period && round.said.ends().eq(ends.iter().copied());
        if !known {
            (round.habit, round.said) = (period, Said::by(ends.into_iter()));
            round.said.end_period(&self.conns, self.census.as_ref());
        }
        known
    }

    /// Ends the rests that a process takes part in, or all. `true`: there was one.
    pub(super) fn wake_rounds(&mut self, process: Option<ProcessId>, at: SimTime) -> bool {
        let (mut any, mut nth) = (false, 0);
        while let Some(number) = self.rounds.nth(process, nth) {
            nth += 1;
            if self.rounds.all[number].rests_since.is_some_and(|since| since <= at) {
                self.end_rest(number, at);
                any = true;
            }
        }
        any
    }

    /// The rounds since are skipped, but for one that is under way: it is carried out late, from
    /// its beginning.
    fn end_rest(&mut self, number: usize, at: SimTime) {
        let round = &mut self.rounds.all[number];
        self.rounds.resting -= 1;
        let rest = round.rests_since.take().zip(round.habit);
        let (due, (period, _)) = rest.expect("only a habit rests");
        let (period, rested) = (period.as_nanos(), at.since(due).as_nanos());
        let over = round.took.as_nanos() < rested % period;
        let skipped = rested / period + u64::from(over);
        (round.began, round.awake_until) = (None, at);
        round.said.repeat(skipped, &mut self.conns, self.census.as_mut());
        self.list.move_to(round.timer, due + SimDuration::from_nanos(skipped * period));
    }

    /// A round is carried out: behind it there is something to see again.
    pub(super) fn end_watches(&mut self, owner: ProcessId, now: SimTime) {
        for (_, watch) in self.rounds.watches.extract_if(.., |watch| watch.0 == owner) {
            self.list.move_to(watch, now);
        }
    }

    /// A process ended, and its timers with it. Its peers' rounds are awake: its end is an event.
    pub(in crate::engine) fn forget_rounds(&mut self, process: ProcessId) {
        for round in self.rounds.all.iter_mut().filter(|round| round.owner == process) {
            self.rounds.resting -= usize::from(round.rests_since.take().is_some());
            (round.began, round.habit) = (None, None);
        }
    }
}
