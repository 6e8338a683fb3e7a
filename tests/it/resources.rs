//! Resources that run out: disk space, ZooKeeper's limits, connections, queues, heap and DNS names.

use hadr_runner::{Record, Watch};

use crate::test_support::Case;

const HDFS_WRITER: &str = "workload=[{service='hdfs-meta-write',clients=1,pace='1s'}]";
const ZK_WRITER: &str = "workload=[{service='zk-write',clients=1,pace='1s'}]";
const DDL: &str = "workload=[{service='hms-ddl',clients=1,pace='1s'}]";
const NO_JITTER: &str = "run.jitter=0s";
const NO_FAULTS: &str = "fault=[]";

fn case(name: &str, sets: &[&str]) -> Case {
    Case::load(name, sets).unwrap_or_else(|error| panic!("{error}"))
}

/// Runs a case that must violate no property.
#[track_caller]
fn run(name: &str, sets: &[&str]) -> Record {
    let record = case(name, sets).open(0, Watch { story: true, ..Watch::default() }).finish();
    assert_eq!(record.violations, []);
    record
}

/// The processes of the timeline lines that contain `text`.
fn logged<'a>(record: &'a Record, text: &str) -> Vec<&'a str> {
    let lines = record.timeline.iter().filter(|line| line.what.contains(text));
    lines.map(|line| line.who.as_str()).collect()
}

fn has(record: &Record, text: &str) -> bool {
    !logged(record, text).is_empty()
}

fn is_available(record: &Record) -> bool {
    let measure = &record.services[0].measure;
    0 < measure.acked && !measure.rto.censored()
}

#[test]
fn ample_capacity_changes_no_history() {
    for name in ["nn-host-power-loss", "data/disk-wiped", "postgresql/host-lost"] {
        let history = |capacity| {
            let case = case(name, &[capacity, NO_JITTER, "run.horizon=20s"]);
            let mut session = case.open(0, Watch::default());
            session.advance(session.horizon());
            session.history_digest()
        };
        assert_eq!(history("disk.capacity=1t"), history("disk.capacity=unlimited"), "{name}");
    }
}

