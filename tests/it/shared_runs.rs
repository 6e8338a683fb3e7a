//! Resuming a run for a repair, and sharing it among disasters, changes no record.

use std::num::NonZeroUsize;
use std::sync::Arc;

use hadr::{Simulation, SimulationBuilder};
use hadr_campaign::{Case, Evaluator};
use hadr_recovery::RecoveryModel;
use hadr_runner::run_cache::RunCache;
use hadr_runner::{Record, Watch};
use hadr_scenario::Scenario;
use hadr_scenario::assumptions::price_list::PriceList;

const STOCK: &str = "builtin/architectures/stock-qjm.toml";
const SEEDS: std::ops::Range<u64> = 0..3;
/// Nothing fences a dead host, so every loss of the active NameNode's host needs a repair.
const DESIGN: [&str; 2] = [
    r#"config.hdfs."dfs.ha.fencing.methods"="sshfence""#,
    r#"workload=[{service="hdfs-meta-write",clients=2,pace="2s"}]"#,
];

fn scenario(sets: &[String]) -> Scenario {
    let sets = DESIGN.into_iter().chain(sets.iter().map(String::as_str));
    let builder = sets.fold(Simulation::builder(STOCK), SimulationBuilder::set);
    builder.load().unwrap().scenario().clone()
}

fn lasting(kind: &str, target: &str) -> String {
    format!(r#"{{kind="{kind}",target="{target}",at="10s",until="never"}}"#)
}

/// The verified runs through the evaluator, after checking them against runs from the start.
fn verified(scenarios: &[Scenario]) -> Vec<Vec<Record>> {
    let (registry, cache) = (Arc::new(hadr_integrations::registry()), RunCache::default());
    let model =
        |it: &Scenario| RecoveryModel::new(it, &it.faults, &PriceList::default(), &registry);
    let new_case = |it: &Scenario| Case::new(Some(Arc::new(it.clone())), model(it));
    let mut cases = Vec::from_iter(scenarios.iter().map(new_case));
    let evaluator = Evaluator::new(&registry, &cache, NonZeroUsize::new(3));
    evaluator.extend("test", &mut cases, |_| SEEDS).unwrap();

    for (scenario, case) in scenarios.iter().zip(&cases) {
        let alone = |seed| cache.run(scenario, &registry, seed, Watch::default()).unwrap();
        let first_runs = Vec::from_iter(SEEDS.map(alone));
        let expected = model(scenario).verified(scenario, &first_runs, &registry, &cache);
        for (found, expected) in case.runs.records().iter().zip(&expected) {
            assert_eq!(found, expected);
            assert_eq!(found.evidence.repairs, expected.evidence.repairs);
        }
    }
    Vec::from_iter(cases.iter().map(|case| case.runs.records().to_vec()))
}

#[test]
fn shared_and_resumed_runs_equal_runs_from_the_start() {
    let plans = [
        lasting("power-loss", "active-namenode"),
        lasting("power-loss", "nn1"),
        lasting("power-loss", "nn2"),
        lasting("stop", "journalnode"),
        [lasting("kill", "nn1"), lasting("kill", "nn2")].join(","),
    ];
    // The short horizon is lengthened first, and the long one goes straight to the repairs.
    let modes: [(_, fn(&mut Scenario)); 3] =
        [("5m", |_| {}), ("22m", Scenario::make_sparse), ("22m", Scenario::make_quiet)];
    for (horizon, set_mode) in modes {
        let scenarios = plans.each_ref().map(|plan| {
            let mut scenario =
                scenario(&[format!("fault=[{plan}]"), format!("run.horizon={horizon}")]);
            set_mode(&mut scenario);
            scenario
        });
        let runs = verified(&scenarios);

        let is_repaired = |run: &Record| !run.evidence.repairs.trials.service.is_empty();
        assert!([0, 3, 4].iter().all(|plan| runs[*plan].iter().all(is_repaired)));
        for (seed, run) in runs[0].iter().enumerate() {
            assert!([1, 2].iter().any(|twin| runs[*twin][seed].digest == run.digest));
        }
    }
}
