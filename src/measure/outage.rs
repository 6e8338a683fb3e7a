//! Outage: when a service's clients were not served, and for how long (RTO).
//!
//! A request is *bad* if it fails, if its living client never hears of it, or if it takes longer
//! than the noticeable delay: 1 s, or three times the 99 % quantile of the requests that were
//! served before the first fault, whichever is larger; that quantile is no less than the fastest
//! request of the warm-up, since a fault may leave no time for any other. A request is bad from
//! invocation to failure, or from invocation plus that delay to completion, to its client's death
//! or to the horizon. The union of bad intervals, joined across gaps under the stability window,
//! are the outages. RTO: end minus onset, the last fault that struck before the outage began or
//! within a noticeable delay after (the calls that it breaks were invoked before it), but not after
//! the outage ended; without a fault the outage's own beginning. An outage that a longer run might
//! have prolonged, or after which nobody was served, is censored: never dropped, never rounded
//! down.
//!
//! The first good request is the first to complete of the good requests that were invoked after
//! both the onset and the invocation of the outage's first bad request: what a new client sees. One
//! that was served before an onset without a fault (a hung request is bad later) counts as zero.
//! Unavailable is the union of the bad intervals, and of the times between the ends of two bad
//! requests between which no good one ended: requests that fail at once, however rare they
//! are, add up to the time in which all do.
//! A client that is stopped waits no more than a dead one. What it had asked for counts anew from
//! when it goes on, and is unknown if it ends within a noticeable delay of that.
//! Data that were damaged are an outage until they are repaired, and no part of unavailable.
//! A gap between acknowledgements belongs to the faults that struck in it and to the last one
//! before it; the longest is told of those that belong to the onset of any outage.
//!
//! Here: one service's requests, online.
//! Never here: how the service works.
//! Modelled on: hyperfine's distrust of its own numbers.

mod halts;
mod union;

use super::latency::Latencies;
use super::{ServiceMeasure, Setup, loss};
use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::{SimDuration, SimTime};
use crate::history::{OpId, Outcome};

/// How long an outage lasted, from its onset. What was not seen to end sorts last.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize,
)]
pub enum Rto {
    /// It was seen to end.
    Lasted(SimDuration),
    /// The run ended first.
    LongerThan(SimDuration),
}

impl Rto {
    /// The span, seen to its end or not.
    pub const fn span(self) -> SimDuration {
        match self {
            Rto::Lasted(span) | Rto::LongerThan(span) => span,
        }
    }

    /// Whether its end was not seen.
    pub const fn censored(self) -> bool {
        match self {
            Rto::Lasted(_) => false,
            Rto::LongerThan(_) => true,
        }
    }
}

/// A request that was served in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Good {
    /// When it was invoked.
    pub invoked: SimTime,
    /// When it was answered.
    pub ended: SimTime,
    /// In whose step its client heard the answer.
    pub event: EventId,
}

/// A stretch of time in which the service was bad.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Outage {
    /// The fault that is held responsible.
    pub onset: SimTime,
    /// Start of the first bad interval.
    pub from: SimTime,
    /// End of the last.
    pub to: SimTime,
    /// From onset to end.
    pub rto: Rto,
    /// The event of the answer that ended it: the late one; after a failure that client's next good
    /// one, or anybody's if it has none. `None`: at the horizon.
    pub ended_by: Option<EventId>,
    /// The event in which its last request failed; `None`: that one was late.
    pub failed_by: Option<EventId>,
    /// The event in which its slowest request ended; `None`: no client has heard of an end.
    pub slowest_by: Option<EventId>,
    /// What a new client saw.
    pub first_good: Option<Good>,
}

/// The noticeable delay is settled by the first fault, or when so many slow requests wait for it.
const UNSETTLED_MAX: usize = 65_536;

#[derive(Clone, Copy, Debug)]
struct Pending {
    invoked: SimTime,
    by: ProcessId,
    good_after: Option<Good>,
}

#[derive(Clone, Copy, Debug)]
struct Span {
    from: SimTime,
    to: SimTime,
    ended_by: Option<EventId>,
    failed_by: Option<EventId>,
    /// How long that request took, and where it ended.
    slowest: Option<(SimDuration, EventId)>,
    /// Whose failure came last, until that one is served: others may have been all the time.
    awaited: Option<ProcessId>,
    broke: SimTime,
    good_after: Option<Good>,
}

