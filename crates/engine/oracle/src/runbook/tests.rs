//! Histories of a failover or failback between two sites, with one event per second.

use hadr_core::engine::time::SimDuration;
use hadr_core::history::{ContentHash, EventName, Position, Term};

use super::steps::STEP_BEGAN;
use super::*;
use crate::Oracle;

const MAIN: ProcessId = ProcessId(0);
const REMOTE: ProcessId = ProcessId(1);
const CLIENT: ProcessId = ProcessId(2);
const CONTROLLER: ProcessId = ProcessId(3);
const FILES: ServiceName = ServiceName(0);
const TABLES: ServiceName = ServiceName(1);
const SITE: ResourceName = ResourceName(0);
const DATABASE: ResourceName = ResourceName(1);
const COPIED: EventName = EventName::named("copied");

struct History {
    oracle: Oracle,
    events: u64,
}

impl History {
    fn new() -> History {
        let names = Names { groups: [0, 1, 2, 2].into(), ..Names::default() };
        let mut oracle = Oracle::new(names);
        oracle.check_runbooks([Replication::Copies(COPIED), Replication::Log]);
        let routed = HistoryEvent::Led { resource: SITE, to: MAIN };
        History { oracle, events: 0 }.then(CONTROLLER, &[routed])
    }

    fn now(&self) -> SimTime {
        SimTime::START + SimDuration::from_secs(self.events)
    }

    /// Adds the entries of one event.
    fn then(mut self, by: ProcessId, entries: &[HistoryEvent]) -> History {
        self.events += 1;
        for decoded in entries {
            let (at, event) = (self.now(), EventId(self.events));
            self.oracle.observe(&Stamped { at, by, event, note: (*decoded).into() }, decoded);
        }
        self
    }

    fn invoke(self, service: ServiceName, op: u64) -> History {
        let (op, content) = (OpId(op), ContentHash(op));
        self.then(CLIENT, &[HistoryEvent::Invoked { service, op, write: true, bytes: 1, content }])
    }

    fn acknowledge_file(self, op: u64, holder: ProcessId) -> History {
        let ended = HistoryEvent::Ended { service: FILES, op: OpId(op), outcome: Outcome::Served };
        self.then(CLIENT, &[HistoryEvent::Reached { resource: SITE, holder, write: true }, ended])
    }

    fn file(self, op: u64, site: ProcessId) -> History {
        self.invoke(FILES, op).acknowledge_file(op, site)
    }

    fn table(self, op: u64) -> History {
        let (term, position) = (Term(1), Position(op));
        let ended = HistoryEvent::Ended { service: TABLES, op: OpId(op), outcome: Outcome::Served };
        self.invoke(TABLES, op)
            .then(MAIN, &[HistoryEvent::RoleWrote { resource: DATABASE, term, position }])
            .then(CLIENT, &[ended])
    }

    fn copy_to(self, site: ProcessId) -> History {
        self.then(site, &[HistoryEvent::Noted { name: COPIED, fields: [0; 4] }])
    }

    fn begin(self, is_failback: bool, action: Action) -> History {
        let fields = [is_failback.into(), 1, action as u64, 0];
        self.then(CONTROLLER, &[HistoryEvent::Noted { name: STEP_BEGAN, fields }])
    }

    fn end(self) -> History {
        self.then(CONTROLLER, &[HistoryEvent::Noted { name: RUNBOOK_ENDED, fields: [0; 4] }])
    }

    fn switch_to(self, to: ProcessId) -> History {
        let routed = HistoryEvent::Led { resource: SITE, to };
        self.begin(to == MAIN, Action::Redirect).then(CONTROLLER, &[routed]).end()
    }

    fn promote(self, is_failback: bool, last: u64) -> History {
        let promoted = HistoryEvent::CopyPromoted { resource: DATABASE, position: Position(last) };
        self.begin(is_failback, Action::Promote).end().then(REMOTE, &[promoted])
    }

    fn violated(self) -> Vec<&'static str> {
        let end = self.now();
        self.oracle.finish(end).0.iter().map(|violation| violation.property).collect()
    }

    fn may_lose(self, service: ServiceName, op: u64) -> bool {
        let audited = HistoryEvent::Audited { service, op: OpId(op), present: false };
        self.then(CLIENT, &[audited]).violated().is_empty()
    }
}

