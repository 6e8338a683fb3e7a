//! Decentralised membership: SWIM with Lifeguard, as in hashicorp/memberlist, and phi accrual, as
//! in Cassandra.
//!
//! The caller supplies randomness and transport. These views are too weak to assign exclusive
//! roles.

pub mod phi;
#[cfg(test)]
mod phi_tests;
mod suspicion;
pub mod swim;
#[cfg(test)]
mod swim_tests;
#[cfg(test)]
mod test_network;
mod window;

use hadr_core::engine::id::ProcessId;

/// Returns a uniformly random integer below its argument.
pub type RandomIndex<'a> = &'a mut dyn FnMut(usize) -> usize;

/// A member and its generation. No state survives from one generation to the next.
pub type MemberInstance = (ProcessId, u64);

/// Messages to send, with their destinations.
pub type Outgoing<M> = Vec<(ProcessId, M)>;

/// Samples up to `count` members without replacement.
fn sample(mut from: Vec<ProcessId>, count: usize, random: RandomIndex<'_>) -> Vec<ProcessId> {
    for index in 0..count.min(from.len()) {
        let other = index + random(from.len() - index);
        from.swap(index, other);
    }
    from.truncate(count);
    from
}
