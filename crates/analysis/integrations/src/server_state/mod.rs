//! Knows which stores and servers each built-in service depends on.

mod dependencies;
pub(crate) mod servers;
pub(crate) mod stores;

use hadr_core::model::Placed;
use hadr_status::{Inspector, Probe, Shortfall, Store, View, Wait};

pub(crate) struct Builtin;

impl Inspector for Builtin {
    fn stores<'a>(&self, view: &'a dyn View, client: &'a Placed) -> Vec<(Store, Vec<&'a Placed>)> {
        let service = crate::service(service_of(client));
        service.map(|service| (service.stores)(view, client)).unwrap_or_default()
    }

    fn probe(&self, view: &dyn View, store: &Store) -> Option<Box<dyn Probe>> {
        stores::probe(view, store)
    }

    fn waits(
        &self,
        view: &dyn View,
        client: &Placed,
        shortfalls: &[(Store, Shortfall)],
    ) -> Vec<Wait> {
        let mut waits = dependencies::site_failover(view, client);
        for (store, found) in shortfalls {
            waits.extend(stores::wait(store, *found));
            waits.extend(stores::stalled_datanodes(view, store));
        }
        waits.extend(dependencies::waits(view, client, shortfalls));
        waits
    }
}

pub(crate) fn service_of(client: &Placed) -> &str {
    client.load.as_ref().map_or("", |load| &load.service)
}
