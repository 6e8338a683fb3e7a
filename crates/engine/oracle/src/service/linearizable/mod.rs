//! Checks that the operations on each object are linearizable (Herlihy and Wing 1990; compare
//! Jepsen's Knossos and porcupine).
//!
//! An operation takes effect between its invocation and its response. One with an unknown outcome
//! takes effect at any later time, or never. Objects are checked independently at the end of the
//! run: by `zones` if there are only writes and reads, otherwise by a bounded `search`.
//!
//! Reads that may legitimately be stale are excluded: plain reads, reads of the newest state while
//! there are two leaders, and session reads without a position while a deposed node still claims to
//! be active. The last exemption does not cover audits, which have no session and write first to
//! expose a deposed node.

mod search;
mod zones;

use hadr_core::collections::{OrdMap, OrdSet};
use hadr_core::engine::encoded_event::Stamped;
use hadr_core::engine::id::{EventId, ProcessId};
use hadr_core::engine::time::SimTime;
use hadr_core::history::{
    Action, ContentHash, HistoryEvent, ObjectName, OpId, Outcome, Position, ResourceName, Role,
    SessionName, SharedLog, kind,
};

use crate::{Checker, Evidence, Findings, Property};

pub const PROPERTY: Property = Property {
    name: "service/linearizable",
    meaning: "operations on each object are linearizable: one sequential order explains all \
              results",
    source: "Herlihy and Wing 1990",
};

/// One operation on one object.
#[derive(Clone, Copy, Debug)]
struct Call {
    /// Logical time of the invocation. All logical times are distinct.
    begun: u64,
    /// Logical time of the response, or `u64::MAX` if the outcome is unknown.
    ended: u64,
    action: Action,
    /// The value written or read. Zero means that the object does not exist.
    content: ContentHash,
    event: EventId,
    by: ProcessId,
    at: SimTime,
}

/// The result of searching for a linearization.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Order {
    Exists,
    /// No linearization includes this call, the first such call to complete.
    Missing(EventId),
    /// The search reached its limit.
    Unknown,
}

/// The calls by object.
#[derive(Clone, Debug, Default)]
pub(crate) struct Linearizable {
    /// The logical clock: the number of events observed.
    clock: u64,
    open: OrdMap<OpId, (ObjectName, Call)>,
    calls: OrdMap<ObjectName, SharedLog<Call>>,
    leaders: OrdSet<(ResourceName, ProcessId)>,
    /// The last logical time at which a resource had two leaders.
    last_dual_leader: Option<u64>,
    /// Nodes that claim to be active, and whether each has since been deposed.
    actives: OrdMap<(ResourceName, ProcessId), bool>,
    /// The last logical time at which a deposed node claimed to be active, or `u64::MAX` if one
    /// still does.
    deposed_until: u64,
}

impl Linearizable {
    fn actives_changed(&mut self) {
        let is_any = self.actives.values().any(|is_deposed| *is_deposed);
        self.deposed_until = if is_any { u64::MAX } else { self.deposed_until.min(self.clock) };
    }
}

impl Checker for Linearizable {
    const OBSERVED_KINDS: &[u16] =
        &[kind::TOUCHED, kind::ANSWERED, kind::ENDED, kind::ROLE_CLAIMED, kind::ROLE_LOST];

    fn observe(&mut self, entry: &Stamped, decoded: &HistoryEvent, _findings: &mut Findings) {
        self.clock += 1;
        let led = || self.leaders.iter().map(|(resource, _)| resource);
        if led().zip(led().skip(1)).any(|(name, next)| name == next) {
            self.last_dual_leader = Some(self.clock);
        }
        if let HistoryEvent::Touched { op, object, action, content } = *decoded {
            let (begun, event) = (self.clock, entry.event);
            let (by, at) = (entry.by, entry.at);
            let call = Call { begun, ended: u64::MAX, action, content, event, by, at };
            self.open.insert(op, (object, call));
        } else if let HistoryEvent::Answered { op, session, position, content } = *decoded {
            if let Some((_, call)) = self.open.get_mut(&op)
                && call.action == Action::ReadNewest
            {
                call.content = content;
                let may_be_stale = session != SessionName::default() && position == Position(0);
                if may_be_stale && call.begun <= self.deposed_until {
                    call.action = Action::Read;
                }
            }
        } else if let HistoryEvent::Ended { op, outcome, .. } = *decoded {
            let Some((object, call)) = self.open.remove(&op) else { return };
            let dual_leader =
                self.last_dual_leader.is_some_and(|dual_leader| call.begun <= dual_leader);
            let ended = match (call.action, outcome) {
                (Action::Read, _) | (_, Outcome::Refused | Outcome::Failed) => return,
                (Action::ReadNewest, Outcome::Unknown) => return,
                (Action::ReadNewest, Outcome::Served) if dual_leader => return,
                (_, Outcome::Served) => self.clock,
                (Action::Write | Action::Create | Action::Delete, Outcome::Unknown) => u64::MAX,
            };
            self.calls.entry(object).or_default().push(Call { ended, ..call });
        } else if let HistoryEvent::RoleClaimed { role: Role::Leader, resource, .. } = *decoded {
            self.leaders.insert((resource, entry.by));
        } else if let HistoryEvent::RoleLost { role: Role::Leader, resource, .. } = *decoded {
            self.leaders.remove(&(resource, entry.by));
        } else if let HistoryEvent::RoleClaimed { role: Role::Active, resource, .. } = *decoded {
            for ((of, _), is_deposed) in &mut self.actives {
                *is_deposed |= *of == resource;
            }
            self.actives.insert((resource, entry.by), false);
            self.actives_changed();
        } else if let HistoryEvent::RoleLost { role: Role::Active, resource, .. } = *decoded {
            self.actives.remove(&(resource, entry.by));
            self.actives_changed();
        }
    }

