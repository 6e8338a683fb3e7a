//! YARN, HiveServer2 and Kerberos in a site failover, and in sparse mode.

use std::sync::Arc;

use hadr_core::engine::time::{SimDuration, SimTime};
use hadr_measure::evidence::JobTotals;
use hadr_runner::Record;
use serde_json::Value;

use crate::cli::Folder;
use crate::test_support::Case;

const NO_RESTART: &str = "runbook.failover=[{action='redirect'}]";

fn case(name: &str, sets: &[&str]) -> Case {
    Case::load(name, sets).expect("a committed scenario")
}

/// The same seed in exact and in sparse mode.
fn in_both_modes(name: &str, sets: &[&str]) -> [Record; 2] {
    let mut case = case(name, sets);
    let exact = case.run(0);
    Arc::make_mut(&mut case.scenario).make_sparse();
    [exact, case.run(0)]
}

fn jobs(record: &Record) -> JobTotals {
    record.evidence.jobs.expect("the workload has jobs")
}

fn rto(record: &Record, service: &str) -> SimDuration {
    let rto = record.services.iter().find(|one| one.name == service).expect(service).measure.rto;
    assert!(!rto.censored(), "{service} did not recover");
    rto.span()
}

fn first(record: &Record, event: &str) -> SimTime {
    record.moments.iter().find(|moment| moment.name == event).expect(event).at
}

fn writes_at_old_site(record: &Record) -> u64 {
    let site = record.split_brain.iter().find(|one| one.resource == "data/site");
    site.expect("clients use names").found.conflicting_writes
}

#[test]
fn resubmitted_jobs_are_not_lost() {
    let totals = |name| jobs(&case(name, &[]).run(0));
    let moved = totals("yarn/sites/jobs-resubmitted");
    let abandoned = totals("yarn/sites/jobs-abandoned");
    assert_eq!((moved.resubmitted, moved.lost, moved.run_twice), (2, 0, 0));
    assert_eq!((abandoned.resubmitted, abandoned.lost), (0, 2));
    assert_eq!(moved.redone_time, abandoned.redone_time);
    assert!(!moved.redone_time.is_zero());
}

#[test]
fn job_is_lost_with_a_client_inside_the_site() {
    let client =
        |site| format!("{{service='yarn-job',clients=1,pace='1s',on='{site}',group='data'}}");
    let load = format!("workload=[{},{}]", client("site:users"), client("site:main"));
    let totals = jobs(&case("yarn/sites/jobs-resubmitted", &[&load]).run(0));
    assert_eq!((totals.resubmitted, totals.lost), (1, 1));
}

#[test]
fn running_yarn_client_leaves_a_dead_site() {
    let record = case("yarn/sites/jobs-resubmitted", &[NO_RESTART]).run(0);
    assert!(rto(&record, "yarn-submit") < SimDuration::from_secs(480));
    assert_eq!((jobs(&record).resubmitted, jobs(&record).lost), (2, 0));
}

#[test]
fn running_yarn_client_leaves_a_live_site_only_if_fenced_or_restarted() {
    let after = |steps: &str| {
        // New clients resolve the names at once, so the two sites both accept applications.
        let load = "workload=[{service='yarn-submit',clients=1,pace='20s',on='site:users',\
                    group='data'},{service='yarn-submit',clients=1,pace='20s',on='site:users',\
                    group='data',fresh=true}]";
        let sets: [&str; 3] = [load, &format!("runbook.failback=[{steps}]"), "run.stability=8m"];
        let ttl = ["config.sites.hadr.site-failover.name-ttl=1"];
        let record = case("yarn/sites/failback", &[&sets[..], &ttl].concat()).run(0);
        assert!(record.events < 60_000, "a client keeps asking two sites: {}", record.events);
        writes_at_old_site(&record)
    };
    assert!(10 < after("{action='redirect'}"));
    assert_eq!(after("{action='stop-writers'},{action='redirect'}"), 0);
    assert_eq!(after("{action='redirect'},{action='restart-clients'}"), 0);
}

