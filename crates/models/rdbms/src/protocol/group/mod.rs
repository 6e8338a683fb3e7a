//! MySQL Group Replication: a majority orders transactions and decides membership.
//!
//! One log holds both transactions and views. The view's primary proposes entries, which are
//! decided once a majority accepts them. If the primary is unreachable, another member collects
//! promises from a majority, completes the pending entries and decides a view without it.
//! Certification is not modelled, because nothing conflicts with a single primary.
//!
//! Follows MySQL 8.4 `libmysqlgcs/…/xcom`, `gcs_xcom_control_interface.cc` and
//! `primary_election_invocation_handler.cc`. The model uses a multi-Paxos log, whereas XCom gives
//! each member its own slots: see docs/systems/README.md.

use hadr_core::mutation;
pub mod detector;
#[cfg(test)]
mod exhaustive;
pub mod member;

/// One incarnation of a member. Promises are kept only in memory, so a restarted server needs a new
/// identity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MemberId {
    /// The server's index in UUID order.
    pub server: u32,
    /// The incarnation number, which counts join attempts.
    pub life: u32,
}

/// A member's entry in a view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MemberInfo {
    pub name: MemberId,
    /// `group_replication_member_weight`
    pub weight: u8,
}

/// The membership of the group.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct View {
    /// The view's sequence number, from 1.
    pub number: u32,
    /// In join order.
    pub members: Vec<MemberInfo>,
    /// The member that accepts writes.
    pub primary: MemberId,
    /// The number of the view in which the primary was elected.
    pub since: u32,
}

impl View {
    /// The first view of a group (`group_replication_bootstrap_group`).
    pub fn first(founder: MemberInfo) -> View {
        View { number: 1, members: vec![founder], primary: founder.name, since: 1 }
    }

    /// Whether the view contains the member.
    pub fn has(&self, name: MemberId) -> bool {
        self.members.iter().any(|member| member.name == name)
    }

    /// Whether `count` members form a majority.
    pub const fn is_majority(&self, count: usize) -> bool {
        self.members.len() < 2 * count
    }

    /// Returns the next view. If the primary leaves, the member with the highest weight is elected,
    /// and the lowest UUID breaks ties.
    pub fn after(&self, leaving: &[MemberId], joiner: Option<MemberInfo>) -> View {
        let stays = |member: &&MemberInfo| !leaving.contains(&member.name);
        let mut members: Vec<MemberInfo> = self.members.iter().filter(stays).copied().collect();
        let elected = members.iter().max_by_key(|member| {
            (
                member.weight,
                mutation!(
                    "rdbms/elect-highest-uuid",
                    u32::MAX - member.name.server,
                    member.name.server
                ),
            )
        });
        let primary_stays = members.iter().any(|member| member.name == self.primary);
        let primary = elected.filter(|_| !primary_stays).map_or(self.primary, |member| member.name);
        members.extend(joiner);
        let number = self.number + 1;
        View { number, members, primary, since: if primary_stays { self.since } else { number } }
    }
}

/// An entry of the group's log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Entry<V> {
    /// A transaction and its proposer.
    Transaction(MemberId, V),
    /// A view that applies to the following entries.
    View(View),
}

/// A Paxos ballot. The primary of a view owns round 0, and takeovers use later rounds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ballot {
    pub view: u32,
    /// Incremented by each takeover attempt.
    pub round: u32,
    /// The proposer.
    pub of: MemberId,
}

/// A message between members. Log indices start at 0.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message<V> {
    /// `prepare_op`, with the sender's decided length.
    Prepare(Ballot, usize),
    /// `ack_prepare_op`: the promised ballot, the log's ballot, and the entries after the
    /// proposer's decided prefix.
    Promise(Ballot, Ballot, Vec<Entry<V>>),
    /// `accept_op`
    Accept {
        ballot: Ballot,
        /// The index of the first entry.
        first: usize,
        /// The entries from `first` to the end of the log.
        entries: Vec<Entry<V>>,
        /// The length of the decided prefix.
        decided: usize,
    },
    /// `ack_accept_op`, with the new log length.
    Accepted(Ballot, usize),
    /// `read_op`: the sender has a gap and requests all entries from this index.
    Lacks(Ballot, usize),
    /// `tiny_learn_op`, with the decided length.
    Learn(Ballot, usize),
    /// `i_am_alive_op`, with the sender's view number and decided length.
    Alive(u32, usize),
    /// `learn_op`: decided entries from an index, for a member that missed a view.
    Known(usize, Vec<Entry<V>>),
    /// `add_node`: a join request, with the sender's log length.
    Join(MemberInfo, usize),
    /// `die_op`: the receiver has been expelled.
    Die,
}

/// An action for the hosting process to perform.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Effect<V> {
    Send(MemberId, Message<V>),
    /// The next entry of the log is decided.
    Deliver(Entry<V>),
    /// The member has left the group.
    Out,
}

/// Effects in the order emitted.
pub type Effects<V> = Vec<Effect<V>>;

#[cfg(test)]
mod tests {
    use super::*;

    fn member(server: u32, weight: u8) -> MemberInfo {
        MemberInfo { name: MemberId { server, life: 1 }, weight }
    }

    #[test]
    fn elects_by_weight_then_lowest_uuid() {
        let (a, b, c, d) = (member(0, 50), member(1, 50), member(2, 50), member(3, 80));
        let view = View::first(b).after(&[], Some(c)).after(&[], Some(a));
        assert_eq!((view.number, view.primary), (3, b.name)); // joins keep the primary
        assert_eq!(view.after(&[b.name], None).primary, a.name);
        assert_eq!(view.after(&[], Some(d)).after(&[b.name], None).primary, d.name);
        assert!(view.is_majority(2) && !view.after(&[], Some(d)).is_majority(2));
    }
}
