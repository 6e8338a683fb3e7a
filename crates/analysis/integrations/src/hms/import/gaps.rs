//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::{Numbered, Single};
use hadr_import::inventory::gaps::{Gap, all};
use hadr_text::StaticPhrase;

pub(crate) const METASTORE: Gap = all(1, Single("metastore"))
    .because(StaticPhrase::new("no file names a Metastore", "没有文件指明 Metastore"));
pub(crate) const SUPPORTING_METASTORE: Gap = all(1, Single("metastore")).supporting().because(
    StaticPhrase::new("the simulated workload needs a Metastore", "仿真的请求需要一个 Metastore"),
);
pub(crate) const DISCOVERED_METASTORES: Gap =
    all(2, Numbered("metastore")).because(StaticPhrase::new(
        "clients find the Metastores through ZooKeeper",
        "客户端通过 ZooKeeper 查找 Metastore",
    ));
