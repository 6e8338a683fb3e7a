//! What the state of the servers shows and the clients' requests do not: which data is
//! unavailable, and what a service is waiting for.
//!
//! Models export [`Report`]s. The runner provides a [`View`] of a run, and the registry has the
//! [`Inspector`] that knows how the built-in systems depend on each other. Reading the state
//! dispatches no event, so it does not change a run.

pub mod delivery;
mod report;
mod shards;
mod store;
mod view;
mod wait;

use hadr_core::model::{Placed, Registry};
pub use report::{Access, Condition, Report, ShardSet};
pub use shards::ShardProbe;
pub use store::{Probe, Shortfall, Store};
pub use view::{ProcessState, View};
pub use wait::{Outlook, Wait};

/// Interprets the state of the built-in systems for a client.
pub trait Inspector: Sync {
    /// The stores that hold the client's data now, each with the processes that access it.
    fn stores<'a>(&self, view: &'a dyn View, client: &'a Placed) -> Vec<(Store, Vec<&'a Placed>)>;

    /// Returns `None` for a store whose data cannot be partly unavailable.
    fn probe(&self, view: &dyn View, store: &Store) -> Option<Box<dyn Probe>>;

    /// What keeps the client from being served. `shortfalls` has its unavailable data.
    fn waits(
        &self,
        view: &dyn View,
        client: &Placed,
        shortfalls: &[(Store, Shortfall)],
    ) -> Vec<Wait>;
}

/// Returns `None` for a registry without the built-in systems.
pub fn inspector(registry: &Registry) -> Option<&'static dyn Inspector> {
    registry.facts().rows::<&'static dyn Inspector>().first().copied()
}
