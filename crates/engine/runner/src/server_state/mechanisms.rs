//! Recognizes the known ways in which a correct system stays down or loses data, from the state of
//! its servers. A symptom cannot tell them from a bug.

use std::collections::BTreeSet;

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{EventName, Role};
use hadr_core::model::Placed;
use hadr_faults::{End, InjectionOutcome, Kind};
use hadr_status::{ProcessState, Report, View};

use super::liveness::Shortfalls;
use super::view::SessionView;
use crate::Session;

/// A shorter stall may be an ordinary retransmission, or a call that will time out.
const STALLED_MIN: SimDuration = SimDuration::from_secs(60);

const STALE_READ: &str = "session/monotone";

/// A way to fail, by its name in accepted findings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Mechanism(&'static str);

/// Upstream problems without a patch. A process records the event once it is stuck.
const RECORDED: [Recorded; 7] = [
    Recorded {
        mechanism: Mechanism("kafka-broker-ahead-of-quorum"),
        event: "kafka/ignores-controller",
        wait: "to follow the controller, whose epoch is below one that it has seen",
    },
    Recorded {
        mechanism: Mechanism("journalnode-hides-its-lag"),
        event: "jn/stalls-reader",
        wait: "to stop telling a reader that there are no new edits",
    },
    Recorded {
        mechanism: Mechanism("journalnode-lists-overlapping-segments"),
        event: "jn/invalid-manifest",
        wait: "to list its segments, of which two overlap",
    },
    Recorded {
        mechanism: Mechanism("sync-ddl-on-standby-catalogd"),
        event: "catalogd/sync-ddl-on-standby",
        wait: "to end a SYNC_DDL statement that it holds as a standby",
    },
    Recorded {
        mechanism: Mechanism("catalog-topic-update-lost"),
        event: "catalogd/topic-update-lost",
        wait: "to resend a topic update that was lost",
    },
    Recorded {
        mechanism: Mechanism("kudu-keeps-silent-connection"),
        event: "kudu/silent-connection",
        wait: "to give up a connection that has stopped responding",
    },
    Recorded {
        mechanism: Mechanism("hive-lock-stamped-ahead"),
        event: "db/stamp-ahead",
        wait: "to expire a Hive transaction that it stamped before its clock was set back",
    },
];

struct Recorded {
    mechanism: Mechanism,
    event: &'static str,
    /// Follows the name of the server.
    wait: &'static str,
}

impl Mechanism {
    pub const LAST_COPY_LOST: Mechanism = Mechanism("last-in-sync-copy-lost");
    const OLD_ADDRESS: Mechanism = Mechanism("tcp-timeout-on-old-address");
    const ROW_LOCKS: Mechanism = Mechanism("row-locks-of-vanished-client");
    const WIPED_VOTER: Mechanism = Mechanism("wiped-zookeeper-votes");
    const MISSED_DEMOTION: Mechanism = Mechanism("catalogd-misses-its-demotion");
    const REJOIN_LOOP: Mechanism = Mechanism("zookeeper-rejoins-with-full-disk");

    pub fn all() -> impl Iterator<Item = Mechanism> {
        let own = [
            Self::LAST_COPY_LOST,
            Self::OLD_ADDRESS,
            Self::ROW_LOCKS,
            Self::REJOIN_LOOP,
            Self::WIPED_VOTER,
            Self::MISSED_DEMOTION,
        ];
        own.into_iter().chain(RECORDED.iter().map(|recorded| recorded.mechanism))
    }

    pub const fn name(self) -> &'static str {
        self.0
    }

    pub(super) fn can_lose_data(self) -> bool {
        self == Mechanism::LAST_COPY_LOST
    }
}

/// The mechanisms at work, each with what it waits for unless the service's own needs say that.
pub(super) fn find(
    view: &SessionView<'_>,
    shortfalls: &Shortfalls,
) -> Vec<(Mechanism, Option<String>)> {
    let mut found = Vec::new();
    let lost = lost_failover_candidates(view).or_else(|| lost_open_block(view));
    if lost.is_some() || has_lost_last_copy(view, shortfalls) {
        found.push((Mechanism::LAST_COPY_LOST, lost));
    }
    found.extend(orphaned_row_locks(view).map(|wait| (Mechanism::ROW_LOCKS, Some(wait))));
    found.extend(old_address(view).map(|wait| (Mechanism::OLD_ADDRESS, Some(wait))));
    for Recorded { mechanism, event, wait } in &RECORDED {
        let is_stuck = |server: &&Placed| {
            view.state(server.process) == ProcessState::Running
                && view.last_event(server.process, EventName::named(event)).is_some()
        };
        let server = view.population().all().iter().find(is_stuck);
        found.extend(server.map(|server| (*mechanism, Some(format!("{} {wait}", server.name)))));
    }
    found
}

