//! The check rules of the Metastore database, in the family `statements`.

pub(crate) mod databases;
pub(crate) mod promotable;
mod replication;
pub(crate) mod routing;

use hadr_check::{Design, Finding, Reproduction, Rule, Severity, Symptom, fault};

use self::replication::GROUPS;
use crate::hms::rules::keys::DATABASE_URL;
use crate::hms::rules::table_creators;

pub(crate) const ONE_DATABASE: Rule = Rule {
    id: "statements/one-database",
    severity: Severity::Warning,
    title: "the Metastore database has no replica",
    because: "Metastores are stateless, and all of them depend on the database",
};

pub(crate) fn one_database(design: &Design<'_>) -> Option<Finding> {
    let is_alone = design.of_role("database").count() == 1 && design.first_of(&GROUPS).is_none();
    if !is_alone || design.of_role("metastore").next().is_none() {
        return None;
    }

    // Cut the power, because Patroni would restart a killed server.
    let lost = [fault("power-loss", "database", "10s", "never")];
    let repro = Reproduction::new(
        "the database host loses power",
        table_creators(),
        &lost,
        Symptom::Outage,
    );
    let anchor = design.first_of(&[DATABASE_URL]);
    let finding = Finding::about(&ONE_DATABASE, anchor).explain(
        "While the database is down, every Metastore fails. If its disks are lost, all \
         changes to table definitions since the last backup are lost too.",
        "Add a replica and a way to promote it: Orchestrator, MHA or a manual runbook.",
    );
    Some(finding.with_reproduction(repro))
}
