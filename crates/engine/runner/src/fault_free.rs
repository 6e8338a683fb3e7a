//! Observes the requests and messages of a run without faults.

use std::collections::BTreeMap;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_core::history::{HistoryEvent, OpId, Outcome};

use crate::Session;
use crate::history_log::HistoryLog;

/// Messages are counted over this many writes, or up to one of the limits below.
const WRITES: usize = 200;
const DURATION_MAX_S: u64 = 3_600;
const EVENTS_MAX: u64 = 100_000;

/// The latencies of served requests, by service.
pub(super) type Latencies = BTreeMap<String, Vec<SimDuration>>;

/// A continuation of a warm-up that records its history.
pub(super) struct FaultFreeRun {
    pub(super) session: Session,
    /// The start of each open request, and whether it writes.
    pending: BTreeMap<OpId, (SimTime, bool)>,
    pub(super) writes: Latencies,
    /// Those of `writes` whose clients run inside a data centre.
    pub(super) local_writes: Latencies,
    pub(super) reads: Latencies,
}

impl FaultFreeRun {
    pub(super) fn of(warm: &Session) -> FaultFreeRun {
        let mut session = warm.clone();
        session.history = HistoryLog::default();
        let (pending, writes, local_writes, reads) = Default::default();
        FaultFreeRun { session, pending, writes, local_writes, reads }
    }

    pub(super) fn advance_one_second(&mut self) {
        let FaultFreeRun { session, pending, writes, local_writes, reads } = self;
        session.advance(session.now() + SimDuration::from_secs(1));
        for entry in std::mem::take(&mut session.history).iter() {
            let event = HistoryEvent::read(&entry.note);
            if let Some(HistoryEvent::Invoked { op, write, .. }) = event {
                pending.insert(op, (entry.at, write));
            } else if let Some(HistoryEvent::Ended { service, op, outcome }) = event
                && let (Some((invoked, is_write)), Outcome::Served) = (pending.remove(&op), outcome)
            {
                let name = session.names.services[service.0 as usize].clone();
                if is_write && session.site_clients.is_in_data_centre(entry.by) {
                    local_writes.entry(name.clone()).or_default().push(entry.at.since(invoked));
                }
                let samples = if is_write { &mut *writes } else { &mut *reads };
                samples.entry(name).or_default().push(entry.at.since(invoked));
            }
        }
    }

    fn stop_clients_of(&mut self, service: &str) {
        let Session { population, registry, world, .. } = &mut self.session;
        for placed in population.all() {
            if placed.load.as_ref().is_some_and(|load| load.service == service)
                && let Some(client) = registry.role(&placed.built_by).and_then(|role| role.client)
            {
                (client.stop_load)(world, placed.process);
            }
        }
    }

    fn messages_between_hosts(&mut self) -> u64 {
        let world = &mut self.session.world;
        world.catch_up();
        let rows = world.message_counts().into_iter();
        rows.filter(|row| world.host_of(row.from) != world.host_of(row.to))
            .map(|row| row.count)
            .sum()
    }
}

/// The network messages that a number of acknowledged writes caused.
#[derive(Clone, Copy, Debug, serde::Serialize, serde::Deserialize)]
pub(super) struct MessageCost {
    pub(super) messages: u64,
    pub(super) writes: u64,
}

impl MessageCost {
    /// Continues `warm` with and without the requests of `service`. The difference leaves out
    /// heartbeats and other services. Returns `None` if no write is acknowledged.
    pub(super) fn of(service: &str, warm: &Session) -> Option<MessageCost> {
        let [mut loaded, mut idle] = [warm; 2].map(FaultFreeRun::of);
        loaded.session.world.count_messages();
        idle.session.world.count_messages();
        idle.stop_clients_of(service);
        let mut writes = 0;
        for _ in 0..DURATION_MAX_S {
            for run in [&mut loaded, &mut idle] {
                // Sparse mode would omit more heartbeats from the idle run.
                run.session.world.end_steady_period();
                run.advance_one_second();
            }
            writes = loaded.writes.get(service).map_or(0, Vec::len);
            if WRITES <= writes || warm.events() + EVENTS_MAX <= loaded.session.events() {
                break;
            }
        }
        let background = idle.messages_between_hosts();
        let messages = loaded.messages_between_hosts().saturating_sub(background);
        (0 < writes).then_some(MessageCost { messages, writes: writes as u64 })
    }
}
