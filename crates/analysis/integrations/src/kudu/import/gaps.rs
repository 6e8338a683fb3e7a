//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, up_to};

pub(super) const TABLET_SERVERS: Gap =
    up_to(3, Numbered("unknown-tserver")).because("no file lists all tablet servers");
