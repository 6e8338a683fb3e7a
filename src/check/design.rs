//! Design: a scenario as the rules look at it.
//!
//! Here: nameservices with those who serve them, what they read, where it was written.
//! Never here: an opinion.
//! Modelled on: Hadoop `HAUtil`, `DFSUtil`.

use crate::scenario::model::Placed;
use crate::scenario::said::Reads;
use crate::scenario::{Said, Scenario, Vocabulary};

/// The processes that a controller calls for ZooKeeper; empty: the servers.
pub(super) const LIST: &str = "hadr.zkfc.servers";

/// What is checked.
#[derive(Clone, Copy)]
pub struct Design<'a> {
    /// Who runs where, and what they read.
    pub scenario: &'a Scenario,
    /// What the operator wrote, with its places.
    pub said: &'a [Said],
    /// Names and keys.
    pub words: &'a Vocabulary,
    /// What was written.
    pub origin: Origin,
}

/// Where a design comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// A scenario: what it does not say is the simulator's business.
    Scenario,
    /// Upstream's own files: what they do not say is upstream's stock value.
    Upstream,
    /// The same of a client's host: nothing is known of the servers.
    Client,
}

/// NameNodes that stand for one namespace, and those who serve them.
#[derive(Clone, Debug)]
pub struct Nameservice<'a> {
    /// Its id; `None` where there is only one.
    pub name: Option<&'a str>,
    /// In the order in which they start; without observers, which replace nobody.
    pub namenodes: Vec<&'a Placed>,
    /// NameNodes that start as observers.
    pub observers: Vec<&'a Placed>,
    /// Who keeps its edits, if there is a quorum.
    pub journals: Vec<&'a Placed>,
    /// The ZooKeeper servers of its failover controllers.
    pub servers: Vec<&'a Placed>,
    /// Whether its edits lie on a filer.
    pub filer: Option<&'a Placed>,
    /// Whether ZooKeeper decides who is active.
    pub automatic: bool,
}

impl<'a> Design<'a> {
    /// The processes of a role; without ZooKeeper servers that are still to join, and have no vote.
    pub fn of_role(&self, role: &'static str) -> impl Iterator<Item = &'a Placed> {
        let Design { scenario, words, .. } = *self;
        let joins = move |server: &Placed| {
            let joiners = scenario.reads(server, "hadr.ensemble.joiners", words).text;
            joiners.split(',').any(|name| name.trim() == server.name)
        };
        let all = scenario.topology.processes.iter().filter(move |process| process.role == role);
        all.filter(move |process| role != "zookeeper" || !joins(process))
    }

    /// The processes of a role, group by group: nameservices, ensembles.
    pub fn groups(&self, role: &'static str) -> Vec<(Option<&'a str>, Vec<&'a Placed>)> {
        let mut groups: Vec<(Option<&str>, Vec<&Placed>)> = Vec::new();
        for process in self.of_role(role) {
            let name = process.group.as_deref();
            match groups.iter_mut().find(|(known, _)| *known == name) {
                Some((_, processes)) => processes.push(process),
                None => groups.push((name, vec![process])),
            }
        }
        groups
    }

    /// The name of the host of a process.
    pub fn host(&self, process: &Placed) -> &'a str {
        &self.scenario.topology.hosts[process.host].name
    }

    /// What it is, in a line.
    pub fn summary(&self) -> String {
        if self.origin == Origin::Client {
            return "client configuration only: server settings were not checked".to_string();
        }
        let roles = [
            ("namenode", "NameNode"),
            ("journalnode", "JournalNode"),
            ("filer", "NFS server"),
            ("zookeeper", "ZooKeeper server"),
            ("zkfc", "failover controller"),
            ("metastore", "Metastore"),
            ("database", "database"),
            ("statestored", "statestored"),
            ("catalogd", "catalogd"),
            ("impalad", "Impala daemon"),
        ];
        let counted = roles.iter().map(|(role, name)| (self.of_role(role).count(), name));
        let some = counted.filter(|(count, _)| 0 < *count);
        let words = some
            .map(|(count, name)| format!("{count} {name}{}", if count == 1 { "" } else { "s" }));
        words.collect::<Vec<_>>().join(", ")
    }

