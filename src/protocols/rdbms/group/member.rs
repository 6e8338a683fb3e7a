//! Member: one server's part in the log that the group agrees on.
//!
//! Whoever proposes holds a ballot that a majority has not outbid. A log is written at one ballot
//! as a whole: who accepts a later one replaces all that it does not know to be decided. So the log
//! with the latest ballot of any majority holds everything that was ever decided.
//!
//! Here: accepting, learning, proposing, taking over.
//! Never here: who is silent (`detector`), what an entry does to a database.
//! Modelled on: MySQL 8.4 `xcom_base.cc` (`handle_prepare`, `handle_accept`, `handle_learn`,
//! `handle_add_node`), `Gcs_suspicions_manager::run_process_suspicions`,
//! `Group_partition_handling`.

use super::detector::Detector;
use super::{Ballot, Effect, Effects, Entry, Message, Name, Seat, View};
use crate::collections::OrdMap;
use crate::engine::time::{Monotonic, SimDuration};
use crate::mutation;

/// What an operator may say.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct GroupOptions {
    /// `group_replication_member_expel_timeout`
    pub expel_after: SimDuration,
    /// `group_replication_unreachable_majority_timeout`; zero: a minority waits for ever.
    pub majority_wait: SimDuration,
}

/// What it does beside accepting and learning.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Part<V> {
    Follows,
    /// It asks for the right to propose.
    Prepares {
        ballot: Ballot,
        promises: OrdMap<Name, (Ballot, Vec<Entry<V>>)>,
    },
    /// It has it; how much of its log each has accepted.
    Proposes {
        ballot: Ballot,
        accepted: OrdMap<Name, usize>,
    },
}

/// A server that belongs to a group, or wants to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Member<V> {
    me: Seat,
    options: GroupOptions,
    /// None: it does not belong.
    view: Option<View>,
    promised: Ballot,
    /// At which ballot its log was written.
    written: Ballot,
    log: Vec<Entry<V>>,
    decided: usize,
    part: Part<V>,
    /// Proposed while a view was changing.
    held: Vec<V>,
    detector: Detector,
    /// Whose time was over when it last looked.
    overdue: Vec<Name>,
    /// Who is to be expelled.
    leave: Vec<Name>,
    /// How much was decided when it last looked, and something else was not.
    stuck: Option<usize>,
    /// Since when it has seen no majority.
    cut_off: Option<Monotonic>,
}

impl<V: Clone> Member<V> {
    /// A server with what it has applied of the group's log.
    pub fn new(me: Seat, log: Vec<Entry<V>>, options: GroupOptions, now: Monotonic) -> Member<V> {
        Member {
            me,
            options,
            view: None,
            promised: Ballot::default(),
            written: Ballot::default(),
            decided: log.len(),
            log,
            part: Part::Follows,
            held: Vec::new(),
            detector: Detector::new(options.expel_after, now),
            overdue: Vec::new(),
            leave: Vec::new(),
            stuck: None,
            cut_off: None,
        }
    }

    /// The same server in its next life, with what it knows to be decided.
    #[must_use]
    pub fn reborn(mut self, now: Monotonic) -> Member<V> {
        self.log.truncate(self.decided);
        self.me.name.life += 1;
        Member::new(self.me, self.log, self.options, now)
    }

    /// Who it is.
    pub const fn name(&self) -> Name {
        self.me.name
    }

    /// The view that it belongs to.
    pub const fn view(&self) -> Option<&View> {
        self.view.as_ref()
    }

    /// How it asks to belong.
    pub const fn asks(&self) -> Message<V> {
        Message::Join(self.me, self.decided)
    }

    /// `group_replication_bootstrap_group`, or `group_replication_force_members` with itself alone:
    /// it makes a view of its own. Nobody asks whether the others are dead.
    pub fn found(&mut self, number: u32) -> Effects<V> {
        let mut out = Vec::new();
        self.part = Part::Follows;
        let reigns = self.view.as_ref().filter(|view| view.primary == self.me.name);
        let since = reigns.map_or(number, |view| view.since);
        self.log.push(Entry::View(View { number, since, ..View::first(self.me) }));
        self.learn(self.log.len(), &mut out);
        out
    }

