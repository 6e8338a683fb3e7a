//! Sessions, leases, caches and connections that cannot be renewed.

use hadr_core::engine::time::SimDuration;
use hadr_core::model::Placed;
use hadr_faults::Kind;
use hadr_hms::keys::{CLIENT_SOCKET_LIFETIME, CONNECTION_LIFETIME};
use hadr_kubernetes::keys::{NODE_MONITOR_GRACE_PERIOD, TOLERATION};
use hadr_runner::pending::{Consequence, Situation};

use super::{lacks_ensemble, latest, servers, setting};

pub(crate) struct Session {
    /// The role that holds it.
    pub(crate) holder: &'static str,
    /// The role on the same host that depends on it.
    pub(crate) server: &'static str,
    /// The role that grants it.
    pub(crate) ensemble: &'static str,
    pub(crate) timeout_key: &'static str,
}

/// A server keeps its role until its session expires.
pub(crate) fn session_expiry(now: &Situation<'_>) -> Option<Consequence> {
    let delays = crate::rows(|system| system.sessions).flat_map(|session| {
        let Session { holder: role, server, ensemble, timeout_key } = *session;
        let holders = now.population.all().iter().filter(move |one| one.built_by == role);
        holders
            .filter(move |holder| lacks_ensemble(now, ensemble, holder))
            .filter(move |holder| now.exposed(server).any(|one| one.host == holder.host))
            .filter_map(move |holder| setting(now, holder, timeout_key))
    });
    latest(delays, "the expiry of a session that a running server cannot renew")
}

/// The pods of a node that reports no status keep serving until they are evicted.
pub(crate) fn pod_eviction(now: &Situation<'_>) -> Option<Consequence> {
    let has_api = |user: &Placed| {
        let mut all = servers(now, "kube-apiserver", user).into_iter();
        all.any(|server| now.reaches(user, server) && !lacks_ensemble(now, "etcd", server))
    };
    let has_live_pods = |kubelet: &Placed| {
        let mut others = now.population.all().iter().filter(|one| one.process != kubelet.process);
        others.any(|one| now.host(one) == kubelet.host && now.is_exposed(one))
    };
    now.population.of_role("kubelet").find(|one| !has_api(one) && has_live_pods(one))?;

    let managers = now.population.of_role("kube-controller-manager").filter(|one| has_api(one));
    let delays =
        managers.map(|one| one.config.get(NODE_MONITOR_GRACE_PERIOD) + one.config.get(TOLERATION));
    latest(delays, "the eviction of the pods on a node that is not ready")
}

/// A Kudu client needs a master only when its cached tablet locations expire.
pub(crate) fn tablet_locations(now: &Situation<'_>) -> Option<Consequence> {
    let is_store = now.scenario.metastore_store().is_some_and(|store| store.system == "kudu");
    let users = now.exposed("kudu-client").chain(now.exposed("metastore").filter(|_| is_store));
    let cut_off = users.filter(|user| lacks_ensemble(now, "kudu-master", user));
    let masters = cut_off.flat_map(|user| servers(now, "kudu-master", user));
    let delays = masters.map(|master| master.config.get(hadr_kudu::keys::TABLE_LOCATIONS_TTL));
    latest(delays, "the expiry of tablet locations that no Kudu master can renew")
}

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

#[cfg(test)]
mod tests {
    use hadr_core::model::Registry;
    use hadr_scenario::Vocabulary;

    #[test]
    fn sessions_name_registered_roles_and_keys() {
        let registry = Registry::builtin();
        let vocabulary = Vocabulary::of(&registry);
        for session in crate::rows(|system| system.sessions) {
            let super::Session { holder, server, ensemble, timeout_key: key } = *session;
            let [holder, ..] = [holder, server, ensemble].map(|it| registry.role(it).expect(it));
            assert!(vocabulary.keys_of(holder.family).contains_key(key), "{key}");
        }
    }
}
