//! The view of a scenario that rules query: nameservices, effective values and source locations.
//!
//! Nameservices are resolved as in Hadoop's `HAUtil` and `DFSUtil`.

use hadr_import::{ASSUMED_SERVER, MINIMUM_COUNT, NEXT_FILE, SET_BY_SCRIPT, STAND_IN};
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::reader::raw_settings::EffectiveValue;
use hadr_scenario::{RawSetting, Scenario, Vocabulary};

/// The ZooKeeper servers that a ZKFC connects to. Empty means all.
pub(super) const ZKFC_SERVERS: &str = "hadr.zkfc.servers";

const STATELESS: &str = "stateless-namenode";

/// The cluster being checked.
#[derive(Clone, Copy)]
pub struct Design<'a> {
    pub scenario: &'a Scenario,
    /// The settings as written, with source locations.
    pub said: &'a [RawSetting],
    /// The registered names and keys.
    pub words: &'a Vocabulary,
    pub origin: Origin,
}

/// Where a design comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// A scenario file. The simulator supplies anything omitted.
    Scenario,
    /// Upstream configuration files. Omitted keys have upstream's defaults.
    Upstream,
    /// A client's configuration files. Server settings are unknown.
    Client,
}

/// The NameNodes of one namespace and the processes that they depend on.
#[derive(Clone, Debug)]
pub struct Nameservice<'a> {
    /// Its id; `None` where there is only one.
    pub name: Option<&'a str>,
    /// In start order, excluding observers, which never take over.
    pub namenodes: Vec<&'a ProcessSpec>,
    /// NameNodes that start as observers.
    pub observers: Vec<&'a ProcessSpec>,
    /// Its JournalNodes, if it uses a quorum journal.
    pub journals: Vec<&'a ProcessSpec>,
    /// The ZooKeeper servers of its failover controllers.
    pub servers: Vec<&'a ProcessSpec>,
    /// The NFS server that holds its shared edits, if any.
    pub filer: Option<&'a ProcessSpec>,
    /// Whether automatic failover is enabled.
    pub automatic: bool,
}

impl<'a> Design<'a> {
    /// The processes with `role`, excluding ZooKeeper servers that have not joined the ensemble
    /// yet.
    pub fn of_role(&self, role: &'static str) -> impl Iterator<Item = &'a ProcessSpec> {
        let Design { scenario, words: vocabulary, .. } = *self;
        let joins = move |server: &ProcessSpec| {
            let joiners =
                scenario.effective_value(server, "hadr.ensemble.joiners", vocabulary).text;
            joiners.split(',').any(|name| name.trim() == server.name)
        };
        // The rules for NameNodes assume an edit log and a standby.
        let all = scenario.topology.processes.iter().filter(move |process| {
            role == if process.built_by == STATELESS { STATELESS } else { &process.role }
        });
        // Nothing is known about the daemons that an import adds only so that others can run. A
        // scenario that was saved from an import shows those of HDFS by their hosts' names.
        let has_stand_ins = self.markers(role).any(|marker| marker.key == STAND_IN);
        let is_assumed = |host: &str| host == "unknown-nn" || host.starts_with("unknown-dn");
        let all = all.filter(move |it| {
            !has_stand_ins && !is_assumed(&scenario.topology.hosts[it.host].name)
        });
        all.filter(move |process| role != "zookeeper" || !joins(process))
    }

    /// The processes with `role`, grouped by nameservice or ensemble.
    pub fn groups(&self, role: &'static str) -> Vec<(Option<&'a str>, Vec<&'a ProcessSpec>)> {
        let mut groups: Vec<(Option<&str>, Vec<&ProcessSpec>)> = Vec::new();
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
    pub fn host(&self, process: &ProcessSpec) -> &'a str {
        &self.scenario.topology.hosts[process.host].name
    }

    /// A one-line summary of process counts.
    pub fn summary(&self) -> String {
        if self.origin == Origin::Client {
            return "client configuration only: server settings were not checked".to_string();
        }
        let roles = [
            ("namenode", "NameNode"),
            (STATELESS, "stateless NameNode"),
            ("journalnode", "JournalNode"),
            ("filer", "NFS server"),
            ("pbft-replica", "PBFT replica"),
            ("redis", "cache server"),
            ("zookeeper", "ZooKeeper server"),
            ("zkfc", "failover controller"),
            ("datanode", "DataNode"),
            ("resourcemanager", "ResourceManager"),
            ("kdc", "KDC"),
            ("hiveserver2", "HiveServer2 instance"),
            ("router", "router"),
            ("metastore", "Metastore"),
            ("database", "database"),
            ("statestored", "statestored"),
            ("catalogd", "catalogd"),
            ("impalad", "Impala daemon"),
            ("hbase-master", "HBase Master"),
            ("hbase-regionserver", "RegionServer"),
            ("kafka-broker", "Kafka broker"),
            ("kafka-controller", "KRaft controller"),
            ("mirrormaker", "MirrorMaker worker"),
            ("etcd", "etcd member"),
            ("kube-apiserver", "Kubernetes API server"),
            ("elasticsearch", "Elasticsearch node"),
        ];
        let parts = roles.into_iter().filter_map(|(role, name)| match self.of_role(role).count() {
            0 => None,
            _ if role == "zookeeper" && self.lacks_server_list() => {
                Some(format!("an unknown number of {name}s"))
            }
            1 => Some(format!("1 {name}")),
            count => Some(format!("{count} {name}s")),
        });
        parts.collect::<Vec<_>>().join(", ")
    }

    /// Whether ZooKeeper's servers are listed in a dynamic configuration file that was not found.
    pub(crate) fn lacks_server_list(&self) -> bool {
        self.origin != Origin::Scenario
            && self.first_of(&["dynamicConfigFile"]).is_some()
            && self.first_of(&["server"]).is_none()
    }

    /// The effective settings of a family in each server's file. For containers, that is the file
    /// which the server would read, and not the one in which the user wrote the setting.
    pub(crate) fn files_of(&self, family: &str) -> Vec<Vec<&'a RawSetting>> {
        let files = match self.has_containers() {
            true => Vec::from_iter(self.said.split(|setting| setting.key == NEXT_FILE)),
            false => self.said.chunk_by(|one, other| one.at.file == other.at.file).collect(),
        };
        let is_own = |setting: &&RawSetting| setting.counts && setting.family == Some(family);
        let files = files.into_iter().map(|file| Vec::from_iter(file.iter().filter(is_own)));
        files.filter(|file| !file.is_empty()).collect()
    }

