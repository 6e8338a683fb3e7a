//! Finds the reasons why a scenario's results may not hold for the real cluster.

use std::collections::BTreeSet;

use hadr_core::model::Registry;
use hadr_hdfs::keys::security::AUTHENTICATION;
use hadr_hms::service_keys::{METASTORE_SASL, SERVER2_AUTHENTICATION};
use hadr_runner::is_hypothetical;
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

/// The run did not test what the scenario asks for. Such a warning is never abbreviated.
pub const NOT_MODELLED: &str = "not-modelled";
pub const HYPOTHETICAL: &str = "hypothetical";
pub const HYPOTHETICAL_NOTE: &str =
    "hypothetical design, in no release; assumptions: docs/guides/research-designs.md";

/// A caveat that is shown with a result. It does not change the verdict.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Warning {
    /// `hypothetical`, `not-modelled`, `ignored-setting`, `adjusted-setting` or `simplification`.
    pub kind: &'static str,
    pub message: String,
}

/// Returns the warnings of a scenario.
pub fn warnings(scenario: &Scenario, registry: &Registry) -> Vec<Warning> {
    let by_kind = [
        (NOT_MODELLED, crate::fault_coverage::warnings(scenario)),
        (NOT_MODELLED, Vec::from_iter(kerberos_without_kdc(scenario))),
        ("ignored-setting", Vec::from_iter(ignored_settings(scenario))),
        ("ignored-setting", crate::ineffective_settings::warnings(scenario)),
        ("adjusted-setting", crate::session_timeouts::warnings(scenario, registry)),
        ("simplification", crate::simplifications::warnings(scenario)),
    ];
    let of_kind = |(kind, messages): (_, Vec<String>)| {
        messages.into_iter().map(move |message| Warning { kind, message })
    };
    let others = by_kind.into_iter().flat_map(of_kind);
    hypothetical(scenario, registry).into_iter().chain(others).collect()
}

/// Returns a warning if the design has a part that no released software has.
pub fn hypothetical(scenario: &Scenario, registry: &Registry) -> Option<Warning> {
    is_hypothetical(scenario, registry)
        .then(|| Warning { kind: HYPOTHETICAL, message: HYPOTHETICAL_NOTE.to_owned() })
}

/// Without a KDC, the models ignore the settings that enable Kerberos.
fn kerberos_without_kdc(scenario: &Scenario) -> Option<String> {
    let processes = &scenario.topology.processes;
    let is_secure = processes.iter().any(|process| {
        let config = || scenario.settings.config_of(process);
        let names_kerberos = |methods: String| methods.to_ascii_lowercase().contains("kerberos");
        match process.role.as_str() {
            "namenode" | "resourcemanager" => names_kerberos(config().get(AUTHENTICATION)),
            "hiveserver2" => names_kerberos(config().get(SERVER2_AUTHENTICATION)),
            "metastore" => config().get(METASTORE_SASL),
            _ => false,
        }
    });
    let message =
        "Kerberos is not modelled without a kdc role: clock skew and lost KDCs do no harm";
    (is_secure && processes.iter().all(|process| process.role != "kdc")).then(|| message.to_owned())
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
