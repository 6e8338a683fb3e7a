//! Tests site failover runbooks: order, durations, fencing, cancellation and failback.

use hadr_runner::{Record, Watch};

use crate::test_support::Case;

const LOSS: &str = "{kind='power-loss',target='site:main',at='0s',until='never'}";
const ISOLATION: &str = "{kind='network-partition',target='site:main',at='0s',for='5m'}";
/// The applications can still reach the main site, but the controller cannot.
const CONTROLLER_CUT: &str =
    "{kind='network-partition',target='site:main',from='operations1',at='0s',for='6m'}";
const FAILBACK: &str = "{kind='admin',command='site-failback',at='8m'}";
/// Stops the jobs in an isolated site, which would otherwise diverge before any failback.
const LEASES: [&str; 3] = [
    "config.sites.hadr.site-failover.lease=30",
    "config.mysql.hadr.database.remote-semi-sync=true",
    "config.mysql.rpl_semi_sync_master_timeout=40000",
];
const WARM: &str = "sites/warm-standby";
const CARELESS: &str = "careless/warm-standby-careless";
const FIVE: &str = "sites/three-city-five-cluster";

/// A built-in design with automatic failover and a short warm-up.
fn case(design: &str, faults: &[&str], sets: &[&str]) -> Case {
    let faults = format!("fault=[{}]", faults.join(","));
    let common = [
        &faults,
        "run={warm_up='2m',jitter='0s',horizon='40m',stability='2m',outage_threshold='5s'}",
        "config.sites.hadr.site-failover.manual=false",
    ];
    Case::load(&format!("../architectures/{design}"), &[&common, sets].concat()).expect("a design")
}

fn run(design: &str, faults: &[&str], sets: &[&str]) -> Record {
    case(design, faults, sets).run(0)
}

/// When an event first occurred, in seconds after the warm-up.
fn time_s(record: &Record, event: &str) -> Option<u64> {
    let found = record.moments.iter().find(|it| it.name.strip_prefix("sites/") == Some(event));
    found.map(|moment| moment.at.since_start().as_millis() / 1_000 - 120)
}

fn runbook_s(record: &Record) -> u64 {
    time_s(record, "switched").expect("a failover") - time_s(record, "leads").expect("a decision")
}

fn lost_writes(record: &Record) -> u64 {
    let losses = record.services.iter().filter_map(|service| service.measure.loss);
    losses.inspect(|loss| assert_eq!(loss.unaudited, 0)).map(|loss| loss.lost_ops).sum()
}

fn conflicts(record: &Record) -> u64 {
    record.split_brain.iter().map(|resource| resource.found.conflicting_writes).sum()
}

fn is_active(record: &Record, process: &str) -> bool {
    record.active_at_end.iter().any(|active| active == process)
}

#[test]
fn steps_take_their_durations_in_order() {
    let sets = ["runbook.failover.0.duration=40s", "runbook.failover.2.duration=70s"];
    let record = run(WARM, &[LOSS], &sets);
    assert_eq!(time_s(&record, "fence-failed"), time_s(&record, "leads").map(|at| at + 40 + 10));
    // The fence times out after 10 s, and the check before the promotion takes 2 s.
    assert_eq!(runbook_s(&record), 40 + 10 + 2 + 70);

    let late_fence = "runbook.failover=[{action='promote'},{action='redirect'},{action='fence'}]";
    let record = run(WARM, &[LOSS], &[late_fence]);
    assert_eq!(time_s(&record, "fence-failed"), time_s(&record, "switched").map(|at| at + 10));
}

#[test]
fn step_and_preparations_keys_apply_to_builtin_runbooks() {
    let operator_s = |keys: &[&str]| {
        let keys = ["manual=true", "response-time=1", "decision=1"].iter().chain(keys);
        let sets = Vec::from_iter(keys.map(|key| format!("config.sites.hadr.site-failover.{key}")));
        let sets = Vec::from_iter(sets.iter().map(String::as_str));
        runbook_s(&run("sites/cold-standby", &[LOSS], &sets)) - 12
    };
    let base = operator_s(&["step=20"]);
    assert!(operator_s(&["step=40"]).abs_diff(2 * base) <= 2);
    assert!(operator_s(&["step=20", "preparations=1"]) < base);
    assert!(operator_s(&["step=20", "preparations=5"]) > base);
}

#[test]
fn careful_failback_loses_no_write() {
    let careful = run(WARM, &[ISOLATION, FAILBACK], &LEASES);
    assert!(time_s(&careful, "returned").is_some() && is_active(&careful, "db1"));
    assert_eq!((lost_writes(&careful), conflicts(&careful)), (0, 0));

    // With all writers outside the site, only the failback can cause harm.
    let outside =
        ["workload.3.on=site:users", "workload.4.on=site:users", "workload.5.on=site:users"];
    let careful = run(WARM, &[ISOLATION, FAILBACK], &outside);
    assert_eq!((lost_writes(&careful), conflicts(&careful)), (0, 0));
    let careless = run(CARELESS, &[ISOLATION, FAILBACK], &outside);
    assert!(0 < lost_writes(&careless) && 0 < conflicts(&careless));
}

