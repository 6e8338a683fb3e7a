//! Derives ZooKeeper ensembles from `ha.zookeeper.quorum` and `zoo.cfg`.
//!
//! Follows Hadoop's `DFSZKFailoverController` and ZooKeeper's `ConnectStringParser`.

use std::collections::BTreeSet;

use hadr_import::hadoop::ZOOKEEPER;
use hadr_import::importer::cluster::ImportedProcess;
use hadr_import::inventory::Need;
use hadr_import::{host_and_port, name_list, same_host};
use hadr_scenario::syntax::diagnostic::{SourcePos, SpannedError};
use hadr_text::StaticPhrase;

use super::gaps;
use super::zoo_cfg::Server;
use crate::hdfs::import::topology::ClusterBuilder;

pub(crate) const QUORUM: &str = "ha.zookeeper.quorum";

/// The servers listed by one quorum key.
#[derive(Default)]
struct ConnectString {
    key: String,
    text: String,
    hosts: Vec<String>,
    /// The nameservices whose ZKFCs use it.
    groups: Vec<String>,
    /// The value refers to an undefined variable, for example from a pod's environment.
    is_unresolved: bool,
}

impl ConnectString {
    fn overlaps(&self, hosts: &[String]) -> bool {
        self.hosts.iter().any(|own| hosts.iter().any(|host| same_host(own, host)))
    }
}

