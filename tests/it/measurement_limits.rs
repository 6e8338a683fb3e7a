//! What a run could not have seen or told apart decides no pass.

use crate::cli::Folder;
use crate::model_limits::expect;

#[test]
fn a_run_that_ends_between_slow_requests_meets_no_full_recovery() {
    let folder = Folder::new();
    folder.file(
        "lost.toml",
        r#"include = "builtin/architectures/stock-qjm.toml"
           topology.roles.datanode = 12
           workload = [{ service = "hdfs-write", clients = 1, rate = "6/m" }]
           fault = [{ kind = "power-loss", target = "dn1", at = "10s", until = "never" }]"#,
    );
    let longer = "--set run.stability=16m --set run.horizon=1h";
    for (flags, status, phrase) in [
        ("--full-recovery --rto 5m", 3, "wait for an unreachable DataNode"),
        // Writes are slow until the DataNode is marked dead, after a quarter of an hour.
        (&format!("--full-recovery --rto 5m {longer}"), 1, ""),
        (&format!("--full-recovery --rto 17m {longer}"), 0, ""),
        ("--full-recovery --rto 30m", 0, ""),
        ("--full-recovery --rto 5m --set fault.0.kind=kill", 0, ""),
        ("--rto 5m", 0, ""),
    ] {
        expect(&folder, &format!("compare lost.toml --runs 1 {flags}"), status, phrase);
    }
    // The note on full recovery must not call a time within the target a miss.
    let note = "which counts slow requests too, the RTO is unknown";
    expect(&folder, "compare lost.toml --runs 1 --rto 5m --details", 0, note);
    let within = |measure| format!(r#"run lost.toml --set 'objectives=["{measure} < 5m"]'"#);
    expect(&folder, &within("rto"), 3, "wait for an unreachable DataNode");
    expect(&folder, &within("service_rto"), 0, "");
}

/// The delay makes the request of the one lost write span an entry that survives.
#[test]
fn a_lost_write_does_not_hide_behind_a_concurrent_one() {
    let folder = Folder::new();
    folder.file(
        "shared.toml",
        r#"run = { warm_up = "20s", jitter = "0s" }
           topology.roles = { zookeeper = 1 }
           workload = [{ service = "zk-shared", clients = 4, rate = "5/s" }]
           fault = [{ kind = "delay", target = "zookeeper", by = "400ms", at = "1s", for = "20s" },
                    { kind = "restore", target = "zookeeper", taken = "8.9s", at = "9.2s" }]"#,
    );
    expect(&folder, "run shared.toml", 1, "log/committed-survives");
    expect(&folder, "compare shared.toml --runs 1 --rpo 0", 3, "several concurrent writes");
    expect(&folder, "compare shared.toml --runs 1 --rpo 2s", 0, "");
    // This backup is late enough to have every acknowledged write.
    let later = "--set fault.1.taken=8.96s --set fault.1.at=9.26s";
    expect(&folder, &format!("compare shared.toml --runs 1 --rpo 0 {later}"), 0, "");
}

#[test]
fn a_loss_above_the_log_meets_no_rpo() {
    let command = "compare builtin/cases/zookeeper/unsynced-log.toml --runs 1 --rpo 0";
    expect(&Folder::new(), command, 3, "a server lacks a write");
}

/// The mirror buffers records that only `broker1` has, and copies them after its successor has
/// reused their offsets. It then restarts from its stored position, and so skips the new records.
/// With this seed, the fourth broker of the target keeps it in its group meanwhile.
#[test]
fn old_records_do_not_stand_for_those_that_reused_their_offsets() {
    let folder = Folder::new();
    let cut = |brokers, at, time| {
        format!(
            "{{ kind = 'network-partition', target = 'mirror1', from = {brokers}, at = '{at}', \
             for = '{time}' }}"
        )
    };
    let kill = |name, at, time| {
        format!("{{ kind = 'kill', target = '{name}', at = '{at}', for = '{time}' }}")
    };
    let faults = [
        cut("['broker5', 'broker6', 'broker7']", "0s", "400s"),
        kill("broker2", "2s", "45s"),
        kill("broker3", "2s", "45s"),
        kill("broker1", "40s", "20s"),
        cut("['broker1', 'broker2', 'broker3']", "40s", "520s"),
        kill("mirror1", "500s", "10s"),
    ];
    let scenario = format!(
        "include = 'builtin/cases/kafka/mirror/base.toml'
         run = {{ warm_up = '100s', jitter = '0s' }}
         topology.roles.kafka-broker = [{{ count = 3, on = 'site:main', group = 'main' }},
                                        {{ count = 4, on = 'site:remote', group = 'remote' }}]
         objectives = ['copy_lag < 15m']
         config.kafka.min.insync.replicas = 1
         config.kafka.unclean.leader.election.enable = true
         fault = [{}]",
        faults.join(", ")
    );
    folder.file("reused.toml", &scenario);
    let compare = "compare reused.toml --seed 1 --runs 1";
    expect(&folder, compare, 3, "reused their positions");
    let clean = "--set config.kafka.unclean.leader.election.enable=false";
    expect(&folder, &format!("{compare} {clean}"), 0, "");
}

#[test]
fn the_assumed_lag_of_a_stream_meets_no_close_rpo() {
    const ASSUMED: &str = "the lag of continuous replication is an assumption";
    let folder = Folder::new();
    let compare = "compare builtin/cases/kafka/sites/site-lost.toml --runs 1";
    for (flags, status, phrase) in [
        ("--rpo 0", 1, ""),
        ("--rpo 2s", 3, ASSUMED),
        ("--rpo 5s", 0, ""),
        (r#"--set 'objectives=["rpo < 2s"]'"#, 3, ASSUMED),
    ] {
        expect(&folder, &format!("{compare} {flags}"), status, phrase);
    }
}

#[test]
fn the_assumed_place_of_a_mirror_target_meets_no_rpo() {
    let folder = Folder::new();
    folder.file(
        "kafka/server.properties",
        "process.roles=broker,controller\nnode.id=1\ncontroller.listener.names=CONTROLLER\n\
         controller.quorum.voters=1@a1:9093,2@a2:9093,3@a3:9093\nlog.dirs=/data/kafka\n\
         listeners=PLAINTEXT://a1:9092,CONTROLLER://a1:9093\n\
         default.replication.factor=3\nmin.insync.replicas=2\n",
    );
    folder.file(
        "kafka/mm2.properties",
        "clusters=A,B\nA.bootstrap.servers=a1:9092,a2:9092,a3:9092\nB.bootstrap.servers=b1:9092\n\
         A->B.enabled=true\nreplication.factor=3\n",
    );
    let source = "racks.'/s1/r1' = ['a1', 'a2']\nracks.'/s2/r1' = ['a3']\n";
    for (target, status, phrase) in
        [("", 3, "the racks of a mirror's target"), ("racks.'/s3/r1' = ['b1']", 0, "")]
    {
        folder.file("kafka/hadr-inventory.toml", &format!("{source}{target}"));
        expect(&folder, "assess kafka --rpo site=1m --runs 1", status, phrase);
    }
}