    fn finish(&mut self, end: SimTime, findings: &mut Findings) {
        for (object, call) in std::mem::take(&mut self.open).into_values() {
            if !matches!(call.action, Action::Read | Action::ReadNewest) {
                self.calls.entry(object).or_default().push(call);
            }
        }
        for (object, calls) in &self.calls {
            let calls: Vec<Call> = calls.iter().copied().collect();
            match order(&calls) {
                Order::Exists => {}
                Order::Unknown => findings.report_inconclusive(PROPERTY.name),
                Order::Missing(event) => {
                    let message = violation_message(*object, &calls, event, findings);
                    let evidence = Evidence { claim: message, events: vec![event] };
                    findings.report(end, PROPERTY.name, evidence);
                }
            }
        }
    }
}

/// Number of calls listed in a violation message, counting back from the offending response.
const CALLS_SHOWN: usize = 8;

fn violation_message(
    object: ObjectName,
    calls: &[Call],
    event: EventId,
    findings: &Findings,
) -> String {
    let description = |call: &Call| {
        let (process, at) = (findings.process(call.by), call.at);
        let nothing = call.content == ContentHash::default();
        let action = match call.action {
            Action::Read | Action::ReadNewest if nothing => "read no value",
            Action::Read | Action::ReadNewest => &format!("read {:#x}", call.content.0),
            Action::Write => &format!("wrote {:#x}", call.content.0),
            Action::Create => &format!("created it with {:#x}", call.content.0),
            Action::Delete => "deleted it",
        };
        let suffix = if call.ended == u64::MAX { ", outcome unknown" } else { "" };
        format!("{process} {action} ({at} s{suffix})")
    };
    let Some(stuck) = calls.iter().find(|call| call.event == event) else { unreachable!() };
    let mut before: Vec<&Call> = calls.iter().filter(|call| call.begun < stuck.ended).collect();
    before.sort_unstable_by_key(|call| call.begun);
    let left_out = before.len().saturating_sub(CALLS_SHOWN);
    let description: Vec<String> =
        before[left_out..].iter().map(|call| description(call)).collect();
    let dots = if left_out == 0 { "" } else { "… " };
    format!(
        "operations on object {:#x} are not linearizable: {dots}{}",
        object.0,
        description.join(", ")
    )
}

fn order(calls: &[Call]) -> Order {
    let plain = |call: &Call| {
        let is_register_op = matches!(call.action, Action::Write | Action::ReadNewest);
        is_register_op && call.content != ContentHash::default()
    };
    if calls.iter().all(plain) { zones::order(calls) } else { search_pruned(calls) }
}

/// Searches with as few indeterminate calls as possible.
///
/// Such a call can always be ordered last. A write is therefore needed only if its value was read,
/// and a create or delete only if no order exists without it.
fn search_pruned(calls: &[Call]) -> Order {
    let reads = calls.iter().filter(|call| call.action == Action::ReadNewest);
    let read: OrdSet<ContentHash> = reads.map(|call| call.content).collect();
    let is_seen = |call: &Call| {
        call.ended != u64::MAX || call.action != Action::Delete && read.contains(&call.content)
    };
    let without = |dropped: &dyn Fn(&Call) -> bool| -> Vec<Call> {
        calls.iter().filter(|call| is_seen(call) || !dropped(call)).copied().collect()
    };
    let found = search::order(&without(&|_| true));
    let Order::Missing(_) = found else { return found };
    search::order(&without(&|call| call.action == Action::Write))
}

