//! The flags of the Hadoop core's files.

use crate::importer::inputs::FileFlag;

pub const CORE_SITE: FileFlag =
    FileFlag::repeatable("--core-site", "core-site.xml (repeatable; later files take precedence)");
pub const HDFS_SITE: FileFlag =
    FileFlag::repeatable("--hdfs-site", "hdfs-site.xml (repeatable; later files take precedence)");
pub const HDFS_RBF_SITE: FileFlag =
    FileFlag::repeatable("--hdfs-rbf-site", "hdfs-rbf-site.xml of the HDFS routers (repeatable)");
pub const ENV_FILE: FileFlag = FileFlag::repeatable(
    "--env-file",
    "Container environment variables (HDFS-SITE.XML_key=value) in an env file, or in a \
     ConfigMap or Compose file ending in .yaml or .yml (repeatable)",
);
pub const YARN_SITE: FileFlag =
    FileFlag::repeatable("--yarn-site", "yarn-site.xml (repeatable; later files take precedence)");
pub const HBASE_SITE: FileFlag = FileFlag::repeatable(
    "--hbase-site",
    "hbase-site.xml (repeatable; later files take precedence)",
);
pub const REGIONSERVERS: FileFlag =
    FileFlag::single("--regionservers", "List of HBase RegionServer hosts");
pub const BACKUP_MASTERS: FileFlag =
    FileFlag::single("--backup-masters", "List of the hosts of backup HBase Masters");
pub const WORKERS: FileFlag =
    FileFlag::single("--workers", "List of DataNode hosts: workers, or slaves in Hadoop 2");
pub const CLUSTER_EXPORT: FileFlag = FileFlag::repeatable(
    "--cluster-export",
    "Cloudera Manager deployment or Ambari blueprint (repeat for the cluster creation template)",
);
pub const HIVE_SITE: FileFlag = FileFlag::repeatable(
    "--hive-site",
    "hive-site.xml of the Hive Metastore (repeatable; later files take precedence)",
);
pub const IMPALA_FLAGS: FileFlag = FileFlag::repeatable(
    "--impala-flags",
    "Flag file of impalad, statestored or catalogd, or /etc/default/impala (repeatable)",
);
pub const MY_CNF: FileFlag = FileFlag::repeatable(
    "--my-cnf",
    "my.cnf of the Metastore database (repeatable; files are read in order)",
);
pub const PATRONI_YML: FileFlag =
    FileFlag::repeatable("--patroni-yml", "patroni.yml (repeat for each PostgreSQL member)");
pub const ZOO_CFG: FileFlag = FileFlag::single("--zoo-cfg", "zoo.cfg of the ZooKeeper ensemble");
