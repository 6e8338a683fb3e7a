//! Linearizable: operations on an object have one order that explains every answer.
//!
//! In that order an operation stands between its call and its end. One whose outcome the client
//! never heard stands anywhere after its call, or took no effect. Plain reads are left out (a
//! server may answer out of an older state); so are reads of the newest state while two processes
//! lead, when no server can know which of them is right, and those of a session that is told no
//! position while one holds itself active that has a successor. (An audit has no session: it writes
//! first, which tells.)
//!
//! Here: the calls of each object, decided when the run is over: by zones where there are only
//! writes and reads, else by a search, which may give up.
//! Never here: objects that depend on one another.
//! Modelled on: Herlihy and Wing 1990; Jepsen's Knossos, porcupine.

mod search;
mod zones;

use crate::collections::{OrdMap, OrdSet};
use crate::engine::id::{EventId, ProcessId};
use crate::engine::note::Stamped;
use crate::engine::time::SimTime;
use crate::history::{
    Action, ContentHash, Fact, ObjectName, OpId, Outcome, Position, ResourceName, Role,
    SessionName, SharedLog, kind,
};
use crate::oracle::{Checker, Evidence, Findings, Property};

/// See the file's first line.
pub const PROPERTY: Property = Property {
    name: "service/linearizable",
    meaning: "operations on each object are linearizable: one sequential order explains all \
              results",
    source: "Herlihy and Wing 1990",
};

/// One operation on one object.
#[derive(Clone, Copy, Debug)]
struct Call {
    /// The n-th thing that happened; all differ.
    begun: u64,
    /// `u64::MAX`: it may still take effect.
    ended: u64,
    action: Action,
    /// What was written, or read. Zero: nothing is there.
    content: ContentHash,
    event: EventId,
    by: ProcessId,
    at: SimTime,
}

/// Whether an order was found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Order {
    Exists,
    /// None that holds this call, the first by its end.
    Missing(EventId),
    /// The search was too long.
    Unknown,
}

/// The calls by object.
#[derive(Clone, Debug, Default)]
pub(crate) struct Linearizable {
    /// Things that happened so far.
    count: u64,
    open: OrdMap<OpId, (ObjectName, Call)>,
    calls: OrdMap<ObjectName, SharedLog<Call>>,
    leaders: OrdSet<(ResourceName, ProcessId)>,
    /// When two last led one thing, or still do.
    torn: Option<u64>,
    /// Who holds itself active, and whether another has claimed that since.
    actives: OrdMap<(ResourceName, ProcessId), bool>,
    /// Until when there was such a one; `u64::MAX`: there is.
    deposed: u64,
}

impl Linearizable {
    fn actives_changed(&mut self) {
        let is_any = self.actives.values().any(|is_deposed| *is_deposed);
        self.deposed = if is_any { u64::MAX } else { self.deposed.min(self.count) };
    }
}

impl Checker for Linearizable {
    const HEARS: &[u16] =
        &[kind::TOUCHED, kind::ANSWERED, kind::ENDED, kind::ROLE_CLAIMED, kind::ROLE_LOST];

