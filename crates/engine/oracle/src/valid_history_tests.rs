//! Property tests on generated histories of a correct replicated log, which all checkers must
//! accept.
//!
//! The generator abstracts QJM and ZAB: one writer per term, any two of three replicas reachable,
//! late writes from the previous term, and truncation of unacknowledged entries.

use hadr_core::engine::time::SimDuration;
use hadr_core::history::{ContentHash, OpId, Outcome, Position, Role, Term};
use proptest::prelude::*;

use super::*;

const LOG: ResourceName = ResourceName(0);
const SERVICE: ServiceName = ServiceName(0);
const REPLICAS: [ProcessId; 3] = [ProcessId(10), ProcessId(11), ProcessId(12)];

/// The writer, the unreachable replica, the number of entries stored, and the length of the
/// unacknowledged tail.
type TermPlan = (u32, usize, u64, u64);

#[derive(Default)]
struct HistoryBuilder {
    events: Vec<(ProcessId, HistoryEvent)>,
    log: Vec<ContentHash>,
    acked: usize,
    ops: u64,
}

impl HistoryBuilder {
    fn store(&mut self, term: u64, position: usize, missing: usize) {
        let content = self.log[position];
        let (term, position) = (Term(term), Position(position as u64 + 1));
        for replica in
            REPLICAS.iter().enumerate().filter(|(n, _)| *n != missing).map(|(_, replica)| *replica)
        {
            self.events
                .push((replica, HistoryEvent::Durable { resource: LOG, term, position, content }));
        }
    }

    fn run_term(&mut self, term: u64, (writer, missing, entries, unacked): TermPlan) {
        let by = ProcessId(writer);
        self.events.push((by, HistoryEvent::TermBegun { resource: LOG, term: Term(term) }));
        // Recovery drops unacknowledged entries and rewrites the remaining tail.
        let lost = self.log.len() - self.acked;
        self.log.truncate(self.acked);
        if 0 < lost {
            let position = Position(self.acked as u64);
            self.events
                .push((REPLICAS[missing], HistoryEvent::Truncated { resource: LOG, position }));
        }
        let position = Position(self.log.len() as u64);
        self.events.push((by, HistoryEvent::Restored { resource: LOG, position }));
        let claim =
            HistoryEvent::RoleClaimed { resource: LOG, role: Role::Leader, term: Term(term) };
        self.events.push((by, claim));
        let recovered = self.log.len().saturating_sub(3)..self.log.len();
        recovered.for_each(|position| self.store(term, position, missing));
        for n in 0..entries {
            let content = ContentHash(term << 32 | n);
            self.log.push(content);
            let position = self.log.len() - 1;
            self.write(term, by, (content, n + unacked < entries), (position, missing));
        }
        let lost = HistoryEvent::RoleLost { resource: LOG, role: Role::Leader, term: Term(term) };
        self.events.push((by, lost));
    }

    fn write(
        &mut self,
        term: u64,
        by: ProcessId,
        (content, acked): (ContentHash, bool),
        (position, missing): (usize, usize),
    ) {
        self.ops += 1;
        let op = OpId(self.ops);
        let invoked =
            HistoryEvent::Invoked { service: SERVICE, op, write: true, bytes: 1, content };
        self.events.push((ProcessId(20), invoked));
        self.store(term, position, missing);
        let outcome = if acked { Outcome::Served } else { Outcome::Unknown };
        if acked {
            self.acked = position + 1;
            let position = Position(self.acked as u64);
            let term = Term(term);
            self.events
                .push((by, HistoryEvent::Acknowledged { resource: LOG, term, position, content }));
        }
        self.events.push((ProcessId(20), HistoryEvent::Ended { service: SERVICE, op, outcome }));
        let present = acked;
        self.events.push((ProcessId(21), HistoryEvent::Audited { service: SERVICE, op, present }));
    }
}

fn check_with_fork(
    events: &[(ProcessId, HistoryEvent)],
    fork_at: usize,
) -> [(Vec<Violation>, Vec<Gap>); 2] {
    let mut oracle = Oracle::new(Names::default());
    let mut fork = None;
    let mut at = SimTime::START;
    for (event, (by, decoded)) in (1..).zip(events) {
        if event == fork_at as u64 + 1 {
            fork = Some(oracle.clone());
        }
        at = at + SimDuration::from_millis(1);
        let entry = Stamped { at, by: *by, event: EventId(event), note: (*decoded).into() };
        oracle.observe(&entry, decoded);
        if let Some(fork) = &mut fork {
            fork.observe(&entry, decoded);
        }
    }
    let fork = fork.unwrap_or_else(|| oracle.clone());
    [oracle.finish(at), fork.finish(at)]
}

proptest! {
    #[test]
    fn correct_log_passes_with_and_without_fork(
        plans in proptest::collection::vec((1_u32..4, 0_usize..3, 0_u64..12, 0_u64..4), 1..12),
        fork_at in 0_usize..200,
    ) {
        let mut correct = HistoryBuilder::default();
        (1..).zip(&plans).for_each(|(term, plan)| correct.run_term(term, *plan));
        let [whole, forked] = check_with_fork(&correct.events, fork_at);
        prop_assert_eq!(&whole, &(vec![], vec![]));
        prop_assert_eq!(whole, forked);
    }

    #[test]
    fn always_detects_acknowledged_entry_lost_in_recovery(
        plans in proptest::collection::vec((1_u32..4, 0_usize..3, 1_u64..12, 0_u64..1), 2..8),
    ) {
        let mut faulty = HistoryBuilder::default();
        for (term, plan) in (1..).zip(&plans) {
            if term == plans.len() as u64 {
                faulty.acked -= 1; // recovery overlooks the last acknowledged entry
            }
            faulty.run_term(term, *plan);
        }
        let [(found, _), _] = check_with_fork(&faulty.events, 0);
        let name = log::committed_survives::PROPERTY.name;
        prop_assert!(found.iter().any(|violation| violation.property == name));
    }
}
