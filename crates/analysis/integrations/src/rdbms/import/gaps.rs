//! The servers that are assumed where the files list none.

use hadr_import::inventory::gaps::Hosts::Single;
use hadr_import::inventory::gaps::{Gap, all, up_to};

pub(crate) const DATABASE: Gap =
    all(1, Single("database")).because("no file names the database server");
pub(crate) const EMBEDDED_DATABASE: Gap =
    all(1, Single("database")).supporting().because("Derby runs inside its client");
/// A promoted replica needs a third server if its commits wait for a standby.
pub(crate) const DATABASE_REPLICA: Gap = up_to(2, Single("database-replica"))
    .or_up_to(3)
    .because("the settings need a replica, but no file names one");
