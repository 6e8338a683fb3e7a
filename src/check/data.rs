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
    title: "nobody tells the NameNodes which rack a DataNode is in",
    because: "without net.topology.script.file.name all DataNodes are in /default-rack, and any \
              three of them may get the copies of a block",
};
const UNSYNCED: Rule = Rule {
    id: "data/blocks-in-memory",
    severity: Severity::Note,
    title: "a power cut takes the newest blocks",
    because: "a DataNode acknowledges what its kernel has in memory; Linux writes that to the disk \
              half a minute later, unless dfs.datanode.synconclose asks for it at once",
};
const SILENT: Rule = Rule {
    id: "data/silent-datanode",
    severity: Severity::Note,
    title: "one silent DataNode holds writers up for a quarter of an hour",
    because: "the NameNode goes on giving it to writers until it is dead (630 s, and up to 305 s \
              more), and each new file waits for dfs.client.socket-timeout",
};

pub(super) const FAMILY: Family = Family {
    name: "data",
    about: "whether blocks outlive a rack, a power cut, a silent DataNode",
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
            "A rack that loses its switch or its power takes some files along: all copies of a \
             block may be in it.",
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
            "When all DataNodes lose power together, files of the last half minute are gone \
             although they were closed.",
            format!("{SYNCS} = true, where a site has one supply of power"),
        );
        found.push(finding.shown_by(drill.advice(vec![hadoop(SYNCS, "true")])));
    }
    let (patience, avoids) = (design.reads(namenode, TIMEOUT), design.reads(namenode, AVOIDS));
    if let Some(span) = patience.span.filter(|span| PATIENCE_MAX < *span && avoids.text == "false")
    {
        let silent = [fault("silence", "busiest-datanode", "10s", "never")];
        let injury = "a DataNode's host falls silent";
        let drill = Drill::new(injury, files, &silent, Shows::SomeWait);
        let waits = match span {
            SimDuration::MAX => "without a limit".to_string(),
            _ => format!("{} s or more each", seconds(span)),
        };
        let finding = Finding::about(&SILENT, design.written(&patience)).says(
            format!(
                "When a DataNode's host is lost without a word, a share of all new files waits \
                 {waits}, for ten to fifteen minutes."
            ),
            format!("{TIMEOUT} = 10000, {AVOIDS} = true"),
        );
        let advice = vec![hadoop(TIMEOUT, "10000"), hadoop(AVOIDS, "true")];
        found.push(finding.shown_by(drill.advice(advice)));
    }
    found
}
