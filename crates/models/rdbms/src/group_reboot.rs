//! Forms a replication group again after all its members have stopped.
//!
//! Restarted members only look for an existing group, so an operator must bootstrap one. Follows
//! MySQL Shell's `dba.rebootClusterFromCompleteOutage()` without `force`. Join requests stand for
//! its queries. Not modelled: its refusal if the members' transactions have diverged.

use std::cmp::Reverse;

use hadr_core::collections::OrdMap;
use hadr_core::engine::ctx::Ctx;
use hadr_core::engine::process::{Interface, Tag};
use hadr_core::engine::storage::volume::{FileName, Record};

/// Marks the next start as part of a reboot.
const REBOOT: FileName = FileName("group-reboot", 0);

/// MySQL Shell on the server's host.
pub(super) struct MySqlShell;

/// Requests a reboot of the group at the server's next start.
#[derive(Clone, Copy, Debug)]
pub(super) struct RebootRequest;

impl Interface for MySqlShell {
    const NAME: &'static str = "MySqlShell";
    type Message = RebootRequest;

    fn kind(_request: &RebootRequest) -> &'static str {
        "reboot-group"
    }

    fn bytes(_request: &RebootRequest) -> u32 {
        0
    }
}

impl Record for RebootRequest {
    fn bytes(&self) -> u32 {
        64
    }
}

/// What a restarted member has learned while it waits for a reboot.
#[derive(Clone, Debug, Default)]
pub(super) struct Reboot {
    /// The term and position of the last transaction of each server that is in no group.
    log_ends: OrdMap<u32, (u64, u64)>,
}

impl Reboot {
    pub(super) fn request(ctx: &mut Ctx<'_>) {
        ctx.replace(REBOOT, RebootRequest, Tag::new(0));
    }

    /// Returns `None` unless a reboot was requested before this start.
    pub(super) fn load(ctx: &Ctx<'_>) -> Option<Reboot> {
        ctx.records::<RebootRequest>(REBOOT).map(|_| Reboot::default())
    }

    /// Removes the request, so that a later outage needs an operator again.
    pub(super) fn finish(ctx: &mut Ctx<'_>) {
        ctx.remove(REBOOT);
    }

    pub(super) fn on_offline_member(&mut self, server: u32, (position, term): (u64, u64)) {
        self.log_ends.insert(server, (term, position));
    }

    /// The server that bootstraps a group of `members`, once all are known to be offline.
    pub(super) fn seed(&self, members: usize) -> Option<u32> {
        // A member that has not asked to join may be in a group, or have later transactions.
        if self.log_ends.len() < members {
            return None;
        }
        // Any other seed would lose transactions, and reject the members that have them.
        let latest = self.log_ends.iter().min_by_key(|(_, log_end)| Reverse(**log_end));
        latest.map(|(server, _)| *server)
    }
}