    /// The primary has a transaction. `false`: it is not the primary.
    pub fn propose(&mut self, value: V, out: &mut Effects<V>) -> bool {
        if self.view.as_ref().is_none_or(|view| view.primary != self.me.name) {
            return false;
        }
        self.held.push(value);
        self.propose_held(out);
        true
    }

    fn propose_held(&mut self, out: &mut Effects<V>) {
        let proposes = matches!(self.part, Part::Proposes { .. }) && !self.is_changing();
        if !proposes || self.held.is_empty() {
            return;
        }
        let first = self.log.len();
        let me = self.me.name;
        self.log.extend(self.held.drain(..).map(|value| Entry::Transaction(me, value)));
        self.send_from(first, out);
    }

    /// A view is proposed: nothing may follow it until it is decided.
    fn is_changing(&self) -> bool {
        self.decided < self.log.len() && matches!(self.log.last(), Some(Entry::View(_)))
    }

    fn tell(&self, message: &Message<V>, out: &mut Effects<V>) {
        let members = self.view.iter().flat_map(|view| &view.members);
        let others = members.filter(|seat| seat.name != self.me.name);
        out.extend(others.map(|seat| Effect::Send(seat.name, message.clone())));
    }

    fn accept(&self, ballot: Ballot, first: usize) -> Message<V> {
        let entries = self.log[first.min(self.log.len())..].to_vec();
        Message::Accept { ballot, first, entries, decided: self.decided }
    }

    /// Sends what its log has from a place on, and counts itself.
    fn send_from(&mut self, first: usize, out: &mut Effects<V>) {
        let Part::Proposes { ballot, accepted } = &mut self.part else { return };
        let ballot = *ballot;
        accepted.insert(self.me.name, self.log.len());
        self.tell(&self.accept(ballot, first), out);
        self.count(out);
    }

    /// What a majority has accepted is decided.
    fn count(&mut self, out: &mut Effects<V>) {
        let (Part::Proposes { ballot, accepted }, Some(view)) = (&self.part, &self.view) else {
            return;
        };
        let of = |seat: &Seat| accepted.get(&seat.name).copied().unwrap_or(0);
        let mut lengths: Vec<usize> = view.members.iter().map(of).collect();
        lengths.sort_unstable();
        let decided = mutation!(
            "rdbms/commit-without-majority",
            lengths[(lengths.len() - 1) / 2],
            lengths[lengths.len() - 1]
        );
        if self.decided < decided {
            self.tell(&Message::Learn(*ballot, decided), out);
            self.learn(decided, out);
        }
    }

    fn learn(&mut self, decided: usize, out: &mut Effects<V>) {
        while self.decided < decided.min(self.log.len()) {
            let entry = self.log[self.decided].clone();
            self.decided += 1;
            out.push(Effect::Deliver(entry.clone()));
            if let Entry::View(view) = entry {
                self.enter(view, out);
            }
        }
    }

    fn enter(&mut self, view: View, out: &mut Effects<V>) {
        if !view.has(self.me.name) {
            if self.view.is_some() {
                self.leave(out);
            }
            return; // or it reads of a time before its own
        }
        let ballot = Ballot { view: view.number, round: 0, of: self.me.name };
        self.part = Part::Follows;
        if view.primary == self.me.name && self.promised < ballot {
            (self.promised, self.written) = (ballot, ballot);
            self.part = Part::Proposes { ballot, accepted: OrdMap::new() };
        }
        self.view = Some(view);
        self.send_from(self.log.len(), out);
        self.propose_held(out);
    }

    fn leave(&mut self, out: &mut Effects<V>) {
        (self.view, self.part) = (None, Part::Follows);
        self.held.clear();
        out.push(Effect::Out);
    }

