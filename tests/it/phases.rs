//! Tests how an outage is divided into recovery phases, and which settings shorten each phase.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use hadr_core::engine::SimDuration;
use hadr_measure::Rto;
use hadr_runner::record::{Record, ServiceRecord};
use hadr_runner::trace::Step;
use hadr_runner::{Session, Watch};
use hadr_scenario::{Document, Vocabulary, load};

use crate::cases::Disk;
use crate::test_support::Case;

const SERVICE: &str = "hdfs-meta-write";
const PHASES: [&str; 6] =
    ["detection", "lock", "fencing", "journal recovery", "promotion", "client retry"];

pub(crate) fn run(case: &str, sets: &[&str], seed: u64) -> Record {
    let registry = Arc::new(hadr_integrations::registry());
    let vocabulary = Vocabulary::of(&registry);
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("scenarios/cases/{case}.toml"));
    let sets: Vec<String> = sets.iter().map(|set| (*set).to_string()).collect();
    let loaded =
        load(&path.to_string_lossy(), &sets, &Disk, &vocabulary).expect("a committed case");
    let Document::Scenario(scenario) = loaded.document else { panic!("{case} has a topology") };
    let session = Session::open(Arc::new(*scenario), registry, seed, Watch::default());
    session.expect("a committed case can be built").finish()
}

fn writes(record: &Record) -> &ServiceRecord {
    record.services.iter().find(|service| service.name == SERVICE).expect("it is called")
}

/// The six phases of a run, in order, in nanoseconds.
fn phases(record: &Record) -> [u64; 6] {
    let found = &writes(record).phases;
    let names: Vec<&str> = found.iter().map(|phase| phase.name.as_str()).collect();
    assert_eq!(names, PHASES, "{} seed {}", record.scenario, record.seed);
    std::array::from_fn(|phase| found[phase].span.as_nanos())
}

/// The means of the phases over some seeds.
fn means(case: &str, sets: &[&str]) -> [SimDuration; 6] {
    let runs: Vec<_> = (0..12).map(|seed| phases(&run(case, sets, seed))).collect();
    std::array::from_fn(|phase| {
        let sum: u64 = runs.iter().map(|run| run[phase]).sum();
        SimDuration::from_nanos(sum / runs.len() as u64)
    })
}

fn at(phase: &str) -> usize {
    PHASES.iter().position(|name| *name == phase).expect("one of the six")
}

#[test]
fn phases_are_ordered_and_sum_to_rto() {
    for case in ["nn-process-kill", "nn-host-power-loss"] {
        for seed in 0..6 {
            let record = run(case, &[], seed);
            let service = writes(&record);
            let worst = service.measure.worst.expect("there was an outage");
            let Rto::Lasted(rto) = service.measure.outages[worst].rto else {
                panic!("{case} seed {seed}: the outage has no end")
            };
            assert_eq!(phases(&record).iter().sum::<u64>(), rto.as_nanos(), "{case} seed {seed}");
        }
    }
}

/// Many calls hang on the dead host. The last to complete must be attributed to its own timeout,
/// not to other clients' activity.
#[test]
fn hung_call_is_attributed_to_own_timeout() {
    for seed in 0..12 {
        let record = run("nn-host-power-loss", &[], seed);
        let retry = writes(&record).phases.last().expect("there was an outage");
        let (longest, span) = &retry.parts[0];
        assert!(longest.ends_with("ipc rpc time-out"), "seed {seed}: {longest}, {span} s");
    }
}

/// An unrelated process produces events constantly, so it exposes code that takes the latest event
/// as a cause, for example when the kernel sends a reset.
#[test]
fn unrelated_process_is_never_a_cause() {
    for name in
        ["data/disk-wiped", "metastore/metastore-kill", "metastore/lvs-metastore-power-loss"]
    {
        let everything = r#"fault=[{kind="power-loss",target="rack:a",at="1s",for="5s"}]"#;
        let beside = ["topology.roles.phold={count=1,on=[\"rack:b\"]}", "sizes.phold-events=100"];
        let sets = [beside[0], beside[1], everything, "run.horizon=4m"];
        let case = Case::load(name, &sets).expect("a committed case");
        let watched = case.open(0, Watch { trace: true, ..Watch::default() }).finish_watched();
        let trace = watched.trace.expect("it was watched for");
        let is_bystander =
            |step: &Step| trace.lanes[step.lane].role == "phold" && step.kind == "timer";
        assert!(
            trace.steps.iter().any(is_bystander)
                && trace.steps.iter().any(|step| step.name == "reset")
        );
        for step in trace.steps.iter().filter(|step| !is_bystander(step)) {
            let causes = [step.cause, step.gate].map(|event| trace.step(event));
            assert!(!causes.into_iter().flatten().any(is_bystander), "{name}: {step:?}");
        }
    }
}

