//! Tests each elector state transition as a transcript of inputs and effects, in the style of
//! etcd/raft.

use hadr_core::protocol::with_injected_bugs;

use super::*;
use crate::bugs::BUGS;
use crate::invariants;

const RETRIES: u32 = 3;

fn me() -> Contents {
    Contents(1)
}

fn other() -> Contents {
    Contents(2)
}

fn breadcrumb(data: Contents) -> Result<Breadcrumb, Code> {
    Ok(Breadcrumb { data, version: 7 })
}

/// Feeds inputs and returns the effects of the last.
fn feed(elector: &mut Election, inputs: impl IntoIterator<Item = Input>) -> Vec<Effect> {
    let mut effects = Vec::new();
    for input in inputs {
        let mut out = Outbox::default();
        elector.step(input, &mut out);
        assert!(out.broken.is_empty());
        effects = out.effects;
    }
    effects
}

fn started() -> Election {
    started_with("")
}

/// A started elector with the named bug injected.
fn started_with(bug: &str) -> Election {
    let rules = with_injected_bugs(Rules::CORRECT, &BUGS, |name| name == bug);
    let mut elector = Election::new(RETRIES, rules);
    assert_eq!(feed(&mut elector, [Input::Start]), [Effect::Connect]);
    let effects = feed(&mut elector, [Input::Connected(true)]);
    assert_eq!(effects, [Effect::Started(true), Effect::Returned]);
    feed(&mut elector, [Input::Session(SessionEvent::SyncConnected)]);
    elector
}

fn joined() -> Election {
    let mut elector = started();
    let effects = feed(&mut elector, [Input::Join(me())]);
    assert_eq!(effects, [Effect::CreateLock(me()), Effect::Returned]);
    elector
}

fn active() -> Election {
    active_with("")
}

fn active_with(bug: &str) -> Election {
    let mut elector = started_with(bug);
    feed(
        &mut elector,
        [
            Input::Join(me()),
            Input::LockCreated(Ok(())),
            Input::Read(Err(Code::NoNode)),
            Input::Written(Ok(())),
            Input::BecameActive(true),
            Input::LockChecked(Ok(LockNode::Mine)),
        ],
    );
    assert_eq!(elector.state(), State::Active);
    elector
}

fn standby() -> Election {
    let mut elector = joined();
    let effects = feed(&mut elector, [Input::LockCreated(Err(Code::NodeExists))]);
    assert_eq!(effects, [Effect::BecomeStandby]);
    let effects = feed(&mut elector, [Input::BecameStandby]);
    assert_eq!(effects, [Effect::WatchLock, Effect::Returned]);
    feed(&mut elector, [Input::LockChecked(Ok(LockNode::Others))]);
    elector
}

#[test]
fn initial_connect_is_not_retried() {
    let mut elector = Election::new(RETRIES, Rules::CORRECT);
    feed(&mut elector, [Input::Start]);
    assert_eq!(feed(&mut elector, [Input::Connected(false)]), [Effect::Close]);
    assert_eq!(feed(&mut elector, [Input::Closed]), [Effect::Started(false), Effect::Returned]);
}

#[test]
fn the_winner_reads_fences_writes_and_then_promotes() {
    let mut elector = joined();
    assert_eq!(feed(&mut elector, [Input::LockCreated(Ok(()))]), [Effect::ReadBreadcrumb]);
    let effects = feed(&mut elector, [Input::Read(breadcrumb(other()))]);
    assert_eq!(effects, [Effect::FenceOldActive(other())]);
    let effects = feed(&mut elector, [Input::Fenced(true)]);
    assert_eq!(effects, [Effect::SetBreadcrumb { data: me(), version: 7 }]);
    assert_eq!(feed(&mut elector, [Input::Written(Ok(()))]), [Effect::BecomeActive]);
    let effects = feed(&mut elector, [Input::BecameActive(true)]);
    assert_eq!(effects, [Effect::WatchLock, Effect::Returned]);
    assert_eq!(elector.state(), State::Active);
}

