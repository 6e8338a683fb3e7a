//! Whether a design's DataNodes suit a reproduction in which some of them fail.

use std::collections::BTreeSet;

use hadr_check::Design;

/// Whether DataNode hosts can fail without also stopping the NameNodes or their quorums.
pub(crate) fn have_own_hosts(design: &Design<'_>) -> bool {
    let roles = ["namenode", "journalnode", "zookeeper"].into_iter();
    let hosts = BTreeSet::from_iter(roles.flat_map(|role| design.of_role(role)).map(|it| it.host));
    design.of_role("datanode").all(|datanode| !hosts.contains(&datanode.host))
}

/// Whether any one DataNode's host can fail and leave enough DataNodes for `replicas`.
pub(crate) fn have_spare(design: &Design<'_>, replicas: usize) -> bool {
    have_own_hosts(design) && replicas < design.of_role("datanode").count()
}
