//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Numbered;
use hadr_import::inventory::gaps::{Gap, all};

pub(crate) const IMPALADS: Gap =
    all(3, Numbered("impalad")).pooled().because("no file lists the impalads");
pub(crate) const STATESTORED: Gap =
    all(1, Numbered("statestored")).because("no file has Impala's flags");
pub(crate) const CATALOGD: Gap = all(1, Numbered("catalogd")).because("no file has Impala's flags");
