//! Tests clients that run inside a data centre which is lost or isolated.

use hadr_runner::Record;
use hadr_runner::record::Gap;
use hadr_runner::write_latency::WriteLatencies;

use crate::test_support::Case;

const LOSS: &str = "fault=[{kind='power-loss',target='site:main',at='5s',until='never'}]";
const OUTAGE: &str = "fault=[{kind='power-loss',target='site:main',at='5s',for='10s'}]";
const ISOLATION: &str =
    "fault=[{kind='network-partition',target='site:main',at='5s',until='never'}]";

/// The main site has one client and an unused server, so its failure must harm nothing.
fn beside_a_healthy_cluster(service: &str, roles: &str, fault: &str) -> Record {
    let unused = if roles.contains("etcd") { "zookeeper" } else { "etcd" };
    let roles = roles.split(' ').map(|role| format!("{role}={{count=1,on='site:remote'}},"));
    let roles = String::from_iter(roles);
    let sets = [
        "topology.site=[{name='main'},{name='remote'}]",
        &format!("topology.roles={{{roles}{unused}={{count=1,on='site:main'}}}}"),
        &format!(
            "workload=[{{service='{service}',clients=2,pace='2s',on=['site:main','site:remote']}}]"
        ),
        "run={warm_up='90s',horizon='5m',outage_threshold='5s'}",
        fault,
    ];
    Case::load("../architectures/base", &sets).expect("a scenario").run(0)
}

#[test]
fn every_service_audits_the_writes_of_a_stranded_client() {
    for (service, roles) in [
        ("hdfs-meta-write", "namenode"),
        ("hdfs-write", "namenode datanode"),
        ("hdfs-stream", "namenode datanode"),
        ("kerberos-admin", "kdc"),
        ("hms-ddl", "metastore database"),
        ("zk-write", "zookeeper"),
        ("etcd-write", "etcd"),
        ("kafka-produce", "kafka-controller kafka-broker"),
        ("es-index", "elasticsearch"),
        ("yarn-submit", "resourcemanager nodemanager"),
        ("hbase-write", "zookeeper namenode datanode hbase-master hbase-regionserver"),
    ] {
        for fault in [LOSS, OUTAGE, ISOLATION] {
            let record = beside_a_healthy_cluster(service, roles, fault);
            let measure = &record.services[0].measure;
            let loss = measure.loss.expect("it writes");
            assert_eq!((loss.unaudited, loss.lost_ops), (0, 0), "{service}, {fault}");
            assert_eq!(measure.outages, [], "{service}, {fault}");
            assert_eq!((record.violations, record.gaps), (vec![], vec![]), "{service}, {fault}");
        }
    }
}

/// Fails over automatically before anything has been copied.
fn warm_standby(sets: &[&str]) -> Record {
    let common = [
        "run={warm_up='2m',horizon='10m',jitter='0s',outage_threshold='5s'}",
        "config.sites.hadr.site-failover.manual=false",
        "config.hdfs.hadr.distcp.interval=0",
        "config.kudu.hadr.kudu-backup.interval=86400000",
        "workload.3.pace=1s",
        "workload.5.pace=1s",
    ];
    let case = Case::load("../architectures/sites/warm-standby", &[&common, sets].concat());
    case.expect("a design").run(0)
}

#[test]
fn writes_inside_a_failed_site_count_as_lost_but_not_for_rto() {
    // The users wrote about 25 times. An isolated job continues for minutes after the fault.
    for (fault, lost) in [(LOSS, 100..170), (ISOLATION, 250..750)] {
        let record = warm_standby(&[fault]);
        assert_eq!(record.gaps, [], "{fault}");
        for service in record.services.iter().filter(|service| service.name != "hms-ddl") {
            let (rto, loss) = (service.measure.rto, service.measure.loss.expect("it writes"));
            assert!(lost.contains(&loss.lost_ops), "{}, {fault}: {loss:?}", service.name);
            assert!((90_000..400_000).contains(&rto.span().as_millis()), "{rto:?}");
        }
    }
}

#[test]
fn clients_of_another_cluster_do_not_stand_in() {
    let record = warm_standby(&[LOSS, "workload.0.group=remote", "workload.3.group=main"]);
    assert!(record.gaps.iter().any(|gap| matches!(gap, Gap::AuditIncomplete { .. })));
}

#[test]
fn client_counts_again_after_its_site_returns() {
    let faults = "fault=[{kind='network-partition',target='site:main',at='0s',for='10s'},\
                  {kind='network-partition',target='client1',from='nn1',at='60s',for='20s'}]";
    let record = beside_a_healthy_cluster("hdfs-meta-write", "namenode", faults);
    let onsets = record.services[0].measure.outages.iter().map(|outage| Some(outage.onset));
    assert_eq!(Vec::from_iter(onsets), [record.faults[1].at]);
}

#[test]
fn write_latency_is_that_of_the_jobs_inside() {
    let [single, stretched] = ["single-site-ha", "three-city-five-centre"].map(|design| {
        let load = "workload=[{service='hdfs-write',rate='9/s',on='site:users',group='data'},\
                    {service='hdfs-write',rate='1/s',on='site:main',group='data'}]";
        let case =
            Case::load(&format!("../architectures/sites/{design}"), &[load, "run.warm_up=2m"]);
        let Case { scenario, registry } = case.expect("a design");
        let latencies = WriteLatencies::measure(&scenario, registry, 0);
        let (_, [median, _], _) = latencies.percentiles().next().expect("it writes");
        median.as_millis()
    });
    // A round trip between cities takes 25 ms.
    assert!(single < 25 && 100 < stretched, "{single} ms, {stretched} ms");
}
