//! Recognizes the known ways in which a correct system stays down or loses data, from the state of
//! its servers. A symptom cannot tell them from a bug.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::internal::{is_half_open, stalled_connections};
use hadr_faults::{End, InjectionOutcome};
use hadr_status::{ProcessState, Report, View};

use super::liveness::Shortfalls;
use super::view::SessionView;

/// A shorter stall may be an ordinary retransmission, or a call that will time out.
const STALLED_MIN: SimDuration = SimDuration::from_secs(60);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mechanism {
    LastCopyLost,
    OldAddress,
    OrphanedRowLocks,
}

impl Mechanism {
    pub const ALL: [Mechanism; 3] =
        [Mechanism::LastCopyLost, Mechanism::OldAddress, Mechanism::OrphanedRowLocks];

    /// Its name in accepted findings.
    pub const fn name(self) -> &'static str {
        match self {
            Mechanism::LastCopyLost => "last-in-sync-copy-lost",
            Mechanism::OldAddress => "tcp-timeout-on-old-address",
            Mechanism::OrphanedRowLocks => "row-locks-of-vanished-client",
        }
    }

    pub(super) const fn can_lose_data(self) -> bool {
        matches!(self, Mechanism::LastCopyLost)
    }
}

/// The mechanisms at work, each with what it waits for unless the service's own needs say that.
pub(super) fn find(
    view: &SessionView<'_>,
    shortfalls: &Shortfalls,
) -> Vec<(Mechanism, Option<String>)> {
    let mut found = Vec::new();
    found.extend(has_lost_last_copy(view, shortfalls).then_some((Mechanism::LastCopyLost, None)));
    found.extend(orphaned_row_locks(view).map(|wait| (Mechanism::OrphanedRowLocks, Some(wait))));
    found.extend(old_address(view).map(|wait| (Mechanism::OldAddress, Some(wait))));
    found
}

/// Whether a fault has removed a process of this role permanently. One that exits by itself, or
/// that a supervisor has restarted, does not count.
fn has_lost(view: &SessionView<'_>, role: &str) -> bool {
    let injector = &view.0.injector;
    let mut faults = injector.outcomes().into_iter().zip(injector.faults());
    faults.any(|(injection, fault)| {
        let InjectionOutcome::Struck { processes, hosts, .. } = injection.fate else {
            return false;
        };
        fault.until == End::Tolerated
            && view.population().of_role(role).any(|server| {
                (processes.contains(&server.process) || hosts.contains(&server.host))
                    && view.state(server.process) != ProcessState::Running
            })
    })
}

/// Data that merely has too few replicas for a write is not lost: a setting blocks it.
fn has_lost_last_copy(view: &SessionView<'_>, shortfalls: &Shortfalls) -> bool {
    let mut all = shortfalls.values().flatten();
    all.any(|(store, found)| found.under_replicated < found.stranded && has_lost(view, store.role))
}

fn orphaned_row_locks(view: &SessionView<'_>) -> Option<String> {
    view.population().of_role("database").find_map(|server| {
        let holders = view.reports(server.process).into_iter().find_map(|report| {
            if let Report::LockHolders(holders) = report { Some(holders) } else { None }
        })?;
        let has_vanished = |client: &_| is_half_open(view.world(), server.process, *client);
        let client = holders.into_iter().map(ProcessId).find(has_vanished)?;
        let (server, client) = (&server.name, view.world().process_name(client));
        Some(format!("{server} to release the row locks of a dead connection from {client}"))
    })
}

fn old_address(view: &SessionView<'_>) -> Option<String> {
    let world = view.world();
    let stalled = stalled_connections(world).into_iter().find(|connection| {
        connection.has_old_address && connection.since + STALLED_MIN <= world.now()
    })?;
    let [from, to] = [stalled.from, stalled.to].map(|process| world.process_name(process));
    Some(format!("TCP to give up on the connection of {from} to {to}, which has an old address"))
}
