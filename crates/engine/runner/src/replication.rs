//! Describes to the oracle how each service is replicated between sites.

use hadr_core::history::EventName;
use hadr_core::model::{Names, Registry};
use hadr_oracle::{Oracle, Replication};
use hadr_scenario::{Scenario, fuzzed_runbook};

const DISTCP: Replication = Replication::Copies(EventName::named("distcp/copied"));
const KUDU_BACKUP: Replication = Replication::Copies(EventName::named("kudu-backup/restored"));

/// Enables the checks of a runbook if the scenario sets `runbook.fuzz`.
pub(crate) fn set_up(oracle: &mut Oracle, scenario: &Scenario, registry: &Registry, names: &Names) {
    if fuzzed_runbook(scenario).is_none() {
        return;
    }
    let replication = |name: &String| {
        let service = registry.services().find(|service| service.name == name);
        match service.map(|service| service.needs) {
            Some("namenode" | "datanode") => DISTCP,
            Some("kudu-tserver") => KUDU_BACKUP,
            Some("database") if scenario.metastore_store().is_none() => Replication::Log,
            _ => Replication::Untracked,
        }
    };
    oracle.check_runbooks(names.services.iter().map(replication));
}