    /// Nameservices of several NameNodes whose servers are known.
    pub fn nameservices(&self) -> Vec<Nameservice<'a>> {
        if self.origin == Origin::Client { Vec::new() } else { self.called() }
    }

    /// Nameservices of several NameNodes, as clients see them.
    pub fn called(&self) -> Vec<Nameservice<'a>> {
        let mut services = self.namespaces();
        services.retain(|service| 1 < service.namenodes.len() + service.observers.len());
        services
    }

    /// The same, and those of one NameNode.
    pub fn namespaces(&self) -> Vec<Nameservice<'a>> {
        let services = self.groups("namenode").into_iter().map(|(name, mut namenodes)| {
            let has_others = namenodes.iter().any(|namenode| !self.is_observer(namenode));
            let observers =
                namenodes.extract_if(.., |one| has_others && self.is_observer(one)).collect();
            let of = |role, group: Option<&str>| -> Vec<&'a Placed> {
                let own = self.of_role(role).filter(|process| process.group.as_deref() == group);
                own.collect()
            };
            let serving = |role| {
                let own = of(role, name);
                if own.is_empty() { of(role, None) } else { own }
            };
            let automatic = self.reads(namenodes[0], "dfs.ha.automatic-failover.enabled");
            Nameservice {
                name,
                journals: serving("journalnode"),
                servers: serving("zookeeper"),
                filer: of("filer", name).first().copied(),
                automatic: automatic.text == "true",
                namenodes,
                observers,
            }
        });
        services.collect()
    }

    /// Whether a NameNode starts as one; 3.3 has no key for that.
    pub(super) fn is_observer(&self, namenode: &Placed) -> bool {
        self.reads(namenode, "dfs.namenode.observer.enabled").text == "true"
            && self.scenario.settings.config_of(namenode).profile().0 != "hadoop-3.3"
    }

    /// What a process reads under a key.
    pub fn reads(&self, process: &Placed, key: &str) -> Reads {
        self.scenario.reads(process, key, self.words)
    }

    /// What the failover controller of a NameNode reads under a key; without one, the NameNode.
    pub fn controller_reads(&self, namenode: &Placed, key: &str) -> Reads {
        let is_its = |zkfc: &&Placed| (zkfc.host, &zkfc.group) == (namenode.host, &namenode.group);
        let reader = self.of_role("zkfc").find(is_its).unwrap_or(namenode);
        self.scenario.reads_for((reader, namenode), key, self.words)
    }

    /// The servers that the controllers of a nameservice are told of, if some are left out.
    pub(super) fn short_list(&self, service: &Nameservice<'a>) -> Option<Vec<&'a Placed>> {
        let list = self.controller_reads(service.namenodes[0], LIST).text;
        let is_named = |server: &&Placed| list.split(',').any(|name| name.trim() == server.name);
        let named = Vec::from_iter(service.servers.iter().copied().filter(is_named));
        (1..service.servers.len()).contains(&named.len()).then_some(named)
    }

    /// What is set for all, and for each role or process that has words of its own for that key.
    pub(super) fn for_everybody(&self, set: &str) -> Vec<String> {
        let value = set.split_once('=').map_or("", |(_, value)| value);
        let own = self.scenario.settings.overruling(set).map(|path| format!("{path}={value}"));
        [set.to_string()].into_iter().chain(own).collect()
    }

    /// Where what a process reads was written.
    pub fn written(&self, reads: &Reads) -> Option<&'a Said> {
        let said = self.said.iter().filter(|said| said.counts && !reads.stock);
        // An override has the same key as what it overrules.
        said.filter(|said| said.key == reads.name).min_by_key(|said| said.value != reads.text)
    }

    /// The name under which an operator writes what a process reads.
    pub fn name_of(&self, reads: &Reads) -> String {
        self.written(reads).map_or(&reads.name, |said| &said.name).clone()
    }

    /// The first of these that was written, with any suffix: where something belongs.
    pub fn first_of(&self, keys: &[&str]) -> Option<&'a Said> {
        keys.iter().find_map(|key| self.all_of(key).next())
    }

    /// Where the ZooKeeper servers of a nameservice are named, or else any.
    pub(super) fn servers_named(&self, service: Option<&Nameservice<'_>>) -> Option<&'a Said> {
        const QUORUM: &str = "ha.zookeeper.quorum";
        let own = service.and_then(|service| self.first_of(&[&service.suffixed(QUORUM)]));
        let of_all = || self.all_of(QUORUM).find(|said| said.key == QUORUM);
        let placed = || {
            let host = self.host(service?.servers.first()?);
            self.all_of("zookeeper").find(|said| said.value == host)
        };
        let any = || self.first_of(&[QUORUM, "server", "zookeeper"]);
        own.or_else(of_all).or_else(placed).or_else(any)
    }

    /// Everything that counts under a key, with any suffix.
    pub fn all_of(&self, key: &str) -> impl Iterator<Item = &'a Said> {
        let counted = self.said.iter().filter(|said| said.counts);
        counted.filter(move |said| {
            let rest = said.key.strip_prefix(key);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        })
    }
}

impl Nameservice<'_> {
    /// A key of this nameservice, as it is written.
    pub fn suffixed(&self, key: &str) -> String {
        self.name.map_or_else(|| key.to_string(), |name| format!("{key}.{name}"))
    }
}
