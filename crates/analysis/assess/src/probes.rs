//! Chooses the light workload that tests the services of an imported cluster.

use std::collections::BTreeMap;

use hadr_check::overrides::is_in;
use hadr_check::{Clients, Workload};
use hadr_integrations::integration::Probe;

use crate::inspection::Inspection;

/// One probe for each working service of each group. `None` if the user has chosen a workload, or
/// no service has a probe.
pub(crate) fn workload(inspection: &Inspection, broken_services: &[String]) -> Option<Workload> {
    let Inspection { source, scenario, .. } = inspection;
    if source.import.is_none() || source.sets.iter().any(|set| is_in(set, "workload")) {
        return None;
    }

    // A record names a group's service after both the service and the group.
    let is_broken = |name: &str| broken_services.iter().any(|broken| broken.starts_with(name));
    let mut probes = BTreeMap::new();
    for client in &scenario.topology.processes {
        let Some(load) = client.load else { continue };
        let Some(own) = hadr_integrations::service(&scenario.loads[load].service) else { continue };
        let companion = own.companion.and_then(hadr_integrations::service);
        let group = client.group.as_deref();

        for service in [own].into_iter().chain(companion).filter(|service| !is_broken(service.name))
        {
            let Some(Probe { clients, pace }) = service.probe else { continue };
            // The order decides the clients' names, and with those their random values.
            let position = (service.name, group.is_none(), group);
            probes.insert(position, Clients::paced(service.name, clients, pace).of_group(group));
        }
    }

    let mut probes = probes.into_values();
    let first = Workload::new(probes.next()?);
    Some(probes.fold(first, Workload::and))
}
