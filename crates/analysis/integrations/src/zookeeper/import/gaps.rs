//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::{AfterProcess, Numbered};
use hadr_import::inventory::gaps::{Gap, all};

pub(crate) const ENSEMBLE: Gap =
    all(3, Numbered("unknown-zk")).because("no file lists the ZooKeeper servers");
pub(crate) const SEPARATE_ENSEMBLE: Gap =
    all(3, AfterProcess).because("the list of ZooKeeper servers is a variable");