#[test]
fn failover_may_lose_only_files_after_the_last_copy() {
    let history = || {
        let before = History::new().file(1, MAIN).copy_to(REMOTE).file(2, MAIN).copy_to(MAIN);
        before.invoke(FILES, 3).switch_to(REMOTE).acknowledge_file(3, REMOTE).file(4, REMOTE)
    };
    assert_eq!([1, 2, 3, 4].map(|op| history().may_lose(FILES, op)), [false, true, false, false]);
}

#[test]
fn copy_during_an_interrupted_redirection_does_not_count() {
    let interrupted = History::new().file(1, MAIN).begin(false, Action::Redirect).copy_to(REMOTE);
    assert!(interrupted.switch_to(REMOTE).may_lose(FILES, 1));
}

#[test]
fn failback_may_lose_nothing() {
    assert!(!History::new().switch_to(REMOTE).file(1, REMOTE).switch_to(MAIN).may_lose(FILES, 1));
    assert!(!History::new().table(1).table(2).promote(true, 1).may_lose(TABLES, 2));
}

#[test]
fn loss_is_blamed_only_on_the_switches_that_followed_the_write() {
    let claim = |history: History| {
        let audited = HistoryEvent::Audited { service: FILES, op: OpId(1), present: false };
        let history = history.then(CLIENT, &[audited]);
        let end = history.now();
        history.oracle.finish(end).0[0].claim.clone()
    };
    let away = || History::new().switch_to(REMOTE);
    let restarting = away().switch_to(MAIN).begin(true, Action::RestartClients).file(1, MAIN).end();
    assert!(claim(restarting.copy_to(REMOTE).switch_to(REMOTE)).ends_with("RPO of a failover)"));
    let returned = || away().file(1, REMOTE).switch_to(MAIN);
    assert!(claim(returned()).ends_with("after a failback)"));
    assert!(claim(returned().copy_to(REMOTE).switch_to(REMOTE)).ends_with("another failover)"));
}

#[test]
fn failover_may_lose_only_commits_that_the_replica_lacks() {
    let history = || History::new().table(1).table(2).promote(false, 1).switch_to(REMOTE).table(3);
    assert_eq!([1, 2, 3].map(|op| history().may_lose(TABLES, op)), [false, true, false]);
}

#[test]
fn server_without_a_source_lacks_every_commit() {
    let claim = HistoryEvent::RoleClaimed { resource: DATABASE, role: Role::Active, term: Term(2) };
    let history = |by| History::new().table(1).begin(false, Action::Promote).then(by, &[claim]);
    assert_eq!([MAIN, REMOTE].map(|by| history(by).may_lose(TABLES, 1)), [false, true]);
}

#[test]
fn late_promotion_of_a_failback_does_not_count_as_the_failover() {
    let promoted = [HistoryEvent::CopyPromoted { resource: DATABASE, position: Position(0) }];
    let late = History::new().begin(false, Action::Promote).then(MAIN, &promoted).table(1).end();
    assert!(late.then(REMOTE, &promoted).may_lose(TABLES, 1));
}

#[test]
fn only_the_id_of_a_lost_commit_may_be_issued_again() {
    let issued = |number| [HistoryEvent::Issued { resource: DATABASE, among: 0, number }];
    let reissue = |number| {
        let before = History::new().table(1).then(CLIENT, &issued(1));
        let after = before.table(2).then(CLIENT, &issued(2)).promote(false, 1);
        after.then(CLIENT, &issued(number)).violated()
    };
    assert_eq!([1, 2].map(reissue), [vec!["log/ids-unique"], vec![]]);
}

#[test]
fn catches_divergence_and_ignores_a_late_acknowledgement() {
    assert_eq!(History::new().switch_to(REMOTE).file(1, MAIN).violated(), [DIVERGENCE.name]);
    let late = History::new().invoke(FILES, 1).switch_to(REMOTE).acknowledge_file(1, MAIN);
    assert_eq!(late.switch_to(MAIN).file(2, MAIN).violated(), [""; 0]);
}

#[test]
fn run_waits_for_the_runbook() {
    let history = History::new().begin(true, Action::CatchUp);
    assert!(history.oracle.has_pending_checks(history.now()));
    assert_eq!(history.oracle.clone().finish(history.now()).1.len(), 1);
    let history = history.end();
    assert!(!history.oracle.has_pending_checks(history.now()));
}