#[derive(Clone, Copy, Debug)]
struct Strike {
    at: SimTime,
    first_good: Option<Good>,
    ack_gap: SimDuration,
}

/// A request that ended badly, or late by the least noticeable delay.
#[derive(Clone, Copy, Debug)]
struct Slow {
    request: Pending,
    ended: SimTime,
    served: bool,
    event: EventId,
    /// When the bad request before it ended, if no good one ended since.
    barren_since: Option<SimTime>,
}

/// One service.
#[derive(Clone, Debug)]
pub(super) struct Tracker {
    stability: SimDuration,
    noticeable_min: SimDuration,
    noticeable: Option<SimDuration>,
    onset_fixed: bool,
    horizon: Option<SimTime>,
    calm: Latencies,
    /// When it first had an answer, and the warm-up's fastest request that was made after that.
    up_since: Option<SimTime>,
    fastest: Option<SimDuration>,
    unsettled: Vec<Slow>,
    pending: OrdMap<OpId, Pending>,
    without_good: OrdSet<(SimTime, OpId)>,
    /// Open requests during which their client was stopped.
    interrupted: OrdMap<OpId, ProcessId>,
    joined: Vec<Span>,
    /// Bad intervals, without the gaps between them.
    bare: union::Union,
    bad_last: Option<SimTime>,
    strikes: Vec<Strike>,
    /// When faults struck, whatever `measure_from` says.
    struck: Vec<SimTime>,
    was_damaged: bool,
    since: SimTime,
    served_last: Option<SimTime>,
    /// The same, but that a gap also begins with the first request and ends with the load.
    ack_last: Option<SimTime>,
    /// The last one before the load stopped.
    served_under_load: Option<SimTime>,
    ack_gap_max: SimDuration,
    /// Each living client that has had an answer: when it last asked, if that went well.
    last_good: OrdMap<ProcessId, Option<SimTime>>,
    counts: Counts,
}

#[derive(Clone, Copy, Debug, Default)]
struct Counts {
    acked: u64,
    failed: u64,
    unknown: u64,
    invoked: u64,
    invoked_first: SimTime,
    invoked_last: SimTime,
}

impl Tracker {
    pub(super) fn new(setup: &Setup) -> Tracker {
        let fixed = |at| Strike { at, first_good: None, ack_gap: SimDuration::ZERO };
        Tracker {
            stability: setup.stability,
            noticeable_min: setup.noticeable_min,
            noticeable: None,
            onset_fixed: setup.measure_from.is_some(),
            horizon: None,
            calm: Latencies::default(),
            unsettled: Vec::new(),
            pending: OrdMap::new(),
            without_good: OrdSet::new(),
            interrupted: OrdMap::new(),
            joined: Vec::new(),
            bare: union::Union::default(),
            bad_last: None,
            strikes: setup.measure_from.map(fixed).into_iter().collect(),
            struck: Vec::new(),
            was_damaged: false,
            since: setup.since,
            up_since: None,
            fastest: None,
            served_last: None,
            ack_last: None,
            served_under_load: None,
            ack_gap_max: SimDuration::ZERO,
            last_good: OrdMap::new(),
            counts: Counts::default(),
        }
    }

    /// As settled by the first fault; the least one before.
    pub(super) fn noticeable(&self) -> SimDuration {
        self.noticeable.unwrap_or(self.noticeable_min)
    }

    /// Whether a request that was served cannot have waited for daemons to start.
    fn was_up(&mut self, invoked: SimTime, ended: SimTime) -> bool {
        *self.up_since.get_or_insert(ended) <= invoked
    }

    /// Whether it had served anybody when measuring began.
    pub(super) fn was_warm(&self) -> bool {
        self.up_since.is_some_and(|up| up <= self.since)
    }

    /// When somebody first asked since measuring began.
    pub(super) fn first_asked(&self) -> Option<SimTime> {
        (self.counts.invoked != 0).then_some(self.counts.invoked_first)
    }

    /// A request of the warm-up was served.
    pub(super) fn warmed(&mut self, invoked: SimTime, ended: SimTime) {
        if self.was_up(invoked, ended) {
            self.fastest = self.fastest.into_iter().chain([ended.since(invoked)]).min();
        }
    }

