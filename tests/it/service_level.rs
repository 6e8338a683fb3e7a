//! Down is not slow: the service level beside full recovery, in whole runs.

use hadr::{Record, Simulation, Verdict};
use hadr_measure::service_level::ServiceLevel;
use hadr_runner::record::ServiceRecord;

const STOCK: &str = "builtin/architectures/stock-qjm.toml";
const FRESH: &str = r#"workload=[{service="hdfs-meta-write",clients=3,rate="3/s",fresh=true}]"#;
const FILES: [&str; 3] = [
    "topology.roles.datanode=9",
    r#"workload=[{service="hdfs-write",clients=3,pace="3s"}]"#,
    "run.horizon=25m",
];

fn run(design: &str, faults: &str, sets: &[&str], seed: u64) -> Record {
    let builder = Simulation::builder(design).set(&format!("fault=[{faults}]"));
    sets.iter().fold(builder, |builder, set| builder.set(set)).load().unwrap().run(seed).unwrap()
}

fn service<'a>(record: &'a Record, name: &str) -> (&'a ServiceRecord, ServiceLevel) {
    let service = record.services.iter().find(|service| service.name == name).unwrap();
    (service, record.service_level(service))
}

#[test]
fn blocked_requests_are_down_at_both_levels() {
    for (kind, seconds) in [("kill", 1..10), ("power-loss", 115..130)] {
        let fault = format!(r#"{{kind="{kind}",target="active-namenode",at="10s",until="never"}}"#);
        for seed in 0..4 {
            let record = run(STOCK, &fault, &[], seed);
            let (strict, level) = service(&record, "hdfs-meta-write");
            assert_eq!(level.downtime(), strict.measure.rto, "{kind}, seed {seed}");
            assert!(seconds.contains(&(level.rto().span().as_millis() / 1_000)), "{level:?}");
        }
    }
}

#[test]
fn new_clients_recover_at_the_failover_and_stay_degraded() {
    let mut failovers = 0;
    for (seed, role) in (0..).zip(["active", "standby"].repeat(3)) {
        let fault =
            &format!(r#"{{kind="power-loss",target="{role}-namenode",at="10s",until="never"}}"#);
        let record = run(STOCK, fault, &[FRESH, r#"objectives=["service_rto < 90s"]"#], seed);
        let (strict, level) = service(&record, "hdfs-meta-write");
        assert!(strict.measure.rto.censored() && !level.is_down(), "{level:?}");
        let degradation = level.degradation.unwrap();
        // A new client tries the NameNodes in random order.
        assert!(
            degradation.is_open && (350_000..650_000).contains(&degradation.share_ppm),
            "{degradation:?}"
        );
        assert!((19_000..22_000).contains(&degradation.added_delay.as_millis()));
        match record.failovers.last() {
            Some(failover) => {
                assert!(
                    level.interruptions[0].to.since(failover.at).as_millis() < 2_000,
                    "{level:?}"
                );
                failovers += 1;
            }
            None => assert_eq!(level.interruptions, []),
        }
        assert_eq!(record.verdict(), Verdict::Passed);
    }
    assert_eq!(failovers, 3);
}

#[test]
fn lost_datanode_degrades_but_frozen_datanodes_interrupt() {
    for end in [r#"until="never""#, r#"for="5m""#] {
        for kind in ["power-loss", "stop"] {
            let fault = format!(r#"{{kind="{kind}",target="dn1",at="10s",{end}}}"#);
            let record = run(STOCK, &fault, &FILES, 0);
            let (strict, level) = service(&record, "hdfs-write");
            assert!(200_000 < strict.measure.rto.span().as_millis());
            assert_eq!(level.interruptions, [], "{fault}");
            // Three of nine DataNodes are in each pipeline.
            assert!(
                (150_000..550_000).contains(&level.degradation.unwrap().share_ppm),
                "{level:?}"
            );
        }
    }
    // Requests also queue behind those that wait.
    let busy = [FILES[0], r#"workload=[{service="hdfs-write",clients=2,rate="1/s"}]"#];
    let record = run(STOCK, r#"{kind="power-loss",target="dn1",at="10s",until="never"}"#, &busy, 0);
    assert_eq!(service(&record, "hdfs-write").1.interruptions, []);

    for seconds in [30, 100, 170] {
        let fault = format!(r#"{{kind="stop",target="datanode",at="10s",for="{seconds}s"}}"#);
        let (_, level) = service(&run(STOCK, &fault, &FILES, 0), "hdfs-write");
        assert!(seconds * 1_000 <= level.downtime().span().as_millis(), "{level:?}");
    }
}

#[test]
fn lost_datanode_is_an_outage_only_in_a_small_cluster() {
    let level = |real_size: u32| {
        let size = format!("sizes.datanodes={real_size}");
        let sets = ["topology.roles.datanode=4", FILES[1], FILES[2], &size];
        let fault = r#"{kind="power-loss",target="dn1",at="10s",until="never"}"#;
        service(&run(STOCK, fault, &sets, 0), "hdfs-write").1
    };
    // Three of four DataNodes are in each pipeline, until the NameNode gives one up. That takes
    // 630 s and up to 300 s until its next check. The last write then waits for another 70 s.
    let small = level(4);
    assert!((630..1_000).contains(&(small.downtime().span().as_millis() / 1_000)), "{small:?}");

    let large = level(60);
    assert_eq!(large.interruptions, []);
    assert!((35_000..=50_000).contains(&large.degradation.unwrap().share_ppm), "{large:?}");
}

/// Hadoop 3.4.1 took 127 s for the first write, and stayed slow until the DataNodes were dead.
#[test]
fn stretched_cluster_is_down_while_every_file_waits_for_the_lost_site() {
    let sets = [
        r#"topology.site=[{name="main",racks=["a"]},{name="partner",racks=["b"]}]"#,
        r#"topology.roles.namenode={count=1,on="rack:a"}"#,
        r#"topology.roles.datanode={count=4,on=["rack:a","rack:b"]}"#,
        r#"workload=[{service="hdfs-write",clients=1,pace="9s",on="rack:a"}]"#,
        "sizes.datanodes=200",
        r#"fault=[{kind="power-loss",target="site:partner",at="10s",until="never"}]"#,
        r#"run={horizon="25m",stability="2m"}"#,
    ];
    let folder = crate::cli::Folder::new();
    let design = folder.file("stretched.toml", &sets.join("\n"));
    let record = Simulation::builder(&design).load().unwrap().run(0).unwrap();
    let (_, level) = service(&record, "hdfs-write");
    assert!((630..1_070).contains(&(level.rto().span().as_millis() / 1_000)), "{level:?}");
    assert!(!level.is_down());
}

#[test]
fn objective_applies_to_the_sum_of_interruptions() {
    let pause = |at| format!(r#"{{kind="stop",target="namenode",at="{at}s",for="8s"}}"#);
    let faults = [10, 30, 50, 200].map(pause).join(",");
    let record = run(STOCK, &faults, &[r#"objectives=["service_rto < 30s"]"#], 0);
    let (_, level) = service(&record, "hdfs-meta-write");
    let seconds = level.interruptions.iter().map(|one| one.length().as_millis() / 1_000);
    assert_eq!(Vec::from_iter(seconds), [8; 4]);
    assert!(record.violations[0].claim.starts_with("service_rto < 30s: measured 32."));
}

#[test]
fn time_without_clients_is_not_uptime() {
    let sets = [r#"workload=[{service="hdfs-meta-read",clients=2,pace="1s"}]"#];
    for fault in [
        r#"{kind="power-loss",target="everything",at="5s",until="never"}"#,
        r#"{kind="freeze",target="everything",at="5s",for="3m"}"#,
        r#"{kind="power-loss",target="site:dc1",at="5s",for="3m"}"#,
    ] {
        let record = run(STOCK, fault, &sets, 0);
        let (_, level) = service(&record, "hdfs-meta-read");
        let is_counted = 180_000 <= level.downtime().span().as_millis();
        let is_unknown = !level.unobserved.is_zero() && record.verdict() != Verdict::Passed;
        assert!(is_counted || is_unknown, "{fault}: {level:?}");
    }
}

#[test]
fn objective_needs_enough_requests_and_an_end_to_the_interruptions() {
    for (load, fault, reason) in [
        ("clients=1,pace='5m'", "kind='kill',target='namenode',for='200s'", "between two requests"),
        ("rate='2/s'", "kind='delay',target='journalnode',until='never',by='1s'", "keeps being"),
    ] {
        let load = format!("workload=[{{service='hdfs-meta-write',{load}}}]");
        let sets = [&load, "objectives=['service_rto < 2m']"];
        let verdict = run(STOCK, &format!("{{{fault},at='30s'}}"), &sets, 731).verdict();
        assert!(verdict.exit_status() == 3 && verdict.brief().contains(reason), "{verdict:?}");
    }
}

#[test]
fn full_recovery_waits_for_unavailable_data() {
    let sets = [FILES[1], "config.hdfs.dfs.replication=1", "objectives=['rto < 2m']"];
    let fault = "{kind='kill',target='dn1',at='30s',for='5m'}";
    let record = run("builtin/architectures/hdfs/streaming-writers.toml", fault, &sets, 0);
    assert!(record.violations[0].claim.starts_with("rto < 2m: measured 30"), "{record:?}");
}