    fn observe(&mut self, entry: &Stamped, fact: &Fact, _findings: &mut Findings) {
        self.count += 1;
        let led = || self.leaders.iter().map(|(resource, _)| resource);
        if led().zip(led().skip(1)).any(|(one, next)| one == next) {
            self.torn = Some(self.count);
        }
        if let Fact::Touched { op, object, action, content } = *fact {
            let (begun, event) = (self.count, entry.event);
            let (by, at) = (entry.by, entry.at);
            let call = Call { begun, ended: u64::MAX, action, content, event, by, at };
            self.open.insert(op, (object, call));
        } else if let Fact::Answered { op, session, position, content } = *fact {
            if let Some((_, call)) = self.open.get_mut(&op)
                && call.action == Action::ReadNewest
            {
                call.content = content;
                let is_trusting = session != SessionName::default() && position == Position(0);
                if is_trusting && call.begun <= self.deposed {
                    call.action = Action::Read;
                }
            }
        } else if let Fact::Ended { op, outcome, .. } = *fact {
            let Some((object, call)) = self.open.remove(&op) else { return };
            let torn = self.torn.is_some_and(|torn| call.begun <= torn);
            let ended = match (call.action, outcome) {
                (Action::Read, _) | (_, Outcome::Refused | Outcome::Failed) => return,
                (Action::ReadNewest, Outcome::Unknown) => return,
                (Action::ReadNewest, Outcome::Served) if torn => return,
                (_, Outcome::Served) => self.count,
                (Action::Write | Action::Create | Action::Delete, Outcome::Unknown) => u64::MAX,
            };
            self.calls.entry(object).or_default().push(Call { ended, ..call });
        } else if let Fact::RoleClaimed { role: Role::Leader, resource, .. } = *fact {
            self.leaders.insert((resource, entry.by));
        } else if let Fact::RoleLost { role: Role::Leader, resource, .. } = *fact {
            self.leaders.remove(&(resource, entry.by));
        } else if let Fact::RoleClaimed { role: Role::Active, resource, .. } = *fact {
            for ((of, _), is_deposed) in &mut self.actives {
                *is_deposed |= *of == resource;
            }
            self.actives.insert((resource, entry.by), false);
            self.actives_changed();
        } else if let Fact::RoleLost { role: Role::Active, resource, .. } = *fact {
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
                Order::Unknown => findings.gave_up(PROPERTY.name),
                Order::Missing(event) => {
                    let claim = claim(*object, &calls, event, findings);
                    let evidence = Evidence { claim, events: vec![event] };
                    findings.violated(end, PROPERTY.name, evidence);
                }
            }
        }
    }
}

/// So many calls are told, the last ones before the answer that nothing explains.
const TOLD: usize = 8;

fn claim(object: ObjectName, calls: &[Call], event: EventId, findings: &Findings) -> String {
    let told = |call: &Call| {
        let (who, at) = (findings.process(call.by), call.at);
        let nothing = call.content == ContentHash::default();
        let did = match call.action {
            Action::Read | Action::ReadNewest if nothing => "read no value",
            Action::Read | Action::ReadNewest => &format!("read {:#x}", call.content.0),
            Action::Write => &format!("wrote {:#x}", call.content.0),
            Action::Create => &format!("created it with {:#x}", call.content.0),
            Action::Delete => "deleted it",
        };
        let unheard = if call.ended == u64::MAX { ", outcome unknown" } else { "" };
        format!("{who} {did} ({at} s{unheard})")
    };
    let Some(stuck) = calls.iter().find(|call| call.event == event) else { unreachable!() };
    let mut before: Vec<&Call> = calls.iter().filter(|call| call.begun < stuck.ended).collect();
    before.sort_unstable_by_key(|call| call.begun);
    let left_out = before.len().saturating_sub(TOLD);
    let told: Vec<String> = before[left_out..].iter().map(|call| told(call)).collect();
    let dots = if left_out == 0 { "" } else { "… " };
    format!("operations on object {:#x} are not linearizable: {dots}{}", object.0, told.join(", "))
}

fn order(calls: &[Call]) -> Order {
    let plain = |call: &Call| {
        let stays = matches!(call.action, Action::Write | Action::ReadNewest);
        stays && call.content != ContentHash::default()
    };
    if calls.iter().all(plain) { zones::order(calls) } else { with_few_unheard(calls) }
}

