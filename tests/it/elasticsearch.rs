//! Elasticsearch's quorums, durability, allocation, known bug, keys and measurements.

use hadr_import::{Imported, Inputs, import_with};
use hadr_integrations::IMPORTERS;
use hadr_runner::Record;
use hadr_scenario::Vocabulary;

use crate::kafka::{Text, compare_with_measurements, violated};
use crate::test_support::Case;

const LOST: &str = "audit/acked-writes-survive";

pub(crate) fn import(text: &str, vocabulary: &Vocabulary) -> Imported {
    let mut inputs = Inputs::default();
    inputs.add("--elasticsearch-yml", "elasticsearch.yml");
    import_with(IMPORTERS, &inputs, &Text(text.to_string()), vocabulary).unwrap()
}

fn run(case: &str, sets: &[&str]) -> Record {
    Case::load(&format!("elasticsearch/es-{case}"), sets).expect("a case").run(0)
}

fn recovers(record: &Record, service: &str) -> bool {
    !record.services.iter().find(|it| it.name == service).expect(service).measure.rto.censored()
}

#[test]
fn writes_survive_either_site_only_with_a_tiebreaker() {
    for (case, site, writes) in [
        ("site-lost", 1, false),
        ("site-lost", 2, true),
        ("site-lost-with-tiebreaker", 1, true),
        ("site-lost-with-tiebreaker", 2, true),
    ] {
        let fault = format!("fault=[{{kind='kill',target='site:dc{site}',at='0s',until='never'}}]");
        let record = run(case, &[&fault, "run.horizon=3m"]);
        assert_eq!(
            ["es-index", "es-search"].map(|service| recovers(&record, service)),
            [writes, true],
            "{case} {site}"
        );
    }
}

#[test]
fn fixed_voting_configuration_loses_its_quorum() {
    let fixed = "config.elasticsearch.cluster.auto_shrink_voting_configuration=false";
    assert!(!recovers(&run("masters-lost-in-turn", &[fixed, "run.horizon=2m"]), "es-index"));
}

#[test]
fn synced_translog_survives_power_loss() {
    let record = run("async-translog", &["config.elasticsearch.index.translog.durability=request"]);
    assert!(record.violations.is_empty() && recovers(&record, "es-index"));
}

#[test]
fn returning_node_avoids_a_rebuild_within_the_delay() {
    for (delay, is_rebuilt) in [("1m", false), ("10s", true)] {
        let set =
            format!("config.elasticsearch.index.unassigned.node_left.delayed_timeout={delay}");
        let record = run("primary-killed", &["fault.0.for=20s", &set]);
        assert_eq!(record.moments.iter().any(|it| it.name == "es/copying-files"), is_rebuilt);
    }
}

#[test]
fn old_documents_are_lost_only_with_their_last_copy() {
    for replicas in [0, 1] {
        let set = format!("config.elasticsearch.index.number_of_replicas={replicas}");
        let record = run(
            "primary-killed",
            &["fault.0.kind=disk-wipe", "fault.0.for=5s", "run.horizon=2m", &set],
        );
        assert_eq!(record.destroyed_data().is_empty(), replicas == 1);
    }
}

#[test]
fn overlapping_majorities_lose_writes_with_the_known_bug() {
    // The second master must take over before the clients give up on its node.
    let sets = [
        "inject_bugs=['ELASTICSEARCH-2488']",
        "run.horizon=6m",
        "fault.0.for=1m",
        "workload=[{service='es-index',clients=4,pace='1s'}]",
        "config.elasticsearch.cluster.publish.timeout=5s",
        "config.elasticsearch.cluster.fault_detection.leader_check.timeout=1s",
        "config.elasticsearch.cluster.fault_detection.follower_check.timeout=1s",
    ];
    let case = Case::load("elasticsearch/es-bridge", &sets).expect("a case");
    // Nothing happens if the third node is the master.
    let record = (0..4).map(|seed| case.run(seed)).find(|record| violated(record).contains(LOST));
    let grades =
        record.expect("writes are lost").split_brain.into_iter().map(|it| it.found.grade());
    assert_eq!(grades.max(), Some(3));
}

#[test]
#[ignore = "run by .ci/long keys"]
fn every_key_has_effect() {
    let digest = |set: &str| {
        let case = Case::load("elasticsearch/es-every-key", &[set]).expect("a case");
        case.run(0).digest
    };
    let (plain, registry, mut inert) =
        (digest("run.jitter=0s"), hadr_integrations::registry(), Vec::new());
    for key in registry.sections().filter(|it| it.name == "elasticsearch").flat_map(|it| it.keys) {
        let (low, high) = key.sweep_text();
        // A list of nodes has no range.
        let values = if low == high { vec!["es1".to_string()] } else { vec![low, high] };
        if values
            .iter()
            .all(|value| digest(&format!("config.elasticsearch.{}='{value}'", key.name())) == plain)
        {
            inert.push(key.name());
        }
    }
    // No disk is short of space here; `health_checks.rs` tests these.
    inert.retain(|name| !name.starts_with("cluster.routing.allocation.disk."));
    assert_eq!(inert, [""; 0]);
}

#[test]
fn failovers_match_measurements() {
    compare_with_measurements("elasticsearch");
}
