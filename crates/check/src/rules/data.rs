//! Rules for HDFS blocks after a rack, power or DataNode failure.
//!
//! Based on Hadoop's `BlockPlacementPolicyDefault`, `DataStreamer` and `DNConf`.

use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;

use crate::design::Design;
use crate::family::Family;
use crate::finding::{Finding, Rule, Severity};
use crate::reproduction::{Reproduction, Symptom, Workload, fault, hadoop, seconds};

const ONE_RACK: Rule = Rule {
    id: "data/racks-unknown",
    severity: Severity::Warning,
    title: "rack awareness is not configured",
    because: "without net.topology.script.file.name all DataNodes are in /default-rack, so all \
              replicas of a block may be placed in one physical rack",
};
const UNSYNCED: Rule = Rule {
    id: "data/blocks-in-memory",
    severity: Severity::Note,
    title: "a power failure loses recently written blocks",
    because: "unless dfs.datanode.synconclose is set, a DataNode acknowledges data that is only \
              in the page cache; Linux flushes it about 30 s later",
};
const UNREACHABLE_DATANODE: Rule = Rule {
    id: "data/silent-datanode",
    severity: Severity::Note,
    title: "an unreachable DataNode delays writes for up to 15 minutes",
    because: "the NameNode assigns the DataNode to write pipelines until it is marked dead (630 \
              s, plus up to 305 s), and each affected file waits for dfs.client.socket-timeout",
};

pub(super) const FAMILY: Family = Family {
    name: "data",
    about: "HDFS blocks after a rack, power or DataNode failure",
    rules: &[&ONE_RACK, &UNSYNCED, &UNREACHABLE_DATANODE],
    find,
};

const SCRIPT: &str = "net.topology.script.file.name";
const SYNC_ON_CLOSE: &str = "dfs.datanode.synconclose";
const TIMEOUT: &str = "dfs.client.socket-timeout";
const AVOID_STALE: &str = "dfs.namenode.avoid.write.stale.datanode";
/// Longer socket timeouts are reported.
const TIMEOUT_MAX: SimDuration = SimDuration::from_secs(30);

fn find(design: &Design<'_>) -> Vec<Finding> {
    let (Some(datanode), Some(namenode)) =
        (design.of_role("datanode").next(), design.of_role("namenode").next())
    else {
        return Vec::new();
    };
    let topology = &design.scenario.topology;
    let racks: BTreeSet<usize> =
        design.of_role("datanode").map(|datanode| topology.hosts[datanode.host].rack).collect();
    let (mut found, files) = (Vec::new(), Workload::Files(namenode.group.as_deref()));
    let script = design.effective_value(namenode, SCRIPT);
    if let (Some(last), true) = (racks.last(), 1 < racks.len() && script.text.is_empty()) {
        let rack = &topology.racks[*last].name;
        let faults = [fault("power-loss", &format!("rack:{rack}"), "10s", "never")];
        let description = format!("rack {rack} loses power");
        let elsewhere = &topology.racks[*racks.first().expect("there are two")].name;
        let load = (files, Some(elsewhere.as_str()));
        let repro = Reproduction::from_rack(&description, load, &faults, Symptom::Lost);
        let repro = repro.set("run.warm_up=\"5m\"".to_string());
        let finding = Finding::about(&ONE_RACK, design.source_of(&script)).explain(
            "All replicas of a block may be in one rack. If that rack loses its switch or power, \
             some files become unreadable.",
            format!("{SCRIPT} = /etc/hadoop/conf/topology.sh"),
        );
        let overrides = vec![format!("config.core.{SCRIPT}=\"/etc/hadoop/conf/topology.sh\"")];
        found.push(finding.with_reproduction(repro.with_fix(overrides)));
    }
    let syncs = design.effective_value(datanode, SYNC_ON_CLOSE);
    if syncs.text == "false" {
        // Cut the power twice, because one cut may come just after a page cache flush.
        let cuts = ["10s", "160s"].map(|at| fault("power-loss", "datanode", at, "10s"));
        let repro =
            Reproduction::new("all DataNodes lose power, twice", files, &cuts, Symptom::Lost);
        let repro = repro.set("run.horizon=\"10m\"".to_string());
        let finding = Finding::about(&UNSYNCED, design.source_of(&syncs)).explain(
            "If all DataNodes lose power at once, files written in the last 30 s are lost, even \
             if they were closed.",
            format!("{SYNC_ON_CLOSE} = true\n(Recommended if the site has a single power supply.)"),
        );
        found.push(finding.with_reproduction(repro.with_fix(vec![hadoop(SYNC_ON_CLOSE, "true")])));
    }
    let (timeout, avoid_stale) =
        (design.effective_value(namenode, TIMEOUT), design.effective_value(namenode, AVOID_STALE));
    if let Some(duration) =
        timeout.span.filter(|duration| TIMEOUT_MAX < *duration && avoid_stale.text == "false")
    {
        let isolated = [fault("silence", "busiest-datanode", "10s", "never")];
        let description = "a DataNode's host is isolated";
        let repro = Reproduction::new(description, files, &isolated, Symptom::SomeWait);
        let waits = match duration {
            SimDuration::MAX => "indefinitely".to_string(),
            _ => format!("for {} s or more", seconds(duration)),
        };
        let finding = Finding::about(&UNREACHABLE_DATANODE, design.source_of(&timeout)).explain(
            format!(
                "If a DataNode's host becomes unreachable, it is still chosen for new files for \
                 10 to 15 minutes. Each affected write blocks {waits}."
            ),
            format!("{TIMEOUT} = 10000\n{AVOID_STALE} = true"),
        );
        let overrides = vec![hadoop(TIMEOUT, "10000"), hadoop(AVOID_STALE, "true")];
        found.push(finding.with_reproduction(repro.with_fix(overrides)));
    }
    found
}
