//! Checks that tags select the same successor as in Patroni 4.0.11 with PostgreSQL 15.
//!
//! docs/findings/patroni_tags.py produced `tests/data/patroni_tags.tsv`.

use serde_json::{Map, Value};

use crate::test_support::Case;

/// The database failovers after the primary is lost, as (from, to) pairs.
fn failovers(sets: &[String]) -> Vec<[String; 2]> {
    let plan = [
        "fault=[{ kind = 'power-loss', target = 'primary-database', at = '0s', until = 'never' }]",
        "workload=[{ service = 'hms-ddl', clients = 1, pace = '2s' }]",
        "run={ warm_up = '60s', horizon = '2m', jitter = '0s' }",
    ];
    let sets = Vec::from_iter(sets.iter().map(String::as_str).chain(plan));
    let all = Case::load("postgresql/base", &sets).expect("a case").run(0).failovers;
    all.into_iter()
        .filter(|failover| failover.resource == "database")
        .map(|failover| [failover.from, failover.to])
        .collect()
}

#[test]
fn successor_matches_real_patroni() {
    let rows = Vec::from_iter(include_str!("../data/patroni_tags.tsv").lines().skip(1));
    for row in &rows {
        let [mode, db2, db3, successor] = Vec::from_iter(row.split('\t'))[..] else {
            panic!("four columns: {row}")
        };
        let mut sets = vec![format!("config.patroni.synchronous_mode={mode}")];
        for (name, tags) in [("db2", db2), ("db3", db3)] {
            let tags: Map<String, Value> = serde_json::from_str(tags).expect("an object");
            sets.extend(
                tags.iter().map(|(tag, value)| format!("override.{name}.tags.{tag}={value}")),
            );
        }
        let real = Vec::from_iter((successor != "nobody").then_some(["db1", successor]));
        assert_eq!(failovers(&sets), real, "{row}");
    }
    assert_eq!(rows.len(), 17);
}

#[test]
fn nofailover_node_is_not_initial_primary() {
    assert_eq!(failovers(&["override.db1.tags.nofailover=true".to_string()]), [["db2", "db3"]]);
}
