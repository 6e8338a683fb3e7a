//! Finds the reasons why a scenario's results may not hold for the real cluster.

use std::collections::BTreeSet;

use hadr_scenario::Scenario;
use hadr_scenario::syntax::diagnostic::shortened;

/// Keys that are registered, so that their values are validated, but that no model reads.
const UNREAD_KEYS: [&str; 5] = [
    hadr_hdfs::keys::DFS_BLOCK_MISREPLICATION_PROCESSING_LIMIT.name,
    hadr_hdfs::keys::DFS_NAMENODE_ACCESSTIME_PRECISION.name,
    hadr_hdfs::keys::DFS_QJOURNAL_PARALLEL_READ_NUM_THREADS.name,
    hadr_zookeeper::keys::ELECTION_PORT_BIND_RETRY.name,
    hadr_zookeeper::keys::QUORUM_CNXN_TIMEOUT_MS.name,
];

/// A caveat that is shown with a result. It does not change the verdict.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub(crate) struct Warning {
    /// `ignored-setting` or `simplification`.
    pub(crate) kind: &'static str,
    pub(crate) message: String,
}

/// Returns the warnings of a scenario.
pub(crate) fn warnings(scenario: &Scenario) -> Vec<Warning> {
    let by_kind = [
        ("ignored-setting", Vec::from_iter(ignored_settings(scenario))),
        ("simplification", crate::simplifications::warnings(scenario)),
    ];
    let of_kind = |(kind, messages): (_, Vec<String>)| {
        messages.into_iter().map(move |message| Warning { kind, message })
    };
    by_kind.into_iter().flat_map(of_kind).collect()
}

/// Names the settings that were given but are not modelled. Values may be secrets.
fn ignored_settings(scenario: &Scenario) -> Option<String> {
    let settings = &scenario.settings;
    let layers = settings.families.values().chain(settings.overrides.values());
    let keys = layers.flat_map(|layer| layer.keys.keys()).map(String::as_str);
    // A key may have a nameservice suffix.
    let unread = keys.filter(|key| UNREAD_KEYS.iter().any(|unread| key.starts_with(unread)));
    let printable = |name: &str| shortened(name).replace(char::is_control, " ");
    let names = BTreeSet::from_iter(settings.ignored().chain(unread).map(printable));
    let subject = match names.len() {
        0 => return None,
        1 => "a setting that is".to_string(),
        count => format!("{count} settings that are"),
    };
    Some(format!("the results ignore {subject} not modelled: {}", Vec::from_iter(names).join(", ")))
}
