//! The Paxos state machine of one Group Replication member.
//!
//! A proposer holds a ballot that no majority has superseded. A whole log belongs to one ballot: a
//! member that accepts a later ballot replaces every entry that it does not know to be decided. In
//! any majority, the log with the latest ballot therefore holds every decided entry.
//!
//! Follows MySQL 8.4 `xcom_base.cc` (`handle_prepare`, `handle_accept`, `handle_learn`,
//! `handle_add_node`), `Gcs_suspicions_manager::run_process_suspicions` and
//! `Group_partition_handling`.

use hadr_core::collections::OrdMap;
use hadr_core::engine::time::{Monotonic, SimDuration};
use hadr_core::mutation;

use super::detector::Detector;
use super::{Ballot, Effect, Effects, Entry, MemberId, MemberInfo, Message, View};

/// Group Replication timeouts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct GroupOptions {
    /// `group_replication_member_expel_timeout`
    pub expel_after: SimDuration,
    /// `group_replication_unreachable_majority_timeout`. Zero makes a minority wait indefinitely.
    pub majority_wait: SimDuration,
}

/// The proposer state. Every member is also an acceptor and a learner.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Role<V> {
    Follower,
    /// Phase 1: collecting promises.
    Preparing {
        ballot: Ballot,
        promises: OrdMap<MemberId, (Ballot, Vec<Entry<V>>)>,
    },
    /// Phase 2: tracking the log length that each member has accepted.
    Proposing {
        ballot: Ballot,
        accepted: OrdMap<MemberId, usize>,
    },
}

/// A server that is in a group or is joining one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Member<V> {
    me: MemberInfo,
    options: GroupOptions,
    /// `None` while outside the group.
    view: Option<View>,
    promised: Ballot,
    /// The ballot at which the log was accepted.
    log_ballot: Ballot,
    log: Vec<Entry<V>>,
    decided: usize,
    role: Role<V>,
    /// Transactions queued during a view change.
    pending: Vec<V>,
    detector: Detector,
    /// Members whose expel timeout had expired at the last tick.
    overdue: Vec<MemberId>,
    to_expel: Vec<MemberId>,
    /// The decided length at the last tick, if undecided entries remained.
    stuck: Option<usize>,
    minority_since: Option<Monotonic>,
}

impl<V: Clone> Member<V> {
    /// Creates a member from the prefix of the group's log that it has applied.
    pub fn new(
        me: MemberInfo,
        log: Vec<Entry<V>>,
        options: GroupOptions,
        now: Monotonic,
    ) -> Member<V> {
        Member {
            me,
            options,
            view: None,
            promised: Ballot::default(),
            log_ballot: Ballot::default(),
            decided: log.len(),
            log,
            role: Role::Follower,
            pending: Vec::new(),
            detector: Detector::new(options.expel_after, now),
            overdue: Vec::new(),
            to_expel: Vec::new(),
            stuck: None,
            minority_since: None,
        }
    }

    /// Starts a new incarnation that keeps only the decided entries.
    #[must_use]
    pub fn next_incarnation(mut self, now: Monotonic) -> Member<V> {
        self.log.truncate(self.decided);
        self.me.name.life += 1;
        Member::new(self.me, self.log, self.options, now)
    }

    pub const fn name(&self) -> MemberId {
        self.me.name
    }

    /// The current view, or `None` while outside the group.
    pub const fn view(&self) -> Option<&View> {
        self.view.as_ref()
    }

    pub const fn join_request(&self) -> Message<V> {
        Message::Join(self.me, self.decided)
    }

    /// Installs a view with only this member, as `group_replication_bootstrap_group` or
    /// `group_replication_force_members` does. Does not check that the other members are down.
    pub fn bootstrap(&mut self, number: u32) -> Effects<V> {
        let mut out = Vec::new();
        self.role = Role::Follower;
        let own_view = self.view.as_ref().filter(|view| view.primary == self.me.name);
        let since = own_view.map_or(number, |view| view.since);
        self.log.push(Entry::View(View { number, since, ..View::first(self.me) }));
        self.learn(self.log.len(), &mut out);
        out
    }

    /// Proposes a transaction. Returns `false` if this member is not the primary.
    pub fn propose(&mut self, value: V, out: &mut Effects<V>) -> bool {
        if self.view.as_ref().is_none_or(|view| view.primary != self.me.name) {
            return false;
        }
        self.pending.push(value);
        self.propose_pending(out);
        true
    }

