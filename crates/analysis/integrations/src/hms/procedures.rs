//! The safe orders of changes that concern the Metastores.
//!
//! Based on Hive's page "Hive MetaTool".

use hadr_check::{Design, Procedure};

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
    title: "point Hive's tables at the nameservice",
    hazard: "Hive's databases, tables and partitions keep the old NameNode's address, and fail \
             while that is the standby.",
    steps: &[
        "Before Hive is used again, stop HiveServer2 and the Metastores, and back up their \
         database.",
        "List the stored addresses with `hive --service metatool -listFSRoot`.",
        "For each, run `hive --service metatool -updateLocation hdfs://NAMESERVICE \
         hdfs://HOST:PORT`, first with -dryRun. This does not change paths inside files, such as \
         the metadata of Iceberg tables.",
        "Start the Metastores and HiveServer2. In Impala, run `INVALIDATE METADATA`.",
    ],
    tried_on: None,
};

/// A hive-site.xml that only names the warehouse adds no Metastore to the design.
fn has_hive(design: &Design<'_>) -> bool {
    let is_hives = |key: &str| key.starts_with("hive.") || key.starts_with("metastore.");
    has_role(design, "metastore") || design.said.iter().any(|setting| is_hives(&setting.key))
}