#[test]
fn skips_fencing_for_missing_or_own_breadcrumb() {
    let mut elector = joined();
    feed(&mut elector, [Input::LockCreated(Ok(()))]);
    let effects = feed(&mut elector, [Input::Read(Err(Code::NoNode))]);
    assert_eq!(effects, [Effect::CreateBreadcrumb(me())]);

    let mut elector = joined();
    feed(&mut elector, [Input::LockCreated(Ok(()))]);
    let effects = feed(&mut elector, [Input::Read(breadcrumb(me()))]);
    assert_eq!(effects, [Effect::SetBreadcrumb { data: me(), version: 7 }]);
}

#[test]
fn failed_winner_rejoins_after_one_second() {
    let won = [Input::LockCreated(Ok(())), Input::Read(breadcrumb(other()))];
    let failures: [&[Input]; 3] = [
        &[Input::Fenced(false)],
        &[Input::Fenced(true), Input::Written(Err(Code::BadVersion))],
        &[Input::Fenced(true), Input::Written(Ok(())), Input::BecameActive(false)],
    ];
    for failure in failures {
        let mut elector = joined();
        feed(&mut elector, won);
        assert_eq!(feed(&mut elector, failure.to_vec()), [Effect::Close]);
        let slept = Effect::Sleep(SimDuration::from_secs(1));
        assert_eq!(feed(&mut elector, [Input::Closed]), [slept]);
        assert_eq!(feed(&mut elector, [Input::Slept]), [Effect::Connect]);
        let effects = feed(&mut elector, [Input::Connected(true)]);
        assert_eq!(effects, [Effect::CreateLock(me()), Effect::Returned]);
    }
}

#[test]
fn a_standby_that_failed_to_win_is_not_demoted_again() {
    let mut elector = standby();
    feed(
        &mut elector,
        [
            Input::Node(NodeEvent::Deleted),
            Input::LockCreated(Ok(())),
            Input::Read(breadcrumb(other())),
            Input::Fenced(false),
            Input::Closed,
            Input::Slept,
            Input::Connected(true),
        ],
    );
    let effects = feed(&mut elector, [Input::LockCreated(Err(Code::NodeExists))]);
    assert_eq!(effects, [Effect::WatchLock, Effect::Returned]);
    assert_eq!(elector.state(), State::Standby);
}

#[test]
fn lock_create_is_fatal_after_three_retries() {
    let mut elector = joined();
    for _repeat in 0..RETRIES {
        let effects = feed(&mut elector, [Input::LockCreated(Err(Code::ConnectionLoss))]);
        assert_eq!(effects, [Effect::CreateLock(me()), Effect::Returned]);
    }
    let effects = feed(&mut elector, [Input::LockCreated(Err(Code::OperationTimeout))]);
    assert_eq!(effects, [Effect::Close]);
    let effects = feed(&mut elector, [Input::Closed]);
    assert_eq!(effects, [Effect::Fatal("could not create the lock znode"), Effect::Returned]);
}

#[test]
fn retried_create_checks_lock_owner() {
    let mut elector = joined();
    feed(&mut elector, [Input::LockCreated(Err(Code::ConnectionLoss))]);
    let effects = feed(&mut elector, [Input::LockCreated(Err(Code::NodeExists))]);
    assert_eq!(effects, [Effect::WatchLock, Effect::Returned]);
    let effects = feed(&mut elector, [Input::LockChecked(Ok(LockNode::Mine))]);
    assert_eq!(effects, [Effect::ReadBreadcrumb]);
}

