//! Checks whole clusters against closed forms: exponential order statistics and renewal residual
//! times.
//!
//! Each test compares a sample mean with theory, using the theoretical standard deviation. The
//! bound |z| < 5 fails by chance about once in two million.
#![expect(clippy::float_arithmetic, reason = "statistics")]

use hadr_core::engine::time::SimDuration;
use hadr_core::history::{EventName, HistoryEvent};
use hadr_runner::record::Record;
use hadr_runner::{Watch, Watched};

use crate::test_support::Case;

const RUNS: u64 = 40;

/// The z-score of the sample mean, given the expected mean and standard deviation.
pub(crate) fn z(values: &[f64], mean: f64, deviation: f64) -> f64 {
    let count = values.len() as f64;
    (values.iter().sum::<f64>() / count - mean) / (deviation / count.sqrt())
}

pub(crate) fn seconds(span: SimDuration) -> f64 {
    span.as_nanos() as f64 / 1e9
}

/// Seconds from the fault to the first event with this name.
fn time_to_event(record: &Record, name: &str) -> f64 {
    let onset = record.faults[0].at.expect("it struck");
    let time_to_event = record.moments.iter().find(|time_to_event| time_to_event.name == name);
    seconds(time_to_event.unwrap_or_else(|| panic!("no {name}")).at.since(onset))
}

/// The next health check starts after U(0, 1) s and times out after 45 s, plus Linux's 0.1 % timer
/// slack.
#[test]
fn detection_time_matches_theory() {
    let case = Case::load("nn-process-stop", &["run.horizon=130s"]).expect("a case");
    let found: Vec<f64> =
        (0..RUNS).map(|seed| time_to_event(&case.run(seed), "zkfc/health")).collect();
    assert!(found.iter().all(|after| (45.045..46.06).contains(after)), "{found:?}");
    let z = z(&found, 45.545, (1.0_f64 / 12.0).sqrt());
    assert!(z.abs() < 5.0, "{z}");
}

/// The last ping is U(0, T/3) old, and expiry buckets round up by U(0, I). Two thirds of sessions
/// are on a follower, which reports them up to half a tick late. T = 10 s, I = 2 s.
#[test]
fn session_expiry_time_matches_theory() {
    let case = Case::load("zkfc-kill", &["run.horizon=95s"]).expect("a case");
    let found: Vec<f64> =
        (0..RUNS).map(|seed| time_to_event(&case.run(seed), "zk/expired")).collect();
    let (ping, grid, late) = (10.0 / 3.0, 2.0, 1.0);
    let mean = 10.0 - ping / 2.0 + grid / 2.0 + late / 3.0;
    let deviation = ((ping * ping + grid * grid) / 12.0 + 0.33 * 0.33_f64).sqrt();
    let z = z(&found, mean, deviation);
    assert!(z.abs() < 5.0, "{z}");
}

/// Each follower of a dead leader shuts its role down in 4 ms + Exp(m), m = 8 ms. If the future
/// leader's vote arrives while the other is still following, it is lost and resent 200 ms later. A
/// vote's delay is d = 0.15 ms + Exp(0.6 ms), so the probability is `P(b - a > d) = 1/2 E[exp(-d /
/// m)] = 1/2 exp(-0.15 / 8) 8 / (8 + 0.6)`.
#[test]
fn lost_vote_probability_matches_theory() {
    let sets = [
        "run.warm_up=8s",
        "run.jitter=2s",
        "run.horizon=20s",
        "run.stability=4s",
        "network.site.latency_min=100us",
        "network.site.latency_excess_mean=0s",
        "workload.0.clients=1",
        "workload.0.pace=1s",
        "workload.1.clients=1",
        "workload.1.pace=1s",
    ];
    let case = Case::load("zookeeper/leader-kill", &sets).expect("a case");
    let again = |seed| {
        let record = case.run(seed);
        let took = time_to_event(&record, "zk/chosen") - time_to_event(&record, "zk/looking");
        assert!((0.2..0.7).contains(&took), "{took}");
        f64::from(u8::from(0.3 < took))
    };
    let found: Vec<f64> = (0..5 * RUNS).map(again).collect();
    let expected = 0.5 * 0.981_425 * 8.0 / 8.6; // exp(-0.15 / 8)
    let z = z(&found, expected, (expected * (1.0 - expected)).sqrt());
    assert!(z.abs() < 5.0, "{z}");
}

