//! Two clusters: each is judged by itself, and neither hides or is blamed for what the other does.
//!
//! Here: small designs of two ensembles or nameservices; what a search draws and shrinks in them.
//! Never here: copies from one to the other (`sites`).
//! Modelled on: -

use std::collections::BTreeSet;

use hadr::campaign::finding::Workbench;
use hadr::campaign::shrink;
use hadr::faults::Group;
use hadr::runner::{Session, Watch};
use hadr::scenario::Vocabulary;

use crate::cli::{Folder, outcome};
use crate::runs::Case;

const RUN: &str = "run = { warm_up = '10s', horizon = '25m', stability = '5s', jitter = '0s' }\n";
const ENSEMBLES: &str = "
topology.roles.zookeeper = [{ count = 3, group = 'a' }, { count = 3, group = 'b' }]
config.zookeeper.profile = 'zookeeper-3.9'
";

/// A client of the service in each of these groups.
fn called(service: &str, groups: [&str; 2]) -> String {
    let load = |group| format!("{{ service = '{service}', clients = 1, group = '{group}' }}");
    format!("workload = [{}]\n", groups.map(load).join(", "))
}

/// What `hadr run` says of it on both streams, and its exit status.
fn run(parts: &[&str]) -> (String, i32) {
    let folder = Folder::new();
    let file = folder.file("two.toml", &format!("{RUN}{}", parts.concat()));
    let (text, complaints, status) = outcome(&["run", &file]);
    (text + &complaints, status)
}

#[test]
fn a_cluster_that_serves_does_not_answer_for_one_that_stays_away() {
    let faults = "fault = [{ kind = 'kill', target = 'zk4', at = '1s', until = 'tolerated' },
                           { kind = 'kill', target = 'zk5', at = '1s', until = 'tolerated' }]";
    let (text, status) = run(&[ENSEMBLES, &called("zk-write", ["a", "b"]), faults]);
    assert!(
        status == 1 && text.contains("zk-write (in the group of zkclient2) served no requests"),
        "{text}"
    );
    let (text, status) = run(&[ENSEMBLES, &called("zk-write", ["a", "a"]), faults]);
    assert!(status == 0, "{text}");
}

#[test]
fn what_the_clients_of_one_cluster_share_is_not_the_other_ones() {
    let nameservices = "
topology.roles.namenode = [{ count = 1, group = 'a' }, { count = 1, group = 'b' }]
config.hdfs.dfs.ha.automatic-failover.enabled = false
";
    for (servers, service) in [(ENSEMBLES, "zk-shared"), (nameservices, "hdfs-shared")] {
        let (text, status) = run(&[servers, &called(service, ["a", "b"])]);
        assert_eq!(status, 0, "{text}");
    }
}

#[test]
fn a_client_of_an_ensemble_that_is_not_there_is_refused() {
    let other = "topology.roles.namenode = { count = 1, group = 'c' }\n";
    let (text, status) = run(&[ENSEMBLES, other, &called("zk-write", ["a", "c"])]);
    assert!(status == 2 && text.contains("requires a ZooKeeper server in its group"), "{text}");
}

/// Reads are not judged while two lead one thing; two things have two leaders all the time.
#[test]
fn leaders_of_two_ensembles_do_not_excuse_a_namenode_that_forgets() {
    let lies = "
topology.roles.namenode = 1
workload = [{ service = 'hdfs-shared', clients = 1, rate = '1/s' }]
fault = [{ kind = 'disk-lie', target = 'nn1', at = '1s', for = '12s' },
         { kind = 'power-loss', target = 'nn1', at = '10s', for = '1s' }]
";
    let folder = Folder::new();
    let file = folder.file("lies.toml", &format!("{RUN}{ENSEMBLES}{lies}"));
    let says = |seed: u64| outcome(&["run", &file, "--seed", &seed.to_string()]).0;
    // Under a third of the seeds only the last look at the files shows what was forgotten.
    assert!((0..8).any(|seed| says(seed).contains("service/linearizable")));
}

#[test]
fn a_search_wipes_a_disk_of_each_quorum_and_keeps_clusters_apart_when_it_shrinks() {
    const DESIGN: &str = "../architectures/sites/warm-standby";
    let case = Case::load(DESIGN, &[]).expect("a committed scenario");
    let palette = case.scenario.palette(&Vocabulary::of(&case.registry));
    for last in ["zk3", "zk6", "jn3", "jn6"] {
        assert!(palette.wiped.contains(&(Group::Process(last.to_string()), None)), "{last}");
    }
    let smaller = case.scenario.smaller(&BTreeSet::new());
    assert!(!smaller.iter().any(|set| set.starts_with("topology.roles.zookeeper")), "{smaller:?}");
    let loads = Vec::from_iter(smaller.iter().filter(|set| set.starts_with("workload")));
    assert!(!loads.is_empty());
    for set in loads {
        Case::load(DESIGN, &[set]).expect("a scenario").open(0, Default::default());
    }
}

/// Its file would not load.
#[test]
fn a_smaller_design_without_somebody_whom_a_fault_names_is_no_case() {
    let cut = "fault=[{kind='cut',target='zk1',from=['zk2','zk3'],at='1s',for='1s'}]";
    let plan = Case::load("zk-leader-kill", &[cut]).expect("a scenario").scenario.faults.clone();
    let warm = |sets: &[String]| {
        let sets = Vec::from_iter(["fault=[]"].into_iter().chain(sets.iter().map(String::as_str)));
        let case = Case::load("../fuzz/zookeeper", &sets).ok()?;
        Session::warm(case.scenario, case.registry, 0).ok()
    };
    let is_judged = |servers: u32, plan: &[_]| {
        let sets = vec![format!("topology.roles.zookeeper={servers}")];
        Workbench::new(&warm).judge(&shrink::Case { sets, plan: plan.to_vec() }).is_some()
    };
    assert!(is_judged(3, &plan) && is_judged(2, &[]) && !is_judged(2, &plan));
}

/// Each ensemble would give it to one of them.
#[test]
fn patroni_keeps_its_lock_in_one_ensemble() {
    let both = ENSEMBLES.lines().nth(1).expect("its servers").replace(" = [", "=[");
    let sets = [&both, "run.horizon=1s", "workload=[]"];
    let case = Case::load("../architectures/database/postgres-sync", &sets).expect("a scenario");
    let census = |seed| case.open(seed, Watch { census: true, ..Watch::default() }).finish().census;
    let calls = (0..4).flat_map(census).filter(|row| row.from.starts_with("patroni"));
    let called = BTreeSet::from_iter(calls.map(|row| row.to).filter(|to| to.starts_with("zk")));
    assert!(!called.is_empty() && called.iter().all(|to| &**to <= "zk3"), "{called:?}");
}
