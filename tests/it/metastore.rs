//! Metastore: a connection to the database is lost or slow at each statement of a call.
//!
//! Here: what its client sees, beside what a client of Hive 4.0.1 saw.
//! Never here: distributions (`fidelity`).
//! Modelled on: docs/findings/stuck-session.sh.

use hadr::oracle::Gap;
use hadr::runner::record::Rto;

use crate::runs::Case;

/// What a client sees who makes tables and reads them back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Seen {
    Nothing,
    OneFailure,
    OnlyFailures,
}

/// Of a create and a read, their answers too. At this pace no pool tests a connection.
const MESSAGES: u32 = 2 * 29;

/// For each message in turn; equal neighbours are one, as a message stands for several statements.
fn simulated(more: &[&str]) -> Vec<Seen> {
    let seen = |nth| {
        let fault = format!(
            "fault=[{{ kind = 'message-lost', target = 'hms1', from = 'db1', message = 'any', \
             nth = {nth}, at = '0s' }}]"
        );
        let sets = [
            &fault,
            "topology.roles={ database = 1, metastore = 1 }",
            "workload=[{ service = 'hms-ddl', clients = 1, pace = '400ms' }]",
            "run.horizon=90s",
        ];
        let case = Case::load("metastore/base", &[&sets, more].concat()).expect("a case");
        let record = case.run(0);
        assert!(record.faults[0].at.is_some(), "message {nth} never came");
        match record.services[0].measure.failed {
            0 => Seen::Nothing,
            1 => Seen::OneFailure,
            _ => Seen::OnlyFailures,
        }
    };
    let mut all = Vec::from_iter((1..MESSAGES).step_by(2).map(seen));
    all.dedup();
    all
}

#[test]
fn a_lost_connection_does_at_each_statement_what_it_did_to_a_real_metastore() {
    const COMMIT: usize = 55;
    let lines = include_str!("../data/fidelity/cut-statements.tsv").lines();
    let seen = |(line, nth): (&str, usize)| match Vec::from_iter(line.split('\t'))[3..5] {
        ["ok", "ok"] => Seen::Nothing,
        // The table was made; the script had cut a connection of the second pool too.
        ["AlreadyExistsException", "ok"] if nth < COMMIT => Seen::Nothing,
        [_, "ok"] => Seen::OneFailure,
        _ => Seen::OnlyFailures,
    };
    let lines = lines.filter(|line| line.starts_with("create_table") || line.starts_with("get"));
    let mut real = Vec::from_iter(lines.zip(1..).map(seen));
    real.dedup();
    assert_eq!(simulated(&["config.hive.profile=hive-4.0"]), real);
}

#[test]
fn no_session_of_the_mended_profile_is_stuck() {
    assert!(!simulated(&["config.hive.profile=hive-4.0-mended"]).contains(&Seen::OnlyFailures));
}

#[test]
fn what_a_stuck_session_has_written_is_audited_all_the_same() {
    for metastores in ["topology.roles.metastore=2", "topology.roles.metastore=0"] {
        let sets =
            [metastores, "config.hive.metastore.client.socket.lifetime=0", "run.horizon=90s"];
        let case = Case::load("metastore/a-session-keeps-a-dead-connection", &sets);
        let record = case.expect("a case").run(0);
        assert!(matches!(record.services[0].measure.rto, Rto::LongerThan(_)));
        assert!(!record.gaps.iter().any(|gap| matches!(gap, Gap::AuditIncomplete { .. })));
    }
}

/// The look for its database gets over a broken connection; the read behind its commit does not.
/// Real clients heard so after 2.1 to 2.5 s, in four of nine such failovers.
#[test]
fn behind_a_quick_failover_a_new_table_is_said_to_exist_already() {
    let faults = "fault=[{ kind = 'kill', target = 'db1', at = '0s', until = 'never' }, \
        { kind = 'admin', command = 'database-promote', arguments = ['db2'], at = '1ms' }]";
    let case = Case::load("metastore/base", &[faults, "workload.0.clients=1"]).expect("a case");
    let is_told_so = |seed: &u64| {
        let measure = &case.run(*seed).services[0].measure;
        measure.failed == 1 && (2_000..3_000).contains(&measure.rto.span().as_millis())
    };
    let told = (0..10).filter(is_told_so).count();
    assert!(5 <= told, "{told} of 10");
}

/// The longest silence of a lone client, in ms.
fn silence_ms(sets: &[&str]) -> u64 {
    let sets = [&["workload.0.clients=1"], sets].concat();
    let record = Case::load("metastore/base", &sets).expect("a case").run(0);
    record.services[0].measure.silences[0].as_millis()
}

#[test]
fn a_far_database_costs_a_round_trip_for_each_statement_of_a_real_metastore() {
    /// The three statements of the event, and each pool's test of its connection.
    const UNSEEN: u64 = 5;
    let lines = include_str!("../data/fidelity/cut-statements.tsv").lines();
    let real = lines.filter(|line| line.starts_with("create_table") || line.starts_with("get"));
    let [near, far] = [50, 100].map(|ms| {
        let fault = format!(
            "fault=[{{ kind = 'delay', target = 'db1', by = '{ms}ms', at = '0s', for = '60s' }}]"
        );
        silence_ms(&[&fault])
    });
    assert_eq!((far - near + 50) / 100, real.count() as u64 + UNSEEN);
}

/// Each statement that a message stands for is answered at once, so one is always under way.
#[test]
fn nobody_is_left_waiting_for_a_far_database_that_has_lost_its_power() {
    for ms in (3_000..9_000).step_by(370) {
        let faults = format!(
            "fault=[{{ kind = 'delay', target = 'db1', by = '30ms', at = '0s', for = '10s' }}, \
            {{ kind = 'power-loss', target = 'db1', at = '{ms}ms', until = 'never' }}, \
            {{ kind = 'admin', command = 'database-promote', arguments = ['db2'], at = '10s' }}]"
        );
        assert!(silence_ms(&[&faults]) < 25_000, "lost after {ms} ms");
    }
}

/// Its pool asks after 1.2 and 2.0 s, counted from its next call.
#[test]
fn who_connects_while_the_address_moves_waits_for_the_next_syn() {
    let faults = "fault=[{ kind = 'kill', target = 'db1', at = '0s', until = 'never' }, \
        { kind = 'admin', command = 'database-promote', arguments = ['db2'], at = '1900ms' }]";
    let [at_once, slowly] = [0, 500]
        .map(|ms| silence_ms(&[faults, &format!("config.mysql.hadr.database.address-move={ms}")]));
    assert!((at_once + 1_000).abs_diff(slowly) < 20, "{at_once} ms, {slowly} ms");
}