#[cfg(test)]
mod tests {
    use hadr_core::history::{Position, ResourceName, ServiceName, SessionName, Term};

    use super::*;
    use crate::run_checker;

    const ANN: ProcessId = ProcessId(1);
    const BOB: ProcessId = ProcessId(2);

    fn begins(by: ProcessId, op: u64, action: Action) -> (ProcessId, HistoryEvent) {
        let (op, object, content) = (OpId(op), ObjectName(1), ContentHash(op));
        (by, HistoryEvent::Touched { op, object, action, content })
    }

    fn ends(by: ProcessId, op: u64, outcome: Outcome) -> (ProcessId, HistoryEvent) {
        (by, HistoryEvent::Ended { service: ServiceName(0), op: OpId(op), outcome })
    }

    fn reads(by: ProcessId, op: u64, content: u64) -> [(ProcessId, HistoryEvent); 3] {
        let (session, position, content) = (SessionName(0), Position(0), ContentHash(content));
        let answered = HistoryEvent::Answered { op: OpId(op), session, position, content };
        [begins(by, op, Action::ReadNewest), (by, answered), ends(by, op, Outcome::Served)]
    }

    fn found(events: &[&[(ProcessId, HistoryEvent)]]) -> usize {
        let (found, gaps) = run_checker(Linearizable::default(), &events.concat());
        assert_eq!(gaps, []);
        found.len()
    }

    #[test]
    fn catches_vanished_write_and_ignores_unknown_outcome() {
        let write = |outcome| [begins(ANN, 1, Action::Create), ends(ANN, 1, outcome)];
        let gone = reads(BOB, 2, 0);
        assert_eq!(found(&[&write(Outcome::Served), &gone]), 1);
        assert_eq!(found(&[&write(Outcome::Unknown), &gone, &reads(BOB, 3, 1)]), 0);
        assert_eq!(found(&[&write(Outcome::Unknown), &reads(BOB, 3, 1), &gone]), 1);
    }

    #[test]
    fn catches_double_delete_and_ignores_failed_delete() {
        let create = |op| [begins(ANN, op, Action::Create), ends(ANN, op, Outcome::Served)];
        let delete = |op, outcome| [begins(BOB, op, Action::Delete), ends(BOB, op, outcome)];
        let once = delete(2, Outcome::Served);
        assert_eq!(found(&[&create(1), &once, &delete(3, Outcome::Failed)]), 0);
        assert_eq!(found(&[&create(1), &once, &create(3), &delete(4, Outcome::Served)]), 0);
        assert_eq!(found(&[&create(1), &once, &delete(3, Outcome::Served)]), 1);
    }

    #[test]
    fn deposed_active_exempts_session_reads_but_not_audits() {
        let (resource, role, term) = (ResourceName(0), Role::Active, Term(1));
        let claims = |by| (ProcessId(by), HistoryEvent::RoleClaimed { resource, role, term });
        let loses = |by| (ProcessId(by), HistoryEvent::RoleLost { resource, role, term });
        let write = [begins(ANN, 1, Action::Create), ends(ANN, 1, Outcome::Served)];
        let (audit, mut of_session) = (reads(BOB, 2, 0), reads(BOB, 2, 0));
        let (session, position, content) = (SessionName(1), Position(0), ContentHash(0));
        of_session[1].1 = HistoryEvent::Answered { op: OpId(2), session, position, content };
        let two = [claims(7), claims(8)];
        assert_eq!(found(&[&two, &write, &of_session]), 0);
        assert_eq!(found(&[&two, &write, &[loses(8)], &of_session]), 0);
        assert_eq!(found(&[&two, &write, &[loses(7)], &of_session]), 1);
        assert_eq!(found(&[&two, &write, &audit]), 1);
        of_session[1].1 =
            HistoryEvent::Answered { op: OpId(2), session, position: Position(3), content };
        assert_eq!(found(&[&two, &write, &of_session]), 1, "the server belongs to an ensemble");
    }

    #[test]
    fn allows_stale_reads_during_dual_leadership() {
        let leads = |by, term| {
            (
                by,
                HistoryEvent::RoleClaimed {
                    resource: ResourceName(0),
                    role: Role::Leader,
                    term: Term(term),
                },
            )
        };
        let write = [begins(ANN, 1, Action::Create), ends(ANN, 1, Outcome::Served)];
        let two = [leads(ProcessId(7), 1), leads(ProcessId(8), 2)];
        assert_eq!(found(&[&two[..1], &write, &reads(BOB, 2, 0)]), 1);
        assert_eq!(found(&[&two, &write, &reads(BOB, 2, 0)]), 0);
    }
}