    fn propose_pending(&mut self, out: &mut Effects<V>) {
        let can_propose = matches!(self.role, Role::Proposing { .. }) && !self.is_changing();
        if !can_propose || self.pending.is_empty() {
            return;
        }
        let first = self.log.len();
        let me = self.me.name;
        self.log.extend(self.pending.drain(..).map(|value| Entry::Transaction(me, value)));
        self.send_from(first, out);
    }

    /// Whether a view is proposed but undecided. No entry may follow it until it is decided.
    fn is_changing(&self) -> bool {
        self.decided < self.log.len() && matches!(self.log.last(), Some(Entry::View(_)))
    }

    fn broadcast(&self, message: &Message<V>, out: &mut Effects<V>) {
        let members = self.view.iter().flat_map(|view| &view.members);
        let others = members.filter(|member| member.name != self.me.name);
        out.extend(others.map(|member| Effect::Send(member.name, message.clone())));
    }

    fn accept(&self, ballot: Ballot, first: usize) -> Message<V> {
        let entries = self.log[first.min(self.log.len())..].to_vec();
        Message::Accept { ballot, first, entries, decided: self.decided }
    }

    /// Sends the log from index `first` and records this member's own acceptance.
    fn send_from(&mut self, first: usize, out: &mut Effects<V>) {
        let Role::Proposing { ballot, accepted } = &mut self.role else { return };
        let ballot = *ballot;
        accepted.insert(self.me.name, self.log.len());
        self.broadcast(&self.accept(ballot, first), out);
        self.advance_decided(out);
    }

    /// Decides the prefix that a majority has accepted.
    fn advance_decided(&mut self, out: &mut Effects<V>) {
        let (Role::Proposing { ballot, accepted }, Some(view)) = (&self.role, &self.view) else {
            return;
        };
        let accepted_length =
            |member: &MemberInfo| accepted.get(&member.name).copied().unwrap_or(0);
        let mut lengths: Vec<usize> = view.members.iter().map(accepted_length).collect();
        lengths.sort_unstable();
        let decided = mutation!(
            "rdbms/commit-without-majority",
            lengths[(lengths.len() - 1) / 2],
            lengths[lengths.len() - 1]
        );
        if self.decided < decided {
            self.broadcast(&Message::Learn(*ballot, decided), out);
            self.learn(decided, out);
        }
    }

    fn learn(&mut self, decided: usize, out: &mut Effects<V>) {
        while self.decided < decided.min(self.log.len()) {
            let entry = self.log[self.decided].clone();
            self.decided += 1;
            out.push(Effect::Deliver(entry.clone()));
            if let Entry::View(view) = entry {
                self.install_view(view, out);
            }
        }
    }

    fn install_view(&mut self, view: View, out: &mut Effects<V>) {
        if !view.has(self.me.name) {
            if self.view.is_some() {
                self.leave(out);
            }
            return; // otherwise the view predates this member's join
        }
        let ballot = Ballot { view: view.number, round: 0, of: self.me.name };
        self.role = Role::Follower;
        if view.primary == self.me.name && self.promised < ballot {
            (self.promised, self.log_ballot) = (ballot, ballot);
            self.role = Role::Proposing { ballot, accepted: OrdMap::new() };
        }
        self.view = Some(view);
        self.send_from(self.log.len(), out);
        self.propose_pending(out);
    }

    fn leave(&mut self, out: &mut Effects<V>) {
        (self.view, self.role) = (None, Role::Follower);
        self.pending.clear();
        out.push(Effect::Out);
    }

    /// `detector_task` and `alive_task`, once a second.
    pub fn tick(&mut self, now: Monotonic) -> Effects<V> {
        let mut out = Vec::new();
        let Some(view) = self.view.clone() else { return out };
        let overdue = self.detector.tick(self.me.name, &view, now);
        // one tick later
        self.to_expel.extend(std::mem::replace(&mut self.overdue, overdue));
        self.to_expel.sort_unstable();
        self.to_expel.dedup();
        self.to_expel.retain(|name| self.detector.suspects(*name));
        if self.detector.sees_majority(&view) {
            self.minority_since = None;
            self.drive_view_change(&mut out);
        } else {
            let since = *self.minority_since.get_or_insert(now);
            let wait = self.options.majority_wait;
            if !wait.is_zero() && wait <= now.since(since) {
                self.leave(&mut out);
                return out;
            }
        }
        let message = match &self.role {
            Role::Proposing { ballot, .. } if self.decided < self.log.len() => {
                self.accept(*ballot, self.decided) // retransmit
            }
            Role::Proposing { ballot, .. } => Message::Learn(*ballot, self.decided),
            Role::Follower | Role::Preparing { .. } => Message::Alive(view.number, self.decided),
        };
        self.broadcast(&message, &mut out);
        out
    }

