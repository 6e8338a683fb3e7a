//! Finds the reasons why a scenario's results may not hold for the real cluster.

use std::collections::BTreeSet;

use hadr_core::model::Registry;
use hadr_hdfs::keys::security::AUTHENTICATION;
use hadr_hms::service_keys::{METASTORE_SASL, SERVER2_AUTHENTICATION};
use hadr_runner::is_hypothetical;
use hadr_scenario::Scenario;
use hadr_scenario::syntax::diagnostic::shortened;

use super::{Note, NoteKind};

/// Keys that are registered, so that their values are validated, but that no model reads.
const UNREAD_KEYS: [&str; 5] = [
    hadr_hdfs::keys::DFS_BLOCK_MISREPLICATION_PROCESSING_LIMIT.name,
    hadr_hdfs::keys::DFS_NAMENODE_ACCESSTIME_PRECISION.name,
    hadr_hdfs::keys::DFS_QJOURNAL_PARALLEL_READ_NUM_THREADS.name,
    hadr_zookeeper::keys::ELECTION_PORT_BIND_RETRY.name,
    hadr_zookeeper::keys::QUORUM_CNXN_TIMEOUT_MS.name,
];

pub const HYPOTHETICAL_NOTE: &str =
    "hypothetical design, in no release; assumptions: docs/guides/research-designs.md";

pub(super) fn notes(scenario: &Scenario, registry: &Registry) -> impl Iterator<Item = Note> {
    let hypothetical = is_hypothetical(scenario, registry).then(|| HYPOTHETICAL_NOTE.to_owned());
    let by_kind = [
        (NoteKind::Hypothetical, Vec::from_iter(hypothetical)),
        (NoteKind::NotModelled, crate::fault_coverage::warnings(scenario)),
        (NoteKind::NotModelled, Vec::from_iter(kerberos_without_kdc(scenario))),
        (NoteKind::Risk, crate::builtin::external::stated_limits(scenario)),
        (NoteKind::IgnoredSetting, Vec::from_iter(ignored_settings(scenario))),
        (NoteKind::IgnoredSetting, crate::ineffective_settings::warnings(scenario)),
        (NoteKind::AdjustedSetting, crate::session_timeouts::warnings(scenario, registry)),
        (NoteKind::Simplification, crate::simplifications::warnings(scenario)),
    ];
    by_kind
        .into_iter()
        .flat_map(|(kind, texts)| texts.into_iter().map(move |it| Note::new(kind, it)))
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
