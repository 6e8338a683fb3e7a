//! Sessions that cannot be renewed.

use hadr_runner::pending::{Consequence, Situation};

use super::{lacks_ensemble, latest, setting};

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

#[cfg(test)]
mod tests {
    use hadr_scenario::Vocabulary;

    #[test]
    fn sessions_name_registered_roles_and_keys() {
        let registry = crate::registry();
        let vocabulary = Vocabulary::of(&registry);
        for session in crate::rows(|system| system.sessions) {
            let super::Session { holder, server, ensemble, timeout_key: key } = *session;
            let [holder, ..] = [holder, server, ensemble].map(|it| registry.role(it).expect(it));
            assert!(vocabulary.keys_of(holder.family).contains_key(key), "{key}");
        }
    }
}