    /// Expels overdue members. The primary does this; if it is overdue itself, the first
    /// unsuspected member does.
    fn drive_view_change(&mut self, out: &mut Effects<V>) {
        let Some(view) = &self.view else { return };
        let open = (self.decided < self.log.len()).then_some(self.decided);
        let is_stuck = std::mem::replace(&mut self.stuck, open) == open && open.is_some();
        if matches!(self.role, Role::Proposing { .. }) && !is_stuck {
            if !self.to_expel.is_empty() && !self.is_changing() {
                self.propose_view(None, out);
            }
            return;
        }
        let me = self.me.name;
        let mut alive = view.members.iter().filter(|member| !self.detector.suspects(member.name));
        let is_first = alive.next().is_some_and(|member| member.name == me);
        // A primary whose ballot was superseded by a failed takeover must prepare again.
        if view.primary == me || is_first && self.to_expel.contains(&view.primary) {
            self.prepare(out);
        } else {
            self.role = Role::Follower;
        }
    }

    fn propose_view(&mut self, joiner: Option<MemberInfo>, out: &mut Effects<V>) {
        if let Some(view) = &self.view {
            self.log.push(Entry::View(view.after(&self.to_expel, joiner)));
            self.send_from(self.log.len() - 1, out);
        }
    }

    fn prepare(&mut self, out: &mut Effects<V>) {
        let Some(view) = &self.view else { return };
        let of = self.me.name;
        let ballot = Ballot { view: view.number, round: self.promised.round + 1, of };
        self.promised = self.promised.max(ballot);
        self.role = Role::Preparing { ballot, promises: OrdMap::new() };
        self.broadcast(&Message::Prepare(ballot, self.decided), out);
        self.take_over(out);
    }

    /// Once all unsuspected members, forming a majority, have promised, adopts the latest log among
    /// them.
    fn take_over(&mut self, out: &mut Effects<V>) {
        let (Role::Preparing { ballot, promises }, Some(view)) = (&self.role, &self.view) else {
            return;
        };
        let has_promised = |name| name == self.me.name || promises.contains_key(&name);
        let is_awaited = |member: &&MemberInfo| {
            !has_promised(member.name) && !self.detector.suspects(member.name)
        };
        let is_majority = view.is_majority(promises.len() + 1);
        // A majority shares a member with the one that decided each entry.
        let must_wait = !is_majority || view.members.iter().any(|member| is_awaited(&member));
        if mutation!("rdbms/take-over-without-promises", must_wait, false) {
            return;
        }
        let ballot = *ballot;
        let latest = promises.values().max_by_key(|(log_ballot, log)| (*log_ballot, log.len()));
        if let Some((log_ballot, log)) = mutation!("rdbms/ignore-promised-logs", latest, None)
            && (self.log_ballot, self.log.len() - self.decided) < (*log_ballot, log.len())
        {
            self.log.truncate(self.decided);
            self.log.extend(log.iter().cloned());
        }
        self.log_ballot = ballot;
        let accepted = OrdMap::from([(self.me.name, self.log.len())]);
        let first = self.decided;
        if !self.to_expel.is_empty() && !self.is_changing() {
            self.log.push(Entry::View(view.after(&self.to_expel, None)));
        }
        self.role = Role::Proposing { ballot, accepted };
        self.send_from(first, out);
        self.propose_pending(out);
    }

