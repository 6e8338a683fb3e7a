//! Operators: what somebody was to do, and has not done, does not pass for harmless.
//!
//! Here: commands, typos and restores, each beside its twin that works.
//! Never here: what a command does to its system (`scenarios/cases`).
//! Modelled on: DESIGN 3.6.

use hadr::faults::Group;
use hadr::runner::{Watch, check_commands};
use hadr::scenario::{Document, Vocabulary, load};

use crate::cases::Disk;
use crate::cli::{Folder, outcome};
use crate::runs::Case;

const PAIR: &str = "stock-qjm";
const DATABASES: &str = "database/mysql-async";
const BY_HAND: &str =
    "topology.roles.zkfc = 0\nconfig.hdfs.dfs.ha.automatic-failover.enabled = false";

/// All that is printed of a shipped design under these faults, and the exit status.
fn run(design: &str, more: &str, faults: &[&str]) -> (String, i32) {
    let (folder, faults) = (Folder::new(), faults.join("}, {"));
    let text = format!(
        "include = 'builtin/architectures/{design}.toml'\nfault = [{{{faults}}}]\n{more}\n\
         run = {{ jitter = '0s', horizon = '6m' }}"
    );
    let (text, complaint, status) = outcome(&["run", &folder.file("a.toml", &text), "--details"]);
    (text + &complaint, status)
}

fn command(at: &str, line: &str) -> String {
    let words = Vec::from_iter(line.split(' '));
    format!("kind = 'admin', at = '{at}', command = '{}', arguments = {:?}", words[0], &words[1..])
}

const NN1_HANGS: &str = "kind = 'stop', target = 'nn1', at = '5s', until = 'never'";

