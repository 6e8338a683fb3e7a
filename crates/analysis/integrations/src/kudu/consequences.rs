//! The delayed consequences of faults in Kudu.

use hadr_runner::pending::{Consequence, Situation};

use crate::consequences::{lacks_ensemble, latest, servers};

/// A Kudu client needs a master only when its cached tablet locations expire.
pub(crate) fn tablet_locations(now: &Situation<'_>) -> Option<Consequence> {
    let is_store = now.scenario.metastore_store().is_some_and(|store| store.system == "kudu");
    let users = now.exposed("kudu-client").chain(now.exposed("metastore").filter(|_| is_store));
    let cut_off = users.filter(|user| lacks_ensemble(now, "kudu-master", user));
    let masters = cut_off.flat_map(|user| servers(now, "kudu-master", user));
    let delays = masters.map(|master| master.config.get(hadr_kudu::keys::TABLE_LOCATIONS_TTL));
    latest(delays, "the expiry of tablet locations that no Kudu master can renew")
}
