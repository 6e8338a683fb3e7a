//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, all};
use hadr_text::StaticPhrase;

pub(super) const KDCS: Gap = all(2, Numbered("kdc")).because(StaticPhrase::new(
    "the default realm lists no KDC, so DNS names them",
    "默认域没有列出 KDC，它们由 DNS 给出",
));