impl Session {
    /// A server that starts on an empty disk has forgotten what it acknowledged. With
    /// `db.autocreate` it votes nonetheless, which can break any safety property.
    pub(super) fn mechanism_of_wipe(&self) -> Option<Mechanism> {
        let mut faults = self.injector.outcomes().into_iter().zip(self.injector.faults());
        let has_wiped_voter = faults.any(|(injection, fault)| {
            let InjectionOutcome::Struck { processes, .. } = injection.fate else { return false };
            matches!(fault.kind, Kind::DiskWipe { .. })
                && self.population.of_role("zookeeper").any(|server| {
                    processes.contains(&server.process)
                        && server.config.written("db.autocreate") != Some("false")
                })
        });
        has_wiped_voter.then_some(Mechanism::WIPED_VOTER)
    }

    /// A catalogd reloads its metadata only when it becomes active. One that never stopped being
    /// active serves what it had before its successor's changes.
    pub(super) fn mechanism_of_stale_read(&self, property: &str) -> Option<Mechanism> {
        let has_missed = |server: &Placed| self.servers.missed_demotions.includes(server.process);
        (property == STALE_READ && self.population.of_role("catalogd").any(has_missed))
            .then_some(Mechanism::MISSED_DEMOTION)
    }

    /// Why a run has reached the default event limit, if a real cluster would be as busy.
    pub(crate) fn mechanism_of_abort(&self) -> Option<Mechanism> {
        let view = SessionView(self);
        let loops = |server: &Placed| {
            view.is_disk_full(server.process) && view.state(server.process) == ProcessState::Running
        };
        let is_busy = self.world.limit_hit().is_some() && self.usual_events_max() < self.events();
        (is_busy && view.population().of_role("zookeeper").any(loops))
            .then_some(Mechanism::REJOIN_LOOP)
    }
}

/// Whether a fault has removed the server permanently. One that exits by itself, or that a
/// supervisor has restarted, does not count.
fn is_lost(view: &SessionView<'_>, server: &Placed) -> bool {
    let injector = &view.0.injector;
    let mut faults = injector.outcomes().into_iter().zip(injector.faults());
    view.state(server.process) != ProcessState::Running
        && faults.any(|(injection, fault)| {
            let InjectionOutcome::Struck { processes, hosts, .. } = injection.fate else {
                return false;
            };
            fault.until == End::Tolerated
                && (processes.contains(&server.process) || hosts.contains(&server.host))
        })
}

/// A new primary is its own only candidate until a standby has caught up with it.
fn lost_failover_candidates(view: &SessionView<'_>) -> Option<String> {
    let population = view.population();
    let managers = population.of_role("patroni");
    let managers = managers.filter(|it| view.state(it.process) == ProcessState::Running);
    let mut names = BTreeSet::new();
    for report in managers.flat_map(|manager| view.reports(manager.process)) {
        let Report::FailoverCandidates(candidates) = report else { continue };
        for candidate in candidates {
            let server = population.of_process(ProcessId(candidate));
            names.insert(server.filter(|server| is_lost(view, server))?.name.as_str());
        }
    }
    let names = Vec::from_iter(names).join(" or ");
    (!names.is_empty()).then(|| format!("{names}, since no standby was synchronous"))
}

/// Lease recovery cannot close a file without a replica of its last block, even an empty one. HBase
/// waits for that before it reads a WAL.
fn lost_open_block(view: &SessionView<'_>) -> Option<String> {
    let population = view.population();
    let lost = population.of_role("datanode").find(|server| is_lost(view, server))?;
    let mut active =
        population.of_role("namenode").filter(|it| view.holds(it.process, Role::Active));
    let is_stranded = |report: &Report| {
        matches!(report, Report::OpenBlock { holders, .. }
            if holders.iter().all(|holder| *holder == lost.process.0))
    };
    (population.of_role("hbase-master").next().is_some()
        && active.any(|namenode| view.reports(namenode.process).iter().any(is_stranded)))
    .then(|| format!("the lease recovery of a file whose last block only {} had", lost.name))
}

/// Data that merely has too few replicas for a write is not lost: a setting blocks it.
fn has_lost_last_copy(view: &SessionView<'_>, shortfalls: &Shortfalls) -> bool {
    let mut all = shortfalls.values().flatten();
    all.any(|(store, found)| {
        found.under_replicated < found.stranded
            && view.population().of_role(store.role).any(|server| is_lost(view, server))
    })
}

fn orphaned_row_locks(view: &SessionView<'_>) -> Option<String> {
    view.population().of_role("database").find_map(|server| {
        let holders = view.reports(server.process).into_iter().find_map(|report| {
            if let Report::LockHolders(holders) = report { Some(holders) } else { None }
        })?;
        let has_vanished = |client: &_| {
            view.state(*client) == ProcessState::Paused
                || view.world().is_half_open(server.process, *client)
        };
        let client = holders.into_iter().map(ProcessId).find(has_vanished)?;
        let (server, client) = (&server.name, view.world().process_name(client));
        Some(format!("{server} to release the row locks of a dead connection from {client}"))
    })
}

fn old_address(view: &SessionView<'_>) -> Option<String> {
    let world = view.world();
    let stalled = world.stalled_connections().into_iter().find(|connection| {
        connection.has_old_address && connection.since + STALLED_MIN <= world.now()
    })?;
    let [from, to] = [stalled.from, stalled.to].map(|process| world.process_name(process));
    Some(format!("TCP to give up on the connection of {from} to {to}, which has an old address"))
}