#[test]
fn restart_ends_sessions_that_wait_for_a_lost_site() {
    let record = case("hiveserver2/sites/clients-restarted", &[]).run(0);
    assert!(rto(&record, "hive-query") < SimDuration::from_secs(270));
}

#[test]
fn restarted_application_logs_in_again() {
    let record = case("kerberos/dr-clients-walk-the-kdc-list", &[]).run(0);
    let waited =
        first(&record, "kerberos/logged-in").since(first(&record, "sites/client-restarted"));
    assert_eq!((waited.as_millis() + 500) / 1_000, 90);
}

#[test]
fn run_and_compare_report_jobs() {
    let folder = Folder::new();
    let path = "builtin/cases/yarn/sites/isolated-site-runs-jobs-twice.toml";
    folder.expect(&format!("run {path} --out one"), 0, "jobs  0 lost, 2 run twice");
    let run: Value = serde_json::from_str(&folder.read("one/run.json")).unwrap();
    assert_eq!([&run["jobs"]["run_twice"], &run["jobs"]["resubmitted"]], [2, 2]);

    folder.expect(&format!("compare {path} --runs 2 --out all"), 0, "2 run twice");
    let summary: Value = serde_json::from_str(&folder.read("all/summary.json")).unwrap();
    assert_eq!([&summary["jobs"][0]["runs"], &summary["jobs"][0]["max"]["run_twice"]], [2, 2]);
}

#[test]
fn sparse_mode_keeps_the_pace_of_jobs() {
    // The tasks outlast the expiry of nodes and ApplicationMasters.
    for task_time in ["2s", "100s"] {
        let sets: [&str; 6] = [
            &format!("config.yarn.hadr.yarn-job.task-time={task_time}"),
            "config.yarn.yarn.nm.liveness-monitor.expiry-interval-ms=30000",
            "config.yarn.yarn.am.liveness-monitor.expiry-interval-ms=30000",
            "run.stability=15m",
            "run.horizon=15m",
            "fault=[]",
        ];
        let [exact, sparse] = in_both_modes("yarn/sites/jobs-resubmitted", &sets);
        let [expected, found] = [&exact, &sparse].map(|record| record.services[0].measure.acked);
        assert!(8 <= expected && expected.abs_diff(found) <= expected / 20, "{expected} {found}");
        assert_eq!(jobs(&sparse), JobTotals::default());
        assert!(sparse.events < exact.events);
    }
}

#[test]
fn sparse_mode_keeps_the_outcome_for_jobs() {
    for name in ["jobs-resubmitted", "jobs-abandoned", "isolated-site-runs-jobs-twice"] {
        let [exact, sparse] = in_both_modes(&format!("yarn/sites/{name}"), &[]);
        assert_eq!(jobs(&exact), jobs(&sparse), "{name}");
        let [expected, found] = [&exact, &sparse].map(|one| rto(one, "yarn-submit").as_millis());
        assert!(expected.abs_diff(found) < 2_000, "{name}: {expected} {found}");
        assert!(3 * sparse.events < 2 * exact.events, "{} of {}", sparse.events, exact.events);
    }
}

#[test]
fn tickets_expire_at_the_same_time_in_sparse_mode() {
    let sets = [
        "config.krb5.ticket_lifetime=10m",
        "fault.0.for=12m",
        "run.horizon=20m",
        "topology.roles.datanode=3",
    ];
    let [exact, sparse] = in_both_modes("kerberos/outage-hours-later", &sets);
    for event in ["kerberos/login-failed", "kerberos/login-restored"] {
        let [expected, found] = [&exact, &sparse].map(|one| first(one, event).since_start());
        assert!(expected.as_millis().abs_diff(found.as_millis()) < 1_000, "{event}");
    }
    assert!(sparse.events < exact.events);
}
