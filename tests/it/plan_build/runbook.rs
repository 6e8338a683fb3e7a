//! Every step of a runbook is complete, and its commands can run.

use std::collections::BTreeSet;
use std::process::Command;

use super::super::cli::Folder;
use super::{Planned, assert_none, selected_plans};

pub(super) fn blocks(runbook: &str) -> Vec<&str> {
    let fenced = runbook.split("```").skip(1).step_by(2);
    fenced.filter_map(|it| it.strip_prefix("sh\n")).collect()
}

#[test]
fn every_step_has_an_owner_a_time_and_a_check() {
    assert_none(|plan, problems| {
        let steps = Vec::from_iter(plan.files["runbook.md"].split("\n#### ").skip(1));
        assert!(!steps.is_empty());
        for step in steps.iter().map(|rest| rest.split("\n##").next().unwrap()) {
            let title = step.lines().next().unwrap();
            let check = step.split_once("\nCheck:\n").map_or("", |(_, rest)| rest);
            let has_check = blocks(check).first().is_some_and(|block| !block.trim().is_empty());
            let has_blank = ["Who: .", "time: ."].iter().any(|it| step.contains(it));
            let has_owner = step.contains("\nWho: ") && step.contains(". Expected time: ");
            if !has_check || !has_owner || has_blank {
                problems.push(title.to_owned());
            }
        }
    });
}

/// Whether `[USER@]GROUP[+GROUP][.N]` names a host.
fn has_host(plan: &Planned, cluster: &str, target: &str) -> bool {
    let target = target.rsplit('@').next().unwrap();
    let (names, number) = target.split_once('.').unwrap_or((target, "1"));
    let groups = plan.groups(cluster);
    let is_in_all = |host: &&&str| {
        names.split('+').all(|name| groups.get(name).is_some_and(|hosts| hosts.contains(host)))
    };
    let hosts = BTreeSet::from_iter(groups.values().flatten().filter(is_in_all));
    number.parse().is_ok_and(|number: usize| number <= hosts.len())
}

#[test]
fn commands_name_groups_and_files_that_exist() {
    assert_none(|plan, problems| {
        for line in blocks(&plan.files["runbook.md"]).into_iter().flat_map(str::lines) {
            let words = line.split(|c: char| c.is_whitespace() || "'\"();".contains(c));
            let mut words = words.filter(|word| !word.is_empty() && !word.starts_with("--"));
            // The cluster in whose folder the rest of the line runs.
            let mut cluster = None;
            while let Some(word) = words.next() {
                let is_relative = word.starts_with("bin/") || word.starts_with("cron/");
                let path = match cluster {
                    _ if word.starts_with("build/") => word.to_owned(),
                    Some(cluster) if is_relative => format!("{cluster}/{word}"),
                    _ => continue,
                };
                if !plan.files.keys().any(|known| known.starts_with(&path)) {
                    problems.push(format!("no {path}"));
                } else if let Some(own) = word.strip_suffix("/on") {
                    cluster = Some(own);
                    let target = words.next().unwrap();
                    if !target.contains('$') && !has_host(plan, own, target) {
                        problems.push(format!("no host for {word} {target}"));
                    }
                }
            }
        }
    });
}

#[test]
fn steps_mention_only_the_systems_of_the_plan() {
    let words = [
        ("namenode", &["HDFS", "NameNode", "DistCp"][..]),
        ("hbase_master", &["HBase"]),
        ("kafka_broker", &["Kafka", "MirrorMaker"]),
        ("kudu_master", &["Kudu"]),
        ("metastore", &["Metastore", "MariaDB"]),
        ("impalad", &["Impala"]),
        ("zookeeper", &["ZooKeeper"]),
    ];
    assert_none(|plan, problems| {
        let has = |role| plan.clusters().any(|cluster| plan.groups(cluster).contains_key(role));
        for word in words.iter().filter(|(role, _)| !has(*role)).flat_map(|row| row.1) {
            // The introduction lists the software of the drills.
            let (_, procedures) = plan.files["runbook.md"].split_once("\n## ").unwrap();
            let lines = procedures.lines().filter(|line| line.contains(word));
            problems.extend(lines.map(|line| format!("{word}: {line}")));
        }
    });
}

