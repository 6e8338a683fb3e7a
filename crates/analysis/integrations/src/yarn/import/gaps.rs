//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, all};
use hadr_text::StaticPhrase;

pub(super) const NODE_MANAGERS: Gap = all(3, Numbered("unknown-nm"))
    .pooled()
    .because(StaticPhrase::new("no file lists the NodeManagers", "没有文件列出 NodeManager"));
