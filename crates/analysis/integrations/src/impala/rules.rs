//! Rules for Impala's daemons, in the family `statements`.
//!
//! Based on Impala's `statestore.cc` and `catalog-server.cc`.

use hadr_check::overrides::add_second;
use hadr_check::{
    Clients, Design, Finding, Reproduction, Rule, Severity, Symptom, Workload, fault,
};
use hadr_scenario::RawSetting;

pub(crate) const ONE_CATALOGD: Rule = Rule {
    id: "statements/one-catalogd",
    severity: Severity::Warning,
    title: "the Impala catalogd has no standby",
    because: "every statement that changes a table needs the catalogd; if there is a standby, the \
              statestored promotes it after ten missed heartbeats",
};
pub(crate) const ONE_STATESTORED: Rule = Rule {
    id: "statements/one-statestored",
    severity: Severity::Note,
    title: "the Impala statestored has no standby",
    because: "queries continue without the statestored, but membership updates and catalogd \
              failover stop",
};

pub(crate) fn single_daemons(design: &Design<'_>) -> Vec<Finding> {
    let count = |role| design.of_role(role).count();
    let mut found = Vec::new();
    if count("catalogd") == 1 {
        let description = "the only catalogd is killed";
        let killed = [fault("kill", "active-catalogd", "10s", "never")];
        let repro = Reproduction::new(
            description,
            Workload::new(Clients::paced("sql-ddl", 6, "1s")),
            &killed,
            Symptom::Outage,
        );
        let finding = Finding::missing(&ONE_CATALOGD, flag(design, "catalog_service_host")).explain(
            "While the catalogd is down, every CREATE, ALTER and INSERT fails. Queries continue.",
            "Add a second catalogd and set --enable_catalogd_ha on all daemons.",
        );
        let overrides = vec![add_second(design, "catalogd")];
        found.push(finding.with_reproduction(repro.with_fix(overrides)));
    }
    if count("statestored") == 1 {
        found.push(one_statestored(design));
    }
    found
}

/// The named Impala flag, or else the first one, as the location of a finding.
fn flag<'a>(design: &Design<'a>, name: &str) -> Option<&'a RawSetting> {
    design
        .first_of(&[name])
        .or_else(|| design.said.iter().find(|setting| setting.family == Some("impala")))
}

fn one_statestored(design: &Design<'_>) -> Finding {
    let finding = Finding::missing(&ONE_STATESTORED, flag(design, "state_store_host")).explain(
        "While the statestored is down, newly started Impala daemons cannot serve queries, and \
         failed daemons are not removed from the cluster membership.",
        "Add a second statestored and set --enable_statestored_ha on all daemons.",
    );
    let mut faults = vec![fault("kill", "active-statestored", "10s", "never")];
    faults.extend(design.of_role("impalad").map(|placed| fault("kill", &placed.name, "70s", "5s")));
    let description =
        "the statestored is killed, and a minute later the Impala daemons are restarted";
    let repro = Reproduction::new(
        description,
        Workload::new(Clients::paced("sql-query", 6, "1s")),
        &faults,
        Symptom::Outage,
    );
    finding.with_reproduction(repro.with_fix(vec![add_second(design, "statestored")]))
}
