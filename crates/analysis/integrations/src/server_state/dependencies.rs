//! Follows a service's requests from server to server, to the first need that is not met.
//!
//! A dependency is named only where the service needs it in its present state. For example, HDFS
//! needs ZooKeeper only while no NameNode is active.

use hadr_core::model::Placed;
use hadr_status::{Outlook, Shortfall, Store, View, Wait};

use super::servers::{Servers, authentication, is_latest};
use super::service_of;
use super::stores::DATANODE;

pub(super) fn waits(
    view: &dyn View,
    client: &Placed,
    shortfalls: &[(Store, Shortfall)],
) -> Option<Wait> {
    // The data plane needs its master only to move a shard.
    let needs_master = shortfalls.iter().any(|(store, found)| {
        store.role != DATANODE && (found.total == 0 || found.stranded < found.unavailable)
    });

    let service = crate::service(service_of(client));
    let result = service.map_or(Ok(()), |service| {
        let needs = service.needs_during_failover.filter(|_| needs_master).unwrap_or(service.needs);
        needs(view, client)
    });
    result.and_then(|()| authentication(view, client)).err()
}

/// The progress of the operators or automation that can move the client to another site.
pub(super) fn site_failover(view: &dyn View, client: &Placed) -> Vec<Wait> {
    const ENDS: [&str; 3] = ["sites/switched", "sites/stands-down", "sites/aborted"];
    let stage = |controller| {
        if is_latest(view, controller, "sites/leads", &ENDS) {
            Some("the runbook of the site failover")
        } else {
            is_latest(view, controller, "sites/paged", &ENDS)
                .then_some("an operator's decision to fail the site over")
        }
    };
    let mut controllers = Servers::of(view, client, "site-failover");
    // Any group's runbook promotes the database that all Metastores share.
    if controllers.all.is_empty()
        && matches!(&*client.role, "hms-client" | "jdbc-client" | "sql-ddl-client")
    {
        controllers.all = view.population().of_role("site-failover").collect();
    }
    controllers.running().filter_map(stage).map(|what| Wait::new(Outlook::Remedy, what)).collect()
}