#[test]
fn invalid_disk_sizes_are_rejected() {
    for (set, expected) in [
        ("disk.capacity=10GB", "invalid size"),
        ("disk.capacity=99999999999t", "invalid size"),
        ("disk.capacity=0", "no free space"),
        ("disk={capacity='1g',used='2g'}", "no free space"),
        ("disk.used=1g", "needs a `capacity`"),
    ] {
        let error = Case::load("base", &[set]).err().expect(set);
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn checkpoints_keep_journal_disks_from_filling() {
    let record = run("resources/journal-disks-fill", &[NO_FAULTS]);
    assert!(is_available(&record) && !has(&record, "no space"));
}

#[test]
fn missing_standby_fills_journals_to_99_percent() {
    let record = run("incident-standby-down-two-weeks", &["run.horizon=2h"]);
    assert_eq!(logged(&record, "disk is 99 % full").len(), 3);
}

#[test]
fn namenode_below_its_reserve_fails_over() {
    let shrink = "fault=[{kind='admin',command='disk-resize',arguments=['100m'],\
                  target='active-namenode',at='5s'}]";
    let record = run("base", &[HDFS_WRITER, "disk.capacity=1g", "run.horizon=2m", shrink]);
    assert_eq!(logged(&record, "low on disk space"), record.active_at_onset);
    assert!(is_available(&record) && record.exits.is_empty());
    assert_ne!(record.active_at_end, record.active_at_onset);
}

#[test]
fn daemons_do_not_start_on_a_full_disk() {
    for (name, load, process) in [
        ("base", HDFS_WRITER, "nn1"),
        ("data/base", HDFS_WRITER, "dn1"),
        ("metastore/base", DDL, "db2"),
    ] {
        let faults = format!(
            "fault=[{{kind='kill',target='{process}',at='0s',for='2s'}},\
             {{kind='disk-full',target='{process}',at='1s',until='never'}}]"
        );
        let record = run(name, &[load, "disk.capacity=1t", NO_JITTER, "run.horizon=40s", &faults]);
        assert_eq!(logged(&record, "No space left"), [process]);
    }
}

#[test]
fn deleting_files_frees_datanode_space() {
    let stays_writable = |kept| {
        let hosts = "topology.host=[{name='data',disk={capacity='30m'},runs=['datanode']}]";
        let sets = [
            hosts,
            "topology.roles.datanode=0",
            "config.hdfs.dfs.replication=1",
            "config.hdfs.hadr.client.file-bytes=1000000",
            kept,
            "workload=[{service='hdfs-write',clients=1,pace='2s'}]",
            "run.horizon=90s",
        ];
        is_available(&case("data/base", &sets).run(0))
    };
    assert!(stays_writable("config.hdfs.hadr.client.files-kept=2"));
    assert!(!stays_writable("config.hdfs.hadr.client.files-kept=1000"));
}

#[test]
fn autopurge_keeps_zookeeper_disks_from_filling() {
    let purges = "config.zookeeper.autopurge.purgeInterval=1";
    let record = run("resources/zookeeper-disks-fill", &[purges]);
    assert!(is_available(&record) && record.exits.is_empty());
}

#[test]
fn empty_log_stops_zookeeper_even_after_space_is_freed() {
    // A restarted server begins a new log file with the next write.
    let faults = "fault=[{kind='restart',target='zk1',at='0s',down='1s'},\
                  {kind='disk-full',target='zk1',\
                  on={tracepoint='zk/following',by='zk1'},for='90s'},\
                  {kind='kill',target='zk1',at='80s',for='20s'}]";
    let load = "workload=[{service='zk-write',clients=1,pace='60s'}]";
    let sets = [load, "disk.capacity=1g", NO_JITTER, "run.horizon=2m", faults];
    assert_eq!(logged(&run("zookeeper/base", &sets), "empty log file"), ["zk1"]);
}

#[test]
fn wal_is_removed_unless_a_slot_keeps_it() {
    for set in [
        NO_FAULTS,
        "config.postgresql.max_slot_wal_keep_size=0.2MB",
        "config.patroni.member_slots_ttl=1min",
    ] {
        let record = run("resources/wal-kept-for-a-standby", &[set]);
        assert!(is_available(&record) && !has(&record, "no space"), "{set}");
    }
}

#[test]
fn expired_binlogs_free_their_space() {
    let fills = |expiry| {
        let sets = [
            DDL,
            "disk.capacity=100k",
            "config.mysql.max_binlog_size=8k",
            "run.horizon=2m",
            expiry,
        ];
        has(
            &case("metastore/base", &sets)
                .open(0, Watch { story: true, ..Watch::default() })
                .finish(),
            "no space",
        )
    };
    assert!(fills("config.mysql.binlog_expire_logs_seconds=0"));
    assert!(!fills("config.mysql.binlog_expire_logs_seconds=10"));
}

#[test]
fn leaders_own_snapshot_can_outlast_init_limit() {
    let recovers = |set| {
        let fault = "fault=[{kind='power-loss',target='zk-leader',at='0s',until='never'}]";
        is_available(&run("incident-large-tree", &["sizes.zk-tree-bytes=2000000000", fault, set]))
    };
    assert!(!recovers("config.zookeeper.initLimit=10"));
    assert!(recovers("config.zookeeper.initLimit=50"));
}

#[test]
fn established_leader_may_stream_beyond_init_limit() {
    let fault = "fault=[{kind='disk-wipe',target='zk-follower',at='0s',for='2s'}]";
    // In 3.8, a write in flight can also end the attempt (ZOOKEEPER-4394).
    let profile = "config.zookeeper.profile=zookeeper-3.9";
    let record = run("incident-large-tree", &[fault, profile, "run.stability=90s"]);
    assert_eq!(logged(&record, "started sending a snapshot").len(), 1);
    assert!(!has(&record, "without having synchronized"));
}

#[test]
fn oversized_znode_needs_a_larger_buffer_on_every_server() {
    let with = |sets: &[&str]| {
        let common = [ZK_WRITER, "config.zookeeper.hadr.client.znode-bytes=3m", "run.horizon=30s"];
        run("zookeeper/base", &[&common, sets].concat())
    };
    let raised = "config.zookeeper.jute.maxbuffer='0x400000'";
    assert_eq!(with(&[]).services[0].measure.acked, 0);
    assert!(is_available(&with(&[raised])));
    assert!(has(
        &with(&[raised, "override.zk1.jute.maxbuffer=1m"]),
        "exceeds the limit of 2097152"
    ));
}

#[test]
fn outstanding_limit_throttles_pipelined_requests() {
    let outages = |limit| {
        let load = "workload=[{service='zk-write',clients=1,rate='100/s'}]";
        let sets = [
            load,
            NO_JITTER,
            "run.warm_up=5s",
            "run.horizon=20s",
            limit,
            "fault=[{kind='disk-slow',target='zookeeper',times=20,at='0s',for='5s'}]",
        ];
        run("zookeeper/base", &sets).services[0].measure.outages.len()
    };
    assert_eq!(outages("config.zookeeper.globalOutstandingLimit=1000"), 0);
    assert_eq!(outages("config.zookeeper.globalOutstandingLimit=1"), 1);
}

#[test]
fn connection_limits_refuse_only_the_excess() {
    for (name, service, key) in [
        ("base", "hdfs-meta-write", "core.ipc.server.max.connections"),
        ("zookeeper/base", "zk-write", "zookeeper.maxCnxns"),
        ("metastore/base", "hms-ddl", "mysql.max_connections"),
        ("postgresql/base", "hms-ddl", "postgresql.max_connections"),
    ] {
        for (limit, refuses) in [(4, true), (100, false)] {
            let load = format!("workload=[{{service='{service}',clients=14,pace='4s'}}]");
            let record = run(name, &[&load, &format!("config.{key}={limit}"), "run.horizon=10s"]);
            assert_eq!(has(&record, "refused a connection"), refuses, "{key} = {limit}");
            assert_ne!(record.services[0].measure.acked, 0, "{key} = {limit}");
        }
    }
}

#[test]
fn full_queue_refuses_nothing_without_backoff() {
    let record = run("resources/call-queue-full", &["config.core.ipc.8020.backoff.enable=false"]);
    assert!(is_available(&record) && !has(&record, "refused a call"));
}

#[test]
fn full_collections_need_both_load_and_a_tight_heap() {
    for set in [NO_FAULTS, "config.hdfs.hadr.namenode.heap=32g"] {
        let record = run("resources/namenode-out-of-memory", &[set, "run.horizon=15m"]);
        assert!(is_available(&record) && !has(&record, "full garbage collection"), "{set}");
    }
}

#[test]
fn peak_load_exhausts_the_heap() {
    let record = run("resources/namenode-out-of-memory", &[]);
    assert!(has(&record, "OutOfMemoryError") && record.active_at_end.is_empty());
}

#[test]
fn pause_without_a_fault_is_a_measured_outage() {
    let load = "workload=[{service='hdfs-meta-write',clients=4,rate='10/s'}]";
    let small = ["config.hdfs.hadr.namenode.heap=1g", "config.hdfs.hadr.namenode.gc-rate=512k"];
    let record = run("base", &[load, small[0], small[1], "run.horizon=8m"]);
    // One young collection copies 2 % of 128 MiB.
    assert_eq!(record.services[0].measure.rto.span().as_millis().div_ceil(2_000), 3);
    assert_eq!(record.gaps, []);
}

#[test]
fn image_that_exceeds_the_heap_does_not_load() {
    let sets = ["override.nn1.hadr.namenode.heap=13g", "run.horizon=10s", NO_FAULTS];
    assert_eq!(
        logged(&run("resources/namenode-out-of-memory", &sets), "OutOfMemoryError"),
        ["nn1"]
    );
}

#[test]
fn fast_forwarding_is_exact_around_pauses() {
    let sets = [
        "workload=[{service='hdfs-meta-write',clients=1,pace='17s'}]",
        "run.horizon=5m",
        "config.hdfs.hadr.namenode.heap=1g",
        "config.hdfs.hadr.namenode.heap-call-bytes=60m",
        "config.hdfs.hadr.namenode.gc-rate=1m",
    ];
    let case = case("base", &sets);
    let mut session = case.open(0, Watch::default());
    session.disable_fast_forward();
    assert_eq!(session.finish().history_digest, case.run(0).history_digest);
}

#[test]
fn missing_journal_name_matters_only_in_a_transition() {
    let with = |duration| {
        let faults = format!(
            "fault=[{{kind='dns-missing',target='jn1',at='0s',for='{duration}'}},\
             {{kind='kill',target='active-namenode',at='20s',until='never'}}]"
        );
        run("base", &[HDFS_WRITER, NO_JITTER, "run.horizon=2m", &faults])
    };
    let (healed, missing) = (with("10s"), with("30s"));
    assert!(is_available(&healed) && healed.exits.is_empty());
    assert!(!is_available(&missing) && has(&missing, "Unable to construct journal"));
}

#[test]
fn missing_name_blocks_reconnects_until_it_returns() {
    let faults = "fault=[{kind='dns-missing',target='zookeeper',at='0s',for='60s'},\
                  {kind='kill',target='zk-leader',at='10s',until='never'}]";
    let record = run("zookeeper/base", &[ZK_WRITER, NO_JITTER, faults]);
    // The servers have kept each other's addresses.
    assert_eq!(logged(&record, "could not resolve"), ["zkclient1"; 3]);
    let rto_ms = record.services[0].measure.rto.span().as_millis();
    assert!((50_000..65_000).contains(&rto_ms), "{rto_ms}");
}