#[test]
fn lock_check_is_fatal_after_three_retries() {
    let mut elector = standby();
    feed(&mut elector, [Input::Node(NodeEvent::Changed)]);
    for _repeat in 0..RETRIES {
        let effects = feed(&mut elector, [Input::LockChecked(Err(Code::ConnectionLoss))]);
        assert_eq!(effects, [Effect::WatchLock, Effect::Returned]);
    }
    let effects = feed(&mut elector, [Input::LockChecked(Err(Code::ConnectionLoss))]);
    assert_eq!(effects, [Effect::Close]);
}

#[test]
fn an_expired_operation_is_left_to_the_watcher() {
    let mut elector = joined();
    let effects = feed(&mut elector, [Input::LockCreated(Err(Code::SessionExpired))]);
    assert_eq!(effects, [Effect::Returned]);
    let effects = feed(&mut elector, [Input::Session(SessionEvent::Expired)]);
    assert_eq!(effects, [Effect::EnterNeutral, Effect::Close]);
    assert_eq!(feed(&mut elector, [Input::Closed]), [Effect::Connect]); // without a sleep
}

#[test]
fn an_expiry_before_the_first_join_does_not_join() {
    let mut elector = started();
    feed(&mut elector, [Input::Session(SessionEvent::Expired)]);
    assert_eq!(feed(&mut elector, [Input::Closed]), [Effect::Returned]);
    assert_eq!(feed(&mut elector, [Input::Join(me())]), [Effect::Connect]);
}

#[test]
fn reconnected_active_rewrites_breadcrumb_and_promotes() {
    let mut elector = active();
    let effects = feed(&mut elector, [Input::Session(SessionEvent::Disconnected)]);
    assert_eq!(effects, [Effect::EnterNeutral, Effect::Returned]);
    let effects = feed(&mut elector, [Input::Session(SessionEvent::SyncConnected)]);
    assert_eq!(effects, [Effect::WatchLock, Effect::Returned]);
    let effects = feed(&mut elector, [Input::LockChecked(Ok(LockNode::Mine))]);
    assert_eq!(effects, [Effect::ReadBreadcrumb]);
    let effects = feed(&mut elector, [Input::Read(breadcrumb(me()))]);
    assert_eq!(effects, [Effect::SetBreadcrumb { data: me(), version: 7 }]);
    assert_eq!(feed(&mut elector, [Input::Written(Ok(()))]), [Effect::BecomeActive]);
    assert_eq!(feed(&mut elector, [Input::BecameActive(true)]), [Effect::Returned]);
}

#[test]
fn closes_session_after_three_failed_breadcrumb_writes() {
    let mut elector = active();
    feed(
        &mut elector,
        [
            Input::Session(SessionEvent::Disconnected),
            Input::Session(SessionEvent::SyncConnected),
            Input::LockChecked(Ok(LockNode::Mine)),
            Input::Read(breadcrumb(me())),
        ],
    );
    for _try in 1..RETRIES {
        let effects = feed(&mut elector, [Input::Written(Err(Code::ConnectionLoss))]);
        assert_eq!(effects, [Effect::SetBreadcrumb { data: me(), version: 7 }]);
    }
    let effects = feed(&mut elector, [Input::Written(Err(Code::ConnectionLoss))]);
    assert_eq!(effects, [Effect::Close]);
}

#[test]
fn a_deposed_elector_that_reconnects_becomes_standby() {
    let mut elector = active();
    feed(
        &mut elector,
        [Input::Session(SessionEvent::Disconnected), Input::Session(SessionEvent::SyncConnected)],
    );
    let effects = feed(&mut elector, [Input::LockChecked(Ok(LockNode::Others))]);
    assert_eq!(effects, [Effect::BecomeStandby]);
}

