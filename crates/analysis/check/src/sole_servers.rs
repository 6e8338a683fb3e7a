//! The servers that a setting names alone, although their role is redundant.
//!
//! The simulated clients know every server, so no run shows these single points.

use hadr_scenario::model::ProcessSpec;
use hadr_text::Phrase;

use crate::finding::Rule;

/// A server without which something stops.
pub struct SoleServer<'a> {
    /// What stops, such as `access to hbase.rootdir`.
    pub user: Phrase,
    /// What the names of the services that it belongs to start with.
    pub services: &'static str,
    /// Whether those services stop altogether.
    pub stops_all: bool,
    pub server: &'a ProcessSpec,
    /// The name of the setting.
    pub setting: &'a str,
    /// The rule that reports the setting. `None` if a scenario has only its name.
    pub rule: Option<&'static Rule>,
}
