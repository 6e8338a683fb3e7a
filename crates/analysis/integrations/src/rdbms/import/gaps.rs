//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Single;
use hadr_import::inventory::gaps::{Gap, all, up_to};
use hadr_text::StaticPhrase;

pub(crate) const DATABASE: Gap = all(1, Single("database"))
    .because(StaticPhrase::new("no file names the database server", "没有文件指明数据库服务器"));
pub(crate) const EMBEDDED_DATABASE: Gap = all(1, Single("database"))
    .supporting()
    .because(StaticPhrase::new("Derby runs inside its client", "Derby 运行在其客户端内部"));
/// A promoted replica needs a third server if its commits wait for a standby.
pub(crate) const DATABASE_REPLICA: Gap =
    up_to(2, Single("database-replica")).or_up_to(3).because(StaticPhrase::new(
        "the settings need a replica, but no file names one",
        "配置需要一个副本，但没有文件指明它",
    ));