    /// `detector_task` and `alive_task`, once a second.
    pub fn look(&mut self, now: Monotonic) -> Effects<V> {
        let mut out = Vec::new();
        let Some(view) = self.view.clone() else { return out };
        let overdue = self.detector.look(self.me.name, &view, now);
        self.leave.extend(std::mem::replace(&mut self.overdue, overdue)); // a round later
        self.leave.sort_unstable();
        self.leave.dedup();
        self.leave.retain(|name| self.detector.suspects(*name));
        if self.detector.sees_majority(&view) {
            self.cut_off = None;
            self.go_on(&mut out);
        } else {
            let since = *self.cut_off.get_or_insert(now);
            let wait = self.options.majority_wait;
            if !wait.is_zero() && wait <= now.since(since) {
                self.leave(&mut out);
                return out;
            }
        }
        let says = match &self.part {
            Part::Proposes { ballot, .. } if self.decided < self.log.len() => {
                self.accept(*ballot, self.decided) // once more
            }
            Part::Proposes { ballot, .. } => Message::Learn(*ballot, self.decided),
            Part::Follows | Part::Prepares { .. } => Message::Alive(view.number, self.decided),
        };
        self.tell(&says, &mut out);
        out
    }

    /// Expels who is to leave. The primary does, or the first that lives if that is silent.
    fn go_on(&mut self, out: &mut Effects<V>) {
        let Some(view) = &self.view else { return };
        let open = (self.decided < self.log.len()).then_some(self.decided);
        let is_stuck = std::mem::replace(&mut self.stuck, open) == open && open.is_some();
        if matches!(self.part, Part::Proposes { .. }) && !is_stuck {
            if !self.leave.is_empty() && !self.is_changing() {
                self.change(None, out);
            }
            return;
        }
        let me = self.me.name;
        let mut alive = view.members.iter().filter(|seat| !self.detector.suspects(seat.name));
        let is_first = alive.next().is_some_and(|seat| seat.name == me);
        // A primary that was outbid in vain asks for its right again.
        if view.primary == me || is_first && self.leave.contains(&view.primary) {
            self.prepare(out);
        } else {
            self.part = Part::Follows;
        }
    }

    fn change(&mut self, joins: Option<Seat>, out: &mut Effects<V>) {
        if let Some(view) = &self.view {
            self.log.push(Entry::View(view.after(&self.leave, joins)));
            self.send_from(self.log.len() - 1, out);
        }
    }

    fn prepare(&mut self, out: &mut Effects<V>) {
        let Some(view) = &self.view else { return };
        let of = self.me.name;
        let ballot = Ballot { view: view.number, round: self.promised.round + 1, of };
        self.promised = self.promised.max(ballot);
        self.part = Part::Prepares { ballot, promises: OrdMap::new() };
        self.tell(&Message::Prepare(ballot, self.decided), out);
        self.take_over(out);
    }

    /// Those who live have answered: goes on with the latest log among them.
    fn take_over(&mut self, out: &mut Effects<V>) {
        let (Part::Prepares { ballot, promises }, Some(view)) = (&self.part, &self.view) else {
            return;
        };
        let has = |name| name == self.me.name || promises.contains_key(&name);
        let lacks = |seat: &&Seat| !has(seat.name) && !self.detector.suspects(seat.name);
        let is_majority = view.is_majority(promises.len() + 1);
        if !is_majority || view.members.iter().any(|seat| lacks(&seat)) {
            return;
        }
        let ballot = *ballot;
        let latest = promises.values().max_by_key(|(written, log)| (*written, log.len()));
        if let Some((written, log)) = latest
            && (self.written, self.log.len() - self.decided) < (*written, log.len())
        {
            self.log.truncate(self.decided);
            self.log.extend(log.iter().cloned());
        }
        self.written = ballot;
        let accepted = OrdMap::from([(self.me.name, self.log.len())]);
        let first = self.decided;
        if !self.leave.is_empty() && !self.is_changing() {
            self.log.push(Entry::View(view.after(&self.leave, None)));
        }
        self.part = Part::Proposes { ballot, accepted };
        self.send_from(first, out);
        self.propose_held(out);
    }

