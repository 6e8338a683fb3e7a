//! Tests that operator commands, misconfigurations and restores that have no effect are reported as
//! such.

use hadr_faults::Group;
use hadr_runner::{Watch, check_commands};
use hadr_scenario::{Document, Vocabulary, load};

use crate::cases::Disk;
use crate::cli::{Folder, outcome};
use crate::test_support::Case;

const PAIR: &str = "stock-qjm";
const DATABASES: &str = "database/mysql-async";
const MANUAL_FAILOVER: &str =
    "topology.roles.zkfc = 0\nconfig.hdfs.dfs.ha.automatic-failover.enabled = false";

/// Runs a built-in design with these faults. Returns the combined output and exit status.
fn run(design: &str, more: &str, faults: &[&str]) -> (String, i32) {
    let (folder, faults) = (Folder::new(), faults.join("}, {"));
    let text = format!(
        "include = 'builtin/architectures/{design}.toml'\nfault = [{{{faults}}}]\n{more}\n\
         run = {{ jitter = '0s', horizon = '6m' }}"
    );
    let (text, stderr, status) = outcome(&["run", &folder.file("a.toml", &text), "--details"]);
    (text + &stderr, status)
}

fn command(at: &str, line: &str) -> String {
    let words = Vec::from_iter(line.split(' '));
    format!("kind = 'admin', at = '{at}', command = '{}', arguments = {:?}", words[0], &words[1..])
}

const NN1_HANGS: &str = "kind = 'stop', target = 'nn1', at = '5s', until = 'never'";

#[test]
fn run_waits_for_slow_command_and_its_effects() {
    let three = "topology.roles = { namenode = 3, zkfc = 3 }\n\
                 config.hdfs.ha.failover-controller.cli-check.rpc-timeout.ms = 60000";
    let (text, _) = run(PAIR, three, &[NN1_HANGS, &command("10s", "haadmin-failover")]);
    assert!(
        (text.contains(" command failed") || text.contains(" command succeeded"))
            && text.contains("requests fail or hang"),
        "{text}"
    );
}

#[test]
fn hung_command_is_reported_and_interruptible() {
    let up = command("0s", "haadmin-transition-to-active nn1");
    let demote = command("15s", "haadmin-transition-to-standby nn1");
    let promote = command("60s", "haadmin-transition-to-active -forceactive nn2");
    let interrupt = "kind = 'restart', target = 'haadmin@namenode', at = '40s', down = '1s'";
    let plan = [&up, NN1_HANGS, &demote, &promote, interrupt];
    let (text, status) = run(PAIR, MANUAL_FAILOVER, &plan[..4]);
    assert!(status == 3 && text.contains("command was still running"), "{text}");
    let (text, _) = run(PAIR, MANUAL_FAILOVER, &plan);
    assert!(
        text.contains("became active for ns1 (epoch 2)") && !text.contains("still running"),
        "{text}"
    );
    assert_eq!(text.matches("died while running an operator command").count(), 1, "{text}");
}

#[test]
fn failed_command_is_not_a_valid_injection() {
    let is_blank = |plan: &[&str]| {
        let plan = format!("fault=[{{{}}}]", plan.join("}, {"));
        Case::load("base", &[&plan]).expect("a case").run(0).is_blank()
    };
    let refused = |at| command(at, "haadmin-transition-to-standby nn1");
    let harmless = "kind = 'kill', target = 'jn1', at = '1s', for = '1s'";
    assert!(is_blank(&[&refused("5s")]));
    assert!(!is_blank(&[&refused("5s"), harmless]));
    assert!(!is_blank(&[&refused("0s"), &command("5s", "fencing-scripts fail")]));
    assert!(!is_blank(&[&refused("5s"), &command("9s", "haadmin-failover")]));
}

#[test]
fn fuzzer_misconfigures_only_readers_of_key() {
    let case = Case::load("base", &[]).expect("a case");
    let offered = case.scenario.fault_space(&Vocabulary::of(&case.registry)).typos;
    let aimed = case.open(0, Watch::default()).effective_misconfigurations(&offered);
    let readers = |key| {
        let of = aimed.iter().filter(|typos| typos.lines[0].0 == key).flat_map(|typos| &typos.of);
        Vec::from_iter(of.map(Group::phrase)).join(" ")
    };
    let keys = ["ha.zookeeper.session-timeout.ms", "dfs.ha.log-roll.period", "syncLimit"];
    assert_eq!(keys.map(readers), ["zkfc1 zkfc2", "nn1 nn2", "zk1 zk2 zk3"]);
}

#[test]
fn undelivered_command_counts_as_unfinished() {
    let stop = "kind = 'stop', target = 'haadmin@namenode', at = '2s', until = 'never'";
    let (text, status) = run(PAIR, "", &[stop, &command("5s", "haadmin-failover")]);
    assert!(status == 3 && text.contains("command was still running"), "{text}");
}

