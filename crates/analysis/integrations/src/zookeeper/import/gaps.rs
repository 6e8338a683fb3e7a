//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::{AfterProcess, Numbered};
use hadr_import::inventory::gaps::{Gap, all};
use hadr_text::StaticPhrase;

pub(crate) const ENSEMBLE: Gap = all(3, Numbered("unknown-zk")).because(StaticPhrase::new(
    "no file lists the ZooKeeper servers",
    "没有文件列出 ZooKeeper 服务器",
));
pub(crate) const SEPARATE_ENSEMBLE: Gap = all(3, AfterProcess).because(StaticPhrase::new(
    "the list of ZooKeeper servers is a variable",
    "ZooKeeper 服务器的列表是一个变量",
));
