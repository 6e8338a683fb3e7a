//! The delayed consequences of faults in the Hive Metastore.

use hadr_core::engine::time::SimDuration;
use hadr_faults::Kind;
use hadr_hms::keys::{CLIENT_SOCKET_LIFETIME, CONNECTION_LIFETIME};
use hadr_runner::pending::{Consequence, Situation};

use crate::consequences::{latest, servers};

fn has_nameless(now: &Situation<'_>, roles: &[&str]) -> bool {
    let mut all = roles.iter().flat_map(|role| now.population.of_role(role));
    all.any(|server| now.faults_on(server).any(|kind| *kind == Kind::DnsMissing))
}

fn is_limited(lifetime: &SimDuration) -> bool {
    !lifetime.is_zero() && *lifetime != SimDuration::MAX
}

/// A pool resolves the database's name only when it replaces a connection.
pub(crate) fn database_connections(now: &Situation<'_>) -> Option<Consequence> {
    let is_missing = has_nameless(now, &["database", "database-proxy", "database-address"]);
    let metastores = now.exposed("metastore").filter(|_| is_missing);
    let delays = metastores.map(|one| one.config.get(CONNECTION_LIFETIME)).filter(is_limited);
    latest(delays, "the renewal of connections to a database whose name does not resolve")
}

pub(crate) fn metastore_connections(now: &Situation<'_>) -> Option<Consequence> {
    let is_missing = has_nameless(now, &["metastore", "metastore-proxy", "metastore-address"]);
    let users = now.exposed("hms-client").chain(now.exposed("hiveserver2")).filter(|user| {
        is_missing || servers(now, "metastore-name", user).iter().any(|dns| !now.reaches(user, dns))
    });
    let delays = users.map(|user| user.config.get(CLIENT_SOCKET_LIFETIME)).filter(is_limited);
    latest(delays, "the renewal of connections to a Metastore whose name does not resolve")
}