    /// Somebody says something.
    pub fn hear(&mut self, from: Name, message: Message<V>, now: Monotonic) -> Effects<V> {
        let mut out = Vec::new();
        let number = self.view.as_ref().map_or(0, |view| view.number);
        if let Some(view) = &self.view
            && !view.has(from)
        {
            match message {
                Message::Join(seat, _) => self.on_join(seat, &mut out),
                Message::Prepare(Ballot { view, .. }, _)
                | Message::Accept { ballot: Ballot { view, .. }, .. }
                | Message::Learn(Ballot { view, .. }, _)
                | Message::Alive(view, _)
                    if view < number =>
                {
                    out.push(Effect::Send(from, Message::Die));
                }
                Message::Prepare(..)
                | Message::Promise(..)
                | Message::Accept { .. }
                | Message::Accepted(..)
                | Message::Lacks(..)
                | Message::Learn(..)
                | Message::Alive(..)
                | Message::Known(..)
                | Message::Die => {}
            }
            return out;
        }
        self.detector.hears(from, now);
        match message {
            Message::Prepare(ballot, decided) if self.promised < ballot => {
                self.promised = ballot;
                self.part = Part::Follows;
                let log = self.log[decided.min(self.log.len())..].to_vec();
                out.push(Effect::Send(from, Message::Promise(ballot, self.written, log)));
            }
            Message::Promise(of, written, log) => {
                if let Part::Prepares { ballot, promises, .. } = &mut self.part
                    && *ballot == of
                {
                    promises.insert(from, (written, log));
                    self.take_over(&mut out);
                }
            }
            Message::Accept { ballot, first, entries, decided } if self.promised <= ballot => {
                self.on_accept(ballot, (first, entries), decided, &mut out);
            }
            Message::Accepted(of, length) => {
                if let Part::Proposes { ballot, accepted } = &mut self.part
                    && *ballot == of
                {
                    accepted.entry(from).and_modify(|l| *l = length.max(*l)).or_insert(length);
                    self.count(&mut out);
                }
            }
            Message::Lacks(of, first) => {
                if matches!(self.part, Part::Proposes { ballot, .. } if ballot == of) {
                    out.push(Effect::Send(from, self.accept(of, first)));
                }
            }
            Message::Learn(ballot, decided) if self.promised <= ballot => {
                if ballot == self.written && decided <= self.log.len() {
                    self.learn(decided, &mut out);
                } else {
                    out.push(Effect::Send(from, Message::Lacks(ballot, self.decided)));
                }
            }
            Message::Alive(view, decided) if view < number && decided < self.decided => {
                let known = self.log[decided..self.decided].to_vec();
                out.push(Effect::Send(from, Message::Known(decided, known)));
            }
            Message::Known(first, entries) if first <= self.decided => {
                for entry in entries.into_iter().skip(self.decided - first) {
                    match self.log.get_mut(self.decided) {
                        Some(own) => *own = entry,
                        None => self.log.push(entry),
                    }
                    self.learn(self.decided + 1, &mut out);
                }
            }
            Message::Die if self.view.is_some() => self.leave(&mut out),
            Message::Prepare(..)
            | Message::Accept { .. }
            | Message::Learn(..)
            | Message::Alive(..)
            | Message::Known(..)
            | Message::Join(..)
            | Message::Die => {}
        }
        out
    }

    fn on_accept(
        &mut self,
        ballot: Ballot,
        (first, entries): (usize, Vec<Entry<V>>),
        decided: usize,
        out: &mut Effects<V>,
    ) {
        let has = if ballot == self.written { self.log.len() } else { self.decided };
        if has < first {
            return out.push(Effect::Send(ballot.of, Message::Lacks(ballot, has)));
        }
        if ballot != self.written {
            self.part = Part::Follows;
            self.log.truncate(has);
        }
        (self.promised, self.written) = (ballot, ballot);
        self.log.extend(entries.into_iter().skip(has - first));
        out.push(Effect::Send(ballot.of, Message::Accepted(ballot, self.log.len())));
        self.learn(decided, out);
    }

    /// `handle_add_node`: refused while an earlier life of the same server still belongs.
    fn on_join(&mut self, seat: Seat, out: &mut Effects<V>) {
        let view = self.view.as_ref();
        let is_known = |view: &View| view.members.iter().any(|s| s.name.server == seat.name.server);
        let proposes = matches!(self.part, Part::Proposes { .. }) && !self.is_changing();
        if proposes && view.is_some_and(|view| view.primary == self.me.name && !is_known(view)) {
            self.change(Some(seat), out);
        }
    }
}
