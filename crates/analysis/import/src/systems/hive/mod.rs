//! The Hive Metastore and HiveServer2.

pub(crate) mod gaps;
pub(crate) mod hiveserver2;
pub(crate) mod metastore;

use crate::importer::FileKind;
use crate::importer::inputs::FileFlag;
use crate::systems::hadoop::paste::paste_properties;
use crate::systems::hadoop::recognise::is_empty_site;

pub(crate) const HIVE_SITE: FileFlag = FileFlag::repeatable(
    "--hive-site",
    "hive-site.xml of the Hive Metastore (repeatable; later files take precedence)",
);

pub(crate) const FILE: FileKind = FileKind {
    is_idle: is_empty_site,
    paste: Some(paste_properties),
    ..FileKind::named(
        HIVE_SITE,
        &["hive-site.xml", "hivemetastore-site.xml", "metastore-site.xml", "hiveserver2-site.xml"],
    )
};

pub(crate) fn is_hive_key(key: &str) -> bool {
    ["hive.", "metastore.", "javax.jdo.", "datanucleus."].iter().any(|start| key.starts_with(start))
}
