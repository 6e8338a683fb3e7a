//! The servers that are assumed where the files list none.

use crate::inventory::gaps::Hosts::{Numbered, Single};
use crate::inventory::gaps::{Gap, all, up_to};

pub(crate) const METASTORE: Gap = all(1, Single("metastore")).because("no file names a Metastore");
pub(crate) const SUPPORTING_METASTORE: Gap =
    all(1, Single("metastore")).supporting().because("the simulated workload needs a Metastore");
pub(crate) const DISCOVERED_METASTORES: Gap =
    all(2, Numbered("metastore")).because("clients find the Metastores through ZooKeeper");
pub(crate) const HIVE_SERVER: Gap =
    up_to(1, Numbered("hiveserver2-")).because("no file lists the HiveServer2 instances");
pub(crate) const DISCOVERED_HIVE_SERVERS: Gap =
    up_to(2, Numbered("hiveserver2-")).because("no file lists the HiveServer2 instances");
