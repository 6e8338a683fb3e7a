//! Exports the dependency graph for Graphviz.

use std::collections::BTreeSet;

use hadr_assess::ClusterAssessment;
use hadr_integrations::graph::Kind;
use petgraph::dot::{Config, Dot, RankDir};

/// Arrows point to dependencies. A node whose loss stops a service is red.
pub fn dot(assessment: &ClusterAssessment<'_>) -> String {
    let graph = &assessment.graph.0;
    let critical = assessment.impacts.iter().filter(|impact| !impact.services.is_empty());
    let critical = BTreeSet::from_iter(critical.map(|impact| impact.node));
    let labelled = graph.map(
        |_, node| match node.kind < Kind::Daemon {
            true => format!("{} {}", node.kind.noun(), node.name),
            false => node.name.to_string(),
        },
        |_, ()| "",
    );
    let attributes = |_, (node, _)| {
        let shape = match graph.node_weight(node).map_or(Kind::Host, |node| node.kind) {
            Kind::Host => "box3d",
            Kind::Rack | Kind::Domain | Kind::Site => "folder",
            Kind::Daemon => "box",
            Kind::Quorum | Kind::Condition => "hexagon",
            Kind::Service => "ellipse",
        };
        format!("shape = {shape} {}", if critical.contains(&node) { "color = red " } else { "" })
    };
    let config = [Config::EdgeNoLabel, Config::RankDir(RankDir::LR)];
    Dot::with_attr_getters(&labelled, &config, &|_, _| String::new(), &attributes).to_string()
}
