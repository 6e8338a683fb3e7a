//! Finds the nameservices of a design, as Hadoop's `HAUtil` and `DFSUtil` do.

use hadr_check::{Design, Origin};
use hadr_scenario::RawSetting;
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::reader::raw_settings::EffectiveValue;

/// The ZooKeeper servers that a ZKFC connects to. Empty means all.
pub(crate) const ZKFC_SERVERS: &str = "hadr.zkfc.servers";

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
    /// The servers of a hypothetical PBFT or cache journal, if it uses one.
    pub(crate) custom_journals: Vec<&'a ProcessSpec>,
    /// The ZooKeeper servers of its failover controllers.
    pub servers: Vec<&'a ProcessSpec>,
    /// The NFS server that holds its shared edits, if any.
    pub filer: Option<&'a ProcessSpec>,
    /// Whether automatic failover is enabled.
    pub automatic: bool,
}

impl Nameservice<'_> {
    /// Appends the nameservice suffix to `key`.
    pub fn suffixed(&self, key: &str) -> String {
        self.name.map_or_else(|| key.to_string(), |name| format!("{key}.{name}"))
    }
}

/// The queries of a design that concern HDFS.
pub trait Nameservices<'a> {
    /// The HA nameservices. Empty for a client configuration.
    fn nameservices(&self) -> Vec<Nameservice<'a>>;

    /// The HA nameservices, including those in a client configuration.
    fn client_nameservices(&self) -> Vec<Nameservice<'a>>;

    /// All nameservices, including those with a single NameNode.
    fn namespaces(&self) -> Vec<Nameservice<'a>>;

    /// Whether a NameNode starts as an observer. Hadoop 3.3 lacks this key.
    fn is_observer(&self, namenode: &ProcessSpec) -> bool;

    /// The effective value for a NameNode's ZKFC, or for the NameNode itself if it has none.
    fn zkfc_value(&self, namenode: &ProcessSpec, key: &str) -> EffectiveValue;

    /// The servers in the ZKFCs' connect string, if it omits part of the ensemble.
    fn partial_connect_string(&self, service: &Nameservice<'a>) -> Option<Vec<&'a ProcessSpec>>;

    /// The setting that names a nameservice's ZooKeeper servers, or else any ZooKeeper servers.
    fn quorum_setting(&self, service: Option<&Nameservice<'_>>) -> Option<&'a RawSetting>;
}

impl<'a> Nameservices<'a> for Design<'a> {
    fn nameservices(&self) -> Vec<Nameservice<'a>> {
        if self.origin == Origin::Client { Vec::new() } else { self.client_nameservices() }
    }

    fn client_nameservices(&self) -> Vec<Nameservice<'a>> {
        let mut services = self.namespaces();
        services.retain(|service| 1 < service.namenodes.len() + service.observers.len());
        services
    }

    fn namespaces(&self) -> Vec<Nameservice<'a>> {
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
                custom_journals: [serving("pbft-replica"), serving("redis")].concat(),
                servers: serving("zookeeper"),
                filer: members("filer", name).first().copied(),
                automatic: automatic.text == "true",
                namenodes,
                observers,
            }
        });
        services.collect()
    }

    fn is_observer(&self, namenode: &ProcessSpec) -> bool {
        self.effective_value(namenode, "dfs.namenode.observer.enabled").text == "true"
            && self.scenario.settings.config_of(namenode).profile().0 != "hadoop-3.3"
    }

    fn zkfc_value(&self, namenode: &ProcessSpec, key: &str) -> EffectiveValue {
        let is_colocated =
            |zkfc: &&ProcessSpec| (zkfc.host, &zkfc.group) == (namenode.host, &namenode.group);
        let reader = self.of_role("zkfc").find(is_colocated).unwrap_or(namenode);
        self.scenario.effective_value_for((reader, namenode), key, self.words)
    }

    fn partial_connect_string(&self, service: &Nameservice<'a>) -> Option<Vec<&'a ProcessSpec>> {
        let list = self.zkfc_value(service.namenodes[0], ZKFC_SERVERS).text;
        let is_named =
            |server: &&ProcessSpec| list.split(',').any(|name| name.trim() == server.name);
        let named = Vec::from_iter(service.servers.iter().copied().filter(is_named));
        (1..service.servers.len()).contains(&named.len()).then_some(named)
    }

    fn quorum_setting(&self, service: Option<&Nameservice<'_>>) -> Option<&'a RawSetting> {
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
}
