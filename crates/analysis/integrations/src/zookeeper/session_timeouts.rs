//! Warns when ZooKeeper grants another session timeout than a scenario requests.
//!
//! A server silently limits each session to `minSessionTimeout` and `maxSessionTimeout`, so all
//! values beyond a limit give the same failover time.

use std::collections::BTreeSet;

use hadr_core::engine::time::SimDuration;
use hadr_core::model::Registry;
use hadr_scenario::model::ProcessSpec;
use hadr_scenario::reader::raw_settings::EffectiveValue;
use hadr_scenario::{Scenario, Vocabulary};
use hadr_text::{Phrase, phrase};
use hadr_zookeeper::clients::SERVER_ROLE;

/// Processes that open a ZooKeeper session.
struct Client {
    roles: &'static [&'static str],
    /// The key of the requested timeout.
    key: &'static str,
    /// Whether the process uses ZooKeeper in this design.
    connects: fn(&Settings<'_>, &ProcessSpec) -> bool,
}

const CLIENTS: [Client; 8] = [
    Client { roles: &["zkfc"], key: "ha.zookeeper.session-timeout.ms", connects: |_, _| true },
    Client {
        roles: &["zk-client", "zk-owner", "zk-watcher"],
        key: "hadr.client.session-timeout",
        connects: |_, _| true,
    },
    Client {
        roles: &["hbase-master", "hbase-regionserver"],
        key: "zookeeper.session.timeout",
        connects: |_, _| true,
    },
    // Patroni is not in the topology; it is added beside each server.
    Client { roles: &["postgresql"], key: "ttl", connects: |_, _| true },
    Client {
        roles: &["resourcemanager"],
        key: "hadoop.zk.timeout-ms",
        connects: |settings, manager| {
            let is_on = |key| settings.is_enabled(manager, key);
            let store = settings.value(manager, "yarn.resourcemanager.store.class");
            1 < settings.of_role("resourcemanager").count()
                && is_on("yarn.resourcemanager.ha.automatic-failover.enabled")
                || is_on("yarn.resourcemanager.recovery.enabled")
                    && store.is_some_and(|store| store.text.contains("ZKRMStateStore"))
        },
    },
    Client {
        roles: &["kafka-broker"],
        key: "zookeeper.session.timeout.ms",
        connects: |settings, _| settings.of_role("kafka-controller").next().is_none(),
    },
    Client {
        roles: &["hiveserver2"],
        key: "hive.zookeeper.session.timeout",
        connects: |settings, server| {
            settings.is_enabled(server, hadr_hms::service_keys::DISCOVERY.name)
        },
    },
    Client {
        roles: &["statestored"],
        key: hadr_impala::keys::HADR_STATESTORED_LEASE.name,
        connects: |settings, _| settings.of_role("statestore-address").next().is_some(),
    },
];

/// Returns a warning for each timeout that is changed, unless it and the limit are both defaults.
pub(crate) fn warnings(scenario: &Scenario, registry: &Registry) -> Vec<Phrase> {
    let processes = &scenario.topology.processes;
    if processes.iter().all(|process| process.role != SERVER_ROLE) {
        return Vec::new();
    }

    let settings = Settings { scenario, vocabulary: Vocabulary::of(registry) };
    let mut found = BTreeSet::new();
    for client in &CLIENTS {
        let all = processes.iter().filter(|process| client.roles.contains(&&*process.built_by));
        for process in all.filter(|process| (client.connects)(&settings, process)) {
            let Some(requested) = settings.value(process, client.key) else { continue };
            let servers = settings.ensemble_of(process);
            found.extend(servers.filter_map(|server| settings.warning(&requested, server)));
        }
    }
    found.into_iter().collect()
}

struct Settings<'a> {
    scenario: &'a Scenario,
    vocabulary: Vocabulary,
}

