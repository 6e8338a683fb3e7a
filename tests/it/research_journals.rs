//! The PBFT journal, Byzantine journal nodes and the cache journal.

use std::collections::BTreeSet;

use hadr_runner::Record;
use hadr_runner::write_latency::WriteLatencies;

use crate::cli::Folder;
use crate::test_support::Case;

const DIVERGED: &str = "log/applied-survives";
const LOST: &str = "audit/acked-writes-survive";
const ALWAYS: &str = "config.redis.appendfsync=always";
const WAIT: &str = "config.redis.hadr.redis.wait-replicas=1";

fn case(name: &str, sets: &[&str]) -> Case {
    Case::load(&format!("research/{name}"), sets).expect("a committed case")
}

fn violated(record: &Record) -> BTreeSet<&'static str> {
    record.violations.iter().map(|violation| violation.property).collect()
}

fn byzantine(behaviour: &str, nodes: u32) -> String {
    format!(
        "fault=[{{kind='admin',command='journal-byzantine',arguments=['{behaviour}','{nodes}'],
                  at='1s'}}, {{kind='kill',target='active-namenode',at='9s',for='1s'}}]"
    )
}

#[test]
fn pbft_holds_with_f_faulty_replicas_and_fails_with_one_more() {
    for f in [1, 2] {
        let size = format!("topology.roles.pbft-replica={}", 3 * f + 1);
        let load = "workload=[{service='hdfs-meta-write',clients=1,rate='3/s'}]";
        for behaviour in ["lie", "equivocate", "silent"] {
            let [within, beyond] =
                [(f, "run.horizon=1m"), (f + 1, "run.horizon=15s")].map(|(nodes, horizon)| {
                    case("pbft-one-liar", &[&size, load, horizon, &byzantine(behaviour, nodes)])
                        .run(0)
                });
            assert!(within.violations.is_empty() && within.gaps.is_empty(), "{f} {behaviour}");
            assert!(within.exits.is_empty() && !within.failovers.is_empty(), "{f} {behaviour}");
            assert_eq!(
                violated(&beyond).contains(DIVERGED),
                behaviour != "silent",
                "{f} {behaviour}"
            );
        }
    }
}

#[test]
fn qjm_fails_with_one_faulty_node_of_any_number() {
    for set in ["topology.roles.journalnode=5", "config.hdfs.dfs.ha.tail-edits.in-progress=false"] {
        for behaviour in ["lie", "equivocate", "silent"] {
            let record = case("qjm-one-liar", &[set, &byzantine(behaviour, 1)]).run(0);
            assert_eq!(
                violated(&record).contains(LOST),
                behaviour != "silent",
                "{set} {behaviour}"
            );
        }
    }
}

#[test]
fn latency_follows_number_of_consecutive_syncs() {
    let no_local_log = "config.hdfs.dfs.namenode.edits.dir='qjournal://shared'";
    let medians = [
        case("cache-master-isolated", &[no_local_log]),
        case("cache-master-isolated", &[]),
        case("qjm-one-liar", &[]),
        case("cache-master-isolated", &[ALWAYS, WAIT]),
        case("pbft-one-liar", &[]),
    ]
    .map(|case| {
        let latencies = WriteLatencies::measure(&case.scenario, case.registry.clone(), 0);
        latencies.percentiles().next().expect("a write workload").1[0]
    });
    assert!(medians.is_sorted_by(|faster, slower| faster < slower), "{medians:?}");
}

#[test]
fn durability_settings_prevent_loss() {
    let loses =
        |name, set| (0..3).any(|seed| violated(&case(name, &[set]).run(seed)).contains(LOST));
    assert!(loses("cache-total-power-loss", "config.redis.appendonly=no"));
    assert!(loses("cache-total-power-loss", "config.redis.appendfsync=no"));
    assert!(!loses("cache-total-power-loss", ALWAYS));
    assert!(loses("cache-master-isolated", ALWAYS));
    assert!(loses("cache-master-isolated", "config.redis.min-replicas-to-write=1"));
    assert!(!loses("cache-master-isolated", WAIT));
}

