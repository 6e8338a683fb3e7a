//! Imports the Hadoop core's files, given by their kind.

use hadr_import::{Imported, Inputs, import_with};
use hadr_scenario::{Diagnostic, FileReader, Vocabulary};

use crate::{hbase, yarn};

/// The files to import. Paths are passed to the reader unchanged.
#[derive(Clone, Debug, Default)]
pub struct Files {
    /// `core-site.xml` files. Later files override earlier ones.
    pub core_site: Vec<String>,
    /// `hdfs-site.xml` files, which override `core-site.xml`.
    pub hdfs_site: Vec<String>,
    /// `hive-site.xml` files. Later files override earlier ones.
    pub hive_site: Vec<String>,
    /// Container environment files. Each variable overrides the corresponding XML file.
    pub env_file: Vec<String>,
    /// `my.cnf` of the Metastore's database, in the order in which it reads them.
    pub my_cnf: Vec<String>,
    /// `patroni.yml` of each member of a PostgreSQL cluster.
    pub patroni_yml: Vec<String>,
    /// `orchestrator.conf.json`, for replica promotion.
    pub orchestrator_conf: Option<String>,
    /// `haproxy.cfg` of the Metastore or Impala load balancer.
    pub haproxy_cfg: Option<String>,
    /// `keepalived.conf` for the Metastore virtual IP or LVS director.
    pub keepalived_conf: Option<String>,
    /// Impala flag files. Later files override earlier ones.
    pub impala_flags: Vec<String>,
    /// `zoo.cfg`.
    pub zoo_cfg: Option<String>,
    /// `/etc/hosts`, or a topology table (`host /site/rack`).
    pub hosts: Option<String>,
    /// The Hadoop release, such as `hadoop-3.3`. Defaults to the vocabulary's first profile.
    pub profile: Option<String>,
}

impl Files {
    /// The (flag, path) pairs, in reading order.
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

impl From<&Files> for Inputs {
    fn from(files: &Files) -> Inputs {
        let mut inputs = Inputs::default();
        for (flag, path) in files.flags().into_iter().filter(|(flag, _)| *flag != "--hosts") {
            inputs.add(flag, path);
        }
        inputs.hosts.clone_from(&files.hosts);
        inputs.profile.clone_from(&files.profile);
        inputs
    }
}

/// Imports `files` as a scenario.
///
/// # Errors
/// Fails like [`import_with`].
pub fn import(
    files: &Files,
    reader: &dyn FileReader,
    vocabulary: &Vocabulary,
) -> Result<Imported, Diagnostic> {
    let importers = [super::IMPORTER, yarn::import::IMPORTER, hbase::import::IMPORTER];
    import_with(&importers, &files.into(), reader, vocabulary)
}
