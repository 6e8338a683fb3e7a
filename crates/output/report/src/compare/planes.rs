//! Arranges a comparison of several systems as one table, with a row per design and service.

use std::collections::BTreeSet;

use hadr_campaign::assessment::Assessment;
use serde::Serialize;

/// The services of each system: its control plane, then its data plane.
const SYSTEMS: [[&[&str]; 2]; 6] = [
    [&["hdfs-meta-write", "hdfs-meta-read"], &["hdfs-stream", "hdfs-write", "hdfs-read"]],
    [&["yarn-submit"], &["yarn-job"]],
    [&["hbase-admin"], &["hbase-write", "hbase-read"]],
    [&["kafka-admin"], &["kafka-produce"]],
    [&["es-admin"], &["es-index", "es-search"]],
    [&["kube-api-write", "kube-api-read", "kube-job"], &["kube-pod-http"]],
];
const PLANES: [&str; 3] = ["control", "data", "other"];

/// An entry of `planes` in summary.json.
#[derive(Serialize)]
pub struct PlaneRow<'a> {
    pub(super) plane: &'static str,
    pub(super) architecture: &'a str,
    pub(super) service: &'a str,
}

/// The indices of a service's plane and system.
fn position(service: &str) -> (usize, Option<usize>) {
    let found = SYSTEMS.iter().enumerate().find_map(|(system, planes)| {
        Some((planes.iter().position(|services| services.contains(&service))?, Some(system)))
    });
    found.unwrap_or((PLANES.len() - 1, None))
}

/// Empty for a single system, and for a choice among DR designs.
pub fn rows(assessment: &Assessment) -> Vec<PlaneRow<'_>> {
    let mut found = BTreeSet::new();
    for (index, design) in assessment.designs.iter().enumerate() {
        let cells = assessment.cells.iter().filter(|cell| cell.architecture == design.architecture);
        let services = cells.flat_map(|cell| cell.services().keys());
        found.extend(services.map(|service| (position(service), service, index)));
    }
    let systems = BTreeSet::from_iter(found.iter().filter_map(|((_, system), ..)| *system));
    if systems.len() < 2 || assessment.classes.iter().any(|class| class.is_site_level()) {
        return Vec::new();
    }
    let rows = found.into_iter().map(|((plane, _), service, design)| PlaneRow {
        plane: PLANES[plane],
        architecture: &assessment.designs[design].architecture,
        service,
    });
    rows.collect()
}
