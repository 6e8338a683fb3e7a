//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, up_to};
use hadr_text::StaticPhrase;

pub(super) const TABLET_SERVERS: Gap = up_to(3, Numbered("unknown-tserver")).because(
    StaticPhrase::new("no file lists all tablet servers", "没有文件列出所有 Tablet 服务器"),
);
