//! The safe orders of changes that concern the Metastores.
//!
//! Based on Hive's page "Hive MetaTool".

use hadr_check::{Design, Procedure};
use hadr_text::StaticPhrase;

use crate::procedures::{ADD_STATELESS_SERVER, Usage, cites, has_role};

pub(super) const USAGES: &[Usage] = &[
    Usage::new(
        &UPDATE_LOCATIONS,
        &["failover/one-namenode", "clients/one-namenode", "clients/path-to-one-namenode"],
    )
    .only_if(|design, _| has_hive(design)),
    Usage::new(&ADD_STATELESS_SERVER, &["statements/one-metastore"]).adding(&["metastore"]),
    Usage::new(&ADD_STATELESS_SERVER, &["voters/listed-twice"])
        .only_if(|design, finding| cites(design, finding, &["metastore"])),
];

const UPDATE_LOCATIONS: Procedure = Procedure {
    title: StaticPhrase::new("point Hive's tables at the nameservice", "把 Hive 的表指向名称服务"),
    hazard: StaticPhrase::new(
        "Hive's databases, tables and partitions keep the old NameNode's address, and fail while \
         that is the standby.",
        "Hive 的库、表和分区仍使用旧 NameNode 的地址，该节点为备用节点时访问会失败。",
    ),
    steps: &[
        StaticPhrase::new(
            "Before Hive is used again, stop HiveServer2 and the Metastores, and back up their \
             database.",
            "再次使用 Hive 之前，停止 HiveServer2 和 Metastore，并备份其数据库。",
        ),
        StaticPhrase::new(
            "List the stored addresses with `hive --service metatool -listFSRoot`.",
            "用 `hive --service metatool -listFSRoot` 列出已保存的地址。",
        ),
        StaticPhrase::new(
            "For each, run `hive --service metatool -updateLocation hdfs://NAMESERVICE \
             hdfs://HOST:PORT`, first with -dryRun. This does not change paths inside files, \
             such as the metadata of Iceberg tables.",
            "对每个地址运行 `hive --service metatool -updateLocation hdfs://NAMESERVICE \
             hdfs://HOST:PORT`，先加 -dryRun 试运行。这不会修改文件内部的路径，例如 Iceberg \
             表的元数据。",
        ),
        StaticPhrase::new(
            "Start the Metastores and HiveServer2. In Impala, run `INVALIDATE METADATA`.",
            "启动 Metastore 和 HiveServer2。在 Impala 中运行 `INVALIDATE METADATA`。",
        ),
    ],
    tried_on: None,
};

/// A hive-site.xml that only names the warehouse adds no Metastore to the design.
fn has_hive(design: &Design<'_>) -> bool {
    let is_hives = |key: &str| key.starts_with("hive.") || key.starts_with("metastore.");
    has_role(design, "metastore") || design.said.iter().any(|setting| is_hives(&setting.key))
}