/// A call that nobody heard the end of can stand at the end of all. So most are not needed: a write
/// never, unless somebody has read it; what makes or removes the object only if nothing else does.
fn with_few_unheard(calls: &[Call]) -> Order {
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
    use super::*;
    use crate::history::{Position, ResourceName, ServiceName, SessionName, Term};
    use crate::oracle::judge;

    const ANN: ProcessId = ProcessId(1);
    const BOB: ProcessId = ProcessId(2);

    fn begins(by: ProcessId, op: u64, action: Action) -> (ProcessId, Fact) {
        let (op, object, content) = (OpId(op), ObjectName(1), ContentHash(op));
        (by, Fact::Touched { op, object, action, content })
    }

    fn ends(by: ProcessId, op: u64, outcome: Outcome) -> (ProcessId, Fact) {
        (by, Fact::Ended { service: ServiceName(0), op: OpId(op), outcome })
    }

    fn reads(by: ProcessId, op: u64, content: u64) -> [(ProcessId, Fact); 3] {
        let (session, position, content) = (SessionName(0), Position(0), ContentHash(content));
        let answered = Fact::Answered { op: OpId(op), session, position, content };
        [begins(by, op, Action::ReadNewest), (by, answered), ends(by, op, Outcome::Served)]
    }

    fn found(facts: &[&[(ProcessId, Fact)]]) -> usize {
        let (found, gaps) = judge(Linearizable::default(), &facts.concat());
        assert_eq!(gaps, []);
        found.len()
    }

    #[test]
    fn catches_a_write_that_vanishes_and_spares_one_of_unknown_outcome() {
        let write = |outcome| [begins(ANN, 1, Action::Create), ends(ANN, 1, outcome)];
        let gone = reads(BOB, 2, 0);
        assert_eq!(found(&[&write(Outcome::Served), &gone]), 1);
        assert_eq!(found(&[&write(Outcome::Unknown), &gone, &reads(BOB, 3, 1)]), 0);
        assert_eq!(found(&[&write(Outcome::Unknown), &reads(BOB, 3, 1), &gone]), 1);
    }

    #[test]
    fn catches_a_deletion_that_happens_twice_and_spares_one_that_found_nothing() {
        let create = |op| [begins(ANN, op, Action::Create), ends(ANN, op, Outcome::Served)];
        let delete = |op, outcome| [begins(BOB, op, Action::Delete), ends(BOB, op, outcome)];
        let once = delete(2, Outcome::Served);
        assert_eq!(found(&[&create(1), &once, &delete(3, Outcome::Failed)]), 0);
        assert_eq!(found(&[&create(1), &once, &create(3), &delete(4, Outcome::Served)]), 0);
        assert_eq!(found(&[&create(1), &once, &delete(3, Outcome::Served)]), 1);
    }

    #[test]
    fn a_session_may_be_misled_by_one_that_was_deposed_and_an_audit_not() {
        let (resource, role, term) = (ResourceName(0), Role::Active, Term(1));
        let claims = |by| (ProcessId(by), Fact::RoleClaimed { resource, role, term });
        let loses = |by| (ProcessId(by), Fact::RoleLost { resource, role, term });
        let write = [begins(ANN, 1, Action::Create), ends(ANN, 1, Outcome::Served)];
        let (audit, mut of_session) = (reads(BOB, 2, 0), reads(BOB, 2, 0));
        let (session, position, content) = (SessionName(1), Position(0), ContentHash(0));
        of_session[1].1 = Fact::Answered { op: OpId(2), session, position, content };
        let two = [claims(7), claims(8)];
        assert_eq!(found(&[&two, &write, &of_session]), 0);
        assert_eq!(found(&[&two, &write, &[loses(8)], &of_session]), 0);
        assert_eq!(found(&[&two, &write, &[loses(7)], &of_session]), 1);
        assert_eq!(found(&[&two, &write, &audit]), 1);
        of_session[1].1 = Fact::Answered { op: OpId(2), session, position: Position(3), content };
        assert_eq!(found(&[&two, &write, &of_session]), 1, "its server is of an ensemble");
    }

    #[test]
    fn while_two_lead_no_read_is_the_newest() {
        let leads = |by, term| {
            (
                by,
                Fact::RoleClaimed {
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
