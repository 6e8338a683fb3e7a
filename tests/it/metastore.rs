//! Drops or delays the database connection at each statement of a Metastore call.
//!
//! Results are compared with Hive 4.0.1, as measured by testbed/findings/stuck-session.sh.

use hadr_oracle::Gap;
use hadr_runner::record::Rto;

use crate::test_support::Case;

/// The failures seen by a client that creates tables and reads them back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClientOutcome {
    Nothing,
    OneFailure,
    OnlyFailures,
}

/// Requests and responses in one create and one read. At this rate, no pool validates its
/// connection.
const MESSAGES: u32 = 2 * 29;

/// The outcome of dropping each message in turn. Equal neighbours are merged, because one message
/// represents several statements.
fn simulated(more: &[&str]) -> Vec<ClientOutcome> {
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
            0 => ClientOutcome::Nothing,
            1 => ClientOutcome::OneFailure,
            _ => ClientOutcome::OnlyFailures,
        }
    };
    let mut all = Vec::from_iter((1..MESSAGES).step_by(2).map(seen));
    all.dedup();
    all
}

#[test]
fn lost_connection_matches_real_metastore() {
    const COMMIT: usize = 55;
    let lines = include_str!("../../crates/models/hms/data/cut-statements.tsv").lines();
    let seen = |(line, nth): (&str, usize)| match Vec::from_iter(line.split('\t'))[3..5] {
        ["ok", "ok"] => ClientOutcome::Nothing,
        // The table was created, but the script had also dropped a connection of the second pool.
        ["AlreadyExistsException", "ok"] if nth < COMMIT => ClientOutcome::Nothing,
        [_, "ok"] => ClientOutcome::OneFailure,
        _ => ClientOutcome::OnlyFailures,
    };
    let lines = lines.filter(|line| line.starts_with("create_table") || line.starts_with("get"));
    let mut real = Vec::from_iter(lines.zip(1..).map(seen));
    real.dedup();
    assert_eq!(simulated(&["config.hive.profile=hive-4.0"]), real);
}

#[test]
fn patched_metastore_has_no_stuck_sessions() {
    assert!(
        !simulated(&["config.hive.profile=hive-4.0-patched"])
            .contains(&ClientOutcome::OnlyFailures)
    );
}

#[test]
fn stuck_session_writes_are_audited() {
    for metastores in ["topology.roles.metastore=2", "topology.roles.metastore=0"] {
        let sets =
            [metastores, "config.hive.metastore.client.socket.lifetime=0", "run.horizon=90s"];
        let case = Case::load("metastore/a-session-keeps-a-dead-connection", &sets);
        let record = case.expect("a case").run(0);
        assert!(matches!(record.services[0].measure.rto, Rto::LongerThan(_)));
        assert!(!record.gaps.iter().any(|gap| matches!(gap, Gap::AuditIncomplete { .. })));
    }
}

/// The database lookup survives a broken connection, but the read after the commit does not. Real
/// clients got this error after 2.1 to 2.5 s in four of nine such failovers.
#[test]
fn fast_failover_causes_already_exists_error() {
    let faults = "fault=[{ kind = 'kill', target = 'db1', at = '0s', until = 'never' }, \
        { kind = 'admin', command = 'database-promote', arguments = ['db2'], at = '1ms' }]";
    let case = Case::load("metastore/base", &[faults, "workload.0.clients=1"]).expect("a case");
    let gets_error = |seed: &u64| {
        let measure = &case.run(*seed).services[0].measure;
        measure.failed == 1 && (2_000..3_000).contains(&measure.rto.span().as_millis())
    };
    let errors = (0..10).filter(gets_error).count();
    assert!(5 <= errors, "{errors} of 10");
}

/// The longest gap between responses to a single client, in milliseconds.
fn response_gap_ms(sets: &[&str]) -> u64 {
    let sets = [&["workload.0.clients=1"], sets].concat();
    let record = Case::load("metastore/base", &sets).expect("a case").run(0);
    record.services[0].measure.silences[0].as_millis()
}

#[test]
fn database_round_trips_match_real_metastore() {
    /// Three statements for the notification event, and one connection test per pool.
    const EXTRA_ROUND_TRIPS: u64 = 5;
    let lines = include_str!("../../crates/models/hms/data/cut-statements.tsv").lines();
    let real = lines.filter(|line| line.starts_with("create_table") || line.starts_with("get"));
    let [near, far] = [50, 100].map(|ms| {
        let fault = format!(
            "fault=[{{ kind = 'delay', target = 'db1', by = '{ms}ms', at = '0s', for = '60s' }}]"
        );
        response_gap_ms(&[&fault])
    });
    assert_eq!((far - near + 50) / 100, real.count() as u64 + EXTRA_ROUND_TRIPS);
}

/// The statements that one message represents run back to back, so one is always in flight.
#[test]
fn remote_database_power_loss_does_not_hang_calls() {
    for ms in (3_000..9_000).step_by(370) {
        let faults = format!(
            "fault=[{{ kind = 'delay', target = 'db1', by = '30ms', at = '0s', for = '10s' }}, \
            {{ kind = 'power-loss', target = 'db1', at = '{ms}ms', until = 'never' }}, \
            {{ kind = 'admin', command = 'database-promote', arguments = ['db2'], at = '10s' }}]"
        );
        assert!(response_gap_ms(&[&faults]) < 25_000, "lost after {ms} ms");
    }
}

/// The pool tries to connect 1.2 and 2.0 s after the next call.
#[test]
fn connect_during_vip_move_waits_for_syn_retry() {
    let faults = "fault=[{ kind = 'kill', target = 'db1', at = '0s', until = 'never' }, \
        { kind = 'admin', command = 'database-promote', arguments = ['db2'], at = '1900ms' }]";
    let [at_once, slowly] = [0, 500].map(|ms| {
        response_gap_ms(&[faults, &format!("config.mysql.hadr.database.address-move={ms}")])
    });
    assert!((at_once + 1_000).abs_diff(slowly) < 20, "{at_once} ms, {slowly} ms");
}
