//! A dependency graph with quorums, and the propagation of a failure through it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use hadr_text::{Phrase, StaticPhrase};
use petgraph::Direction::Incoming;
use petgraph::graph::{DiGraph, NodeIndex};
use serde::Serialize;

/// The name in reports of a role that appears in the graph.
pub fn role_label(role: &str) -> Option<StaticPhrase> {
    crate::role(role).map(|role| role.label)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    Host,
    Rack,
    Domain,
    Site,
    Daemon,
    /// Daemons of one role, of which a service needs some.
    Quorum,
    /// An intermediate requirement, such as a working failover.
    Condition,
    Service,
}

impl Kind {
    /// The English noun is also the prefix of a fault's target.
    pub const fn noun(self) -> StaticPhrase {
        match self {
            Kind::Host => StaticPhrase::new("host", "主机"),
            Kind::Rack => StaticPhrase::new("rack", "机架"),
            Kind::Domain => StaticPhrase::new("domain", "故障域"),
            Kind::Site => StaticPhrase::new("site", "站点"),
            Kind::Daemon => StaticPhrase::new("daemon", "守护进程"),
            Kind::Quorum => StaticPhrase::new("quorum", "多数派"),
            Kind::Condition => StaticPhrase::new("condition", "条件"),
            Kind::Service => StaticPhrase::new("service", "服务"),
        }
    }
}

/// What an import calls a failure domain, since it has one only for a node that runs containers.
pub const NODE: StaticPhrase = StaticPhrase::new("node", "节点");

pub struct Node {
    pub kind: Kind,
    pub name: Phrase,
    /// The number of its dependencies that it can lose.
    pub spare: usize,
    /// Set for a daemon.
    pub(crate) role: Option<&'static str>,
}

/// Each edge leads from a node to something that it depends on.
#[derive(Default)]
pub struct DependencyGraph(pub DiGraph<Node, ()>);

/// What the loss of one node stops.
#[derive(Serialize)]
pub struct Impact {
    #[serde(skip)]
    pub node: NodeIndex,
    pub kind: Kind,
    pub name: String,
    /// The name in both languages, in which that of a daemon differs.
    #[serde(skip)]
    pub label: Phrase,
    pub(crate) hosts: usize,
    pub daemons: Vec<Phrase>,
    /// The roles of these daemons.
    #[serde(skip)]
    pub roles: BTreeSet<&'static str>,
    /// The services that stay down until an operator acts, if the active daemons were among these.
    pub services: Vec<Phrase>,
    /// Whether this is the only rack or site.
    pub holds_everything: bool,
}

impl Impact {
    /// Whether this is a single point of failure that is not already listed as a host.
    pub fn is_single_point(&self) -> bool {
        !self.services.is_empty()
            && !self.holds_everything
            && (self.kind == Kind::Host || 1 < self.hosts)
    }
}

impl DependencyGraph {
    /// Adds a node that needs all of `on`.
    pub(crate) fn all_of(&mut self, kind: Kind, name: Phrase, on: &[NodeIndex]) -> NodeIndex {
        self.some_of(kind, name, on.len(), on)
    }

    pub(crate) fn some_of(
        &mut self,
        kind: Kind,
        name: Phrase,
        needed: usize,
        on: &[NodeIndex],
    ) -> NodeIndex {
        let spare = on.len().saturating_sub(needed);
        let node = self.0.add_node(Node { kind, name, spare, role: None });
        for dependency in on {
            self.0.add_edge(node, *dependency, ());
        }
        node
    }

    pub fn nodes(&self, kind: Kind) -> impl Iterator<Item = NodeIndex> {
        self.0.node_indices().filter(move |node| self.0[*node].kind == kind)
    }

    fn down_with(&self, failed: NodeIndex) -> BTreeSet<NodeIndex> {
        let (mut down, mut pending) = (BTreeSet::from([failed]), vec![failed]);
        let mut losses = BTreeMap::new();
        while let Some(node) = pending.pop() {
            for dependant in self.0.neighbors_directed(node, Incoming) {
                let lost = losses.entry(dependant).or_insert(0);
                *lost += 1;
                if self.0[dependant].spare < *lost && down.insert(dependant) {
                    pending.push(dependant);
                }
            }
        }
        down
    }

    /// The impact of each physical node that runs something, worst first.
    pub fn impacts(&self) -> Vec<Impact> {
        let all_daemons = self.nodes(Kind::Daemon).count();
        let physical = self.0.node_indices().filter(|node| self.0[*node].kind <= Kind::Daemon);
        let mut impacts = Vec::from_iter(physical.map(|node| {
            let Node { kind, name, .. } = &self.0[node];
            let down = self.down_with(node);
            let [hosts, daemons, services] =
                [Kind::Host, Kind::Daemon, Kind::Service].map(|kind| {
                    let nodes =
                        down.iter().map(|node| &self.0[*node]).filter(|one| one.kind == kind);
                    Vec::from_iter(nodes.map(|node| node.name.clone()))
                });
            let holds_everything =
                matches!(kind, Kind::Rack | Kind::Site) && daemons.len() == all_daemons;
            let roles = down.iter().filter_map(|node| self.0[*node].role).collect();

            Impact {
                node,
                kind: *kind,
                name: name.english.clone(),
                label: name.clone(),
                hosts: hosts.len(),
                daemons,
                roles,
                services,
                holds_everything,
            }
        }));
        impacts.retain(|impact| !impact.daemons.is_empty());
        impacts.sort_by_key(|impact| (Reverse(impact.services.len()), impact.kind));
        impacts
    }
}