#[test]
fn check_uses_quorums_of_journal() {
    for (name, hosts) in
        [("pbft", "any 2 of pbft1, pbft2, pbft3, pbft4"), ("cache", "any 2 of redis1")]
    {
        let (_, text) =
            Folder::new().run(&format!("check builtin/architectures/research/{name}-journal.toml"));
        assert!(text.contains(hosts) && !text.contains("JournalNode"), "{text}");
    }
}

#[test]
fn rejects_invalid_designs() {
    for (name, set, message) in [
        ("pbft", "topology.roles.pbft-replica=3", "use at least 4"),
        ("pbft", "topology.roles.journalnode=3", "one shared edit log"),
        ("cache", "config.redis.appendfsync=often", "always, everysec or no"),
        ("cache", "config.redis.save=60", "pairs of seconds and changes"),
        ("cache", "config.redis.min-replicas-to-write=3", "exceeds the number of replicas"),
    ] {
        let line = format!("run builtin/architectures/research/{name}-journal.toml --set {set}");
        Folder::new().expect(&line, 2, message);
    }
}

#[test]
#[ignore = "run by .ci/long commands"]
fn fuzzer_finds_broken_rules_and_byzantine_limits() {
    for arguments in [
        "pbft-journal.toml --inject-bug PBFT-ONE-REPLY",
        "pbft-journal.toml --inject-bug PBFT-DROPS-PREPARED",
        "cache-journal.toml --inject-bug CACHE-SKIPS-AOF",
        "hdfs-ha.toml --set config.journal.hadr.journal.byzantine-nodes=1",
    ] {
        Folder::new().expect(&format!("fuzz builtin/fuzz/{arguments}"), 1, "log/");
    }
}

#[test]
fn checkers_detect_broken_rules() {
    // Only a replica that lags during the view change executes a reassigned sequence number.
    let lagging = "fault=[{kind='kill',target='pbft4',at='1s',for='1s'},
                          {kind='kill',target='pbft1',at='2s',for='20s'}]";
    for (name, sets) in [
        ("pbft-one-liar", &["plants=['PBFT-ONE-REPLY']"][..]),
        ("pbft-one-liar", &["plants=['PBFT-DROPS-PREPARED']", lagging, "run.horizon=30s"]),
        ("cache-total-power-loss", &["plants=['CACHE-SKIPS-AOF']", ALWAYS]),
    ] {
        let case = case(name, sets);
        assert!((0..3).any(|seed| violated(&case.run(seed)).contains(DIVERGED)), "{sets:?}");
    }
}

#[test]
#[ignore = "run by .ci/long keys"]
fn every_key_has_effect() {
    let cache = [
        "fault=[{kind='network-partition',target='redis1',from='redis',at='1s',for='30s'},
                {kind='network-partition',target='redis4',from='redis',at='50s',for='30s'}]",
        "topology.roles.redis=4",
        "config.redis.min-replicas-to-write=1",
        "run.horizon=90s",
    ];
    let snapshots = ["config.redis.appendonly=no"];
    let no_candidate = ["config.redis.replica-priority=0", "run.horizon=40s"];
    let count = [
        "fault=[{kind='admin',command='journal-byzantine',arguments=['equivocate'],at='1s'}]",
        "config.journal.hadr.journal.byzantine-nodes=1",
        "run.horizon=10s",
    ];
    let (registry, mut inert) = (hadr_integrations::registry(), Vec::new());
    for section in registry.sections().filter(|it| ["journal", "redis"].contains(&it.name)) {
        for key in section.keys {
            let (name, sets) = match (section.name, key.name()) {
                ("journal", _) => ("pbft-one-liar", &count[..]),
                (_, "save") => ("cache-total-power-loss", &snapshots[..]),
                (_, "failover-timeout") => ("cache-master-power-loss", &no_candidate[..]),
                _ => ("cache-master-isolated", &cache[..]),
            };
            let baseline = case(name, sets).run(0).digest;
            let differs = |value: &String| {
                let set = format!("config.{}.{}='{value}'", section.name, key.name());
                case(name, &[sets, &[&set]].concat()).run(0).digest != baseline
            };
            let (low, high) = key.sweep_text();
            inert.extend((![high, low].iter().any(differs)).then(|| key.name()));
        }
    }
    assert!(inert.is_empty(), "{inert:?}");
}