    pub(super) fn invoked(&mut self, at: SimTime, by: ProcessId, op: OpId) {
        if self.horizon.is_some() {
            return; // the audit's own
        }
        if self.counts.invoked == 0 {
            self.counts.invoked_first = at;
            self.ack_last = Some(at);
        }
        self.counts.invoked += 1;
        self.counts.invoked_last = at;
        self.pending.insert(op, Pending { invoked: at, by, good_after: None });
        self.without_good.insert((at, op));
        // Here no request is half counted, and none reaches back before its invocation.
        if self.bare.is_crowded() && self.unsettled.is_empty() {
            let open = self.pending.values().map(|request| request.invoked);
            self.bare.sum_up_to(open.chain(self.bad_last).fold(at, SimTime::min));
        }
    }

    pub(super) fn ended(&mut self, entry: &Stamped, op: OpId, outcome: Outcome) {
        let was_interrupted = self.interrupted.remove(&op).is_some();
        let Some(request) = self.pending.remove(&op) else { return };
        self.without_good.remove(&(request.invoked, op));
        let latency = entry.at.since(request.invoked);
        if was_interrupted && latency <= self.noticeable() {
            return self.gives_up(request, entry.at); // an old answer, or the pause's own time-out
        }
        let served = match outcome {
            Outcome::Served | Outcome::Refused => {
                self.counts.acked += 1;
                self.gap_ends(entry.at);
                self.served_last = Some(entry.at);
                if self.horizon.is_none() {
                    self.served_under_load = Some(entry.at);
                }
                if self.noticeable.is_none() && self.was_up(request.invoked, entry.at) {
                    self.calm.record(latency);
                }
                true
            }
            Outcome::Failed => {
                self.counts.failed += 1;
                false
            }
            Outcome::Unknown => {
                self.counts.unknown += 1;
                false
            }
        };
        let is_good = served && latency <= self.noticeable();
        self.last_good.insert(request.by, is_good.then_some(request.invoked));
        if is_good {
            let good = Good { invoked: request.invoked, ended: entry.at, event: entry.event };
            return self.good(good, request.by);
        }
        let barren_since = self.bad_last.replace(entry.at);
        let slow = Slow { request, ended: entry.at, served, event: entry.event, barren_since };
        if self.noticeable.is_some() {
            return self.bad(slow);
        }
        self.unsettled.push(slow);
        if UNSETTLED_MAX <= self.unsettled.len() {
            self.settle();
        }
    }

    /// What was damaged at `since` is as right now as it could be made.
    pub(super) fn repaired(&mut self, entry: &Stamped, since: SimTime) {
        self.was_damaged = true;
        let damage = Span::of(Pending { invoked: since, by: entry.by, good_after: None });
        let damage = Span { to: entry.at, ended_by: Some(entry.event), ..damage };
        damage.within(self.horizon).into_iter().for_each(|damage| self.join(damage));
    }

    /// Nobody will hear how a request ends.
    fn gives_up(&mut self, request: Pending, at: SimTime) {
        self.counts.unknown += 1;
        let from = request.invoked + self.noticeable();
        if from < at {
            self.add(Span { from, to: at, ..Span::of(request) });
        }
    }

    pub(super) fn struck(&mut self, at: SimTime) {
        if at < self.since {
            return; // it has brought the design up
        }
        self.settle();
        self.struck.push(at);
        if !self.onset_fixed {
            self.strikes.push(Strike { at, first_good: None, ack_gap: SimDuration::ZERO });
        }
    }

    /// No request begins from here on: it is the horizon, whatever is still heard later.
    pub(super) fn load_stopped(&mut self, at: SimTime) {
        self.gap_ends(at);
        self.horizon = Some(at);
    }

    pub(super) fn settled(&self, now: SimTime) -> bool {
        let in_time = |request: &Pending| now <= request.invoked + self.noticeable();
        let acked_lately = self.ack_last.is_none_or(|at| now < at + self.stability);
        let bad_long_ago = self.joined.last().is_none_or(|span| span.to + self.stability <= now);
        let has_answered = self.served_last.is_some() || self.pending.is_empty();
        has_answered && acked_lately && bad_long_ago && self.pending.values().all(in_time)
    }

    /// Whether each client has been served well since: calm says nothing of one that has not asked.
    pub(super) fn all_served_since(&self, since: SimTime) -> bool {
        self.last_good.values().all(|asked| Some(since) <= *asked)
    }