#[test]
fn returning_site_is_fenced_and_its_database_demoted() {
    let record = run(WARM, &[ISOLATION], &[]);
    assert!(time_s(&record, "fenced").is_some_and(|at| (300..=305).contains(&at)));
    assert!(is_active(&record, "db3") && !is_active(&record, "db1"));
    let record = run(WARM, &[ISOLATION], &["runbook.keep_read_only=false"]);
    assert!(time_s(&record, "fenced").is_none() && is_active(&record, "db1"));
}

#[test]
fn failed_fence_causes_divergence_unless_it_aborts_the_failover() {
    let record = run(WARM, &[CONTROLLER_CUT], &[]);
    assert!(time_s(&record, "fence-failed").is_some() && 0 < conflicts(&record));
    let record = run(WARM, &[CONTROLLER_CUT], &["runbook.failover.0.on_failure=abort"]);
    assert!(time_s(&record, "aborted").is_some() && time_s(&record, "switched").is_none());
    assert_eq!((lost_writes(&record), conflicts(&record)), (0, 0));
}

#[test]
fn recovery_cancels_failover_and_lifts_fence() {
    let record = run(WARM, &[ISOLATION], &["runbook.failover.1.duration=10m"]);
    assert!(time_s(&record, "fenced").is_some() && time_s(&record, "stands-down").is_some());
    assert_eq!((time_s(&record, "switched"), lost_writes(&record)), (None, 0));
}

#[test]
fn failed_final_copy_aborts_failback_and_resumes_writers() {
    let kill = "{kind='kill',target='distcp2',on={event='sites/fenced',nth=2},until='never'}";
    let record = run(WARM, &[ISOLATION, FAILBACK, kill], &["runbook.failback.3.timeout=1m"]);
    let aborted_s = time_s(&record, "aborted").expect("the copy times out");
    assert_eq!(time_s(&record, "returned"), None);
    // A run ends early only if every service has recovered.
    assert!(record.ended_at.since_start().as_millis() / 1_000 < 120 + aborted_s + 600);
}

#[test]
fn restarted_controller_completes_failback() {
    let kill = "{kind='kill',target='operations1',on={event='sites/fenced',nth=2},for='1s'}";
    let again = "{kind='admin',command='site-failback',at='15m'}"; // Only extends the run.
    let record = run(WARM, &[ISOLATION, FAILBACK, kill, again], &LEASES);
    assert!(time_s(&record, "returned").is_some());
    assert_eq!((lost_writes(&record), conflicts(&record)), (0, 0));
}

/// Without a pause, five minutes of refusals are 12,000 round trips.
#[test]
fn refused_copy_job_is_retried_after_a_pause() {
    let kill = "{kind='kill',target='distcp2',at='7m',until='never'}";
    let events = |failback: &[&str]| {
        let sets = ["topology.roles.kudu-backup=0", "run.horizon=13m", "run.stability=13m"];
        let case = case(CARELESS, &[&[ISOLATION, kill], failback].concat(), &sets);
        let mut session = case.open(0, Watch::default());
        session.advance(session.horizon());
        session.events()
    };
    let (retrying, idle) = (events(&[FAILBACK]), events(&[]));
    assert!(retrying < idle + 6_000, "{retrying} events against {idle}");
}

#[test]
fn five_clusters_lose_files_only_with_the_whole_city() {
    assert_eq!(lost_writes(&run(FIVE, &[LOSS], &[])), 0);
    let record = run(FIVE, &[&LOSS.replace("site:main", "region:home")], &[]);
    let switches = record.moments.iter().filter(|moment| moment.name == "sites/switched");
    assert_eq!(switches.count(), 1, "the failed metro site is skipped");
    assert!(0 < lost_writes(&record));
}

#[test]
fn synchronous_copy_delays_writes_only_until_its_timeout() {
    let downtime_s = |timeout_s: u64| {
        let set = format!("config.hdfs.hadr.dual-ingest.sync-timeout={timeout_s}");
        let sets =
            [&set, "workload=[{service='hdfs-write',pace='2s',on='site:users',group='data'}]"];
        let record = run(FIVE, &[&ISOLATION.replace("main", "metro")], &sets);
        record.services[0].measure.unavailable.as_millis() / 1_000
    };
    assert_eq!(downtime_s(0), 0);
    let waited_s = downtime_s(20);
    // Downtime begins once a write has exceeded the outage threshold of 5 s.
    assert!((15..=17).contains(&waited_s), "{waited_s}");
}
