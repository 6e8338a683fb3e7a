//! Pins the traced failures of the built-in fuzzing designs.

use hadr_runner::Record;

use crate::cli::Folder;
use crate::test_support::Case;
use crate::tidy::files;

fn case(design: &str, sets: &[&str]) -> Case {
    let sets = [&["run.jitter=0s"], sets].concat();
    Case::load(&format!("../fuzz/{design}"), &sets).expect("a committed scenario")
}

fn run(design: &str, sets: &[&str]) -> Record {
    case(design, sets).run(0)
}

fn violates(record: &Record, property: &str) -> bool {
    record.violations.iter().any(|violation| violation.property == property)
}

#[test]
fn fuzzed_replication_factors_survive_one_datanode() {
    let loses_data = |factor: &str| {
        let faults = format!(
            "fault=[{{kind='admin',command='hdfs-dfs-setrep',arguments=['{factor}'],
                     on={{tracepoint='nn/rolled'}}}},
                    {{kind='kill',target='dn4',on={{over='others'}},until='tolerated'}}]"
        );
        let load = "workload=[{service='hdfs-write',clients=1,rate='1/s'}]";
        violates(&case("hdfs-data", &[load, &faults]).run(33), "audit/acked-writes-survive")
    };
    let registry = hadr_integrations::registry();
    let setrep = registry.commands().find(|command| command.name == "hdfs-dfs-setrep");
    let (_, fuzzed) = setrep.expect("the command exists").tried;
    assert!(loses_data("1"));
    assert!(!fuzzed.iter().copied().any(loses_data));
}

/// A client has no timeout, so it waits until TCP stops retransmitting to the old address.
#[test]
fn impala_clients_wait_for_tcp_after_address_change() {
    let hangs = |kind: &str| {
        let fault =
            format!("fault=[{{kind='{kind}',target='impalad',pick='all',at='1s',for='1s'}}]");
        violates(&run("impala-warm", &[&fault]), "service/returns-after-heal")
    };
    assert_eq!(["new-address", "kill"].map(hangs), [true, false]);
}

/// A killed member replays an entry that it never synced, and acknowledges it before a power loss.
#[test]
fn released_etcd_acknowledges_an_unsynced_entry() {
    let faults = "fault=[{kind='supervise',target='etcd',on={over='others'},until='never'},
        {kind='kill',target='etcd2',for='1ms',on={tracepoint='engine/disk-write',effects=0,nth=27}},
        {kind='power-loss',target='etcd2',for='1ms',\
         on={tracepoint='engine/disk-write',effects=0,nth=29}}]";
    let cannot_restart = |profile: &str| {
        let load = "workload=[{service='etcd-write',clients=1,rate='1/s'}]";
        let profile = format!("config.etcd.profile={profile}");
        violates(&case("etcd", &[load, faults, &profile]).run(48_236), "process/restarts")
    };
    assert_eq!(["etcd-3.5", "etcd-3.5-patched"].map(cannot_restart), [true, false]);
}

/// The writer abandons a transaction whose heartbeat was stamped before the jump.
#[test]
fn hive_lock_lasts_longer_if_the_database_clock_is_set_back() {
    let outcome = |by: &str| {
        let faults = format!(
            "fault=[{{kind='clock-jump',target='db1',by='{by}',on={{tracepoint='db/flushed'}}}},
              {{kind='kill',target='hms1',for='1ms',on={{tracepoint='db/flushed',nth=2}}}},
              {{kind='kill',target='busiest-metastore',for='6ms',on={{tracepoint='db/flushed'}}}}]"
        );
        // Only the violations of fuzzed runs and findings name a mechanism.
        let finding = "finding={property='service/returns-after-heal',seed=24,digest='0'}";
        let violations = case("hms-housekeeping", &[&faults, finding]).run(24).violations;
        Vec::from_iter(violations.iter().map(|it| it.claim.contains("its clock was set back")))
    };
    assert_eq!(["-600s", "-60s"].map(outcome), [vec![true], vec![]]);
}

#[test]
fn impala_design_is_light_and_survives_one_impalad() {
    let record = run("impala", &["fault=[{kind='kill',target='catalogd1',at='24m',for='1s'}]"]);
    assert!(record.events < 300_000, "{}", record.events);
    for lost in ["impalad1", "impalad2"] {
        let fault = format!("fault=[{{kind='kill',target='{lost}',at='1s',until='tolerated'}}]");
        assert_eq!(run("impala", &["topology.roles.impalad=2", &fault]).violations, [], "{lost}");
    }
}

#[test]
#[ignore = "run by .ci/long fuzz"]
fn built_in_file_accepts_known_bugs_but_no_weak_design() {
    let accepted = "--accepted builtin/accepted-findings.toml --out out";
    let release = "zookeeper.toml --set config.zookeeper.profile=zookeeper-3.8 --runs 32";
    let folder = Folder::new();
    folder.expect(&format!("fuzz builtin/fuzz/{release} --out out"), 1, "known upstream bug ");
    folder.expect(&format!("fuzz builtin/fuzz/{release} {accepted}"), 0, "accepted in ");
    let weak = format!("fuzz builtin/fuzz/hdfs-ha-reinstalled.toml --runs 16 {accepted}");
    folder.expect(&weak, 1, "wiped disk on journalnode");
}

#[test]
fn every_design_is_labelled_sound_or_weak() {
    for file in files(&["scenarios/fuzz"], "toml") {
        let text = file.text.replace("\\\n", "");
        let labels = ["(sound)", "(deliberately weak)", "needs --program"];
        assert_eq!(labels.iter().filter(|it| text.contains(**it)).count(), 1, "{}", file.path);
    }
}
