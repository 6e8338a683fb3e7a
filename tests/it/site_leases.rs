//! Tests the leases with which an isolated site stops accepting writes.

use hadr_runner::{Record, Session, Watch};

use crate::test_support::Case;

const ACTIVE: &str = "sites/active-active";
const ISOLATION: &str = "{kind='network-partition',target='site:main',at='0s',for='6m'}";
/// Outlasts the detection of a failure.
const LONG_LEASE: [&str; 2] = [
    "config.sites.hadr.site-failover.lease=240",
    "config.mysql.rpl_semi_sync_master_timeout=250000",
];

fn case(design: &str, faults: &[&str], sets: &[&str]) -> Case {
    let faults = format!("fault=[{}]", faults.join(","));
    let common = [&faults, "run.warm_up=2m", "run.jitter=0s", "run.horizon=20m"];
    Case::load(&format!("../architectures/{design}"), &[&common, sets].concat()).expect("a design")
}

/// When an event first occurred, in seconds after the warm-up.
fn time_s(record: &Record, event: &str) -> Option<u64> {
    let found = record.moments.iter().find(|it| it.name.strip_prefix("sites/") == Some(event));
    found.map(|moment| moment.at.since_start().as_millis() / 1_000 - 120)
}

fn diverged(record: &Record) -> Vec<&str> {
    let resources = record.split_brain.iter().filter(|it| it.found.grade() == 3);
    resources.map(|it| it.resource.as_str()).collect()
}

fn lost_writes(record: &Record, service: &str) -> u64 {
    let service = record.services.iter().find(|it| it.name == service).expect("a workload");
    service.measure.loss.expect("it writes").lost_ops
}

#[test]
fn isolated_site_diverges_only_without_leases() {
    for (design, variant, resources) in [
        ("active-active", "active-active", &["data/site", "database"][..]),
        ("metro-active-active-remote-warm", "metro", &["database"]),
        ("three-city-five-cluster", "three-city-five-cluster", &["data/site", "database"]),
    ] {
        let variant = format!("unprotected/{variant}-unprotected");
        assert_eq!(diverged(&case(&variant, &[ISOLATION], &[]).run(0)), resources, "{variant}");

        let record = case(&format!("sites/{design}"), &[ISOLATION], &[]).run(0);
        assert_eq!(diverged(&record), [""; 0], "{design}");
        assert_eq!((lost_writes(&record, "hms-ddl"), &record.gaps[..]), (0, &[][..]), "{design}");
        assert!(time_s(&record, "lease-lost").is_some_and(|at| at <= 30), "{design}");
    }
}

#[test]
fn isolated_tablet_servers_stop_with_their_lease() {
    let lost = |lease_s: u64| {
        let lease = format!("config.sites.hadr.site-failover.lease={lease_s}");
        let record = case(ACTIVE, &[ISOLATION], &[&lease, "workload.7.pace=1s"]).run(0);
        lost_writes(&record, "kudu-upsert")
    };
    // One row a second, for 60 s longer, give or take a renewal interval.
    let more = lost(90) - lost(30);
    assert!((30..=70).contains(&more), "{more}");
}

#[test]
fn promotion_and_redirection_wait_for_the_old_lease() {
    let record = case(ACTIVE, &[ISOLATION], &LONG_LEASE).run(0);
    let expired = time_s(&record, "lease-lost").expect("the lease expires");
    let promotion = record.failovers.iter().find(|it| it.resource == "database").expect("one");

    assert!(time_s(&record, "lease-requested").is_some_and(|at| at < expired));
    assert!(Some(expired) < time_s(&record, "switched"));
    assert!(120 + expired < promotion.at.since_start().as_millis() / 1_000);
    assert_eq!(diverged(&record), [""; 0]);
}

#[test]
fn restarts_neither_shorten_nor_abandon_a_transfer() {
    // These hosts run the controller and a majority of the arbiters.
    let [witness, users] = ["operations1", "operations3"]
        .map(|host| format!("{{kind='power-loss',target='host:{host}',at='135s',for='1s'}}"));
    let record = case(ACTIVE, &[ISOLATION, &witness, &users], &LONG_LEASE).run(0);

    assert!(time_s(&record, "lease-requested").is_some_and(|at| at < 135));
    assert!(Some(135 + 240) < time_s(&record, "switched"), "{:?}", record.moments);
    assert_eq!((diverged(&record), &record.gaps[..]), (vec![], &[][..]));
}

#[test]
fn losing_the_witness_stops_neither_site() {
    for kind in ["power-loss", "network-partition"] {
        let fault = format!("{{kind='{kind}',target='site:witness',at='0s',for='4m'}}");
        let record = case(ACTIVE, &[&fault], &[]).run(0);
        assert_eq!(time_s(&record, "lease-lost"), None, "{kind}");
        assert!(record.services.iter().all(|it| it.measure.outages.is_empty()), "{kind}");
    }
}

#[test]
fn site_resumes_after_an_isolation_too_short_for_a_failover() {
    let record = case(ACTIVE, &[&ISOLATION.replace("6m", "45s")], &[]).run(0);
    assert!(time_s(&record, "lease-lost").is_some() && time_s(&record, "switched").is_none());
    assert!(record.violations.is_empty() && record.gaps.is_empty(), "{:?}", record.gaps);
}

#[test]
fn crashed_primary_is_replaced_without_waiting_for_its_lease() {
    let crash = "{kind='kill',target='db1',at='0s',until='never'}";
    let record = case(ACTIVE, &[crash], &LONG_LEASE).run(0);
    let promotion = record.failovers.iter().find(|it| it.resource == "database").expect("one");
    assert!(promotion.at.since_start().as_millis() < 140_000);
}

#[test]
fn queries_follow_the_failover_in_the_overview() {
    let record = case("overview/active-active", &[ISOLATION], &[]).run(0);
    let queries = record.services.iter().find(|it| it.name == "sql-query").expect("a workload");
    let switched = time_s(&record, "switched").expect("a failover");

    // Clients follow within the 90 s for which they cache the name.
    let rto_s = queries.measure.rto.span().as_millis() / 1_000;
    assert!((switched - 30..switched + 100).contains(&rto_s), "{rto_s} s, {switched} s");
}

#[test]
fn fast_forward_preserves_a_run_with_leases() {
    let case = case(ACTIVE, &[ISOLATION], &[]);
    let mut slow = case.open(0, Watch::default());
    slow.disable_fast_forward();
    assert_eq!(slow.finish().history_digest, case.run(0).history_digest);
}

#[test]
fn rejects_a_lease_of_more_than_a_day() {
    let Case { scenario, registry } =
        case(ACTIVE, &[], &["config.sites.hadr.site-failover.lease=100000"]);
    let error = Session::open(scenario, registry, 0, Watch::default()).err().expect("an error");
    assert!(error.contains("hadr.site-failover.lease: expected"), "{error}");
}