    pub(crate) fn has_containers(&self) -> bool {
        self.said.iter().any(|setting| setting.key == NEXT_FILE)
    }

    /// The import's marks on the servers of `role`, which precede the settings.
    fn markers<'r>(&self, role: &'r str) -> impl Iterator<Item = &'a RawSetting> + use<'a, 'r> {
        let markers =
            self.said.iter().take_while(|it| [ASSUMED_SERVER, STAND_IN].contains(&&*it.key));
        markers.filter(move |marker| marker.only.as_deref() == Some(role))
    }

    /// Whether the import added a server that no file shows.
    pub(crate) fn is_assumed(&self, process: &ProcessSpec) -> bool {
        self.markers(&process.role).any(|marker| marker.value == self.host(process))
    }

    /// Whether the files allow more servers of `role` than were imported.
    pub(crate) fn may_have_more(&self, role: &str) -> bool {
        self.all_of(MINIMUM_COUNT).any(|marker| marker.only.as_deref() == Some(role))
            || self.markers(role).next().is_some()
    }

    /// Whether a script or a Dockerfile may set `key`, so that its default proves nothing.
    pub(crate) fn may_be_scripted(&self, key: &str) -> bool {
        self.all_of(SET_BY_SCRIPT).any(|marker| marker.value == key)
    }

    /// The HA nameservices. Empty for a client configuration.
    pub fn nameservices(&self) -> Vec<Nameservice<'a>> {
        if self.origin == Origin::Client { Vec::new() } else { self.client_nameservices() }
    }

    /// The HA nameservices, including those in a client configuration.
    pub fn client_nameservices(&self) -> Vec<Nameservice<'a>> {
        let mut services = self.namespaces();
        services.retain(|service| 1 < service.namenodes.len() + service.observers.len());
        services
    }

    /// All nameservices, including those with a single NameNode.
    pub fn namespaces(&self) -> Vec<Nameservice<'a>> {
        let services = self.groups("namenode").into_iter().map(|(name, mut namenodes)| {
            let has_others = namenodes.iter().any(|namenode| !self.is_observer(namenode));
            let observers = namenodes
                .extract_if(.., |process| has_others && self.is_observer(process))
                .collect();
            let members = |role, group: Option<&str>| -> Vec<&'a ProcessSpec> {
                let own = self.of_role(role).filter(|process| process.group.as_deref() == group);
                own.collect()
            };
            let serving = |role| {
                let own = members(role, name);
                if own.is_empty() { members(role, None) } else { own }
            };
            let automatic = self.effective_value(namenodes[0], "dfs.ha.automatic-failover.enabled");
            Nameservice {
                name,
                journals: serving("journalnode"),
                servers: serving("zookeeper"),
                filer: members("filer", name).first().copied(),
                automatic: automatic.text == "true",
                namenodes,
                observers,
            }
        });
        services.collect()
    }

    /// Whether a NameNode starts as an observer. Hadoop 3.3 lacks this key.
    pub(super) fn is_observer(&self, namenode: &ProcessSpec) -> bool {
        self.effective_value(namenode, "dfs.namenode.observer.enabled").text == "true"
            && self.scenario.settings.config_of(namenode).profile().0 != "hadoop-3.3"
    }

    /// The effective value of `key` for `process`.
    pub fn effective_value(&self, process: &ProcessSpec, key: &str) -> EffectiveValue {
        self.scenario.effective_value(process, key, self.words)
    }

    /// The effective value for a NameNode's ZKFC, or for the NameNode itself if it has none.
    pub fn zkfc_value(&self, namenode: &ProcessSpec, key: &str) -> EffectiveValue {
        let is_colocated =
            |zkfc: &&ProcessSpec| (zkfc.host, &zkfc.group) == (namenode.host, &namenode.group);
        let reader = self.of_role("zkfc").find(is_colocated).unwrap_or(namenode);
        self.scenario.effective_value_for((reader, namenode), key, self.words)
    }

    /// The servers in the ZKFCs' connect string, if it omits part of the ensemble.
    pub(super) fn partial_connect_string(
        &self,
        service: &Nameservice<'a>,
    ) -> Option<Vec<&'a ProcessSpec>> {
        let list = self.zkfc_value(service.namenodes[0], ZKFC_SERVERS).text;
        let is_named =
            |server: &&ProcessSpec| list.split(',').any(|name| name.trim() == server.name);
        let named = Vec::from_iter(service.servers.iter().copied().filter(is_named));
        (1..service.servers.len()).contains(&named.len()).then_some(named)
    }

    /// Returns `set` and a copy for each role or process that overrides the same key.
    pub(super) fn with_overrides(&self, set: &str) -> Vec<String> {
        let value = set.split_once('=').map_or("", |(_, value)| value);
        let own = self.scenario.settings.overruling(set).map(|path| format!("{path}={value}"));
        [set.to_string()].into_iter().chain(own).collect()
    }

    /// The setting that supplied a value, or `None` for a default.
    pub fn source_of(&self, effective: &EffectiveValue) -> Option<&'a RawSetting> {
        let setting = self.said.iter().filter(|setting| setting.counts && !effective.stock);
        // An override has the same key as the base setting, so prefer a matching value.
        setting
            .filter(|setting| setting.key == effective.name)
            .min_by_key(|setting| setting.value != effective.text)
    }

    /// The key name as the user wrote it.
    pub fn name_of(&self, effective: &EffectiveValue) -> String {
        self.source_of(effective).map_or(&effective.name, |setting| &setting.name).clone()
    }

    /// The first of `keys` that is set, with any suffix. Used to give a finding a location.
    pub fn first_of(&self, keys: &[&str]) -> Option<&'a RawSetting> {
        keys.iter().find_map(|key| self.all_of(key).next())
    }

    /// The setting that names a nameservice's ZooKeeper servers, or else any ZooKeeper servers.
    pub(super) fn quorum_setting(
        &self,
        service: Option<&Nameservice<'_>>,
    ) -> Option<&'a RawSetting> {
        const QUORUM: &str = "ha.zookeeper.quorum";
        let own = service.and_then(|service| self.first_of(&[&service.suffixed(QUORUM)]));
        let unsuffixed = || self.all_of(QUORUM).find(|setting| setting.key == QUORUM);
        let placed = || {
            let host = self.host(service?.servers.first()?);
            self.all_of("zookeeper").find(|setting| setting.value == host)
        };
        let any = || {
            self.first_of(&[
                QUORUM,
                "server",
                "zookeeper",
                "zookeeper.connect",
                "hbase.zookeeper.quorum",
            ])
        };
        own.or_else(unsuffixed).or_else(placed).or_else(any)
    }

    /// All effective settings of `key`, with any suffix.
    pub fn all_of(&self, key: &str) -> impl Iterator<Item = &'a RawSetting> {
        let counted = self.said.iter().filter(|setting| setting.counts);
        let is_role = self.words.role(key).is_some();
        counted.filter(move |setting| {
            // Kafka has keys that start with `zookeeper.` and `group.`.
            if is_role || matches!(setting.family, Some("kafka" | "kafka-client" | "mirrormaker")) {
                return setting.key == key;
            }
            let rest = setting.key.strip_prefix(key);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        })
    }
}

impl Nameservice<'_> {
    /// Appends the nameservice suffix to `key`.
    pub fn suffixed(&self, key: &str) -> String {
        self.name.map_or_else(|| key.to_string(), |name| format!("{key}.{name}"))
    }
}
