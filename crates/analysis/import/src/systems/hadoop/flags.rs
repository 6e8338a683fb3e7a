//! The flags of the files that Hadoop's images write and that its exports replace.

use crate::importer::inputs::FileFlag;

pub(crate) const CORE_SITE: FileFlag =
    FileFlag::repeatable("--core-site", "core-site.xml (repeatable; later files take precedence)");
pub(crate) const HDFS_SITE: FileFlag =
    FileFlag::repeatable("--hdfs-site", "hdfs-site.xml (repeatable; later files take precedence)");
pub(crate) const HDFS_RBF_SITE: FileFlag =
    FileFlag::repeatable("--hdfs-rbf-site", "hdfs-rbf-site.xml of the HDFS routers (repeatable)");
pub(crate) const ENV_FILE: FileFlag = FileFlag::repeatable(
    "--env-file",
    "Container environment variables (HDFS-SITE.XML_key=value) in an env file, or in a \
     ConfigMap or Compose file ending in .yaml or .yml (repeatable)",
);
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
