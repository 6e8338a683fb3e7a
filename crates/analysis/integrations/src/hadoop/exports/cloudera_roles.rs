//! Resolves the hosts and layered parameters of the roles in a Cloudera Manager deployment.
//!
//! A role overrides its role configuration group (`roleTypeConfigs` in early API versions), which
//! overrides its service.

use std::collections::BTreeMap;

use hadr_import::formats::json::{items, text};
use hadr_import::formats::lines::Line;
use hadr_import::hadoop::DATANODES_MAX;
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_scenario::syntax::tree::Node;

use crate::hdfs::import::datanodes::too_many;

/// A daemon on a host.
pub(super) struct Role<'a> {
    pub(super) host: &'a str,
    pub(super) place: SourcePos,
    /// Its configuration objects, in increasing order of precedence.
    layers: Vec<&'a Node>,
}

impl Role<'_> {
    /// Its parameters, in increasing order of precedence.
    pub(super) fn parameters(&self) -> impl Iterator<Item = Line> {
        self.layers.iter().flat_map(|layer| items(layer, "items")).filter_map(parameter)
    }

    pub(super) fn get(&self, name: &str) -> Option<Line> {
        let all = self.layers.iter().flat_map(|layer| items(layer, "items"));
        all.filter(|item| text(item, "name") == name).filter_map(parameter).next_back()
    }

    pub(super) fn value_or(&self, name: &str, default: &str) -> String {
        self.get(name).map_or(default.to_string(), |line| line.value)
    }

    /// `host:port`, with the port from the parameter `name`.
    pub(super) fn address(&self, name: &str, default_port: u16) -> String {
        let port = self.get(name).and_then(|line| line.value.parse().ok());
        format!("{}:{}", self.host, port.unwrap_or(default_port))
    }
}

fn parameter(item: &Node) -> Option<Line> {
    let name = item.get("name")?;
    let value = item.get("value")?.scalar().filter(|value| !value.is_empty())?;
    Some(Line::new(name.text()?, value, SourcePos { offset: name.place.offset + 1, ..name.place }))
}

pub(super) struct Service<'a> {
    pub(super) node: &'a Node,
    /// Host names by host ID.
    pub(super) hosts: &'a BTreeMap<&'a str, &'a str>,
}

impl<'a> Service<'a> {
    /// The roles of one type, such as `NAMENODE`.
    pub(super) fn roles(&self, kind: &str) -> Result<Vec<Role<'a>>, SpannedError> {
        let is_type = |name: &str| {
            !name.is_empty() && name.chars().all(|c| matches!(c, 'A'..='Z' | '0'..='9' | '_'))
        };
        if let Some(role) = items(self.node, "roles").iter().find(|it| !is_type(text(it, "type"))) {
            return Err(SpannedError::at(role.place, "this role has no valid \"type\"")
                .hint(format!("expected a name in capitals, such as {kind}")));
        }
        let mut roles = Vec::new();
        for role in items(self.node, "roles").iter().filter(|role| text(role, "type") == kind) {
            let host = role.get("hostRef").and_then(|host| {
                self.hosts
                    .get(text(host, "hostId"))
                    .copied()
                    .or_else(|| host.get("hostname")?.text())
            });
            let host = host.ok_or_else(|| {
                SpannedError::at(role.place, format!("the host of this {kind} is not in \"hosts\""))
                    .hint("export the whole deployment from /api/VERSION/cm/deployment")
            })?;
            if roles.len() == DATANODES_MAX {
                return Err(too_many(role.place));
            }
            let group = role.get("roleConfigGroupRef").map(|it| text(it, "roleConfigGroupName"));
            let mut layers = self.layers(kind, group);
            layers.extend(role.get("config"));
            roles.push(Role { host, place: role.place, layers });
        }
        Ok(roles)
    }

    /// The configuration that clients download, which exists even without a gateway role.
    pub(super) fn client(&self) -> Role<'a> {
        Role { host: "", place: self.node.place, layers: self.layers("GATEWAY", None) }
    }

    fn layers(&self, kind: &str, group: Option<&str>) -> Vec<&'a Node> {
        let service = self.node.get("config");
        let has_type = |node: &&Node| text(node, "roleType") == kind;
        let by_type = service.and_then(|it| items(it, "roleTypeConfigs").iter().find(has_type));
        let mut groups = items(self.node, "roleConfigGroups").iter().filter(has_type);
        let group = groups.find(|node| match group {
            Some(name) => text(node, "name") == name,
            None => node.get("base").and_then(Node::scalar).is_none_or(|base| base == "true"),
        });
        [service, by_type, group.and_then(|group| group.get("config"))]
            .into_iter()
            .flatten()
            .collect()
    }
}