    pub fn on_message(
        &mut self,
        from: MemberId,
        message: Message<V>,
        now: Monotonic,
    ) -> Effects<V> {
        let mut out = Vec::new();
        let number = self.view.as_ref().map_or(0, |view| view.number);
        if let Some(view) = &self.view
            && !view.has(from)
        {
            match message {
                Message::Join(member, _) => self.on_join(member, &mut out),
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
        self.detector.record_alive(from, now);
        match message {
            Message::Prepare(ballot, decided) if self.promised < ballot => {
                self.promised = ballot;
                self.role = Role::Follower;
                let log = self.log[decided.min(self.log.len())..].to_vec();
                out.push(Effect::Send(from, Message::Promise(ballot, self.log_ballot, log)));
            }
            Message::Promise(reply_ballot, log_ballot, log) => {
                if let Role::Preparing { ballot, promises, .. } = &mut self.role
                    && *ballot == reply_ballot
                {
                    promises.insert(from, (log_ballot, log));
                    self.take_over(&mut out);
                }
            }
            // The proposer that holds the promise has not seen what an earlier ballot adds now.
            Message::Accept { ballot, first, entries, decided }
                if mutation!("rdbms/accept-old-ballot", self.promised <= ballot, true) =>
            {
                self.on_accept(ballot, (first, entries), decided, &mut out);
            }
            Message::Accepted(reply_ballot, length) => {
                if let Role::Proposing { ballot, accepted } = &mut self.role
                    && *ballot == reply_ballot
                {
                    accepted.entry(from).and_modify(|l| *l = length.max(*l)).or_insert(length);
                    self.advance_decided(&mut out);
                }
            }
            Message::Lacks(reply_ballot, first) => {
                if matches!(self.role, Role::Proposing { ballot, .. } if ballot == reply_ballot) {
                    out.push(Effect::Send(from, self.accept(reply_ballot, first)));
                }
            }
            Message::Learn(ballot, decided) if self.promised <= ballot => {
                if ballot == self.log_ballot && decided <= self.log.len() {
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
        let matched = if ballot == self.log_ballot { self.log.len() } else { self.decided };
        if matched < first {
            return out.push(Effect::Send(ballot.of, Message::Lacks(ballot, matched)));
        }
        if ballot != self.log_ballot {
            self.role = Role::Follower;
            self.log.truncate(matched);
        }
        (self.promised, self.log_ballot) = (ballot, ballot);
        self.log.extend(entries.into_iter().skip(matched - first));
        out.push(Effect::Send(ballot.of, Message::Accepted(ballot, self.log.len())));
        self.learn(decided, out);
    }

    /// `handle_add_node`. Refused while an earlier incarnation of the server is still in the view.
    fn on_join(&mut self, member: MemberInfo, out: &mut Effects<V>) {
        let view = self.view.as_ref();
        let is_known =
            |view: &View| view.members.iter().any(|s| s.name.server == member.name.server);
        let can_propose = matches!(self.role, Role::Proposing { .. }) && !self.is_changing();
        if can_propose && view.is_some_and(|view| view.primary == self.me.name && !is_known(view)) {
            self.propose_view(Some(member), out);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD: Ballot = Ballot { view: 1, round: 0, of: id(0) };

    const fn id(server: u32) -> MemberId {
        MemberId { server, life: 1 }
    }

    /// The second of three members. The first is the primary.
    fn secondary() -> Member<u8> {
        let members = [0, 1, 2].map(|server| MemberInfo { name: id(server), weight: 50 });
        let options =
            GroupOptions { expel_after: SimDuration::ZERO, majority_wait: SimDuration::ZERO };
        let mut member = Member::new(members[1], Vec::new(), options, Monotonic::default());
        let view = View { members: members.to_vec(), ..View::first(members[0]) };
        member.install_view(view, &mut Vec::new());
        member
    }

    #[test]
    fn group_member_ignores_a_ballot_below_its_promise() {
        let (mut member, now) = (secondary(), Monotonic::default());
        member.on_message(id(2), Message::Prepare(Ballot { round: 1, of: id(2), ..OLD }, 0), now);

        let entries = vec![Entry::Transaction(id(0), 7)];
        let accept = Message::Accept { ballot: OLD, first: 0, entries, decided: 0 };
        assert_eq!(member.on_message(id(0), accept, now), []);
    }

    #[test]
    fn group_takeover_waits_for_promises_and_adopts_their_log() {
        let (mut member, now) = (secondary(), Monotonic::default());
        member.prepare(&mut Vec::new());
        assert!(matches!(member.role, Role::Preparing { .. }));

        let entries = vec![Entry::Transaction(id(0), 7)];
        for server in [0, 2] {
            member.on_message(
                id(server),
                Message::Promise(member.promised, OLD, entries.clone()),
                now,
            );
        }
        assert!(matches!(member.role, Role::Proposing { .. }));
        assert_eq!(member.log, entries);
    }
}