#[test]
fn three_failed_reconnects_are_fatal() {
    let mut elector = standby();
    feed(&mut elector, [Input::Quit { need_fence: true }, Input::Closed]);
    assert_eq!(feed(&mut elector, [Input::Join(me())]), [Effect::Connect]);
    for attempt in 1..=RETRIES {
        assert_eq!(feed(&mut elector, [Input::Connected(false)]), [Effect::Close]);
        let slept = Effect::Sleep(SimDuration::from_secs(5));
        assert_eq!(feed(&mut elector, [Input::Closed]), [slept]);
        let effects = feed(&mut elector, [Input::Slept]);
        if attempt < RETRIES {
            assert_eq!(effects, [Effect::Connect]);
        } else {
            assert_eq!(effects, [Effect::Fatal("no connection to ZooKeeper"), Effect::Returned]);
        }
    }
}

#[test]
fn join_without_client_or_retries_is_fatal() {
    let mut elector = Election::new(0, Rules::CORRECT);
    let effects = feed(&mut elector, [Input::Join(me())]);
    assert_eq!(effects, [Effect::Fatal("no connection to ZooKeeper"), Effect::Returned]);
}

#[test]
fn quit_with_fencing_keeps_breadcrumb() {
    let mut elector = active();
    assert_eq!(feed(&mut elector, [Input::Quit { need_fence: true }]), [Effect::Close]);
    assert_eq!(feed(&mut elector, [Input::Closed]), [Effect::Returned]);
    assert_eq!(elector.state(), State::Init);
}

#[test]
fn clean_quit_deletes_only_own_breadcrumb() {
    let mut elector = active();
    let effects = feed(&mut elector, [Input::Quit { need_fence: false }]);
    assert_eq!(effects, [Effect::ReadBreadcrumb]);
    let effects = feed(&mut elector, [Input::Read(breadcrumb(me()))]);
    assert_eq!(effects, [Effect::DeleteBreadcrumb { version: 7 }]);
    assert_eq!(feed(&mut elector, [Input::Written(Ok(()))]), [Effect::Close]);

    let mut elector = active();
    feed(&mut elector, [Input::Quit { need_fence: false }]);
    assert_eq!(feed(&mut elector, [Input::Read(breadcrumb(other()))]), [Effect::Close]);

    let mut elector = standby();
    assert_eq!(feed(&mut elector, [Input::Quit { need_fence: false }]), [Effect::Close]);
}

#[test]
fn deleted_lock_triggers_create_and_neutral_mode() {
    let mut elector = standby();
    let effects = feed(&mut elector, [Input::Node(NodeEvent::Deleted)]);
    assert_eq!(effects, [Effect::CreateLock(me()), Effect::Returned]);
    let mut elector = active();
    let effects = feed(&mut elector, [Input::Node(NodeEvent::Deleted)]);
    assert_eq!(effects, [Effect::EnterNeutral, Effect::CreateLock(me()), Effect::Returned]);
}

#[test]
fn absent_lock_triggers_create() {
    let mut elector = standby();
    feed(&mut elector, [Input::Node(NodeEvent::Changed)]);
    let effects = feed(&mut elector, [Input::LockChecked(Ok(LockNode::Absent))]);
    assert_eq!(effects, [Effect::EnterNeutral, Effect::CreateLock(me()), Effect::Returned]);
}

#[test]
fn get_active_tries_three_times() {
    let mut elector = standby();
    assert_eq!(feed(&mut elector, [Input::GetActive]), [Effect::ReadLock]);
    let effects = feed(&mut elector, [Input::Read(breadcrumb(other()))]);
    assert_eq!(effects, [Effect::ActiveIs(Ok(Some(other()))), Effect::Returned]);

    feed(&mut elector, [Input::GetActive]);
    let lost = || Input::Read(Err(Code::ConnectionLoss));
    assert_eq!(feed(&mut elector, [lost(), lost()]), [Effect::ReadLock]);
    let effects = feed(&mut elector, [lost()]);
    assert_eq!(effects, [Effect::ActiveIs(Err(Code::ConnectionLoss)), Effect::Returned]);
}

#[test]
fn an_unexpected_session_state_is_fatal() {
    let mut elector = standby();
    let event = Input::Session(SessionEvent::Unexpected);
    assert_eq!(feed(&mut elector, [event]), [Effect::Close]);
    let effects = feed(&mut elector, [Input::Closed]);
    assert_eq!(effects, [Effect::Fatal("unexpected ZooKeeper session state"), Effect::Returned]);
}