impl Settings<'_> {
    fn of_role(&self, role: &'static str) -> impl Iterator<Item = &ProcessSpec> {
        self.scenario.topology.processes.iter().filter(move |process| process.role == role)
    }

    /// `None` if a custom registry lacks the key.
    fn value(&self, process: &ProcessSpec, key: &str) -> Option<EffectiveValue> {
        let mut keys = self.vocabulary.sections.iter().flat_map(|section| section.keys);
        // A ZKFC reads the keys that have its NameNode's suffix.
        let is_monitored = |namenode: &&ProcessSpec| {
            process.role == "zkfc"
                && (namenode.host, &namenode.group) == (process.host, &process.group)
        };
        let scope = self.of_role("namenode").find(is_monitored).unwrap_or(process);
        keys.any(|row| row.name() == key)
            .then(|| self.scenario.effective_value_for((process, scope), key, &self.vocabulary))
    }

    fn is_enabled(&self, process: &ProcessSpec, key: &str) -> bool {
        self.value(process, key).is_some_and(|value| value.text.trim().eq_ignore_ascii_case("true"))
    }

    /// The servers of the client's group, or else those without a group, or else the first group.
    fn ensemble_of(&self, client: &ProcessSpec) -> impl Iterator<Item = &ProcessSpec> {
        let groups = || self.of_role(SERVER_ROLE).map(|server| &server.group);
        let group = groups().min_by_key(|group| (**group != client.group, group.is_some()));
        self.of_role(SERVER_ROLE).filter(move |server| Some(&server.group) == group)
    }

    /// A limit of 0 means a number of ticks.
    fn limit(&self, server: &ProcessSpec, key: &'static str, ticks: u64) -> Option<Limit> {
        let (own, tick) = (self.value(server, key)?, self.value(server, "tickTime")?);
        Some(match own.span.filter(|span| !span.is_zero()) {
            Some(timeout) => Limit { key, timeout, is_default: own.stock },
            None => Limit { key, timeout: tick.span?.times(ticks), is_default: tick.stock },
        })
    }

    fn warning(&self, requested: &EffectiveValue, server: &ProcessSpec) -> Option<Phrase> {
        let min = self.limit(server, "minSessionTimeout", 2)?;
        let max = self.limit(server, "maxSessionTimeout", 20)?;
        let wanted = requested.span?;
        let limit = if max.timeout < wanted.max(min.timeout) {
            max
        } else if wanted < min.timeout {
            min
        } else {
            return None;
        };

        (!(requested.stock && limit.is_default)).then(|| {
            let (Limit { key, timeout, .. }, name) = (limit, &requested.name);
            phrase!(
                "ZooKeeper grants a session timeout of {timeout} s, not the {wanted} s of {name}, \
                 because of its {key}",
                "ZooKeeper 实际给予的会话超时为 {timeout} 秒，而非 {name} 要求的 {wanted} 秒，因为\
                 受其 {key} 限制",
            )
        })
    }
}

/// The shortest or longest timeout that a server grants.
struct Limit {
    key: &'static str,
    timeout: SimDuration,
    is_default: bool,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::read_scenario;

    fn warnings_of(file: &str, sets: &[&str]) -> Vec<String> {
        let registry = crate::registry();
        let sets = Vec::from_iter(sets.iter().map(|set| set.to_string()));
        let path = format!("builtin/{file}.toml");
        let scenario = read_scenario(&path, &sets, &Vocabulary::of(&registry)).unwrap();
        warnings(&scenario, &registry).into_iter().map(|it| it.english).collect()
    }

    #[test]
    fn names_the_granted_timeout_and_the_limit() {
        let with = |timeout_ms: u64, more: &[&str]| {
            let set = format!("config.hdfs.ha.zookeeper.session-timeout.ms={timeout_ms}");
            warnings_of("architectures/stock-qjm", &[&[&*set], more].concat()).join("\n")
        };
        assert_eq!(
            with(90_000, &[]),
            "ZooKeeper grants a session timeout of 40 s, not the 90 s of \
             ha.zookeeper.session-timeout.ms, because of its maxSessionTimeout"
        );
        let short = with(1_000, &[]);
        assert!(
            short.contains("of 4 s, not the 1 s") && short.contains("of its minSessionTimeout"),
            "{short}"
        );
        assert_eq!(with(4_000, &[]) + &with(40_000, &[]), "");
        assert_eq!(with(90_000, &["config.zookeeper.maxSessionTimeout=90000"]), "");
        assert_eq!(with(90_000, &["config.zookeeper.tickTime=5000"]), "");
    }

    #[test]
    fn covers_each_kind_of_client() {
        for (file, key) in [
            ("architectures/stock-qjm", "ha.zookeeper.session-timeout.ms"),
            ("fuzz/zookeeper", "hadr.client.session-timeout"),
            ("fuzz/hbase", "zookeeper.session.timeout"),
            ("cases/postgresql/other-copy-is-ahead", "ttl"),
            ("fuzz/yarn", "hadoop.zk.timeout-ms"),
            ("fuzz/kafka-zookeeper", "zookeeper.session.timeout.ms"),
            ("architectures/hiveserver2/hiveserver2-zookeeper", "hive.zookeeper.session.timeout"),
            (
                "cases/impala/lease-after-catalogd-kill",
                hadr_impala::keys::HADR_STATESTORED_LEASE.name,
            ),
        ] {
            let limits = [
                "config.zookeeper.minSessionTimeout=100",
                "config.zookeeper.maxSessionTimeout=200",
            ];
            let found = warnings_of(file, &limits);
            assert!(
                found.iter().any(|one| one.contains(&format!(" of {key},"))),
                "{file}: {found:?}"
            );
        }
    }
}
