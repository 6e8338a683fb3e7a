//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::{Numbered, Single};
use hadr_import::inventory::gaps::{Gap, all};

pub(crate) const METASTORE: Gap = all(1, Single("metastore")).because("no file names a Metastore");
pub(crate) const SUPPORTING_METASTORE: Gap =
    all(1, Single("metastore")).supporting().because("the simulated workload needs a Metastore");
pub(crate) const DISCOVERED_METASTORES: Gap =
    all(2, Numbered("metastore")).because("clients find the Metastores through ZooKeeper");
