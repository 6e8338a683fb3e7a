//! Files: which of an operator's files are imported.
//!
//! Here: their paths, and the flags by which they are named.
//! Never here: what stands in them.
//! Modelled on: the command line of `hadr import`.

/// What is imported. Paths go to the reader as they are.
#[derive(Clone, Debug, Default)]
pub struct Files {
    /// `core-site.xml`, as many as there are, the last one wins.
    pub core_site: Vec<String>,
    /// `hdfs-site.xml`, over `core-site.xml`.
    pub hdfs_site: Vec<String>,
    /// `hive-site.xml`, as many as there are, the last one wins.
    pub hive_site: Vec<String>,
    /// Variables of containers that stand for those three files, each over its file.
    pub env_file: Vec<String>,
    /// `my.cnf` of the Metastore's database, in the order in which it reads them.
    pub my_cnf: Vec<String>,
    /// `patroni.yml` of each member of a PostgreSQL cluster.
    pub patroni_yml: Vec<String>,
    /// `orchestrator.conf.json` of who promotes a replica.
    pub orchestrator_conf: Option<String>,
    /// `haproxy.cfg` of what balances Metastores or Impala daemons.
    pub haproxy_cfg: Option<String>,
    /// `keepalived.conf` of who holds the Metastores' address, or balances them (LVS).
    pub keepalived_conf: Option<String>,
    /// Flag files of Impala's daemons, the last one wins.
    pub impala_flags: Vec<String>,
    /// `zoo.cfg`.
    pub zoo_cfg: Option<String>,
    /// `/etc/hosts`, or a topology table (`host /site/rack`).
    pub hosts: Option<String>,
    /// The release of Hadoop, `hadoop-3.3` say; the vocabulary's first if none.
    pub profile: Option<String>,
}

impl Files {
    /// As they are given on a command line: flag and path, in the order of reading.
    pub fn flags(&self) -> Vec<(&'static str, &str)> {
        let lists = [
            ("--core-site", &self.core_site[..]),
            ("--hdfs-site", &self.hdfs_site),
            ("--hive-site", &self.hive_site),
            ("--env-file", &self.env_file),
            ("--my-cnf", &self.my_cnf),
            ("--patroni-yml", &self.patroni_yml),
            ("--orchestrator-conf", self.orchestrator_conf.as_slice()),
            ("--haproxy-cfg", self.haproxy_cfg.as_slice()),
            ("--keepalived-conf", self.keepalived_conf.as_slice()),
            ("--impala-flags", &self.impala_flags),
            ("--zoo-cfg", self.zoo_cfg.as_slice()),
            ("--hosts", self.hosts.as_slice()),
        ];
        let all =
            lists.into_iter().flat_map(|(flag, paths)| paths.iter().map(move |path| (flag, path)));
        all.map(|(flag, path)| (flag, path.as_str())).collect()
    }
}
