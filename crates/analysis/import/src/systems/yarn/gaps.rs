//! The servers that are assumed where the files list none.

use crate::inventory::gaps::Hosts::Numbered;
use crate::inventory::gaps::{Gap, all};

pub(super) const NODE_MANAGERS: Gap =
    all(3, Numbered("unknown-nm")).because("no file lists the NodeManagers");