impl ClusterBuilder<'_> {
    /// Places the ZooKeeper servers. The shared ensemble is `servers` (from `zoo.cfg`), or else the
    /// first connect string. A nameservice that lists none of its members gets a separate ensemble.
    pub(crate) fn zookeeper(
        &mut self,
        servers: Option<Vec<Server>>,
        automatic: bool,
    ) -> Result<(), SpannedError> {
        let mut lists = self.lists()?;
        let listed =
            Vec::from_iter(servers.iter().flatten().map(|server| self.table.name(&server.host)));
        let described = lists.iter().position(|list| list.overlaps(&listed));
        let unset = || ConnectString { key: QUORUM.to_string(), ..ConnectString::default() };
        let common = if lists.is_empty() { unset() } else { lists.remove(described.unwrap_or(0)) };
        let has_zoo = self.cluster.has_zoo_cfg;
        let voters = self.common_ensemble(&common, servers, automatic)?;
        for list in lists.iter().chain([&common]) {
            // A name that was only inferred to be the `0.0.0.0` server may be an alias for the
            // whole ensemble.
            let is_listed = |host: &String| listed.iter().any(|own| same_host(own, host));
            if listed.is_empty() || list.hosts.iter().all(is_listed) {
                self.record_partial_quorum(list, &voters);
            }
        }
        let hosts = Vec::from_iter(voters.into_iter().map(|(_, host)| host));
        for list in lists.into_iter().filter(|list| list.text != common.text) {
            let (key, place) = (&list.key, self.place(&list.key));
            if list.overlaps(&hosts) || list.overlaps(&common.hosts) {
                self.note(
                    place,
                    &format!("assuming {key} names the same ensemble as {}", common.key),
                );
                list.hosts.iter().for_each(|host| self.cluster.facts.refer(ZOOKEEPER, host, place));
                continue;
            }
            if has_zoo {
                let note = "a separate ensemble; assuming it uses the settings in zoo.cfg, apart \
                            from the server list";
                self.note(place, &format!("{key}: {note}"));
            }
            self.add_separate_ensemble(list);
        }
        Ok(())
    }

    /// Records a connect string that omits some voters, since clients contact only listed servers.
    ///
    /// Skips strings with a non-voter, which may be an observer or an alias of an omitted voter,
    /// and strings that apply to a single NameNode.
    fn record_partial_quorum(&mut self, list: &ConnectString, voters: &[(String, String)]) {
        let votes = |host: &String| voters.iter().any(|(_, own)| same_host(own, host));
        let is_per_namenode = QUORUM.split('.').count() + 1 < list.key.split('.').count();
        if is_per_namenode || list.hosts.is_empty() || !list.hosts.iter().all(votes) {
            return;
        }
        let named = voters.iter().filter(|(_, host)| list.overlaps(std::slice::from_ref(host)));
        let named = Vec::from_iter(named.map(|(name, _)| name.clone()));
        if named.len() < voters.len() {
            let entry = (named, self.place(&list.key));
            self.cluster
                .partial_quorums
                .extend(list.groups.iter().map(|group| (group.clone(), entry.clone())));
        }
    }

    fn add_separate_ensemble(&mut self, list: ConnectString) {
        let ConnectString { key, hosts, groups, .. } = list;
        let (place, facts) = (self.place(&key), &mut self.cluster.facts);
        for group in groups {
            let (prefix, group) = (format!("{group}-zk"), Some(group));
            for (number, host) in (1_u32..).zip(&hosts) {
                let (name, group) = (Some(format!("{prefix}{number}")), group.clone());
                facts.state(host, ImportedProcess { role: ZOOKEEPER, name, group }, place);
            }
            if hosts.is_empty() {
                let need = Need::new(ZOOKEEPER, &gaps::SEPARATE_ENSEMBLE, place);
                facts.need(Need { group, prefix: Some(prefix), ..need });
            }
        }
    }

    /// Each nameservice may override the connect string (`ZKFC_CONF_KEYS`).
    fn lists(&mut self) -> Result<Vec<ConnectString>, SpannedError> {
        let mut lists: Vec<ConnectString> = Vec::new();
        for group in self.cluster.groups.clone() {
            let is_own = |key: &&String| {
                let suffix = key.strip_prefix(QUORUM).and_then(|rest| rest.split('.').nth(1));
                let is_set = !self.keys.properties[*key].value.is_empty();
                is_set && suffix.is_some() && suffix == group.as_deref()
            };
            let key =
                self.keys.properties.keys().find(is_own).map_or(QUORUM, |key| key).to_string();
            if let Some(list) = lists.iter_mut().find(|list| list.key == key) {
                list.groups.extend(group);
            } else if let Some(list) = self.list(key)? {
                lists.push(ConnectString { groups: Vec::from_iter(group), ..list });
            }
        }
        Ok(lists)
    }

    fn list(&mut self, key: String) -> Result<Option<ConnectString>, SpannedError> {
        let Some(quorum) = self.keys.take(&key) else { return Ok(None) };
        let (text, is_unresolved) = (quorum.clone(), quorum.contains("${"));
        let mut list = ConnectString { key, text, is_unresolved, ..ConnectString::default() };
        if list.is_unresolved {
            return Ok(Some(list));
        }
        let is_bad_separator = |c: char| c == ';' || c.is_whitespace();
        if quorum.split(',').any(|part| part.trim().contains(is_bad_separator)) {
            let note = "ZKFCs cannot reach servers in this list that are not separated by commas; \
                        imported as if they were";
            self.note(self.place(&list.key), note);
        }
        let addresses = quorum.split('/').next().unwrap_or_default();
        let addresses = addresses.split(|c: char| c == ',' || is_bad_separator(c));
        let mut seen = BTreeSet::new();
        for address in addresses.filter(|address| !address.is_empty()) {
            let host = self.host_of(address, &list.key)?;
            let port = host_and_port(address).1.unwrap_or("2181");
            list.hosts.extend(seen.insert((host.clone(), port)).then_some(host));
        }
        Ok(Some(list))
    }

    /// Places the shared ensemble and returns its (name, host) pairs.
    fn common_ensemble(
        &mut self,
        list: &ConnectString,
        servers: Option<Vec<Server>>,
        automatic: bool,
    ) -> Result<Vec<(String, String)>, SpannedError> {
        const AUTOMATIC: &str = "dfs.ha.automatic-failover.enabled";
        let (place, named) = (self.place(&list.key), &list.hosts);
        if automatic && named.is_empty() && !list.is_unresolved && self.cluster.has_zoo_cfg {
            let note = format!(
                "{QUORUM} is not set, and ZKFCs cannot start without it; assuming the servers in \
                 zoo.cfg"
            );
            self.note(self.place(AUTOMATIC), &note);
        }
        let is_unknown = self.cluster.client_only || self.cluster.has_zoo_cfg && servers.is_none();
        let voters = match servers {
            Some(servers) => {
                named.iter().for_each(|host| self.cluster.facts.refer(ZOOKEEPER, host, place));
                self.voters(servers, named, place)?
            }
            None => {
                let voter =
                    |(id, host): (u32, &String)| self.state_voter(&id.to_string(), host, place);
                (1..).zip(named).map(voter).collect()
            }
        };
        if (is_unknown || list.is_unresolved) && voters.is_empty() {
            self.cluster.facts.lack(ZOOKEEPER, &gaps::ENSEMBLE, place);
        } else if automatic && voters.is_empty() {
            let message = "automatic failover is enabled, but no ZooKeeper servers are configured";
            return Err(SpannedError::at(self.place(AUTOMATIC), message)
                .hint("pass a core-site.xml that sets ha.zookeeper.quorum, or a zoo.cfg"));
        }
        Ok(voters)
    }

    /// Returns the server's name and host.
    fn state_voter(&mut self, id: &str, host: &str, place: SourcePos) -> (String, String) {
        let name = format!("zk{id}");
        let process = ImportedProcess { role: ZOOKEEPER, name: Some(name.clone()), group: None };
        self.cluster.facts.state(host, process, place);
        (name, host.to_string())
    }

    /// The voters in `zoo.cfg`, falling back to the connect string if it lists none.
    fn voters(
        &mut self,
        servers: Vec<Server>,
        named: &[String],
        quorum: SourcePos,
    ) -> Result<Vec<(String, String)>, SpannedError> {
        if servers.is_empty() {
            // Standalone mode: there is only one server.
            if let Some(host) = named.first() {
                return Ok(vec![self.state_voter("1", host, quorum)]);
            }
            let name = "zk1".to_string();
            let server = ImportedProcess { role: ZOOKEEPER, name: Some(name.clone()), group: None };
            let place = self.cluster.zoo_cfg_start;
            self.cluster.facts.state_unnamed(&name, server, place);
            return Ok(vec![(name.clone(), name)]);
        }
        let mut voters = Vec::new();
        let mut endpoints = BTreeSet::new();
        let listed: Vec<String> =
            servers.iter().map(|server| self.table.name(&server.host)).collect();
        let is_unlisted = |name: &&String| !listed.iter().any(|host| same_host(host, name));
        let unlisted: Vec<&String> = named.iter().filter(is_unlisted).collect();
        for server in servers {
            // A server's own entry may give its bind address instead of its host name.
            let host = match (server.host.as_str(), &unlisted[..]) {
                ("0.0.0.0", [own]) => {
                    let note = format!("assuming 0.0.0.0 is {own}, which no other line names");
                    self.note(server.place, &note);
                    (*own).clone()
                }
                _ => self.table.host(&server.host, server.place)?,
            };
            if !endpoints.insert((host.clone(), server.ports.0.clone()))
                || !endpoints.insert((host.clone(), server.ports.1.clone()))
            {
                let message = format!(
                    "server.{}: another server on {host} already uses this port",
                    server.id
                );
                return Err(SpannedError::at(server.place, message)
                    .hint("give each server its own host or ports"));
            }
            if server.observer {
                let note =
                    format!("skipping server.{}: it is an observer and does not vote", server.id);
                self.note(server.place, &note);
                let reason = StaticPhrase::new(
                    "it is an observer and does not vote",
                    "它是观察者，不参与投票",
                );
                self.cluster.facts.state_unmodelled(ZOOKEEPER, (&host, server.place), reason);
                continue;
            }
            voters.push(self.state_voter(&server.id, &host, server.place));
        }
        let non_voters: Vec<&str> = named
            .iter()
            .filter(|name| voters.iter().all(|(_, host)| host != *name))
            .map(String::as_str)
            .collect();
        if !non_voters.is_empty() {
            let note = format!(
                "ha.zookeeper.quorum lists {}, not among the voters in zoo.cfg; assuming ZKFCs \
                 reach all voters, as through a load balancer (declare host aliases with --hosts)",
                name_list(&non_voters, 120)
            );
            self.note(quorum, &note);
        }
        Ok(voters)
    }
}