    /// Whether anything was acknowledged since, or nobody wants anything; and no request from
    /// before hangs, behind which an audit would wait in vain.
    pub(super) fn answers_since(&self, since: Option<SimTime>) -> bool {
        self.ack_last.map_or(self.pending.is_empty(), |last| since < Some(last))
            && self.pending.values().all(|request| since < Some(request.invoked))
    }

    pub(super) fn finish(mut self, end: SimTime, loss: loss::Tracker) -> ServiceMeasure {
        self.settle();
        let end = self.horizon.unwrap_or(end);
        self.gap_ends(end);
        let noticeable = self.noticeable();
        for request in std::mem::take(&mut self.pending).values() {
            self.gives_up(*request, end);
        }
        let outages: Vec<_> = self.joined.iter().map(|span| self.outage(span, end)).collect();
        let worst = (0..outages.len()).max_by_key(|n| (outages[*n].rto, usize::MAX - n));
        let onset = worst.map(|worst| outages[worst].onset);
        let first_good = worst.and_then(|worst| outages[worst].first_good);
        let gap_of =
            |at| self.strikes.iter().filter(move |one| one.at == at).map(|one| one.ack_gap);
        let gap = match onset {
            None => self.strikes.iter().map(|strike| strike.ack_gap).max(),
            Some(worst) => {
                gap_of(worst).next().and(outages.iter().flat_map(|one| gap_of(one.onset)).max())
            }
        };
        // What is written while data are damaged is lost by their restore, within that outage.
        let onsets: Vec<_> = if outages.is_empty() || self.was_damaged {
            self.struck.clone()
        } else {
            // A fault within an outage begins none, and may be the one that destroys writes.
            let later = |at: &SimTime| {
                outages.iter().any(|one| one.onset < *at && (*at <= one.to || self.onset_fixed))
            };
            let onsets = outages.iter().map(|outage| outage.onset);
            let onsets: OrdSet<_> =
                onsets.chain(self.struck.iter().copied().filter(later)).collect();
            onsets.into_iter().collect()
        };
        // What is still open may be shorter so far than one that is over.
        let longest = outages.iter().map(|outage| outage.rto.span()).max().unwrap_or_default();
        let is_open = worst.is_some_and(|worst| outages[worst].rto.censored());
        let counts = self.counts;
        ServiceMeasure {
            noticeable,
            rto: if is_open { Rto::LongerThan(longest) } else { Rto::Lasted(longest) },
            worst,
            rto_first: first_good
                .zip(onset)
                .map(|(good, onset)| good.ended.max(onset).since(onset)),
            ack_gap: gap.or((0 < counts.acked).then_some(self.ack_gap_max)),
            silences: Vec::new(), // of single clients: the caller knows
            staleness: None,      // so it does here
            unavailable: self.bare.length(),
            damaged: self.was_damaged,
            served_at_end: self.served_under_load.is_some_and(|last| end <= last + self.stability),
            acked: counts.acked,
            failed: counts.failed,
            unknown: counts.unknown,
            resolution: (1 < counts.invoked).then(|| {
                let watched = counts.invoked_last.since(counts.invoked_first);
                watched.scaled(1, counts.invoked - 1)
            }),
            loss: loss.finish(&onsets),
            outages,
        }
    }

    fn outage(&self, span: &Span, end: SimTime) -> Outage {
        let seen_by = span.to.min(span.from + self.noticeable());
        let strike = self.strikes.iter().rev().find(|strike| strike.at <= seen_by);
        let onset = strike.map_or(span.from, |strike| strike.at);
        let first_good = match strike {
            Some(strike) if span.broke <= strike.at => strike.first_good,
            Some(_) | None => span.good_after,
        };
        let rto = if end < span.to + self.stability || self.served_last < Some(span.to) {
            Rto::LongerThan(end.since(onset))
        } else {
            Rto::Lasted(span.to.since(onset))
        };
        let Span { from, to, ended_by, failed_by, .. } = *span;
        let slowest_by = span.slowest.map(|(_, event)| event);
        Outage { onset, from, to, rto, ended_by, failed_by, slowest_by, first_good }
    }

