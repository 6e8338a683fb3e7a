//! The kinds of file that the built-in importer reads.

use crate::inputs::FileFlag;

pub(crate) const CORE_SITE: FileFlag =
    FileFlag::repeatable("--core-site", "core-site.xml (repeatable; later files take precedence)");
pub(crate) const HDFS_SITE: FileFlag =
    FileFlag::repeatable("--hdfs-site", "hdfs-site.xml (repeatable; later files take precedence)");
pub(crate) const HDFS_RBF_SITE: FileFlag =
    FileFlag::repeatable("--hdfs-rbf-site", "hdfs-rbf-site.xml of the HDFS routers (repeatable)");
pub(crate) const HIVE_SITE: FileFlag = FileFlag::repeatable(
    "--hive-site",
    "hive-site.xml of the Hive Metastore (repeatable; later files take precedence)",
);
pub(crate) const ENV_FILE: FileFlag = FileFlag::repeatable(
    "--env-file",
    "Container environment variables (HDFS-SITE.XML_key=value) in an env file, or in a \
     ConfigMap or Compose file ending in .yaml or .yml (repeatable)",
);
pub(crate) const MY_CNF: FileFlag = FileFlag::repeatable(
    "--my-cnf",
    "my.cnf of the Metastore database (repeatable; files are read in order)",
);
pub(crate) const PATRONI_YML: FileFlag =
    FileFlag::repeatable("--patroni-yml", "patroni.yml (repeat for each PostgreSQL member)");
pub(crate) const ORCHESTRATOR_CONF: FileFlag =
    FileFlag::single("--orchestrator-conf", "orchestrator.conf.json for MySQL failover");
pub(crate) const HAPROXY_CFG: FileFlag = FileFlag::single(
    "--haproxy-cfg",
    "haproxy.cfg of the load balancer for Metastores, Impala daemons or databases",
);
pub(crate) const KEEPALIVED_CONF: FileFlag = FileFlag::single(
    "--keepalived-conf",
    "keepalived.conf for the Metastore's virtual IP address or LVS load balancer",
);
pub(crate) const IMPALA_FLAGS: FileFlag = FileFlag::repeatable(
    "--impala-flags",
    "Flag file of impalad, statestored or catalogd, or /etc/default/impala (repeatable)",
);
pub(crate) const ZOO_CFG: FileFlag =
    FileFlag::single("--zoo-cfg", "zoo.cfg of the ZooKeeper ensemble");
pub(crate) const YARN_SITE: FileFlag =
    FileFlag::repeatable("--yarn-site", "yarn-site.xml (repeatable; later files take precedence)");
pub(crate) const HBASE_SITE: FileFlag = FileFlag::repeatable(
    "--hbase-site",
    "hbase-site.xml (repeatable; later files take precedence)",
);
pub(crate) const REGIONSERVERS: FileFlag =
    FileFlag::single("--regionservers", "List of HBase RegionServer hosts");
pub(crate) const BACKUP_MASTERS: FileFlag =
    FileFlag::single("--backup-masters", "List of the hosts of backup HBase Masters");
pub(crate) const WORKERS: FileFlag =
    FileFlag::single("--workers", "List of DataNode hosts: workers, or slaves in Hadoop 2");
pub(crate) const CLUSTER_EXPORT: FileFlag = FileFlag::repeatable(
    "--cluster-export",
    "Cloudera Manager deployment or Ambari blueprint (repeat for the cluster creation template)",
);
/// Shared by all importers.
pub const HOSTS: FileFlag = FileFlag::repeatable(
    "--hosts",
    "Hosts file, or a topology table (`host /site/rack`; repeatable)",
);
/// Shared by all importers.
pub const INVENTORY: FileFlag = FileFlag::repeatable(
    "--inventory",
    "Servers, racks and nodes that the other files omit, as in hadr-inventory.toml (repeatable)",
);
