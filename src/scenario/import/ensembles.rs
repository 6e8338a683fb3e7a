//! Ensembles: the ZooKeeper servers that controllers are told of, and that zoo.cfg lists.
//!
//! Here: which list is whose, which ensemble zoo.cfg describes, who votes in it.
//! Never here: the syntax of zoo.cfg (`zoo`); nameservices (`cluster`).
//! Modelled on: Hadoop `DFSZKFailoverController`, ZooKeeper `ConnectStringParser`.

use std::collections::BTreeSet;

use super::super::complaint::{Place, Wrong};
use super::cluster::{Deriver, Run, STAND_INS, ZOOKEEPER};
use super::same_host;
use super::zoo::Server;

pub(super) const QUORUM: &str = "ha.zookeeper.quorum";

/// The hosts under one key.
#[derive(Default)]
struct List {
    key: String,
    text: String,
    hosts: Vec<String>,
    /// Nameservices whose controllers read it.
    groups: Vec<String>,
    /// It stands in the environment of a pod, which cannot be seen here.
    is_elsewhere: bool,
}

impl List {
    fn has_one_of(&self, hosts: &[String]) -> bool {
        self.hosts.iter().any(|own| hosts.iter().any(|host| same_host(own, host)))
    }
}

impl Deriver<'_> {
    /// `servers` are those of zoo.cfg. They, or else those of the first list, serve all
    /// nameservices whose lists have one of them; any other has an ensemble to itself.
    pub(super) fn zookeeper(
        &mut self,
        servers: Option<Vec<Server>>,
        automatic: bool,
    ) -> Result<(), Wrong> {
        let mut lists = self.lists()?;
        let listed = Vec::from_iter(servers.iter().flatten().map(|one| self.table.name(&one.host)));
        let described = lists.iter().position(|list| list.has_one_of(&listed));
        let unset = || List { key: QUORUM.to_string(), ..List::default() };
        let common = if lists.is_empty() { unset() } else { lists.remove(described.unwrap_or(0)) };
        let has_zoo = servers.is_some();
        let voters = self.common_ensemble(&common, servers, automatic)?;
        for list in lists.iter().chain([&common]) {
            // Who is only taken for the server at 0.0.0.0 may be a name of all of them.
            let is_listed = |host: &String| listed.iter().any(|own| same_host(own, host));
            if listed.is_empty() || list.hosts.iter().all(is_listed) {
                self.told_of(list, &voters);
            }
        }
        let hosts = Vec::from_iter(voters.into_iter().map(|(_, host)| host));
        for list in lists.into_iter().filter(|list| list.text != common.text) {
            let (key, place) = (&list.key, self.place(&list.key));
            if list.has_one_of(&hosts) || list.has_one_of(&common.hosts) {
                self.note(
                    place,
                    &format!("assuming {key} names the same ensemble as {}", common.key),
                );
                continue;
            }
            if has_zoo {
                let note = "a separate ensemble; assuming it uses the settings in zoo.cfg, apart \
                            from the server list";
                self.note(place, &format!("{key}: {note}"));
            }
            self.ensemble_apart(list);
        }
        Ok(())
    }

    /// A client calls only whom its list names. A host that is no voter's may be an observer, or
    /// another name of those that seem to be left out. One NameNode's list is not all controllers'.
    fn told_of(&mut self, list: &List, voters: &[(String, String)]) {
        let votes = |host: &String| voters.iter().any(|(_, own)| same_host(own, host));
        let is_of_one = QUORUM.split('.').count() + 1 < list.key.split('.').count();
        if is_of_one || list.hosts.is_empty() || !list.hosts.iter().all(votes) {
            return;
        }
        let named = voters.iter().filter(|(_, host)| list.has_one_of(std::slice::from_ref(host)));
        let named = Vec::from_iter(named.map(|(name, _)| name.clone()));
        if named.len() < voters.len() {
            let told = (named, self.place(&list.key));
            self.cluster.told_of.extend(list.groups.iter().map(|of| (of.clone(), told.clone())));
        }
    }

    fn ensemble_apart(&mut self, list: List) {
        let List { key, mut hosts, groups, .. } = list;
        if hosts.is_empty() {
            self.note(
                self.place(&key),
                &format!("{key}: cannot determine the servers; assuming {STAND_INS}"),
            );
            hosts.extend((1..=STAND_INS).map(|n| format!("unknown-{}-zk{n}", groups.join("-"))));
        }
        for group in groups {
            for (number, host) in (1_u32..).zip(&hosts) {
                let (name, group) = (Some(format!("{group}-zk{number}")), Some(group.clone()));
                self.run(host, Run { role: ZOOKEEPER, name, group });
            }
        }
    }

    /// `ZKFC_CONF_KEYS`: a nameservice may have a list of its own.
    fn lists(&mut self) -> Result<Vec<List>, Wrong> {
        let mut lists: Vec<List> = Vec::new();
        for group in self.cluster.groups.clone() {
            let is_own = |key: &&String| {
                let suffix = key.strip_prefix(QUORUM).and_then(|rest| rest.split('.').nth(1));
                let is_said = !self.keys.set[*key].value.is_empty();
                is_said && suffix.is_some() && suffix == group.as_deref()
            };
            let key = self.keys.set.keys().find(is_own).map_or(QUORUM, |key| key).to_string();
            if let Some(list) = lists.iter_mut().find(|list| list.key == key) {
                list.groups.extend(group);
            } else if let Some(list) = self.list(key)? {
                lists.push(List { groups: Vec::from_iter(group), ..list });
            }
        }
        Ok(lists)
    }

    fn list(&mut self, key: String) -> Result<Option<List>, Wrong> {
        let Some(quorum) = self.keys.take(&key) else { return Ok(None) };
        let (text, is_elsewhere) = (quorum.clone(), quorum.contains("${"));
        let mut list = List { key, text, is_elsewhere, ..List::default() };
        if list.is_elsewhere {
            return Ok(Some(list));
        }
        let parts_nothing = |c: char| c == ';' || c.is_whitespace();
        if quorum.split(',').any(|part| part.trim().contains(parts_nothing)) {
            let note = "ZKFCs cannot reach servers in this list that are not separated by commas; \
                        imported as if they were";
            self.note(self.place(&list.key), note);
        }
        let addresses = quorum.split('/').next().unwrap_or_default();
        let addresses = addresses.split(|c: char| c == ',' || parts_nothing(c));
        for address in addresses.filter(|address| !address.is_empty()) {
            list.hosts.push(self.host_of(address, &list.key)?);
        }
        Ok(Some(list))
    }

    /// Places the servers that belong to no nameservice; their names and hosts.
    fn common_ensemble(
        &mut self,
        list: &List,
        servers: Option<Vec<Server>>,
        automatic: bool,
    ) -> Result<Vec<(String, String)>, Wrong> {
        const AUTOMATIC: &str = "dfs.ha.automatic-failover.enabled";
        let (place, named) = (self.place(&list.key), &list.hosts);
        if automatic && named.is_empty() && !list.is_elsewhere && servers.is_some() {
            let note = format!(
                "{QUORUM} is not set, and ZKFCs cannot start without it; assuming the servers in \
                 zoo.cfg"
            );
            self.note(self.place(AUTOMATIC), &note);
        }
        let voters = match servers {
            Some(servers) => self.voters(servers, named, place)?,
            None => (1..).map(|n: u32| format!("zk{n}")).zip(named.iter().cloned()).collect(),
        };
        if (self.cluster.client_only || list.is_elsewhere) && voters.is_empty() {
            if list.is_elsewhere {
                self.note(
                    place,
                    &format!("{}: cannot determine the servers; assuming {STAND_INS}", list.key),
                );
            }
            self.stand_ins(ZOOKEEPER, "unknown-zk");
        } else if automatic && voters.is_empty() {
            let claim = "automatic failover is enabled, but no ZooKeeper servers are configured";
            return Err(Wrong::at(self.place(AUTOMATIC), claim)
                .hint("pass a core-site.xml that sets ha.zookeeper.quorum, or a zoo.cfg"));
        }
        for (name, host) in &voters {
            self.run(host, Run { role: ZOOKEEPER, name: Some(name.clone()), group: None });
        }
        Ok(voters)
    }

    /// The voting servers of zoo.cfg; those of the quorum string if it lists none.
    fn voters(
        &mut self,
        servers: Vec<Server>,
        named: &[String],
        quorum: Place,
    ) -> Result<Vec<(String, String)>, Wrong> {
        if servers.is_empty() {
            // Stand-alone: what clients connect to is all there is.
            let hosts = named.first().cloned().unwrap_or_else(|| "zk1".to_string());
            return Ok(vec![("zk1".to_string(), hosts)]);
        }
        let mut voters = Vec::new();
        let mut endpoints = BTreeSet::new();
        let listed: Vec<String> = servers.iter().map(|one| self.table.name(&one.host)).collect();
        let is_unlisted = |name: &&String| !listed.iter().any(|host| same_host(host, name));
        let unlisted: Vec<&String> = named.iter().filter(is_unlisted).collect();
        for server in servers {
            // A server's own line may say where it listens instead of where it is.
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
                let claim = format!(
                    "server.{}: another server on {host} already uses this port",
                    server.id
                );
                return Err(
                    Wrong::at(server.place, claim).hint("give each server its own host or ports")
                );
            }
            if server.observer {
                let note =
                    format!("skipping server.{}: it is an observer and does not vote", server.id);
                self.note(server.place, &note);
                continue;
            }
            voters.push((format!("zk{}", server.id), host));
        }
        let strangers: Vec<&str> = named
            .iter()
            .filter(|name| voters.iter().all(|(_, host)| host != *name))
            .map(String::as_str)
            .collect();
        if !strangers.is_empty() {
            let note = format!(
                "ha.zookeeper.quorum lists {}, not among the voters in zoo.cfg; assuming ZKFCs \
                 reach all voters, as through a load balancer (declare host aliases with --hosts)",
                strangers.join(", ")
            );
            self.note(quorum, &note);
        }
        Ok(voters)
    }
}