/// HADOOP-9220: after a graceful failover, `joinElection` is called on the winner again.
#[test]
fn repeated_join_keeps_active() {
    let mut elector = active();
    assert_eq!(feed(&mut elector, [Input::Join(me())]), [Effect::Returned]);
    let mut elector = active_with("HADOOP-9220");
    let effects = feed(&mut elector, [Input::Join(me())]);
    assert_eq!(effects, [Effect::CreateLock(me()), Effect::Returned]);
    let effects = feed(&mut elector, [Input::LockCreated(Err(Code::NodeExists))]);
    assert_eq!(effects, [Effect::BecomeStandby], "its own lock");
}

/// HADOOP-9459: the session expires while the NameNode is still starting.
#[test]
fn never_healthy_node_creates_no_empty_lock() {
    let expired = [Input::Session(SessionEvent::Expired), Input::Closed];
    assert_eq!(feed(&mut started(), expired), [Effect::Returned]);
    let mut elector = started_with("HADOOP-9459");
    assert_eq!(feed(&mut elector, expired), [Effect::Connect]);
    let effects = feed(&mut elector, [Input::Connected(true)]);
    assert_eq!(effects, [Effect::CreateLock(Contents::NULL), Effect::Returned]);
    let effects = feed(&mut elector, [Input::LockCreated(Ok(())), Input::Read(Err(Code::NoNode))]);
    assert_eq!(effects, [Effect::CreateBreadcrumb(Contents::NULL)]);
    // The next winner then tries to fence a null address.
    let mut next = joined();
    let effects =
        feed(&mut next, [Input::LockCreated(Ok(())), Input::Read(breadcrumb(Contents::NULL))]);
    assert_eq!(effects, [Effect::FenceOldActive(Contents::NULL)]);
}

/// HADOOP-8212: a request of the old session fails after the new one has begun.
#[test]
fn session_expired_result_is_not_fatal() {
    let late = [Input::LockChecked(Err(Code::SessionExpired))];
    assert_eq!(feed(&mut active(), late), [Effect::Returned]);
    let mut elector = active_with("HADOOP-8212");
    let mut out = Outbox::default();
    late.into_iter().for_each(|input| elector.step(input, &mut out));
    assert_eq!(out.effects, [Effect::Close]);
    assert_eq!(out.broken, [invariants::ELECTOR_OUTLIVES_ITS_SESSION]);
    let effects = feed(&mut elector, [Input::Closed]);
    assert_eq!(
        effects,
        [Effect::Fatal("could not check whether the lock znode exists"), Effect::Returned]
    );
}

/// The lock is deleted during a disconnection. Both the watch and the check after reconnecting
/// report it (docs/upstream-bugs/README.md).
#[test]
fn duplicate_lock_create_demotes_winner() {
    let gone = [
        Input::Session(SessionEvent::Disconnected),
        Input::Session(SessionEvent::SyncConnected),
        Input::Node(NodeEvent::Deleted),
        Input::LockChecked(Ok(LockNode::Absent)),
    ];
    let mut elector = standby();
    assert_eq!(feed(&mut elector, gone), [Effect::CreateLock(me()), Effect::Returned]);
    let won = [
        Input::LockCreated(Ok(())),
        Input::Read(Err(Code::NoNode)),
        Input::Written(Ok(())),
        Input::BecameActive(true),
    ];
    feed(&mut elector, won);
    let effects = feed(&mut elector, [Input::LockCreated(Err(Code::NodeExists))]);
    assert_eq!(effects, [Effect::BecomeStandby]);

    let mut elector = standby();
    elector.rules = Rules::CORRECT.patched();
    assert_eq!(feed(&mut elector, gone), [Effect::Returned]);
}
