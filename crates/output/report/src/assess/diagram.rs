//! Lays out the services and the daemons that they need, in two columns.

use std::collections::{BTreeMap, BTreeSet};

use hadr_assess::ClusterAssessment;
use hadr_integrations::graph::{DependencyGraph, Kind};
use hadr_text::Phrase;
use petgraph::graph::NodeIndex;
use serde_json::{Value, json};

use crate::frame::texts::both;

/// In SVG units.
const ROW_HEIGHT: usize = 38;
const LABEL_MAX: usize = 24;

/// The quorums and services that `node` needs, directly or through conditions.
fn needs(graph: &DependencyGraph, node: NodeIndex) -> BTreeSet<NodeIndex> {
    let below = graph.0.neighbors(node).flat_map(|next| match graph.0[next].kind {
        Kind::Quorum | Kind::Service => BTreeSet::from([next]),
        Kind::Condition => needs(graph, next),
        Kind::Host | Kind::Rack | Kind::Domain | Kind::Site | Kind::Daemon => BTreeSet::new(),
    });
    below.collect()
}

fn service_label(name: &Phrase) -> Value {
    both(&name.map(|text| text.chars().take(LABEL_MAX).collect()))
}

pub(super) fn layout(ClusterAssessment { graph, impacts, .. }: &ClusterAssessment<'_>) -> Value {
    let points = impacts.iter().filter(|impact| impact.is_single_point());
    let exposed = BTreeSet::from_iter(points.flat_map(|impact| &impact.services));
    let (mut boxes, mut links, mut centres) = (Vec::new(), Vec::new(), BTreeMap::new());
    let mut top = 0;
    // A service is added to the graph after those that it needs.
    for service in graph.nodes(Kind::Service) {
        let (quorums, services): (Vec<_>, Vec<_>) =
            needs(graph, service).into_iter().partition(|one| graph.0[*one].kind == Kind::Quorum);
        let height = quorums.len().max(1) * ROW_HEIGHT;
        let (centre, name) = (top + height / 2, &graph.0[service].name);
        let label = service_label(name);
        boxes.push(json!({ "x": 40, "y": centre, "label": label, "weak": exposed.contains(name) }));
        for (row, quorum) in quorums.iter().map(|node| &graph.0[*node]).enumerate() {
            let y = top + row * ROW_HEIGHT + ROW_HEIGHT / 2;
            let label = both(&quorum.name);
            boxes.push(json!({ "x": 254, "y": y, "label": label, "weak": quorum.spare == 0 }));
            links.push(format!("M210 {centre}C234 {centre} 224 {y} 253 {y}"));
        }
        for y in services.iter().filter_map(|needed| centres.get(needed)) {
            let from = centre - 5;
            links.push(format!("M40 {from}C0 {from} 0 {y} 39 {y}"));
        }
        centres.insert(service, centre + 5);
        top += height;
    }
    json!({ "height": top, "boxes": boxes, "links": links })
}
