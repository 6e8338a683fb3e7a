//! The servers that a setting names alone, although their role is redundant.
//!
//! The simulated clients know every server, so no failure shows these single points.

use hadr_scenario::model::ProcessSpec;

use crate::finding::Rule;

/// A server without which something stops.
pub struct SoleServer<'a> {
    /// What stops, such as `access to hbase.rootdir`.
    pub user: String,
    pub server: &'a ProcessSpec,
    /// The rule that reports the setting.
    pub rule: &'static Rule,
}