#[test]
#[ignore = "run by .ci/run: needs shellcheck"]
fn scripts_and_commands_pass_shellcheck() {
    let is_shell = |(path, text): &(&String, &String)| {
        path.ends_with(".sh") || text.lines().next().is_some_and(|it| it.ends_with("bash"))
    };
    let scripts = selected_plans().flat_map(|plan| plan.built().filter(is_shell).map(|it| &**it.1));
    let commands = selected_plans().flat_map(|plan| blocks(&plan.files["runbook.md"]));
    let folder = Folder::new();
    let texts = BTreeSet::from_iter(scripts.chain(commands)).into_iter().enumerate();
    let paths = texts.map(|(number, text)| folder.file(&number.to_string(), text));

    // Notes are left out, because commands for other hosts are in single quotes on purpose.
    let mut shellcheck = Command::new("shellcheck");
    shellcheck.args(["--shell=bash", "--severity=warning"]).args(paths);
    let output = shellcheck.output().expect("shellcheck is installed");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
}

/// A stretched cluster still serves after the loss or isolation of one half.
#[test]
#[ignore = "run by .ci/long plans"]
fn no_stretched_cluster_is_fenced_while_one_half_serves() {
    let mut checked = 0;
    for plan in selected_plans().chain([Planned::named("stretched-and-standby")]) {
        let is_stretched = |cluster: &str| plan.groups(cluster).contains_key("site_partner");
        let disasters = plan.files["runbook.md"].split("\n## ");
        let disasters = disasters.filter(|text| text.starts_with("The production site is "));

        for procedure in disasters.flat_map(|text| text.split("\n### ").skip(1)) {
            let preface = procedure.split("\n#### ").next().unwrap();
            let is_fenced = |cluster: &str| {
                let uses_cluster = |line: &&str| line.starts_with(&format!("{cluster}/"));
                let mut commands = procedure.lines().filter(uses_cluster);
                commands.any(|line| line.contains("bin/fence") || line.contains("bin/close-site"))
            };
            if plan.clusters().any(|cluster| is_stretched(cluster) && is_fenced(cluster)) {
                assert!(preface.contains("only if both halves"), "{}: {preface}", plan.name);
                checked += 1;
            }
        }
    }
    assert!(checked >= 2, "both the loss and the isolation of a site are checked");
}

#[test]
#[ignore = "run by .ci/long plans"]
fn each_cluster_names_the_versions_that_were_simulated() {
    let versions = |plan: &'static Planned, cluster: &str| {
        let lines = plan.files[&format!("{cluster}/versions.txt")].lines();
        Vec::from_iter(lines.filter(|line| !line.starts_with('#')))
    };
    for plan in selected_plans() {
        let mut named = BTreeSet::new();
        for cluster in plan.clusters() {
            let own = versions(plan, cluster);
            let cell = format!(" | {} | ", own.join(", "));
            assert!(!own.is_empty() && plan.files["runbook.md"].contains(&cell), "{}", plan.name);
            named.extend(own);
        }
        let scenarios = plan.files.iter().filter(|(path, _)| path.starts_with("scenarios/"));
        let lines = scenarios.flat_map(|(_, text)| text.lines());
        for selected in lines.filter_map(|line| line.strip_prefix("profile = ")) {
            assert!(named.contains(selected.trim_matches('"')), "{}: {selected}", plan.name);
        }
    }
    assert_eq!(versions(Planned::named("stretched-kafka"), "build/app"), ["kafka-3.9"]);
    assert!(versions(Planned::named("engines"), "build/app").contains(&"impala-5.0"));
}

#[test]
fn the_contents_and_the_emergencies_come_first() {
    for plan in selected_plans() {
        let runbook = &plan.files["runbook.md"];
        let titles = Vec::from_iter(runbook.lines().filter_map(|line| line.strip_prefix("## ")));
        let contents = runbook.split("\n\n").nth(1).unwrap().lines();
        let linked = contents.map(|line| line.strip_prefix("- [")?.split(']').next());
        assert_eq!(Option::from_iter(linked), Some(titles.clone()), "{}", plan.name);
        assert_eq!(titles[0], "The production site is lost");
        let mut after_set_up = titles.iter().skip_while(|title| **title != "Set-up");
        assert!(after_set_up.all(|title| !title.contains("lost") && !title.contains("Restore")));
    }
}
