//! Data: whether blocks outlive a rack, a power cut, a silent DataNode.
//!
//! Here: rules over DataNodes and what clients expect of them.
//! Never here: NameNodes and their edits (`disks`, `failover`).
//! Modelled on: Hadoop `BlockPlacementPolicyDefault`, `DataStreamer`, `DNConf`.

use std::collections::BTreeSet;

use super::Family;
use super::design::Design;
use super::drill::{Drill, Load, Shows, fault, hadoop, seconds};
use super::finding::{Finding, Rule, Severity};
use crate::engine::time::SimDuration;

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
const SILENT: Rule = Rule {
    id: "data/silent-datanode",
    severity: Severity::Note,
    title: "an unreachable DataNode delays writes for up to 15 minutes",
    because: "the NameNode assigns the DataNode to write pipelines until it is marked dead (630 \
              s, plus up to 305 s), and each affected file waits for dfs.client.socket-timeout",
};

pub(super) const FAMILY: Family = Family {
    name: "data",
    about: "HDFS blocks after a rack, power or DataNode failure",
    rules: &[&ONE_RACK, &UNSYNCED, &SILENT],
    find,
};

const SCRIPT: &str = "net.topology.script.file.name";
const SYNCS: &str = "dfs.datanode.synconclose";
const TIMEOUT: &str = "dfs.client.socket-timeout";
const AVOIDS: &str = "dfs.namenode.avoid.write.stale.datanode";
/// Who waits longer has waited for a time-out of minutes.
const PATIENCE_MAX: SimDuration = SimDuration::from_secs(30);

fn find(design: &Design<'_>) -> Vec<Finding> {
    let (Some(datanode), Some(namenode)) =
        (design.of_role("datanode").next(), design.of_role("namenode").next())
    else {
        return Vec::new();
    };
    let topology = &design.scenario.topology;
    let racks: BTreeSet<usize> =
        design.of_role("datanode").map(|datanode| topology.hosts[datanode.host].rack).collect();
    let (mut found, files) = (Vec::new(), Load::Files(namenode.group.as_deref()));
    let script = design.reads(namenode, SCRIPT);
    if let (Some(last), true) = (racks.last(), 1 < racks.len() && script.text.is_empty()) {
        let rack = &topology.racks[*last].name;
        let gone = [fault("power-loss", &format!("rack:{rack}"), "10s", "never")];
        let injury = format!("rack {rack} loses power");
        let elsewhere = &topology.racks[*racks.first().expect("there are two")].name;
        let load = (files, Some(elsewhere.as_str()));
        let drill = Drill::from_rack(&injury, load, &gone, Shows::Lost);
        let drill = drill.set("run.warm_up=\"5m\"".to_string());
        let finding = Finding::about(&ONE_RACK, design.written(&script)).says(
            "All replicas of a block may be in one rack. If that rack loses its switch or power, \
             some files become unreadable.",
            format!("{SCRIPT} = /etc/hadoop/conf/topology.sh"),
        );
        let advice = vec![format!("config.core.{SCRIPT}=\"/etc/hadoop/conf/topology.sh\"")];
        found.push(finding.shown_by(drill.advice(advice)));
    }
    let syncs = design.reads(datanode, SYNCS);
    if syncs.text == "false" {
        // One cut may come just when the kernels have written everything back.
        let cuts = ["10s", "160s"].map(|at| fault("power-loss", "datanode", at, "10s"));
        let drill = Drill::new("all DataNodes lose power, twice", files, &cuts, Shows::Lost);
        let drill = drill.set("run.horizon=\"10m\"".to_string());
        let finding = Finding::about(&UNSYNCED, design.written(&syncs)).says(
            "If all DataNodes lose power at once, files written in the last 30 s are lost, even \
             if they were closed.",
            format!("{SYNCS} = true\n(Recommended if the site has a single power supply.)"),
        );
        found.push(finding.shown_by(drill.advice(vec![hadoop(SYNCS, "true")])));
    }
    let (patience, avoids) = (design.reads(namenode, TIMEOUT), design.reads(namenode, AVOIDS));
    if let Some(span) = patience.span.filter(|span| PATIENCE_MAX < *span && avoids.text == "false")
    {
        let silent = [fault("silence", "busiest-datanode", "10s", "never")];
        let injury = "a DataNode's host is isolated";
        let drill = Drill::new(injury, files, &silent, Shows::SomeWait);
        let waits = match span {
            SimDuration::MAX => "indefinitely".to_string(),
            _ => format!("for {} s or more", seconds(span)),
        };
        let finding = Finding::about(&SILENT, design.written(&patience)).says(
            format!(
                "If a DataNode's host becomes unreachable, it is still chosen for new files for \
                 10 to 15 minutes. Each affected write blocks {waits}."
            ),
            format!("{TIMEOUT} = 10000\n{AVOIDS} = true"),
        );
        let advice = vec![hadoop(TIMEOUT, "10000"), hadoop(AVOIDS, "true")];
        found.push(finding.shown_by(drill.advice(advice)));
    }
    found
}