#[test]
fn a_run_waits_for_a_slow_command_and_for_what_comes_of_it() {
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
fn a_command_that_hangs_is_told_and_can_be_interrupted() {
    let up = command("0s", "haadmin-transition-to-active nn1");
    let demote = command("15s", "haadmin-transition-to-standby nn1");
    let promote = command("60s", "haadmin-transition-to-active -forceactive nn2");
    let interrupt = "kind = 'restart', target = 'haadmin@namenode', at = '40s', down = '1s'";
    let plan = [&up, NN1_HANGS, &demote, &promote, interrupt];
    let (text, status) = run(PAIR, BY_HAND, &plan[..4]);
    assert!(status == 3 && text.contains("command was still running"), "{text}");
    let (text, _) = run(PAIR, BY_HAND, &plan);
    assert!(
        text.contains("became active for ns1 (epoch 2)") && !text.contains("still running"),
        "{text}"
    );
    assert_eq!(text.matches("died while running an operator command").count(), 1, "{text}");
}

#[test]
fn a_command_that_fails_unnoticed_says_nothing_of_what_it_costs() {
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
fn a_search_gives_a_typo_to_those_who_read_its_key() {
    let case = Case::load("base", &[]).expect("a case");
    let offered = case.scenario.palette(&Vocabulary::of(&case.registry)).typos;
    let aimed = case.open(0, Watch::default()).aimed(&offered);
    let readers = |key| {
        let of = aimed.iter().filter(|typos| typos.lines[0].0 == key).flat_map(|typos| &typos.of);
        Vec::from_iter(of.map(Group::phrase)).join(" ")
    };
    let keys = ["ha.zookeeper.session-timeout.ms", "dfs.ha.log-roll.period", "syncLimit"];
    assert_eq!(keys.map(readers), ["zkfc1 zkfc2", "nn1 nn2", "zk1 zk2 zk3"]);
}

#[test]
fn a_command_that_nobody_has_heard_yet_has_not_ended() {
    let stop = "kind = 'stop', target = 'haadmin@namenode', at = '2s', until = 'never'";
    let (text, status) = run(PAIR, "", &[stop, &command("5s", "haadmin-failover")]);
    assert!(status == 3 && text.contains("command was still running"), "{text}");
}

#[test]
fn a_run_lasts_until_users_are_led_back() {
    let case = Case::load("sites/users-return", &["fault.1.at=15m", "fault.2.at=15m"]);
    let moments = case.expect("a case").run(0).moments;
    assert!(moments.iter().any(|moment| moment.name == "sites/returned"), "{moments:?}");
}

/// One that is refused would take its disaster out of the default comparison, without a failure.
#[test]
fn a_shipped_design_takes_the_commands_of_the_shipped_disasters() {
    let design = Case::load("../architectures/whole/warm-standby", &[]).expect("a design");
    let (words, mut tried) = (Vocabulary::of(&design.registry), 0);
    let folders = ["database", "sites"].map(|of| format!("scenarios/disasters/{of}"));
    for file in folders.iter().flat_map(|folder| std::fs::read_dir(folder).expect("a folder")) {
        let file = file.expect("a file").path().display().to_string();
        let document = load(&file, &[], &Disk, &words).expect("it is right").document;
        if let Document::Disaster(disaster) = document
            && let Ok(scenario) = design.scenario.under(&disaster, &words)
        {
            assert_eq!(check_commands(&scenario, &design.registry), Ok(()), "{file}");
            tried += 1;
        }
    }
    assert!(10 < tried, "{tried}");
}

#[test]
fn a_typo_is_in_the_line_that_counts_or_has_not_struck() {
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
        let told =
            ["does not read that configuration key", "(epoch 2)"].map(|words| text.contains(words));
        assert!(text.contains(" killed") && told == [!is_read; 2], "{typo}: {text}");
    }
}

#[test]
fn a_restore_takes_files_of_another_that_its_target_can_start_from() {
    for (design, target, from, strikes) in [
        (PAIR, "jn1", "nn2", false),
        (PAIR, "jn1", "jn1", false),
        (PAIR, "jn1", "journalnode", true),
        ("secondary-namenode", "nn1", "snn1", true),
    ] {
        let restore = format!("kind = 'restore', target = '{target}', from = '{from}', at = '9s'");
        let (text, _) = run(design, "", &[&restore]);
        assert!(
            text.contains(if strikes {
                "restored from a copy"
            } else {
                "matches no other process"
            }),
            "{text}"
        );
    }
}

#[test]
fn what_could_have_no_effect_is_refused() {
    let picked = "kind = 'kill', target = 'zk-majority', pick = 'first', at = '1s', for = '1s'";
    for (design, fault, why) in [
        (DATABASES, command("1s", "database-damage db3"), "expected no arguments"),
        (DATABASES, command("1s", "database-demote db1 db1"), "cannot replicate from itself"),
        (PAIR, command("1s", "haadmin-failover -forcefence"), "when automatic failover is enabled"),
        (PAIR, picked.to_string(), "`pick` has no effect"),
    ] {
        let (text, status) = run(design, "", &[&fault]);
        assert!(status == 2 && text.contains(why), "{text}");
    }
    let (folder, early) = (Folder::new(), command("0s", "haadmin-failover"));
    let early = folder.file("early.toml", &format!("fault = [{{{early}}}]"));
    let (_, why, _) = outcome(&["run", "builtin/architectures/stock-qjm.toml", "--under", &early]);
    assert!(why.contains("is part of start-up"), "{why}");
}

#[test]
fn nothing_runs_on_a_dark_host_and_nobody_there_is_busiest() {
    let dark =
        |whom, at| format!("kind = 'power-loss', target = '{whom}', at = '{at}', for = '1m'");
    let format = command("9s", "namenode-initialize-shared-edits nn1");
    let restart = "kind = 'restart', target = 'nn1', at = '20s', down = '1s'";
    let (text, _) = run(PAIR, "", &[&dark("nn1", "5s"), &format, restart]);
    assert!(
        text.contains("no process was available") && text.contains("waiting for the host"),
        "{text}"
    );
    let [first, second] = ["10s", "15s"].map(|at| dark("busiest-metastore", at));
    let (text, _) = run(DATABASES, "", &[&first, &second]);
    assert!(text.contains("× hms1") && text.contains("× hms2"), "{text}");
}
