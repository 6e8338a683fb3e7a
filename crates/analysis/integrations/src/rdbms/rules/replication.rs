//! Identifies MySQL and MariaDB servers with primary-replica replication.

use hadr_check::{Design, Fault};
use hadr_scenario::model::ProcessSpec;

pub(super) const GROUP_NAME: &str = "group_replication_group_name";

/// Whether the files describe a multi-primary Galera cluster, which is modelled as a primary with
/// replicas.
pub(super) fn is_galera(design: &Design<'_>) -> bool {
    let is_off = |text: &str| ["off", "0", "false"].contains(&&*text.to_lowercase());
    design.first_of(&GROUPS[1..]).is_some()
        && !design.all_of("wsrep_on").last().is_some_and(|setting| is_off(&setting.value))
}

/// The servers that use primary-replica replication rather than Galera or Group Replication.
pub(super) fn replicated<'a>(design: &Design<'a>) -> impl Iterator<Item = &'a ProcessSpec> {
    let is_galera = is_galera(design);
    let is_group = move |process: &ProcessSpec| {
        is_galera || !design.effective_value(process, GROUP_NAME).text.is_empty()
    };
    design
        .of_role("database")
        .filter(move |process| process.built_by == "database" && !is_group(process))
}

/// The operator command that promotes `replica`.
pub(super) fn promotion(replica: &ProcessSpec, at: &str) -> Fault {
    Fault::new("admin").running("database-promote", &[&replica.name]).with("at", at)
}

/// Options that list the voting members of a database group.
pub(super) const GROUPS: [&str; 2] = ["group_replication_group_seeds", "wsrep_cluster_address"];
