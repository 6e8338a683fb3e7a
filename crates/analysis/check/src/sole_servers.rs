//! The servers that a setting names alone, although their role is redundant.
//!
//! The simulated clients know every server, so no failure shows these single points.

use hadr_scenario::model::ProcessSpec;

use crate::design::Design;
use crate::finding::Rule;
use crate::rules::{clients, hiveserver2, kafka, yarn};

/// A server without which something stops.
#[non_exhaustive]
pub struct SoleServer<'a> {
    /// What stops, such as `access to hbase.rootdir`.
    pub user: String,
    pub server: &'a ProcessSpec,
    /// The rule that reports the setting.
    pub rule: &'static Rule,
}

pub fn sole_servers<'a>(design: &Design<'a>) -> Vec<SoleServer<'a>> {
    let mut found = clients::sole_namenodes(design);
    found.extend(yarn::connection::sole_server(design));
    found.extend(hiveserver2::sole_server(design));
    found.extend(kafka::addresses::sole_broker(design));
    found
}
