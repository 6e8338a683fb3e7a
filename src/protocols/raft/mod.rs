//! Raft: one log with a copy on several servers, as Kudu keeps one for each tablet.
//!
//! Here: elections with a trial before them, loyalty to a leader that was just heard, replication,
//! changes of the group one server at a time, replicas that begin as a copy.
//! Never here: tablets, connections, disks, dice.
//! Modelled on: Ongaro, Ousterhout, ATC 2014; Kudu `src/kudu/consensus` (22028a2);
//! docs/systems/kudu.md.

mod changes;
mod election;
mod follower;
mod leader;
mod messages;
mod peer;
mod replica;
#[cfg(test)]
mod tests;
mod types;

pub use messages::{
    Answer, Ballot, Effect, Reign, Request, Silence, Update, Updated, Verdict, Vote,
};
pub use peer::Health;
pub use replica::{Effects, Replica};
pub use types::{
    Change, Config, Content, Entry, Member, OpId, Rules, Server, Settings, Standing, Wait,
};
