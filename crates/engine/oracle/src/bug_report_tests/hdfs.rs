//! Histories that reproduce the symptoms reported in HDFS HA issues, each with the property that
//! must detect it.

use hadr_core::engine::id::ProcessId;
use hadr_core::engine::time::SimDuration;
use hadr_core::history::{
    Action, ContentHash, HistoryEvent, ObjectName, OpId, Outcome, Position, ResourceName, Role,
    ServiceName, SessionName, Term,
};

use super::{Case, TestHistory, assert_all_detected};

const NN1: ProcessId = ProcessId(1);
const NN2: ProcessId = ProcessId(2);
const ZKFC1: ProcessId = ProcessId(3);
const CLIENT: ProcessId = ProcessId(4);
const OTHER_CLIENT: ProcessId = ProcessId(5);
const DATANODE: ProcessId = ProcessId(6);
const JOURNALNODE: ProcessId = ProcessId(7);
/// The nameservice and its edit log.
const NS1: ResourceName = ResourceName(0);
const LOCK: ResourceName = ResourceName(1);
const WRITES: ServiceName = ServiceName(0);
const READS: ServiceName = ServiceName(1);

const CASES: [Case; 45] = [
    ("HDFS-1972", acked_file_loses_all_replicas, "audit/acked-writes-survive"),
    ("HDFS-2634", active_misses_log_tail, "log/complete"),
    ("HDFS-2693", acks_after_stepping_down, "role/one-effect"),
    ("HDFS-2709", replays_partial_segment, "state/converges"),
    ("HDFS-2742", valid_replicas_uncounted, "state/copies-counted"),
    ("HDFS-2753", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-2772", active_misses_log_tail, "log/complete"),
    ("HDFS-2794", restart_fails, "process/restarts"),
    ("HDFS-2812", lease_expires_early, "process/patient"),
    ("HDFS-2824", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-2874", conflicting_edits_applied, "log/applied-survives"),
    ("HDFS-2949", two_actives, "role/belief"),
    ("HDFS-3725", restart_fails, "process/restarts"),
    ("HDFS-3726", edit_skipped, "log/complete"),
    ("HDFS-3797", conflicting_edits_acked, "log/committed-survives"),
    ("HDFS-3799", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-3845", active_misses_log_tail, "log/complete"),
    ("HDFS-3863", active_misses_log_tail, "log/complete"),
    ("HDFS-3884", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-3891", standby_exits, "role/standby-outlives"),
    ("HDFS-3906", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-3914", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-4591", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-4816", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-6089", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-6289", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-10659", both_exit_during_promotion, "service/returns-after-heal"),
    ("HDFS-12914", valid_replicas_uncounted, "state/copies-counted"),
    ("HDFS-13145", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-13688", third_party_stale_read, "service/linearizable"),
    ("HDFS-13977", actives_exit_under_burst, "service/returns-after-heal"),
    ("HDFS-16322", retry_executes_twice, "service/linearizable"),
    ("HDFS-16659", observer_blocks_reads, "service/returns-after-heal"),
    ("HDFS-16689", writes_never_recover, "service/returns-after-heal"),
    ("HDFS-16689-reverted", conflicting_edits_applied, "log/applied-survives"),
    ("HDFS-16690", duplicate_epoch, "log/one-writer-per-term"),
    ("HDFS-17453", valid_replicas_uncounted, "state/copies-counted"),
    ("HDFS-17861", close_edit_crashes_standby, "role/standby-outlives"),
    ("HADOOP-8212", writes_never_recover, "service/returns-after-heal"),
    ("HADOOP-8217", two_actives, "role/belief"),
    ("HADOOP-8721", writes_never_recover, "service/returns-after-heal"),
    ("HADOOP-9220", active_flaps, "role/calm"),
    ("PREDICTOR-LATCHED-ALARM", active_flaps, "role/calm"),
    ("HADOOP-9459", writes_never_recover, "service/returns-after-heal"),
    ("HADOOP-10251", lock_holder_stays_standby, "role/belief"),
];

#[test]
fn detects_each_hdfs_bug() {
    assert_all_detected(&CASES);
}

const fn acknowledged(term: u64, position: u64, content: u64) -> HistoryEvent {
    let (term, position, content) = (Term(term), Position(position), ContentHash(content));
    HistoryEvent::Acknowledged { resource: NS1, term, position, content }
}

const fn applied(term: u64, position: u64, content: u64) -> HistoryEvent {
    let (term, position, content) = (Term(term), Position(position), ContentHash(content));
    HistoryEvent::Applied { resource: NS1, term, position, content }
}

const fn claims(role: Role, term: u64) -> HistoryEvent {
    let resource = if matches!(role, Role::Controller) { LOCK } else { NS1 };
    HistoryEvent::RoleClaimed { resource, role, term: Term(term) }
}

const fn loses(role: Role, term: u64) -> HistoryEvent {
    HistoryEvent::RoleLost { resource: NS1, role, term: Term(term) }
}

/// Waits slightly longer than the grace period.
fn wait_past_grace(history: &mut TestHistory) {
    history.wait(620);
    history.record(CLIENT, HistoryEvent::Started { intact: true });
}

/// The old active acknowledged edits 3 and 4, but the new one takes over having applied only 1 and
/// 2.
fn active_misses_log_tail(history: &mut TestHistory) {
    for position in 1..=4 {
        history.record(NN1, acknowledged(1, position, position));
    }
    history.record(NN2, applied(1, 1, 1));
    history.record(NN2, applied(1, 2, 2));
    history.record(NN2, claims(Role::Active, 2));
}

/// Recovery treats a segment with a gap as complete.
fn edit_skipped(history: &mut TestHistory) {
    for position in 1..=3 {
        history.record(NN1, acknowledged(1, position, position));
    }
    history.record(NN2, applied(2, 1, 1));
    history.record(NN2, applied(2, 3, 3));
}

/// A NameNode has applied an edit that differs from the one in its successor's log.
fn conflicting_edits_applied(history: &mut TestHistory) {
    history.record(NN1, applied(1, 3, 10));
    history.record(NN2, applied(2, 3, 11));
}

fn conflicting_edits_acked(history: &mut TestHistory) {
    history.record(NN1, acknowledged(1, 4, 10));
    history.record(NN2, acknowledged(2, 4, 11));
}

fn duplicate_epoch(history: &mut TestHistory) {
    for writer in [NN1, NN2] {
        history.record(writer, HistoryEvent::TermBegun { resource: NS1, term: Term(1) });
    }
}

/// A mutation passed the state check before the NameNode stepped down.
fn acks_after_stepping_down(history: &mut TestHistory) {
    history.record(NN1, claims(Role::Active, 1));
    history.record(NN1, loses(Role::Active, 1));
    history.record(NN1, acknowledged(1, 7, 7));
}

/// The response to a delete is lost, another client recreates the object, and the delete is
/// retried.
fn retry_executes_twice(history: &mut TestHistory) {
    let object = ObjectName(1);
    let touches = |op, action| HistoryEvent::Touched {
        op: OpId(op),
        object,
        action,
        content: ContentHash(op),
    };
    let served =
        |op| HistoryEvent::Ended { service: WRITES, op: OpId(op), outcome: Outcome::Served };
    history.record(CLIENT, touches(1, Action::Create));
    history.record(CLIENT, served(1));
    history.record(CLIENT, touches(2, Action::Delete));
    history.record(OTHER_CLIENT, touches(3, Action::Create));
    history.record(OTHER_CLIENT, served(3));
    history.record(CLIENT, served(2));
    history.record(OTHER_CLIENT, touches(4, Action::ReadNewest));
    let (session, position, content) = (SessionName(0), Position(0), ContentHash(0));
    history
        .record(OTHER_CLIENT, HistoryEvent::Answered { op: OpId(4), session, position, content });
    history.record(OTHER_CLIENT, served(4));
}

/// A client creates a file and notifies another client, which reads from a lagging observer.
fn third_party_stale_read(history: &mut TestHistory) {
    let (object, content) = (ObjectName(1), ContentHash(1));
    let touches = |op, action| HistoryEvent::Touched { op: OpId(op), object, action, content };
    let served =
        |service, op| HistoryEvent::Ended { service, op: OpId(op), outcome: Outcome::Served };
    history.record(NN1, claims(Role::Active, 1));
    history.record(NN2, claims(Role::Standby, 0));
    history.record(CLIENT, touches(1, Action::Create));
    history.record(CLIENT, served(WRITES, 1));
    history.record(OTHER_CLIENT, touches(2, Action::ReadNewest));
    let (session, position, content) = (SessionName(1), Position(0), ContentHash(0));
    history
        .record(OTHER_CLIENT, HistoryEvent::Answered { op: OpId(2), session, position, content });
    history.record(OTHER_CLIENT, served(READS, 2));
}

/// A restarted JournalNode has missed edits. The observer stops applying the log, and blocks the
/// read of a client that has seen newer state.
fn observer_blocks_reads(history: &mut TestHistory) {
    let content = ContentHash(1);
    let reads = |op| HistoryEvent::Invoked {
        service: READS,
        op: OpId(op),
        write: false,
        bytes: 0,
        content,
    };
    history.record(NN1, acknowledged(1, 1, 1));
    history.record(NN2, applied(1, 1, 1));
    history.record(CLIENT, reads(1));
    history.record(
        CLIENT,
        HistoryEvent::Ended { service: READS, op: OpId(1), outcome: Outcome::Served },
    );
    history.record(JOURNALNODE, HistoryEvent::Started { intact: true });
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    history.record(NN1, acknowledged(1, 2, 2));
    history.record(CLIENT, reads(2));
    wait_past_grace(history);
}

/// Each of two NameNodes deletes the replicas that the other kept.
fn acked_file_loses_all_replicas(history: &mut TestHistory) {
    let (op, content) = (OpId(1), ContentHash(1));
    let invoked = HistoryEvent::Invoked { service: WRITES, op, write: true, bytes: 1, content };
    history.record(CLIENT, invoked);
    history.record(CLIENT, HistoryEvent::Ended { service: WRITES, op, outcome: Outcome::Served });
    history.record(CLIENT, HistoryEvent::Audited { service: WRITES, op, present: false });
}

/// Blocks are missing after a failover although their DataNodes are up and report them.
fn valid_replicas_uncounted(history: &mut TestHistory) {
    history.record(NN2, claims(Role::Active, 2));
    let (resource, holder) = (NS1, DATANODE);
    history.record(NN2, HistoryEvent::Recounted { resource, holder, copies: 900, counted: 17 });
}

/// The file has been open longer than the hard limit (one hour at the time), and the new active's
/// lease monitor runs before the next renewal.
fn lease_expires_early(history: &mut TestHistory) {
    history.record(NN1, HistoryEvent::Listening { clock: history.clock() });
    history.wait(4_000);
    history.record(NN2, HistoryEvent::Listening { clock: history.clock() });
    let patience = SimDuration::from_secs(3_600);
    history.record(NN2, HistoryEvent::GaveUp { clock: history.clock(), patience });
}

/// Every promotion fails, long after the fault has healed.
fn writes_never_recover(history: &mut TestHistory) {
    for (op, outcome) in [(1, Outcome::Served), (2, Outcome::Failed)] {
        let (op, content) = (OpId(op), ContentHash(op));
        if outcome == Outcome::Failed {
            history.record(ProcessId::NONE, HistoryEvent::Healed);
        }
        let invoked = HistoryEvent::Invoked { service: WRITES, op, write: true, bytes: 1, content };
        history.record(CLIENT, invoked);
        history.record(CLIENT, HistoryEvent::Ended { service: WRITES, op, outcome });
    }
    wait_past_grace(history);
}

/// Reinstalled JournalNodes reject log recovery, so each NameNode exits.
fn both_exit_during_promotion(history: &mut TestHistory) {
    history.record(JOURNALNODE, HistoryEvent::Started { intact: false });
    for namenode in [NN1, NN2] {
        history.record(namenode, HistoryEvent::Died { by_itself: true });
    }
    writes_never_recover(history);
}

/// From the regression test: a directory is given an owner and deleted, and a later edit is
/// unreadable. The standby replays the segment from its start and fails at the first edit.
fn replays_partial_segment(history: &mut TestHistory) {
    let holds = |tree| {
        let (position, content) = (Position(2), ContentHash(tree));
        HistoryEvent::State { resource: NS1, position, content, stored: false }
    };
    history.record(NN1, holds(1));
    for position in [1, 2, 3, 4, 3] {
        history.record(NN2, applied(1, position, position));
    }
    history.record(NN2, holds(2));
}

/// Healthy JournalNodes reject one batch, and the next active NameNode gets the same load.
fn actives_exit_under_burst(history: &mut TestHistory) {
    for (term, namenode) in [(1, NN1), (2, NN2)] {
        history.record(namenode, claims(Role::Active, term));
        history.record(namenode, HistoryEvent::Died { by_itself: true });
        history.record(namenode, loses(Role::Active, term));
    }
    writes_never_recover(history);
}

/// The active closes a file after its second recovery. The standby exits when it reads that edit.
fn close_edit_crashes_standby(history: &mut TestHistory) {
    history.record(NN1, claims(Role::Active, 1));
    history.record(NN2, claims(Role::Standby, 0));
    history.record(NN2, applied(1, 1, 1));
    history.record(NN2, HistoryEvent::Died { by_itself: true });
}

/// A standby returns to a log that has a gap where it left off.
fn restart_fails(history: &mut TestHistory) {
    history.record(NN1, HistoryEvent::Started { intact: true });
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    wait_past_grace(history);
    history.wait(60);
    history.record(NN2, HistoryEvent::Started { intact: true });
    history.record(NN2, HistoryEvent::Died { by_itself: true });
}

/// The standby lists segments while two of three JournalNodes are down.
fn standby_exits(history: &mut TestHistory) {
    history.record(NN2, claims(Role::Standby, 0));
    history.record(NN2, HistoryEvent::Died { by_itself: true });
}

fn two_actives(history: &mut TestHistory) {
    history.record(NN1, claims(Role::Active, 1));
    history.record(NN2, claims(Role::Active, 2));
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    wait_past_grace(history);
}

fn lock_holder_stays_standby(history: &mut TestHistory) {
    history.record(ZKFC1, claims(Role::Controller, 1));
    history.record(ZKFC1, HistoryEvent::Believed { process: NN1, role: Some(Role::Active) });
    history.record(NN1, claims(Role::Standby, 1));
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    wait_past_grace(history);
}

fn active_flaps(history: &mut TestHistory) {
    history.record(ProcessId::NONE, HistoryEvent::Healed);
    wait_past_grace(history);
    for term in 1..=4 {
        history.record(NN1, claims(Role::Active, term));
        history.record(NN1, loses(Role::Active, term));
    }
}
