//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, all};
use hadr_text::StaticPhrase;

pub(crate) const IMPALADS: Gap = all(3, Numbered("impalad"))
    .pooled()
    .because(StaticPhrase::new("no file lists the impalads", "没有文件列出 impalad"));
pub(crate) const STATESTORED: Gap = all(1, Numbered("statestored"))
    .because(StaticPhrase::new("no file has Impala's flags", "没有文件包含 Impala 的启动选项"));
pub(crate) const CATALOGD: Gap = all(1, Numbered("catalogd"))
    .because(StaticPhrase::new("no file has Impala's flags", "没有文件包含 Impala 的启动选项"));
