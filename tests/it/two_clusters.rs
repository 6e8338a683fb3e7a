//! In a design with two clusters, each must be checked and fuzzed independently of the other.

use std::collections::BTreeSet;

use hadr_faults::Group;
use hadr_fuzz::finding::CaseRunner;
use hadr_fuzz::shrink;
use hadr_runner::{Session, Watch};
use hadr_scenario::{Override, Vocabulary};

use crate::cli::{Folder, outcome};
use crate::test_support::Case;

const RUN: &str = "run = { warm_up = '10s', horizon = '25m', stability = '5s', jitter = '0s' }\n";
const ENSEMBLES: &str = "
topology.roles.zookeeper = [{ count = 3, group = 'a' }, { count = 3, group = 'b' }]
config.zookeeper.profile = 'zookeeper-3.9'
";

/// A workload with one client of the service in each group.
fn workload(service: &str, groups: [&str; 2]) -> String {
    let load = |group| format!("{{ service = '{service}', clients = 1, group = '{group}' }}");
    format!("workload = [{}]\n", groups.map(load).join(", "))
}

/// Returns the combined output and exit status of `hadr run`.
fn run(parts: &[&str]) -> (String, i32) {
    let folder = Folder::new();
    let file = folder.file("two.toml", &format!("{RUN}{}", parts.concat()));
    let (text, stderr, status) = outcome(&["run", &file]);
    (text + &stderr, status)
}

#[test]
fn healthy_cluster_does_not_mask_other_outage() {
    let faults = "fault = [{ kind = 'kill', target = 'zk4', at = '1s', until = 'tolerated' },
                           { kind = 'kill', target = 'zk5', at = '1s', until = 'tolerated' }]";
    let (text, status) = run(&[ENSEMBLES, &workload("zk-write", ["a", "b"]), faults]);
    assert!(
        status == 1 && text.contains("zk-write (in the group of zkclient2) served no requests"),
        "{text}"
    );
    let (text, status) = run(&[ENSEMBLES, &workload("zk-write", ["a", "a"]), faults]);
    assert!(status == 0, "{text}");
}

#[test]
fn shared_objects_are_per_cluster() {
    let nameservices = "
topology.roles.namenode = [{ count = 1, group = 'a' }, { count = 1, group = 'b' }]
config.hdfs.dfs.ha.automatic-failover.enabled = false
";
    for (servers, service) in [(ENSEMBLES, "zk-shared"), (nameservices, "hdfs-shared")] {
        let (text, status) = run(&[servers, &workload(service, ["a", "b"])]);
        assert_eq!(status, 0, "{text}");
    }
}

#[test]
fn rejects_client_of_missing_ensemble() {
    let other = "topology.roles.namenode = { count = 1, group = 'c' }\n";
    let (text, status) = run(&[ENSEMBLES, other, &workload("zk-write", ["a", "c"])]);
    assert!(status == 2 && text.contains("requires a ZooKeeper server in its group"), "{text}");
}

/// Reads are not checked while one resource has two leaders. Leaders of different resources must
/// not trigger that exemption.
#[test]
fn separate_leaders_do_not_suspend_read_checks() {
    let lies = "
topology.roles.namenode = 1
workload = [{ service = 'hdfs-shared', clients = 1, rate = '1/s' }]
fault = [{ kind = 'disk-lie', target = 'nn1', at = '1s', for = '12s' },
         { kind = 'power-loss', target = 'nn1', at = '10s', for = '1s' }]
";
    let folder = Folder::new();
    let file = folder.file("lies.toml", &format!("{RUN}{ENSEMBLES}{lies}"));
    let output = |seed: u64| outcome(&["run", &file, "--seed", &seed.to_string()]).0;
    // For a third of the seeds, only the final audit shows the loss.
    assert!((0..8).any(|seed| output(seed).contains("service/linearizable")));
}

#[test]
fn fuzzing_and_shrinking_respect_clusters() {
    const DESIGN: &str = "../architectures/sites/warm-standby";
    let case = Case::load(DESIGN, &[]).expect("a committed scenario");
    let fault_space = case.scenario.fault_space(&Vocabulary::of(&case.registry));
    for last in ["zk3", "zk6", "jn3", "jn6"] {
        assert!(fault_space.wiped.contains(&(Group::Process(last.to_string()), None)), "{last}");
    }
    let smaller = case.scenario.shrink_candidates(&BTreeSet::new());
    assert!(
        !smaller.iter().any(|set| set.is_within(&["topology", "roles", "zookeeper"])),
        "{smaller:?}"
    );
    let loads = Vec::from_iter(smaller.iter().filter(|set| set.is_within(&["workload"])));
    assert!(!loads.is_empty());
    for set in loads {
        Case::load(DESIGN, &[set.as_str()]).expect("a scenario").open(0, Default::default());
    }
}

/// The saved finding would fail to load.
#[test]
fn shrinking_keeps_processes_named_by_faults() {
    let cut = "fault=[{kind='cut',target='zk1',from=['zk2','zk3'],at='1s',for='1s'}]";
    let plan = Case::load("zk-leader-kill", &[cut]).expect("a scenario").scenario.faults.clone();
    let warm = |sets: &[Override]| {
        let sets =
            Vec::from_iter(["fault=[]"].into_iter().chain(sets.iter().map(Override::as_str)));
        let case = Case::load("../fuzz/zookeeper", &sets).ok()?;
        Session::warm(case.scenario, case.registry, 0).ok()
    };
    let is_runnable = |servers: i64, plan: &[_]| {
        let sets = vec![Override::new(&["topology", "roles", "zookeeper"], servers)];
        CaseRunner::new(&warm).judge(&shrink::Case { sets, plan: plan.to_vec() }).is_some()
    };
    assert!(is_runnable(3, &plan) && is_runnable(2, &[]) && !is_runnable(2, &plan));
}

/// Otherwise each ensemble could grant the lock to a different member.
#[test]
fn patroni_keeps_its_lock_in_one_ensemble() {
    let both = ENSEMBLES.lines().nth(1).expect("its servers").replace(" = [", "=[");
    let sets = [&both, "run.horizon=1s", "workload=[]"];
    let case = Case::load("../architectures/database/postgres-sync", &sets).expect("a scenario");
    let counts = |seed| case.open(seed, Watch { census: true, ..Watch::default() }).finish().census;
    let calls = (0..4).flat_map(counts).filter(|row| row.from.starts_with("patroni"));
    let servers = BTreeSet::from_iter(calls.map(|row| row.to).filter(|to| to.starts_with("zk")));
    assert!(!servers.is_empty() && servers.iter().all(|to| &**to <= "zk3"), "{servers:?}");
}