/// Time during a partition or power loss is attributed to the fault, not to retries or the
/// protocol.
#[test]
fn fault_duration_counts_as_repair() {
    for kind in ["cut", "silence", "power-loss"] {
        let fault =
            format!(r#"fault=[{{kind="{kind}",target="namenode",pick="all",at="1s",for="5m"}}]"#);
        let record = run("nn-process-kill", &[&fault], 0);
        let first = writes(&record).phases.first().expect("it came back");
        let lasts = SimDuration::from_secs(300);
        assert!(
            first.name == "repair" && lasts <= first.span,
            "{kind}: {:?}",
            writes(&record).phases
        );
    }
}

#[test]
#[ignore = "run by .ci/long theory"]
fn shorter_timer_shortens_its_phase() {
    const KILL: &str = "nn-process-kill";
    const POWER: &str = "nn-host-power-loss";
    // Case, phase, setting, and the minimum reduction of the phase in percent.
    let settings = [
        (KILL, "detection", "hdfs.ha.health-monitor.check-interval.ms=200", 60),
        (POWER, "detection", "hdfs.ha.zookeeper.session-timeout.ms=5000", 30),
        (POWER, "fencing", "core.ipc.client.connect.timeout=5000", 70),
        (POWER, "fencing", "core.ha.failover-controller.graceful-fence.connection.retries=0", 45),
        (POWER, "client retry", "core.ipc.client.rpc-timeout.ms=60000", 80),
        (KILL, "client retry", "hdfs.dfs.client.failover.sleep.base.millis=50", 25),
        (KILL, "client retry", "hdfs.dfs.client.failover.sleep.max.millis=200", 70),
        (KILL, "promotion", "hdfs.hadr.namenode.quota-fixed=0ms", 10),
        (KILL, "journal recovery", "hdfs.hadr.namenode.init-journals=0ms", 40),
    ];
    let baseline = BTreeMap::from([KILL, POWER].map(|case| (case, means(case, &[]))));
    for (case, phase, setting, percent) in settings {
        let baseline = baseline[case][at(phase)];
        let tuned = means(case, &[&format!("config.{setting}")])[at(phase)];
        let most = baseline.scaled(100 - percent, 100);
        assert!(tuned <= most, "{case}, {phase}: {baseline} s, with {setting} {tuned} s");
    }
}

/// JournalNode disk latency shows in the two phases that write to those disks.
#[test]
fn slow_disk_lengthens_recovery_and_promotion() {
    let baseline = means("nn-process-kill", &[]);
    let slow = means("nn-process-kill", &["disk.sync_min=10ms"]);
    for phase in ["journal recovery", "promotion"] {
        let (baseline, slow) = (baseline[at(phase)], slow[at(phase)]);
        assert!(baseline + SimDuration::from_millis(8) < slow, "{phase}: {baseline} s, {slow} s");
    }
}

/// The last late request starts a second before the stall ends, so its own path covers only that
/// second.
#[test]
fn open_loop_stall_is_one_repair_phase() {
    for (design, kind, target, secs) in [
        ("hdfs-ha", "freeze", "journalnode", 15),
        ("hdfs-ha", "disk-stall", "active-namenode", 15),
        ("zookeeper", "stop", "zk-majority", 3),
    ] {
        let selection = format!("target = '{target}', pick = 'all'");
        let fault =
            format!("fault=[{{ kind = '{kind}', {selection}, at = '0s', for = '{secs}s' }}]");
        let record = run(&format!("../fuzz/{design}"), &[&fault], 1);
        let writes = record.services.iter().find(|service| service.name.ends_with("-write"));
        let ServiceRecord { phases, measure, .. } = writes.expect("somebody writes");
        let sum = phases.iter().fold(SimDuration::ZERO, |sum, phase| sum + phase.span);
        assert_eq!(measure.rto, Rto::Lasted(sum), "{kind}");
        let repair = phases.iter().find(|phase| phase.name == "repair").expect("a repair");
        assert!(repair.span.as_millis().abs_diff(secs * 1_000) < 500, "{kind}: {phases:?}");
    }
}

/// The timeout is two thirds of the 10 s session, although each request re-arms the timer.
#[test]
fn zookeeper_read_timeout_counts_from_last_response() {
    let fault = "fault=[{ kind = 'disk-stall', target = 'zk-majority', at = '0s', for = '15s' }]";
    let record = run("../fuzz/zookeeper", &[fault], 1);
    let writes = record.services.iter().find(|service| service.name == "zk-write");
    let mut parts = writes.expect("somebody writes").phases.iter().flat_map(|phase| &phase.parts);
    let (_, waited) = parts.find(|(label, _)| label.ends_with("read time-out")).expect("it waits");
    assert!(6_000 < waited.as_millis(), "{waited} s");
}

/// A full disk blocks for a minute, including a 50 s lock timeout. A lost replica blocks for 10 s.
#[test]
fn database_wait_is_not_client_retry() {
    for (case, secs) in [("database-disk-full", 55..60), ("semi-synchronous-replica-lost", 9..11)] {
        let record = run(&format!("metastore/{case}"), &[], 1);
        let ddl = record.services.iter().find(|service| service.name == "hms-ddl");
        let phases = &ddl.expect("somebody makes tables").phases;
        let waits = phases.iter().filter(|phase| phase.name == "database wait");
        let waited_ms: u64 = waits.map(|phase| phase.span.as_millis()).sum();
        assert!(secs.contains(&(waited_ms / 1_000)), "{case}: {phases:?}");
    }
}
