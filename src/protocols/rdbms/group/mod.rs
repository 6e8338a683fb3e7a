//! Group replication: a majority orders each transaction before it commits, and says who belongs.
//!
//! One log holds transactions and views. The primary of a view owns it: what it proposes is decided
//! when a majority has accepted it. If the primary is silent another member takes over by asking a
//! majority first, finishes what was begun, and decides a view without it.
//!
//! Here: names, messages, and who is elected.
//! Never here: sockets, disks, certification (with one primary nothing conflicts).
//! Modelled on: MySQL 8.4 `libmysqlgcs/…/xcom` (a Paxos), `gcs_xcom_control_interface.cc`,
//! `primary_election_invocation_handler.cc`. The log is one of multi-Paxos, where XCom has slots of
//! each member's own: docs/systems/README.md.

use crate::mutation;
pub mod detector;
#[cfg(test)]
mod exhaustive;
pub mod member;

/// One life of a member. What it has promised is in memory alone: who starts anew is another one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Name {
    /// Which server, in the order of their UUIDs.
    pub server: u32,
    /// How often it has tried to belong.
    pub life: u32,
}

/// A member as the others know it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Seat {
    /// Who it is.
    pub name: Name,
    /// `group_replication_member_weight`
    pub weight: u8,
}

/// Who belongs to the group.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct View {
    /// How many views there were, this one included.
    pub number: u32,
    /// In the order in which they came.
    pub members: Vec<Seat>,
    /// The one that accepts writes.
    pub primary: Name,
    /// The number of the view in which it was elected.
    pub since: u32,
}

impl View {
    /// The first view of a group (`group_replication_bootstrap_group`).
    pub fn first(founder: Seat) -> View {
        View { number: 1, members: vec![founder], primary: founder.name, since: 1 }
    }

    /// Whether somebody belongs.
    pub fn has(&self, name: Name) -> bool {
        self.members.iter().any(|seat| seat.name == name)
    }

    /// Whether so many of them are more than half.
    pub const fn is_majority(&self, count: usize) -> bool {
        self.members.len() < 2 * count
    }

    /// The next view. A primary that stays remains the primary; else the heaviest is elected, and
    /// among equals the one with the lowest UUID.
    pub fn after(&self, leave: &[Name], joins: Option<Seat>) -> View {
        let stays = |seat: &&Seat| !leave.contains(&seat.name);
        let mut members: Vec<Seat> = self.members.iter().filter(stays).copied().collect();
        let elected = members.iter().max_by_key(|seat| {
            (
                seat.weight,
                mutation!(
                    "rdbms/elect-highest-uuid",
                    u32::MAX - seat.name.server,
                    seat.name.server
                ),
            )
        });
        let is_here = members.iter().any(|seat| seat.name == self.primary);
        let primary = elected.filter(|_| !is_here).map_or(self.primary, |seat| seat.name);
        members.extend(joins);
        let number = self.number + 1;
        View { number, members, primary, since: if is_here { self.since } else { number } }
    }
}

/// What stands at one place of the log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Entry<V> {
    /// A transaction, and who proposed it.
    Transaction(Name, V),
    /// Another view begins behind it.
    View(View),
}

/// The right to propose. The primary of a view has round 0 of it; whoever takes over, a later one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ballot {
    /// The number of the view.
    pub view: u32,
    /// How often somebody took over.
    pub round: u32,
    /// Who.
    pub of: Name,
}

/// What members say. Places count from 0; a length is also the next place.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message<V> {
    /// `prepare_op`: somebody wants to take over, and knows the log up to here.
    Prepare(Ballot, usize),
    /// `ack_prepare_op`: the ballot at which the log was written, and what follows in it.
    Promise(Ballot, Ballot, Vec<Entry<V>>),
    /// `accept_op`
    Accept {
        /// At which ballot.
        ballot: Ballot,
        /// The place of the first entry.
        first: usize,
        /// All from there to the end of the log.
        entries: Vec<Entry<V>>,
        /// How much of the log is decided.
        decided: usize,
    },
    /// `ack_accept_op`: how long the log is now.
    Accepted(Ballot, usize),
    /// `read_op`: something before it is missing; all behind this place is wanted.
    Lacks(Ballot, usize),
    /// `tiny_learn_op`: so much is decided.
    Learn(Ballot, usize),
    /// `i_am_alive_op`: the number of the sender's view, and how much it knows to be decided.
    Alive(u32, usize),
    /// `learn_op`: decided entries from a place on, for who missed a view.
    Known(usize, Vec<Entry<V>>),
    /// `add_node`: a server asks to belong; how much of the log it has.
    Join(Seat, usize),
    /// `die_op`: the receiver does not belong any more.
    Die,
}

/// What a member asks for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Effect<V> {
    /// To send something.
    Send(Name, Message<V>),
    /// The next entry of the log is decided.
    Deliver(Entry<V>),
    /// It does not belong any more.
    Out,
}

/// Effects in the order asked for.
pub type Effects<V> = Vec<Effect<V>>;

#[cfg(test)]
mod tests {
    use super::*;

    fn seat(server: u32, weight: u8) -> Seat {
        Seat { name: Name { server, life: 1 }, weight }
    }

    #[test]
    fn the_heaviest_is_elected_and_among_equals_the_lowest() {
        let (a, b, c, d) = (seat(0, 50), seat(1, 50), seat(2, 50), seat(3, 80));
        let view = View::first(b).after(&[], Some(c)).after(&[], Some(a));
        assert_eq!((view.number, view.primary), (3, b.name)); // a primary stays
        assert_eq!(view.after(&[b.name], None).primary, a.name);
        assert_eq!(view.after(&[], Some(d)).after(&[b.name], None).primary, d.name);
        assert!(view.is_majority(2) && !view.after(&[], Some(d)).is_majority(2));
    }
}