/// Write latencies for one writer. JournalNode fsyncs are exponential with mean `sync`, and all
/// other delays are constant.
fn latencies(journals: usize, sync: &str) -> Vec<f64> {
    let host = |n: usize| {
        format!(
            "[[topology.host]]\nname = \"j{n}\"\nruns = [\"journalnode\"]\n\
             disk = {{ sync_min = \"0s\", sync_excess_mean = \"{sync}\" }}\n"
        )
    };
    let hosts: String = (0..journals).map(host).collect();
    let text = format!(
        "[run]\nwarm_up = \"10s\"\nhorizon = \"100s\"\nstability = \"90s\"\n\
         [disk]\nsync_min = \"0s\"\nsync_excess_mean = \"0s\"\n\
         [network.rack]\nlatency_excess_mean = \"0s\"\n\
         [network.site]\nlatency_excess_mean = \"0s\"\n\
         {hosts}[topology.roles]\nzookeeper = 3\nnamenode = 2\nzkfc = 2\n\
         [config.hdfs]\ndfs.ha.automatic-failover.enabled = true\n\
         dfs.ha.fencing.methods = \"shell(/bin/true)\"\n\
         [[workload]]\nservice = \"hdfs-meta-write\"\nclients = 1\npace = \"100ms\"\n"
    );
    let folder = tempfile::tempdir().expect("a folder for temporary files");
    let file = folder.path().join("quorum.toml");
    std::fs::write(&file, text).expect("it can be written");
    let case = Case::load(&file.to_string_lossy(), &[]).unwrap_or_else(|error| panic!("{error}"));
    let watch = Watch { history: true, ..Watch::default() };
    let history = case.open(1, watch).finish_watched().history;
    let (mut open, mut found) = (None, Vec::new());
    for entry in history.iter().filter(|entry| SimDuration::from_secs(10) < entry.at.since_start())
    {
        match HistoryEvent::read(&entry.note) {
            Some(HistoryEvent::Invoked { .. }) => open = Some(entry.at),
            Some(HistoryEvent::Ended { .. }) => {
                found.extend(open.take().map(|invoked| seconds(entry.at.since(invoked))));
            }
            Some(_) | None => {}
        }
    }
    found
}

/// The k-th of n exponentials of mean m comes after m (1/n + ... + 1/(n-k+1)) on average.
#[test]
fn quorum_latency_matches_order_statistic() {
    for (journals, quorum) in [(3, 2), (5, 3)] {
        let constant = latencies(journals, "0s");
        let constant = constant.iter().sum::<f64>() / constant.len() as f64;
        let found = latencies(journals, "5ms");
        assert!(700 < found.len());
        let steps = || (journals - quorum + 1..=journals).map(|left| 0.005 / left as f64);
        let mean = constant + steps().sum::<f64>();
        let deviation = steps().map(|step| step * step).sum::<f64>().sqrt();
        let z = z(&found, mean, deviation);
        assert!(z.abs() < 5.0, "{quorum} of {journals}: {z}");
    }
}

/// A standby has only rolled segments, and rolls on every second 60 s poll, so it lags by U(0, 120
/// s).
#[test]
fn standby_lags_half_a_roll_period() {
    let sets = ["run.warm_up=200s", "run.jitter=120s", "run.horizon=140s"];
    let case = Case::load("nn-process-kill", &sets).expect("a case");
    let lag = |seed| {
        let watch = Watch { history: true, ..Watch::default() };
        let Watched { record, history, .. } = case.open(seed, watch).finish_watched();
        let onset = record.faults[0].at.expect("it struck");
        let caught_up = history.iter().filter(|entry| onset < entry.at).find_map(|entry| {
            let Some(HistoryEvent::Noted { name, fields }) = HistoryEvent::read(&entry.note) else {
                return None;
            };
            (name == EventName::named("nn/caught-up")).then_some(fields[0])
        });
        caught_up.expect("the other one takes over") as f64
    };
    let found: Vec<f64> = (0..RUNS / 2).map(lag).collect();
    let (rate, period) = (20.0, 120.0);
    let deviation = (period * period / 12.0 * rate * rate + rate * period / 2.0_f64).sqrt();
    let z = z(&found, rate * period / 2.0, deviation);
    assert!(z.abs() < 5.0, "{z}: {found:?}");
}

/// The Secondary NameNode's last image lags by U(0, P), and the number of writes in that time is
/// Poisson.
#[test]
fn image_lags_half_a_checkpoint_period() {
    let sets = [
        "run.warm_up=150s",
        "run.jitter=120s",
        "run.horizon=200s",
        "fault.0.at=0s",
        "fault.0.for=5s",
        "config.hdfs.dfs.namenode.checkpoint.period=60s",
        "workload.0.rate=20/s",
    ];
    let case = Case::load("secondary-namenode-restore", &sets).expect("a case");
    let found: Vec<(f64, f64)> = (0..RUNS)
        .map(|seed| {
            let record = case.run(seed);
            let writes = record.services.iter().find_map(|service| service.measure.loss.as_ref());
            let loss = writes.expect("writes were acknowledged");
            (seconds(loss.rpo.unwrap_or_default()), loss.lost_ops as f64)
        })
        .collect();
    let (rate, period) = (20.0, 60.0_f64);
    let ages: Vec<f64> = found.iter().map(|(age, _)| *age).collect();
    let lost: Vec<f64> = found.iter().map(|(_, lost)| *lost).collect();
    let of_age = z(&ages, period / 2.0, period / 12.0_f64.sqrt());
    let deviation = (period * period / 12.0 * rate * rate + rate * period / 2.0).sqrt();
    let of_number = z(&lost, rate * period / 2.0, deviation);
    assert!(of_age.abs() < 5.0 && of_number.abs() < 5.0, "{of_age} {of_number}: {found:?}");
}
