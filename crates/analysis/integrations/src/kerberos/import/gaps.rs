//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, all};

pub(super) const KDCS: Gap =
    all(2, Numbered("kdc")).because("the default realm lists no KDC, so DNS names them");