#[test]
fn run_waits_for_site_failback() {
    let case = Case::load("sites/users-return", &["fault.1.at=15m", "fault.2.at=15m"]);
    let moments = case.expect("a case").run(0).moments;
    assert!(moments.iter().any(|moment| moment.name == "sites/returned"), "{moments:?}");
}

/// A rejected command would silently drop its disaster from the default comparison.
#[test]
fn builtin_design_accepts_builtin_disaster_commands() {
    let design = Case::load("../architectures/whole/warm-standby", &[]).expect("a design");
    let (vocabulary, mut tried) = (Vocabulary::of(&design.registry), 0);
    let folders = ["database", "sites"].map(|of| format!("scenarios/disasters/{of}"));
    for file in folders.iter().flat_map(|folder| std::fs::read_dir(folder).expect("a folder")) {
        let file = file.expect("a file").path().display().to_string();
        let document = load(&file, &[], &Disk, &vocabulary).expect("it is right").document;
        if let Document::Disaster(disaster) = document
            && let Ok(scenario) = design.scenario.with_disaster(&disaster, &vocabulary)
        {
            assert_eq!(check_commands(&scenario, &design.registry), Ok(()), "{file}");
            tried += 1;
        }
    }
    assert!(10 < tried, "{tried}");
}

#[test]
fn misconfiguration_overrides_effective_key_or_is_skipped() {
    let own = "config.hdfs.'dfs.ha.fencing.methods.ns1.nn2' = 'shell(/bin/true)'";
    for (target, suffix, more, is_read) in [
        ("zkfc1", "", "", true),
        ("zkfc1", "", own, true),
        ("zkfc1", ".prod", "", false),
        ("nn1", "", "", false),
    ] {
        let typo = format!(
            "kind = 'typo', target = '{target}', key = 'dfs.ha.fencing.methods{suffix}', \
             value = 'shell(/bin/false)', at = '10s', until = 'never'"
        );
        let kill = "kind = 'kill', target = 'nn2', at = '40s', until = 'never'";
        let (text, _) = run(PAIR, more, &[&typo, kill]);
        let found =
            ["does not read that configuration key", "(epoch 2)"].map(|words| text.contains(words));
        assert!(text.contains(" killed") && found == [!is_read; 2], "{typo}: {text}");
    }
}

#[test]
fn restore_requires_compatible_source() {
    for (design, target, from, is_injected) in [
        (PAIR, "jn1", "nn2", false),
        (PAIR, "jn1", "jn1", false),
        (PAIR, "jn1", "journalnode", true),
        ("secondary-namenode", "nn1", "snn1", true),
    ] {
        let restore = format!("kind = 'restore', target = '{target}', from = '{from}', at = '9s'");
        let (text, _) = run(design, "", &[&restore]);
        assert!(
            text.contains(if is_injected {
                "restored from a copy"
            } else {
                "matches no other process"
            }),
            "{text}"
        );
    }
}

#[test]
fn rejects_ineffective_operator_actions() {
    let picked = "kind = 'kill', target = 'zk-majority', pick = 'first', at = '1s', for = '1s'";
    for (design, fault, message) in [
        (DATABASES, command("1s", "database-damage db3"), "expected no arguments"),
        (DATABASES, command("1s", "database-demote db1 db1"), "cannot replicate from itself"),
        (PAIR, command("1s", "haadmin-failover -forcefence"), "when automatic failover is enabled"),
        (PAIR, picked.to_string(), "`pick` has no effect"),
    ] {
        let (text, status) = run(design, "", &[&fault]);
        assert!(status == 2 && text.contains(message), "{text}");
    }
    let (folder, early) = (Folder::new(), command("0s", "haadmin-failover"));
    let early = folder.file("early.toml", &format!("fault = [{{{early}}}]"));
    let (_, message, _) =
        outcome(&["run", "builtin/architectures/stock-qjm.toml", "--under", &early]);
    assert!(message.contains("is part of start-up"), "{message}");
}

#[test]
fn powered_off_host_runs_nothing_and_is_not_selected() {
    let power_loss =
        |target, at| format!("kind = 'power-loss', target = '{target}', at = '{at}', for = '1m'");
    let format = command("9s", "namenode-initialize-shared-edits nn1");
    let restart = "kind = 'restart', target = 'nn1', at = '20s', down = '1s'";
    let (text, _) = run(PAIR, "", &[&power_loss("nn1", "5s"), &format, restart]);
    assert!(
        text.contains("no process was available") && text.contains("waiting for the host"),
        "{text}"
    );
    let [first, second] = ["10s", "15s"].map(|at| power_loss("busiest-metastore", at));
    let (text, _) = run(DATABASES, "", &[&first, &second]);
    assert!(text.contains("× hms1") && text.contains("× hms2"), "{text}");
}
