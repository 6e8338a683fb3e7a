//! HDFS: histories after the reports of its high availability's bugs.
//!
//! Here: a row an issue: what was seen, and the property that tells.
//! Never here: what else a bug may do.
//! Modelled on: Hadoop's issues, by their "Seen" in the catalogue of historic bugs.

use super::{Report, Row, each_breaks_its_property};
use crate::engine::id::ProcessId;
use crate::engine::time::SimDuration;
use crate::history::{
    Action, ContentHash, Fact, ObjectName, OpId, Outcome, Position, ResourceName, Role,
    ServiceName, SessionName, Term,
};

const NN1: ProcessId = ProcessId(1);
const NN2: ProcessId = ProcessId(2);
const ZKFC1: ProcessId = ProcessId(3);
const CLIENT: ProcessId = ProcessId(4);
const OTHER_CLIENT: ProcessId = ProcessId(5);
const DATANODE: ProcessId = ProcessId(6);
const JOURNALNODE: ProcessId = ProcessId(7);
/// The nameservice and its log; the lock beside it.
const NS1: ResourceName = ResourceName(0);
const LOCK: ResourceName = ResourceName(1);
const WRITES: ServiceName = ServiceName(0);
const READS: ServiceName = ServiceName(1);

const ROWS: [Row; 44] = [
    ("HDFS-1972", an_acknowledged_file_has_no_copy, "audit/acked-writes-survive"),
    ("HDFS-2634", active_without_the_tail, "log/complete"),
    ("HDFS-2693", answers_after_its_role, "role/one-effect"),
    ("HDFS-2709", replays_half_a_segment_again, "state/converges"),
    ("HDFS-2742", good_copies_are_not_counted, "state/copies-counted"),
    ("HDFS-2753", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-2772", active_without_the_tail, "log/complete"),
    ("HDFS-2794", cannot_start_again, "process/restarts"),
    ("HDFS-2812", a_file_is_closed_under_its_writer, "process/patient"),
    ("HDFS-2824", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-2874", two_edits_at_one_place, "log/applied-survives"),
    ("HDFS-2949", two_actives, "role/belief"),
    ("HDFS-3725", cannot_start_again, "process/restarts"),
    ("HDFS-3726", an_edit_is_left_out, "log/complete"),
    ("HDFS-3797", two_edits_acknowledged_at_one_place, "log/committed-survives"),
    ("HDFS-3799", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-3845", active_without_the_tail, "log/complete"),
    ("HDFS-3863", active_without_the_tail, "log/complete"),
    ("HDFS-3884", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-3891", a_standby_ends_itself, "role/standby-outlives"),
    ("HDFS-3906", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-3914", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-4591", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-4816", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-6089", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-6289", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-10659", both_end_in_their_promotion, "service/returns-after-heal"),
    ("HDFS-12914", good_copies_are_not_counted, "state/copies-counted"),
    ("HDFS-13145", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-13688", a_third_party_misses_a_write, "service/linearizable"),
    ("HDFS-13977", each_active_ends_in_a_burst, "service/returns-after-heal"),
    ("HDFS-16322", a_call_is_carried_out_twice, "service/linearizable"),
    ("HDFS-16659", reads_wait_at_an_observer, "service/returns-after-heal"),
    ("HDFS-16689", nobody_can_write, "service/returns-after-heal"),
    ("HDFS-16689-reverted", two_edits_at_one_place, "log/applied-survives"),
    ("HDFS-16690", an_epoch_is_given_twice, "log/one-writer-per-term"),
    ("HDFS-17453", good_copies_are_not_counted, "state/copies-counted"),
    ("HDFS-17861", a_close_ends_the_standby, "role/standby-outlives"),
    ("HADOOP-8212", nobody_can_write, "service/returns-after-heal"),
    ("HADOOP-8217", two_actives, "role/belief"),
    ("HADOOP-8721", nobody_can_write, "service/returns-after-heal"),
    ("HADOOP-9220", the_role_goes_to_and_fro, "role/calm"),
    ("HADOOP-9459", nobody_can_write, "service/returns-after-heal"),
    ("HADOOP-10251", the_lock_holders_node_is_standby, "role/belief"),
];

#[test]
fn each_report_breaks_its_property() {
    each_breaks_its_property(&ROWS);
}

const fn acknowledged(term: u64, position: u64, content: u64) -> Fact {
    let (term, position, content) = (Term(term), Position(position), ContentHash(content));
    Fact::Acknowledged { resource: NS1, term, position, content }
}

const fn applied(term: u64, position: u64, content: u64) -> Fact {
    let (term, position, content) = (Term(term), Position(position), ContentHash(content));
    Fact::Applied { resource: NS1, term, position, content }
}

const fn claims(role: Role, term: u64) -> Fact {
    let resource = if matches!(role, Role::Controller) { LOCK } else { NS1 };
    Fact::RoleClaimed { resource, role, term: Term(term) }
}

const fn loses(role: Role, term: u64) -> Fact {
    Fact::RoleLost { resource: NS1, role, term: Term(term) }
}

/// The grace that everything has to come right after the last heal, and a little more.
fn the_grace_passes(report: &mut Report) {
    report.wait(620);
    report.tell(CLIENT, Fact::Started { intact: true });
}

/// The old active had 3 and 4 acknowledged; the new one has applied up to 2 and begins.
fn active_without_the_tail(report: &mut Report) {
    for position in 1..=4 {
        report.tell(NN1, acknowledged(1, position, position));
    }
    report.tell(NN2, applied(1, 1, 1));
    report.tell(NN2, applied(1, 2, 2));
    report.tell(NN2, claims(Role::Active, 2));
}

/// A gap within a segment that recovery took for a whole copy.
fn an_edit_is_left_out(report: &mut Report) {
    for position in 1..=3 {
        report.tell(NN1, acknowledged(1, position, position));
    }
    report.tell(NN2, applied(2, 1, 1));
    report.tell(NN2, applied(2, 3, 3));
}

/// One NameNode has in memory what its successor's log holds otherwise.
fn two_edits_at_one_place(report: &mut Report) {
    report.tell(NN1, applied(1, 3, 10));
    report.tell(NN2, applied(2, 3, 11));
}

fn two_edits_acknowledged_at_one_place(report: &mut Report) {
    report.tell(NN1, acknowledged(1, 4, 10));
    report.tell(NN2, acknowledged(2, 4, 11));
}

fn an_epoch_is_given_twice(report: &mut Report) {
    for writer in [NN1, NN2] {
        report.tell(writer, Fact::TermBegun { resource: NS1, term: Term(1) });
    }
}

/// A mutation that had passed the check of the role before the NameNode stepped down.
fn answers_after_its_role(report: &mut Report) {
    report.tell(NN1, claims(Role::Active, 1));
    report.tell(NN1, loses(Role::Active, 1));
    report.tell(NN1, acknowledged(1, 7, 7));
}

/// The reply to a deletion is lost; somebody makes the object anew, and the call is repeated.
fn a_call_is_carried_out_twice(report: &mut Report) {
    let object = ObjectName(1);
    let touches =
        |op, action| Fact::Touched { op: OpId(op), object, action, content: ContentHash(op) };
    let served = |op| Fact::Ended { service: WRITES, op: OpId(op), outcome: Outcome::Served };
    report.tell(CLIENT, touches(1, Action::Create));
    report.tell(CLIENT, served(1));
    report.tell(CLIENT, touches(2, Action::Delete));
    report.tell(OTHER_CLIENT, touches(3, Action::Create));
    report.tell(OTHER_CLIENT, served(3));
    report.tell(CLIENT, served(2));
    report.tell(OTHER_CLIENT, touches(4, Action::ReadNewest));
    let (session, position, content) = (SessionName(0), Position(0), ContentHash(0));
    report.tell(OTHER_CLIENT, Fact::Answered { op: OpId(4), session, position, content });
    report.tell(OTHER_CLIENT, served(4));
}

/// One client makes a file and says so to another, whose observer has not come as far.
fn a_third_party_misses_a_write(report: &mut Report) {
    let (object, content) = (ObjectName(1), ContentHash(1));
    let touches = |op, action| Fact::Touched { op: OpId(op), object, action, content };
    let served = |service, op| Fact::Ended { service, op: OpId(op), outcome: Outcome::Served };
    report.tell(NN1, claims(Role::Active, 1));
    report.tell(NN2, claims(Role::Standby, 0));
    report.tell(CLIENT, touches(1, Action::Create));
    report.tell(CLIENT, served(WRITES, 1));
    report.tell(OTHER_CLIENT, touches(2, Action::ReadNewest));
    let (session, position, content) = (SessionName(1), Position(0), ContentHash(0));
    report.tell(OTHER_CLIENT, Fact::Answered { op: OpId(2), session, position, content });
    report.tell(OTHER_CLIENT, served(READS, 2));
}

/// A JournalNode is back and has missed edits. The log grows; the observer applies nothing more,
/// and holds the read of who has seen more.
fn reads_wait_at_an_observer(report: &mut Report) {
    let content = ContentHash(1);
    let reads =
        |op| Fact::Invoked { service: READS, op: OpId(op), write: false, bytes: 0, content };
    report.tell(NN1, acknowledged(1, 1, 1));
    report.tell(NN2, applied(1, 1, 1));
    report.tell(CLIENT, reads(1));
    report.tell(CLIENT, Fact::Ended { service: READS, op: OpId(1), outcome: Outcome::Served });
    report.tell(JOURNALNODE, Fact::Started { intact: true });
    report.tell(ProcessId::NOBODY, Fact::Healed);
    report.tell(NN1, acknowledged(1, 2, 2));
    report.tell(CLIENT, reads(2));
    the_grace_passes(report);
}

/// Two NameNodes have each had copies removed that the other one left.
fn an_acknowledged_file_has_no_copy(report: &mut Report) {
    let (op, content) = (OpId(1), ContentHash(1));
    let invoked = Fact::Invoked { service: WRITES, op, write: true, bytes: 1, content };
    report.tell(CLIENT, invoked);
    report.tell(CLIENT, Fact::Ended { service: WRITES, op, outcome: Outcome::Served });
    report.tell(CLIENT, Fact::Audited { service: WRITES, op, present: false });
}

/// Blocks are missing after a failover, though their DataNodes are there and say so.
fn good_copies_are_not_counted(report: &mut Report) {
    report.tell(NN2, claims(Role::Active, 2));
    let (resource, holder) = (NS1, DATANODE);
    report.tell(NN2, Fact::Recounted { resource, holder, copies: 900, counted: 17 });
}

/// It has been open for longer than the hard limit, an hour then, and the new active NameNode's
/// monitor runs before the next renewal comes.
fn a_file_is_closed_under_its_writer(report: &mut Report) {
    report.tell(NN1, Fact::Listening { clock: report.clock() });
    report.wait(4_000);
    report.tell(NN2, Fact::Listening { clock: report.clock() });
    let patience = SimDuration::from_secs(3_600);
    report.tell(NN2, Fact::GaveUp { clock: report.clock(), patience });
}

/// The fault is long over, and promotion after promotion fails.
fn nobody_can_write(report: &mut Report) {
    for (op, outcome) in [(1, Outcome::Served), (2, Outcome::Failed)] {
        let (op, content) = (OpId(op), ContentHash(op));
        if outcome == Outcome::Failed {
            report.tell(ProcessId::NOBODY, Fact::Healed);
        }
        let invoked = Fact::Invoked { service: WRITES, op, write: true, bytes: 1, content };
        report.tell(CLIENT, invoked);
        report.tell(CLIENT, Fact::Ended { service: WRITES, op, outcome });
    }
    the_grace_passes(report);
}

/// JournalNodes were installed anew and are up; whoever recovers the log is refused, and ends.
fn both_end_in_their_promotion(report: &mut Report) {
    report.tell(JOURNALNODE, Fact::Started { intact: false });
    for namenode in [NN1, NN2] {
        report.tell(namenode, Fact::Died { by_itself: true });
    }
    nobody_can_write(report);
}

/// Its regression test: a directory gets an owner and is deleted, and a later edit cannot be read.
/// The standby still holds itself to be at the start of that segment, and fails at its first edit.
fn replays_half_a_segment_again(report: &mut Report) {
    let holds = |tree| {
        let (position, content) = (Position(2), ContentHash(tree));
        Fact::State { resource: NS1, position, content, stored: false }
    };
    report.tell(NN1, holds(1));
    for position in [1, 2, 3, 4, 3] {
        report.tell(NN2, applied(1, position, position));
    }
    report.tell(NN2, holds(2));
}

/// The JournalNodes are well and refuse one batch; the load is the same for the next NameNode.
fn each_active_ends_in_a_burst(report: &mut Report) {
    for (term, namenode) in [(1, NN1), (2, NN2)] {
        report.tell(namenode, claims(Role::Active, term));
        report.tell(namenode, Fact::Died { by_itself: true });
        report.tell(namenode, loses(Role::Active, term));
    }
    nobody_can_write(report);
}

/// The active has closed a file after its second recovery, and goes on; whoever reads that ends.
fn a_close_ends_the_standby(report: &mut Report) {
    report.tell(NN1, claims(Role::Active, 1));
    report.tell(NN2, claims(Role::Standby, 0));
    report.tell(NN2, applied(1, 1, 1));
    report.tell(NN2, Fact::Died { by_itself: true });
}

/// A standby returns to a log that has a gap where it left off.
fn cannot_start_again(report: &mut Report) {
    report.tell(NN1, Fact::Started { intact: true });
    report.tell(ProcessId::NOBODY, Fact::Healed);
    the_grace_passes(report);
    report.wait(60);
    report.tell(NN2, Fact::Started { intact: true });
    report.tell(NN2, Fact::Died { by_itself: true });
}

/// It looked for segments to read while two of three journals were away.
fn a_standby_ends_itself(report: &mut Report) {
    report.tell(NN2, claims(Role::Standby, 0));
    report.tell(NN2, Fact::Died { by_itself: true });
}

fn two_actives(report: &mut Report) {
    report.tell(NN1, claims(Role::Active, 1));
    report.tell(NN2, claims(Role::Active, 2));
    report.tell(ProcessId::NOBODY, Fact::Healed);
    the_grace_passes(report);
}

fn the_lock_holders_node_is_standby(report: &mut Report) {
    report.tell(ZKFC1, claims(Role::Controller, 1));
    report.tell(ZKFC1, Fact::Believed { process: NN1, role: Some(Role::Active) });
    report.tell(NN1, claims(Role::Standby, 1));
    report.tell(ProcessId::NOBODY, Fact::Healed);
    the_grace_passes(report);
}

fn the_role_goes_to_and_fro(report: &mut Report) {
    report.tell(ProcessId::NOBODY, Fact::Healed);
    the_grace_passes(report);
    for term in 1..=4 {
        report.tell(NN1, claims(Role::Active, term));
        report.tell(NN1, loses(Role::Active, term));
    }
}
