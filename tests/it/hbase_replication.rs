//! HBase replication between sites, and the clients that follow a site failover.

use std::sync::Arc;

use hadr_core::engine::SimDuration;
use hadr_core::history::EventName;
use hadr_runner::{Record, Watch};

use crate::test_support::Case;

const SECS_20: SimDuration = SimDuration::from_secs(20);

fn load(case: &str, sets: &[&str]) -> Case {
    Case::load(&format!("hbase/{case}"), sets).expect("a case")
}

fn run(case: &str, sets: &[&str]) -> Record {
    load(case, sets).open(0, Watch { story: true, ..Watch::default() }).finish()
}

fn fields(record: &Record, event: &str) -> Vec<[u64; 4]> {
    record.events_named(EventName::named(event)).map(|event| event.fields).collect()
}

/// The RPO of `hbase-write`, all of whose writes must have been read back.
fn rpo(record: &Record) -> SimDuration {
    let service = record.services.iter().find(|service| service.name == "hbase-write").unwrap();
    let loss = service.measure.loss.as_ref().unwrap();
    assert_eq!(loss.unaudited, 0);
    loss.rpo.unwrap_or_default()
}

fn conflicts(record: &Record) -> u64 {
    record.split_brain.iter().map(|resource| resource.found.conflicting_writes).sum()
}

#[test]
fn wal_is_read_after_its_lease_recovery_times_out() {
    let record = run("stretched-site-lost", &[]);
    assert!(!fields(&record, "hbase/lease-recovery-abandoned").is_empty());
    assert_eq!(rpo(&record), SimDuration::ZERO);
}

#[test]
fn peer_receives_its_backlog_from_archived_wals() {
    let record = run("peer-down", &[]);
    let cleanings = fields(&record, "hbase/archive-cleaned");
    assert!(cleanings.iter().any(|[_, kept, ..]| 10 < *kept));
    assert!(cleanings.iter().any(|[deleted, ..]| 10 < *deleted));
    assert!(rpo(&record) < SECS_20);
}

#[test]
fn sink_without_its_regions_acknowledges_no_edit() {
    // Without a Master, the regions of rs4 stay offline, while the other servers accept batches.
    let faults = r#"fault=[
        { kind = "power-loss", target = "hmaster3", at = "0s", for = "3m" },
        { kind = "power-loss", target = "hmaster4", at = "0s", for = "3m" },
        { kind = "power-loss", target = "rs4", at = "1s", for = "3m" },
        { kind = "power-loss", target = "site:main", at = "12m", until = "never" },
    ]"#;
    let record = run("site-lost", &[faults]);
    assert!(!fields(&record, "hbase/replication-stalled").is_empty());
    assert!(rpo(&record) < SECS_20);
}

#[test]
fn backlog_of_a_dead_regionserver_reaches_the_peer() {
    let record = run("queue-claimed", &[]);
    assert!(!fields(&record, "hbase/queue-finished").is_empty());
    assert!(rpo(&record) < SECS_20);
}

#[test]
fn edits_do_not_return_to_their_cluster() {
    // With the reverse peer enabled, a loop would multiply the events.
    let one_way = run("site-lost", &[]);
    let both_ways = run("site-lost", &["override.hbasepeer2.hadr.hbase-replication.enabled=true"]);
    assert!(both_ways.events < one_way.events * 5 / 4);
    assert_eq!(conflicts(&both_ways), 0);
}

#[test]
fn only_writers_at_both_sites_conflict() {
    let record = run("both-sites-write", &[]);
    let rows = record.split_brain.iter().find(|one| one.resource == "hbase-rows").unwrap();
    assert_eq!(rows.found.grade(), 3);
    assert!(rows.services.iter().any(|service| service == "hbase-shared"));

    assert_eq!(conflicts(&run("both-sites-write", &["workload.1.group=main"])), 0);
}

#[test]
fn failback_waits_for_the_reverse_peer() {
    // In batches of one edit, the backlog takes longer than the rest of the runbook.
    let record = run("failback", &["config.hbase.replication.source.nb.capacity=1"]);
    let caught_up = record.events_named(EventName::named("hbase/replication-caught-up")).next();
    let backlog = record.events_named(EventName::named("hbase/backlog-shipped")).last();
    assert!(backlog.unwrap().at < caught_up.unwrap().at);
    assert_eq!(rpo(&record), SimDuration::ZERO);
}

#[test]
fn failover_works_with_kerberos() {
    let sets = [
        "topology.roles.kdc={ count = 1, on = 'site:users' }",
        "config.core.hadoop.security.authentication=kerberos",
    ];
    assert!(rpo(&run("site-lost", &sets)) < SECS_20);
}

#[test]
fn unknown_source_is_refused() {
    let (status, text) = crate::cli::Folder::new().run(
        "run builtin/cases/hbase/site-lost.toml \
         --set config.hbase.hadr.hbase-replication.source=elsewhere",
    );
    assert_eq!(status, 2);
    assert!(text.contains("hadr.hbase-replication.source"), "{text}");
}

#[test]
fn sparse_mode_agrees_with_exact_mode() {
    for case in ["peer-disabled", "queue-claimed", "regionserver-cut-off"] {
        let exact = load(case, &["workload.0.rate=12/m"]);
        let mut sparse = exact.clone();
        Arc::make_mut(&mut sparse.scenario).make_sparse();
        let [exact, sparse] = [exact.run(0), sparse.run(0)];
        assert!(sparse.events < exact.events, "{case}");

        let exits =
            |record: &Record| Vec::from_iter(record.exits.iter().map(|it| it.reason.clone()));
        assert_eq!(exits(&exact), exits(&sparse), "{case}");
        let rpo_ms = [&exact, &sparse].map(|record| rpo(record).as_millis());
        assert!(rpo_ms[0].abs_diff(rpo_ms[1]) <= 10_000, "{case}: {rpo_ms:?}");
        for (exact, sparse) in exact.services.iter().zip(&sparse.services) {
            let rto_ms = [exact, sparse].map(|service| service.measure.rto.span().as_millis());
            assert!(rto_ms[0].abs_diff(rto_ms[1]) <= 2_000 + rto_ms[0] / 20, "{case}: {rto_ms:?}");
        }
    }
}