    /// From here on the noticeable delay stands.
    fn settle(&mut self) {
        if self.noticeable.is_some() {
            return;
        }
        let calm = self.calm.quantile(99, 100).max(self.fastest).unwrap_or(SimDuration::ZERO);
        self.noticeable = Some(self.noticeable_min.max(calm.times(3)));
        // Only now is it known which were bad, and whether two bad ones followed each other.
        let mut bad_last = None;
        for slow in std::mem::take(&mut self.unsettled) {
            let in_time = slow.ended.since(slow.request.invoked) <= self.noticeable();
            if slow.served && in_time {
                bad_last = None;
                continue;
            }
            let barren_since = slow.barren_since.filter(|since| bad_last == Some(*since));
            bad_last = Some(slow.ended);
            self.bad(Slow { barren_since, ..slow });
        }
        self.bad_last = self.bad_last.filter(|last| bad_last == Some(*last));
    }

    /// Requests end in order of time: the first good one after a moment is the one seen first.
    fn good(&mut self, good: Good, by: ProcessId) {
        while let Some((invoked, op)) = self.without_good.first().copied() {
            if good.invoked < invoked {
                break;
            }
            self.without_good.remove(&(invoked, op));
            if let Some(request) = self.pending.get_mut(&op) {
                request.good_after = Some(good);
            }
        }
        for strike in self.strikes.iter_mut().filter(|strike| strike.at <= good.invoked) {
            strike.first_good.get_or_insert(good);
        }
        for span in self.joined.iter_mut().filter(|span| span.broke <= good.invoked) {
            span.good_after.get_or_insert(good);
        }
        if let Some(span) = self.joined.last_mut() {
            let is_awaited = span.awaited.take_if(|awaited| *awaited == by).is_some();
            span.ended_by = span.ended_by.filter(|_| !is_awaited).or(Some(good.event));
        }
        self.bad_last = None;
    }

    fn bad(&mut self, slow: Slow) {
        let Slow { request, ended, served, event, barren_since } = slow;
        if let Some(since) = barren_since {
            self.add_bare(since, ended);
        }
        let from = if served { request.invoked + self.noticeable() } else { request.invoked };
        let (ended_by, awaited) = (served.then_some(event), (!served).then_some(request.by));
        let failed_by = (!served).then_some(event);
        let took =
            Span { slowest: Some((ended.since(request.invoked), event)), ..Span::of(request) };
        self.add(Span { from, to: ended, ended_by, failed_by, awaited, ..took });
    }

    fn add(&mut self, span: Span) {
        let Some(span) = span.within(self.horizon) else { return };
        self.join(span);
        self.add_bare(span.from, span.to);
    }

    fn join(&mut self, span: Span) {
        let stability = self.stability;
        let first = self.joined.partition_point(|other| other.to + stability <= span.from);
        let after = self.joined.partition_point(|other| other.from < span.to + stability);
        let hull = self.joined.drain(first..after.max(first)).fold(span, Span::hull);
        self.joined.insert(first, hull);
    }

    fn add_bare(&mut self, from: SimTime, to: SimTime) {
        self.bare.add(from, self.horizon.map_or(to, |horizon| horizon.min(to)));
    }

    fn gap_ends(&mut self, at: SimTime) {
        if self.horizon.is_some_and(|horizon| horizon < at) {
            return;
        }
        let Some(before) = self.ack_last.replace(at) else { return };
        let gap = at.since(before);
        self.ack_gap_max = self.ack_gap_max.max(gap);
        for strike in self.strikes.iter_mut().rev().filter(|strike| strike.at <= at) {
            strike.ack_gap = strike.ack_gap.max(gap);
            if strike.at <= before {
                break;
            }
        }
    }
}

impl Span {
    fn of(request: Pending) -> Span {
        Span {
            from: request.invoked,
            to: request.invoked,
            ended_by: None,
            failed_by: None,
            slowest: None,
            awaited: None,
            broke: request.invoked,
            good_after: request.good_after,
        }
    }

    fn within(self, horizon: Option<SimTime>) -> Option<Span> {
        match horizon.filter(|horizon| *horizon < self.to) {
            None => Some(self),
            Some(horizon) if self.from < horizon => {
                Some(Span { to: horizon, ended_by: None, failed_by: None, ..self })
            }
            Some(_) => None,
        }
    }

    fn hull(self, other: Span) -> Span {
        let last = if other.to <= self.to { self } else { other };
        let first = if self.broke <= other.broke { self } else { other };
        Span {
            from: self.from.min(other.from),
            to: last.to,
            ended_by: last.ended_by,
            failed_by: last.failed_by,
            slowest: self.slowest.max(other.slowest),
            awaited: last.awaited,
            broke: first.broke,
            good_after: first.good_after,
        }
    }
}

#[cfg(test)]
mod tests;
