//! Decides whether automatic NameNode failover works.

use std::collections::BTreeSet;

use hadr_check::Design;

use super::availability::serves_without;
use super::connect_string::malformed_quorum;
use super::fencing;
use crate::hdfs::nameservices::Nameservice;
use crate::zookeeper::ensemble::are_standalone;

/// Whether another NameNode is promoted when the active's process dies.
pub(crate) fn can_fail_over(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    let has_locks = malformed_quorum(design, service).is_none() && !are_standalone(design);
    let has_successor = 1 < service.namenodes.len();
    service.automatic && has_successor && has_locks && fencing::succeeds(design, service)
}

/// Whether failover succeeds after the loss of any NameNode's host.
pub(crate) fn survives_host_loss(design: &Design<'_>, service: &Nameservice<'_>) -> bool {
    can_fail_over(design, service)
        && !fencing::needs_old_host(design, service)
        && service
            .namenodes
            .iter()
            .all(|namenode| serves_without(design, service, &BTreeSet::from([namenode.host])))
}
